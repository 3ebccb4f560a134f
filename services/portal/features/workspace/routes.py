"""The routes of a year's tabs: public for readers, and below the desk for whoever edits them."""

from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any, Final
from urllib.parse import urlencode

from fastapi import APIRouter, Request, Response
from fastapi.responses import HTMLResponse, RedirectResponse

from services.portal.core.costly_requests import run_for_form
from services.portal.core.desk.request_context import (
    BACK_TO_FORM_FIELD,
    ROOT,
    DeskPages,
    DeskRequest,
    read_form,
)
from services.portal.core.desk.task_cells import TASK_PARAMETER, UNIT_PARAMETER
from services.portal.core.desk.task_seasons import early_notice_of_tab
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.formatting import Formatter
from services.portal.core.rendering.page_route import TABLE_PARAMETER, PageRoute
from services.portal.core.routing import CYCLE_PAGE, Feature, Site
from services.portal.core.workspace.draft import DRAFT_FIELD, Draft, parse_draft
from services.portal.core.workspace.editor import (
    EVERY_PAGE,
    OFFICER,
    PAGE_PARAMETER,
    TYPING_ERROR_KEY,
    YearEditor,
)
from services.portal.core.workspace.tabs import PlannedYear, plan_year
from services.portal.features.awards import tab as awards
from services.portal.features.conference import tab as conference
from services.portal.features.officers.unopened_year import render_unopened_year
from services.portal.features.pledge import tab as pledge
from services.portal.features.reports import tab as reports
from services.portal.features.rulebook import tab as rules
from services.portal.features.scoring import tab as scores
from services.portal.features.workspace import closing
from services.portal.features.workspace.former_pages import former_pages
from services.portal.features.workspace.opened_task import find_opened_task
from services.portal.features.workspace.outdated_warnings import (
    warn_of_outdated_papers,
    warn_of_outdated_results,
)
from services.portal.features.workspace.review import events_to_sign, render_review, short_review
from services.portal.features.workspace.tab_downloads import TabDownload
from services.portal.features.workspace.typing_errors import is_ticked, plan_typing_error
from services.reporting.read_models.filed_papers import outdated_results_and_papers
from thidua.clock import WallClock, local_day
lazy from services.portal.core.forms.form_parsing import FormInput
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from services.reporting.engine.snapshot import ReadSnapshot

TABS: Final = (
    rules.TAB,
    pledge.TAB,
    reports.TAB,
    scores.TAB,
    conference.TAB,
    awards.TAB,
    closing.TAB,
)
"""In the order of the year, which is the order of the planned events."""
_OWN_PUBLIC_PAGE: Final = frozenset({"giao-uoc", "khen-thuong"})
"""The tabs whose public address has a page of its own, with downloads that programs rely on."""
_MAX_DRAFT_BYTES: Final = 2_000_000


def _public_pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    def add_tab(slug: str) -> None:
        @routes.get(f"{CYCLE_PAGE}/{slug}")
        def show_tab(request: Request, cycle: given.Cycle) -> HTMLResponse:
            def load(read: ReadSnapshot) -> dict[str, Any]:
                ledger = site.live.latest_snapshot()
                reader = DeskRequest(
                    "",
                    "",
                    ledger,
                    ledger.now(WallClock().now()),
                    read,
                    Formatter(language, read, cycle),
                )
                query = request.query_params
                page = EVERY_PAGE if TABLE_PARAMETER in query else query.get(PAGE_PARAMETER, "")
                year = YearEditor(reader, site.live, cycle, {}, query.get(UNIT_PARAMETER), page)
                # The judges' state is that of today, so an earlier position has no tables.
                return {
                    "year": year,
                    "tab": slug,
                    "TabDownload": TabDownload,
                    "tables": [] if read.is_earlier else plan_year(year, TABS, slug).tables(slug),
                }

            return site.render_cycle_page(
                "year_tab.html", language, cycle, f"/{slug}", "", load, shows_results=True
            )

    for slug in dict.fromkeys(tab.slug for tab in TABS if tab.slug not in _OWN_PUBLIC_PAGE):
        add_tab(slug)
    return routes


def _desk_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages, path = (
            _YearPages(read_models, renderer, live, language),
            f"{prefix}{ROOT}/{{code}}{CYCLE_PAGE}",
        )
        routes.add_api_route(path, pages.review, methods=["POST"])
        routes.add_api_route(f"{path}/ky", pages.sign, methods=["POST"])
        routes.add_api_route(f"{path}/{{tab}}", pages.show_tab, methods=["GET", "POST"])
    return routes


class _YearPages(DeskPages):
    """The handlers for one language. The browser keeps the draft, and posts it with every request."""

    async def show_tab(self, request: Request, code: str, cycle: given.Cycle, tab: str) -> Response:
        """Render a tab or one of its tasks, with the posted draft applied."""
        typed = await read_form(request, _MAX_DRAFT_BYTES)
        query = request.query_params
        return await run_for_form(
            typed, lambda: self._render_tab(code, cycle, tab, posted_draft(typed), query)
        )

    async def review(self, request: Request, code: str, cycle: given.Cycle) -> Response:
        """Render the review of the posted draft, or lead back to the tab that it came from."""
        typed = await read_form(request, _MAX_DRAFT_BYTES)
        if BACK_TO_FORM_FIELD in typed:
            tab, task = _posted_place(typed)
            query = f"?{urlencode({TASK_PARAMETER: task})}" if task else ""
            return RedirectResponse(f"{request.url.path}/{tab}{query}", 303)
        return await run_for_form(typed, partial(self._plan, code, cycle, typed, is_signing=False))

    async def sign(self, request: Request, code: str, cycle: given.Cycle) -> Response:
        """Return the events of the posted draft for the browser to sign."""
        typed = await read_form(request, _MAX_DRAFT_BYTES)
        return await run_for_form(typed, partial(self._plan, code, cycle, typed, is_signing=True))

    def _plan(self, code: str, cycle: str, typed: FormInput, *, is_signing: bool) -> Response:
        tab, name = _posted_place(typed)
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            unit = code if name else None
            year = load_year_editor(request, self.live, cycle, posted_draft(typed), unit, None)
            planned = plan_draft(year)
            warn_of_outdated_papers(planned.planner)
            task = find_opened_task(planned, tab, name)
            if is_signing:
                return events_to_sign(planned, task)
            is_offered = planned.year.is_typing_error or (
                any(
                    cell.recorded_text or cell.recorded_item or cell.kind == "number"
                    for cell in year.changed_cells
                )
                and plan_typing_error(planned, TABS) is not None
            )
            return render_review(self, planned, tab, task, offers_typing_error=is_offered)

    def _render_tab(
        self, code: str, cycle: str, tab: str, draft: Draft, query: Mapping[str, str]
    ) -> Response:
        task = query.get(TASK_PARAMETER, "")
        unit = code if task else query.get(UNIT_PARAMETER)
        units_page = query.get(PAGE_PARAMETER, "") if tab == scores.TAB.slug else None
        require_found(next((one for one in TABS if one.slug == tab), None), tab)
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            if response := render_unopened_year(self, request, cycle, tab):
                return response
            year = load_year_editor(request, self.live, cycle, draft, unit, units_page)
            if unit is None and code in year.members and year.lock_reason(OFFICER):
                year = YearEditor(year.request, self.live, cycle, draft, code, units_page)
            root, planned = f"{ROOT}/{code}/nam/{cycle}", plan_draft(year, tab)
            opened = find_opened_task(planned, tab, task)
            page = opened.tables if opened else []
            if page and draft:
                warn_of_outdated_papers(planned.planner)
            return self.render_page(
                "year_task.html" if page else "year_tab.html",
                f"{root}/{tab}?{TASK_PARAMETER}={task}" if page else f"{root}/{tab}",
                read,
                year.request.ledger,
                code=code,
                cycle=cycle,
                tabs_at="" if page else root,
                opened=opened,
                review=short_review(planned, opened) if opened else None,
                tab=tab,
                early=early_notice_of_tab(request, cycle, tab, task),
                year=planned.year,
                tables=page or planned.tables(tab),
                outdated=outdated_results_and_papers(read, cycle),
                may_import_criteria=not year.lock_reason(OFFICER),
                is_unfinished=year.is_resuming and bool(planned.planner.batch.events),
            )


def load_year_editor(
    request: DeskRequest,
    live: LiveLedger,
    cycle: str,
    draft: Draft,
    unit: str | None = None,
    page: str | None = EVERY_PAGE,
) -> YearEditor:
    """Return the editor of a year that is open, or that its authority could open."""
    year = YearEditor(request, live, cycle, draft, unit, page)
    frame = year.frame
    can_open = year.is_authority and frame.year <= local_day(request.now).year + 1
    require_found(
        cycle if frame.cluster in year.registry.clusters and (frame.opened or can_open) else None,
        cycle,
    )
    return year


def plan_draft(year: YearEditor, shown: str | None = None) -> PlannedYear:
    """Plan the year's draft through all tabs."""
    planned = plan_year(year, TABS, shown)
    if is_ticked(year, TYPING_ERROR_KEY):
        planned = plan_typing_error(planned, TABS) or planned
    warn_of_outdated_results(planned.planner)
    return planned


def _posted_place(typed: FormInput) -> tuple[str, str]:
    """Return the tab from which a draft was posted, and the name of its short page or an empty string."""
    tab = next((tab.slug for tab in TABS if (tab.slug,) == typed.get("the")), scores.TAB.slug)
    return tab, "".join(typed.get(TASK_PARAMETER, ())[:1])


def posted_draft(typed: FormInput) -> Draft:
    return parse_draft("".join(typed.get(DRAFT_FIELD, ())))


FEATURE: Final = Feature(
    Path(__file__).parent, pages=[_public_pages], desk=[_desk_pages, former_pages]
)
