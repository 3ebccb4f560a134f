"""
An in-memory copy of the state from which the services' judges (deciders) accept or refuse events.

It is rebuilt from the log archive, without access to Redis or to any key.
"""

import threading
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import UTC, date, datetime
from functools import lru_cache, partial
from typing import Any, Final, Protocol

import structlog
lazy from sqlalchemy import Engine

from services.ballots import queries as ballots
from services.pledges import queries as pledges
from services.portal.core.ledger.earlier_years import LazyCycleStateLoader
from services.portal.core.rendering.errors import LogLoadingError
from services.portal.core.sealed_entries import read_archived_entry_bytes
from services.reporting.engine.name_order import sorted_by_name
from services.reporting.engine.snapshot import NoReadModelsError, read_snapshot
from services.reporting.engine.withholding import TextMask, load_mask
from services.reporting.read_models.log.subject_index import subject_index
from services.units import queries as units
from thidua.client.receipts import hash_in
from thidua.clock import from_ms
from thidua.contracts import Event, EventData, service_of
from thidua.contracts.envelope import outline
from thidua.deciding.log_index import recorded_event
from thidua.deciding.officers import ActingOfficers, officers_on
from thidua.deciding.registry import Frame, Registry, active_members, members_in_cycle_year
from thidua.deciding.state import Folded
from thidua.log.entry import read_entry
from thidua.signing import payload_of
from thidua_server.rules.opaque_state import OpaqueState
from thidua_server.rules.seats import Seat
lazy from services.archive.store import SealedLog
lazy from thidua.contracts.units import CrossCheckPlanned
lazy from thidua.deciding import Judge
lazy from thidua.deciding.steps import Steps
lazy from thidua.tlog.tiles import TileFolder

log = structlog.get_logger(__name__)

WAIT_SECONDS: Final = 5.0
"""The time that a request waits for the initial load before reporting that the log is still loading."""
_CACHED_EVENTS: Final = 1024
"""Enough for the year of the largest cluster, which its tables read again after every pause in typing."""
SKIP_AHEAD_ENTRIES: Final = 20_000
"""The backlog, in entries, beyond which the reader skips to the read models' position (a second or two of reading)."""


type Check = Callable[[Any], Iterable[Any]]
"""A check of a review. Its argument and its findings are defined a layer above, in ``core.signing``."""


class FramedCycle(Protocol):
    """The only part of a service's cycle that the portal may read without a query."""

    @property
    def frame(self) -> Frame: ...


@dataclass(frozen=True, slots=True)
class Ledger:
    """
    An immutable snapshot of the services' decision state after ``position`` log entries.

    ``clock`` is the arrival time of the latest entry; a sandbox uses it as the current time. ``units``,
    ``ballots`` and ``pledges`` are the states to pass to each service's ``queries``.
    """

    position: int
    clock: datetime
    _folds: Mapping[str, Folded[Any]]
    signing_kid: str = ""
    """The key that signs the events of a dry run on this snapshot, if it is known."""

    @property
    def folds(self) -> Mapping[str, Folded[FramedCycle]]:
        """The states by service, for code that treats all services alike."""
        return self._folds

    @property
    def units(self) -> units.State:
        return self._state_of(units.JUDGE)

    @property
    def ballots(self) -> ballots.State:
        return self._state_of(ballots.JUDGE)

    @property
    def pledges(self) -> pledges.State:
        return self._state_of(pledges.JUDGE)

    def _state_of[S](self, judge: Judge[S]) -> OpaqueState[S]:
        return OpaqueState(self._folds[judge.service])

    @property
    def root_authority(self) -> str:
        """The authority that initialised the log."""
        return next(iter(self._folds.values())).root_authority

    @property
    def judge_version(self) -> int:
        """The oldest version of the rules that one of the services follows."""
        return min(fold.version() for fold in self.folds.values())

    @property
    def is_sandbox(self) -> bool:
        """Whether the log is a sandbox, which runs on a simulated clock."""
        return self.registry(self.root_authority).sandbox

    @property
    def log_name(self) -> str:
        """The log's origin name, to which every signature is bound."""
        return self.registry(self.root_authority).origin

    @property
    def root_spki(self) -> str:
        """The public half of the log's first signing key. Browsers use it to keep the keys of different logs apart."""
        keys = self.registry(self.root_authority).keys.values()
        return next((key.spki for key in keys), "")

    def frame(self, subject: str) -> Frame:
        """Return the part of a cycle's state that all services share, such as its officers and rulebook."""
        frame: Frame = next(iter(self._folds.values())).cycle(subject).frame
        return frame

    def steps(self, subject: str, kind: type[EventData]) -> Steps:
        """Return a cycle's dated steps that are in force in the service that decides *kind*."""
        return self.folds[service_of(kind.TYPE) or ""].cycle(subject).frame.recording.steps

    def members(self, subject: str, day: date) -> tuple[str, ...]:
        """Return the units that are members of a cycle's cluster in that year, as known on the given day."""
        frame, version = Frame(subject), self.units.version()
        return members_in_cycle_year(self.registry(frame.authority), frame, day, version)

    def active_members(self, subject: str, day: date) -> tuple[str, ...]:
        """Return those of a cycle's members that still exist on *day*, and so can act."""
        frame = Frame(subject)
        return active_members(self.registry(frame.authority), frame, day, self.units.version())

    def officers(self, subject: str, day: date) -> ActingOfficers:
        """Return the units that may act as a cycle's chair and deputies on *day*."""
        frame = self.frame(subject)
        registry = self.registry(frame.authority)
        return officers_on(registry, frame, self.frame(frame.before), day, self.units.version())

    def seats(self, subject: str, day: date) -> list[Seat]:
        """Return the standing of a cycle's seats on *day*: the chair's, then the deputies'."""
        return ballots.seats(self.ballots, subject, day)

    def commendation_titles(self, subject: str, commendation: str) -> frozenset[str]:
        """Return the codes of the titles with which a commendation may be proposed or granted."""
        return ballots.commendation_titles(self.ballots, subject, commendation, self.clock)

    def cross_check_plan_and_teams(
        self, subject: str
    ) -> tuple[CrossCheckPlanned | None, dict[str, str]]:
        """Return a year's plan for units to check each other's scores, and the team that checks each unit."""
        state = self.units
        return units.cross_check_plan(state, subject), units.cross_check_teams_by_unit(
            state, subject
        )

    def registry(self, authority: str) -> Registry:
        """Return an authority's registry of units, clusters, keys and yearly rules."""
        return next(iter(self._folds.values())).registry(authority)

    def clusters(self, authority: str) -> dict[str, str]:
        """Return the names of an authority's clusters by code, in the order in which they are listed."""
        return sorted_by_name(self.registry(authority).clusters)

    def authorities(self) -> tuple[str, ...]:
        """Return all authorities, starting with the one that initialised the log."""
        founder = self.root_authority
        codes = dict.fromkeys((founder, *self.registry(founder).authorities))
        return tuple(codes) if founder else ()

    def latest_cluster_of_unit(self, unit: str | None) -> str | None:
        """
        Return the cluster that a unit joined most recently, as ``<authority>/<cluster>``, or ``None``.

        The unit's pages use that cluster's terminology. Clusters of the unit's own authority take precedence.
        """
        registries = sorted(
            map(self.registry, self.authorities()), key=lambda other: unit not in other.referenced
        )
        joined = [
            f"{registry.authority}/{membership.cluster}"
            for registry in registries
            for membership in registry.memberships
            if membership.unit == unit
        ]
        return joined[-1] if joined else None

    def now(self, real: datetime) -> datetime:
        """Return the time at which events are validated: the real time, or the simulated time if the log is a sandbox."""
        if not self.is_sandbox:
            return real
        moved = (self.registry(value).clock for value in self.authorities())
        return max((self.clock, *(value for value in moved if value is not None)))

    def with_events_applied(self, events: Iterable[Event]) -> Ledger:
        """Return a copy of this snapshot with *events* applied."""
        folds = {service: fold.copy() for service, fold in self.folds.items()}
        for event in events:
            _apply_to_all_services(folds.values(), event)
        return Ledger(self.position, self.clock, folds, self.signing_kid)


def empty_ledger(judges: Sequence[Judge[Any]]) -> Ledger:
    """Return the snapshot of an empty log."""
    return Ledger(
        0, datetime.fromtimestamp(0, UTC), {judge.service: Folded(judge) for judge in judges}
    )


def replay_subjects[S](
    judge: Judge[S], entries: Iterable[tuple[int, bytes]], subjects: set[str]
) -> OpaqueState[S]:
    """Return one service's state of *subjects* after the recorded *entries*, for a reader that has its own log position."""
    fold = Folded(judge)
    for position, raw in entries:
        entry = read_entry(position, raw)
        if outline(payload_of(entry.jws or b""), fold.wanted) is None:
            fold.apply(recorded_event(entry), subjects)
    return OpaqueState(fold)


def load_service_rules() -> tuple[Judge[Any], ...]:
    """Return the decision rules with which the units, pledges and ballots services accept or refuse events."""
    return units.JUDGE, ballots.JUDGE, pledges.JUDGE


class LiveLedger:
    """
    A provider of the services' latest decision state, which it keeps up to date by reading the log archive.

    One thread reads at a time. Concurrent requests get the previous snapshot and wait only for the initial
    load. If at least *far* log entries are unread and a database *engine* is given, each cycle's state is
    loaded only when it is needed.
    """

    def __init__(
        self,
        archive: SealedLog,
        judges: Callable[[], Sequence[Judge[Any]]] = load_service_rules,
        *,
        engine: Engine | None = None,
        far: int = SKIP_AHEAD_ENTRIES,
        wait: float = WAIT_SECONDS,
        checks: Sequence[Check] = (),
    ) -> None:
        self.checks = checks
        """What a review says about the events that the judges would accept."""
        self._engine = engine
        self._far = far
        self._archive = archive
        self._judges = judges
        self._wait = wait
        self._snapshot: Ledger | None = None
        self._withheld: frozenset[tuple[str, int]] = frozenset()
        self._mask = TextMask()
        self._lock = threading.Lock()
        self._archived_event = lru_cache(_CACHED_EVENTS)(self._read_event)

    def start_loading(self) -> None:
        """Start loading the log in the background, so that the first visitor does not have to wait."""
        threading.Thread(target=self._load_in_background, name="desk-ledger", daemon=True).start()

    def current_snapshot(self) -> Ledger | None:
        """Return the latest snapshot if it is at hand, or ``None`` if entries must be read first."""
        snapshot = self._snapshot
        if snapshot is not None and self._archive.position == snapshot.position:
            return snapshot
        return None

    def latest_snapshot(self) -> Ledger:
        """Return the latest snapshot; raise :class:`LogLoadingError` if the initial load is still running."""
        if current := self.current_snapshot():
            return current
        if self._lock.acquire(timeout=self._wait if self._snapshot is None else 0):
            try:
                return self._apply_new_entries()
            finally:
                self._lock.release()
        snapshot = self._snapshot
        if snapshot is None:
            raise LogLoadingError
        return snapshot

    def recorded_event(self, position: int) -> Event | None:
        """Return the event at a log position, or ``None`` if it was refused or is not archived yet."""
        archived = self._archive.position
        if not 1 <= position <= archived:
            return None
        event = self._archived_event(position)
        if self._snapshot is None or self._snapshot.position != archived:
            self.latest_snapshot()  # Brings the mask up to date.
        return event and self._mask.mask_event(event)

    def _read_event(self, position: int) -> Event | None:
        [sealed] = self._archive.tile_folder().entries(position - 1, position)
        entry = read_entry(*sealed)
        return recorded_event(entry) if entry.is_recorded else None

    def _load_in_background(self) -> None:
        try:
            with self._lock:
                self._apply_new_entries()
        except Exception:
            # The next request retries the load and reports the error.
            log.exception("desk_ledger_unread")

    def _apply_new_entries(self) -> Ledger:
        """Apply the newly archived log entries to the cached snapshot, and return the result."""
        files = self._archive.tile_folder()
        snapshot = self._read_remaining_entries(
            self._snapshot or empty_ledger(self._judges()), files
        )
        withheld = frozenset(
            (authority, position)
            for authority in snapshot.authorities()
            for position in snapshot.registry(authority).withheld_entries
        )
        if withheld != self._withheld:
            # Forms and home screens show text from this state, so it is rebuilt from masked events.
            self._mask = load_mask(withheld, partial(read_archived_entry_bytes, self._archive))
            snapshot = self._read_remaining_entries(empty_ledger(self._judges()), files)
        self._snapshot, self._withheld = snapshot, withheld
        return snapshot

    def _read_remaining_entries(self, snapshot: Ledger, files: TileFolder) -> Ledger:
        """Return *snapshot* with all later entries of *files* applied."""
        if files.size - snapshot.position >= self._far:
            snapshot = self._skip_to_read_model_position(snapshot, files)
        if files.size == snapshot.position:
            return snapshot
        folds = {service: fold.copy() for service, fold in snapshot.folds.items()}
        wanted = frozenset().union(*(fold.wanted for fold in folds.values()))
        clock = snapshot.clock
        for position, raw in files.entries(snapshot.position):
            entry = read_entry(position, raw)
            clock = max(clock, from_ms(entry.rx_ms))
            if not entry.is_recorded:
                continue
            passed = outline(payload_of(entry.jws or b""), wanted)
            if passed is None:
                _apply_to_all_services(folds.values(), self._mask.mask_event(recorded_event(entry)))
            else:
                for fold in folds.values():
                    fold.pass_by(passed.subject)
        return Ledger(files.size, clock, folds)

    def _skip_to_read_model_position(self, snapshot: Ledger, files: TileFolder) -> Ledger:
        """
        Return a snapshot at the log position that the read models have reached, without replaying earlier entries.

        The new snapshot loads each cycle on first use. Return the given snapshot unchanged if the read models
        are not ahead of it or were built from a different log.
        """
        if self._engine is None:
            return snapshot
        try:
            with read_snapshot(self._engine) as read:
                index = subject_index(read, files.size)
        except NoReadModelsError:
            return snapshot
        if index is None or index.position <= snapshot.position:
            return snapshot
        [last] = files.entries(index.position - 1, index.position)
        if hash_in(read_entry(*last)) != index.hash:
            return snapshot
        years = LazyCycleStateLoader(self._judges(), files, index, self._mask)
        return Ledger(index.position, index.clock, years.service_states())


def _apply_to_all_services(folds: Iterable[Folded[FramedCycle]], event: Event) -> None:
    name = event.data.TYPE.encode()
    for fold in folds:
        if name in fold.wanted or event.onbehalfof:
            fold.apply(event)
        else:
            fold.pass_by(event.subject)
