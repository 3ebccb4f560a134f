"""Lookup of commands by import path, kept for programs written against 0.2.0."""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from pathlib import Path


def outline(place: str) -> Any:
    """Return the command or group at ``module:name``."""
    module, _, name = place.partition(":")
    return getattr(LazyModule.of(module), name)


class LazyModule:
    """A proxy that imports *module* when one of its attributes is first read. *source* is ignored."""

    def __init__(self, module: str, source: Path | None = None) -> None:
        del source
        self._module = module

    @staticmethod
    def of(module: str) -> LazyModule:
        """Return a proxy for the module with this name."""
        return LazyModule(module)

    def __getattr__(self, name: str) -> Any:
        return getattr(import_module(self._module), name)
