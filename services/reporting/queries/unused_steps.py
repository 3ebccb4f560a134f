"""The steps of a year that a cluster does not use, which its pages leave out."""

from collections.abc import Collection
from typing import Final

from services.reporting.projections.rulebook.rules import cycle_regulation, find_rulebook
from services.reporting.projections.year.cycles import report_step_name
from services.reporting.queries.progress import PERIOD_REPORT, Board, Cell
from services.reporting.queries.year.board import reached_milestones
from thidua.contracts.subject import parse_subject
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts.rulebook import ScoringTableV4

_REPORT_STEPS: Final = ("half-year-report", "report", PERIOD_REPORT)


def unused_steps(read: ReadSnapshot, board: Board) -> frozenset[str]:
    """
    Return the steps that have no deadline, that no rule asks for, and that nobody has begun.

    Last year's pledge asks for another. The reports without which a year was ranked are unused too.
    """
    book, regulation = find_rulebook(read, board.cycle), cycle_regulation(read, board.cycle)
    if book is None or regulation is None:
        return frozenset()
    required, reached = book.rules.requirements, reached_milestones(read, board.cycle)
    is_expected = {
        "registration": required.registration,
        "pledge": required.pledge or _has_pledge(reached) or _follows_pledge(read, board, reached),
        "half-year-report": "mid-year-review" in reached
        or any(row.cell("half-year-report").due for row in board.rows),
        "cross-check": not regulation.agreed_scores,
    }
    unused = frozenset(
        step
        for step, is_used in is_expected.items()
        if not is_used
        and not any(row.cell(step).position or row.cell(step).until for row in board.rows)
    )
    if "ranking" in reached:
        return unused | _omitted_reports(board, book.rules.scoring)
    return unused


def _omitted_reports(board: Board, table: ScoringTableV4) -> set[str]:
    """Return the kinds of report that no unit has, as in a year entered from paper, unless their absence cost points."""
    sent = {cell.step for row in board.rows for cell in (*row.cells, *row.periods) if cell.position}
    costly = {
        report_step_name(line.ladder.report)
        for line in table.criteria
        if line.ladder and line.ladder.beyond < line.maximum
    }
    return {*_REPORT_STEPS} - sent - costly


def _has_pledge(milestones: Collection[str]) -> bool:
    return any(name.startswith("pledge-") for name in milestones)


def _follows_pledge(read: ReadSnapshot, board: Board, reached: Collection[str]) -> bool:
    """Return whether the cluster had a pledge last year, and can still sign one for this year."""
    subject = parse_subject(board.cycle)
    before = f"{subject.cluster_path}/{subject.year - 1}"
    return "ranking" not in reached and _has_pledge(reached_milestones(read, before))


def is_unsent_report(cell: Cell, unused: Collection[str]) -> bool:
    """Return whether a unit left out a report that the year no longer waits for."""
    if cell.is_exempt or (cell.step == "half-year-report" and cell.until is None):
        # Without a deadline, no rule asked for it.
        return False
    is_report = cell.step in _REPORT_STEPS
    return is_report and cell.state == "not-needed" and cell.step not in unused
