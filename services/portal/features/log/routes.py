"""The routes of the log's entries, restores and versions of the decision rules."""

from pathlib import Path
from typing import Any, Final
from urllib.parse import urlencode

from fastapi import APIRouter
from fastapi.responses import HTMLResponse

from services.portal.core.api_responses import Answer, Counted, Listed
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.routing import Feature, Site
from services.portal.features.log.activation_check import check_judge_version
from services.portal.features.log.events_page import events_page, live_events
from services.portal.features.log.judge_upgrade import judge_upgrade_pages
from services.portal.features.log.outdated_closing import check_first_closing
from services.portal.features.log.restore_page import restore_pages
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.log.parked import ParkedEntry, parked_entries
from services.reporting.read_models.log.refused import (
    RefusedEvent,
    find_refused_event,
    refused_events,
)
from services.reporting.read_models.log.timeline import (
    TimelineEntry,
    count_entries_by_outcome,
    find_timeline_entry,
    timeline_entries,
)


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    def build_list_response(
        read: ReadSnapshot, path: str, part: given.ListQuery, data: list[Any]
    ) -> Listed[Any]:
        has_more = len(data) == part.most and data[-1].position > 1
        query: dict[str, Any] = {**part.filters, "most": part.most}
        if read.is_earlier:
            query["as_of"] = read.position
        next_url = (
            f"{path}?{urlencode({**query, 'before': data[-1].position})}" if has_more else None
        )
        return Listed(position=read.position, sandbox=site.sandbox, data=data, next=next_url)

    @routes.get("/timeline", summary="Dòng sự kiện / the timeline")
    def timeline(part: given.ListParameters) -> Listed[TimelineEntry]:
        """List descriptions of log entries, newest first, optionally filtered by subject, unit or type."""
        with site.read_models.open_snapshot() as read:
            data = _list_timeline(read, part)
            return build_list_response(read, "/v1/timeline", part, data)

    @routes.get("/timeline/{position}", summary="Một mục của nhật ký / one entry")
    def entry(position: given.Position) -> Answer[TimelineEntry]:
        """Return the description of the log entry at a position."""
        with site.read_models.open_snapshot() as read:
            data = require_found(find_timeline_entry(read, position=position), position)
            return site.answer(read, data)

    @routes.get("/entries", summary="Số mục theo kết quả / entries by outcome")
    def entries() -> Answer[Counted]:
        """Return the numbers of recorded and refused entries."""
        with site.read_models.open_snapshot() as read:
            return site.answer(read, count_entries_by_outcome(read))

    @routes.get("/refused", summary="Sự kiện bị từ chối / refused events")
    def refused(part: given.ListParameters) -> Listed[RefusedEvent]:
        """List refused events without their content, newest first, optionally filtered by subject, sending unit or type."""
        with site.read_models.open_snapshot() as read:
            data = _list_refused(read, part)
            return build_list_response(read, "/v1/refused", part, data)

    @routes.get("/refused/{position}", summary="Một sự kiện bị từ chối / one refused event")
    def refused_one(position: given.Position) -> Answer[RefusedEvent]:
        """Return the reason that an event was refused and what its publisher can do."""
        with site.read_models.open_snapshot() as read:
            return site.answer(read, require_found(find_refused_event(read, position), position))

    @routes.get("/parked", summary="Mục để riêng / parked entries")
    def parked() -> Answer[list[ParkedEntry]]:
        """List the entries that could not be applied to the read models, with the reasons."""
        with site.read_models.open_snapshot() as read:
            return site.answer(read, parked_entries(read))

    return routes


def _pages(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get("/tu-choi")
    def refused_events_page(part: given.ListParameters) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            entries = _list_refused(read, part)
            more = entries[-1].position if len(entries) == part.most else None
            return site.renderer.render_page(
                "refused.html",
                language,
                "/tu-choi",
                read,
                source="/v1/refused",
                filters=part.filters,
                entries=entries,
                more=more,
            )

    @routes.get("/de-rieng")
    def parked_entries_page() -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            entries = parked_entries(read)
            return site.renderer.render_page(
                "parked.html", language, "/de-rieng", read, source="/v1/parked", entries=entries
            )

    return routes


def _list_timeline(read: ReadSnapshot, query: given.ListQuery) -> list[TimelineEntry]:
    return timeline_entries(
        read,
        subject=query.subject,
        unit=query.unit,
        type=query.wire_types,
        most=query.most,
        before=query.before,
    )


def _list_refused(read: ReadSnapshot, query: given.ListQuery) -> list[RefusedEvent]:
    return refused_events(
        read,
        subject=query.subject,
        unit=query.unit,
        types=query.wire_types,
        most=query.most,
        before=query.before,
    )


FEATURE: Final = Feature(
    Path(__file__).parent,
    api=[_api],
    pages=[events_page, _pages],
    live_parts=[live_events],
    desk=[judge_upgrade_pages, restore_pages],
    checks=[check_judge_version, check_first_closing],
)
