"""The search page, which finds units, clusters, kinds of document and events in all years, and sections of the guide."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from http import HTTPStatus
from typing import Annotated, Final, NamedTuple

from fastapi import APIRouter, Query
from fastapi.responses import HTMLResponse

from services.portal.core.rendering.page_route import PageRoute
from services.portal.features.help.guide_files import find_sections
from services.portal.features.papers.catalogue import (
    DOCUMENT_KINDS,
    DocumentKind,
    available_documents,
)
from services.reporting.engine.search_tokens import (
    SearchQuery,
    contains_phrase,
    parse_query,
    tokenise,
)
from services.reporting.read_models.log.search_queries import (
    FoundEntries,
    find_clusters,
    find_entries,
    find_units,
    has_search_index,
)
from services.reporting.read_models.registry.members import list_clusters_of_unit
from services.reporting.read_models.registry.units import clusters
from services.reporting.read_models.registry.year_kinds import cluster_year_kind
from services.reporting.read_models.year.cycles import all_cycles
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts import wire_names
lazy from services.portal.core.routing import Site
lazy from services.portal.papers.ballot_archives import BallotArchiveCache
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

PATH: Final = "/tim"
MAX_QUERY_LENGTH: Final = 200
PAGE_SIZE: Final = 25
_MAX_UNITS_WITH_DOCUMENTS: Final = 3
"""A query that matches more units than this is not about one of them, so their documents are not listed."""
_YEARS_WITH_DOCUMENTS: Final = 2
_MAX_GUIDE_SECTIONS: Final = 5
_EXCERPT_WORDS: Final = 40
_WORDS_BEFORE_MATCH: Final = 8
_CATEGORIES: Final = {
    "dien-hinh": wire_names(p.ExampleReported, p.ExampleFollowed, p.ExampleAdopted),
    "bao-cao": wire_names(u.ReportSubmittedV3, u.PeriodReportedV2),
}
"""The event types of each value of the ``loai`` filter."""


class FoundDocument(NamedTuple):
    """A search result: a kind of document whose name matches part of the query, and the cycles that match the rest."""

    kind: DocumentKind
    cycles: list[str]


class UnitDocuments(NamedTuple):
    """The kinds of document that a cycle has about one unit."""

    unit: str
    cycle: str
    kinds: list[DocumentKind]


@dataclass(frozen=True, slots=True)
class SearchResults:
    """All results of a search. The log entries are paginated; the other results are not."""

    query: SearchQuery
    units: list[str]
    clusters: list[Row]
    documents: list[FoundDocument]
    unit_documents: list[UnitDocuments]
    entries: FoundEntries

    @property
    def document_kinds(self) -> int:
        """The number of different kinds of document that were found."""
        about_units = {kind.code for found in self.unit_documents for kind in found.kinds}
        return len(about_units | {found.kind.code for found in self.documents})

    def excerpt(self, text: str) -> list[tuple[str, bool]]:
        """Return an excerpt of *text* around its best match, as a list of words, each flagged if it is in the search query."""
        words = re.sub(r"\s*\n\s*", " · ", text).split()
        tokens, wanted = [tokenise(word) for word in words], set(self.query.whole)
        hits = [index for index, word in enumerate(tokens) if wanted.intersection(word)]
        span = len(self.query.whole)
        phrases = (
            i for i in hits if contains_phrase(sum(tokens[i : i + span], ()), self.query.whole)
        )
        start = max(0, next(phrases, hits[0] if hits else 0) - _WORDS_BEFORE_MATCH)
        end = min(start + _EXCERPT_WORDS, len(words))
        shown = [(words[index], index in hits) for index in range(start, end)]
        return [("…", False)] * (start > 0) + shown + [("…", False)] * (end < len(words))


def search_pages(site: Site, language: str) -> APIRouter:
    """Return the route of the search page for one language."""
    routes = APIRouter(route_class=PageRoute)

    @routes.get(PATH)
    def search(
        q: str = "",
        category: Annotated[str, Query(alias="loai", pattern=f"^({'|'.join(_CATEGORIES)})?$")] = "",
        page: Annotated[int, Query(alias="trang", ge=1, le=1_000_000)] = 1,
    ) -> HTMLResponse:
        is_too_long = len(q) > MAX_QUERY_LENGTH
        query = None if is_too_long else parse_query(q)
        with site.read_models.open_snapshot() as read:
            is_ready = has_search_index(read)
            response = site.renderer.render_page(
                "search.html",
                language,
                PATH,
                read,
                typed=q,
                category=category,
                page=page,
                page_size=PAGE_SIZE,
                max_length=MAX_QUERY_LENGTH,
                is_ready=is_ready,
                guide=find_sections(query, language)[:_MAX_GUIDE_SECTIONS]
                if query and not category and page == 1
                else [],
                results=_search(read, site.boxes, query, category, page)
                if query and is_ready
                else None,
            )
        if is_too_long:
            response.status_code = HTTPStatus.BAD_REQUEST
        return response

    return routes


def _search(
    read: ReadSnapshot, boxes: BallotArchiveCache, query: SearchQuery, category: str, page: int
) -> SearchResults:
    entries = find_entries(
        read,
        query,
        types=_CATEGORIES.get(category, ()),
        offset=(page - 1) * PAGE_SIZE,
        limit=PAGE_SIZE,
    )
    if category:
        return SearchResults(query, [], [], [], [], entries)
    units = find_units(read, query)
    named = units if len(units) <= _MAX_UNITS_WITH_DOCUMENTS else []
    return SearchResults(
        query,
        units,
        find_clusters(read, query),
        _find_documents(read, query),
        [found for unit in named for found in _documents_about_unit(read, boxes, unit)],
        entries,
    )


def _documents_about_unit(
    read: ReadSnapshot, boxes: BallotArchiveCache, unit: str
) -> Iterator[UnitDocuments]:
    """Yield the documents about a unit in its latest years, newest first."""
    cycles = [
        cycle
        for authority, cluster in list_clusters_of_unit(read, unit)
        for cycle in all_cycles(read, authority=authority, cluster=cluster)
        if cycle.opened
    ]
    for cycle in sorted(cycles, key=lambda cycle: -cycle.year)[:_YEARS_WITH_DOCUMENTS]:
        available = available_documents(read, boxes, cycle.cycle)
        if kinds := [kind for kind, subjects in available if unit in subjects]:
            yield UnitDocuments(unit, cycle.cycle, kinds)


def _find_documents(read: ReadSnapshot, query: SearchQuery) -> list[FoundDocument]:
    """
    Return the kinds of official document whose names match a search query.

    Documents are generated on request and are not in the search index, so the list of document kinds is
    searched instead.
    """
    cluster_names = {
        (row["authority"], row["cluster"]): row["name_vi"] for row in read.rows(clusters)
    }
    cycles = {
        cycle.cycle: f"{cluster_names.get((cycle.authority, cycle.cluster), '')} năm "
        + cluster_year_kind(read, cycle.authority, cycle.cluster, cycle.year).name(cycle.year)
        for cycle in all_cycles(read)
        if cycle.opened
    }
    # Most queries never look at a cycle's name, so it is tokenised on first use.
    words_of = cache(tokenise)
    found = []
    for kind in DOCUMENT_KINDS.values():
        name = tokenise(f"{kind.vi} {kind.en}")
        rest = [phrase for phrase in query.phrases if not contains_phrase(name, phrase)]
        # One shared syllable, such as "biên" in a cluster's name, does not name a document.
        if rest and len(query.whole) - sum(map(len, rest)) <= 1:
            continue
        matching = [
            cycle
            for cycle, title in cycles.items()
            if not rest or all(contains_phrase(words_of(title), phrase) for phrase in rest)
        ]
        if matching:
            found.append(FoundDocument(kind, matching))
    return found
