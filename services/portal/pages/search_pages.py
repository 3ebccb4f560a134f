"""The search page, which finds units, documents and events by name, with or without diacritics."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated, Final, NamedTuple

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse

from services.portal.documents.papers import available_documents
from services.portal.rendering.formatting import Formatter
from services.portal.rendering.page_route import PageRoute
from services.reporting.projections.cycles import all_cycles
from services.reporting.projections.timeline import TimelineEntry, timeline_entries
from services.reporting.projections.unit_queries import Unit, all_units
from thidua.text import search_form

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from services.portal.documents.ballot_archives import BallotArchiveCache
    from services.portal.history_cache import ReadModelProvider
    from services.portal.rendering.renderer import Renderer
    from services.reporting.snapshot import ReadSnapshot

PATH: Final = "/tim"
_MAX_QUERY_LENGTH: Final = 100
_ENTRIES_SEARCHED: Final = 2_000
"""The number of recent entries searched; each has to be formatted as text first."""
_MAX_RESULTS: Final = 50
_CYCLES_SEARCHED: Final = 4


class FoundPaper(NamedTuple):
    """A document in the search results: its cycle, kind and subject."""

    cycle: str
    code: str
    vi: str
    en: str
    about: str
    called: str


def search_pages(
    moments: ReadModelProvider, boxes: BallotArchiveCache, renderer: Renderer, language: str
) -> APIRouter:
    """Return the route of the search page for one language."""
    routes = APIRouter(route_class=PageRoute)

    @routes.get(PATH)
    def search(q: Annotated[str, Query(max_length=_MAX_QUERY_LENGTH)] = "") -> HTMLResponse:
        matches = matcher(q)
        with moments.reading() as read:
            papers = _recent_documents(read, boxes, language) if q else ()
            return renderer.page(
                "search.html",
                language,
                PATH,
                read,
                typed=q,
                looked=_ENTRIES_SEARCHED,
                units=[item for item in all_units(read) if matches(*_unit_names(item))]
                if q
                else [],
                papers=[
                    item for item in papers if matches(item.vi, item.en, item.called, item.cycle)
                ],
                entries=_matching_entries(read, matches) if q else [],
            )

    return routes


def matcher(query: str) -> Callable[..., bool]:
    """Return a predicate that checks whether texts contain every word of *query*, ignoring case and diacritics."""
    words = search_form(query).split()

    def matches(*texts: str) -> bool:
        haystack = search_form(" ".join(texts))
        return bool(words) and all(word in haystack for word in words)

    return matches


def _unit_names(unit: Unit) -> Iterator[str]:
    yield unit.unit
    for name in unit.names:
        yield from (name.name_vi, name.short_vi, name.name_en or "")


def _recent_documents(
    read: ReadSnapshot, boxes: BallotArchiveCache, language: str
) -> Iterator[FoundPaper]:
    for summary in all_cycles(read)[:_CYCLES_SEARCHED]:
        formatter = Formatter(language, read, summary.cycle)
        for kind, abouts in available_documents(read, boxes, summary.cycle):
            for about in abouts:
                called = formatter.display_name(about) or ""
                yield FoundPaper(summary.cycle, kind.code, kind.vi, kind.en, about, called)


def _matching_entries(read: ReadSnapshot, matches: Callable[..., bool]) -> list[TimelineEntry]:
    recent = timeline_entries(read, most=_ENTRIES_SEARCHED)
    return [entry for entry in recent if matches(entry.vi, entry.en)][:_MAX_RESULTS]
