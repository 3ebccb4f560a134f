"""The pages of one cluster's year: board, ranking, a unit's scores, pledge, ballots, awards, dossiers."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated, Final

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse

from services.portal.documents.dossier import missing_of
from services.portal.pages.bars import Figure, bars
from services.portal.pages.year_line import year_line
from services.portal.rendering import parameters as given
from services.portal.rendering.faults import found
from services.portal.rendering.page_route import PageRoute
from services.reporting.projections.awards import awards_of
from services.reporting.projections.ballot_queries import (
    ballot_in_full,
    ballots_of,
    nominations_of,
)
from services.reporting.projections.board import STEPS, board
from services.reporting.projections.classes import classes_of
from services.reporting.projections.commendations import commendations_of
from services.reporting.projections.conferences import conferences_of
from services.reporting.projections.cycles import cycle_of, milestones_of
from services.reporting.projections.dossiers import dossiers_of
from services.reporting.projections.eligibility import eligibility
from services.reporting.projections.examples import chosen, examples_of
from services.reporting.projections.file_signatures import signatures_of
from services.reporting.projections.inspections import inspections_of
from services.reporting.projections.leading import leading
from services.reporting.projections.officers import officers_of
from services.reporting.projections.period_reports import period_reports_of
from services.reporting.projections.pledge_queries import launch, pledge
from services.reporting.projections.ranking import ranking, ranking_versions
from services.reporting.projections.rules import conferred_by, rulebook
from services.reporting.projections.score_queries import evidence_of, reports_of, scores
from services.reporting.projections.secret_queries import elections_ahead
from services.reporting.projections.timeline import happenings
from services.reporting.projections.tracker_search import SHORTEST, find_tracker, read_beginning
from services.reporting.projections.unit_queries import unit as unit_of
from services.reporting.reading import Reading

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable
    from typing import Any, TypeAlias

    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer
    from services.reporting.projections.dossiers import Dossier

    Show: TypeAlias = Callable[
        [str, str, str, str, Callable[[Reading], dict[str, Any]]], HTMLResponse
    ]

YEAR = "/nam/{authority}/{cluster}/{year}"
LATEST = 10
_MOST_TYPED: Final = 200


def cycle_pages(moments: Moments, renderer: Renderer, language: str) -> APIRouter:
    """The pages of every year in ``vi`` or ``en``."""
    routes = APIRouter(route_class=PageRoute)

    def show(
        template: str,
        cycle: str,
        under: str,
        source: str,
        question: Callable[[Reading], dict[str, Any]],
    ) -> HTMLResponse:
        with moments.reading() as read:
            of_year = found(cycle_of(read, cycle), cycle)
            return renderer.page(
                template,
                language,
                f"/nam/{cycle}{under}",
                read,
                cycle=cycle,
                source=f"/v1/cycles/{cycle}{source}",
                of_year=of_year,
                **question(read),
            )

    _scoring(routes, show)
    _deciding(routes, show)
    return routes


def _missing(read: Reading, cycle: str, sent: Iterable[Dossier]) -> dict[str, list[str]]:
    """By unit what its dossier lacks: what it was returned for, else what the authority's list asks until it is appraised."""
    lacks = {}
    for one in sent:
        if one.state == "returned":
            lacks[one.unit] = list(one.missing)
        elif not one.appraised and (asked := missing_of(read, cycle, one.unit)):
            lacks[one.unit] = list(asked)
    return lacks


def _scoring(routes: APIRouter, show: Show) -> None:
    @routes.get(YEAR)
    def board_page(cycle: given.Cycle) -> HTMLResponse:
        def ask(read: Reading) -> dict[str, Any]:
            of_units, passed = board(read, cycle), milestones_of(read, cycle)
            year = cycle_of(read, cycle)
            return {
                "board": of_units,
                "steps": STEPS,
                "milestones": passed,
                "line": year_line(of_units, passed, closed=bool(year and year.closed)),
                "ballots": ballots_of(read, cycle),
                "awards": awards_of(read, cycle).rows,
                "officers": officers_of(read, cycle),
                "led": leading(read, cycle),
                "launch": launch(read, cycle),
                "latest": happenings(read, subject=cycle, most=LATEST),
            }

        return show("board.html", cycle, "", "/board", ask)

    @routes.get(f"{YEAR}/xep-hang")
    def ranking_page(cycle: given.Cycle, version: given.Version = None) -> HTMLResponse:
        def ask(read: Reading) -> dict[str, Any]:
            found_ranking = ranking(read, cycle, version)
            if version is not None:
                found(found_ranking, version)
            versions = ranking_versions(read, cycle)
            lines = found_ranking.rows if found_ranking else []
            return {
                "ranking": found_ranking,
                "drawn": bars(Figure(one.unit, one.total, one.self_score, False) for one in lines),
                "versions": versions,
                "classes": classes_of(read, cycle, version),
                "eligibility": eligibility(read, cycle),
            }

        return show("ranking.html", cycle, "/xep-hang", "/ranking", ask)

    @routes.get(f"{YEAR}/don-vi/{{code}}")
    def unit_page(cycle: given.Cycle, code: given.Code) -> HTMLResponse:
        def ask(read: Reading) -> dict[str, Any]:
            found(unit_of(read, code), code)
            ranked = ranking(read, cycle)
            lines = ranked.rows if ranked else []
            rules = rulebook(read, cycle)
            criteria = rules.rules.scoring.criteria if rules else ()
            sent = (one for one in dossiers_of(read, cycle) if one.unit == code)
            classes = classes_of(read, cycle)
            return {
                "code": code,
                "missing": _missing(read, cycle, sent).get(code),
                "line": next((line for line in lines if line.unit == code), None),
                "ranking": ranked,
                "classed": classes.of(code) if classes else None,
                "scores": scores(read, cycle, code),
                "criteria": {one.code: one for one in criteria},
                "reports": reports_of(read, cycle, code),
                "examples": [
                    one
                    for one in examples_of(read, cycle)
                    if code in (one.unit, *(each["unit"] for each in one.adopted))
                ],
                "periodic": period_reports_of(read, cycle, code),
                "evidence": evidence_of(read, cycle, code),
                "row": next((r for r in board(read, cycle).rows if r.unit == code), None),
                "awards": [one for one in awards_of(read, cycle).rows if one.unit == code],
                "commendations": [one for one in commendations_of(read, cycle) if one.unit == code],
            }

        return show("unit_year.html", cycle, f"/don-vi/{code}", f"/scores/{code}", ask)

    @routes.get(f"{YEAR}/giao-uoc")
    def pledge_page(cycle: given.Cycle) -> HTMLResponse:
        def ask(read: Reading) -> dict[str, Any]:
            signed = pledge(read, cycle)
            targets = signed.targets if signed else []
            drawn = {
                one.target: bars(Figure(r.unit, r.counted, one.value, r.met) for r in one.results)
                for one in targets
            }
            return {"pledge": signed, "drawn": drawn}

        return show("pledge.html", cycle, "/giao-uoc", "/pledge", ask)

    @routes.get(f"{YEAR}/dien-hinh")
    def examples_page(
        cycle: given.Cycle, field: given.Words = None, place: given.Words = None
    ) -> HTMLResponse:
        def ask(read: Reading) -> dict[str, Any]:
            every = examples_of(read, cycle)
            return {
                "examples": chosen(every, field, place),
                "fields": sorted({one.field for one in every}),
                "places": sorted({one.place for one in every}),
                "asked": {"field": field, "place": place},
            }

        return show("examples.html", cycle, "/dien-hinh", "/examples", ask)

    @routes.get(f"{YEAR}/kiem-tra")
    def inspections_page(cycle: given.Cycle) -> HTMLResponse:
        return show(
            "inspections.html",
            cycle,
            "/kiem-tra",
            "/inspections",
            lambda read: {"inspections": inspections_of(read, cycle)},
        )


def _deciding(routes: APIRouter, show: Show) -> None:
    @routes.get(f"{YEAR}/bo-phieu")
    def ballots_page(cycle: given.Cycle) -> HTMLResponse:
        def ask(read: Reading) -> dict[str, Any]:
            return {
                "ballots": ballots_of(read, cycle),
                "conferences": conferences_of(read, cycle),
                "led": leading(read, cycle),
                "nominations": nominations_of(read, cycle),
                "ahead": elections_ahead(read, cycle),
            }

        return show("ballots.html", cycle, "/bo-phieu", "/ballots", ask)

    @routes.get(f"{YEAR}/bo-phieu/{{ballot}}")
    def ballot_page(
        cycle: given.Cycle,
        ballot: given.Slug,
        ma: Annotated[str, Query(max_length=_MOST_TYPED)] = "",
    ) -> HTMLResponse:
        def ask(read: Reading) -> dict[str, Any]:
            full = found(ballot_in_full(read, cycle, ballot), ballot)
            asked = read_beginning(ma)
            search = find_tracker(read, cycle, ballot, asked) if asked else None
            one = full.ballot
            votes = {code: one.marks.get(code, {}).get("yes", 0) for code in one.nominees}
            needed = None if one.needed is None else str(one.needed)
            drawn = bars(
                Figure(code, str(given), needed, one.outcome_of(code) == "passed")
                for code, given in votes.items()
            )
            about = {"full": full, "drawn": drawn}
            return {**about, "typed": ma, "search": search, "shortest": SHORTEST}

        return show("ballot.html", cycle, f"/bo-phieu/{ballot}", f"/ballots/{ballot}", ask)

    @routes.get(f"{YEAR}/khen-thuong")
    def awards_page(cycle: given.Cycle) -> HTMLResponse:
        return show(
            "awards.html",
            cycle,
            "/khen-thuong",
            "/awards",
            lambda read: {
                "awards": awards_of(read, cycle),
                "commendations": commendations_of(read, cycle),
                "conferred_by": conferred_by(read, cycle),
            },
        )

    @routes.get(f"{YEAR}/ho-so")
    def dossiers_page(cycle: given.Cycle) -> HTMLResponse:
        def ask(read: Reading) -> dict[str, Any]:
            sent = dossiers_of(read, cycle)
            proposed = {one.unit for one in awards_of(read, cycle).rows if one.proposal_position}
            return {
                "dossiers": sent,
                "missing": _missing(read, cycle, sent),
                "owing": sorted(proposed - {one.unit for one in sent}),
                "signatures": signatures_of(read, cycle),
            }

        return show("dossiers.html", cycle, "/ho-so", "/dossiers", ask)
