"""The library's public names and signatures, as data that can be compared between releases."""

from __future__ import annotations

import ast
import dataclasses
import inspect
import pkgutil
from enum import Enum, EnumType
from functools import partial
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any, get_origin

from pydantic import BaseModel

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator
    from types import ModuleType

ATTRIBUTE = "attribute"

Json = dict[str, Any]


def library(released: Json | None = None) -> Json:
    """
    Return the modules of ``thidua`` with their public names and signatures.

    If *released* is given, only its names are looked up, each by its released import path, wherever it is
    defined now.
    """
    names = released or {module: dict.fromkeys(_public(module)) for module in modules()}
    found: Json = {}
    for path, of_module in names.items():
        try:
            module = import_module(path)
        except ImportError:
            continue
        found[path] = {
            name: _describe(getattr(module, name), (of_module[name] or {}).get("members"))
            for name in of_module
            if hasattr(module, name)
        }
    return found


def modules() -> list[str]:
    """Return the names of all modules of ``thidua``."""
    package = import_module("thidua")
    return sorted(module.name for module in pkgutil.walk_packages(package.__path__, "thidua."))


def _public(path: str) -> list[str]:
    """Return a module's ``__all__``, or else the public names it defines, exports with ``as`` or, for a package, imports from its submodules."""
    module = import_module(path)
    exported = getattr(module, "__all__", None)
    if exported is not None:
        return list(exported)
    assigned = set(_assigned(module))
    is_package = hasattr(module, "__path__")
    return [
        name
        for name, value in vars(module).items()
        if not name.startswith("_")
        and (name in assigned or _is_defined_in(value, path, is_package))
    ]


def _is_defined_in(value: Any, path: str, is_package: bool) -> bool:
    home = getattr(value, "__module__", None) or ""
    return home == path or (is_package and home.startswith(f"{path}."))


def _assigned(module: ModuleType) -> Iterator[str]:
    for node in ast.parse(Path(str(module.__file__)).read_text(encoding="utf-8")).body:
        targets = node.targets if isinstance(node, ast.Assign) else [getattr(node, "target", None)]
        yield from (one.id for one in targets if isinstance(one, ast.Name))
        if isinstance(node, ast.ImportFrom):
            yield from (one.name for one in node.names if one.asname == one.name)


def _describe(value: Any, members: Iterable[str] | None) -> Json:
    if not callable(value):
        return {}
    description: Json = {"call": _signature(value)}
    if inspect.isclass(value):
        wanted = _members(value) if members is None else members
        description["members"] = {
            name: _member(value, name) for name in wanted if _has(value, name)
        }
    return description


def _members(kind: type) -> set[str]:
    """Return the public members of *kind* that are defined by ``thidua`` classes."""
    ours = [one for one in kind.__mro__ if one.__module__.startswith("thidua")]
    return {
        name for one in ours for name in vars(one) if not name.startswith(("_", "model_"))
    } | _fields(kind)


def _fields(kind: type) -> set[str]:
    if issubclass(kind, BaseModel):
        return set(kind.model_fields)
    if dataclasses.is_dataclass(kind):
        return {one.name for one in dataclasses.fields(kind) if not one.name.startswith("_")}
    return set()


def _has(kind: type, name: str) -> bool:
    return hasattr(kind, name) or name in _fields(kind)


def _member(kind: type, name: str) -> str:
    value = getattr(kind, name, None)
    if isinstance(value, Enum):
        return f"= {value.value!r}"
    return _signature(value) if inspect.isroutine(value) else ATTRIBUTE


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
    except (TypeError, ValueError):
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
