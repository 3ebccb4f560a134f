"""
Safe removal (trimming) of old log entries from Redis.

An entry may be removed only if it is archived and identical to its archived copy. It must also be backed up,
processed by every service, and covered by a checkpoint that enough independent servers (witnesses) have
signed.
"""

from dataclasses import dataclass
from itertools import chain, islice
from pathlib import Path
from typing import Final

from thidua.contracts import SERVICES
from thidua.errors import ThiduaError
from thidua.language import both
from thidua.log import EntryError
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.notes import MOST_NOTE_BYTES, Checkpoint, read_checkpoint
from thidua.tlog.tiles import CHECKPOINT, KEPT, TileFolder, read_inside
lazy from thidua.tlog.policy import Policy
lazy from thidua_server.redis_log.redis_log import RedisLog

FOLLOWERS: Final = (*SERVICES, "projector", "archive")
PAGE: Final = 1000


class NotTrimmedError(ThiduaError):
    """An error that explains why no old log entries were removed from Redis."""

    remedy = both("Chưa cắt gì.", "Nothing was trimmed.")

    def __init__(self, vi: str, en: str) -> None:
        super().__init__(both(vi, en))


@dataclass(frozen=True, slots=True)
class TrimLimit:
    """A log position beyond which entries must stay in Redis, with the reason in Vietnamese and English."""

    position: int
    vi: str
    en: str


def latest_final_checkpoint(folder: Path, policy: Policy) -> Checkpoint:
    """Return the newest stored checkpoint of the log that enough independent servers (witnesses) have signed."""
    newest = read_inside(folder, CHECKPOINT, MOST_NOTE_BYTES)
    stored = (note.raw for note in KeptNotes(folder, KEPT).every(newest_first=True))
    for raw in chain([newest], stored):
        checkpoint = read_checkpoint(raw)
        if policy.check(checkpoint).reached:
            return checkpoint
    raise NotTrimmedError("chưa có mã xác nhận nào đủ nhân chứng", "no checkpoint has a quorum")


async def trim_limits(log: RedisLog, final: Checkpoint, backup: TrimLimit) -> list[TrimLimit]:
    """
    Return all limits on which old log entries may be removed from Redis.

    The argument *final* marks how far the log is archived and signed by enough independent servers
    (witnesses).
    """
    followed = await log.followed()
    slowest = min(FOLLOWERS, key=lambda name: followed.get(name, 0))
    return [
        TrimLimit(final.size, "đã niêm phong và đủ nhân chứng", "sealed and cosigned"),
        backup,
        TrimLimit(followed.get(slowest, 0), f"{slowest} đã theo đến", f"followed by {slowest}"),
        # Keep the last entry, so that the log's end position can always be read.
        TrimLimit(await log.tail() - 1, "trước mục cuối", "before the last entry"),
    ]


async def trim_log_to(log: RedisLog, files: TileFolder, to: int) -> int:
    """
    Remove the log entries up to the given position from Redis, and return how many were removed.

    Raise :class:`NotTrimmedError` if an entry in Redis differs from the archive, because it must be kept as
    evidence.
    """
    first = await log.read(0, 1)
    if not first or first[0].position > to:
        return 0
    after = first[0].position - 1
    sealed = files.entries(after, to)
    while after < to:
        try:
            page = await log.read(after, min(PAGE, to - after))
        except EntryError as error:
            raise NotTrimmedError(
                f"Redis giữ thứ khác: {error}", f"not an entry: {error}"
            ) from None
        archived = list(islice(sealed, len(page)))
        if [(entry.position, entry.raw) for entry in page] != archived or not page:
            raise NotTrimmedError(
                f"sau vị trí {after} Redis khác kho lưu",
                f"after position {after} Redis is not what was sealed",
            )
        after = page[-1].position
    trimmed: int = await log.client.xtrim(log.names.log, minid=f"{to + 1}-0", approximate=False)
    return trimmed
