"""The fields of an event that hold prose written by its publisher, as opposed to codes, numbers and hashes."""

from collections.abc import Iterator
from functools import cache
from typing import Final, get_args

from pydantic import BaseModel

from thidua.contracts.base import Name, Reason, Text

_FREE_TEXT: Final = tuple(get_args(alias)[1] for alias in (Name, Text, Reason))
"""The constraints that mark a string field as prose."""


def free_texts(value: object, field: str = "") -> Iterator[tuple[str, str]]:
    """Yield a (field name, text) pair for each free text in an event's data. The name is that of the innermost field."""
    if isinstance(value, str):
        yield field, value
    elif isinstance(value, BaseModel):
        for name in text_fields(type(value)):
            if field_value := getattr(value, name):
                yield from free_texts(field_value, name)
    elif isinstance(value, tuple | dict):
        for item in value.values() if isinstance(value, dict) else value:
            yield from free_texts(item, field)


@cache
def text_fields(model: type[BaseModel]) -> tuple[str, ...]:
    """Return the names of the fields that contain free text, directly or in nested values."""
    return tuple(
        name
        for name, field in model.model_fields.items()
        if any(map(_has_free_text, (field.annotation, *field.metadata)))
    )


def _has_free_text(annotation: object) -> bool:
    if arguments := get_args(annotation):
        return any(map(_has_free_text, arguments))
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        return bool(text_fields(annotation))
    return annotation in _FREE_TEXT
