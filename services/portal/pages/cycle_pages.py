"""The pages of a cycle: progress board, ranking, unit scores, pledge, ballots, awards and dossiers."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated, Final

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse

from services.portal.documents.dossier import missing_documents
from services.portal.pages.bars import Figure, bars
from services.portal.pages.ranking_chart import ranking_chart
from services.portal.rendering import parameters as given
from services.portal.rendering.errors import require_found
from services.portal.rendering.page_route import PageRoute
from services.reporting.progress import STEPS
from services.reporting.projections.awards import awards_of
from services.reporting.projections.ballot_queries import (
    ballot_details,
    ballots_of,
    nominations_of,
)
from services.reporting.projections.board import board, reached_milestones
from services.reporting.projections.classes import classes_of
from services.reporting.projections.commendations import commendations_of
from services.reporting.projections.conferences import conferences_of
from services.reporting.projections.cycles import cycle_of, milestones_of
from services.reporting.projections.dossiers import dossiers_of
from services.reporting.projections.eligibility import eligibility
from services.reporting.projections.examples import examples_of, filter_examples
from services.reporting.projections.file_signatures import signature_findings_of
from services.reporting.projections.inspections import inspections_of
from services.reporting.projections.leadership import acting_officers
from services.reporting.projections.officers import officers_of
from services.reporting.projections.outdated import outdated_results
from services.reporting.projections.period_reports import period_reports_of
from services.reporting.projections.pledge_queries import movement_launch, pledge
from services.reporting.projections.ranking import ranking, ranking_versions
from services.reporting.projections.record_summary import record_summary
from services.reporting.projections.records import records_of
from services.reporting.projections.rules import conferring_bodies, rulebook
from services.reporting.projections.score_queries import evidence_of, reports_of, scores
from services.reporting.projections.secret_queries import upcoming_elections
from services.reporting.projections.timeline import timeline_entries, timeline_entries_at
from services.reporting.projections.tracker_search import (
    MIN_PREFIX_LENGTH,
    find_tracker,
    parse_tracker_prefix,
)
from services.reporting.projections.unit_queries import unit as unit_of
from services.reporting.snapshot import ReadSnapshot
from services.reporting.stages import cycle_stages

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable
    from typing import Any, TypeAlias

    from services.portal.history_cache import ReadModelProvider
    from services.portal.rendering.renderer import Renderer
    from services.reporting.projections.dossiers import Dossier

    Show: TypeAlias = Callable[
        [str, str, str, str, Callable[[ReadSnapshot], dict[str, Any]]], HTMLResponse
    ]

YEAR = "/nam/{authority}/{cluster}/{year}"
RECENT_EVENTS_SHOWN = 10
_MAX_QUERY_LENGTH: Final = 200
_RESULT_PAGES: Final = {"board.html", "ranking.html", "ballots.html", "ballot.html", "awards.html"}
"""The pages that list the outdated results above their content."""


def cycle_pages(moments: ReadModelProvider, renderer: Renderer, language: str) -> APIRouter:
    """Return the routes of the cycle pages in ``vi`` or ``en``."""
    routes = APIRouter(route_class=PageRoute)

    def render_cycle_page(
        template: str,
        cycle: str,
        suffix: str,
        source: str,
        load_context: Callable[[ReadSnapshot], dict[str, Any]],
    ) -> HTMLResponse:
        with moments.reading() as read:
            of_year = require_found(cycle_of(read, cycle), cycle)
            return renderer.page(
                template,
                language,
                f"/nam/{cycle}{suffix}",
                read,
                cycle=cycle,
                source=f"/v1/cycles/{cycle}{source}",
                of_year=of_year,
                recording=record_summary(read, cycle),
                outdated=outdated_results(read, cycle) if template in _RESULT_PAGES else [],
                **load_context(read),
            )

    @routes.get(f"{YEAR}/nhap-thay")
    def records_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            return {"entries": list(timeline_entries_at(read, records_of(read, cycle)).values())}

        return render_cycle_page(
            "record_list.html", cycle, "/nhap-thay", "/records", query_page_data
        )

    _add_scoring_pages(routes, render_cycle_page)
    _add_award_pages(routes, render_cycle_page)
    return routes


def _missing_documents(
    read: ReadSnapshot, cycle: str, dossiers: Iterable[Dossier]
) -> dict[str, list[str]]:
    """
    Return the documents missing from each unit's award dossier.

    For a dossier that the authority sent back, these are the documents that it asked for. For one that is not
    appraised yet, they are the absent items of the authority's checklist.
    """
    missing = {}
    for dossier in dossiers:
        if dossier.state == "returned":
            missing[dossier.unit] = list(dossier.missing)
        elif not dossier.appraised and (absent := missing_documents(read, cycle, dossier.unit)):
            missing[dossier.unit] = list(absent)
    return missing


def _add_scoring_pages(routes: APIRouter, render_cycle_page: Show) -> None:
    @routes.get(YEAR)
    def board_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            of_units, passed = board(read, cycle), milestones_of(read, cycle)
            year = cycle_of(read, cycle)
            return {
                "board": of_units,
                "steps": STEPS,
                "milestones": passed,
                "year_stages": cycle_stages(
                    of_units, reached_milestones(read, cycle), closed=bool(year and year.closed)
                ),
                "ballots": ballots_of(read, cycle),
                "awards": awards_of(read, cycle).rows,
                "officers": officers_of(read, cycle),
                "led": acting_officers(read, cycle),
                "launch": movement_launch(read, cycle),
                "latest": timeline_entries(read, subject=cycle, most=RECENT_EVENTS_SHOWN),
            }

        return render_cycle_page("board.html", cycle, "", "/board", query_page_data)

    @routes.get(f"{YEAR}/xep-hang")
    def ranking_page(cycle: given.Cycle, version: given.Version = None) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            found_ranking = ranking(read, cycle, version)
            if version is not None:
                require_found(found_ranking, version)
            versions = ranking_versions(read, cycle)
            rules = rulebook(read, cycle, found_ranking.rulebook) if found_ranking else None
            lines = found_ranking.rows if found_ranking else []
            return {
                "ranking": found_ranking,
                "chart": ranking_chart(lines),
                "versions": versions,
                "table": rules.rules.scoring if rules else None,
                "replaced": found_ranking and ranking(read, cycle, found_ranking.version - 1),
                "classes": classes_of(read, cycle, version),
                "eligibility": eligibility(read, cycle),
            }

        return render_cycle_page("ranking.html", cycle, "/xep-hang", "/ranking", query_page_data)

    @routes.get(f"{YEAR}/don-vi/{{code}}")
    def unit_page(cycle: given.Cycle, code: given.Code) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            require_found(unit_of(read, code), code)
            ranked = ranking(read, cycle)
            lines = ranked.rows if ranked else []
            rules = rulebook(read, cycle)
            criteria = rules.rules.scoring.criteria if rules else ()
            sent = (item for item in dossiers_of(read, cycle) if item.unit == code)
            classes = classes_of(read, cycle)
            return {
                "code": code,
                "missing": _missing_documents(read, cycle, sent).get(code),
                "line": next((line for line in lines if line.unit == code), None),
                "ranking": ranked,
                "classed": classes.of(code) if classes else None,
                "scores": scores(read, cycle, code),
                "criteria": {item.code: item for item in criteria},
                "table": rules.rules.scoring if rules else None,
                "reports": reports_of(read, cycle, code),
                "examples": [
                    item
                    for item in examples_of(read, cycle)
                    if code in (item.unit, *(each["unit"] for each in item.adopted))
                ],
                "periodic": period_reports_of(read, cycle, code),
                "evidence": evidence_of(read, cycle, code),
                "signatures": signature_findings_of(read, cycle),
                "row": next((r for r in board(read, cycle).rows if r.unit == code), None),
                "awards": [item for item in awards_of(read, cycle).rows if item.unit == code],
                "commendations": [
                    item for item in commendations_of(read, cycle) if item.unit == code
                ],
            }

        return render_cycle_page(
            "unit_year.html", cycle, f"/don-vi/{code}", f"/scores/{code}", query_page_data
        )

    @routes.get(f"{YEAR}/giao-uoc")
    def pledge_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            signed = pledge(read, cycle)
            targets = signed.targets if signed else []
            drawn = {
                item.target: bars(
                    Figure(r.unit, r.counted, item.value, r.met) for r in item.results
                )
                for item in targets
            }
            return {"pledge": signed, "drawn": drawn}

        return render_cycle_page("pledge.html", cycle, "/giao-uoc", "/pledge", query_page_data)

    @routes.get(f"{YEAR}/dien-hinh")
    def examples_page(
        cycle: given.Cycle, field: given.FilterText = None, place: given.FilterText = None
    ) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            every = examples_of(read, cycle)
            return {
                "examples": filter_examples(every, field, place),
                "fields": sorted({item.field for item in every}),
                "places": sorted({item.place for item in every}),
                "asked": {"field": field, "place": place},
            }

        return render_cycle_page("examples.html", cycle, "/dien-hinh", "/examples", query_page_data)

    @routes.get(f"{YEAR}/kiem-tra")
    def inspections_page(cycle: given.Cycle) -> HTMLResponse:
        return render_cycle_page(
            "inspections.html",
            cycle,
            "/kiem-tra",
            "/inspections",
            lambda read: {"inspections": inspections_of(read, cycle)},
        )


def _add_award_pages(routes: APIRouter, render_cycle_page: Show) -> None:
    @routes.get(f"{YEAR}/bo-phieu")
    def ballots_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            return {
                "ballots": ballots_of(read, cycle),
                "conferences": conferences_of(read, cycle),
                "led": acting_officers(read, cycle),
                "nominations": nominations_of(read, cycle),
                "ahead": upcoming_elections(read, cycle),
            }

        return render_cycle_page("ballots.html", cycle, "/bo-phieu", "/ballots", query_page_data)

    @routes.get(f"{YEAR}/bo-phieu/{{ballot}}")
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
            drawn = bars(
                Figure(code, str(given), needed, item.outcome_of(code) == "passed")
                for code, given in votes.items()
            )
            context = {"full": full, "drawn": drawn}
            return {**context, "typed": ma, "search": search, "shortest": MIN_PREFIX_LENGTH}

        return render_cycle_page(
            "ballot.html", cycle, f"/bo-phieu/{ballot}", f"/ballots/{ballot}", query_page_data
        )

    @routes.get(f"{YEAR}/khen-thuong")
    def awards_page(cycle: given.Cycle) -> HTMLResponse:
        return render_cycle_page(
            "awards.html",
            cycle,
            "/khen-thuong",
            "/awards",
            lambda read: {
                "awards": awards_of(read, cycle),
                "commendations": commendations_of(read, cycle),
                "conferred_by": conferring_bodies(read, cycle),
            },
        )

    @routes.get(f"{YEAR}/ho-so")
    def dossiers_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            sent = dossiers_of(read, cycle)
            proposed = {item.unit for item in awards_of(read, cycle).rows if item.proposal_position}
            return {
                "dossiers": sent,
                "missing": _missing_documents(read, cycle, sent),
                "owing": sorted(proposed - {item.unit for item in sent}),
                "signatures": signature_findings_of(read, cycle),
            }

        return render_cycle_page("dossiers.html", cycle, "/ho-so", "/dossiers", query_page_data)
