"""What being late costs: the criteria whose points follow from the day of a report."""

from __future__ import annotations

from typing import TYPE_CHECKING

from thidua.contracts import units as u

if TYPE_CHECKING:
    from collections.abc import Iterable
    from decimal import Decimal

    from services.portal.desk.duties import Task
    from services.portal.desk.ledger import Ledger
    from thidua.contracts.rulebook import Criterion


def costs(
    ledger: Ledger, task: Task, after: Iterable[Task]
) -> tuple[tuple[Criterion, Decimal], ...]:
    """
    The criteria that a late report leaves below their maximum, with the points that are left.

    They are read off the score sheet that the judge itself would offer *after* it.
    """
    data, rulebook = task.offer.data, ledger.frame(task.offer.subject).rulebook
    if not isinstance(data, u.ReportSubmittedV2) or rulebook is None:
        return ()
    lines = rulebook.scoring.lines
    return tuple(
        (line, mark.points)
        for one in after
        if isinstance(one.offer.data, u.ScoreSheetSubmittedV2) and one.offer.owed
        for mark in one.offer.data.marks
        if (line := lines[mark.criterion]).ladder is not None
        and line.ladder.report == data.kind
        and mark.points < line.maximum
    )
