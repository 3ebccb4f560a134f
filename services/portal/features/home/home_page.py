"""The public home page: the story of each cluster's latest year, filtered by year and cluster."""

from typing import Annotated, Any, Final, NamedTuple

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse

from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.rendering.paging import PageNumber, paginate
from services.reporting.read_models.awards.award_queries import Award, read_awards
from services.reporting.read_models.officers.seats import Officers, read_officers
from services.reporting.read_models.pledge.pledge_queries import Pledge, find_pledge
from services.reporting.read_models.registry.cluster_order import sort_by_cluster
from services.reporting.read_models.registry.units import clusters
from services.reporting.read_models.scoring.ranking import Ranking, find_ranking
from services.reporting.read_models.voting.outdated import outdated_results
from services.reporting.read_models.year.board import read_progress_boards
from services.reporting.read_models.year.cycles import Cycle, cycles, find_cycle, milestones
from thidua.contracts.base import next_year
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.routing import Site
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from services.reporting.read_models.progress import Board

CLUSTERS_PER_PAGE: Final = 5

YearFilter = Annotated[str, Query(alias="nam", pattern=r"^([0-9]{4})?$")]
ClusterFilter = Annotated[str, Query(alias="cum", max_length=40)]


class CycleResults(NamedTuple):
    """What the home page shows of one cluster's year."""

    cycle: Cycle
    ranking: Ranking | None
    awards: list[Award]
    is_outdated: bool
    board: Board
    pledges: list[Pledge]
    """Those of this year and the next that are open or signed. A conference often signs the next one."""
    next_officers: Officers


def home_page(site: Site, language: str) -> APIRouter:
    """Return the route of the home page in ``vi`` or ``en``."""
    routes = APIRouter(route_class=PageRoute)

    @routes.get("/")
    def show_home(
        year: YearFilter = "", cluster: ClusterFilter = "", page: PageNumber = 1
    ) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            context = _home_context(read, int(year) if year else None, cluster, page)
            return site.renderer.render_page(
                "home.html", language, "/", read, source="/v1/cycles", **context
            )

    return routes


def _home_context(read: ReadSnapshot, year: int | None, cluster: str, page: int) -> dict[str, Any]:
    """Select one page of a year's cycles, newest results first. The default is the latest year that has results."""
    paths = map("/".join, read.values(clusters, "authority", "cluster"))
    places = {path: place for place, path in enumerate(sort_by_cluster(read, paths))}
    years = {cycle: int(number) for cycle, number in read.values(cycles, "cycle", "year")}
    results = read.values(milestones, "last_at", "cycle", milestone={"ranking", "award"})
    latest_result = {cycle: position for position, cycle in sorted(results)}
    matching = [
        cycle for cycle in years if not cluster or parse_subject(cycle).cluster_path == cluster
    ]
    if year is None:
        with_results = [cycle for cycle in matching if cycle in latest_result]
        year = max((years[cycle] for cycle in with_results or matching), default=None)
    selected = sorted(
        (cycle for cycle in matching if years[cycle] == year),
        key=lambda cycle: (
            -latest_result.get(cycle, 0),
            places.get(parse_subject(cycle).cluster_path, 0),
        ),
    )
    shown = paginate(selected, page, CLUSTERS_PER_PAGE)
    found = (find_cycle(read, cycle) for cycle in shown.items)
    boards = read_progress_boards(read, shown.items)
    return {
        "clusters": list(places),
        "years": sorted(set(years.values()), reverse=True),
        "chosen_year": year,
        "chosen_cluster": cluster,
        "page": shown,
        "summaries": [
            _read_cycle_results(read, cycle, board)
            for cycle, board in zip(found, boards, strict=True)
            if cycle is not None
        ],
    }


def _read_cycle_results(read: ReadSnapshot, cycle: Cycle, board: Board) -> CycleResults:
    following = next_year(cycle.cycle, cycle.year + 1)
    pledges = (find_pledge(read, key) for key in (cycle.cycle, following))
    return CycleResults(
        cycle,
        find_ranking(read, cycle.cycle),
        read_awards(read, cycle.cycle).with_approved,
        bool(outdated_results(read, cycle.cycle)),
        board,
        [pledge for pledge in pledges if pledge is not None and pledge.opened],
        read_officers(read, following),
    )
