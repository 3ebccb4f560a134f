"""A year as a line of stages: what is done, where it stands, what is ahead."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Literal, NamedTuple

from services.reporting.projections.board import STEPS

if TYPE_CHECKING:
    from collections.abc import Iterable

    from services.reporting.projections.board import Board
    from services.reporting.projections.cycles import Milestone

_STAGES: Final = (
    ("step", "registration"),
    ("milestone", "pledge-concluded"),
    ("step", "half-year-report"),
    ("step", "report"),
    ("step", "cross-check"),
    ("milestone", "ranking"),
    ("milestone", "conference-closed"),
    ("step", "dossier"),
    ("milestone", "award"),
    ("milestone", "notified"),
)
_UNDONE: Final = ("open", "missed")


class Stage(NamedTuple):
    """
    A stage under its kind and code in ``WORDS``, and the day it was done.

    ``gap`` is one that was left undone though a later one is done; while its time lasts the year is ``now`` there.
    """

    kind: str
    code: str
    state: Literal["done", "gap", "now", "ahead"]
    day: str | None


def year_line(
    board: Board, milestones: Iterable[Milestone], *, closed: bool = False
) -> list[Stage]:
    """The stages of a year in their order; a step is done once no unit owes it, and a *closed* year has none ahead."""
    passed = {one.milestone: one.last for one in milestones}
    days = [_done(board, code) if kind == "step" else passed.get(code) for kind, code in _STAGES]
    farthest = max((at for at, day in enumerate(days) if day), default=-1)
    open_still = [
        at
        for at, (kind, code) in enumerate(_STAGES[: farthest + 1])
        if days[at] is None and kind == "step" and not _missed(board, code)
    ]
    now = len(_STAGES) if closed else open_still[0] if open_still else farthest + 1
    line = []
    for at, ((kind, code), day) in enumerate(zip(_STAGES, days, strict=True)):
        state: Literal["done", "gap", "now", "ahead"] = "done"
        if day is None:
            state = "now" if at == now else "ahead" if at > now else "gap"
        line.append(Stage(kind, code, state, day))
    return line


def _missed(board: Board, step: str) -> bool:
    return any(row.cells[STEPS.index(step)].state == "missed" for row in board.rows)


def _done(board: Board, step: str) -> str | None:
    cells = [row.cells[STEPS.index(step)] for row in board.rows]
    if any(cell.state in _UNDONE for cell in cells):
        return None
    return max((cell.rx for cell in cells if cell.rx), default=None)
