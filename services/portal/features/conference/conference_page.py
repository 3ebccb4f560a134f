"""The conference page, which the hall's big screen, the presiding unit, members' phones and the vote counters all use."""

import asyncio
from collections.abc import Sequence
from typing import Annotated, Final

from fastapi import APIRouter, Header, Query, Request, Response
from fastapi.responses import HTMLResponse, JSONResponse, RedirectResponse

from services.common.access.guard import READER
from services.pledges import queries as pledges
from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.held_keys import held_authority_kid
from services.portal.core.desk.request_context import (
    POLICY,
    ROOT,
    DeskPages,
    DeskRequest,
    read_form,
)
from services.portal.core.live_parts import LIVE
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.page_route import request_address
from services.portal.core.rendering.qr_codes import qr_code
from services.portal.core.workspace.draft import Change, Draft
from services.portal.features.conference.announced_results import announced_results
from services.portal.features.conference.conference import (
    counting_board_successors,
    group_by_step,
)
from services.portal.features.conference.hall import HallCache
from services.portal.features.conference.headline import choose_headline
from services.portal.features.conference.own_vote import own_votes, time_to_vote_after_leaving
from services.portal.features.conference.shared_stage import STAGE
from services.portal.features.conference.steps.agenda import Agenda
from services.portal.features.conference.steps.meeting import (
    attendance_change_step,
    attendance_statuses,
)
from services.portal.features.conference.steps.secret_ballot import closing_rule
from services.portal.features.conference.steps.step import STEP_FIELD, Screen, Step, plan_step
from services.portal.features.secret_ballots.secret_tasks import (
    SecretTask,
    secret_tasks,
    voiding_path,
)
from services.portal.features.secret_ballots.trustee_page import trustee_path
from services.reporting.read_models.year.board import latest_result_position
from services.reporting.read_models.year.cycles import find_cycle
from thidua.clock import local_day
from thidua.contracts.ballots import RollCallClosed
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import ClockAdvanced
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer

PATH: Final = "/{code}/hoi-nghi/{authority}/{cluster}/{year}"
_JOIN: Final = "/hoi-nghi"

StartItem = Annotated[str, Query(alias="muc")]
"""The item from which the presiding unit continues the agenda."""
Way = Annotated[str, Query(alias="cach")]
"""How that item is voted on."""
IsProjected = Annotated[bool, Query(alias="chieu")]


def conference_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the conference page."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        page = _ConferencePage(read_models, renderer, live, language)
        routes.add_api_route(
            f"{prefix}{ROOT}{_JOIN}/{{authority}}/{{cluster}}/{{year}}", page.show_join_page
        )
        routes.add_api_route(f"{prefix}{ROOT}{PATH}", page.show)
        routes.add_api_route(f"{prefix}{ROOT}{PATH}", page.plan, methods=["POST"])
    return routes


class _ConferencePage(DeskPages):
    """The conference page's handler for one language."""

    def __init__(
        self, read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger, language: str
    ) -> None:
        super().__init__(read_models, renderer, live, language)
        self._halls = HallCache()
        self._turn = asyncio.Lock()

    def show_join_page(self, cycle: given.Cycle) -> Response:
        """Render the page that the QR code on the conference's screen leads to, on which a delegate selects their unit unless their session names it."""
        ledger = self.live.latest_snapshot()
        require_found(ledger.frame(cycle).opened or None, cycle)
        members = ledger.active_members(cycle, local_day(ledger.now(self.clock.now())))
        reader = READER.get()
        key = (
            ledger.registry(parse_subject(cycle).authority).keys.get(reader.name)
            if reader
            else None
        )
        if key and (unit := key.owner.removeprefix("/units/")) in members:
            prefix = "/en" if self.language == "en" else ""
            return RedirectResponse(f"{prefix}{ROOT}/{unit}/hoi-nghi/{cycle}", 303)
        with self.read_models.open_snapshot() as read:
            path = f"{ROOT}{_JOIN}/{cycle}"
            return self.render_page(
                "conference_join.html", path, read, ledger, cycle=cycle, members=members
            )

    async def plan(
        self,
        request: Request,
        code: given.Code,
        cycle: given.Cycle,
        start: StartItem = "",
        way: Way = "",
    ) -> Response:
        """Return the events of the posted step for the browser to sign."""
        typed = await read_form(request)
        posted = {
            key: Change(texts[0].replace("\r\n", "\n").strip()) for key, texts in typed.items()
        }
        return await asyncio.to_thread(self._plan, code, cycle, start, way, posted)

    def _plan(self, code: str, cycle: str, start: str, way: str, posted: Draft) -> Response:
        with self.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            screen = Screen(self.build_request_context(code, read), self.live, cycle, posted)
            name = posted[STEP_FIELD].typed if STEP_FIELD in posted else ""
            step = attendance_change_step(screen, name) or Agenda(screen, start, way).step
            answer = plan_step(screen, step)
        return JSONResponse(answer, headers={"cache-control": "no-store"})

    async def show(
        self,
        request: Request,
        code: given.Code,
        cycle: given.Cycle,
        start: StartItem = "",
        *,
        way: Way = "",
        is_projected: IsProjected = False,
        if_none_match: Annotated[str | None, Header()] = None,
    ) -> Response:
        """
        Render the conference page, or respond with HTTP 304 if nothing has changed.

        A whole hall requests this page at each new phase. They take turns, because threads that compete for the
        interpreter need more CPU time, and would each read another position of the log.
        """
        async with self._turn:
            site = request_address(request).site
            return await asyncio.to_thread(
                self._show,
                code,
                cycle,
                start,
                site,
                if_none_match,
                way=way,
                is_projected=is_projected,
            )

    def _show(
        self,
        code: str,
        cycle: str,
        start: str,
        site: str,
        if_none_match: str | None,
        *,
        way: str,
        is_projected: bool,
    ) -> Response:
        with self.read_models.open_snapshot() as read:
            tag = f'"{self.live.latest_snapshot().position}-{read.position}"'
            headers = {"etag": tag, "cache-control": "no-store"}
            # A compressing proxy turns the ETag into a weak one.
            if if_none_match is not None and if_none_match.removeprefix("W/") == tag:
                # Browsers update the cached headers from a 304 response, including the content security
                # policy.
                return Response(
                    status_code=304, headers={**headers, "content-security-policy": POLICY}
                )
            desk_request = self.build_request_context(code, read)
            response = self._render(
                desk_request, cycle, start, site, way=way, is_projected=is_projected
            )
        response.headers.update(headers)
        return response

    def _render(
        self,
        request: DeskRequest,
        cycle: str,
        start: str,
        site: str,
        *,
        way: str,
        is_projected: bool,
    ) -> Response:
        ledger = request.ledger
        formatter = request.formatter
        of_year = require_found(find_cycle(request.read, cycle), cycle)
        hall = self._halls.get(request, cycle)
        view = hall.view
        screen = Screen(request, self.live, cycle, is_projected=is_projected, state=hall.state)
        has_attendance = screen.is_in_session and screen.conference.attending
        recorders = ledger.frame(cycle).recording.recorders
        may_record = request.code in {of_year.authority, *view.led.units, *recorders}
        follows_all = may_record or screen.presides or is_projected
        join = f"{site}{formatter.root}{ROOT}{_JOIN}/{cycle}"
        agenda = Agenda(screen, start, way)
        duties = secret_tasks(request, cycle, hall.state)
        return self.render_page(
            "conference.html",
            f"{ROOT}/{request.code}/hoi-nghi/{cycle}",
            request.read,
            ledger,
            **hall.stage_context(),
            code=request.code,
            stage_path=f"{LIVE}{STAGE}/{cycle}",
            changes=hall.changes,
            ballot_in_progress=hall.ballot_in_progress,
            follows_all=follows_all,
            lists_voters=follows_all or not hall.changes.are_votes_shared,
            for_all=hall.render_once,
            latest_result=lambda: latest_result_position(request.read, cycle=cycle),
            announced_results=lambda: announced_results(screen.year, view),
            join=join,
            site_address=site,
            holds_authority_key=bool(held_authority_kid(screen.year.registry)),
            may_record=may_record,
            qr=qr_code(join, formatter.t("Mã QR của địa chỉ này", "QR code of this address")),
            keyless=screen.keyless,
            took_over=counting_board_successors(screen.year.registry, view, screen.year.today),
            steps={
                step: [(task, task_title(task, request.display_names(task))) for task in tasks]
                for step, tasks in group_by_step(screen.all_tasks(), cycle, view).items()
            },
            agenda=agenda,
            headline=choose_headline(screen, agenda, view, hall.announcement),
            secret_tasks=duties,
            calls=_calls(None if view.running_ballot else agenda.step, duties),
            closing_rule=closing_rule,
            trustee_path=trustee_path,
            voiding_path=voiding_path,
            is_projected=is_projected,
            statuses=attendance_statuses(screen) if has_attendance and screen.presides else {},
            is_attending=screen.is_in_session and request.code in screen.conference.attending,
            is_absent=has_attendance
            and request.code in set(screen.state.members) - screen.conference.attending,
            own_votes=own_votes(screen),
            has_signed_pledge=screen.next_year.opened
            and pledges.has_signed(ledger.pledges, screen.next_year.subject, request.code),
            leaves_at=time_to_vote_after_leaving(screen),
            signer=request.source,
            shown_position=min(ledger.position, request.read.position),
            can_close_early=screen.year.judge_version >= RollCallClosed.SINCE,
            founder=ledger.root_authority,
            now=request.now,
            clock=_clock_task(screen),
        )


def _calls(step: Step | None, duties: Sequence[SecretTask]) -> list[str]:
    """Return the titles of what the meeting awaits from the visitor, for a phone that shows a receipt instead of this screen."""
    titles = [task.title for task in duties if task.duty not in {"unused", "destroying"}]
    if step and (step.button or step.link):
        titles.append(step.title)
    return titles


def _clock_task(screen: Screen) -> Task | None:
    """Return the task with which the authority moves a sandbox's clock."""
    request = screen.request
    if not (screen.year.is_authority and request.ledger.is_sandbox):
        return None
    tasks = request.tasks(request.now, screen.authority)
    return next((task for task in tasks if task.event_name == ClockAdvanced.word()), None)
