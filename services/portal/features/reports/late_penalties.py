"""The points that a unit loses by submitting a report late."""

from collections.abc import Iterable
from decimal import Decimal

from thidua.contracts import units as u
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.ledger.ledger import Ledger
lazy from thidua.contracts.rulebook import Criterion


def late_penalties(
    ledger: Ledger, task: Task, after: Iterable[Task]
) -> tuple[tuple[Criterion, Decimal], ...]:
    """
    Return the scoring criteria on which a unit loses points for a late report, each with the points that remain.

    The argument *after* lists the tasks that become available once the report is submitted. One of them is
    the unit's score sheet, whose prefilled points are used.
    """
    data, rulebook = task.offer.data, ledger.frame(task.offer.subject).rulebook
    if not isinstance(data, u.ReportSubmittedV3) or rulebook is None:
        return ()
    lines = rulebook.scoring.lines
    return tuple(
        (line, mark.points)
        for later_task in after
        if isinstance(later_task.offer.data, u.ScoreSheetSubmittedV3)
        and later_task.offer.is_required
        for mark in later_task.offer.data.marks
        if (line := lines[mark.criterion]).ladder is not None
        and line.ladder.report == data.kind
        and mark.points < line.maximum
    )
