"""The deadlines from which a ranking's new members are exempt."""

from services.reporting.read_models.scoring.ranking_reasons import original_exemptions
from services.reporting.read_models.scoring.score_queries import read_exemptions
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.reporting.read_models.scoring.ranking import Ranking
lazy from thidua_server.rules.points import Exemption


def exemptions_of_ranking(read: ReadSnapshot, ranking: Ranking | None) -> list[Exemption]:
    """Return the exemptions in a ranking's rows, with later corrections only while the ranking still holds."""
    if ranking is None:
        return []
    if ranking.outdated:
        exemptions = original_exemptions(read, ranking.cycle, ranking.version)
    else:
        exemptions = read_exemptions(read, ranking.cycle)
    return [one for row in ranking.rows for one in exemptions if one.unit == row.unit]
