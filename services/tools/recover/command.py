"""``thidua recover``: the command that takes an empty machine to a working site, or rehearses that."""

from __future__ import annotations

import os
from contextlib import ExitStack, closing
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Final

import typer

from services.tools.backup.backup_trust import trust_commit_point
from services.tools.backup.bucket_copy import BackupBucket
from services.tools.backup.create import CONFIGURATION
from services.tools.backup.manifest import SETTINGS_COPY
from services.tools.backup.restore import AcceptFormerKey, Reason
from services.tools.backup.retention import BackupName, oldest_first
from services.tools.backup.scratch import scratch_folder
from services.tools.caretaker.backup_folder import BackupFolder
from services.tools.caretaker.backup_settings import BackupScheduleSettings
from services.tools.operations.health.reaching import reach
from services.tools.operations.keys.log_key_trust import FormerKeyError
from services.tools.operations.log.log_commands import PolicyFile, exit_on_error
from services.tools.operations.recovery.committed_log import configured_commit_point
from services.tools.operations.recovery.restore_log import validate_reason
from services.tools.recover import steps
from services.tools.recover.choice import NoBackupError, choose_backup
from services.tools.recover.keys_copy import open_keys
from services.tools.recover.plan import Plan
from services.tools.recover.site_settings import SiteSettings, choose_settings
from services.tools.recover.sites import ComposeSite, ServedSite, stop_rehearsal, trust_certificates
from services.tools.recover.sources import BucketSource, FolderSource, is_backup
from services.tools.serve.commands import DEFAULT_DATA, Data, interrupt_on_signals
from services.tools.serve.data_folder import DataFolder
from services.tools.vault.backup import read_vault_backup
from thidua._language import both, concat
from thidua._temporary import temporary_folder
from thidua.cli._help import command_help
from thidua.cli._terminal import LANGUAGE_VARIABLE, echo, localised
from thidua.cli.verify import EXIT_FAILS
from thidua.clock import WallClock
from thidua.errors import RejectError
from thidua.tlog.faults import ArchiveFaultError

if TYPE_CHECKING:
    from services.tools.backup.backup_trust import BackupTrust
    from services.tools.recover.choice import Choice
    from services.tools.recover.keys_copy import KeysCopy
    from services.tools.recover.sites import Site

_BUCKETS: Final = {
    "THIDUA_BACKUP_BUCKET_URL": "backup_bucket_url",
    "THIDUA_COMMIT_POINT_URL": "commit_point_url",
}
"""The settings that lead to a log's other copies, and the secrets that hold them."""
_EXAMPLE_SETTINGS: Final = Path("/deploy/.env.example")


class NoSourceError(RejectError):
    """Neither the command nor the copy of the keys says where the backups are."""

    remedy = both(
        "Chưa ghi gì. Hãy nêu thư mục chứa các bản sao lưu sau thư mục khóa.",
        "Nothing was written. Name the folder of the backups after that of the keys.",
    )

    def __init__(self) -> None:
        super().__init__(
            both("bản sao khóa không nêu kho S3 nào", "the copy of the keys names no bucket")
        )


class LossNotAcceptedError(ArchiveFaultError):
    """The longest backup is damaged, and nobody was asked about the previous one."""

    remedy = both(
        "Chưa ghi gì. Muốn dùng bản trước đó, hãy chạy lại không có --yes, hoặc nêu chính bản đó làm BACKUP.",
        "Nothing was written. To use the previous backup, run the command without --yes, or name that one as BACKUP.",
    )

    def __init__(self) -> None:
        super().__init__("", "", "")

    def __str__(self) -> str:
        return both("Có bản sao lưu bị hỏng.", "A backup is damaged.")


@command_help(
    """
    Khôi phục sổ trên máy trống từ khóa và bản sao lưu.

    Lệnh chọn bản sao lưu có nhiều mục nhất, kiểm tra, cho xem kế hoạch rồi hỏi một lần. Lệnh không ghi đè sổ
    nào, và chạy lại được nếu bị gián đoạn. Với Compose, chạy deploy/admin recover.
    """,
    examples=[
        "thidua recover /mnt/usb/khoa-2026-11-25 /mnt/nas",
        "thidua recover /mnt/usb/khoa-2026-11-25 --rehearse",
    ],
)
def recover(
    keys: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Bản sao khóa, có hoặc không mã hóa.", "The copy of the keys, encrypted or not."
            ),
            show_default=False,
        ),
    ],
    backup: Annotated[
        str | None,
        typer.Argument(
            help=both(
                "Một bản sao lưu, thư mục chứa nhiều bản, hoặc tên một bản trong kho S3. Mặc định: kho S3 ghi trong bản sao khóa.",
                "One backup, a folder of them, or a name in the bucket. Default: the bucket that the copy names.",
            ),
            show_default=False,
        ),
    ] = None,
    *,
    settings: Annotated[
        Path | None,
        typer.Option(
            help=both(
                f"Tệp thiết lập. Mặc định: {SETTINGS_COPY} cạnh bản sao khóa.",
                f"The settings file. Default: {SETTINGS_COPY} beside the keys.",
            ),
            exists=True,
            dir_okay=False,
        ),
    ] = None,
    vault: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Bản sao lưu của kho dữ liệu cá nhân, hoặc thư mục chứa nhiều bản.",
                "The vault's backup, or a folder of them.",
            ),
            exists=True,
            file_okay=False,
        ),
    ] = None,
    rehearse: Annotated[
        bool,
        typer.Option(
            "--rehearse",
            help=both(
                "Chỉ khôi phục thử vào nơi tạm rồi xóa; không đổi gì ở nơi khác.",
                "Only restore into a temporary place and remove it; change nothing else.",
            ),
        ),
    ] = False,
    yes: Annotated[
        bool,
        typer.Option("--yes", help=both("Không hỏi xác nhận.", "Do not ask for confirmation.")),
    ] = False,
    without_root_key: Annotated[
        bool,
        typer.Option(
            "--without-root-key",
            help=both(
                "Không dùng khóa gốc, vì có phần mềm gửi sự kiện bằng khóa đó.",
                "Do not use the root key, because a program publishes with it.",
            ),
        ),
    ] = False,
    accept_loss: Annotated[
        bool,
        typer.Option(
            "--accept-loss",
            help=both(
                "Chấp nhận mất các mục chỉ có ở bản sao lưu hỏng, ở điểm chốt đã mất, hoặc mà nhân chứng đã thấy.",
                "Give up the entries that only a damaged backup, a lost commit point or a witness has seen.",
            ),
        ),
    ] = False,
    accept_former_key: AcceptFormerKey = False,
    reason: Reason = "Khôi phục trên máy mới",
    policy: PolicyFile = None,
    data: Data = DEFAULT_DATA,
    exchange: Annotated[Path | None, typer.Option(hidden=True)] = None,
    rehearsal_redis: Annotated[str | None, typer.Option(hidden=True)] = None,
) -> None:
    """
    Recover the log on an empty machine from keys and backups.

    The command chooses the backup with the most entries, verifies it, shows its plan and asks once. It overwrites
    no log, and can be run again after an interruption. With Compose, run deploy/admin recover.
    """
    interrupt_on_signals()
    site: Site = (
        ComposeSite(exchange) if exchange else ServedSite(DataFolder(data.expanduser().resolve()))
    )
    with exit_on_error(), ExitStack() as stack:
        consent = steps.Consent(validate_reason(reason), accept_loss, accept_former_key)
        interrupted = None if rehearse else steps.read_interrupted(site)
        folder = keys.parent if keys.is_file() else keys
        copy = stack.enter_context(open_keys(folder, policy))
        if exchange or rehearsal_redis:
            trust_certificates(copy)
        vault = vault and _choose_vault_backup(vault)
        beside = folder.absolute().parent / SETTINGS_COPY
        # Without Compose, each backup has the settings, and is newer than the copy of the keys.
        if exchange and not beside.is_file():
            beside = copy.folder / SETTINGS_COPY
        own = choose_settings(None if rehearse else site, settings, beside)
        if not rehearse:
            site.check(own)
            copy.check_fits(site.secrets)
        scratch = stack.enter_context(
            scratch_folder("thidua-recover-", Path(temporary_folder()), stop_rehearsal)
        )
        if interrupted is not None:
            steps.resume(site, copy, own, interrupted, vault)
            return
        _set_environment(copy, own, is_alone=rehearse or not exchange)
        request = _Request(
            copy, backup, own, vault, rehearse or not without_root_key, is_compose=bool(exchange)
        )
        plan = _make_plan(request, scratch)
        _show(plan, consent, is_rehearsal=rehearse)
        if rehearse:
            steps.rehearse(copy, plan, consent, scratch, rehearsal_redis)
        else:
            _ask(plan, consent, yes=yes)
            steps.recover_site(site, copy, plan, consent)
    if rehearse:
        _end_rehearsal(plan)


@dataclass(frozen=True, slots=True)
class _Request:
    keys: KeysCopy
    backup: str | None
    settings: SiteSettings
    vault: Path | None
    may_use_root_key: bool
    is_compose: bool


def _set_environment(keys: KeysCopy, settings: SiteSettings, *, is_alone: bool) -> None:
    """Point this process at the log's buckets. If it *is alone*, no store that the shell names is kept."""
    given = {**os.environ, **settings.values}
    if is_alone:
        for name in [name for name in os.environ if name.startswith("THIDUA_")]:
            if name != LANGUAGE_VARIABLE:
                del os.environ[name]
    for name, secret in _BUCKETS.items():
        url = keys.read_secret(secret) or given.get(name, "")
        if url:
            os.environ[name] = url
        elif file := given.get(f"{name}_FILE"):
            os.environ[f"{name}_FILE"] = file


class NoVaultBackupError(RejectError):
    """The folder that ``--vault`` names has no backup."""

    remedy = both(
        "Kho chưa có họ tên nào thì không được sao lưu; khi đó hãy bỏ --vault. Chưa ghi gì.",
        "A vault without any name has no backups; if so, leave out --vault. Nothing was written.",
    )

    def __init__(self, folder: Path) -> None:
        fault = both(
            "không có bản sao lưu nào của kho dữ liệu cá nhân", "has no backup of the vault"
        )
        super().__init__(concat(f"{folder}: ", fault))


def _choose_vault_backup(given: Path) -> Path:
    """Return the vault's backup, or the newest in a folder of them, once it has passed its check."""
    names = [] if is_backup(given) else oldest_first(BackupFolder(given).names(), WallClock().now())
    if not names and not is_backup(given):
        raise NoVaultBackupError(given)
    backup = given / str(names[-1]) if names else given
    read_vault_backup(backup)
    return backup


def _make_plan(request: _Request, scratch: Path) -> Plan:
    keys = request.keys
    with configured_commit_point(keys.origin) as commit_point:
        trust = trust_commit_point(keys.policy, keys.home, commit_point)
    has_bucket = BackupScheduleSettings.from_environment().bucket_address is not None
    choice = None
    if request.backup is not None or has_bucket or commit_point is None:
        choice = _choose(request, trust, scratch)
    settings = request.settings
    if settings.name is None and choice is not None and not request.is_compose:
        settings = choose_settings(None, None, choice.folder / CONFIGURATION / "settings.env")
    has_root_key = keys.root_key.exists() if choice is None else choice.has_root_key
    return Plan(
        origin=keys.origin,
        fingerprint=trust.fingerprint,
        choice=choice,
        commit_point=None if commit_point is None else str(commit_point.bucket.address),
        witnesses=tuple(sorted(trust.policy.witnesses)),
        settings=settings,
        usual_settings=SiteSettings.read(_EXAMPLE_SETTINGS).values if request.is_compose else {},
        vault=request.vault,
        uses_root_key=request.may_use_root_key and has_root_key,
    )


def _choose(request: _Request, trust: BackupTrust, scratch: Path) -> Choice:
    keys = request.keys
    now = WallClock().now()
    named = None
    if request.backup is not None:
        folder = Path(request.backup).expanduser().absolute()
        if reach(folder, folder.is_dir):
            return choose_backup(FolderSource(folder), folder, keys, trust, scratch, now)
        if (named := BackupName.parse(request.backup)) is None:
            raise NoBackupError(folder, keys.origin)
    address = BackupScheduleSettings.from_environment().bucket_address
    if address is None:
        raise NoSourceError
    with closing(BackupBucket(address)) as bucket:
        source = BucketSource(bucket, scratch, named)
        return choose_backup(source, address, keys, trust, scratch, now)


def _show(plan: Plan, consent: steps.Consent, *, is_rehearsal: bool) -> None:
    lines = [*plan.describe(WallClock().now())]
    heading = both("KHÔI PHỤC THỬ", "REHEARSAL")
    if not is_rehearsal:
        heading = both("KẾ HOẠCH KHÔI PHỤC", "RECOVERY PLAN")
        lines += plan.describe_installation()
    for line in ("", heading, *lines):
        echo(line)
    if plan.choice and plan.choice.has_former_key and not consent.former_key:
        raise FormerKeyError(Path(plan.choice.backup.name))


def _ask(plan: Plan, consent: steps.Consent, *, yes: bool) -> None:
    if yes:
        if plan.loss and not consent.loss:
            raise LossNotAcceptedError
        return
    question = both("Khôi phục theo kế hoạch này?", "Recover by this plan?")
    if not typer.confirm(localised(concat(question, " (y: ", both("có", "yes"), ")")), err=True):
        echo(both("Chưa ghi gì.", "Nothing was written."))
        raise typer.Exit(1)


def _end_rehearsal(plan: Plan) -> None:
    """Say that the rehearsal is over. It fails if a real recovery would have given up entries."""
    echo(
        both(
            "Đã xóa bản khôi phục thử; không đổi gì khác.",
            "The test copy is removed; nothing else was changed.",
        )
    )
    if not plan.uses_root_key:
        echo(
            "  ! "
            + both(
                "Bản sao khóa này không có khóa gốc còn hiệu lực.",
                "This copy of the keys has no active root key.",
            )
        )
    if plan.choice and plan.choice.damaged:
        echo(
            both(
                "KHÔNG ĐẠT: có bản sao lưu bị hỏng; hãy sao lưu lại.",
                "FAILED: a backup is damaged; make a new one.",
            ),
            err=True,
        )
        raise typer.Exit(EXIT_FAILS)
