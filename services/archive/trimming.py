"""How far the log in Redis may be trimmed: only what is sealed, final, backed up and followed by everybody, and equal to the archive."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import chain, islice
from typing import TYPE_CHECKING, Final

from thidua.contracts import SERVICES
from thidua.errors import ThiduaError
from thidua.log import EntryError
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.notes import MOST_NOTE_BYTES, read_checkpoint
from thidua.tlog.tiles import CHECKPOINT, KEPT, read_inside

if TYPE_CHECKING:
    from pathlib import Path

    from thidua.log.redis_log import RedisLog
    from thidua.tlog.notes import Checkpoint
    from thidua.tlog.policy import Policy
    from thidua.tlog.tiles import TileFolder

FOLLOWERS: Final = (*SERVICES, "projector", "archive")
PAGE: Final = 1000


class NotTrimmedError(ThiduaError):
    """Nothing was trimmed, and why."""

    remedy = "Chưa cắt gì. / Nothing was trimmed."

    def __init__(self, vi: str, en: str) -> None:
        super().__init__(f"{vi} / {en}")


@dataclass(frozen=True, slots=True)
class Bound:
    """How far the log may be trimmed and what keeps it from more."""

    position: int
    vi: str
    en: str


def newest_final(folder: Path, policy: Policy) -> Checkpoint:
    """The newest checkpoint with a quorum, the kept ones looked at from the newest down."""
    newest = read_inside(folder, CHECKPOINT, MOST_NOTE_BYTES)
    kept = (note.raw for note in KeptNotes(folder, KEPT).every(newest_first=True))
    for raw in chain([newest], kept):
        checkpoint = read_checkpoint(raw)
        if policy.check(checkpoint).reached:
            return checkpoint
    raise NotTrimmedError("chưa có mã xác nhận nào đủ nhân chứng", "no checkpoint has a quorum")


async def bounds(log: RedisLog, final: Checkpoint, backup: Bound) -> list[Bound]:
    """Everything that bounds how far a log may be trimmed that is sealed up to *final*."""
    followed = await log.followed()
    slowest = min(FOLLOWERS, key=lambda name: followed.get(name, 0))
    return [
        Bound(final.size, "đã niêm phong và đủ nhân chứng", "sealed and cosigned"),
        backup,
        Bound(followed.get(slowest, 0), f"{slowest} đã theo đến", f"followed by {slowest}"),
        # The last entry stays, so that the log always says where it ends.
        Bound(await log.tail() - 1, "trước mục cuối", "before the last entry"),
    ]


async def trim(log: RedisLog, files: TileFolder, to: int) -> int:
    """
    Trim the log up to a position; how many entries were trimmed.

    Raises :class:`NotTrimmedError` when Redis holds anything else there than what is sealed: that is evidence.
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
        kept = list(islice(sealed, len(page)))
        if [(entry.position, entry.raw) for entry in page] != kept or not page:
            raise NotTrimmedError(
                f"sau vị trí {after} Redis khác kho lưu",
                f"after position {after} Redis is not what was sealed",
            )
        after = page[-1].position
    trimmed: int = await log.client.xtrim(log.names.log, minid=f"{to + 1}-0", approximate=False)
    return trimmed
