"""The pages of a cycle: progress board, ranking, unit scores, pledge, ballots, awards and dossiers."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated, Final

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse

from services.portal.documents.dossier import missing_documents
from services.portal.pages.bars import BarValue, build_chart_bars
from services.portal.pages.ranking_chart import ranking_chart
from services.portal.rendering import parameters as given
from services.portal.rendering.errors import require_found
from services.portal.rendering.page_route import PageRoute
from services.reporting.progress import STEPS
from services.reporting.projections.awards.awards import read_awards
from services.reporting.projections.classes import read_performance_classes
from services.reporting.projections.commendations import list_commendations
from services.reporting.projections.conference.conferences import list_conferences
from services.reporting.projections.dossiers import list_dossiers
from services.reporting.projections.evidence.file_signatures import read_signature_findings
from services.reporting.projections.inspections import list_inspections
from services.reporting.projections.log.timeline import (
    timeline_entries,
    timeline_entries_at_positions,
)
from services.reporting.projections.movement import (
    filter_good_practices,
    list_good_practice_examples,
)
from services.reporting.projections.nominations import list_eligibility_results
from services.reporting.projections.officers.leadership import acting_officers
from services.reporting.projections.officers.officers import read_officers
from services.reporting.projections.pledge.pledge_queries import find_campaign_launch, find_pledge
from services.reporting.projections.recording.record_summary import record_summary
from services.reporting.projections.recording.records import read_paper_records
from services.reporting.projections.registry.unit_queries import find_unit
from services.reporting.projections.reports.period_reports import list_period_reports
from services.reporting.projections.rulebook.requirements import required_documents
from services.reporting.projections.rulebook.rules import awarding_bodies_by_title, find_rulebook
from services.reporting.projections.scoring.ranking import find_ranking, ranking_versions
from services.reporting.projections.scoring.score_queries import (
    list_evidence_files,
    list_reports,
    read_unit_scores,
)
from services.reporting.projections.secret_ballots.secret_queries import upcoming_elections
from services.reporting.projections.secret_ballots.tracker_search import (
    MIN_PREFIX_LENGTH,
    find_tracker,
    parse_tracker_prefix,
)
from services.reporting.projections.voting.ballot_queries import (
    ballot_details,
    list_ballots,
    list_nominations,
)
from services.reporting.projections.voting.outdated import outdated_results
from services.reporting.projections.year.board import reached_milestones, read_progress_board
from services.reporting.projections.year.cycles import find_cycle, list_milestones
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


def cycle_pages(read_models: ReadModelProvider, renderer: Renderer, language: str) -> APIRouter:
    """Return the routes of the cycle pages in ``vi`` or ``en``."""
    routes = APIRouter(route_class=PageRoute)

    def render_cycle_page(
        template: str,
        cycle: str,
        suffix: str,
        source: str,
        load_context: Callable[[ReadSnapshot], dict[str, Any]],
    ) -> HTMLResponse:
        with read_models.open_snapshot() as read:
            of_year = require_found(find_cycle(read, cycle), cycle)
            return renderer.render_page(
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
            return {
                "entries": list(
                    timeline_entries_at_positions(read, read_paper_records(read, cycle)).values()
                )
            }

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
            of_units, passed = read_progress_board(read, cycle), list_milestones(read, cycle)
            year = find_cycle(read, cycle)
            return {
                "board": of_units,
                "steps": STEPS,
                "milestones": passed,
                "year_stages": cycle_stages(
                    of_units, reached_milestones(read, cycle), closed=bool(year and year.closed)
                ),
                "ballots": list_ballots(read, cycle),
                "awards": read_awards(read, cycle).rows,
                "officers": read_officers(read, cycle),
                "led": acting_officers(read, cycle),
                "launch": find_campaign_launch(read, cycle),
                "latest": timeline_entries(read, subject=cycle, most=RECENT_EVENTS_SHOWN),
            }

        return render_cycle_page("board.html", cycle, "", "/board", query_page_data)

    @routes.get(f"{YEAR}/xep-hang")
    def ranking_page(cycle: given.Cycle, version: given.Version = None) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            found_ranking = find_ranking(read, cycle, version)
            if version is not None:
                require_found(found_ranking, version)
            versions = ranking_versions(read, cycle)
            rules = find_rulebook(read, cycle, found_ranking.rulebook) if found_ranking else None
            lines = found_ranking.rows if found_ranking else []
            return {
                "ranking": found_ranking,
                "chart": ranking_chart(lines),
                "versions": versions,
                "table": rules.rules.scoring if rules else None,
                "replaced": found_ranking and find_ranking(read, cycle, found_ranking.version - 1),
                "classes": read_performance_classes(read, cycle, version),
                "eligibility": list_eligibility_results(read, cycle),
            }

        return render_cycle_page("ranking.html", cycle, "/xep-hang", "/ranking", query_page_data)

    @routes.get(f"{YEAR}/don-vi/{{code}}")
    def unit_page(cycle: given.Cycle, code: given.Code) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            require_found(find_unit(read, code), code)
            ranked = find_ranking(read, cycle)
            lines = ranked.rows if ranked else []
            rules = find_rulebook(read, cycle)
            criteria = rules.rules.scoring.criteria if rules else ()
            sent = (item for item in list_dossiers(read, cycle) if item.unit == code)
            classes = read_performance_classes(read, cycle)
            return {
                "code": code,
                "missing": _missing_documents(read, cycle, sent).get(code),
                "line": next((line for line in lines if line.unit == code), None),
                "ranking": ranked,
                "classed": classes.class_for_unit(code) if classes else None,
                "scores": read_unit_scores(read, cycle, code),
                "criteria": {item.code: item for item in criteria},
                "table": rules.rules.scoring if rules else None,
                "reports": list_reports(read, cycle, code),
                "examples": [
                    item
                    for item in list_good_practice_examples(read, cycle)
                    if code in (item.unit, *(each["unit"] for each in item.adopted))
                ],
                "periodic": list_period_reports(read, cycle, code),
                "evidence": list_evidence_files(read, cycle, code),
                "signatures": read_signature_findings(read, cycle),
                "row": next(
                    (r for r in read_progress_board(read, cycle).rows if r.unit == code), None
                ),
                "awards": [item for item in read_awards(read, cycle).rows if item.unit == code],
                "commendations": [
                    item for item in list_commendations(read, cycle) if item.unit == code
                ],
            }

        return render_cycle_page(
            "unit_year.html", cycle, f"/don-vi/{code}", f"/scores/{code}", query_page_data
        )

    @routes.get(f"{YEAR}/giao-uoc")
    def pledge_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            signed = find_pledge(read, cycle)
            targets = signed.targets if signed else []
            drawn = {
                item.target: build_chart_bars(
                    BarValue(r.unit, r.counted, item.value, r.met) for r in item.results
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
            every = list_good_practice_examples(read, cycle)
            return {
                "examples": filter_good_practices(every, field, place),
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
            lambda read: {"inspections": list_inspections(read, cycle)},
        )


def _add_award_pages(routes: APIRouter, render_cycle_page: Show) -> None:
    @routes.get(f"{YEAR}/bo-phieu")
    def ballots_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            return {
                "ballots": list_ballots(read, cycle),
                "conferences": list_conferences(read, cycle),
                "led": acting_officers(read, cycle),
                "nominations": list_nominations(read, cycle),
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
            drawn = build_chart_bars(
                BarValue(code, str(given), needed, item.nominee_outcome(code) == "passed")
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
                "awards": read_awards(read, cycle),
                "commendations": list_commendations(read, cycle),
                "conferred_by": awarding_bodies_by_title(read, cycle),
            },
        )

    @routes.get(f"{YEAR}/ho-so")
    def dossiers_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            sent = list_dossiers(read, cycle)
            proposed = {
                item.unit for item in read_awards(read, cycle).rows if item.proposal_position
            }
            return {
                "dossiers": sent,
                "missing": _missing_documents(read, cycle, sent),
                "unchecked": required_documents(read, cycle) is None
                and any(not item.appraised for item in sent),
                "owing": sorted(proposed - {item.unit for item in sent}),
                "signatures": read_signature_findings(read, cycle),
            }

        return render_cycle_page("dossiers.html", cycle, "/ho-so", "/dossiers", query_page_data)
