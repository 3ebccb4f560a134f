"""The rule that only a date which somebody entered makes a step late."""

from collections.abc import Iterable
from dataclasses import replace

from thidua.excel.cells import day_of
from thidua.text import display_date
from thidua_server.rules.joining import fell_due_before, joining_days
lazy from services.portal.core.workspace.cells import Cell
lazy from services.portal.core.workspace.editor import YearEditor
lazy from thidua.contracts.rulebook import DeadlineName


def with_deadline(year: YearEditor, cell: Cell, unit: str, name: DeadlineName) -> Cell:
    """Declare that *cell* dates a step of *unit* that has the deadline *name*. The signer's own steps bear the day of signing."""
    if year.regulation is None or unit == year.request.code:
        return cell
    deadline = getattr(year.regulation.deadlines, name)
    if not deadline or fell_due_before(deadline, joining_days(year.registry, year.frame).get(unit)):
        return cell
    return year.declare(replace(cell, deadline=deadline))


def require_late_dates(year: YearEditor, assumed: Iterable[Cell]) -> None:
    """Ask for each date that would make its step late, if it is *assumed* or moves along with another cell."""
    moved = (
        cell
        for cell in year.cells.values()
        if cell.deadline and cell.changes_with_source and cell.value and not cell.lock_reason
        if not cell.deadline.days_late(day_of(cell.recorded_copy_text))
    )
    for cell in (*assumed, *moved):
        day = cell.value or year.today
        if cell.deadline and cell.deadline.days_late(day):
            taken = display_date(day)
            due = display_date(cell.deadline.last_day)
            message = year.t(
                f"Hãy ghi ngày thực tế vào ô này. Ngày {taken} đã quá hạn {due}, nên hệ thống không tự điền.",
                f"Enter the actual date here. {taken} is after the deadline {due}, so it is not assumed.",
            )
            year.add_error([cell], message)
