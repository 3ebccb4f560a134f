"""The classes that describe whether and how a mistaken event can be corrected or withdrawn."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from thidua.contracts.base import EventData, Role


class Bilingual(NamedTuple):
    """A text in Vietnamese and English."""

    vi: str
    en: str


@dataclass(frozen=True, slots=True, kw_only=True)
class Remedy:
    """The rules for correcting or withdrawing a mistaken event of one type, which the service for that type enforces."""

    key: tuple[str, ...] = ()
    """The fields that identify one item of this type within its subject. A correction cannot change them."""
    correctable: bool = False
    """Whether a publisher of this type may publish the item again with the envelope attribute ``correction``."""
    withdrawn_by: tuple[Role, ...] = ()
    """The roles that may withdraw the item. A member or key owner withdraws only its own."""
    superseded_by: tuple[type[EventData], ...] = ()
    """Ordinary events that put the mistake right, such as ``award-revoked``, or a later one of the same type."""
    until: Bilingual
    """The condition under which the remedy is still available."""
    effect: Bilingual
    """The consequence for results that depend on the item."""


@dataclass(frozen=True, slots=True)
class NoRemedy:
    """The reason why an event type can be neither corrected nor withdrawn."""

    reason: Bilingual
