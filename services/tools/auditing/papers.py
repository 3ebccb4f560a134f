"""``thidua paper``: the year's papers as Word files, lists also as workbooks, from a copy of the archive, the same to the byte as the public pages give."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.documents.boxes import Boxes
from services.portal.documents.files import files_of
from services.portal.documents.footing import footing
from services.portal.documents.papers import KINDS
from services.reporting.projections.cycles import cycle_of
from services.tools.auditing.minutes import write_paper
from services.tools.auditing.replaying import replayed
from thidua.errors import RejectError

if TYPE_CHECKING:
    from pathlib import Path

    from thidua.audit.verified_archive import HeldFolder


class NoPaperError(RejectError):
    """There is no such year or kind of paper, or the log does not have the facts for it up to that position."""

    def __init__(self, asked: str, position: int) -> None:
        known = ", ".join(KINDS)
        super().__init__(
            f"{asked}: đến vị trí {position} chưa đủ số liệu để lập / no facts for it up to there; có / known: {known}"
        )


def write_papers(
    held: HeldFolder, cycle: str, kind: str | None, position: int, into: Path
) -> list[Path]:
    """Write every paper of *cycle*, or those of one *kind*, as new files; raises :class:`NoPaperError` where there is none."""
    boxes = Boxes(lambda: held.size, held.entries)
    origin = held.checkpoint.origin
    under = footing(held.files, origin, position, sandbox=origin.startswith("sandbox/"))
    written = []
    with replayed(held.pages, position) as read:
        for file in files_of(read, boxes, cycle, under, kind) if cycle_of(read, cycle) else ():
            write_paper(into / file.name, file.content)
            written.append(into / file.name)
    if not written:
        raise NoPaperError(" ".join(filter(None, (cycle, kind))), position)
    return written
