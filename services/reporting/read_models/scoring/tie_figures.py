"""The figures by which a tie-break rule put one unit above another with the same total."""

from datetime import date
from decimal import Decimal
from typing import NamedTuple

from services.reporting.read_models.scoring.ranking import RankedUnit, Ranking, rulebook_of_ranking
from services.reporting.read_models.scoring.score_queries import read_reporting, read_unit_scores
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.contracts.rulebook import TieRule


class TieFigures(NamedTuple):
    """The two units' points or days, by unit. *part* is the name of the group or criterion that was compared."""

    by_unit: dict[str, Decimal | date]
    part: str = ""


def read_tie_figures(
    read: ReadSnapshot, ranking: Ranking, upper: RankedUnit, lower: RankedUnit
) -> TieFigures | None:
    """Return what separated two adjacent rows, or ``None`` if the rule has no figures or they are not known any more."""
    book = rulebook_of_ranking(read, ranking)
    if book is None:
        return None
    names = {line.code: line.name_vi for line in book.rules.scoring.criteria}
    # A rulebook may compare several groups in turn, and a ranking names only the kind of rule.
    for rule in (rule for rule in book.rules.ties if rule.by == lower.tie):
        first, second = (_figure(read, ranking, rule, line) for line in (upper, lower))
        if first is None or second is None:
            return None
        if first != second:
            return TieFigures(
                {upper.unit: first, lower.unit: second}, names.get(rule.group or "", "")
            )
    return None


def _figure(
    read: ReadSnapshot, ranking: Ranking, rule: TieRule, line: RankedUnit
) -> Decimal | date | None:
    ranked = {
        "base": line.base,
        "bonus": line.bonus,
        "minus": line.minus,
        "group": line.groups.get(rule.group or "", "0"),
    }
    kind: str = rule.by
    if kind in ranked:
        return Decimal(ranked[kind])
    # A ranking keeps no other figures, and the present ones hold only for a current ranking.
    if ranking.outdated:
        return None
    if kind == "criterion":
        scores = read_unit_scores(read, ranking.cycle, line.unit).criteria
        return Decimal(next((one.points or 0 for one in scores if one.criterion == rule.group), 0))
    if kind == "report-date":
        return read_reporting(read, ranking.cycle, line.unit).counted_day("yearly")
    return None
