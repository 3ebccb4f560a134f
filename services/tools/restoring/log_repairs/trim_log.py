"""The checks that ``thidua log trim`` makes on the archive and its backup before removing entries from Redis."""

from pathlib import Path

from services.archive.trimming import (
    NotTrimmedError,
    TrimLimit,
    latest_final_checkpoint,
    trim_limits,
)
from services.backups.verified_log import archive_folder, check_merkle_tree
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.notes import MOST_NOTE_BYTES, read_checkpoint
from thidua.tlog.tiles import CHECKPOINT, TileFolder, read_inside
lazy from thidua.tlog.policy import Policy
lazy from thidua_server.redis_log.redis_log import RedisLog


def count_backed_up_entries(copy: Path, files: TileFolder, policy: Policy) -> int:
    """
    Return the number of entries that a copy of the archive verifiably contains.

    Raises :class:`NotTrimmedError` if the copy is damaged or has a different history.
    """
    try:
        copy = archive_folder(copy)
        checkpoint = read_checkpoint(read_inside(copy, CHECKPOINT, MOST_NOTE_BYTES))
        policy.check(checkpoint)
        check_merkle_tree(copy, checkpoint)
        size = min(checkpoint.size, files.size)
        same = TileFolder(copy, checkpoint.size).root(size) == files.root(size)
    except (ArchiveFaultError, ArchiveUnreadableError) as error:
        raise NotTrimmedError(
            f"bản sao không dùng được: {error}", f"the copy cannot be relied on: {error}"
        ) from None
    if not same:
        raise NotTrimmedError("bản sao của lịch sử khác", "the copy is of another history")
    return size


async def verify_and_get_trim_limits(
    log: RedisLog, folder: Path, policy: Policy, *, copy: Path | None, backup_position: int | None
) -> tuple[TileFolder, list[TrimLimit]]:
    """
    Verify the archive before old log entries are removed from Redis.

    Return the archive's files and the limits on how many entries may be removed, such as the number that are
    backed up.
    """
    folder = archive_folder(folder)
    final = latest_final_checkpoint(folder, policy)
    files = check_merkle_tree(folder, final)
    if copy is not None:
        backup = TrimLimit(
            count_backed_up_entries(copy, files, policy), "có trong bản sao", "in the backup"
        )
    elif backup_position is not None:
        backup = TrimLimit(backup_position, "đã sao lưu theo lời khai", "backed up, as stated")
    else:
        raise NotTrimmedError(
            "cần --backup hoặc --backup-position",
            "--backup or --backup-position must specify what is backed up",
        )
    return files, await trim_limits(log, final, backup)
