"""A cycle's progress as a sequence of completed, current and upcoming stages."""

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
_INCOMPLETE_STATES: Final = ("open", "missed")


class Stage(NamedTuple):
    """
    A stage of a cycle, with its state and completion date.

    ``kind`` and ``code`` select its label in ``WORDS``. An incomplete stage that precedes a completed one has
    the state ``now`` until its deadline passes, and ``gap`` after that.
    """

    kind: str
    code: str
    state: Literal["done", "gap", "now", "ahead"]
    day: str | None


def cycle_stages(
    board: Board, milestones: Iterable[Milestone], *, closed: bool = False
) -> list[Stage]:
    """
    Return the stages of a cluster's year in order, each with its progress.

    A step is done when every unit has completed it. A year that is closed has no upcoming stages.
    """
    passed = {milestone.milestone: milestone.last for milestone in milestones}
    days = [
        _completed_at(board, code) if kind == "step" else passed.get(code) for kind, code in _STAGES
    ]
    farthest = max((index for index, day in enumerate(days) if day), default=-1)
    still_open = [
        index
        for index, (kind, code) in enumerate(_STAGES[: farthest + 1])
        if days[index] is None and kind == "step" and not _is_missed(board, code)
    ]
    now = len(_STAGES) if closed else still_open[0] if still_open else farthest + 1
    line = []
    for index, ((kind, code), day) in enumerate(zip(_STAGES, days, strict=True)):
        state: Literal["done", "gap", "now", "ahead"] = "done"
        if day is None:
            state = "now" if index == now else "ahead" if index > now else "gap"
        line.append(Stage(kind, code, state, day))
    return line


def _is_missed(board: Board, step: str) -> bool:
    return any(row.cells[STEPS.index(step)].state == "missed" for row in board.rows)


def _completed_at(board: Board, step: str) -> str | None:
    cells = [row.cells[STEPS.index(step)] for row in board.rows]
    if any(cell.state in _INCOMPLETE_STATES for cell in cells):
        return None
    return max((cell.rx for cell in cells if cell.rx), default=None)
