"""The six stages of a cluster's year, and which of them the cluster is in."""

from collections.abc import Collection
from datetime import date
from typing import Final, Literal, NamedTuple

from services.reporting.read_models.progress import OUTSTANDING, Board
from services.reporting.read_models.seasons import read_seasons
from services.reporting.read_models.year.board import reached_milestones
lazy from services.reporting.engine.snapshot import ReadSnapshot


class _StageDefinition(NamedTuple):
    """
    The definition of a stage of the year: the steps that units do in it, and the milestones that begin and end it.

    A milestone ends the stage even if some units have not finished their steps.
    """

    steps: tuple[str, ...]
    begun_by: tuple[str, ...] = ()
    ended_by: tuple[str, ...] = ()


_STAGES: Final = {
    "pledge": _StageDefinition(
        ("registration", "pledge"), (), ("pledge-concluded", "pledge-sent", "pledge-continued")
    ),
    "mid-year": _StageDefinition(("half-year-report",), (), ("mid-year-review",)),
    "reports": _StageDefinition(("report", "self-score")),
    "cross-check": _StageDefinition(("cross-check",), (), ("ranking",)),
    "conference": _StageDefinition((), ("conference-opened",), ("conference-closed",)),
    "awards": _StageDefinition(("dossier",), ("council", "award"), ("notified",)),
}
_ENDED_BY_UNITS: Final = frozenset({"mid-year", "reports"})
"""The stages that also end when no unit has anything outstanding in them."""


_State = Literal["done", "skipped", "gap", "now", "ahead"]


class Stage(NamedTuple):
    """
    One stage of a cluster's year.

    ``gap`` marks a past stage that was left incomplete, and ``skipped`` one in which nobody had anything to
    do.
    """

    code: str
    state: _State


def _stages_in_use(unused: Collection[str]) -> dict[str, _StageDefinition]:
    return {
        code: stage
        for code, stage in _STAGES.items()
        if not stage.steps or any(step not in unused for step in stage.steps)
    }


def read_stages(read: ReadSnapshot, board: Board, *, closed: bool = False) -> list[Stage]:
    """Return the stages of a board's year on the board's day."""
    early = read_seasons(read, board.cycle).early_steps(date.fromisoformat(board.today))
    reached = reached_milestones(read, board.cycle)
    return cycle_stages(board, reached, board.unused, early=early, closed=closed)


def cycle_stages(
    board: Board,
    milestones: Collection[str],
    unused: Collection[str] = (),
    *,
    early: Collection[str] = (),
    closed: bool = False,
) -> list[Stage]:
    """
    Return the stages of a cycle in order, given the milestones that it has reached.

    A stage whose steps are all *unused* is left out. A unit that takes an *early* step, whose season has not
    come, does not begin that step's stage for the cluster. A closed year has no current stage.
    """
    stages = _stages_in_use(unused)
    current = 0
    past: list[_State] = []
    for index, (code, stage) in enumerate(stages.items()):
        cells = [row.cell(step) for row in board.rows for step in stage.steps if step not in unused]
        is_settled = bool(cells) and all(
            cell.state not in OUTSTANDING or cell.is_unsent for cell in cells
        )
        is_reached = any(name in milestones for name in stage.ended_by)
        is_passed = code == "pledge" and "ranking" in milestones
        has_ended = is_reached or (is_settled and (is_passed or code in _ENDED_BY_UNITS))
        if code == "pledge" and "pledge-continued" in milestones and "rulebook" not in milestones:
            # The pledge came with the opening of the year, for which nobody has done anything yet.
            has_ended = False
        if code == "awards" and closed and not is_reached:
            # A year can close without a notice of the decisions, or without any proposal.
            is_reached = "award" in milestones
            has_proposals = any(cell.due or cell.position for cell in cells)
            has_ended = is_reached or ("conference-closed" in milestones and not has_proposals)
        # Without a cross-check, the scoring belongs to the stage of the reports.
        if code == "reports" and "cross-check" in unused:
            has_ended = has_ended and "ranking" in milestones
            current = index + 1 if "ranking" in milestones else index if is_settled else current
        is_begun = any(cell.position for cell in cells if cell.step not in early)
        if has_ended:
            current = index + 1
        elif is_begun or any(n in milestones for n in stage.begun_by):
            current = max(current, index)
        if not has_ended or any(cell.state == "missed" for cell in cells):
            past.append("gap")
        else:
            past.append("done" if is_reached or any(cell.position for cell in cells) else "skipped")
    # The cluster is between two stages until the next one's season.
    waiting = {code for code, stage in stages.items() if any(step in early for step in stage.steps)}
    found = [
        Stage(code, past[index])
        if closed or index < current
        else Stage(code, "now" if index == current and code not in waiting else "ahead")
        for index, code in enumerate(stages)
    ]
    return [_named_after_its_steps(stage, board, milestones, unused) for stage in found]


def _named_after_its_steps(
    stage: Stage, board: Board, milestones: Collection[str], unused: Collection[str]
) -> Stage:
    """Name the first stage after the registration if the year needs no pledge, or went by without one."""
    if stage.code != "pledge" or any(name in milestones for name in _STAGES["pledge"].ended_by):
        return stage
    is_answered = any(row.cell("pledge").position for row in board.rows)
    if "pledge" in unused or (stage.state == "done" and not is_answered):
        return stage._replace(code="registration")
    return stage
