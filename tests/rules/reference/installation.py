"""The product under test in one process: the three pure judges, and the read models that say what is published."""

import json
import re
from copy import copy
from datetime import date, datetime
from fractions import Fraction
from functools import cache
from typing import Any, Final, NamedTuple, override

from services.reporting.engine.database import (
    create_bookkeeping_tables,
    create_generation,
    open_engine,
)
from services.reporting.engine.projected_entry import ProjectedEntry
from services.reporting.engine.projection import ProjectionPlan
from services.reporting.engine.rows import BufferedRows
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.recording.records import open_disputes
from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.voting.ballots import ballots
from services.reporting.read_models.voting.outdated import outdated_results
from tests.rules.reference.model import Row
from tests.support.story import local
from tests.system.together import SERVICES, Together
from thidua.clock import format_instant
from thidua.contracts import units as u
from thidua.contracts.contract import service_of
from thidua.contracts.registry import CONTRACTS
from thidua.deciding import Refused
lazy from thidua.contracts import EventData

AUTHORITY: Final = "TINH"
FILE: Final = "ab" * 32
_SOURCES: Final = {AUTHORITY: f"/authorities/{AUTHORITY}", "door": "/services/door"}
PLAN: Final = ProjectionPlan(ALL)
_DECIMALS: Final = {
    "points",
    "value",
    "claimed",
    "maximum",
    "total",
    "step",
    "bonus_cap",
    "target",
    "beyond",
    "minimum_total",
    "multiple",
}
_CHANGES_RANKING: Final = re.compile(r"\.ranking-|-withdrawn\.")
_UNTOLD: Final = re.compile(
    "aims|by_hands|voting|adopted_on|name_vi|group|maximum|exempt|summary|cluster|conference|team"
    "|method|issued|returned|valid|no|none|record"
)
_WITHDRAWALS: Final = {"units": "cycle", "pledges": "pledge", "ballots": "ballot"}


class Signer(NamedTuple):
    """Who publishes an event and, for a record, on whose behalf and with which stated date."""

    code: str
    behalf: str | None = None
    stated: date | None = None


class Step(NamedTuple):
    """An event by its short name, with the year that it belongs to."""

    signer: Signer
    name: str
    year: int
    data: dict[str, Any]
    is_correction: bool = False

    @property
    def unit(self) -> str | None:
        """The unit that the step is about, if it is about one."""
        return self.data.get("item", self.data).get("unit")

    def __str__(self) -> str:
        code, behalf, stated = self.signer
        who = code + (f" for {behalf}" if behalf else "") + (f", dated {stated}" if stated else "")
        what = f"corrects {self.name}" if self.is_correction else self.name
        return f"{who}: {what} {f'({self.year}) ' if self.year else ''}{_brief(self.data)}"


def _brief(value: Any) -> str:
    if isinstance(value, list | tuple):
        return "[" + ", ".join(map(_brief, value)) + "]"
    if not isinstance(value, dict):
        return f"{float(value):g}" if isinstance(value, Fraction) else str(value)
    if "criterion" in value and "unit" not in value:
        return f"{value['criterion']}: {_brief(value.get('value', value['points']))}"
    told = (
        (name, _brief(one))
        for name, one in value.items()
        if not _UNTOLD.fullmatch(name) and one is not None
    )
    return " ".join(
        f"{name}={text}" if "=" not in text else f"{name}({text})" for name, text in told
    )


class Published(NamedTuple):
    """A year's results as the read models give them to pages and documents."""

    version: int
    judge: int
    rows: dict[str, Row]
    left_out: dict[str, str | None]
    """The reason for each unit, which a ranking of judge version 3 does not give."""
    is_approved: bool
    proposals: dict[str, list[str]]
    marked: set[tuple[str, str | None]]
    """The outdated results, such as ``("ranking", None)``, ``("ballot", title)`` and ``("proposal", title)``."""
    votes: dict[str, tuple[int, int, set[str]]]
    """The votes needed, the places and the winners of the vote in force on each title or office."""
    rewards: dict[tuple[str, str], int]
    marked_units: set[tuple[str, str, str]]
    """The kind, title and unit of each outdated proposal and award."""


def subject_of(year: int) -> str:
    return f"{AUTHORITY}/K1/{year}"


def withdrawal(signer: Signer, name: str, year: int, item: dict[str, Any]) -> Step:
    """Return the step that withdraws the event *name* with the key fields *item*."""
    kind = _event_class(name, 4)
    part = _WITHDRAWALS[service_of(kind.TYPE)] if kind.SCOPE == "cycle" else "registry"
    data = {"event": name, "item": {k: str(v) for k, v in item.items()}}
    return Step(signer, f"{part}-event-withdrawn", year, data)


@cache
def _event_class(name: str, version: int) -> type[EventData]:
    kinds = (contract.data for _, contract in sorted(CONTRACTS.items()))
    return [kind for kind in kinds if kind.word() == name and version >= kind.SINCE][-1]


@cache
def _database():
    engine = open_engine("sqlite://")
    create_bookkeeping_tables(engine)
    connection = engine.connect()
    return connection, create_generation(connection, "live", PLAN.version)


class MemoryRows(BufferedRows):
    """Read-model rows that stay in memory, because a database would take most of a year's time."""

    def __init__(self) -> None:
        super().__init__(_database()[1].number, PLAN.tables)
        for store in self._stores.values():
            store.is_fully_loaded = True

    def written(self, table):
        return [row for row in self._stores[table.name].pending.values() if row]


class _Snapshot(ReadSnapshot):
    def __init__(self, rows: MemoryRows) -> None:
        super().__init__(*_database())
        self._stores = rows._stores

    @override
    def table(self, table):
        """Write *table* to the database for a query in SQL."""
        store = self._stores[table.name]
        written = dict(store.pending)
        self.connection.execute(store.table.delete())
        store.flush(self.connection)
        store.pending = written
        return store.table

    @override
    def _fetch(self, table, equals):
        written = self._stores[table.name].pending
        return [
            row
            for _, row in sorted(written.items())
            if row and all(_matches(row[name], value) for name, value in equals.items())
        ]


def _matches(stored, wanted) -> bool:
    if isinstance(wanted, set):
        return stored in wanted
    return stored == wanted


class Installation:
    """A log under a judge version."""

    def __init__(self, version: int) -> None:
        self.version = version
        self.log = Together(AUTHORITY)
        self._judged_by: list[int] = []
        self._rows: MemoryRows | None = None
        self._rankings: dict[int, Published | None] = {}
        self._projected = 0
        key = {"root_kid": f"{AUTHORITY}/root", "root_alg": "EdDSA", "root_spki": "A" * 60}
        for data in (
            u.LogOpened(origin="sandbox/reference", format=1, partition="p0", sandbox=True, **key),
            u.AuthorityEstablished(authority=AUTHORITY, name_vi="Tỉnh"),
            *(u.JudgeActivatedV2(service=one, version=version, at_once=True) for one in SERVICES),
        ):
            self.log.add_unvalidated(local("2024-01-02 08:00"), f"/authorities/{AUTHORITY}", data)

    def branch(self) -> Installation:
        """Return an independent copy of an installation that has not been read yet."""
        other = copy(self)
        other.log, other._judged_by, other._rankings = self.log.branch(), [*self._judged_by], {}
        return other

    def send(self, step: Step, at: datetime) -> str | Refused:
        """Publish *step*, and return the event's hash or its refusal."""
        code, behalf, stated = step.signer
        kind = _event_class(step.name, self.version)
        known = len(self.log.events)
        verdict = self.log.publish_event(
            at,
            _SOURCES.get(code, f"/units/{code}"),
            kind.model_validate_json(json.dumps(_paperwork(kind) | _wire(step.data))),
            subject_of(step.year) if kind.SCOPE == "cycle" else AUTHORITY,
            correction="Nhập nhầm" if step.is_correction else None,
            onbehalfof=behalf,
            document=stated and FILE,
            stated=stated,
        )
        self._judged_by += [self.version] * (len(self.log.events) - len(self._judged_by))
        if any(_CHANGES_RANKING.search(event.type) for event in self.log.events[known:]):
            self._rankings = {}
        if isinstance(verdict, Refused):
            return verdict
        return next(event.hash for event in self.log.events[known:] if event.type == kind.TYPE)

    def is_scoring_closed(self, year: int) -> bool:
        return self.log.stories["units"].fold.cycle(subject_of(year)).scoring_closed

    def is_year_closed(self, year: int) -> bool:
        return self.log.frames(subject_of(year))[0].closed_on is not None

    def published(self, year: int, *, afresh: bool = False) -> Published | None:
        """Return the year's results, or ``None`` before its first ranking. Its rows are read again after a withdrawal or an event about it."""
        read, cycle = self._snapshot(), subject_of(year)
        if afresh or year not in self._rankings:
            self._rankings[year] = _read_ranking(read, cycle, self._judged_by)
        if (ranking := self._rankings[year]) is None:
            return None
        proposals: dict[str, list[str]] = {}
        rows = [one for one in read_awards(read, cycle).rows if one.order is not None]
        for award in sorted(rows, key=lambda one: (one.order, one.unit)):
            proposals.setdefault(award.award, []).append(award.unit)
        rewards = {(one.award, one.unit): one.reward for one in rows if one.state == "decided"}
        held = {row["ballot"]: row for row in read.rows(ballots, cycle=cycle, state="decided")}
        votes = {
            row["about"]: (row["needed"], row["places"], {*row["passed"]}) for row in held.values()
        }
        # An annulled result is listed as outdated too, but is no longer published.
        outdated = [one for one in outdated_results(read, cycle) if one.cause != "annulment"]
        marked = {
            (one.kind, held[one.name]["about"] if one.kind == "ballot" else one.name)
            for one in outdated
        }
        units = {(one.kind, one.name, one.unit) for one in outdated if one.unit}
        if self.version < 4 and open_disputes(read, cycle):
            # Version 3 leaves an upheld record in force, so this warning is its only mark.
            marked.add(("ranking", None))
        return ranking._replace(
            proposals=proposals, marked=marked, votes=votes, rewards=rewards, marked_units=units
        )

    def _snapshot(self) -> ReadSnapshot:
        self._rows = self._rows or MemoryRows()
        positions = range(self._projected, len(self.log.events))
        PLAN.project_batch(map(self._entry, positions), self._rows)
        self._projected = positions.stop
        return _Snapshot(self._rows)

    def _entry(self, index: int) -> ProjectedEntry:
        event = self.log.events[index]
        shared = ("hash", "kid", "id", "source", "type", "subject", "data")
        attributes = ("correction", "onbehalfof", "document", "stated")
        return ProjectedEntry(
            position=index + 1,
            seq=index + 1,
            rx=format_instant(event.rx),
            time=format_instant(event.time),
            by=f"{service_of(event.type)}/{self._judged_by[index]}",
            outcome="recorded",
            **{name: getattr(event, name) for name in (*shared, *attributes)},
        )


def _read_ranking(read: ReadSnapshot, cycle: str, judged_by: list[int]) -> Published | None:
    ranking = find_ranking(read, cycle)
    if ranking is None:
        return None
    rows = {
        row.unit: Row(
            {code: Fraction(points) for code, points in row.groups.items()},
            *map(Fraction, (row.base, row.bonus, row.minus, row.total)),
            row.rank,
        )
        for row in ranking.rows
    }
    left_out = {unit: ranking.left_out_reasons.get(unit) for unit in ranking.left_out}
    return Published(
        ranking.version,
        judged_by[ranking.position - 1],
        rows,
        left_out,
        bool(ranking.approved),
        {},
        set(),
        {},
        {},
        set(),
    )


@cache
def _paperwork(kind: type[EventData]) -> dict[str, str]:
    """Return the texts that *kind* requires and no result depends on."""
    fields = kind.model_fields
    names = ("reason", "basis", "reference", "place", "name_vi", "short_vi", "signer_role", "theme")
    return {name: "Theo hồ sơ" for name in names if name in fields and fields[name].is_required()}


def _wire(value: Any, name: str = "") -> Any:
    if isinstance(value, dict):
        return {key: _wire(one, key) for key, one in value.items() if one is not None}
    if isinstance(value, list | tuple):
        return [_wire(one) for one in value]
    if isinstance(value, date):
        return value.isoformat()
    return f"{float(value):g}" if name in _DECIMALS and not isinstance(value, str) else value
