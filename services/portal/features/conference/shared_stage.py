"""The stage: the part of a conference's screen that is the same for everybody, and on which the phones wait."""

from functools import partial
from typing import Final

from fastapi import APIRouter, Response

from services.portal.core.desk.request_context import DeskPages, DeskRequest
from services.portal.core.live_parts import REFRESH_SECONDS, Part, PollParameters
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.features.conference.changes import read_last_entries
from services.portal.features.conference.hall import Hall
from services.portal.features.conference.headline import choose_headline
from services.portal.features.conference.steps.agenda import Agenda
from services.portal.features.conference.steps.step import Screen
from services.portal.features.conference.vote_offer import vote_offer
from services.reporting.read_models.year.cycles import find_cycle
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.routing import Site

STAGE: Final = "/hoi-nghi"
COALESCE_SECONDS: Final = 2.0
"""The least time between two versions of the stage in one phase. A new phase is announced at once."""


def live_stage(site: Site, language: str) -> APIRouter:
    routes = APIRouter()
    stage = _Stage(site.read_models, site.renderer, site.live, language)

    @routes.get(f"{STAGE}/{{authority}}/{{cluster}}/{{year}}")
    async def follow_stage(poll: PollParameters, cycle: given.Cycle) -> Response:
        render = partial(stage.render, cycle)
        return await site.live_parts.respond(poll, (STAGE, language, cycle), render)

    return routes


class _Stage(DeskPages):
    def render(self, cycle: str, shown: Part | None, age: float) -> Part:
        with self.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            request = self.build_request_context(parse_subject(cycle).authority, read)
            position = min(request.ledger.position, read.position)
            if shown is None:
                return self._render(request, cycle, Hall(request, cycle), position)
            last = read_last_entries(read, cycle)
            if last.any <= shown.position and age < REFRESH_SECONDS:
                # Only other clusters have new entries.
                return Part(position, shown.content)
            if request.ledger.position < last.step and age < REFRESH_SECONDS:
                # The archive is about to seal the step, and a phone would ignore a stage with the older position.
                return shown
            is_early = age < COALESCE_SECONDS
            if is_early and last.step <= shown.position:
                return shown
            hall = Hall(request, cycle)
            if is_early and hall.changes.phase == shown.content["phase"]:
                return shown
            return self._render(request, cycle, hall, position)

    def _render(self, request: DeskRequest, cycle: str, hall: Hall, position: int) -> Part:
        # The projector's view, so that it has nothing that some reader of the hall may not see.
        screen = Screen(request, self.live, cycle, is_projected=True, state=hall.state)
        headline = choose_headline(screen, Agenda(screen), hall.view, hall.announcement)
        page = self.render_page(
            "conference_stage.html",
            "",
            request.read,
            request.ledger,
            headline=headline,
            **hall.stage_context(),
        )
        content = {
            "stage": bytes(page.body).decode(),
            "phase": hall.changes.phase,
            "version": hall.changes.version,
            "votes": hall.changes.votes,
            "offer": vote_offer(screen),
        }
        return Part(position, content)
