"""The list of events, whose newest page follows the log."""

from dataclasses import dataclass, replace
from functools import partial
from typing import Annotated, Any, Final
from urllib.parse import urlencode

from fastapi import APIRouter, Depends, Query, Response
from fastapi.responses import HTMLResponse

from services.portal.core.live_parts import LIVE, Part, PollParameters
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.page_route import PageRoute
from services.portal.core.sealed_entries import count_founding_entries
from services.portal.features.registry.routes import UNITS_PER_PAGE
from services.reporting.read_models.log.timeline import recorded_event_types, timeline_entries
from services.reporting.read_models.registry.members import list_units_ever_in_cluster
from services.reporting.read_models.registry.organisations import read_shared_terminology
from services.reporting.read_models.registry.unit_queries import (
    count_units,
    get_name_lookup,
    unit_codes,
)
from services.reporting.read_models.year.cycles import all_cycles
from thidua.contracts import SERVICES, service_of
from thidua.contracts.ballots import ChairElected, VoteCast
from thidua.contracts.pledges import PledgeSigned
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import ReportSubmittedV3
from thidua.log import Names
from thidua.text import collation_key
from thidua.words.events import event_name
from thidua.words.terms import CLUSTER
lazy from services.portal.core.routing import Site
lazy from services.reporting.engine.snapshot import ReadSnapshot

PATH: Final = "/su-kien"
MAIN_EVENTS: Final = (ReportSubmittedV3, VoteCast, ChairElected, PledgeSigned)
COALESCE_SECONDS: Final = 0.5
"""The least time between two updates of the list. An entry after a quiet spell is shown at once."""
FLOOD_ENTRIES: Final = 50
FLOOD_SECONDS: Final = 5.0
"""The time between two updates of more than ``FLOOD_ENTRIES`` each. Nobody reads that fast, and recording needs the CPU."""
_NAMES: Final = Names()
_STREAMS: Final = {
    "log": _NAMES.log.removeprefix(_NAMES.prefix),
    **{name: _NAMES.inbox(name).removeprefix(_NAMES.prefix) for name in SERVICES},
}
# Only this site's own scripts, and no inline one.
_POLICY: Final = "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; object-src 'none'"


@dataclass(frozen=True, slots=True)
class EventsQuery:
    """A list's filters and page, with the deciding service and whether only the four main events are wanted."""

    listed: given.ListQuery
    service: str
    is_main_only: bool

    @property
    def filters(self) -> dict[str, str]:
        """The filters that were given, as query parameters."""
        filters = dict(self.listed.filters)
        if self.service:
            filters["service"] = self.service
        if self.is_main_only:
            filters["main"] = "1"
        return filters

    @property
    def wire_types(self) -> set[str] | None:
        """The types to list, or ``None`` for all."""
        chosen = self.listed.wire_types
        if not self.is_main_only:
            return chosen
        main = {name for model in MAIN_EVENTS for name in given.EVENT_TYPES[model.word()]}
        if chosen is None:
            return main
        return main & chosen


async def _parse_events_query(
    listed: given.ListParameters,
    service: Annotated[str, Query(pattern=f"^({'|'.join(SERVICES)})?$")] = "",
    main: Annotated[str, Query(pattern="^1?$")] = "",
) -> EventsQuery:
    return EventsQuery(listed, service, bool(main))


EventsParameters = Annotated[EventsQuery, Depends(_parse_events_query)]


def events_page(site: Site, language: str) -> APIRouter:
    routes = APIRouter(route_class=PageRoute)

    @routes.get(PATH)
    def show_events(query: EventsParameters) -> HTMLResponse:
        with site.read_models.open_snapshot() as read:
            is_live = query.listed.before is None and not read.is_earlier
            live_query = urlencode({**query.filters, "most": query.listed.most})
            page = site.renderer.render_page(
                "timeline.html",
                language,
                PATH,
                read,
                source="/v1/timeline",
                is_live=is_live,
                live_path=f"{LIVE}{PATH}?{live_query}",
                services=SERVICES,
                streams=_STREAMS,
                main_events=_named_types(read, [model.TYPE for model in MAIN_EVENTS], language),
                cycles=all_cycles(read),
                units=_unit_choices(read, query.listed),
                types=_type_choices(read, query, language),
                **_list_context(site, read, query),
            )
        if is_live:
            page.headers["content-security-policy"] = _POLICY
        return page

    return routes


def live_events(site: Site, language: str) -> APIRouter:
    routes = APIRouter()

    @routes.get(PATH)
    async def follow_events(poll: PollParameters, query: EventsParameters) -> Response:
        newest = replace(query, listed=replace(query.listed, before=None))
        render = partial(_render_list, site, language, newest)
        return await site.live_parts.respond(poll, (PATH, language, newest), render)

    return routes


def _render_list(
    site: Site, language: str, query: EventsQuery, shown: Part | None, age: float
) -> Part:
    if shown is not None and _is_too_soon(site.archive.position - shown.position, age):
        return shown
    with site.read_models.open_snapshot() as read:
        context = _list_context(site, read, query)
        page = site.renderer.render_page("timeline_update.html", language, PATH, read, **context)
        return Part(read.position, {"html": bytes(page.body).decode()})


def _is_too_soon(new_entries: int, age: float) -> bool:
    if new_entries > FLOOD_ENTRIES:
        return age < FLOOD_SECONDS
    return age < COALESCE_SECONDS


def _list_context(site: Site, read: ReadSnapshot, query: EventsQuery) -> dict[str, Any]:
    """Return what the page and its updates both show."""
    listed = query.listed
    entries = timeline_entries(
        read,
        subject=listed.subject,
        unit=listed.unit,
        type=query.wire_types,
        service=query.service or None,
        most=listed.most,
        before=listed.before,
    )
    founding = count_founding_entries(site.archive)
    if query.service:
        entries = [entry for entry in entries if entry.position > founding]
    deciders = {one.position: service_of(one.type) for one in entries if one.position > founding}
    more = None
    if len(entries) == listed.most:
        more = {**query.filters, "before": entries[-1].position}
    return {"entries": entries, "more": more, "query": query, "deciders": deciders}


def _named_types(read: ReadSnapshot, types: list[str], language: str) -> list[tuple[str, str]]:
    terms = CLUSTER
    if language != "en":
        terms = read_shared_terminology(read)
    return [(wire_type, terms.say(event_name(wire_type, language))) for wire_type in types]


def _type_choices(read: ReadSnapshot, query: EventsQuery, language: str) -> list[tuple[str, str]]:
    """Return the recorded types, and the chosen one even if its first event is yet to come."""
    types = recorded_event_types(read)
    chosen = query.listed.wire_types
    if chosen and chosen.isdisjoint(types):
        types.append(max(chosen))
    return sorted(_named_types(read, types, language), key=lambda pair: collation_key(pair[1]))


def _unit_choices(read: ReadSnapshot, query: given.ListQuery) -> list[str]:
    """Return the units to offer in the timeline's filter: the members of the selected cycle, or all units if there are few."""
    codes: set[str] = set()
    if query.subject and parse_subject(query.subject).is_cycle:
        subject = parse_subject(query.subject)
        codes.update(list_units_ever_in_cluster(read, subject.authority, subject.cluster or ""))
    elif count_units(read) <= UNITS_PER_PAGE:
        codes.update(unit_codes(read))
    if query.unit:
        codes.add(query.unit)
    return get_name_lookup(read).sort_by_name(codes)
