"""The timeline read model: one row per log entry, with the facts needed to describe the entry in a sentence."""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import date, datetime
from decimal import Decimal
from typing import Any, Final, NamedTuple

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

from services.reporting.engine.projected_entry import ProjectedEntry, format_log_time
from services.reporting.engine.projection import Projection
from services.reporting.read_models.keys.keys import keys
from services.reporting.read_models.log.corrections import Replacement, replacements_at_positions
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.log.parked import parked
from services.reporting.read_models.log.refused import refusals
from services.reporting.read_models.log.sentence_variants import find_variants
from services.reporting.read_models.log.timeline_sentences import (
    describe_recorded_entry,
    describe_refused_entry,
)
from services.reporting.read_models.pledge.pledges import drafts
from services.reporting.read_models.pledge.target_names import pass_fail_targets, target_names
from services.reporting.read_models.recording.records import Record, paper_records_at_positions
from services.reporting.read_models.registry.imported_awards import imported_awards
from services.reporting.read_models.registry.organisations import (
    read_cluster_terminology,
    read_shared_terminology,
)
from services.reporting.read_models.registry.unit_queries import UnitNameLookup, get_name_lookup
from services.reporting.read_models.registry.year_kinds import YEAR_FIELDS, event_year_kinds
from services.reporting.read_models.rulebook.cluster_rules import extensions
from services.reporting.read_models.rulebook.rules import title_names
from services.reporting.read_models.secret_ballots.secret_ballots import elections
from services.reporting.read_models.voting.ballot_queries import ballot_names
from services.reporting.read_models.voting.ballots import ballots
from thidua.clock import format_instant, local_day, parse_instant
from thidua.contracts import CONTRACTS, EventData
from thidua.contracts.base import format_points
from thidua.contracts.units import AwardImportedV2
from thidua.words.events import EVENTS
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.words.terms import Terms
lazy from thidua.words.years import YearKind

_HASH_PREFIX_LENGTH: Final = 4
"""
The number of leading hash characters that are indexed.

Hashes arrive in random order, so each batch rewrites pages across the whole index. A short prefix keeps the
index small.
"""


def _hash_prefix(table: Table) -> ColumnElement[str]:
    # Use literals, not bound parameters: the database matches an expression index by its text.
    return func.substr(table.c.hash, literal_column("1"), literal_column(str(_HASH_PREFIX_LENGTH)))


Index("ix_timeline_hash_begins", _hash_prefix(timeline))

TIMELINE = Projection("timeline", "Dòng sự kiện", "Timeline", 1, timeline)

_FACT_NAMES: Final = {kind: words.facts for kind, words in EVENTS.items()}


@TIMELINE.on_all
def _add_timeline_row(entry: ProjectedEntry, data: EventData | None, rows: BufferedRows) -> None:
    facts: dict[str, Any] | None = None
    if entry.outcome == "recorded":
        fact_names = _FACT_NAMES.get(entry.type, ())
        facts = (
            {name: _to_json_value(getattr(data, name)) for name in fact_names}
            if fact_names
            else None
        )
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
        unit=getattr(data, "unit", None)
        or entry.onbehalfof
        or (source[7:] if source.startswith("/units/") else None),
        source=source,
        kid=entry.kid,
        seq=entry.seq,
        id=entry.id,
        code=entry.code,
        facts=facts,
        hash=entry.hash,
    )


def _to_json_value(fact: object) -> str | int | bool | list[str] | None:
    if fact is None or isinstance(fact, (str, int)):
        return fact
    if isinstance(fact, Decimal):
        return format_points(fact)
    if isinstance(fact, date):
        return format_log_time(fact)
    if isinstance(fact, dict):
        return list(fact)
    if isinstance(fact, tuple):
        return [
            item if isinstance(item, str) else str(getattr(item, "unit", item)) for item in fact
        ]
    return str(fact)


@dataclass(frozen=True, slots=True)
class TimelineEntry:
    """
    A log entry as shown on the timeline, with a description in Vietnamese and English.

    ``facts`` holds the values quoted in the descriptions. The other fields identify what the pages link to.
    """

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
    replaced: Replacement | None = None
    """The correction, withdrawal or later event that ended this event's validity."""
    replaces: Replacement | None = None
    """The replacement of an earlier event by this one."""
    record: Record | None = None
    """Who recorded the event from paper; ``source`` is then the recorder and not the acting unit."""
    suspect_from: str | None = None
    """The day from which somebody else may have used the key, if this event was recorded on or after it."""


def timeline_entries(
    read: ReadSnapshot,
    *,
    subject: str | None = None,
    unit: str | None = None,
    type: str | set[str] | None = None,  # noqa: A002 - the CloudEvents attribute name
    source: str | None = None,
    service: str | None = None,
    most: int = 100,
    before: int | None = None,
) -> list[TimelineEntry]:
    """Return the most recent timeline entries that match the filters, newest first, optionally *before* a position."""
    arguments = {"subject": subject, "unit": unit, "type": type, "source": source}
    filters = {name: value for name, value in arguments.items() if value is not None}
    starting = {}
    if service is not None:
        # By its prefix, because a service also refuses types that it does not know.
        starting["type"] = f"thidua.{service}."
    rows = read.newest_rows(
        timeline, "position", most=most, before=before, starting=starting, **filters
    )
    return _describe_rows(read, rows)


def find_timeline_entry(
    read: ReadSnapshot, *, position: int | None = None, event: str | None = None
) -> TimelineEntry | None:
    """Return the timeline entry with this position or event hash, or ``None`` if there is none."""
    if event is not None:
        table = read.table(timeline)
        # Compare the full hash in Python: if it is part of the query, SQLite does not use the index.
        same_prefix = select(table.c.position, table.c.hash).where(
            _hash_prefix(table) == event[:_HASH_PREFIX_LENGTH]
        )
        candidates = read.connection.execute(same_prefix)
        position = min(
            (candidate for candidate, full_hash in candidates if full_hash == event), default=0
        )
    row = read.first(timeline, position=position)
    return None if row is None else _describe_rows(read, [row])[0]


def recorded_facts(
    read: ReadSnapshot, subject: str, types: Iterable[str]
) -> dict[int, dict[str, Any]]:
    """Return the facts of a subject's recorded events of some wire types, by position."""
    found = read.values(
        timeline, "position", "facts", subject=subject, type=set(types), outcome="recorded"
    )
    return dict(found)


def timeline_entries_at_positions(
    read: ReadSnapshot, positions: Iterable[int]
) -> dict[int, TimelineEntry]:
    """Return the timeline entries at *positions*, by position, looking up each cycle's display names only once."""
    described = _describe_rows(read, read.preload(timeline, "position", positions))
    return {entry.position: entry for entry in described}


def timeline_entries_by_hash(
    read: ReadSnapshot, subject: str, hashes: Collection[str]
) -> dict[str, TimelineEntry]:
    """Return the timeline entries of one cycle or registry that have the given event hashes, by hash."""
    rows = read.values(timeline, "hash", "position", subject=subject) if hashes else []
    first = {event: position for event, position in sorted(rows, reverse=True) if event in hashes}
    entries = timeline_entries_at_positions(read, first.values())
    return {event: entries[position] for event, position in first.items()}


class RecordedId(NamedTuple):
    """The id, log position and hash of a recorded event."""

    id: str
    position: int
    hash: str


def find_events_by_id_prefix(
    read: ReadSnapshot, source: str, subject: str, wire_type: str, prefix: str
) -> list[RecordedId]:
    """Return a publisher's logged events of one type in one cycle or registry whose ids start with *prefix*, in log order."""
    columns = read.table(timeline).c
    query = select(columns.id, columns.position, columns.hash).where(
        columns.subject == subject,
        columns.type == wire_type,
        columns.source == source,
        columns.outcome == "recorded",
        columns.id.startswith(prefix, autoescape=True),
    )
    return [RecordedId(*row) for row in read.connection.execute(query.order_by(columns.position))]


def positions_of_ids(read: ReadSnapshot, source: str, ids: Collection[str]) -> dict[str, int]:
    """Return the positions of a publisher's recorded events that have these IDs."""
    columns = read.table(timeline).c
    query = select(columns.id, columns.position).where(
        columns.source == source, columns.outcome == "recorded", columns.id.in_(ids)
    )
    return {row.id: row.position for row in read.connection.execute(query)}


def positions_after(
    read: ReadSnapshot, subject: str, wire_types: Collection[str], position: int
) -> list[int]:
    """Return the positions of a subject's recorded events of these types that follow *position*, in log order."""
    columns = read.table(timeline).c
    query = select(columns.position).where(
        columns.subject == subject,
        columns.type.in_(wire_types),
        columns.outcome == "recorded",
        columns.position > position,
    )
    return list(read.connection.scalars(query.order_by(columns.position)))


def log_position_at_time(read: ReadSnapshot, moment: datetime) -> int:
    """Return the position just before the first entry that arrived after *moment*."""
    table = read.table(timeline)
    later = select(func.min(table.c.position)).where(table.c.rx > format_instant(moment))
    first = read.connection.execute(later).scalar_one()
    return read.position if first is None else int(first) - 1


def subjects_after_position(read: ReadSnapshot, position: int) -> set[str]:
    """Return the cycles and registries that have an accepted event after the given log position."""
    columns = read.table(timeline).c
    query = select(columns.subject).where(
        columns.position > position, columns.outcome == "recorded"
    )
    return set(read.connection.execute(query).scalars())


def recorded_event_types(read: ReadSnapshot) -> list[str]:
    """Return the event types that have been recorded at least once."""
    table = read.table(timeline)
    known = values(column("type", Text), name="known").data([(name,) for name in CONTRACTS]).cte()
    # Look up each type in the index instead of scanning the whole table.
    recorded = exists().where(table.c.type == known.c.type, table.c.outcome == "recorded")
    return [*read.connection.execute(select(known.c.type).where(recorded)).scalars()]


def signers_of_recorded_entries(read: ReadSnapshot, types: Iterable[str]) -> list[tuple[int, str]]:
    """Return the position and the signing key of each recorded entry of these *types*, in log order."""
    return sorted(
        (position, kid)
        for name in types
        for position, kid in read.values(timeline, "position", "kid", type=name, outcome="recorded")
    )


def count_entries_by_outcome(read: ReadSnapshot) -> dict[str, int]:
    """Return the number of entries that were recorded, were refused by a rule, and failed schema validation."""
    # Nearly all entries are recorded, and each is either in the timeline or parked, so count the others and
    # subtract.
    refused, malformed = (read.count(refusals, outcome=outcome) for outcome in ("refused", "said"))
    recorded = read.position - read.count(parked) - refused - malformed
    return {"recorded": recorded, "refused": refused, "said": malformed}


def _describe_rows(read: ReadSnapshot, rows: list[Row]) -> list[TimelineEntry]:
    display_names, default_names = (
        get_name_lookup(read),
        _CycleDisplayNames({}, {}, {}, read_shared_terminology(read)),
    )
    years: dict[tuple[str, str], _CycleDisplayNames] = {}
    cycles = {row["subject"] for row in rows if "/" in (row["subject"] or "")}
    for table in (ballots, elections, drafts, extensions):
        read.preload(table, "cycle", cycles)
    display_names.load({row["unit"] for row in rows if row["unit"]})
    found = replacements_at_positions(read, [row["position"] for row in rows]) if rows else []
    replaced, replaces = (
        {item.original: item for item in found},
        {item.position: item for item in found},
    )
    records = paper_records_at_positions(read, [row["position"] for row in rows])
    read.preload(keys, "kid", {row["kid"] for row in rows})
    variants = find_variants(read, rows)
    entries = (
        _describe_row(
            read,
            {
                **row,
                "record": records.get(row["position"]),
                "variant": variants.get(row["position"]),
                "year_kinds": _year_kinds(read, row),
                "suspect_from": _suspect_from(read, row),
            },
            display_names,
            years,
            default_names,
        )
        for row in rows
    )
    return [
        replace(entry, replaced=replaced.get(entry.position), replaces=replaces.get(entry.position))
        for entry in entries
    ]


def _year_kinds(read: ReadSnapshot, row: Row) -> dict[str, set[YearKind]]:
    """Return the kinds of year for each of an entry's facts that is the number of a year."""
    facts = row["facts"] or {}
    years = {name: facts[name] for name in YEAR_FIELDS if isinstance(facts.get(name), int)}
    if not years:
        return {}
    event = row["type"].split(".")[2]
    data = {"unit": row["unit"], **facts}
    if event == AwardImportedV2.word():
        awards = read.rows(imported_awards, unit=row["unit"], year=facts["year"])
        data |= next((one for one in awards if one["position"] == row["position"]), {})
    return {
        name: event_year_kinds(read, event, row["subject"], data, year)
        for name, year in years.items()
    }


def _suspect_from(read: ReadSnapshot, row: Row) -> str | None:
    since: str | None = next((key["suspect_from"] for key in read.rows(keys, kid=row["kid"])), None)
    if since is None or row["outcome"] != "recorded":
        return None
    # The arrival time counts, because whoever holds the key chooses the stated one.
    return since if local_day(parse_instant(row["rx"])).isoformat() >= since else None


class _CycleDisplayNames(NamedTuple):
    """The display names of one cycle's titles, ballots and pledge targets, by code, and its cluster's terminology."""

    titles: Mapping[str, str]
    ballots: Mapping[str, str]
    targets: Mapping[str, str]
    terms: Terms
    pass_fail: frozenset[str] = frozenset()


def _describe_row(
    read: ReadSnapshot,
    row: Row,
    display_names: UnitNameLookup,
    years: dict[tuple[str, str], _CycleDisplayNames],
    default_names: _CycleDisplayNames,
) -> TimelineEntry:
    subject = row["subject"]
    sentences: dict[str, Any] = {}
    for language in ("vi", "en"):
        if "/" in subject and (subject, language) not in years:
            english = language == "en"
            years[subject, language] = _CycleDisplayNames(
                title_names(read, subject, english=english),
                ballot_names(read, subject, english=english),
                target_names(read, subject),
                read_cluster_terminology(read, subject),
                frozenset(pass_fail_targets(read, subject)),
            )
        year_names = years.get((subject, language), default_names)
        if row["outcome"] == "recorded":
            sentences[language] = describe_recorded_entry(row, display_names, *year_names, language)
        else:
            sentences[language] = describe_refused_entry(
                row, display_names, year_names.terms, language
            )
    fields = {name: row[name] for name in TimelineEntry.__slots__ if name in row}
    return TimelineEntry(**{**fields, "facts": row["facts"] or {}}, **sentences)
