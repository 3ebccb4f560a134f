"""The routes of a cycle's progress, as a whole and for each unit."""

from pathlib import Path
from typing import Any, Final

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.leadership import leadership_context
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import CYCLE_API, CYCLE_PAGE, Feature, Site
from services.portal.features.dossiers.routes import missing_documents_by_unit
from services.portal.features.scoring.point_changes import reasons_of_former_member
from services.portal.features.year.opening_checks import check_first_years
from services.portal.features.year.pending_sentences import late_reports, outstanding_steps
from services.portal.features.year.unfinished_work import check_unfinished_work
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.classes import read_performance_classes
from services.reporting.read_models.commendations import list_commendations
from services.reporting.read_models.dossier_queries import list_dossiers
from services.reporting.read_models.evidence.file_signatures import read_signature_findings
from services.reporting.read_models.log.entries import snapshot_day
from services.reporting.read_models.log.timeline import timeline_entries
from services.reporting.read_models.movement import list_good_practice_examples
from services.reporting.read_models.officers.seats import read_officers
from services.reporting.read_models.pledge.pledge_queries import find_campaign_launch
from services.reporting.read_models.progress import Board
from services.reporting.read_models.registry.members import read_leaving_days
from services.reporting.read_models.registry.unit_queries import find_unit
from services.reporting.read_models.reports.period_reports import list_period_reports
from services.reporting.read_models.reports.report_queries import list_reports, submitted_reports
from services.reporting.read_models.rulebook.rules import find_rulebook
from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.scoring.score_queries import (
    list_evidence_files,
    read_unit_scores,
)
from services.reporting.read_models.scoring.total_parts import parts_beside_reasons
from services.reporting.read_models.stages import read_stages
from services.reporting.read_models.voting.ballot_queries import list_ballots
from services.reporting.read_models.year.board import read_progress_board
from services.reporting.read_models.year.cycles import Cycle, all_cycles, find_cycle
from services.reporting.read_models.year.milestones import Milestone, list_milestones

RECENT_EVENTS_SHOWN = 10


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get("/cycles", summary="Các năm thi đua / cycles")
    def cycles() -> Answer[list[Cycle]]:
        """List all cycles, newest first."""
        with site.read_models.open_snapshot() as read:
            return site.answer(read, all_cycles(read))

    @routes.get(CYCLE_API, summary="Một năm thi đua / one cycle")
    def one(cycle: given.Cycle) -> Answer[Cycle]:
        """Return a cycle with the times at which it was opened and closed."""
        return site.query_cycle(cycle, lambda read: find_cycle(read, cycle))

    @routes.get(f"{CYCLE_API}/board", summary="Bảng theo dõi / the board")
    def board_of(cycle: given.Cycle) -> Answer[Board]:
        """Return each unit's status per step (done, late, open or missed), and the next steps with their deadlines."""
        return site.query_cycle(cycle, lambda read: read_progress_board(read, cycle))

    @routes.get(f"{CYCLE_API}/milestones", summary="Các mốc đã qua / milestones")
    def milestones(cycle: given.Cycle) -> Answer[list[Milestone]]:
        """List the milestones that the cluster has reached, in their usual order."""
        return site.query_cycle(cycle, lambda read: list_milestones(read, cycle))

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get(CYCLE_PAGE)
    def board_page(cycle: given.Cycle) -> HTMLResponse:
        def query_page_data(read: ReadSnapshot) -> dict[str, Any]:
            of_units, passed = read_progress_board(read, cycle), list_milestones(read, cycle)
            year = find_cycle(read, cycle)
            return {
                "board": of_units,
                "outstanding_steps": outstanding_steps,
                "late_reports": late_reports,
                "milestones": passed,
                "year_stages": read_stages(read, of_units, closed=bool(year and year.closed)),
                "ballots": list_ballots(read, cycle),
                "awards": read_awards(read, cycle).with_approved,
                "officers": read_officers(read, cycle),
                **leadership_context(read, cycle),
                "launch": find_campaign_launch(read, cycle),
                "latest": timeline_entries(read, subject=cycle, most=RECENT_EVENTS_SHOWN),
            }

        return site.render_cycle_page(
            "board.html", language, cycle, "", "/board", query_page_data, shows_results=True
        )

    @routes.get(f"{CYCLE_PAGE}/don-vi/{{code}}")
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
                "missing": missing_documents_by_unit(read, cycle, sent).get(code),
                "line": next((line for line in lines if line.unit == code), None),
                "ranking": ranked,
                "parts_beside_reasons": parts_beside_reasons,
                "has_left": code in read_leaving_days(read, cycle, snapshot_day(read), {code}),
                "classed": classes.class_for_unit(code) if classes else None,
                "scores": read_unit_scores(read, cycle, code),
                "criteria": {item.code: item for item in criteria},
                "table": rules.rules.scoring if rules else None,
                "excused": reasons_of_former_member(read, cycle, code, rules.rules.scoring)
                if rules
                else {},
                "reports": list_reports(read, cycle, code),
                "empty_reports": [
                    one["position"] for one in submitted_reports(read, cycle, code) if one["empty"]
                ],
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
                "awards": [
                    item for item in read_awards(read, cycle).with_approved if item.unit == code
                ],
                "commendations": [
                    item for item in list_commendations(read, cycle) if item.unit == code
                ],
            }

        return site.render_cycle_page(
            "unit_year.html",
            language,
            cycle,
            f"/don-vi/{code}",
            f"/scores/{code}",
            query_page_data,
            shows_results=True,
        )

    return routes


FEATURE: Final = Feature(
    Path(__file__).parent,
    api=[_api],
    pages=[_pages],
    checks=[check_first_years, check_unfinished_work],
)
