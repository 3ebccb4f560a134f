"""What a form must ask for an event, read off its contract: no form is written by hand that the contract already describes."""

from __future__ import annotations

import types
from dataclasses import dataclass
from datetime import date, datetime
from decimal import Decimal
from functools import cache
from typing import TYPE_CHECKING, Annotated, Any, Final, Literal, Union, get_args, get_origin

from pydantic import AwareDatetime
from typing_extensions import get_type_hints

from thidua.contracts import base
from thidua.words.fields import FieldWords, field_words

if TYPE_CHECKING:
    from thidua.contracts import EventData

Kind = Literal[
    "line", "text", "whole", "number", "day", "moment", "yes", "choice",
    "lines", "picks", "share", "file", "files", "group", "rows", "keyed", "secret",
]  # fmt: skip
"""How a member is asked for; ``secret`` ones need what only a program of the unit holds, and are not asked."""

_LONG: Final = (base.Text, base.Reason)
_SIMPLE: Final[dict[object, Kind]] = {
    bool: "yes",
    int: "whole",
    Decimal: "number",
    date: "day",
    datetime: "moment",
    AwareDatetime: "moment",
    str: "line",
}
COMMITMENTS: Final = frozenset({"signer", "commitment", "person"})


@dataclass(frozen=True, slots=True)
class Shape:
    """
    One member of an event or of a part of it.

    ``parts`` are the members of a group or of each row, and of a file that the event says more of than its hash;
    ``item`` is what each entry of a list or of a ``keyed`` member holds; ``options`` are the values, or the keys, that
    the contract itself names.
    """

    name: str
    kind: Kind
    words: FieldWords
    required: bool = True
    options: tuple[str, ...] = ()
    parts: tuple[Shape, ...] = ()
    item: Shape | None = None


@cache
def shapes_of(data: type[EventData]) -> tuple[Shape, ...]:
    """The members of an event in the order of its contract."""
    return _members(data, data.word(), ())


def _members(model: type[base.Value], event: str, path: tuple[str, ...]) -> tuple[Shape, ...]:
    hints = get_type_hints(model, include_extras=True)
    return tuple(
        _shape(name, hints[name], event, (*path, name), required=field.is_required())
        for name, field in model.model_fields.items()
    )


def _shape(name: str, hint: Any, event: str, path: tuple[str, ...], *, required: bool) -> Shape:
    words = field_words(event, path)
    if get_origin(hint) in {Union, types.UnionType}:
        hint = next(one for one in get_args(hint) if one is not types.NoneType)
        required = False
    if name in COMMITMENTS:
        return Shape(name, "secret", words, required=required)
    if hint == base.Sha256:
        return Shape(name, "file", words, required=required)
    if hint in _LONG:
        return Shape(name, "text", words, required=required)
    if get_origin(hint) is Annotated:
        hint = get_args(hint)[0]
    if get_origin(hint) is tuple:
        return _listed(name, get_args(hint)[0], event, path, required=required)
    if get_origin(hint) is dict:
        key, value = get_args(hint)
        keys = get_args(key) if get_origin(key) is Literal else ()
        item = _shape(name, value, event, path, required=True)
        return Shape(name, "keyed", words, required=required, options=keys, item=item)
    if get_origin(hint) is Literal:
        return Shape(name, "choice", words, required=required, options=get_args(hint))
    if hint is base.Share:
        return Shape(name, "share", words, required=required)
    if isinstance(hint, type) and issubclass(hint, base.Evidence):
        return Shape(name, "file", words, required=required, parts=_members(hint, event, path))
    if isinstance(hint, type) and issubclass(hint, base.Value):
        return Shape(name, "group", words, required=required, parts=_members(hint, event, path))
    # What is counted for each unit is a number: the names are its keys.
    kind = "choice" if words.known and hint is str and not words.made else _SIMPLE[hint]
    return Shape(name, kind, words, required=required)


def _listed(name: str, hint: Any, event: str, path: tuple[str, ...], *, required: bool) -> Shape:
    """A list: files, names to tick, lines of text, or rows of a table."""
    words, item = field_words(event, path), _shape(name, hint, event, path, required=True)
    if item.kind == "group":
        return Shape(name, "rows", words, required=required, parts=item.parts)
    if item.kind == "file":
        return Shape(name, "files", words, required=required, item=item)
    kind: Kind = "picks" if item.kind == "choice" else "lines"
    return Shape(name, kind, words, required=required, options=item.options, item=item)
