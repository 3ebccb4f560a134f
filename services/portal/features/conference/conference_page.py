"""The conference page, which the hall's big screen, the presiding unit, members' phones and the vote counters all use."""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING, Annotated, Final

from fastapi import APIRouter, Header, Query, Request, Response
from fastapi.responses import HTMLResponse, JSONResponse, RedirectResponse

from services.access.guard import READER
from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.request_context import POLICY, ROOT, DeskPages, read_form
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.page_route import request_address
from services.portal.core.rendering.qr_codes import qr_code
from services.portal.core.workspace.draft import Change, Draft
from services.portal.features.conference.conference import (
    ballot_counts_match,
    conference_view,
    counting_board_successors,
    group_by_step,
    shorten_names,
)
from services.portal.features.conference.steps.agenda import Agenda
from services.portal.features.conference.steps.step import Screen, plan_step
from services.reporting.projections.year.cycles import find_cycle
from thidua.clock import local_day
from thidua.contracts._subject import parse_subject
from thidua.contracts.ballots import RollCallClosed
from thidua.contracts.units import ClockAdvanced

if TYPE_CHECKING:
    from services.portal.core.desk.tasks import Task
    from services.portal.core.history_cache import ReadModelProvider
    from services.portal.core.ledger.ledger import LiveLedger
    from services.portal.core.rendering.renderer import Renderer

PATH: Final = "/{code}/hoi-nghi/{authority}/{cluster}/{year}"
_JOIN: Final = "/hoi-nghi"

StartItem = Annotated[str, Query(alias="muc")]
"""The item from which the presiding unit continues the agenda."""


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

    def show_join_page(self, cycle: given.Cycle) -> Response:
        """Render the page that the QR code on the conference's screen leads to, on which a delegate selects their unit unless their session names it."""
        ledger = self.live.latest_snapshot()
        require_found(ledger.shared_cycle_state(cycle).opened or None, cycle)
        members = ledger.members(cycle, local_day(ledger.now(self.clock.now())))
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
        self, request: Request, code: given.Code, cycle: given.Cycle, start: StartItem = ""
    ) -> Response:
        """Return the events of the posted step for the browser to sign."""
        typed = await read_form(request)
        posted = {
            key: Change(texts[0].replace("\r\n", "\n").strip()) for key, texts in typed.items()
        }
        return await asyncio.to_thread(self._plan, code, cycle, start, posted)

    def _plan(self, code: str, cycle: str, start: str, posted: Draft) -> Response:
        with self.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            screen = Screen(self.build_request_context(code, read), self.live, cycle, posted)
            answer = plan_step(screen, Agenda(screen, start).step)
        return JSONResponse(answer, headers={"cache-control": "no-store"})

    def show(
        self,
        request: Request,
        code: given.Code,
        cycle: given.Cycle,
        start: StartItem = "",
        if_none_match: Annotated[str | None, Header()] = None,
    ) -> Response:
        """
        Render the conference page, or respond with HTTP 304 if nothing has changed.

        Every client polls this page every few seconds.
        """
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
            of_year = require_found(find_cycle(read, cycle), cycle)
            registry, today = (
                desk_request.ledger.registry(of_year.authority),
                local_day(desk_request.now),
            )
            members = tuple(
                unit
                for unit in desk_request.ledger.members(cycle, today)
                if registry.units[unit].exists(today)
            )
            view = conference_view(read, cycle, members)
            tasks_by_step = group_by_step(desk_request.tasks(desk_request.now, cycle), cycle, view)
            screen = Screen(desk_request, self.live, cycle)

            def with_title(task: Task) -> tuple[Task, str]:
                return task, task_title(task, desk_request.display_names(task))

            join = (
                f"{request_address(request).site}{desk_request.formatter.root}{ROOT}{_JOIN}/{cycle}"
            )
            response = self.render_page(
                "conference.html",
                f"{ROOT}/{code}/hoi-nghi/{cycle}",
                read,
                desk_request.ledger,
                cycle=cycle,
                code=code,
                of_year=of_year,
                at=view,
                join=join,
                may_record=code
                in {
                    of_year.authority,
                    view.led.chair,
                    view.led.deputy,
                    *desk_request.ledger.shared_cycle_state(cycle).recording.recorders,
                },
                qr=qr_code(
                    join,
                    desk_request.formatter.t("Mã QR của địa chỉ này", "QR code of this address"),
                ),
                agree=ballot_counts_match,
                keyless=screen.keyless,
                took_over=counting_board_successors(registry, view, local_day(desk_request.now)),
                brief=shorten_names({unit: desk_request.formatter.name(unit) for unit in members}),
                steps={
                    step: [with_title(step_task) for step_task in step_tasks]
                    for step, step_tasks in tasks_by_step.items()
                },
                agenda=Agenda(screen, start),
                signer=desk_request.source,
                shown_position=min(desk_request.ledger.position, read.position),
                can_close_early=screen.year.judge_version >= RollCallClosed.SINCE,
                founder=desk_request.ledger.root_authority,
                now=desk_request.now,
                clock=next(
                    (
                        step_task
                        for step_task in desk_request.tasks(
                            desk_request.now, parse_subject(cycle).authority
                        )
                        if step_task.event_name == ClockAdvanced.word()
                    ),
                    None,
                ),
            )
        response.headers.update(headers)
        return response
