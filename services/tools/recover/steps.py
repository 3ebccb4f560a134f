"""The steps of a recovery or a rehearsal that follow its plan. They are those of ``restore`` and ``vault restore``."""

from __future__ import annotations

import os
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pydantic import ValidationError
from sqlalchemy import make_url

from services.archive.store import PUBLIC
from services.tools.backup.commands import BackupSettings
from services.tools.backup.restore import format_contents, run_restore
from services.tools.backup.restore_files import chown_to_folder_owner
from services.tools.backup.scratch import folder_for_keys
from services.tools.backup.unfinished_restore import RECOVERY_MARK, unfinished_position
from services.tools.operations.provisioning.secrets_folder import FOUNDING
from services.tools.recover.next_steps import Outcome, describe_next_steps
from services.tools.recover.sites import temporary_stores
from services.tools.recover.sources import format_moment
from services.tools.vault.backup import restore as restore_vault
from services.tools.vault.store import VaultInUseError
from thidua._language import both, concat, join
from thidua.cli._terminal import echo
from thidua.errors import RejectError
from thidua.tlog.writing import write_whole

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from services.tools.recover.keys_copy import KeysCopy
    from services.tools.recover.plan import Plan
    from services.tools.recover.site_settings import SiteSettings
    from services.tools.recover.sites import Site


class InstalledError(RejectError):
    """The machine already has a log."""

    remedy = both(
        "Chưa đổi gì. Muốn thử bản sao lưu, dùng --rehearse. Muốn thay sổ này, xem docs/vi/mat-may.md, mục Làm trống bản cài đặt.",
        "Nothing was changed. To test a backup, use --rehearse. To replace this log, see docs/backup.md, Emptying an installation.",
    )

    def __init__(self, archive: Path) -> None:
        fault = both("máy này đã có sổ", "this machine already has a log")
        super().__init__(concat(f"{archive}: ", fault))


@dataclass(frozen=True, slots=True)
class Consent:
    """What the operator has allowed beyond the plan, and her reason for the log."""

    reason: str
    loss: bool
    former_key: bool


def read_interrupted(site: Site) -> Outcome | None:
    """
    Return the outcome of a recovery that was interrupted after its restore, or ``None`` if the log is yet to be restored.

    Raise :class:`InstalledError` for any other log.
    """
    public = site.archive / PUBLIC
    if not any(public.glob("*")) or unfinished_position(site.archive) is not None:
        return None
    try:
        return Outcome.model_validate_json((site.archive / RECOVERY_MARK).read_bytes())
    except (FileNotFoundError, ValidationError):
        raise InstalledError(site.archive) from None


def recover_site(site: Site, keys: KeysCopy, plan: Plan, consent: Consent) -> None:
    """Install the keys and settings, and restore the log and the vault."""
    # Closed from the start, so that no interruption leaves the site open.
    settings = plan.settings.closed_by(site.closing_line(plan.settings))
    with site.prepared(keys, settings) as variables:
        os.environ.update(variables)
        since = "?" if plan.choice is None else format_moment(plan.choice.backup.made)
        _mark(site, Outcome(since=since))
        result = _restore(
            plan,
            consent,
            keys,
            site.secrets / FOUNDING,
            root_key=keys.root_key if plan.uses_root_key else None,
            report=partial(_format_report, both("ĐÃ KHÔI PHỤC", "RESTORED")),
        )
        outcome = Outcome.model_validate(result | {"since": since})
        _mark(site, outcome)
        _finish(site, settings, outcome, plan.vault)


def resume(
    site: Site, keys: KeysCopy, settings: SiteSettings, outcome: Outcome, vault: Path | None
) -> None:
    """Take the steps that follow the restore of an interrupted recovery."""
    echo(
        both(
            "Lần chạy trước đã khôi phục xong sổ; chỉ làm nốt các bước còn lại.",
            "The previous run has restored the log; only the remaining steps are taken.",
        )
    )
    with site.prepared(keys, settings) as variables:
        os.environ.update(variables)
        _finish(site, settings, outcome, vault)


def rehearse(
    keys: KeysCopy, plan: Plan, consent: Consent, scratch: Path, redis_url: str | None
) -> None:
    """Restore the log and the vault into *scratch*."""
    with folder_for_keys() as secrets, temporary_stores(scratch, redis_url) as variables:
        keys.install(secrets)
        os.environ.update(variables)
        heading = both("ĐÃ KHÔI PHỤC THỬ", "RESTORED AS A TEST")
        report = partial(_format_report, heading)
        _restore(plan, consent, keys, secrets / FOUNDING, is_rehearsal=True, report=report)
        _restore_vault(plan.vault, variables)


def _restore(
    plan: Plan, consent: Consent, keys: KeysCopy, home: Path, **options: Any
) -> dict[str, Any]:
    return run_restore(
        None if plan.choice is None else plan.choice.folder,
        BackupSettings.with_overrides(origin="unknown"),
        reason=consent.reason,
        verify=True,
        accept_loss=consent.loss,
        accept_former_key=consent.former_key,
        access=None,
        keys=None,
        policy=keys.policy_file,
        home=home,
        as_json=False,
        **options,
    )


def _format_report(heading: str, result: dict[str, Any]) -> Iterator[str]:
    yield ""
    yield heading
    yield from format_contents(result)


def _mark(site: Site, outcome: Outcome) -> None:
    write_whole(site.archive / RECOVERY_MARK, outcome.model_dump_json().encode())


def _finish(site: Site, settings: SiteSettings, outcome: Outcome, vault: Path | None) -> None:
    _restore_vault(vault, os.environ)
    if not outcome.may_have_lost:
        site.write_settings(settings.closed_by(None))
    steps = describe_next_steps(site, settings, outcome, has_vault=vault is not None)
    site.finish(join("\n", ("", *steps)), can_start=outcome.can_start)


def _restore_vault(backup: Path | None, variables: Mapping[str, str]) -> None:
    if backup is None:
        return
    url = variables["THIDUA_VAULT_URL"]
    echo(concat(both("Kho dữ liệu cá nhân", "The vault"), ":"))
    try:
        restore_vault(backup, Path(variables["THIDUA_REDIS_URL_FILE"]), url)
    except VaultInUseError:
        echo(both("đã có dữ liệu, nên giữ nguyên", "already has data, which is kept"))
    folder = Path(make_url(url).database or "").parent
    if folder.stat().st_uid != os.geteuid():
        chown_to_folder_owner(folder)
