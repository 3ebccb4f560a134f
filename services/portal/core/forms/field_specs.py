"""Form field specifications generated from the event schemas (contracts), so that no form is written by hand."""

import types
from dataclasses import dataclass, replace
from datetime import date, datetime
from decimal import Decimal
from functools import cache
from typing import (
    Annotated,
    Any,
    Final,
    Literal,
    Union,
    get_args,
    get_origin,
    get_type_hints,
)

from pydantic import AwareDatetime
lazy from pydantic.fields import FieldInfo

from services.reporting.read_models.registry.year_kinds import YEAR_FIELDS
from thidua.contracts import base
from thidua.contracts.envelope import EventHash
from thidua.words.fields import FieldWords, field_words
lazy from thidua.contracts import EventData

Kind = Literal[
    "line", "text", "whole", "number", "day", "moment", "yes", "choice",
    "lines", "picks", "share", "file", "files", "group", "rows", "keyed", "secret",
]  # fmt: skip
"""The input type of a field. ``secret`` fields need data that only a unit's own software has, and are not shown."""

_MULTILINE_TYPES: Final = (base.Text, base.Reason)
_INTERNAL_TYPES: Final = (base.Slug, EventHash)
_KIND_BY_TYPE: Final[dict[object, Kind]] = {
    bool: "yes",
    int: "whole",
    Decimal: "number",
    date: "day",
    datetime: "moment",
    AwareDatetime: "moment",
    str: "line",
}
_COLLECTIONS: Final = frozenset({"lines", "picks", "files", "rows", "keyed"})
COMMITMENTS: Final = frozenset({"signer", "commitment", "person"})


@dataclass(frozen=True, slots=True)
class FieldSpec:
    """
    The form specification of one event field, possibly nested.

    ``parts`` are the subfields of a group, a row or a file with metadata. ``item`` describes each entry of a
    list or ``keyed`` field. ``options`` are the values or keys that the contract enumerates.
    """

    name: str
    kind: Kind
    words: FieldWords
    required: bool = True
    options: tuple[str, ...] = ()
    parts: tuple[FieldSpec, ...] = ()
    item: FieldSpec | None = None
    is_internal: bool = False
    """Whether the value is an identifier or an event hash that means nothing to the user."""
    ticked: bool = False
    """Whether a checkbox starts ticked, because the contract's default is true."""
    blank_is_empty: bool = False
    """Whether blank input means an empty list, table or group, because leaving the field out would not."""

    @property
    def is_year(self) -> bool:
        return self.kind == "whole" and self.name in YEAR_FIELDS


@cache
def field_specs(data: type[EventData]) -> tuple[FieldSpec, ...]:
    """Return the form specifications of an event's fields, in the order of the event's schema."""
    return _model_field_specs(data, data.word(), ())


def _model_field_specs(
    model: type[base.Value], event: str, path: tuple[str, ...]
) -> tuple[FieldSpec, ...]:
    hints = get_type_hints(model, include_extras=True)
    return tuple(
        _with_default(
            _build_field_spec(
                name, hints[name], event, (*path, name), required=field.is_required()
            ),
            field,
        )
        for name, field in model.model_fields.items()
    )


def _with_default(shape: FieldSpec, field: FieldInfo) -> FieldSpec:
    if shape.kind == "group":
        return replace(
            shape, blank_is_empty=shape.required and not any(part.required for part in shape.parts)
        )
    default = field.get_default(call_default_factory=True)
    if shape.kind not in _COLLECTIONS:
        return replace(shape, ticked=default is True)
    may_be_empty = not any(getattr(bound, "min_length", 0) for bound in field.metadata)
    return replace(shape, blank_is_empty=may_be_empty and (shape.required or bool(default)))


def _build_field_spec(
    name: str, hint: Any, event: str, path: tuple[str, ...], *, required: bool
) -> FieldSpec:
    words = field_words(event, path)
    if get_origin(hint) in {Union, types.UnionType}:
        hint = next(argument for argument in get_args(hint) if argument is not types.NoneType)
        required = False
    if name in COMMITMENTS:
        return FieldSpec(name, "secret", words, required=required)
    if hint == base.Sha256:
        return FieldSpec(name, "file", words, required=required)
    if hint in _MULTILINE_TYPES:
        return FieldSpec(name, "text", words, required=required)
    is_internal = hint in _INTERNAL_TYPES and (bool(words.made) or not words.known)
    if get_origin(hint) is Annotated:
        hint = get_args(hint)[0]
    if get_origin(hint) is tuple:
        return _list_field_spec(name, get_args(hint)[0], event, path, required=required)
    if get_origin(hint) is dict:
        key, value = get_args(hint)
        keys = get_args(key) if get_origin(key) is Literal else ()
        item = _build_field_spec(name, value, event, path, required=True)
        return FieldSpec(name, "keyed", words, required=required, options=keys, item=item)
    if get_origin(hint) is Literal:
        return FieldSpec(name, "choice", words, required=required, options=get_args(hint))
    if hint is base.Share:
        return FieldSpec(name, "share", words, required=required)
    if isinstance(hint, type) and issubclass(hint, base.Evidence):
        return FieldSpec(
            name, "file", words, required=required, parts=_model_field_specs(hint, event, path)
        )
    if isinstance(hint, type) and issubclass(hint, base.Value):
        return FieldSpec(
            name, "group", words, required=required, parts=_model_field_specs(hint, event, path)
        )
    # A per-unit count stays a number: the unit names are its keys, not its choices.
    kind = "choice" if words.known and hint is str and not words.made else _KIND_BY_TYPE[hint]
    return FieldSpec(name, kind, words, required=required, is_internal=is_internal)


def _list_field_spec(
    name: str, hint: Any, event: str, path: tuple[str, ...], *, required: bool
) -> FieldSpec:
    """Return the specification of a list field: files, checkboxes, lines of text or table rows."""
    words, item = (
        field_words(event, path),
        _build_field_spec(name, hint, event, path, required=True),
    )
    if item.kind == "group":
        return FieldSpec(name, "rows", words, required=required, parts=item.parts)
    if item.kind == "file":
        return FieldSpec(name, "files", words, required=required, item=item)
    kind: Kind = "picks" if item.kind == "choice" else "lines"
    return FieldSpec(name, kind, words, required=required, options=item.options, item=item)
