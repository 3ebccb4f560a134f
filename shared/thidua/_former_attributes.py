"""Aliases for the attributes and methods that a class had under other names in earlier releases."""

from __future__ import annotations

import inspect
from dataclasses import is_dataclass
from functools import cache
from operator import attrgetter
from typing import TYPE_CHECKING, Any, TypeVar

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

T = TypeVar("T")


def former_attributes(**current_names: str) -> Callable[[type[T]], type[T]]:
    """
    Return a class decorator that keeps renamed attributes and methods working, given as ``former="current"``.

    A subclass can override either name. A dataclass and its subclasses also accept the former names in their
    constructors, and so in ``dataclasses.replace``. Type checkers do not run decorators, so the class declares
    the former names under ``if TYPE_CHECKING``.
    """

    def decorate(cls: type[T]) -> type[T]:
        methods: dict[str, str] = {}
        attributes: dict[str, str] = {}
        for former, current in current_names.items():
            member = vars(cls).get(current)
            if inspect.isfunction(member) and current not in inspect.get_annotations(cls):
                # An alias that looked up the current name would make an override's super() call itself.
                setattr(cls, former, member)
                methods[former] = current
            else:
                setattr(cls, former, _alias_of(current))
                attributes[former] = current
        _follow_overrides(cls, methods, attributes)
        if attributes and is_dataclass(cls):
            _accept_former_keywords(cls, attributes)
        return cls

    return decorate


def _alias_of(current: str) -> property:
    return property(attrgetter(current), lambda self, value: setattr(self, current, value))


def _follow_overrides(base: Any, methods: Mapping[str, str], attributes: Mapping[str, str]) -> None:
    def prepare_subclass(subclass: Any, /, **options: object) -> None:
        super(base, subclass).__init_subclass__(**options)
        for former, current in methods.items():
            _share_override(subclass, former, current)
        for former, current in attributes.items():
            _rename_declaration(subclass, former, current)

    base.__init_subclass__ = classmethod(prepare_subclass)


def _share_override(subclass: type, former: str, current: str) -> None:
    """Give both names to the nearest override of either, which may be that of a mixin."""
    nearest = next(vars(cls) for cls in subclass.__mro__ if vars(cls).keys() & {former, current})
    if current not in nearest:
        setattr(subclass, current, nearest[former])
    elif former not in nearest:
        setattr(subclass, former, nearest[current])


def _rename_declaration(subclass: type, former: str, current: str) -> None:
    """Move a redeclared field or a property to the name that the library reads."""
    if former in vars(subclass):
        setattr(subclass, current, vars(subclass)[former])
        delattr(subclass, former)
    if former in subclass.__annotations__:
        subclass.__annotations__[current] = subclass.__annotations__.pop(former)


def _accept_former_keywords(base: Any, current_names: Mapping[str, str]) -> None:
    # @dataclass writes a subclass's __init__ after __init_subclass__ has run, so this waits for an instance.
    @cache
    def prepare(cls: type) -> None:
        for ancestor in cls.__mro__:
            if issubclass(ancestor, base) and "__init__" in vars(ancestor):
                _translate_keywords(ancestor, current_names)

    def create(cls: type, /, *_args: object, **_kwargs: object) -> object:
        prepare(cls)
        return object.__new__(cls)

    base.__new__ = staticmethod(create)
    prepare(base)


def _translate_keywords(cls: Any, current_names: Mapping[str, str]) -> None:
    original = cls.__init__
    parameters = inspect.signature(original).parameters
    renamed = {former: name for former, name in current_names.items() if name in parameters}
    if not renamed:
        return

    def initialise(self: object, *args: object, **kwargs: object) -> None:
        # replace() passes every field under its current name, so the caller's former name must win.
        for former, current in renamed.items():
            if former in kwargs:
                kwargs[current] = kwargs.pop(former)
        original(self, *args, **kwargs)

    cls.__init__ = initialise
