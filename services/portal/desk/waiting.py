"""What a unit cannot do now: the steps of its year that wait for others, and those whose time is over."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.reporting.projections.board import board

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from services.portal.desk.duties import Task
    from services.reporting.projections.board import Cell
    from services.reporting.reading import Reading

_SAID_BY: Final = {
    "registration": "participation-registered",
    "pledge": "pledge-signed",
    "half-year-report": "report-submitted",
    "report": "report-submitted",
    "self-score": "score-sheet-submitted",
    "cross-check": "cross-check-recorded",
    "dossier": "dossier-submitted",
}
"""The event that ends each step of the board."""


def waiting(read: Reading, code: str, open_tasks: Collection[Task]) -> Iterator[tuple[str, Cell]]:
    """The steps that a unit has not done and that are none of its tasks, with the cycle of each."""
    cycles = {one.offer.subject for one in open_tasks if "/" in one.offer.subject}
    may_say = {(one.offer.subject, one.event) for one in open_tasks}
    for cycle in sorted(cycles):
        for row in board(read, cycle).rows:
            for cell in row.cells if row.unit == code else ():
                if cell.state in {"open", "missed"} and (cycle, _SAID_BY[cell.step]) not in may_say:
                    yield cycle, cell


def unregistered(read: Reading, open_tasks: Collection[Task]) -> dict[str, list[str]]:
    """By cycle of an authority, the members that have not registered although the time for it is over."""
    cycles = {one.offer.subject for one in open_tasks if one.event == "exception-granted"}
    missed = {
        cycle: [row.unit for row in board(read, cycle).rows if row.cells[0].state == "missed"]
        for cycle in sorted(cycles)
    }
    return {cycle: units for cycle, units in missed.items() if units}
