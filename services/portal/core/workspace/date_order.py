"""The order of a draft's corrected dates, none of which may pass a step that depends on it."""

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from services.portal.core.workspace.cells import Cell, format_value
from thidua.contracts.declared import BY_WORD
from thidua.deciding.offers import hypothetical_event
from thidua.deciding.steps import PassedStep, passed_step, step_key, steps_out_of_order
from thidua.words.events import event_name
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.core.workspace.facts import Fact
lazy from thidua.contracts import EventData


class WaitingDate(NamedTuple):
    """A correction that the judge accepts only once the draft has moved or removed a later step."""

    fact: Fact
    data: EventData
    actor: str
    recorded_day: date
    passed: PassedStep

    def still_waiting(self, year: YearEditor) -> WaitingDate | None:
        """Return the correction with the step that it passes now, or ``None`` if it can be planned."""
        later = year.ledger.steps(year.cycle, type(self.data)).get(self.passed.later)
        if later is not None and later.day == self.passed.later_day:
            return self
        return find_waiting_date(year, self.fact, self.data, self.actor)


def find_waiting_date(
    year: YearEditor, fact: Fact, data: EventData, actor: str
) -> WaitingDate | None:
    """Return the correction with the step that its date passes, or ``None`` if it passes none."""
    event = hypothetical_event(year.request.source, year.cycle, year.request.now, data)
    steps = year.ledger.steps(year.cycle, type(data))
    passed = passed_step(steps, event._replace(correction="", onbehalfof=actor, stated=fact.day))
    return (
        None
        if passed is None
        else WaitingDate(fact, data, actor, steps[step_key(data)].day, passed)
    )


def check_dates(year: YearEditor, waiting: Sequence[WaitingDate]) -> None:
    """Name the dates that are out of order once the whole draft is planned."""
    if year.invalid_cells:
        return
    dates = [cell for cell in year.changed_cells if cell.kind == "day" and cell.recorded_text]
    for one in waiting:
        _refuse(year, dates or one.fact.cells, one.passed)
    if not dates:
        return
    # No judge sees this before version 7, or in a step that is withdrawn and entered again.
    for service, fold in year.request.ledger.folds.items():
        before = fold.cycle(year.cycle).frame.recording.steps
        after = year.ledger.folds[service].cycle(year.cycle).frame.recording.steps
        for later, earlier in sorted(steps_out_of_order(after) - steps_out_of_order(before)):
            if earlier in before:
                _refuse(
                    year, dates, PassedStep(after[later].day, later, after[earlier].day, earlier)
                )


def _refuse(year: YearEditor, cells: Sequence[Cell], passed: PassedStep) -> None:
    dates = (passed.later_day, passed.earlier_day)
    names = [
        event_name(BY_WORD[word].TYPE, year.formatter.language)
        for word, _ in (passed.later, passed.earlier)
    ]
    days = [format_value("day", day) for day in dates]
    year.add_error(
        ([cell for cell in cells if cell.value in dates] or cells)[:1],
        year.t(
            f"Ngày {names[0]} ({days[0]}) không thể trước ngày {names[1]} ({days[1]}); hãy sửa cả hai ngày.",
            f"“{names[0]}” ({days[0]}) cannot precede “{names[1]}” ({days[1]}); correct both dates.",
        ),
    )
