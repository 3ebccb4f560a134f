"""Figures as bars beside their table: drawn from zero, on one scale, with a mark where something was asked for."""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from collections.abc import Iterable


class Figure(NamedTuple):
    """What a unit has, what it is held against, and whether it is among those who passed."""

    unit: str
    value: str
    against: str | None
    passed: bool


class Bar(NamedTuple):
    """A figure as it is drawn; lengths are hundredths of the widest."""

    unit: str
    value: str
    length: str
    mark: str | None
    passed: bool


def bars(figures: Iterable[Figure]) -> list[Bar]:
    """The bars of some figures; none where one is below zero or all are zero, which no length can show."""
    listed = list(figures)
    held = [Decimal(one.value) for one in listed]
    held += [Decimal(one.against) for one in listed if one.against is not None]
    widest = max(held, default=Decimal(0))
    if widest <= 0 or min(held) < 0:
        return []

    def drawn(value: str) -> str:
        return f"{Decimal(value) * 100 / widest:.1f}"

    return [
        Bar(one.unit, one.value, drawn(one.value), one.against and drawn(one.against), one.passed)
        for one in listed
    ]
