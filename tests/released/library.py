"""The library's promised names and their signatures, as data that can be compared between releases."""

import dataclasses
import inspect
import pkgutil
from contextlib import suppress
from enum import Enum, EnumType
from functools import partial
from pathlib import Path
from typing import Any, get_origin

from pydantic import BaseModel

PROMISED = Path(__file__).with_name("promised_names.txt").read_text(encoding="utf-8").split()
"""The names that the users' manual shows or has shown."""
ATTRIBUTE = "attribute"


def library(names=PROMISED):
    """Describe each of the dotted *names* that exists."""
    found = {}
    for name in names:
        with suppress(ImportError, AttributeError):
            found[name] = _describe(name)
    return found


def _describe(name):
    path, _, last = name.rpartition(".")
    if last in _fields(pkgutil.resolve_name(path)):
        return ATTRIBUTE
    value = pkgutil.resolve_name(name)
    if isinstance(value, Enum):
        return f"= {value.value!r}"
    return _signature(value) if callable(value) else ATTRIBUTE


def _fields(owner):
    if dataclasses.is_dataclass(owner):
        return {field.name for field in dataclasses.fields(owner)}
    return set(getattr(owner, "model_fields", ()))


def _signature(value: Any) -> str:
    """Return the parameter names in the form that matters to callers: ``(data, *, time, patience=)``."""
    if get_origin(value) or (inspect.isclass(value) and not value.__module__.startswith("thidua")):
        # A type alias forwards any arguments, but newer Pythons report those of the aliased type.
        return "(*args, **more)"
    if isinstance(value, EnumType):
        # Python 3.12 began to report another signature for the same call.
        value = partial(EnumType.__call__, value)
    if inspect.isclass(value) and issubclass(value, BaseModel):
        # A model with ``defer_build`` has the signature ``(**data)`` until it is first used.
        value.model_rebuild(raise_errors=False)
    try:
        parameters = list(inspect.signature(value).parameters.values())
    except TypeError, ValueError:
        return "(*args, **more)"
    parts: list[str] = []
    for parameter in parameters:
        if parameter.kind is parameter.KEYWORD_ONLY and not any(
            each.startswith("*") for each in parts
        ):
            parts.append("*")
        mark = {parameter.VAR_POSITIONAL: "*", parameter.VAR_KEYWORD: "**"}.get(parameter.kind, "")
        parts.append(f"{mark}{parameter.name}{'' if parameter.default is parameter.empty else '='}")
    return f"({', '.join(parts)})"
