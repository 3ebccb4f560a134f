"""
Access to fields that are named by a string, which mypy cannot check.

Unlike ``getattr`` with a default, ``dict.get`` and ``model_copy``, these functions raise an error for a wrong name.
"""

from collections.abc import Iterable, Mapping
from functools import cache
from typing import Any

lazy from pydantic import BaseModel

from thidua.contracts import CONTRACTS, EventData


class UnknownFieldError(Exception):
    """The code names a field that does not exist. No input can cause this."""


def check_field_names(kind: type[BaseModel], names: Iterable[str]) -> None:
    """Raise :class:`UnknownFieldError` unless *kind* has all these fields."""
    known = _field_names(kind)
    for name in names:
        if name not in known:
            raise UnknownFieldError(f"{kind.__name__} has no field {name!r}.")


def dumped_field(
    kind: type[BaseModel], values: Mapping[str, Any], name: str, default: object = None
) -> Any:
    """Return a field from the *values* of a model of type *kind*, or *default* if they omit it."""
    check_field_names(kind, (name,))
    return values.get(name, default)


def event_field(data: EventData, name: str, default: object = None) -> Any:
    """Return a field of an event of any type, or *default* if only other types have it."""
    return dumped_event_field(vars(data), name, default)


def dumped_event_field(values: Mapping[str, Any], name: str, default: object = None) -> Any:
    """Return a field from the *values* of an event of any type, or *default* if they omit it."""
    if name not in _event_field_names():
        raise UnknownFieldError(f"No event type has a field {name!r}.")
    return values.get(name, default)


def with_fields[M: "BaseModel"](model: M, values: Mapping[str, object]) -> M:
    """Return a copy of *model* with other *values*, which are not validated."""
    check_field_names(type(model), values)
    return model.model_copy(update=values)


@cache
def _field_names(kind: type[BaseModel]) -> frozenset[str]:
    return frozenset(kind.model_fields)


@cache
def _event_field_names() -> frozenset[str]:
    return frozenset(name for one in CONTRACTS.values() for name in one.data.model_fields)
