"""The page of a conference: the same for the projector, for who presides, for each member's phone and for the counting board."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated, Final

from fastapi import APIRouter, Header, Response
from fastapi.responses import HTMLResponse

from services.portal.desk.conference import (
    agree,
    brief,
    by_step,
    keyless,
    next_step,
    sitting,
    took_over,
)
from services.portal.desk.names import title_of
from services.portal.desk.visit import POLICY, ROOT, DeskPages
from services.portal.rendering import parameters as given
from services.portal.rendering.faults import found
from services.reporting.projections.cycles import cycle_of
from thidua.clock import local_day

if TYPE_CHECKING:
    from services.portal.desk.duties import Task
    from services.portal.desk.ledger import LiveLedger
    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer

PATH: Final = "/{code}/hoi-nghi/{authority}/{cluster}/{year}"


def conference_pages(moments: Moments, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """The conference of every year, as each code sees it."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        page = _Page(moments, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}{PATH}", page.show)
    return routes


class _Page(DeskPages):
    """The page in one language."""

    def show(
        self,
        code: given.Code,
        cycle: given.Cycle,
        if_none_match: Annotated[str | None, Header()] = None,
    ) -> Response:
        """The conference as it stands; nothing new is answered in no time, since everybody asks every few seconds."""
        with self.moments.reading() as read:
            tag = f'"{self.live.newest().position}-{read.position}"'
            headers = {"etag": tag, "cache-control": "no-cache"}
            # A proxy that compresses a page makes its tag a weak one.
            if if_none_match is not None and if_none_match.removeprefix("W/") == tag:
                # A browser takes an unchanged page's headers from this answer, the policy too.
                return Response(
                    status_code=304, headers={**headers, "content-security-policy": POLICY}
                )
            visit = self.visit(code, read)
            of_year = found(cycle_of(read, cycle), cycle)
            authority, cluster, _ = cycle.split("/")
            registry = visit.ledger.registry(authority)
            members = registry.members(cluster, local_day(visit.now))
            at = sitting(read, cycle, members)
            known = by_step(visit.tasks(visit.now), cycle, at)
            first = next_step(known, at)

            def called(task: Task) -> tuple[Task, str]:
                return task, title_of(task, visit.names(task))

            made = self.page(
                "conference.html",
                f"{ROOT}/{code}/hoi-nghi/{cycle}",
                read,
                visit.ledger,
                cycle=cycle,
                code=code,
                of_year=of_year,
                at=at,
                agree=agree,
                keyless=keyless(registry, members),
                took_over=took_over(registry, at, local_day(visit.now)),
                brief=brief({unit: visit.speech.name(unit) for unit in members}),
                steps={step: [called(one) for one in some] for step, some in known.items()},
                first=None if first is None else called(first),
                now=visit.now,
                clock=next(
                    (one for one in visit.tasks(visit.now) if one.event == "clock-advanced"), None
                ),
            )
        made.headers.update(headers)
        return made
