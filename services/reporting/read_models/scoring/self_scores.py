"""A unit's self-score with the bonus that it claims, as the grid, the Progress tab and the signed sheet show it."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from decimal import Decimal
from typing import NamedTuple

from services.reporting.read_models.rulebook.rules import find_rulebook
from services.reporting.read_models.scoring.scores import claims, sheets
from thidua_server.rules.points import sum_for_unit
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts.rulebook import ScoringTableV4


class SelfScore(NamedTuple):
    """``total`` is on the table's scale and includes ``bonus``. It is ``None`` until the unit has scored a criterion."""

    total: Decimal | None
    bonus: Decimal


def self_score(
    table: ScoringTableV4, unit: str, points: Mapping[str, Decimal], claimed: Iterable[Decimal]
) -> SelfScore:
    """Return the self-score for a unit's *points* by criterion and its *claimed* bonuses."""
    bonus = sum(claimed, Decimal(0))
    bonus = bonus if table.bonus_cap is None else min(bonus, table.bonus_cap)
    base = table.scale_to_table_total(unit, sum_for_unit(table, unit, points))
    return SelfScore(base + bonus if points else None, bonus)


def read_self_scores(read: ReadSnapshot, cycle: str) -> dict[str, SelfScore]:
    """Return the self-score of each unit that has submitted a sheet or claimed a bonus."""
    book = find_rulebook(read, cycle)
    if book is None:
        return {}
    points = {
        unit: {code: Decimal(mark["points"]) for code, mark in marks.items()}
        for unit, marks in read.values(sheets, "unit", "marks", cycle=cycle)
    }
    claimed = defaultdict(list)
    for unit, bonus in read.values(claims, "unit", "points", cycle=cycle):
        claimed[unit].append(Decimal(bonus))
    return {
        unit: self_score(book.rules.scoring, unit, points.get(unit, {}), claimed[unit])
        for unit in {*points, *claimed}
    }
