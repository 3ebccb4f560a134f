"""The steps of a recovery or a rehearsal that follow its plan. They are those of ``restore``, ``repair`` and ``vault restore``."""

import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

from sqlalchemy import make_url

from services.backups.settings import BackupSettings
from services.common.installation.recovery_mark import RECOVERY_MARK
from services.common.installation.scratch import folder_for_keys
from services.common.installation.secret_mounts import COMMIT_POINT_FILE
from services.common.installation.suggestions import FOLDER
from services.notifications.backup import has_addresses
from services.tools.installation.protocol import Installation
from services.tools.installation.provisioning.secrets_folder import FOUNDING
from services.tools.restoring.recover.consent import USUAL_REASON, Consent
from services.tools.restoring.recover.findings import Findings, read_files, read_redis
from services.tools.restoring.recover.next_steps import (
    describe_next_steps,
    describe_waiting,
)
from services.tools.restoring.recover.own_log import (
    check_redis_belongs,
    last_arrival,
    rebuild_archive,
    refill,
    verify_own_log,
)
from services.tools.restoring.recover.receipts_step import end_recovery
from services.tools.restoring.recover.rehearsal_stores import temporary_stores
from services.tools.restoring.recover.surroundings import survey
from services.tools.restoring.steps.backup_restore import format_contents, run_restore
from services.tools.restoring.steps.moments import format_moment
from services.tools.restoring.steps.outcome import Outcome
from services.tools.restoring.steps.restore_files import chown_to_folder_owner
from services.tools.restoring.steps.restored_access import is_known_to_be_closed
from services.tools.restoring.steps.unfinished_restore import unfinished_position
from services.vault.restore import restore_vault
from services.vault.store import VaultInUseError
from thidua.cli.terminal import echo
from thidua.errors import RejectError, ThiduaError
from thidua.file_presence import exists
from thidua.language import both, concat, join
lazy from services.backups.verified_log import LogToRestore
lazy from services.tools.restoring.recover.keys_copy import KeysCopy
lazy from services.tools.restoring.recover.plan import Plan


class MachineChangedError(RejectError):
    """The machine is no longer as it was when the plan was made."""

    remedy = both(
        "Hãy chạy lại lệnh để xem kế hoạch mới.", "Run the command again to see a new plan."
    )

    def __init__(self) -> None:
        super().__init__(
            both(
                "Dữ liệu của máy đã thay đổi từ lúc lập kế hoạch, nên sổ không bị đổi gì.",
                "The machine's data has changed since the plan was made, so the log was left as it is.",
            )
        )


@dataclass(frozen=True, slots=True)
class Recovery:
    """
    A plan that the operator has agreed to.

    ``own_log`` is the machine's verified archive, if it has one. ``named_keys`` is the copy that she gave,
    and ``arguments`` repeat her command. ``key_arguments`` are those of them that she needs again with the receipts.
    """

    site: Installation
    keys: KeysCopy
    named_keys: Path | None
    plan: Plan
    consent: Consent
    own_log: LogToRestore | None
    scratch: Path
    arguments: list[str]
    key_arguments: list[str]

    def run(self) -> None:
        """Install the keys and settings that are missing, and bring back the log and the vault."""
        site = self.site
        found = self.plan.findings
        with site.locked():
            if not read_files(site).has_same_files(found):
                raise MachineChangedError
            backup = self.plan.choice.folder if self.plan.choice else None
            was_closed = is_known_to_be_closed(backup, site.stores.home, self.keys.home)
            outcome = found.mark or Outcome(
                since="?",
                may_have_lost=False,
                has_older_addresses=False,
                may_have_been_public=not was_closed,
                is_new_machine=not (found.has_record or found.has_log),
            )
            if self.plan.may_lose:
                # A second run may no longer see the backups that showed these.
                lost_keys = sorted({*outcome.lost_keys, *self.plan.lost_keys})
                keys = {"lacks_staff_key": self.plan.lacks_staff_key, "lost_keys": lost_keys}
                outcome = outcome.model_copy(update=keys)
            if self.plan.may_lose or outcome.stage != "awaiting":
                outcome = self._mark(outcome, stage="restoring", arguments=self.arguments)
            with site.prepared(self._install_keys, self.plan.settings) as variables:
                os.environ.update(variables)
                with self._undone_if_refused():
                    outcome = self._bring_back_log(outcome)
                _restore_vault(self.plan.vault, os.environ)
                if self._awaits_receipts and outcome.may_have_lost and not outcome.has_ended:
                    outcome = self._collect(outcome)
                if outcome.stage == "awaiting" and not outcome.has_ended:
                    site.await_receipts(join("\n", ("", *describe_waiting(site, outcome))))
                else:
                    self._finish(self._mark(outcome, stage="restored"))

    @property
    def _awaits_receipts(self) -> bool:
        # A sandbox has no arrival times of its own to keep.
        return not self.plan.origin.startswith("sandbox/")

    def _collect(self, outcome: Outcome) -> Outcome:
        """Mark the recovery as waiting, and end it if the operator has given receipts or goes on without them."""
        site = self.site
        found = read_files(site)
        if outcome.stage != "awaiting":
            outcome = self._mark(
                outcome,
                stage="awaiting",
                origin=self.plan.origin,
                kept=read_redis(site, found.sealed).tail,
                reason=self.consent.reason,
                arguments=[*self.key_arguments, "--receipts", FOLDER],
            )
        if self.consent.reason != USUAL_REASON:
            outcome = self._mark(outcome, reason=self.consent.reason)
        collected = self.consent.collected
        if collected is None:
            return outcome
        if collected.stop_at is not None:
            outcome = self._mark(outcome, stop_at=collected.stop_at)
        try:
            log = None if self.plan.may_lose else self.own_log
            log = log or verify_own_log(site.stores, found, self.keys)
            assert log is not None  # noqa: S101 - the restore has written an archive
            return end_recovery(site, log, outcome, self.consent, self._root_key, self._mark)
        except ThiduaError, KeyboardInterrupt:
            # Under Compose, this run has stopped the notice.
            site.await_receipts(join("\n", ("", *describe_waiting(site, outcome))))
            raise

    def _install_keys(self, secrets: Path) -> None:
        self.keys.install(secrets)
        if self.plan.commit_folder is not None and exists(secrets / COMMIT_POINT_FILE):
            # The copy of the keys is older than the move from a bucket to this folder.
            (secrets / COMMIT_POINT_FILE).write_bytes(b"")

    @contextmanager
    def _undone_if_refused(self) -> Iterator[None]:
        """Let a machine whose log is whole start as before, if a witness or a check refuses before anything is replaced."""
        try:
            yield
        except ThiduaError:
            if self.plan.findings.is_whole and unfinished_position(self.site.archive) is None:
                (self.site.archive / RECOVERY_MARK).unlink()
            raise

    def _bring_back_log(self, outcome: Outcome) -> Outcome:
        stores = self.site.stores
        found = read_files(self.site)
        redis = read_redis(self.site, found.sealed)
        check_redis_belongs(stores, redis, self.keys)
        found = replace(found, redis=redis)
        choice = self.plan.choice
        if found.gives_way_to(choice.leaves if choice else None):
            if not self.plan.restores:
                raise MachineChangedError
            return self._restore_log(outcome)
        echo(
            both(
                f"Giữ nguyên sổ trên máy này, đến mục {found.end}.",
                f"This machine's log is kept, to entry {found.end}.",
            )
        )
        backup = choice.folder if choice and found.agrees_with(choice.leaves) else None
        if not found.sealed:
            rebuild_archive(stores, backup, self.scratch)
        elif found.lacks_entries_in_redis:
            outcome = self._refill_redis(outcome, found)
        return outcome.model_copy(update={"can_start": not found.missing_keys})

    def _restore_log(self, outcome: Outcome) -> Outcome:
        choice = self.plan.choice
        since = self.plan.heartbeat or (choice.backup.made if choice else None)
        outcome = self._mark(
            outcome,
            since="?" if since is None else format_moment(since),
            may_have_lost=True,
            has_ended=False,
            has_older_addresses=not has_addresses(self.site.stores.root / "notifications"),
        )
        result = _restore(
            self.plan,
            self.consent,
            self.keys,
            self.site.secrets / FOUNDING,
            root_key=self._root_key or self.scratch / "no-root-key.pem",
            replaces_log=True,
            awaits_receipts=self._awaits_receipts,
            is_commit_point_whole=self.consent.heartbeat_matches
            and self.plan.heartbeat is not None,
            report=partial(_format_report, both("ĐÃ KHÔI PHỤC", "RESTORED")),
        )
        return Outcome.model_validate(outcome.model_dump() | result)

    def _refill_redis(self, outcome: Outcome, found: Findings) -> Outcome:
        log = self.own_log
        if log is None or log.archived_entry_count != found.sealed:
            log = verify_own_log(self.site.stores, found, self.keys)
        assert log is not None  # noqa: S101 - the machine has an archive
        had_lost = outcome.may_have_lost
        since = outcome.since if had_lost else last_arrival(log)
        outcome = self._mark(outcome, since=since, may_have_lost=True, has_ended=False)
        root_key = None if self._awaits_receipts else self._root_key
        has_lost, is_announced = refill(self.site.stores, log, self.consent.reason, root_key)
        changes = {"may_have_lost": has_lost or had_lost, "announced": is_announced}
        return outcome.model_copy(update=changes)

    @property
    def _root_key(self) -> Path | None:
        return self.keys.root_key if self.plan.uses_root_key else None

    def _finish(self, outcome: Outcome) -> None:
        site = self.site
        settings = self.plan.settings
        surroundings = survey(site, settings, self.keys, self.named_keys, self.plan.commit_folder)
        steps = describe_next_steps(site, outcome, surroundings)
        self._mark(outcome, stage="starting")
        site.finish(join("\n", ("", *steps)), can_start=outcome.can_start)

    def _mark(self, outcome: Outcome, **changes: object) -> Outcome:
        outcome = outcome.model_copy(update=changes)
        outcome.write(self.site.archive / RECOVERY_MARK)
        return outcome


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
