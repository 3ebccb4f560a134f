"""Export of recorded events to the spreadsheet form they were imported from, verified by reading the result back."""

from collections.abc import Iterable

from thidua.errors import RejectError
from thidua.excel.checking import check
from thidua.excel.forms import FORMS
from thidua.excel.in_force import InForce
from thidua.excel.template import filled
from thidua.language import both, concat
lazy from thidua.excel.rules import RawEvent, Rules


class NotExpressibleError(RejectError):
    """The error raised if events cannot be written to a spreadsheet form without losing content."""

    remedy = both(
        "Dùng tệp sự kiện JSON thay cho Excel.", "Use the events as JSON instead of Excel."
    )

    def __init__(self, why: str) -> None:
        super().__init__(f"Không ghi được vào biểu mẫu mà không mất nội dung: {why}")


def exported(rules: Rules, events: Iterable[RawEvent], unit: str | None = None) -> bytes:
    """
    Return a spreadsheet form filled with what is in force in a cluster's year, for one unit or for all units.

    Raises ``NotExpressibleError`` if reading the workbook back would not give the same events, for example
    because of whitespace-only text, a legacy encoding or too many rows.
    """
    form = FORMS[rules.kind]
    year = InForce(rules.subject)
    for event in events:
        year.apply(event)
    current = [
        data for data in year.submissions(form) if unit in (None, getattr(data, "unit", unit))
    ]
    raw = filled(rules, [row for data in current for row in form.spread(data)])
    if not current:
        return raw
    report = check(raw, rules=rules)
    if report.faults:
        raise NotExpressibleError(report.faults[0].text())
    if [draft.data for draft in report.drafts] != current:
        raise NotExpressibleError(concat(f"{len(current)} ", both("sự kiện", "events")))
    return raw
