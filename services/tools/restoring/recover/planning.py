"""The plan of a recovery, from what the machine has and what the operator has named."""

import re
from collections.abc import Sequence
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Final

from services.backup_schedule.backup_folder import BackupFolder
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backups.bucket_copy import BackupBucket
from services.backups.create import CONFIGURATION
from services.backups.manifest import MANIFEST, SETTINGS_COPY, SUM
from services.backups.retention import BackupName, oldest_first
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.reaching import FolderSilentError, reach
from services.tools.backing_up.backup_trust import BackupTrust, trust_commit_point
from services.tools.installation.place_layout import VAULT_BACKUPS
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
from services.tools.restoring.recover.second_place import (
    FOLDER_SETTING,
    CommitPointEnd,
    CommitPointMissingError,
    find_commit_folder,
    list_places,
    use_commit_folder,
    with_commit_folder,
)
from services.tools.restoring.recover.sources import (
    BucketSource,
    FolderSource,
    SeveralSources,
    Source,
    is_backup,
    private_download_folder,
)
from services.tools.restoring.steps.committed_log import configured_commit_point
from services.vault.backup import read_vault_backup
from thidua.cli.answers import note
from thidua.clock import WallClock
from thidua.errors import RejectError
from thidua.file_presence import exists, is_dir, is_file, may_exist
from thidua.language import both, concat
from thidua_server.service.bucket import BucketUnavailableError
from thidua_server.service.place_errors import PlaceUnavailableError
lazy from services.backups.verified_log import LogToRestore
lazy from services.tools.installation.protocol import BackupFolders
lazy from services.tools.restoring.recover.findings import Findings
lazy from services.tools.restoring.recover.keys_copy import KeysCopy

_COMPOSE_SETTINGS: Final = (SETTINGS_COPY, ".env")
_FIXED_UNDER_COMPOSE: Final = re.compile(
    r"COMPOSE_PROJECT_NAME|\w+_IMAGE|THIDUA_(DATA_FOLDER|SECRETS|BACKUP_KEYS|STORE_\w+)"
)
"""The recovery already runs with these. Nor may whoever can write to the NAS choose the images that get the keys."""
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
    """
    What the operator has named, and what the machine has. ``folders`` are its own folders of backups.

    ``leading_settings`` are the ``settings``, or else those in the copy of the keys.
    """

    keys: KeysCopy
    backup: str | None
    settings: SiteSettings
    leading_settings: SiteSettings
    accepts_loss: bool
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
    folder = _find_commit_folder(request, list_places(request.backup, request.leading_settings))
    use_commit_folder(folder)
    with configured_commit_point(keys.origin) as commit_point:
        trust = trust_commit_point(keys.policy, keys.home, commit_point)
    choice = _choose_if_any(request, trust, scratch, has_commit_point=commit_point is not None)
    settings = _choose_settings(request, choice)
    folder = folder or _find_commit_folder(request, list_places(None, settings))
    folder, end = _read_commit_point(request, settings, folder, choice)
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
        commit_point=end,
        commit_folder=folder,
        witnesses=tuple(sorted(trust.policy.witnesses)),
        settings=with_commit_folder(settings, folder, is_compose=request.is_compose),
        usual_settings=SiteSettings.read(_EXAMPLE_SETTINGS).values if request.is_compose else {},
        vault=request.vault or _find_own_vault_backup(request, folder),
        has_vault=request.has_vault,
        uses_root_key=request.may_use_root_key and has_root_key,
        restored_keys=restored_keys,
    )


def _find_commit_folder(request: Request, places: Sequence[Path]) -> Path | None:
    tolerated = (FolderSilentError, PlaceUnavailableError) if request.accepts_loss else ()
    with suppress(*tolerated):
        return find_commit_folder(places, GenesisRecord.read(request.keys.home))
    return None


def _read_commit_point(
    request: Request, settings: SiteSettings, folder: Path | None, choice: Choice | None
) -> tuple[Path | None, CommitPointEnd | None]:
    """Return the commit point's folder and its end, without one that the log has left, and point this process at it."""
    if folder is None and FOLDER_SETTING in settings.values and not request.accepts_loss:
        raise CommitPointMissingError(settings.values[FOLDER_SETTING])
    use_commit_folder(folder)
    with configured_commit_point(request.keys.origin) as commit_point:
        end = None if commit_point is None else CommitPointEnd.read(commit_point)
    if folder and end and choice and end.was_left_before(choice.backup.position):
        use_commit_folder(None)
        return None, None
    return folder, end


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
    """Return the machine's or the named settings, or else the backup's, which are newer than those beside the keys."""
    if request.settings.name is not None or choice is None:
        return request.leading_settings
    names = _COMPOSE_SETTINGS if request.is_compose else ("settings.env",)
    for path in (choice.folder / CONFIGURATION / name for name in names):
        if not is_file(path):
            continue
        latest = SiteSettings.read(path)
        if not request.is_compose:
            return latest
        leading = request.leading_settings.values
        fixed = filter(_FIXED_UNDER_COMPOSE.fullmatch, latest.values | leading)
        return latest.changed(
            {
                name: leading.get(name)
                for name in fixed
                if leading.get(name) != latest.values.get(name)
            }
        )
    return request.leading_settings


def _find_own_vault_backup(request: Request, commit_folder: Path | None) -> Path | None:
    places = [commit_folder.parent.parent] if commit_folder else []
    places += list_places(request.backup, SiteSettings())
    folders = [*(place / VAULT_BACKUPS for place in places), request.folders.vault]
    for folder in () if request.has_vault else filter(None, folders):
        with suppress(NoVaultBackupError, FolderSilentError):
            return reach(folder, partial(choose_vault_backup, folder))
    return None


def _choose_if_any(
    request: Request, trust: BackupTrust, scratch: Path, *, has_commit_point: bool
) -> Choice | None:
    """Return the best backup, or ``None`` if the machine's log or the commit point can do without one."""
    found = request.findings
    stage = found.mark.stage if found.has_log and found.mark else "restoring"
    # While the recovery awaits receipts, a newer backup may still turn up.
    if stage != "restoring" and not (stage == "awaiting" and request.backup):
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
