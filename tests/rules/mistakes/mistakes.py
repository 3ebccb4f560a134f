"""The plausible mistakes in one step of a year."""

import json
import re
from collections.abc import Iterator
from contextlib import suppress
from datetime import date, datetime, timedelta
from decimal import Decimal
from typing import Any, Final, NamedTuple

from pydantic import ValidationError

from thidua.contracts.remedies import REMEDIES, Remedy
lazy from tests.rules.mistakes.years import Year
lazy from thidua.contracts import EventData

KINDS: Final = ("number", "unit", "date", "choice", "duplicate", "omission", "text", "early")
"""
The kinds of mistake. *choice* is the wrong option, *text* is a typing error, and *early* is an event that was
sent before its publisher was ready, the only mistake in a type without fields.
"""

_OTHER_CHOICE: Final = {
    "yes": "no",
    "bonus": "minus",
    "minus": "bonus",
    "qualified": "not-qualified",
    "chair": "deputy",
    "deputy": "chair",
    "half-year": "yearly",
    "yearly": "half-year",
}
_NAMES: Final = (
    "adjustment",
    "protest",
    "example",
    "commendation",
    "inspection",
    "delegate",
    "deduction",
)
"""The fields in which publishers name an item, so that entering it twice under two names is not refused."""


class Mistake(NamedTuple):
    """A mistake in the step at *index*: *data* is sent instead of it, or after it if it is a duplicate."""

    index: int
    kind: str
    data: EventData | None


def mistakes_in(year: Year, index: int) -> list[Mistake]:
    """Return the mistakes in one step that pass schema validation. The judge may still refuse them."""
    data = year.steps[index].data
    if not isinstance(REMEDIES[type(data)], Remedy):
        return []
    fields = data.model_dump(mode="json")
    units = sorted(year.scenario.setup.publishers)
    changed = list(_changes(fields, units))
    changed += [
        ("duplicate", fields | {name: f"{fields[name]}-2"}) for name in _NAMES if name in fields
    ]
    found = [Mistake(index, "omission", None), Mistake(index, "duplicate", data)]
    for kind, wrong in changed:
        with suppress(ValidationError):
            found.append(Mistake(index, kind, type(data).model_validate_json(json.dumps(wrong))))
    if REMEDIES[type(data)].withdrawn_by:
        found.append(Mistake(index, "early", data))
    return found


def _changes(value: Any, units: list[str]) -> Iterator[tuple[str, Any]]:
    """Yield the kind of each mistake in one place of a JSON *value*, and the value with that mistake."""
    if isinstance(value, dict):
        for name, field in value.items():
            yield from ((kind, value | {name: wrong}) for kind, wrong in _changes(field, units))
    elif isinstance(value, list):
        for n, item in enumerate(value):
            for kind, wrong in _changes(item, units):
                yield kind, [*value[:n], wrong, *value[n + 1 :]]
    elif type(value) is int:
        yield from (("number", wrong) for wrong in {value - 1, value + 1, value * 10} - {value})
    elif isinstance(value, str):
        yield from _text_changes(value, units)


def _text_changes(text: str, units: list[str]) -> Iterator[tuple[str, str]]:
    if text in units:
        yield from (("unit", unit) for unit in units if unit != text)
    elif text in _OTHER_CHOICE:
        yield "choice", _OTHER_CHOICE[text]
    elif re.fullmatch(r"-?\d{1,9}(\.\d+)?", text):
        number = Decimal(text)
        slips = {number - 1, number + 1, number * 10, number // 10} - {number}
        yield from (("number", str(wrong)) for wrong in sorted(slips))
    elif re.fullmatch(r"\d{4}-\d\d-\d\d", text):
        for days in (-365, -1, 1, 30):
            yield "date", str(date.fromisoformat(text) + timedelta(days=days))
    elif re.match(r"\d{4}-\d\d-\d\dT", text):
        yield "date", (datetime.fromisoformat(text) + timedelta(days=1)).isoformat()
    elif " " in text:
        yield "text", text.replace(" ", "", 1)
