"""One field that finds units, papers and events by name, typed with tone marks or without."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated, Final, NamedTuple

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse

from services.portal.documents.papers import papers_of
from services.portal.rendering.page_route import PageRoute
from services.portal.rendering.speech import Speech
from services.reporting.projections.cycles import all_cycles
from services.reporting.projections.timeline import Happening, happenings
from services.reporting.projections.unit_queries import Unit, all_units
from thidua.text import search_form

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from services.portal.documents.boxes import Boxes
    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer
    from services.reporting.reading import Reading

PATH: Final = "/tim"
_MOST_TYPED: Final = 100
_ENTRIES: Final = 2_000
"""So many of the newest entries are looked through: each is put into words first."""
_SHOWN: Final = 50
_YEARS: Final = 4


class FoundPaper(NamedTuple):
    """A kind of paper of a year, and what it is about."""

    cycle: str
    code: str
    vi: str
    en: str
    about: str
    called: str


def search_pages(moments: Moments, boxes: Boxes, renderer: Renderer, language: str) -> APIRouter:
    """The page in one language."""
    routes = APIRouter(route_class=PageRoute)

    @routes.get(PATH)
    def search(q: Annotated[str, Query(max_length=_MOST_TYPED)] = "") -> HTMLResponse:
        names = matcher(q)
        with moments.reading() as read:
            papers = _papers(read, boxes, language) if q else ()
            return renderer.page(
                "search.html",
                language,
                PATH,
                read,
                typed=q,
                looked=_ENTRIES,
                units=[one for one in all_units(read) if names(*_called(one))] if q else [],
                papers=[one for one in papers if names(one.vi, one.en, one.called, one.cycle)],
                entries=_entries(read, names) if q else [],
            )

    return routes


def matcher(typed: str) -> Callable[..., bool]:
    """Whether all words of *typed* stand in some texts, capitals and tone marks aside."""
    words = search_form(typed).split()

    def matches(*texts: str) -> bool:
        told = search_form(" ".join(texts))
        return bool(words) and all(word in told for word in words)

    return matches


def _called(unit: Unit) -> Iterator[str]:
    yield unit.unit
    for name in unit.names:
        yield from (name.name_vi, name.short_vi, name.name_en or "")


def _papers(read: Reading, boxes: Boxes, language: str) -> Iterator[FoundPaper]:
    for one in all_cycles(read)[:_YEARS]:
        speech = Speech(language, read, one.cycle)
        for kind, abouts in papers_of(read, boxes, one.cycle):
            for about in abouts:
                called = speech.called(about) or ""
                yield FoundPaper(one.cycle, kind.code, kind.vi, kind.en, about, called)


def _entries(read: Reading, names: Callable[..., bool]) -> list[Happening]:
    told = happenings(read, most=_ENTRIES)
    return [one for one in told if names(one.vi, one.en)][:_SHOWN]
