"""The timeline: one row per entry with the facts its sentence is made of."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date, datetime
from decimal import Decimal
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from sqlalchemy import (
    ColumnElement,
    Index,
    Table,
    Text,
    column,
    exists,
    func,
    literal_column,
    select,
    values,
)

from services.reporting.columns import (
    bound,
    code,
    document,
    event_hash,
    moment,
    number,
    position,
    read_model,
    text,
)
from services.reporting.projected import as_text
from services.reporting.projection import Projection
from services.reporting.projections.ballot_queries import ballot_names
from services.reporting.projections.keys import keys
from services.reporting.projections.organisations import shared_terms, terms_of
from services.reporting.projections.parked import parked
from services.reporting.projections.pledge_queries import target_names
from services.reporting.projections.refused import refusals
from services.reporting.projections.rules import title_names
from services.reporting.projections.unit_queries import Names, names
from services.reporting.projections.wording import refusal_sentence, sentence
from thidua.clock import format_instant, parse_instant
from thidua.contracts import CONTRACTS
from thidua.contracts.base import format_points
from thidua.words.events import EVENTS

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from services.reporting.projected import ProjectedEntry
    from services.reporting.reading import Reading
    from services.reporting.rows import Row, Rows
    from thidua.contracts import EventData
    from thidua.words.terms import Terms

timeline = read_model(
    "timeline",
    "Mọi mục của nhật ký",
    "Every entry of the log",
    position(key=True),
    moment("rx"),
    moment("time", "thời điểm bên gửi ghi", "time the publisher states"),
    code("outcome"),
    code("type", index=True),
    code("subject", index=True),
    code("unit"),
    text("source"),
    code("kid"),
    bound(number("seq")),
    bound(text("id")),
    code("code"),
    document("facts"),
    event_hash(),
    appended=True,
)
_INDEXED: Final = 4
"""Letters of a hash in its index. Hashes come in no order, so each batch rewrites pages all over it; this keeps them few."""


def _hash_begins(table: Table) -> ColumnElement[str]:
    # As literals: a database finds the index by the text of its expression.
    return func.substr(table.c.hash, literal_column("1"), literal_column(str(_INDEXED)))


Index("ix_timeline_hash_begins", _hash_begins(timeline))

TIMELINE = Projection("timeline", "Dòng sự kiện", "Timeline", 1, timeline)

_FACTS: Final = {kind: words.facts for kind, words in EVENTS.items()}


@TIMELINE.on_all
def _happened(entry: ProjectedEntry, data: EventData | None, rows: Rows) -> None:
    facts: dict[str, Any] | None = None
    if entry.outcome == "recorded":
        wanted = _FACTS.get(entry.type, ())
        facts = {name: _plain(getattr(data, name)) for name in wanted} if wanted else None
    source = entry.source
    if entry.outcome == "said" and (key := rows.get(keys, entry.kid)):
        source = key["owner"]
    rows.put(
        timeline,
        position=entry.position,
        rx=entry.rx,
        time=entry.time,
        outcome=entry.outcome,
        type=entry.type,
        subject=entry.subject,
        unit=getattr(data, "unit", None) or (source[7:] if source.startswith("/units/") else None),
        source=source,
        kid=entry.kid,
        seq=entry.seq,
        id=entry.id,
        code=entry.code,
        facts=facts,
        hash=entry.hash,
    )


def _plain(fact: object) -> str | int | bool | list[str] | None:
    if fact is None or isinstance(fact, (str, int)):
        return fact
    if isinstance(fact, Decimal):
        return format_points(fact)
    if isinstance(fact, date):
        return as_text(fact)
    if isinstance(fact, dict):
        return list(fact)
    if isinstance(fact, tuple):
        return [one if isinstance(one, str) else str(getattr(one, "unit", one)) for one in fact]
    return str(fact)


@dataclass(frozen=True, slots=True)
class Happening:
    """One entry in words, with what a page links to; ``facts`` are what the sentences are made of."""

    position: int
    rx: str
    time: str
    outcome: str
    type: str
    subject: str
    unit: str | None
    source: str
    kid: str
    seq: int
    id: str
    code: str | None
    hash: str
    facts: dict[str, Any]
    vi: str
    en: str


def happenings(
    read: Reading,
    *,
    subject: str | None = None,
    unit: str | None = None,
    type: str | None = None,  # noqa: A002 - the wire's own word
    source: str | None = None,
    most: int = 100,
    before: int | None = None,
) -> list[Happening]:
    """The last entries in words, newest first, before a position if it is given."""
    only = {"subject": subject, "unit": unit, "type": type, "source": source}
    wanted = {name: value for name, value in only.items() if value is not None}
    rows = read.newest(timeline, "position", most=most, before=before, **wanted)
    return _in_words(read, rows)


def happening(
    read: Reading, *, position: int | None = None, event: str | None = None
) -> Happening | None:
    """One entry in words, by its position or its event's hash."""
    if event is not None:
        here = read.table(timeline)
        # The whole hash is compared here: with it in the query, SQLite leaves the index aside.
        alike = select(here.c.position, here.c.hash).where(_hash_begins(here) == event[:_INDEXED])
        found = read.connection.execute(alike)
        position = min((at for at, whole in found if whole == event), default=0)
    row = read.one(timeline, position=position)
    return None if row is None else _in_words(read, [row])[0]


def in_words_at(read: Reading, positions: Iterable[int]) -> dict[int, Happening]:
    """The entries at *positions* in words; what a year calls things is looked up once for all."""
    rows = (read.one(timeline, position=position) for position in positions)
    told = _in_words(read, [row for row in rows if row is not None])
    return {one.position: one for one in told}


def newest_moment(read: Reading) -> datetime | None:
    """The arrival of the last entry: the present of the read models."""
    row = read.newest(timeline, "position", most=1)
    return parse_instant(row[0]["rx"]) if row else None


def position_at(read: Reading, moment: datetime) -> int:
    """The last position before the first entry that arrived after *moment*."""
    here = read.table(timeline)
    later = select(func.min(here.c.position)).where(here.c.rx > format_instant(moment))
    first = read.connection.execute(later).scalar_one()
    return read.position if first is None else int(first) - 1


def types_told(read: Reading) -> list[str]:
    """The types of all events that were recorded."""
    here = read.table(timeline)
    known = values(column("type", Text), name="known").data([(one,) for one in CONTRACTS]).cte()
    # Each type is looked for by the index; the log is not read.
    recorded = exists().where(here.c.type == known.c.type, here.c.outcome == "recorded")
    return [*read.connection.execute(select(known.c.type).where(recorded)).scalars()]


def entries_by_outcome(read: Reading) -> dict[str, int]:
    """How many entries were recorded, refused for a rule, and refused for their form."""
    # Nearly all are recorded, and each entry is here once or parked: the few others are counted.
    refused, said = (read.count(refusals, outcome=outcome) for outcome in ("refused", "said"))
    recorded = read.position - read.count(parked) - refused - said
    return {"recorded": recorded, "refused": refused, "said": said}


def _in_words(read: Reading, rows: list[Row]) -> list[Happening]:
    called, of_registry = names(read), _YearNames({}, {}, {}, shared_terms(read))
    years: dict[tuple[str, str], _YearNames] = {}
    return [_happening(read, row, called, years, of_registry) for row in rows]


class _YearNames(NamedTuple):
    """What the titles, the ballots and the pledge's targets of one year are called, by code, and the terms of its cluster."""

    titles: Mapping[str, str]
    ballots: Mapping[str, str]
    targets: Mapping[str, str]
    terms: Terms


def _happening(
    read: Reading,
    row: Row,
    called: Names,
    years: dict[tuple[str, str], _YearNames],
    of_registry: _YearNames,
) -> Happening:
    subject = row["subject"]
    words: dict[str, Any] = {}
    for language in ("vi", "en"):
        if "/" in subject and (subject, language) not in years:
            english = language == "en"
            years[subject, language] = _YearNames(
                title_names(read, subject, english=english),
                ballot_names(read, subject, english=english),
                target_names(read, subject),
                terms_of(read, subject),
            )
        of_year = years.get((subject, language), of_registry)
        if row["outcome"] == "recorded":
            words[language] = sentence(row, called, *of_year, language)
        else:
            words[language] = refusal_sentence(row, called, of_year.terms, language)
    given = {name: row[name] for name in Happening.__slots__ if name in row}
    return Happening(**{**given, "facts": row["facts"] or {}}, **words)
