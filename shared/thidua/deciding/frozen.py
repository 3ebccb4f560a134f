"""A faster version of ``dataclasses.replace`` (about five times) for frozen dataclasses that are updated often."""

from collections.abc import Callable, Mapping
from dataclasses import MISSING, fields
from functools import cache
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    # The type checker validates field names only for the standard function.
    from dataclasses import replace
else:

    def replace(state: Any, /, **changes: Any) -> Any:
        """
        Return a copy of a frozen dataclass with *changes* applied to its fields.

        The class must have no ``slots`` and no ``__post_init__``, because fields are copied without calling
        ``__init__``. Only the type checker verifies the field names. Fields with ``init=False`` are reset.
        """
        cls = type(state)
        values = state.__dict__ | changes
        for name, factory in _default_factories_of_non_init_fields(cls):
            values[name] = factory()
        new = object.__new__(cls)
        object.__setattr__(new, "__dict__", values)
        return new


@cache
def _default_factories_of_non_init_fields(cls: type) -> tuple[tuple[str, Callable[[], Any]], ...]:
    """Return the name and default factory of each ``init=False`` field of *cls*."""
    return tuple(
        (field.name, field.default_factory)
        for field in fields(cls)
        if not field.init and field.default_factory is not MISSING
    )


def omit[K, V](mapping: Mapping[K, V], key: K) -> dict[K, V]:
    """Return a copy of *mapping* without *key*."""
    return {other: value for other, value in mapping.items() if other != key}


__all__ = ["omit", "replace"]
