"""A readable listing of a recorded event's fields, labelled as in its form."""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from typing import Any, Final, NamedTuple

from services.portal.core.field_names import dumped_event_field
from services.portal.core.forms.field_specs import COMMITMENTS
from services.portal.core.forms.thresholds import format_proportion
from services.reporting.read_models.pledge.target_names import target_names
from services.reporting.read_models.registry.year_kinds import YEAR_FIELDS, event_year_kinds
from services.reporting.read_models.rulebook.rules import find_rulebook
from thidua.contracts.declared import ABOUT
from thidua.contracts.units import PeriodReportedV2, ReportSubmittedV3, UnitRegisteredV2
from thidua.words.codes import WORDS
from thidua.words.events import event_name
from thidua.words.fields import field_words
from thidua.words.years import joint_span
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.reporting.engine.snapshot import ReadSnapshot

_NUMBER: Final = re.compile(r"-?(0|[1-9]\d*)(\.\d+)?")
_HASH: Final = re.compile(r"[0-9a-f]{64}")
_EXTENSION: Final = re.compile(r"(?<=.)\.[a-z][a-z0-9]{2,3}$")
_MIN_GROUPED_DIGITS: Final = 5
"""The number of digits from which thousands separators are used; shorter numbers may be years."""
_FILE_FIELDS: Final = frozenset({"evidence", "document", "documents"})
_IDENTIFIERS: Final = frozenset(
    {
        "protest", "adjustment", "deduction", "team", "example", "inspection", "shortcoming", "commendation", "conference", "record",
    }
)  # fmt: skip
"""The fields that hold generated identifiers, which mean nothing to a reader."""


class CitedFile(NamedTuple):
    """A stored file that an event cites, with a label that describes it."""

    sha256: str
    label: str


class EventField(NamedTuple):
    """A labelled event field with one kind of content: text, nested fields, files or table rows."""

    label: str
    text: str = ""
    parts: tuple[EventField, ...] = ()
    files: tuple[CitedFile, ...] = ()
    rows: tuple[tuple[EventField, ...], ...] = ()

    @property
    def columns(self) -> tuple[str, ...]:
        """The column headings of a table."""
        return tuple(cell.label for cell in self.rows[0])


def document_kind(event_type: str, data: Mapping[str, Any], formatter: Formatter) -> str:
    """Return the name of the official document that corresponds to an event, such as "Báo cáo năm" (yearly report)."""
    event = event_type.split(".")[2]
    if event == ReportSubmittedV3.word():
        kind = formatter.label("report kind", data["kind"])
    elif event == PeriodReportedV2.word():
        kind = f"{formatter.t('Báo cáo', 'Report')} {formatter.terms.period(data['period'])}"
    else:
        action = (event_name(event_type, "vi"), event_name(event_type, "en"))
        about = ABOUT.get(event_type)
        kind = formatter.t(*(about.document if about and about.document else action))
    return kind[:1].upper() + kind[1:]


def describe_event(
    event_type: str, subject: str, data: Mapping[str, Any], read: ReadSnapshot, formatter: Formatter
) -> tuple[EventField, ...]:
    """Return the labelled fields of an event's data, given as JSON values, omitting technical fields."""
    return tuple(_EventDescriber(event_type, subject, data, read, formatter).fields(data, ()))


def cited_files(fields: Iterable[EventField]) -> Iterator[CitedFile]:
    """Yield the attached files listed in an event's displayed *fields*, including nested fields."""
    for field in fields:
        yield from field.files
        yield from cited_files((*field.parts, *(cell for row in field.rows for cell in row)))


class _EventDescriber:
    def __init__(
        self,
        event_type: str,
        subject: str,
        data: Mapping[str, Any],
        read: ReadSnapshot,
        formatter: Formatter,
    ) -> None:
        self._event = event_type.split(".")[2]
        self._kind = document_kind(event_type, data, formatter)
        self._subject, self._data, self._read, self._formatter = subject, data, read, formatter

    def fields(self, record: Mapping[str, Any], path: tuple[str, ...]) -> Iterator[EventField]:
        for name, value in record.items():
            if self._is_shown(name, value, path):
                yield self._describe_field(
                    self._field_label((*path, name)), value, (*path, name), record
                )

    def _is_shown(self, name: str, value: Any, path: tuple[str, ...]) -> bool:
        is_technical = name in COMMITMENTS or name in _IDENTIFIERS
        is_labelled = bool(path) or self._has_label((name,))
        return is_labelled and not is_technical and value not in (None, "", [], {})

    def _has_label(self, path: tuple[str, ...]) -> bool:
        return field_words(self._event, path).vi != path[-1].replace("_", " ")

    def _field_label(self, path: tuple[str, ...]) -> str:
        if self._has_label(path):
            words = field_words(self._event, path)
            return self._formatter.t(words.vi, words.en)
        # Per-unit and per-criterion values are keyed by code and have no label of their own.
        key = path[-1]
        return self._formatter.display_name(key) or self._target_names.get(key, key)

    def _describe_field(
        self, label: str, value: Any, path: tuple[str, ...], record: Mapping[str, Any]
    ) -> EventField:
        items = value if isinstance(value, list) else [value]
        if path[-1] in _FILE_FIELDS and all(map(_file_hash, items)):
            return EventField(label, files=self._cited_files_in(items, record))
        if isinstance(value, dict) and "num" in value:
            return EventField(label, format_proportion(value, english=self._formatter.english))
        if isinstance(value, dict):
            return EventField(label, parts=tuple(self.fields(value, path)))
        if any(isinstance(item, dict) for item in items):
            return self._describe_table(label, items, path)
        if self._event == UnitRegisteredV2.word() and path in {("unit",), ("province",)}:
            # These fields introduce the codes, so they are not replaced with names.
            return EventField(label, value)
        return EventField(label, ", ".join(self._display_text(item, path) for item in items))

    def _describe_table(
        self, label: str, rows: list[dict[str, Any]], path: tuple[str, ...]
    ) -> EventField:
        shown = [[name for name in row if self._is_shown(name, row[name], path)] for row in rows]
        columns = {name: self._field_label((*path, name)) for names in shown for name in names}
        cells = (
            tuple(
                self._describe_field(heading, row[name], (*path, name), row)
                if name in names
                else EventField(heading)
                for name, heading in columns.items()
            )
            for row, names in zip(rows, shown, strict=True)
        )
        return EventField(label, rows=tuple(cells) if columns else ())

    def _cited_files_in(self, items: list[Any], record: Mapping[str, Any]) -> tuple[CitedFile, ...]:
        kind = self._kind
        if "criterion" in record:
            kind = (
                f"{self._formatter.t('Minh chứng tiêu chí', 'Evidence for')} {record['criterion']}"
            )
        files = []
        for number, item in enumerate(items, 1):
            sha256 = _file_hash(item)
            name = item.get("name", "") if isinstance(item, dict) else ""
            # The desk and the store name a file after its hash, because its own name may identify a person.
            if not name or name[:8] == sha256[:8]:
                name = f"{kind} ({number})" if len(items) > 1 else kind
            # The download gets the extension of the type that the store detected.
            files.append(CitedFile(sha256, _EXTENSION.sub("", name)))
        return tuple(files)

    def _display_text(self, value: Any, path: tuple[str, ...]) -> str:
        words = field_words(self._event, path)
        if len(path) == 1 and path[0] in YEAR_FIELDS and isinstance(value, int):
            return joint_span(
                event_year_kinds(self._read, self._event, self._subject, self._data, value), value
            )
        if words.known == "criterion":
            return self._criterion_names.get(value, str(value))
        if words.known == "target":
            return self._target_names.get(value, str(value))
        # Per-unit values use the code list of their parent field.
        codes = words.codes or field_words(self._event, path[:-1] or path).codes
        return _format_value(value, codes, self._formatter)

    @cached_property
    def _criterion_names(self) -> dict[str, str]:
        adopted = find_rulebook(
            self._read, self._subject, dumped_event_field(self._data, "rulebook")
        )
        criteria = adopted.rules.scoring.criteria if adopted else ()
        return {line.code: f"{line.code} {line.name_vi}" for line in criteria}

    @cached_property
    def _target_names(self) -> Mapping[str, str]:
        return target_names(self._read, self._subject)


def _file_hash(value: Any) -> str:
    """Return the hash of a file reference, or an empty string if *value* is something else."""
    text = value.get("sha256") if isinstance(value, dict) else value
    return text if isinstance(text, str) and _HASH.fullmatch(text) else ""


def _format_value(value: Any, codes: str, formatter: Formatter) -> str:
    if isinstance(value, bool):
        return formatter.t("có", "yes") if value else formatter.t("không", "no")
    text = str(value)
    if text in WORDS.get(codes, ()):
        return formatter.inline_label(codes, text)
    if _NUMBER.fullmatch(text):
        is_long = len(text.partition(".")[0].lstrip("-")) >= _MIN_GROUPED_DIGITS
        return formatter.number(text) if is_long or "." in text else text
    if _HASH.fullmatch(text):
        return f"{text[:16]}…"
    formatted = formatter.format_refusal_detail(text)
    return formatted if formatted != text else formatter.display_name(text) or text
