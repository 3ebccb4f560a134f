"""The workspace's start page, the home screen of each unit and authority, and the page of one cluster's year."""

from collections.abc import Sequence
from functools import cached_property, partial
from pathlib import Path
from typing import Annotated, Any, Final

from fastapi import APIRouter, Query, Request, Response

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.request_context import ROOT, DeskPages, DeskRequest
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.rendering.paging import PageNumber, paginate
from services.portal.features.evidence.missing_files import missing_files
from services.portal.features.home.cluster_overview import (
    OverviewCache,
    StateFilter,
    cluster_overview,
)
from services.portal.features.home.cycle_view import (
    CycleView,
    current_cycle_views,
    earlier_standings,
    registries_and_cycles_of_unit,
)
from services.portal.features.home.idle_chores import needs_holidays
from services.portal.features.home.next_year_setup import next_year_checklist
from services.portal.features.home.progress_cells import ProgressCells
from services.portal.features.home.second_place import read_for_owner
from services.portal.features.home.to_do import to_do_list
from services.portal.features.log.judge_upgrade import pending_rule_changes
from services.portal.features.log.outdated_closing import years_awaiting_activation
from services.portal.features.officers.hand_over import HandOver, hand_overs
from services.portal.features.officers.secretaries import former_secretaries
from services.portal.features.registry.registry_tables import SearchText, cluster_members
from services.portal.features.reports.replacement_notices import replacement_notices
from services.portal.features.secret_ballots.secret_tasks import desk_secret_tasks
from services.portal.papers.packing import MAX_DOSSIER_BYTES
from services.reporting.read_models.filed_papers import outdated_results_and_papers
from services.reporting.read_models.keys.invitations import find_invitations
from services.reporting.read_models.log.timeline import timeline_entries
from services.reporting.read_models.year.board import latest_result_position
from thidua.clock import local_day
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

_RECENT_EVENTS_SHOWN: Final = 20
_CLUSTERS_PER_PAGE: Final = 12
_MAX_HAND_OVERS_AT_HOME: Final = 3
"""An authority with more clusters finds each hand-over on its cluster's Progress tab."""

YearFilter = Annotated[int | None, Query(alias="nam", ge=1900, le=9998)]


def home_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the entrance, the home screens and the cycle pages."""
    routes = APIRouter(route_class=PageRoute)
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _HomePages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}", pages.show_unit_selection)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}", pages.show_home)
        # The second address is the one that release 0.3.0 linked to.
        for name in ("nam", "dieu-hanh"):
            routes.add_api_route(
                f"{prefix}{ROOT}/{{code}}/{name}/{{authority}}/{{cluster}}/{{year}}",
                pages.show_cycle,
            )
    return routes


class _HomePages(DeskPages):
    """The handlers for one language."""

    @cached_property
    def _overview_cache(self) -> OverviewCache:
        return OverviewCache()

    def show_unit_selection(self, search: SearchText = "", page: PageNumber = 1) -> Response:
        """Render the page on which users select their unit or authority."""
        ledger = self.live.latest_snapshot()
        with self.read_models.open_snapshot() as read:
            day = local_day(ledger.now(self.clock.now()))
            registries = map(ledger.registry, ledger.authorities())
            clusters = cluster_members(registries, day, search)
            return self.render_page(
                "entrance.html",
                ROOT,
                read,
                ledger,
                clusters=paginate(clusters, page, _CLUSTERS_PER_PAGE),
                search=search,
                authorities=ledger.authorities(),
            )

    def show_home(
        self,
        http: Request,
        code: given.Code,
        year: YearFilter = None,
        state: Annotated[StateFilter, Query(alias="loc")] = "",
        page: PageNumber = 1,
    ) -> Response:
        """Render a home screen; the query parameters filter an authority's clusters."""
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            if request.source.startswith("/authorities/"):
                return self._authority_home(request, year, state, page, http.app.state.notices_dir)
            return self._unit_home(request)

    def show_cycle(self, code: given.Code, cycle: given.Cycle) -> Response:
        """Render the Progress tab of a year, with the user's tasks in it."""
        with self.read_models.open_snapshot() as read:
            request = self.build_request_context(code, read)
            view, path = CycleView(request, cycle), f"{ROOT}/{code}/nam/{cycle}"
            registry = request.ledger.registry(view.cycle_row.authority)
            is_known = view.cycle_row.cluster in registry.clusters and view.cycle_row.year in range(
                1900, 9999
            )
            require_found(is_known or None, cycle)
            return self._render(
                "year_progress.html",
                path,
                request,
                cycle=cycle,
                tabs_at=path,
                view=view,
                to_do=to_do_list([view]),
                latest_result=latest_result_position(read, cycle=cycle),
                hand_over=HandOver(request, cycle),
                hand_overs=[
                    one
                    for one in hand_overs(request, [parse_subject(cycle).cluster_path])
                    if cycle in {one.cycle, one.before.subject}
                ],
                former_secretaries=former_secretaries(request, registry.authority),
                # The page has its own notice, with links, for a ranking that is reopened or outdated.
                outdated=[
                    one
                    for one in outdated_results_and_papers(read, cycle)
                    if one.cause not in {"reopened", "facts"}
                ],
                most_bytes=MAX_DOSSIER_BYTES,
                registry_tasks=_tasks_with_titles(
                    request, request.tasks(request.now, code) if view.is_authority else ()
                ),
            )

    def _authority_home(
        self,
        request: DeskRequest,
        year: int | None,
        state: StateFilter,
        page: int,
        notices_dir: Path | None,
    ) -> Response:
        code, registry_tasks = request.code, request.tasks(request.now, request.code)
        clusters = [f"{code}/{cluster}" for cluster in request.ledger.clusters(code)]
        has_notices = (
            notices_dir is not None
            and code == request.ledger.root_authority
            and not request.ledger.is_sandbox
        )
        return self._render(
            "authority_home.html",
            f"{ROOT}/{code}",
            request,
            registry=request.ledger.registry(code),
            overview=cluster_overview(request, year, state, page, self._overview_cache),
            state=state,
            latest_result=latest_result_position(request.read, authority=code),
            hand_overs=hand_overs(request, clusters)
            if len(clusters) <= _MAX_HAND_OVERS_AT_HOME
            else [],
            former_secretaries=former_secretaries(request, code),
            needs_holidays=needs_holidays(request),
            registry_tasks=_tasks_with_titles(request, registry_tasks),
            # A single cluster opens its next year in one step, on that year's Rules tab.
            checklist=next_year_checklist(request.ledger, code, registry_tasks, request.now)
            if len(request.ledger.registry(code).clusters) > 1
            or pending_rule_changes(request.ledger)
            else None,
            unconfirmed_keys=len(
                find_invitations(request.read, request.now, authority=code, status="pending")
            ),
            changes=pending_rule_changes(request.ledger),
            awaiting_activation=years_awaiting_activation(request)
            if code == request.ledger.root_authority
            else [],
            has_notices=has_notices,
            only_here=read_for_owner(request, notices_dir, self.clock.now())
            if has_notices
            else None,
            may_record_restore=code == request.ledger.root_authority,
            recent=timeline_entries(request.read, most=_RECENT_EVENTS_SHOWN, source=request.source),
        )

    def _unit_home(self, request: DeskRequest) -> Response:
        views, subjects = current_cycle_views(request), registries_and_cycles_of_unit(request)
        shown = {view.cycle for view in views}
        registry_tasks = [
            task
            for authority in subjects
            if not parse_subject(authority).is_cycle
            for task in request.tasks(request.now, authority)
        ]
        return self._render(
            "unit_home.html",
            f"{ROOT}/{request.code}",
            request,
            **(
                {"cluster": views[0].cycle}
                if len({parse_subject(cycle).cluster_path for cycle in shown}) == 1
                else {}
            ),
            views=views,
            earlier_standings=earlier_standings(views),
            latest_result=latest_result_position(request.read, cycle=set(subjects)),
            hand_overs=hand_overs(
                request,
                (
                    parse_subject(cycle).cluster_path
                    for cycle in subjects
                    if parse_subject(cycle).is_cycle
                ),
            ),
            former_secretaries=[
                former
                for authority in subjects
                if not parse_subject(authority).is_cycle
                for former in former_secretaries(request, authority)
            ],
            unconfirmed_keys=len(
                find_invitations(request.read, request.now, owner=request.source, status="pending")
            ),
            to_do=to_do_list(views),
            other_cycles=[
                cycle for cycle in subjects if parse_subject(cycle).is_cycle and cycle not in shown
            ],
            registry_tasks=_tasks_with_titles(request, registry_tasks),
            most_bytes=MAX_DOSSIER_BYTES,
            recent=timeline_entries(request.read, most=_RECENT_EVENTS_SHOWN, source=request.source),
        )

    def _render(self, template: str, path: str, request: DeskRequest, **context: Any) -> Response:
        return self.render_page(
            template,
            path,
            request.read,
            request.ledger,
            code=request.code,
            signer=request.source,
            now=request.now,
            secret_tasks=desk_secret_tasks(request),
            missing_files=missing_files(request, self.live),
            replacement_notices=partial(replacement_notices, request, self.live),
            ProgressCells=ProgressCells,
            **context,
        )


def _tasks_with_titles(request: DeskRequest, tasks: Sequence[Task]) -> list[tuple[Task, str]]:
    return [(task, task_title(task, request.display_names(task))) for task in tasks]
