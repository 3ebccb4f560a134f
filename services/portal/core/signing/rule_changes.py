"""How the first rules that a year gets differ from last year's. Every review shows this before anything else."""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import Any, Final

from services.portal.core.desk.display_names import DisplayNames
from services.portal.core.forms.draft_changes import FieldChange
from services.portal.core.forms.field_specs import FieldSpec, field_specs
from services.units import queries as units
from thidua.contracts import Event, EventData
from thidua.contracts import units as u
from thidua.deciding.registry import regulation_in_force
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.signing.review_checks import Rehearsed

_YEARLY_FIELDS: Final = frozenset({"version", "adopted_on", "basis", "year", "deadlines"})
"""The fields that differ every year."""
_ROW_KEYS: Final = ("code", "about", "name_vi")
"""The columns that identify a row from one year to the next. A row without any is identified by its place."""


def changes_since_last_year(rehearsed: Rehearsed) -> list[FieldChange] | None:
    """Return the differences, or ``None`` unless the events give a year rules that can be compared with last year's."""
    request = rehearsed.request
    after = rehearsed.after
    pairs = [pair for one in rehearsed.events for pair in _first_rules(request.ledger, after, one)]
    if not pairs:
        return None
    changes: list[FieldChange] = []
    for cycle, old, new in pairs:
        changes += _Comparison(request, after, cycle).of_events(old, new)
    return list(dict.fromkeys(changes))


def _first_rules(
    before: Ledger, after: Ledger, event: Event
) -> Iterator[tuple[str, EventData, EventData | None]]:
    """Yield a cycle with last year's rules and its own, for each kind of rules that it lacked before the event."""
    subject = event.subject
    if isinstance(event.data, u.RulebookAdoptedV5) and before.frame(subject).rulebook is None:
        frame = after.frame(subject)
        if rulebook := before.frame(frame.before).rulebook:
            yield subject, rulebook, frame.rulebook
        if classes := units.adopted_classes(before.units, frame.before):
            yield subject, classes, units.adopted_classes(after.units, subject)
    if isinstance(event.data, u.RegulationIssuedV4):
        registry = before.registry(subject)
        for cluster in before.clusters(subject):
            frame = before.frame(f"{subject}/{cluster}/{event.data.year}")
            old = regulation_in_force(registry, before.frame(frame.before))
            new = regulation_in_force(after.registry(subject), frame)
            if old and new and regulation_in_force(registry, frame) is None:
                yield frame.subject, old, new


class _Comparison:
    """A comparison of every field of an event type, in the words of its form."""

    def __init__(self, request: DeskRequest, ledger: Ledger, cycle: str) -> None:
        formatter = request.formatter.for_cycle(cycle)
        self._t = formatter.t
        self._number = formatter.number
        self._names = [
            DisplayNames(ledger, request.read, formatter, subject, request.now)
            for subject in (cycle, ledger.frame(cycle).before)
        ]

    def of_events(self, old: EventData, new: EventData | None) -> Iterator[FieldChange]:
        specs = [spec for spec in field_specs(type(old)) if spec.name not in _YEARLY_FIELDS]
        # A new scoring table has many rows, which would bury a changed majority.
        specs.sort(key=lambda spec: spec.name == "scoring")
        values = new.model_dump() if new else {}
        return self._of_fields(specs, old.model_dump(), values, "")

    def _of_fields(
        self, specs: Sequence[FieldSpec], old: Mapping[str, Any], new: Mapping[str, Any], at: str
    ) -> Iterator[FieldChange]:
        for spec in specs:
            was = old.get(spec.name)
            now = new.get(spec.name)
            if was == now:
                continue
            label = at + self._t(spec.words.vi, spec.words.en)
            if spec.kind == "group":
                yield from self._of_fields(spec.parts, was or {}, now or {}, f"{label} – ")
            elif spec.kind == "rows":
                yield from self._of_rows(spec, was or (), now or (), label)
            elif self._text(spec, was) != self._text(spec, now):
                yield FieldChange(label, self._text(spec, was), self._text(spec, now))

    def _of_rows(
        self, spec: FieldSpec, old: Sequence[Any], new: Sequence[Any], label: str
    ) -> Iterator[FieldChange]:
        was = self._by_name(spec, old)
        now = self._by_name(spec, new)
        for name in now | was:
            if name in was and name in now:
                yield from self._of_fields(spec.parts, was[name], now[name], f"{label} – {name} – ")
            else:
                texts = (self._row_text(spec, rows.get(name, {})) for rows in (was, now))
                yield FieldChange(f"{label} – {name}", *texts)

    def _by_name(self, spec: FieldSpec, rows: Sequence[Any]) -> dict[str, Any]:
        key = next((part for part in spec.parts if part.name in _ROW_KEYS), None)
        if key is not None:
            named = {self._text(key, row[key.name]): row for row in rows}
            if len(named) == len(rows):
                return named
        return {str(place): row for place, row in enumerate(rows, 1)}

    def _row_text(self, spec: FieldSpec, row: Mapping[str, Any]) -> str:
        """Describe a row that only one of the years has."""
        return "; ".join(
            f"{self._t(part.words.vi, part.words.en)}: {self._text(part, row[part.name])}"
            for part in spec.parts
            if row.get(part.name) and part.kind not in {"group", "rows", "text"}
            if part.name not in {"code", "about"}
        )

    def _text(self, spec: FieldSpec, value: Any) -> str:
        if value is None:
            return ""
        if isinstance(value, tuple):
            return ", ".join(sorted(self._single_text(spec, item) for item in value))
        return self._single_text(spec, value)

    def _single_text(self, spec: FieldSpec, value: Any) -> str:
        if isinstance(value, bool):
            return self._t("Có", "Yes") if value else self._t("Không", "No")
        if spec.kind in {"number", "whole"}:
            return self._number(f"{Decimal(value).normalize():f}")
        if spec.kind == "share":
            bound = self._t("từ", "at least")
            if value["op"] == "more-than":
                bound = self._t("trên", "more than")
            return f"{bound} {value['num']}/{value['den']}"
        if spec.words.known:
            known = (names.options(spec.words.known).get(value) for names in self._names)
            return next(filter(None, known), str(value))
        return self._names[0].label(spec.words.codes, value)
