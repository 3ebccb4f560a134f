"""Entries that could not be projected: where they stand and why; the others went on."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from services.reporting.columns import position, read_model, text
from services.reporting.projection import Projection

if TYPE_CHECKING:
    from collections.abc import Mapping

    from services.reporting.reading import Reading
    from services.reporting.rows import Rows

parked = read_model(
    "parked",
    "Mục không đọc được vào số liệu",
    "Entries that could not be read into figures",
    position(key=True),
    text("reason"),
)

PARKED = Projection("parked", "Mục để riêng", "Parked entries", 1, parked)
"""Its rows are written by whoever projects."""


def park(rows: Rows, left_out: Mapping[int, str]) -> None:
    """Notes the positions that are *left_out* of a batch, with their reasons."""
    for at, reason in left_out.items():
        rows.put(parked, position=at, reason=reason)


@dataclass(frozen=True, slots=True)
class Parked:
    """An entry left out of the read models."""

    position: int
    reason: str


def parked_entries(read: Reading) -> list[Parked]:
    """All parked entries in order."""
    return [Parked(row["position"], row["reason"]) for row in read.rows(parked)]
