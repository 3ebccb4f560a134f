"""The warning that a date which the user did not enter makes a step late."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from thidua.deciding._joining import fell_due_before, joining_days
from thidua.text import display_date

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator
    from datetime import date

    from services.portal.core.workspace.cells import Cell
    from services.portal.core.workspace.editor import YearEditor
    from thidua.contracts.rulebook import DeadlineName


def with_deadline(year: YearEditor, cell: Cell, unit: str, name: DeadlineName) -> Cell:
    """Declare that *cell* dates a step of *unit* that has the deadline *name*. The signer's own steps bear the day of signing."""
    if year.regulation is None or unit == year.request.code:
        return cell
    deadline = getattr(year.regulation.deadlines, name)
    if not deadline or fell_due_before(deadline, joining_days(year.registry, year.frame).get(unit)):
        return cell
    return year.declare(replace(cell, deadline=deadline))


def lateness_warnings(year: YearEditor, assumed: Iterable[Cell]) -> Iterator[str]:
    """Yield one warning for all *assumed* cells that miss the same deadline with the same date."""
    late: dict[tuple[date, date], list[str]] = {}
    for cell in assumed:
        day = cell.value or year.today
        if cell.deadline and cell.deadline.days_late(day):
            late.setdefault((day, cell.deadline.last_day), []).append(cell.label)
    for days, labels in late.items():
        taken, due = map(display_date, days)
        listed = "; ".join(labels)
        yield year.t(
            f"Ngày điền sẵn {taken} đã quá hạn {due}, nên sẽ tính là nộp muộn. Nếu nhận sớm hơn, hãy ghi đúng ngày vào các ô: {listed}.",
            f"The assumed date {taken} is after the deadline {due}, and will count as late. If they arrived earlier, enter the dates in: {listed}.",
        )
