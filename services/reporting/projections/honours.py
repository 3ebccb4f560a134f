"""The read model of the offices' decisions on yearly titles for their staff and divisions. It has counts, and no names."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from services.reporting.columns import (
    code_column,
    date_column,
    define_table,
    integer_column,
    json_column,
    position_column,
    text_column,
)
from services.reporting.projection import Projection
from thidua.contracts import units as u

if TYPE_CHECKING:
    from services.reporting.snapshot import ReadSnapshot

honour_decisions = define_table(
    "honour_decisions",
    "Quyết định khen thưởng cá nhân, tập thể thuộc cơ quan",
    "Decisions on the titles of an office's staff and divisions",
    code_column("unit", "đơn vị, hoặc chính cơ quan chủ trì", "the unit, or the authority itself", key=True),
    integer_column("year", key=True),
    code_column("authority", index=True),
    text_column("name_vi", "tên cơ quan ghi trong quyết định", "the office's name in the decision"),
    text_column("decision", "số quyết định", "number of the decision"),
    date_column("decided_on"),
    json_column("counts", "số lượng theo danh hiệu và đối tượng", "counts by title and kind of recipient"),
    integer_column("reward", "tổng tiền thưởng, đồng", "total reward in đồng"),
    position_column(),
)  # fmt: skip

HONOURS = Projection("honours", "Khen thưởng cá nhân, tập thể", "Staff titles", 1, honour_decisions)
HONOURS.mirror(u.HonoursDecided, honour_decisions)


class HonourDecision(NamedTuple):
    """An office's decision for one year. ``unit`` is the authority's code if the decision is its own."""

    unit: str
    year: int
    name_vi: str
    decision: str
    decided_on: str
    reward: int
    position: int
    counts: tuple[u.HonourCount, ...]


def honour_decisions_of(read: ReadSnapshot, **where: str | int) -> list[HonourDecision]:
    """Return the decisions in force, selected by ``authority``, ``unit`` or ``year``."""
    return [
        HonourDecision(
            **{name: row[name] for name in HonourDecision._fields[:-1]},
            counts=tuple(map(u.HonourCount.model_validate, row["counts"])),
        )
        for row in read.rows(honour_decisions, **where)
    ]
