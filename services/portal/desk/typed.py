"""What people typed, read once into the members of an event; and an event's members as people would type them."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from itertools import count
from typing import TYPE_CHECKING, Annotated, Any, Final, NamedTuple

from pydantic import Field, TypeAdapter, ValidationError

from services.portal.desk.shares import NO_SHARE, share_of, written_share
from thidua.clock import LOCAL
from thidua.contracts import base
from thidua.excel.cells import CellFaultError, day_of, number_of, text_of, whole_of
from thidua.excel.faults import Fault, SheetCode
from thidua.text import display_date, display_number

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from services.portal.desk.shapes import Shape

Typed = Mapping[str, tuple[str, ...]]
"""Texts by the name of their field: the member's place in the event, such as ``marks/3/points``."""

_MOMENT: Final = re.compile(
    r"(\d{1,2})[:hg](\d{2})?\s+(?:ngày\s+)?(\S+)|(\S+)\s+(\d{1,2})[:hg](\d{2})?"
)
_NO_FILE: Final = ("Hãy chọn lại tệp này.", "Choose this file again.")
NAMED: Final = "can-tep/"
"""Before a field's name: what a file is called that was named for it, and is still to be chosen."""
_ROWS: Final = 500
"""More lines than any table of a year has."""


class ChosenFile(base.Value):
    """A file as the form keeps it: ``name`` is what its owner calls it, which stays out of the log."""

    sha256: base.Sha256
    bytes: Annotated[int, Field(ge=1)] = 1
    name: base.Name = ""

    @property
    def neutral(self) -> str:
        """A name that tells the kind of file and nobody's."""
        ending = self.name.rpartition(".")[2].lower()
        return f"{self.sha256[:8]}.{ending}" if ending.isalnum() else self.sha256[:8]


FILE: Final[TypeAdapter[ChosenFile]] = TypeAdapter(ChosenFile)


class FieldFault(NamedTuple):
    """What is wrong at a field, in both languages."""

    field: str
    vi: str
    en: str


class Read(NamedTuple):
    """An event's members as JSON has them, where each stands in the form, and what could not be read."""

    data: dict[str, Any]
    places: Mapping[str, str]
    faults: tuple[FieldFault, ...]

    def field(self, path: str) -> str:
        """The field of a JSON path such as ``/marks/0/points``, or of what it is a part of."""
        parts = path.strip("/").split("/")
        for length in range(len(parts), 0, -1):
            if (place := self.places.get("/".join(parts[:length]))) is not None:
                return "/".join((place, *parts[length:]))
        return "/".join(parts)


def read_typed(shapes: Sequence[Shape], typed: Typed) -> Read:
    """The members that *shapes* ask for, as far as they were filled in."""
    reader = _Reader(typed)
    data = reader.members(shapes, "", "")
    return Read(data, reader.places, tuple(reader.faults))


class _Reader:
    def __init__(self, typed: Typed) -> None:
        self.typed = typed
        self.places: dict[str, str] = {}
        self.faults: list[FieldFault] = []

    def members(self, shapes: Sequence[Shape], at: str, to: str) -> dict[str, Any]:
        read = {one.name: self.member(one, at + one.name, to + one.name) for one in shapes}
        return {name: value for name, value in read.items() if value is not None}

    def member(self, shape: Shape, at: str, to: str) -> Any:
        """The value of a field, ``None`` when it was left empty; *to* is its place in the event."""
        self.places[to] = at
        match shape.kind:
            case "secret":
                return None
            case "file" | "files":
                items = shape.item or shape
                files = [self._file(items, at, text) for text in self.typed.get(at, ()) if text]
                if shape.kind == "file":
                    return files[0] if files else None
                return [one for one in files if one is not None] or None
            case "group":
                members = self.members(shape.parts, f"{at}/", f"{to}/")
                return None if _is_left_out(shape, members) else members or None
            case "rows":
                return self._rows(shape, at, to) or None
            case "keyed":
                return self._keyed(shape, at, to) or None
            case "picks":
                return [text for text in self.typed.get(at, ()) if text] or None
            case "share":
                return self._share(at, " ".join(self.typed.get(at, ())))
            case "lines":
                lines = [line for text in self.typed.get(at, ()) for line in text.splitlines()]
                item = shape.item.kind if shape.item else "line"
                return [self._plain(item, at, line) for line in lines if line.strip()] or None
            case kind:
                return self._plain(kind, at, "\n".join(self.typed.get(at, ())))

    def _rows(self, shape: Shape, at: str, to: str) -> list[dict[str, Any]]:
        rows: list[dict[str, Any]] = []
        for row in self._under(at):
            place, target = f"{at}/{row}", f"{to}/{len(rows)}"
            if is_written(shape, place, self.typed):
                self.places[target] = place
                rows.append(self.members(shape.parts, f"{place}/", f"{target}/"))
        for one in (one for one in shape.parts if one.words.made):
            _name_anew(rows, one.name, one.words.made)
        return rows

    def _file(self, shape: Shape, at: str, text: str) -> Any:
        """A file that the browser has sent to the store: its hash, and what else the event says of it."""
        try:
            said = FILE.validate_json(text)
        except ValidationError:
            self.faults.append(FieldFault(at, *_NO_FILE))
            return None
        if not shape.parts:
            return said.sha256
        return {"sha256": said.sha256, "bytes": said.bytes, "name": said.neutral}

    def _share(self, at: str, text: str) -> dict[str, Any] | None:
        share = share_of(text)
        if share is None and text.strip():
            self.faults.append(FieldFault(at, *NO_SHARE))
        return share

    def _keyed(self, shape: Shape, at: str, to: str) -> dict[str, Any]:
        if shape.item is None:
            return {}
        found = {
            key: self.member(shape.item, f"{at}/{key}", f"{to}/{key}") for key in self._under(at)
        }
        return {key: value for key, value in found.items() if value is not None}

    def _under(self, at: str) -> list[str]:
        """The places or keys that were typed under a field, in their order."""
        names = (name[len(at) + 1 :] for name in self.typed if name.startswith(f"{at}/"))
        return list(dict.fromkeys(name.partition("/")[0] for name in names))[:_ROWS]

    def _plain(self, kind: str, at: str, text: str) -> Any:
        if not text.strip():
            return None
        try:
            return _value(kind, text)
        except CellFaultError as error:
            fault = Fault(error.code, error.expected, error.given)
            vi, en = fault.title_vi, fault.title_en
            if error.code is SheetCode.NUMBER_AMBIGUOUS:
                vi += ": hãy bỏ dấu ngăn cách hàng nghìn, ví dụ 10000"
                en += ": leave thousands separators out, as in 10000"
            self.faults.append(FieldFault(at, vi, en))
            return None


def _is_left_out(group: Shape, members: Mapping[str, Any]) -> bool:
    """Whether a group that may be missing has nothing but choices, which stand there before anybody writes."""
    written = [one for one in group.parts if one.required and one.kind != "choice"]
    return not group.required and bool(written) and all(one.name not in members for one in written)


def is_written(shape: Shape, place: str, typed: Typed) -> bool:
    """Whether somebody filled in a line; one that is about a file is nothing without it."""
    files = [one.name for one in shape.parts if one.kind == "file" and one.required]
    made = {f"{place}/{one.name}" for one in shape.parts if one.words.made}
    names = [f"{place}/{name}" for name in files] or [
        name for name in typed if name.startswith(f"{place}/") and name not in made
    ]
    return any(text.strip() for name in names for text in typed.get(name, ()))


def _name_anew(rows: list[dict[str, Any]], member: str, stem: str) -> None:
    """Give each new line a name of its own; those that stand keep theirs."""
    free = free_names({row.get(member) for row in rows}, stem)
    for row in rows:
        row.setdefault(member, next(free))


def free_names(taken: Collection[str | None], stem: str) -> Iterator[str]:
    """Names for new things: the stem and a number."""
    return (name for number in count(1) if (name := f"{stem}-{number}") not in taken)


def _value(kind: str, text: str) -> Any:
    match kind:
        case "number":
            return f"{number_of(text):f}"
        case "whole":
            return whole_of(text)
        case "day":
            return day_of(text).isoformat()
        case "moment":
            return moment_of(text).isoformat()
        case "yes":
            return text != "no"
        case _:
            return text_of(text).strip()


def moment_of(text: str) -> datetime:
    """A moment as people write it, ``08:00 21/11/2020`` or the day first; raises ``CellFaultError``."""
    found = _MOMENT.fullmatch(" ".join(text.split()))
    expected = "08:00 21/11/2020"
    if found is None:
        raise CellFaultError(SheetCode.DATE_INVALID, expected, text)
    hour, minute, day = (
        (found[1], found[2], found[3]) if found[3] else (found[5], found[6], found[4])
    )
    on = day_of(day)
    try:
        return datetime(on.year, on.month, on.day, int(hour), int(minute or 0), tzinfo=LOCAL)
    except ValueError:
        raise CellFaultError(SheetCode.DATE_INVALID, expected, text) from None


def file_names(typed: Typed) -> dict[str, str]:
    """What the files of a form are called by whom they belong to, by hash; the log does not say it."""
    names: dict[str, str] = {}
    for text in (text for texts in typed.values() for text in texts if '"sha256"' in text):
        with suppress(ValidationError):
            said = FILE.validate_json(text)
            names[said.sha256] = said.name
    return names


def files_to_choose(typed: Typed, field: str) -> tuple[str, ...]:
    """What was named for a field and is not chosen yet; a file may have another name by now."""
    named = tuple(dict.fromkeys(typed.get(NAMED + field, ())))
    chosen = file_names({field: typed.get(field, ())}).values()
    return tuple(one for one in named if one not in chosen) if len(chosen) < len(named) else ()


def as_typed(
    shapes: Sequence[Shape], data: Mapping[str, Any], at: str = ""
) -> dict[str, tuple[str, ...]]:
    """The members in *data*, as JSON has them, as somebody would have typed them."""
    typed: dict[str, tuple[str, ...]] = {}
    for shape in shapes:
        value, name = data.get(shape.name), at + shape.name
        if value is not None:
            typed |= _typed(shape, value, name)
    return typed


def _typed(shape: Shape, value: Any, at: str) -> dict[str, tuple[str, ...]]:
    match shape.kind:
        case "secret":
            return {}
        case "file" | "files":
            files = value if isinstance(value, list) else [value]
            return {at: tuple(_chosen(one) for one in files)}
        case "group":
            return as_typed(shape.parts, value, f"{at}/")
        case "rows":
            typed: dict[str, tuple[str, ...]] = {}
            for place, row in enumerate(value):
                typed |= as_typed(shape.parts, row, f"{at}/{place}/")
            return typed
        case "keyed" if shape.item is not None:
            typed = {}
            for key, one in value.items():
                typed |= _typed(shape.item, one, f"{at}/{key}")
            return typed
        case "picks":
            return {at: tuple(value)}
        case "share":
            return {at: (written_share(value),)}
        case "lines":
            item = shape.item.kind if shape.item else "line"
            return {at: ("\n".join(written(item, one) for one in value),)}
        case kind:
            return {at: (written(kind, value),)}


def _chosen(file: Any) -> str:
    """A file of an event as its form keeps it."""
    said = file if isinstance(file, dict) else {"sha256": file, "name": file[:8]}
    return ChosenFile.model_validate(
        {name: value for name, value in said.items() if name in ChosenFile.model_fields}
    ).model_dump_json()


def written(kind: str, value: Any) -> str:
    """A value of an event as Vietnamese write it."""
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
