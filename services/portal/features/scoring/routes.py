"""The routes of scores and the ranking."""

from decimal import Decimal
from pathlib import Path
from typing import Any, Final

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import CYCLE_API, CYCLE_PAGE, Feature, Site, require_version
from services.portal.features.scoring.exemption_checks import check_exemptions, exemption_sentence
from services.portal.features.scoring.exemptions import exemptions_of_ranking
from services.portal.features.scoring.membership_checks import check_ranked_years
from services.portal.features.scoring.protest_checks import check_protests
from services.portal.features.scoring.ranking_chart import ranking_chart
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.classes import read_performance_classes
from services.reporting.read_models.log.timeline import recorded_facts
from services.reporting.read_models.nominations import list_eligibility_results
from services.reporting.read_models.recording.record_summary import record_summary
from services.reporting.read_models.registry.unit_queries import find_unit
from services.reporting.read_models.scoring.ranking import (
    Ranking,
    find_ranking,
    ranking_versions,
    rulebook_of_ranking,
)
from services.reporting.read_models.scoring.score_queries import (
    Scores,
    has_agreed_scores,
    read_unit_scores,
    score_positions,
)
from services.reporting.read_models.scoring.self_scores import read_self_scores
from services.reporting.read_models.scoring.total_parts import parts_beside_reasons
from services.reporting.read_models.voting.eligibility_at_vote import eligibility_at_the_vote
from thidua.contracts import wire_names
from thidua.contracts.base import next_year
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import RankingConsolidatedV3


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/ranking", summary="Xếp hạng / the ranking")
    def ranking_of(cycle: given.Cycle, version: given.Version = None) -> Answer[Ranking | None]:
        """Return each unit's points, adjustments, total and rank with reasons, or null if there is no ranking yet."""
        return site.query_cycle(
            cycle, lambda read: require_version(find_ranking(read, cycle, version), version)
        )

    @routes.get(f"{CYCLE_API}/scores/{{code}}", summary="Điểm của một đơn vị / a unit's scores")
    def scores_of(cycle: given.Cycle, code: given.Code) -> Answer[Scores]:
        """Return a unit's self-assessed and current points per criterion, with the reasons for changes."""

        def query_scores(read: ReadSnapshot) -> Scores:
            require_found(find_unit(read, code), code)
            return read_unit_scores(read, cycle, code)

        return site.query_cycle(cycle, query_scores)

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get(f"{CYCLE_PAGE}/xep-hang")
    def ranking_page(cycle: given.Cycle, version: given.Version = None) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            found_ranking = find_ranking(read, cycle, version)
            if version is not None:
                require_found(found_ranking, version)
            versions = ranking_versions(read, cycle)
            rules = rulebook_of_ranking(read, found_ranking) if found_ranking else None
            previous = find_ranking(read, next_year(cycle, parse_subject(cycle).year - 1))
            lines = found_ranking.rows if found_ranking else []
            claimed = {unit: one.bonus for unit, one in read_self_scores(read, cycle).items()}
            # The chart compares these with the totals, which include the bonus.
            own = {
                line.unit: str(Decimal(line.self_score) + claimed.get(line.unit, 0))
                for line in lines
                if line.has_self_score
            }
            return {
                "ranking": found_ranking,
                "old_ranks": {line.unit: line.rank for line in previous.rows} if previous else {},
                "parts_beside_reasons": parts_beside_reasons,
                "has_claimed_bonus": any(claimed.get(unit) for unit in own),
                "chart": ranking_chart(lines, own),
                "exemptions": exemptions_of_ranking(read, found_ranking),
                "exemption_sentence": exemption_sentence,
                "recording": record_summary(read, cycle, score_positions(read, cycle)),
                "versions": versions,
                "is_repeated": found_ranking and _was_consolidated_again(read, found_ranking),
                "is_agreed": has_agreed_scores(read, cycle),
                "table": rules.rules.scoring if rules else None,
                "replaced": found_ranking and find_ranking(read, cycle, found_ranking.version - 1),
                "classes": read_performance_classes(
                    read, cycle, versions[-1] if versions and version is None else version
                ),
                "at_the_vote": eligibility_at_the_vote(read, cycle),
                "eligibility": [
                    verdict
                    for verdict in list_eligibility_results(read, cycle)
                    if version in {None, verdict.ranking}
                ],
            }

        return site.render_cycle_page(
            "ranking.html",
            language,
            cycle,
            "/xep-hang",
            "/ranking",
            query_page_data,
            shows_results=True,
        )

    return routes


def _was_consolidated_again(read: ReadSnapshot, ranking: Ranking) -> bool:
    """Return whether scoring was closed again with the same result, so that *ranking* has the later date."""
    published = recorded_facts(read, ranking.cycle, wire_names(RankingConsolidatedV3))
    return [facts["version"] for facts in published.values()].count(ranking.version) > 1


FEATURE: Final = Feature(
    Path(__file__).parent,
    api=[_api],
    pages=[_pages],
    checks=[check_exemptions, check_protests, check_ranked_years],
)
