"""Aliases for the attributes that a class had under other names in earlier releases."""

from __future__ import annotations

from dataclasses import is_dataclass
from operator import attrgetter
from typing import TYPE_CHECKING, Any, TypeVar

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

T = TypeVar("T")


def former_attributes(**current_names: str) -> Callable[[type[T]], type[T]]:
    """
    Return a class decorator that keeps renamed attributes working, given as ``former="current"``.

    A dataclass also accepts the former names in its constructor, and so in ``dataclasses.replace``. Type
    checkers do not run decorators, so the class declares the former names under ``if TYPE_CHECKING``.
    """

    def decorate(cls: type[T]) -> type[T]:
        for former, current in current_names.items():
            setattr(cls, former, _alias_of(current))
        if is_dataclass(cls):
            _accept_former_keywords(cls, current_names)
        return cls

    return decorate


def _alias_of(current: str) -> property:
    return property(attrgetter(current), lambda self, value: setattr(self, current, value))


def _accept_former_keywords(cls: Any, current_names: Mapping[str, str]) -> None:
    generated = cls.__init__

    def initialise(self: object, *args: object, **kwargs: object) -> None:
        # replace() passes every field under its current name, so the caller's former name must win.
        for former, current in current_names.items():
            if former in kwargs:
                kwargs[current] = kwargs.pop(former)
        generated(self, *args, **kwargs)

    cls.__init__ = initialise
