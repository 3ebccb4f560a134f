"""The parts of a unit's total that nobody entered as its points, without which a table of those would not add up."""

from decimal import Decimal
from typing import Literal, NamedTuple

lazy from services.reporting.read_models.scoring.ranking import RankedUnit
lazy from services.reporting.read_models.voting.conclusion import Wording
lazy from thidua.contracts.rulebook import ScoringTableV4

Column = Literal["base", "bonus", "minus", "total"]
Reason = Literal["scaling", "cap", "change", "deduction", "floor"]


class Line(NamedTuple):
    """A unit's figures: those that count, or the sums of those that a table lists."""

    base: Decimal
    bonus: Decimal
    minus: Decimal


class TotalPart(NamedTuple):
    """An amount that is added to one column of a line. The column ``minus`` is then subtracted."""

    column: Column
    reason: Reason
    points: Decimal


def unlisted_parts(
    counted: Line,
    listed: Line,
    bonus_cap: Decimal | None,
    *,
    deducted: Decimal = Decimal(0),
) -> list[TotalPart]:
    """
    Return what leads from the *listed* sums to the *counted* figures and their total.

    *deducted* is what the authority has deducted, unless the listed minus points include it.
    """
    bonus = counted.bonus - listed.bonus
    bonus_reason: Reason = "change"
    if bonus < 0 and counted.bonus == bonus_cap:
        bonus_reason = "cap"
    parts = (
        TotalPart("base", "scaling", counted.base - listed.base),
        TotalPart("bonus", bonus_reason, bonus),
        TotalPart("minus", "deduction", deducted),
        TotalPart("minus", "change", counted.minus - listed.minus - deducted),
        TotalPart("total", "floor", max(Decimal(0), counted.minus - counted.base - counted.bonus)),
    )
    return [part for part in parts if part.points]


def parts_beside_reasons(line: RankedUnit, table: ScoringTableV4 | None) -> list[TotalPart]:
    """Return what a ranked unit's bonus, minus points and total have besides those among its ``reasons``."""

    def listed(*kinds: str) -> Decimal:
        points = (Decimal(one["points"]) for one in line.reasons if one["kind"] in kinds)
        return sum(points, Decimal(0))

    counted = Line(Decimal(line.base), Decimal(line.bonus), Decimal(line.minus))
    given = Line(counted.base, listed("bonus"), listed("minus", "deduction"))
    if table is None:
        return unlisted_parts(counted, given, None)
    return unlisted_parts(counted, given, table.bonus_cap)


def name_part(reason: Reason, bonus_cap: str, wording: Wording) -> str:
    """Return the name of a part. *bonus_cap* is the formatted limit of the bonus."""
    return wording.t(
        *{
            "scaling": (
                "Quy đổi về thang điểm chung, vì có tiêu chí không áp dụng",
                "Scaled to the full table, because some criteria do not apply",
            ),
            "cap": (
                f"Phần vượt mức tối đa {bonus_cap} điểm",
                f"Above the limit of {bonus_cap} points",
            ),
            "change": (
                "Chênh lệch do giải quyết kiến nghị hoặc đính chính",
                "Changed by an answer to a protest, or by a correction",
            ),
            "deduction": ("Điểm trừ của cơ quan chủ trì", "Deduction by the authority"),
            "floor": ("Bù để tổng điểm không dưới 0", "Added so that the total is not below 0"),
        }[reason]
    )
