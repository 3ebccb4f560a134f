"""The plan of a recovery, from what the machine has and what the operator has named."""

from collections.abc import Sequence
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Final

from services.caretaker.backups.bucket_copy import BackupBucket
from services.caretaker.backups.create import CONFIGURATION
from services.caretaker.backups.manifest import MANIFEST, SETTINGS_COPY, SUM
from services.caretaker.backups.retention import BackupName, oldest_first
from services.caretaker.backups.schedule.backup_folder import BackupFolder
from services.caretaker.backups.schedule.backup_settings import BackupScheduleSettings
from services.caretaker.backups.vault_backup import read_vault_backup
from services.common.installation.reaching import FolderSilentError, reach
from services.tools.backing_up.backup_trust import BackupTrust, trust_commit_point
from services.tools.installation.site_settings import SiteSettings
from services.tools.restoring.recover.choice import (
    Choice,
    NoBackupError,
    NoIntactBackupError,
    UnclearHistoryError,
    choose_backup,
)
from services.tools.restoring.recover.histories import Damaged, History
from services.tools.restoring.recover.lost_keys import RestoredKeys
from services.tools.restoring.recover.passed_over import PassedOver, find_passed_over
from services.tools.restoring.recover.plan import Plan
from services.tools.restoring.recover.settings_choice import choose_settings
from services.tools.restoring.recover.sources import (
    BucketSource,
    FolderSource,
    SeveralSources,
    Source,
    is_backup,
    private_download_folder,
)
from services.tools.restoring.steps.committed_log import configured_commit_point
from thidua.cli.answers import note
from thidua.clock import WallClock
from thidua.errors import RejectError
from thidua.file_presence import exists, is_dir, may_exist
from thidua.language import both, concat
from thidua_server.service.bucket import BucketUnavailableError
lazy from services.caretaker.backups.verified_log import LogToRestore
lazy from services.tools.installation.protocol import BackupFolders
lazy from services.tools.restoring.recover.findings import Findings
lazy from services.tools.restoring.recover.keys_copy import KeysCopy

_EXAMPLE_SETTINGS: Final = Path("/deploy/.env.example")


class NoSourceError(RejectError):
    """Neither the command, the settings nor the keys lead to a backup."""

    remedy = both(
        "Chưa ghi gì. Hãy nêu thư mục chứa các bản sao lưu ở cuối lệnh; nếu ở NAS, kiểm tra ổ đã được gắn chưa.",
        "Nothing was written. Name the folder of the backups at the end of the command; if it is on a NAS, check that it is mounted.",
    )

    def __init__(self) -> None:
        super().__init__(
            both(
                "thư mục sao lưu của máy không có bản nào, và bộ khóa không nêu kho S3 nào",
                "the machine's backup folder has no backup, and the copy of the keys names no bucket",
            )
        )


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


@dataclass(frozen=True, slots=True)
class Request:
    """What the operator has named, and what the machine has. ``folders`` are its own folders of backups."""

    keys: KeysCopy
    backup: str | None
    settings: SiteSettings
    vault: Path | None
    may_use_root_key: bool
    is_compose: bool
    is_rehearsal: bool
    findings: Findings
    own_log: LogToRestore | None
    folders: BackupFolders
    has_vault: bool


def choose_vault_backup(given: Path) -> Path:
    """Return the vault's backup, or the newest in a folder of them, once it has passed its check."""
    backup = given
    if not (exists(given / MANIFEST) or exists(given / SUM)):
        names = oldest_first(BackupFolder(given).names(), WallClock().now())
        if not names:
            raise NoVaultBackupError(given)
        backup = given / str(names[-1])
    read_vault_backup(backup)
    return backup


def make_plan(request: Request, scratch: Path) -> Plan:
    keys = request.keys
    with configured_commit_point(keys.origin) as commit_point:
        trust = trust_commit_point(keys.policy, keys.home, commit_point)
    choice = _choose_if_any(request, trust, scratch, has_commit_point=commit_point is not None)
    has_root_key = exists(keys.root_key) if choice is None else choice.has_root_key
    restored_keys = None if choice is None else choice.keys
    log = request.own_log
    if log is not None and not request.findings.gives_way_to(choice.leaves if choice else None):
        has_root_key = log.load_root_key(keys.root_key) is not None
        restored_keys = RestoredKeys.of(log)
        if choice is not None and choice.damaged:
            damaged, given_up = _sort_damaged(choice.damaged, log)
            choice = replace(choice, damaged=damaged, given_up=choice.given_up + given_up)
    return Plan(
        origin=keys.origin,
        fingerprint=trust.fingerprint,
        findings=request.findings,
        choice=choice,
        passed_over=_find_passed_over(request, choice, scratch),
        commit_point=None if commit_point is None else str(commit_point.store.address),
        witnesses=tuple(sorted(trust.policy.witnesses)),
        settings=_choose_settings(request, choice),
        usual_settings=SiteSettings.read(_EXAMPLE_SETTINGS).values if request.is_compose else {},
        vault=request.vault or _find_own_vault_backup(request),
        has_vault=request.has_vault,
        uses_root_key=request.may_use_root_key and has_root_key,
        restored_keys=restored_keys,
    )


def _sort_damaged(
    damaged: Sequence[Damaged], log: LogToRestore
) -> tuple[tuple[Damaged, ...], tuple[Damaged, ...]]:
    """Return the backups that may have entries which the machine's *log* lacks, and those whose history it has given up."""
    history = History(log.files, ())
    others = [one for one in damaged if not one.is_part_of(history.leaves)]
    given_up = tuple(filter(history.has_given_up, others))
    return tuple(one for one in others if one not in given_up), given_up


def _find_passed_over(request: Request, choice: Choice | None, scratch: Path) -> PassedOver:
    """Look for what a named backup gives up in the places that were not searched: beside it, and the machine's own."""
    found = request.findings
    if request.backup is None or choice is None or request.is_rehearsal:
        return PassedOver()
    if found.gives_way_to(choice.leaves):
        history, position = choice.history, choice.backup.position
    elif request.own_log is not None and found.lacks_entries_in_redis:
        history, position = History(request.own_log.files, ()), found.sealed
    else:
        return PassedOver()
    named = Path(request.backup).expanduser().absolute()
    sources: list[Source] = [FolderSource(named.parent)] if is_backup(named) else []
    with suppress(FolderSilentError):
        if (own := request.folders.all) and own != named and reach(own, partial(may_exist, own)):
            sources.append(FolderSource(own))
    with ExitStack() as stack:
        if (address := BackupScheduleSettings.from_environment().bucket_address) is not None:
            bucket = stack.enter_context(closing(BackupBucket(address)))
            sources.append(BucketSource(bucket, scratch))
        return find_passed_over(
            sources, request.keys, history, position, scratch, WallClock().now()
        )


def _choose_settings(request: Request, choice: Choice | None) -> SiteSettings:
    settings = request.settings
    # Without Compose, each backup has the settings, and is newer than the copy of the keys.
    if settings.name is None and choice is not None and not request.is_compose:
        settings = choose_settings(None, None, choice.folder / CONFIGURATION / "settings.env")
    if settings.name is None:
        settings = choose_settings(None, None, request.keys.folder / SETTINGS_COPY)
    return settings


def _find_own_vault_backup(request: Request) -> Path | None:
    folder = request.folders.vault
    if folder is None or request.has_vault:
        return None
    with suppress(NoVaultBackupError, FolderSilentError):
        return reach(folder, lambda: choose_vault_backup(folder))
    return None


def _choose_if_any(
    request: Request, trust: BackupTrust, scratch: Path, *, has_commit_point: bool
) -> Choice | None:
    """Return the best backup, or ``None`` if the machine's log or the commit point can do without one."""
    found = request.findings
    if found.has_log and found.mark is not None and found.mark.stage != "restoring":
        return None
    tolerated: tuple[type[Exception], ...] = ()
    if request.backup is None and (found.has_log or has_commit_point):
        tolerated = (NoSourceError, NoBackupError)
    if request.backup is None and found.has_log and not found.lacks_entries_in_redis:
        tolerated += (
            NoIntactBackupError,
            UnclearHistoryError,
            BucketUnavailableError,
            FolderSilentError,
        )
    try:
        return _choose(request, trust, scratch)
    except tolerated as error:
        note(error)
        return None
    except NoIntactBackupError as error:
        log = request.own_log
        if request.backup is not None or log is None or _sort_damaged(error.damaged, log)[0]:
            raise
        note(error)
        return None


def _choose(request: Request, trust: BackupTrust, scratch: Path) -> Choice:
    keys = request.keys
    now = WallClock().now()
    named = None
    places: dict[str, Source] = {}
    if request.backup is not None:
        folder = Path(request.backup).expanduser().absolute()
        if reach(folder, partial(is_dir, folder)):
            return choose_backup(FolderSource(folder), folder, keys, trust, scratch, now)
        if (named := BackupName.parse(request.backup)) is None:
            raise NoBackupError(folder, keys.origin)
    elif (
        (own := request.folders.all)
        and reach(own, partial(is_dir, own))
        and FolderSource(own).names()
    ):
        places[str(own)] = FolderSource(own)
    with ExitStack() as stack:
        if (address := BackupScheduleSettings.from_environment().bucket_address) is not None:
            bucket = stack.enter_context(closing(BackupBucket(address)))
            arrived = None if request.is_rehearsal else private_download_folder(scratch.parent)
            places[str(address)] = BucketSource(bucket, scratch, named, arrived)
        if not places:
            raise NoSourceError
        source = SeveralSources(list(places.values()))
        return choose_backup(source, ", ".join(places), keys, trust, scratch, now)
