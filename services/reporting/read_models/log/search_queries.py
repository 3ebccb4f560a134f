"""Queries on the search read model. Results that contain the whole query as a phrase come first."""

from collections.abc import Collection, Iterable, Iterator
from functools import cache
from typing import NamedTuple

from sqlalchemy import ColumnElement, Table, case, func, select

from services.reporting.engine.full_text import SearchPhrase, build_match_condition
from services.reporting.engine.name_order import name_key
from services.reporting.engine.search_tokens import (
    SearchQuery,
    contains_phrase,
    event_type_token,
    title_token,
    tokenise,
)
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.log.search_index import search_entries, search_names
from services.reporting.read_models.log.timeline import TimelineEntry, timeline_entries_at_positions
from services.reporting.read_models.registry.changed_names import name_versions
from services.reporting.read_models.registry.units import clusters, unit_names
from services.reporting.read_models.year.cycles import cycles
from thidua.words.events import EVENTS, event_name
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


class FoundEntry(NamedTuple):
    """A log entry that matches a query, with its free text."""

    entry: TimelineEntry
    text: str


class FoundEntries(NamedTuple):
    """One page of matching entries, and the number of matches on all pages."""

    total: int
    page: list[FoundEntry]


def has_search_index(read: ReadSnapshot) -> bool:
    """Return whether the live read models have the index. Those built by an older release do not."""
    return read.has_table(search_entries)


def find_units(read: ReadSnapshot, query: SearchQuery) -> list[str]:
    """Return the codes of the units with a matching present or former name."""
    return list(dict.fromkeys(row["unit"] for row in _find_names(read, query, unit_names)))


def find_clusters(read: ReadSnapshot, query: SearchQuery) -> list[Row]:
    """Return the clusters with a matching name."""
    return _find_names(read, query, clusters)


def _find_names(read: ReadSnapshot, query: SearchQuery, named: Table) -> list[Row]:
    index, table = read.table(search_names), read.table(named)
    # The join leaves out the names that were corrected or withdrawn.
    statement = (
        select(table, index.c.words)
        .join_from(table, index, table.c.position == index.c.position)
        .where(
            build_match_condition(read.connection, index, [[phrase] for phrase in query.phrases])
        )
    )
    return sorted(
        (
            read.mask.mask_row(named, dict(row))
            for row in read.connection.execute(statement).mappings()
        ),
        key=lambda row: (
            not contains_phrase(tuple(row["words"].split()), query.whole),
            name_key(row.get("short_vi") or row["name_vi"]),
        ),
    )


def find_entries(
    read: ReadSnapshot,
    query: SearchQuery,
    *,
    types: Collection[str] = (),
    offset: int = 0,
    limit: int,
) -> FoundEntries:
    """
    Return matching entries, newest first among equally good matches, optionally only those of some *types*.

    A phrase may occur in the entry's free text, its unit's name, its year, or the name of its event type or title.
    """
    index, connection = read.table(search_entries), read.connection
    names = [*_event_type_names().items(), *_title_names(read)]
    conditions = [
        build_match_condition(connection, index, [_with_tokens(p, names) for p in query.phrases])
    ]
    if types:
        conditions.append(index.c.type.in_(types))
    if read.mask:
        conditions.append(index.c.position.not_in(withheld_positions_in_index(read, *conditions)))
    total = connection.execute(
        select(func.count()).select_from(index).where(*conditions)
    ).scalar_one()
    is_phrase = build_match_condition(connection, index, [_with_tokens(query.whole, names)])
    rows = connection.execute(
        select(index.c.position, index.c.text)
        .where(*conditions)
        .order_by(case((is_phrase, 0), else_=1), index.c.position.desc())
        .offset(offset)
        .limit(limit)
    ).all()
    entries = timeline_entries_at_positions(read, (position for position, _ in rows))
    return FoundEntries(total, [FoundEntry(entries[position], text) for position, text in rows])


def withheld_positions_in_index(read: ReadSnapshot, *conditions: ColumnElement[bool]) -> list[int]:
    """Return the log positions of the matching search index rows that contain text hidden by an authority, or a copy of such text."""
    index, entries = read.table(search_entries), read.table(timeline)
    statement = (
        select(index.c.position, index.c.text, entries.c.subject, entries.c.unit)
        .join_from(index, entries, index.c.position == entries.c.position)
        .where(index.c.text != "", *conditions)
    )
    positions = []
    for position, text, subject, unit in read.connection.execute(statement):
        texts = [text, *text.split("\n")]
        if position in read.mask.entries or read.mask.apply(texts, subject, unit) != texts:
            positions.append(position)
    return positions


def published_rows(read: ReadSnapshot, table: Table) -> Iterator[Row]:
    """Yield the rows of any table for a download, without any withheld text."""
    if table is not search_entries or not read.mask or not read.has_table(table):
        return read.scan(table)
    # The index also holds each text as separate words, which the mask does not recognise.
    hidden = set(withheld_positions_in_index(read))
    return (row for row in read.scan(table) if row["position"] not in hidden)


def _with_tokens(
    phrase: SearchPhrase, names: Iterable[tuple[str, SearchPhrase]]
) -> list[SearchPhrase]:
    """Return the search alternatives for *phrase*: the phrase itself, and the index tokens whose *names* contain it."""
    named = ((token,) for token, name in names if contains_phrase(name, phrase))
    return [phrase, *dict.fromkeys(named)]


def _title_names(read: ReadSnapshot) -> Iterator[tuple[str, SearchPhrase]]:
    """Yield the index token of each year's titles with each present or former name."""
    years = {f"{authority}/{year}" for authority, year in read.values(cycles, "authority", "year")}
    for regulation, titles in read.values(name_versions, "named", "names", named=years):
        for code, names in titles.items():
            token = title_token(regulation, code)
            yield from ((token, tokenise(name)) for name in names if name)


@cache
def _event_type_names() -> dict[str, SearchPhrase]:
    return {
        event_type_token(kind): tokenise(f"{event_name(kind, 'vi')} {event_name(kind, 'en')}")
        for kind in EVENTS
    }
