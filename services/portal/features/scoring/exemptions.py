"""What rankings and reviews say about the deadlines from which new members are exempt."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.reporting.projections.scoring.ranking_reasons import original_exemptions
from services.reporting.projections.scoring.score_queries import read_exemptions
from services.units import queries as units
from thidua.deciding._exemption_text import describe_exemption

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.core.ledger.ledger import Ledger
    from services.portal.core.rendering.formatting import Formatter
    from services.reporting.projections.scoring.ranking import Ranking
    from services.reporting.snapshot import ReadSnapshot
    from thidua.deciding._points import Exemption


def exemptions_of_ranking(read: ReadSnapshot, ranking: Ranking | None) -> list[Exemption]:
    """Return the exemptions in a ranking's rows, with later corrections only while the ranking still holds."""
    if ranking is None:
        return []
    if ranking.outdated:
        exemptions = original_exemptions(read, ranking.cycle, ranking.version)
    else:
        exemptions = read_exemptions(read, ranking.cycle)
    return [one for row in ranking.rows for one in exemptions if one.unit == row.unit]


def exemption_sentence(formatter: Formatter, exemption: Exemption) -> str:
    return formatter.t(*describe_exemption(exemption, formatter.name(exemption.unit))) + "."


def exemption_warnings(
    formatter: Formatter, before: Ledger, after: Ledger, subject: str
) -> Iterator[str]:
    """Yield a warning for each exemption that events on *subject*, a year or a registry, grant or end."""
    for cycle in units.years_affected(before.units, after.units, subject):
        old = {(one.unit, one.report): one for one in units.exemptions(before.units, cycle)}
        new = {(one.unit, one.report): one for one in units.exemptions(after.units, cycle)}
        for key in sorted(new.keys() - old.keys()):
            yield exemption_sentence(formatter, new[key])
        ended = formatter.t("Sau khi ký sẽ không còn áp dụng", "This will no longer apply")
        for key in sorted(old.keys() - new.keys()):
            yield f"{ended}: {exemption_sentence(formatter, old[key])}"
