"""Conversion between form input and event data, in both directions."""

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from itertools import count
from typing import Annotated, Any, Final, NamedTuple

from pydantic import Field, TypeAdapter, ValidationError

from services.portal.core.forms.thresholds import INVALID_SHARE, format_proportion, parse_proportion
from thidua.client.neutral_names import neutral_name
from thidua.clock import LOCAL
from thidua.contracts import base
from thidua.excel.cells import CellFaultError, day_of, number_of, text_of, whole_of
from thidua.excel.faults import Fault, SheetCode
from thidua.text import display_date, display_number
lazy from services.portal.core.forms.field_specs import FieldSpec

FormInput = Mapping[str, tuple[str, ...]]
"""Form input by field name, which is the field's path in the event, such as ``marks/3/points``."""

_DATETIME_PATTERN: Final = re.compile(
    r"(\d{1,2})[:hg](\d{2})?\s+(?:ngày\s+)?(\S+)|(\S+)\s+(\d{1,2})[:hg](\d{2})?"
)
_NO_FILE: Final = ("Hãy chọn lại tệp này.", "Choose this file again.")
PENDING_FILE_PREFIX: Final = "can-tep/"
"""The prefix of the hidden fields that list files named in a workbook but not yet attached."""
_MAX_ROWS: Final = 500
"""The maximum number of rows read from a table; no real table is this long."""


class UploadedFile(base.Value):
    """An uploaded file as stored in a form; ``name`` is the original file name, which is kept out of the log."""

    sha256: base.Sha256
    bytes: Annotated[int, Field(ge=1)] = 1
    name: base.Name = ""
    recorded: base.EvidenceV2 | None = None
    """The reference as the log already has it, which is signed again unchanged."""

    @property
    def anonymous_name(self) -> str:
        """A file name made from the hash and extension, which reveals no personal data."""
        return neutral_name(self.sha256, self.name)


FILE: Final[TypeAdapter[UploadedFile]] = TypeAdapter(UploadedFile)


class FieldError(NamedTuple):
    """An error on a form field, in Vietnamese and English."""

    field: str
    vi: str
    en: str
    refusal: str = ""
    """The code of the refusal that the message explains, if any."""


class ParsedForm(NamedTuple):
    """Parsed form input: the event data as JSON values, the form field of each JSON path, and the parse errors."""

    data: dict[str, Any]
    places: Mapping[str, str]
    faults: tuple[FieldError, ...]

    def field_for_json_path(self, path: str) -> str:
        """Return the form field for a JSON path such as ``/marks/0/points``, using its longest known prefix."""
        parts = path.strip("/").split("/")
        for length in range(len(parts), 0, -1):
            if (place := self.places.get("/".join(parts[:length]))) is not None:
                return "/".join((place, *parts[length:]))
        return "/".join(parts)


def parse_form(shapes: Sequence[FieldSpec], typed: FormInput) -> ParsedForm:
    """Parse form input into event data according to the field specifications *shapes*, omitting blank fields."""
    reader = _FormParser(typed)
    data = reader.parse_fields(shapes, "", "")
    return ParsedForm(data, reader.places, tuple(reader.faults))


class _FormParser:
    def __init__(self, typed: FormInput) -> None:
        self.typed = typed
        self.places: dict[str, str] = {}
        self.faults: list[FieldError] = []

    def parse_fields(self, shapes: Sequence[FieldSpec], at: str, to: str) -> dict[str, Any]:
        read = {
            shape.name: self.parse_field(shape, at + shape.name, to + shape.name)
            for shape in shapes
        }
        for shape in shapes:
            if shape.blank_is_empty and read[shape.name] is None:
                read[shape.name] = {} if shape.kind in {"keyed", "group"} else []
        return {name: value for name, value in read.items() if value is not None}

    def parse_field(self, shape: FieldSpec, at: str, to: str) -> Any:
        """
        Return a form field's parsed value, or ``None`` if the field is blank.

        The argument *at* is the field's name in the form, and *to* is its path in the event's data.
        """
        self.places[to] = at
        match shape.kind:
            case "yes":
                # A hidden "no" accompanies each checkbox, because browsers submit only ticked boxes.
                answers = [text for text in self.typed.get(at, ()) if text]
                return "yes" in answers if answers else None
            case "file" | "files":
                items = shape.item or shape
                files = [
                    self._parse_file(items, at, text) for text in self.typed.get(at, ()) if text
                ]
                if shape.kind == "file":
                    return files[0] if files else None
                return [file_value for file_value in files if file_value is not None] or None
            case "group":
                members = self.parse_fields(shape.parts, f"{at}/", f"{to}/")
                return None if _is_group_omitted(shape, members) else members or None
            case "rows":
                return self._parse_rows(shape, at, to) or None
            case "keyed":
                return self._parse_keyed_values(shape, at, to) or None
            case "picks":
                return [text for text in self.typed.get(at, ()) if text] or None
            case "share":
                return self._parse_threshold(at, " ".join(self.typed.get(at, ())))
            case "lines":
                lines = [line for text in self.typed.get(at, ()) for line in text.splitlines()]
                item = shape.item.kind if shape.item else "line"
                return [
                    self._parse_scalar_field(item, at, line) for line in lines if line.strip()
                ] or None
            case kind:
                return self._parse_scalar_field(kind, at, "\n".join(self.typed.get(at, ())))

    def _parse_rows(self, shape: FieldSpec, at: str, to: str) -> list[dict[str, Any]]:
        rows: list[dict[str, Any]] = []
        for row in row_keys(at, self.typed):
            place, target = f"{at}/{row}", f"{to}/{len(rows)}"
            if row_has_input(shape, place, self.typed):
                self.places[target] = place
                rows.append(self.parse_fields(shape.parts, f"{place}/", f"{target}/"))
        for part in (part for part in shape.parts if part.words.made):
            _assign_row_codes(rows, part.name, part.words.made)
        return rows

    def _parse_file(self, shape: FieldSpec, at: str, text: str) -> Any:
        """Parse the reference to an uploaded file into its hash, with size and name if the event has those fields."""
        try:
            upload = FILE.validate_json(text)
        except ValidationError:
            self.faults.append(FieldError(at, *_NO_FILE))
            return None
        if not shape.parts:
            return upload.sha256
        if upload.recorded is not None:
            return upload.recorded.model_dump(exclude_none=True)
        return {"sha256": upload.sha256, "bytes": upload.bytes, "name": upload.anonymous_name}

    def _parse_threshold(self, at: str, text: str) -> dict[str, Any] | None:
        share = parse_proportion(text)
        if share is None and text.strip():
            self.faults.append(FieldError(at, *INVALID_SHARE))
        return share

    def _parse_keyed_values(self, shape: FieldSpec, at: str, to: str) -> dict[str, Any]:
        if shape.item is None:
            return {}
        values = {
            key: self.parse_field(shape.item, f"{at}/{key}", f"{to}/{key}")
            for key in row_keys(at, self.typed)
        }
        return {key: value for key, value in values.items() if value is not None}

    def _parse_scalar_field(self, kind: str, at: str, text: str) -> Any:
        if not text.strip():
            return None
        try:
            return _parse_scalar(kind, text)
        except CellFaultError as error:
            fault = Fault(error.code, error.expected, error.given)
            vi, en = fault.title_vi, fault.title_en
            if error.code is SheetCode.NUMBER_AMBIGUOUS:
                vi += ": hãy bỏ dấu ngăn cách hàng nghìn, ví dụ 10000"
                en += ": leave thousands separators out, as in 10000"
            self.faults.append(FieldError(at, vi, en))
            return None


def _is_group_omitted(group: FieldSpec, members: Mapping[str, Any]) -> bool:
    """
    Return whether the user left an optional group of fields empty.

    Choices and checkboxes do not count as input, because they always submit a value.
    """
    written = [
        part
        for part in group.parts
        if part.required and part.kind not in {"choice", "yes"} and not part.blank_is_empty
    ]
    return (
        not group.required and bool(written) and all(part.name not in members for part in written)
    )


def row_has_input(shape: FieldSpec, place: str, typed: FormInput) -> bool:
    """Return whether a table row has input; a row with a required file counts only if the file is attached."""
    files = [part.name for part in shape.parts if part.kind == "file" and part.required]
    if files:
        return any(text.strip() for name in files for text in typed.get(f"{place}/{name}", ()))
    return any(_has_input(part, f"{place}/{part.name}", typed) for part in shape.parts)


def _has_input(shape: FieldSpec, at: str, typed: FormInput) -> bool:
    """Return whether the user entered something; hidden values and untouched checkboxes do not count."""
    if shape.words.made or shape.kind == "secret":
        return False
    match shape.kind:
        case "yes":
            return any(typed.get(at, ())) and ("yes" in typed[at]) != shape.ticked
        case "group":
            return any(_has_input(part, f"{at}/{part.name}", typed) for part in shape.parts)
        case "rows":
            return any(row_has_input(shape, f"{at}/{row}", typed) for row in row_keys(at, typed))
        case "keyed" if shape.item is not None:
            return any(_has_input(shape.item, f"{at}/{key}", typed) for key in row_keys(at, typed))
        case _:
            return any(text.strip() for text in typed.get(at, ()))


def row_keys(at: str, typed: FormInput) -> list[str]:
    """Return the row indexes or keys submitted under a field, in order."""
    names = (name[len(at) + 1 :] for name in typed if name.startswith(f"{at}/"))
    return list(dict.fromkeys(name.partition("/")[0] for name in names))[:_MAX_ROWS]


def _assign_row_codes(rows: list[dict[str, Any]], member: str, stem: str) -> None:
    """Give a unique identifier to each table row that does not have one yet."""
    free = unused_codes({row.get(member) for row in rows}, stem)
    for row in rows:
        row.setdefault(member, next(free))


def unused_codes(taken: Collection[str | None], stem: str) -> Iterator[str]:
    """Yield identifiers that are not in use yet, made of a prefix and a number: ``stem-1``, ``stem-2`` and so on."""
    return (name for number in count(1) if (name := f"{stem}-{number}") not in taken)


def _parse_scalar(kind: str, text: str) -> Any:
    match kind:
        case "number":
            return f"{number_of(text):f}"
        case "whole":
            return whole_of(text)
        case "day":
            return day_of(text).isoformat()
        case "moment":
            return parse_local_datetime(text).isoformat()
        case _:
            return text_of(text).strip()


def parse_local_datetime(text: str) -> datetime:
    """Parse a time and date such as ``08:00 21/11/2020``, in either order; raise ``CellFaultError`` if invalid."""
    match = _DATETIME_PATTERN.fullmatch(" ".join(text.split()))
    expected = "08:00 21/11/2020"
    if match is None:
        raise CellFaultError(SheetCode.DATE_INVALID, expected, text)
    hour, minute, day = (
        (match[1], match[2], match[3]) if match[3] else (match[5], match[6], match[4])
    )
    parsed_day = day_of(day)
    try:
        return datetime(
            parsed_day.year,
            parsed_day.month,
            parsed_day.day,
            int(hour),
            int(minute or 0),
            tzinfo=LOCAL,
        )
    except ValueError:
        raise CellFaultError(SheetCode.DATE_INVALID, expected, text) from None


def file_names(typed: FormInput) -> dict[str, str]:
    """Return the original names of the files uploaded in a form, keyed by hash. The log does not store these names."""
    names: dict[str, str] = {}
    for text in (text for texts in typed.values() for text in texts if '"sha256"' in text):
        with suppress(ValidationError):
            upload = FILE.validate_json(text)
            names[upload.sha256] = upload.name
    return names


def files_awaiting_upload(typed: FormInput, field: str) -> tuple[str, ...]:
    """
    Return the names of the files that a form field expects but that the user has not attached yet.

    If the user has attached as many files as expected, none is missing, even if the names differ.
    """
    named = tuple(dict.fromkeys(typed.get(PENDING_FILE_PREFIX + field, ())))
    chosen = file_names({field: typed.get(field, ())}).values()
    return (
        tuple(file_value for file_value in named if file_value not in chosen)
        if len(chosen) < len(named)
        else ()
    )


def to_form_input(
    shapes: Sequence[FieldSpec], data: Mapping[str, Any], at: str = ""
) -> dict[str, tuple[str, ...]]:
    """Convert event data, given as JSON values, to form input."""
    typed: dict[str, tuple[str, ...]] = {}
    for shape in shapes:
        value, name = data.get(shape.name), at + shape.name
        if value is not None:
            typed |= _format_field(shape, value, name)
    return typed


def _format_field(shape: FieldSpec, value: Any, at: str) -> dict[str, tuple[str, ...]]:
    match shape.kind:
        case "file" | "files":
            files = value if isinstance(value, list) else [value]
            return {at: tuple(_format_file(entry) for entry in files)}
        case "group":
            return to_form_input(shape.parts, value, f"{at}/")
        case "rows":
            typed: dict[str, tuple[str, ...]] = {}
            for place, row in enumerate(value):
                typed |= to_form_input(shape.parts, row, f"{at}/{place}/")
            return typed
        case "keyed" if shape.item is not None:
            typed = {}
            for key, entry in value.items():
                typed |= _format_field(shape.item, entry, f"{at}/{key}")
            return typed
        case "picks":
            return {at: tuple(value)}
        case "share":
            return {at: (format_proportion(value),)}
        case "lines":
            item = shape.item.kind if shape.item else "line"
            return {at: ("\n".join(format_input(item, entry) for entry in value),)}
        case kind:
            return {at: (format_input(kind, value),)}


def _format_file(file: Any) -> str:
    """Serialise an event's file reference as a form value."""
    upload = (
        {**file, "recorded": file} if isinstance(file, dict) else {"sha256": file, "name": file[:8]}
    )
    return UploadedFile.model_validate(
        {name: value for name, value in upload.items() if name in UploadedFile.model_fields}
    ).model_dump_json(exclude_none=True)


def format_input(kind: str, value: Any) -> str:
    """Format an event value as form input, using Vietnamese conventions."""
    match kind:
        case "number" | "whole":
            return display_number(number_of(str(value))).replace(".", "")
        case "day":
            return display_date(day_of(str(value)))
        case "moment":
            local = datetime.fromisoformat(str(value)).astimezone(LOCAL)
            return f"{local:%H:%M} {display_date(local.date())}"
        case "yes":
            return "yes" if value else "no"
        case _:
            return str(value)
