"""The routes of ballots and their counting."""

from pathlib import Path
from typing import Annotated, Any, Final

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.bars import BarValue, build_chart_bars
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.leadership import leadership_context
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import CYCLE_API, CYCLE_PAGE, Feature, Site
from services.portal.features.voting.counting_minutes import (
    CountingMinutes,
    build_counting_minutes,
    is_list_ballot,
)
from services.portal.features.voting.vote_checks import check_blank_votes
from services.reporting.engine.outdated_marks import OutdatedResult
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.conference.attendance import changes_during_ballot
from services.reporting.read_models.conference.conferences import list_conferences
from services.reporting.read_models.filed_papers import outdated_results_and_papers
from services.reporting.read_models.secret_ballots.secret_queries import upcoming_elections
from services.reporting.read_models.secret_ballots.tracker_search import (
    MIN_PREFIX_LENGTH,
    find_tracker,
    parse_tracker_prefix,
)
from services.reporting.read_models.voting.ballot_queries import (
    Ballot,
    BallotDetails,
    ballot_details,
    list_ballots,
    list_nominations,
)
from services.reporting.read_models.voting.slips import count_slips

_MAX_QUERY_LENGTH: Final = 200


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(f"{CYCLE_API}/ballots", summary="Bỏ phiếu / ballots")
    def ballots(cycle: given.Cycle) -> Answer[list[Ballot]]:
        """List the ballots, with the numbers of ballot papers, the votes, the threshold and the outcome."""
        return site.query_cycle(cycle, lambda read: list_ballots(read, cycle))

    @routes.get(f"{CYCLE_API}/ballots/{{ballot}}", summary="Một cuộc bỏ phiếu / one ballot")
    def ballot_of(cycle: given.Cycle, ballot: given.Slug) -> Answer[BallotDetails]:
        """Return a ballot with every count by the counting board and, once it is closed, its roll-call votes."""
        return site.query_cycle(
            cycle, lambda read: require_found(ballot_details(read, cycle, ballot), ballot)
        )

    @routes.get(f"{CYCLE_API}/outdated", summary="Kết quả cần xem lại / outdated results")
    def outdated(cycle: given.Cycle) -> Answer[list[OutdatedResult]]:
        """List the results that are based on a superseded ranking or on an annulled ballot."""
        return site.query_cycle(cycle, lambda read: outdated_results_and_papers(read, cycle))

    @routes.get(
        f"{CYCLE_API}/ballots/{{ballot}}/minutes",
        summary="Biên bản kiểm phiếu, bản nháp / counting minutes, a draft",
    )
    def minutes(cycle: given.Cycle, ballot: given.Slug) -> Answer[CountingMinutes]:
        """Return the draft minutes: times, counters, quorum, figures, results and, for a secret ballot, its ballot box."""
        return site.query_cycle(
            cycle,
            lambda read: require_found(
                build_counting_minutes(read, site.boxes, cycle, ballot), ballot
            ),
        )

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get(f"{CYCLE_PAGE}/bo-phieu")
    def ballots_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            ballots = list_ballots(read, cycle)
            return {
                "now": site.now(read),
                "ballots": ballots,
                "slips": {one.ballot: count_slips(read, cycle, one) for one in ballots},
                "conferences": list_conferences(read, cycle),
                **leadership_context(read, cycle),
                "nominations": list_nominations(read, cycle),
                "ahead": upcoming_elections(read, cycle),
            }

        return site.render_cycle_page(
            "ballots.html",
            language,
            cycle,
            "/bo-phieu",
            "/ballots",
            query_page_data,
            shows_results=True,
        )

    @routes.get(f"{CYCLE_PAGE}/bo-phieu/{{ballot}}")
    def ballot_page(
        cycle: given.Cycle,
        ballot: given.Slug,
        ma: Annotated[str, Query(max_length=_MAX_QUERY_LENGTH)] = "",
    ) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            full = require_found(ballot_details(read, cycle, ballot), ballot)
            prefix = parse_tracker_prefix(ma)
            search = find_tracker(read, cycle, ballot, prefix) if prefix else None
            item = full.ballot
            votes = {code: item.marks.get(code, {}).get("yes", 0) for code in item.nominees}
            needed = None if item.needed is None or item.tie_round else str(item.needed)
            drawn = build_chart_bars(
                BarValue(code, str(given), needed, item.nominee_outcome(code) == "passed")
                for code, given in votes.items()
            )
            changes = changes_during_ballot(read, cycle, ballot)
            context = {
                "now": site.now(read),
                "full": full,
                "drawn": drawn,
                "attendance_changes": changes,
                "slips": count_slips(read, cycle, item),
                "is_list": is_list_ballot(read, full, cycle),
            }
            return {**context, "typed": ma, "search": search, "shortest": MIN_PREFIX_LENGTH}

        return site.render_cycle_page(
            "ballot.html",
            language,
            cycle,
            f"/bo-phieu/{ballot}",
            f"/ballots/{ballot}",
            query_page_data,
            shows_results=True,
        )

    return routes


FEATURE: Final = Feature(
    Path(__file__).parent, api=[_api], pages=[_pages], checks=[check_blank_votes]
)
