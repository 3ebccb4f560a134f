"""The choice of the backup to restore: the longest of the current history that passes verification."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Final

from services.backups.checking import verify_backup
from services.backups.create import CONFIGURATION
from services.backups.destination import log_identifier
from services.backups.manifest import InvalidBackupError
from services.common.installation.exits import VERIFICATION_ERRORS
from services.common.installation.home_folder import RECORD
from services.tools.backing_up.backup_trust import BackupTrust, trust_backup
from services.tools.installation.key_files.log_key_trust import Claim, choose_log_keys
from services.tools.restoring.recover.histories import (
    Backup,
    Damaged,
    History,
    current_history,
    read_histories,
)
from services.tools.restoring.recover.lost_keys import RestoredKeys
from services.tools.restoring.recover.remains import DAMAGE, salvage_without_manifest
from services.tools.restoring.recover.sources import Source
from services.tools.restoring.steps.moments import format_moment
from thidua.cli.answers import note
from thidua.cli.progress import progress_bar
from thidua.clock import from_ms
from thidua.errors import RejectError
from thidua.language import both, concat, join
from thidua.log import read_entry
from thidua.tlog.log_keys import read_log_keys
lazy from services.backups.verified_log import LogToRestore
lazy from services.tools.restoring.recover.keys_copy import KeysCopy

_FAILURES: Final = (*DAMAGE, *VERIFICATION_ERRORS)


class NoBackupError(RejectError):
    """There is no backup of the log in the given place."""

    remedy = both(
        "Chưa ghi gì. Hãy nêu thư mục chứa các bản sao lưu; nếu ở NAS, kiểm tra ổ đã được gắn chưa.",
        "Nothing was written. Name the folder of the backups; if it is on a NAS, check that it is mounted.",
    )

    def __init__(self, place: object, origin: str) -> None:
        fault = both(
            f"không có bản sao lưu nào của sổ {origin}", f"has no backup of the log {origin}"
        )
        super().__init__(concat(f"{place}: ", fault))


class NoIntactBackupError(InvalidBackupError):
    """Every backup that could be restored fails verification."""

    remedy = both(
        "Chưa ghi gì. Hãy tìm bản sao lưu ở nơi khác.",
        "Nothing was written. Look for a backup in another place.",
    )

    def __init__(self, damaged: Sequence[Damaged]) -> None:
        super().__init__("", "", "")
        self.damaged = damaged

    def __str__(self) -> str:
        return join("\n", map(describe_damage, self.damaged))


class UnclearHistoryError(RejectError):
    """The backups hold several histories, and none records a restore that supersedes the others."""

    remedy = both(
        "Chưa ghi gì. Hãy hỏi cơ quan chủ trì hệ thống nào được dùng sau cùng, rồi chạy lại với BACKUP là bản sao lưu của hệ thống đó.",
        "Nothing was written. Ask the authority which system was used last, and run the command again with its backup as BACKUP.",
    )

    def __init__(self, histories: Sequence[History], damaged: Sequence[Damaged]) -> None:
        fault = both(
            "Các bản sao lưu chứa những lịch sử khác nhau của sổ, không rõ lịch sử nào đang dùng",
            "The backups hold different histories of the log, and it is unclear which one is current",
        )
        described = [describe_backup(one.backups[0]) for one in histories]
        lines = (concat("  ", line) for line in (*described, *map(describe_damage, damaged)))
        super().__init__(join("\n", (concat(fault, ":"), *lines)))


@dataclass(frozen=True, slots=True)
class Choice:
    """
    A verified backup in ``folder``, and what was passed over.

    ``leaves`` are the hashes of its entries. ``damaged`` lists the backups that cannot be used, and are not proven to
    be a beginning of this one or given up. ``history`` is the one that it belongs to. ``superseded`` has the longest
    backup of each history that an earlier restore gave up, ``given_up`` the damaged backups of such histories, and
    ``unreadable`` the folders that could not be searched.
    """

    backup: Backup
    folder: Path
    last_arrival: datetime
    has_root_key: bool
    keys: RestoredKeys
    has_former_key: bool
    damaged: tuple[Damaged, ...]
    superseded: tuple[Backup, ...]
    given_up: tuple[Damaged, ...]
    unreadable: tuple[str, ...]
    leaves: Sequence[bytes]
    history: History


def describe_backup(backup: Backup) -> str:
    made = format_moment(backup.made)
    return concat(
        f"{backup.name}: ",
        both(
            f"đến mục {backup.position}, lập lúc {made}",
            f"to entry {backup.position}, made at {made}",
        ),
    )


def describe_damage(damaged: Damaged) -> str:
    return concat(f"{damaged.name}: ", both("HỎNG", "DAMAGED"), ": ", damaged.fault)


def describe_unreadable(name: str) -> str:
    return concat(
        f"{name}: ", both("không mở được, nên bỏ qua", "cannot be read, and was passed over")
    )


def choose_backup(
    source: Source, place: object, keys: KeysCopy, trust: BackupTrust, scratch: Path, now: datetime
) -> Choice:
    """Return the backup to restore from *source*, which the operator knows as *place*."""
    note(both("Đang đọc các bản sao lưu…", "Reading the backups…"))
    backups, unreadable = read_backups(source, keys)
    if not backups and not unreadable:
        for name in source.unreadable:
            note(describe_unreadable(name))
        raise NoBackupError(place, keys.origin)
    histories, damaged = read_histories(source, backups, scratch, now)
    damaged += unreadable
    if not histories:
        raise NoIntactBackupError(damaged)
    claims = [Claim(one.backups[0].name, read_log_keys(one.archive.folder)) for one in histories]
    # This refuses an outdated copy of the keys, whichever history shows that.
    choose_log_keys(trust.log_keys, trust.policy.root_spki, claims, None)
    history = current_history(histories)
    if history is None:
        raise UnclearHistoryError(histories, damaged)
    superseded = tuple(other.backups[0] for other in histories if other is not history)
    for backup in history.backups:
        note(both(f"Đang kiểm tra {backup.name}…", f"Verifying {backup.name}…"))
        try:
            folder = source.open(backup.name)
            backup_trust = trust_backup(folder, keys.home, keys.policy_file)
            log = _verify(folder, backup_trust)
            has_root_key = log.load_root_key(keys.root_key) is not None
        except _FAILURES as fault:
            damaged.append(history.as_damaged(backup, fault))
            continue
        last = read_entry(*next(history.entries(backup.position - 1)))
        leaves = history.leaves[: backup.position]
        others = [one for one in damaged if not one.is_part_of(leaves)]
        given_up = tuple(filter(history.has_given_up, others))
        return Choice(
            backup,
            folder,
            from_ms(last.rx_ms),
            has_root_key,
            RestoredKeys.of(log),
            backup_trust.is_former,
            tuple(one for one in others if one not in given_up),
            superseded,
            given_up,
            tuple(source.unreadable),
            leaves,
            history,
        )
    raise NoIntactBackupError(damaged)


def read_backups(source: Source, keys: KeysCopy) -> tuple[list[Backup], list[Damaged]]:
    """Return the backups of the log of *keys*, and those whose manifest cannot be read."""
    backups = []
    unreadable = []
    identifier = log_identifier(keys.home)
    for name in source.names():
        try:
            manifest = source.read_manifest(name)
        except DAMAGE as fault:
            unreadable.append(Damaged(name, fault, salvage_without_manifest(name)))
            continue
        # A log that was founded again may have the name of the one that it replaced.
        records = {one.sha256 for one in manifest.files if one.path == f"{CONFIGURATION}/{RECORD}"}
        if manifest.origin == keys.origin and records <= {identifier}:
            backups.append(Backup(name, manifest))
    return backups, unreadable


def _verify(folder: Path, trust: BackupTrust) -> LogToRestore:
    with progress_bar(both("Kiểm tra", "verifying")) as progress:
        # The restore compares the read models.
        verified = verify_backup(
            folder, trust.backup_policy, figures=False, allow_noted_gaps=True, progress=progress
        )
    return verified.restoration
