"""The log as the judges know it, folded from the sealed archive: no way to Redis, no key."""

from __future__ import annotations

import threading
from dataclasses import dataclass
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Any, Final

import structlog

from services.ballots import queries as ballots
from services.pledges import queries as pledges
from services.portal.desk.earlier_years import EarlierYears
from services.portal.rendering.faults import StillReadingError
from services.reporting.projections.subject_index import subject_index
from services.reporting.reading import NothingYetError, reading
from services.units import queries as units
from thidua.client.receipts import hash_in
from thidua.clock import from_ms
from thidua.contracts.envelope import outline
from thidua.deciding.log_index import recorded_event
from thidua.deciding.state import Folded
from thidua.log.entry import read_entry
from thidua.signing import payload_of

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from sqlalchemy import Engine

    from services.archive.store import SealedLog
    from thidua.contracts import Event
    from thidua.contracts.units import CrossCheckPlanned
    from thidua.deciding import Judge
    from thidua.deciding.registry import Frame, Registry
    from thidua.tlog.tiles import TileFolder

log = structlog.get_logger(__name__)

WAIT_SECONDS: Final = 5.0
"""How long a page waits for the first reading before it says that the log is still being read."""
FAR: Final = 20_000
"""So many entries take a second or two to read. Who is further behind skips to where the read models are."""


@dataclass(frozen=True, slots=True)
class Ledger:
    """
    What the judges know after ``position`` entries; it never changes.

    ``clock`` is the latest arrival, by which a sandbox lives. ``folds`` are the judges' states by service.
    """

    position: int
    clock: datetime
    folds: Mapping[str, Folded[Any]]

    @property
    def founder(self) -> str:
        """The authority that founded the log."""
        return next(iter(self.folds.values())).founder

    @property
    def is_sandbox(self) -> bool:
        """Whether the log plays a past year."""
        return self.registry(self.founder).sandbox

    @property
    def origin(self) -> str:
        """The log's name, which every signature is made for."""
        return self.registry(self.founder).origin

    @property
    def root_spki(self) -> str:
        """The public half of the log's root key, its first; browsers file their keys under it."""
        keys = self.registry(self.founder).keys.values()
        return next((one.spki for one in keys), "")

    def frame(self, subject: str) -> Frame:
        """What every judge knows of a cycle."""
        frame: Frame = next(iter(self.folds.values())).cycle(subject).frame
        return frame

    def cross_checks(self, subject: str) -> tuple[CrossCheckPlanned | None, dict[str, str]]:
        """The plan of a year's cross-checks, and by unit the team that has checked it."""
        state = self.folds[units.JUDGE.service]
        return units.cross_check_plan(state, subject), units.checking_teams(state, subject)

    def registry(self, authority: str) -> Registry:
        """The registry of an authority; it is the same for every judge."""
        return next(iter(self.folds.values())).registry(authority)

    def authorities(self) -> tuple[str, ...]:
        """Every authority of the log, the founder first."""
        founder = self.founder
        known = dict.fromkeys((founder, *self.registry(founder).authorities))
        return tuple(known) if founder else ()

    def cluster_of(self, unit: str | None) -> str | None:
        """The cluster that a unit joined last, whose terms its people use; ``None`` for who is in none."""
        registries = map(self.registry, self.authorities())
        joined = [one.cluster for of in registries for one in of.memberships if one.unit == unit]
        return joined[-1] if joined else None

    def now(self, real: datetime) -> datetime:
        """What time it is for the judges: *real*, or the log's own time in a sandbox."""
        if not self.is_sandbox:
            return real
        moved = (self.registry(one).clock for one in self.authorities())
        return max((self.clock, *(one for one in moved if one is not None)))

    def after(self, events: Iterable[Event]) -> Ledger:
        """The log as it would be after further recorded *events*."""
        folds = {service: fold.copy() for service, fold in self.folds.items()}
        for event in events:
            _take(folds.values(), event)
        return Ledger(self.position, self.clock, folds)


def empty_ledger(judges: Sequence[Judge[Any]]) -> Ledger:
    """A log of which nothing was read."""
    return Ledger(0, datetime.fromtimestamp(0, UTC), {one.service: Folded(one) for one in judges})


def installed_judges() -> tuple[Judge[Any], ...]:
    """Return the judges of the three deciding services."""
    return units.JUDGE, ballots.JUDGE, pledges.JUDGE


class LiveLedger:
    """
    Follows the archive as it grows; each request gets the log as it is sealed by now.

    One thread reads at a time. Who comes meanwhile is given what was known before; only the first reading is waited for.
    With the read models in *engine*, a reader that is *far* behind reads only the years that are asked for.
    """

    def __init__(
        self,
        archive: SealedLog,
        judges: Callable[[], Sequence[Judge[Any]]] = installed_judges,
        *,
        engine: Engine | None = None,
        far: int = FAR,
        wait: float = WAIT_SECONDS,
    ) -> None:
        self._engine = engine
        self._far = far
        self._archive = archive
        self._judges = judges
        self._wait = wait
        self._known: Ledger | None = None
        self._one = threading.Lock()

    def begin(self) -> None:
        """Read the log in the background, so that the first visitor need not wait for it."""
        threading.Thread(target=self._read_alone, name="desk-ledger", daemon=True).start()

    def newest(self) -> Ledger:
        """The log as it is sealed now; raises :class:`StillReadingError` while it is read for the first time."""
        known = self._known
        if known is not None and self._archive.position == known.position:
            return known
        if self._one.acquire(timeout=self._wait if known is None else 0):
            try:
                return self._read()
            finally:
                self._one.release()
        known = self._known
        if known is None:
            raise StillReadingError
        return known

    def _read_alone(self) -> None:
        try:
            with self._one:
                self._read()
        except Exception:
            # The next visitor reads anew and is told what is wrong.
            log.exception("desk_ledger_unread")

    def _read(self) -> Ledger:
        """The log up to the newest checkpoint, on top of what is known."""
        known = self._known or empty_ledger(self._judges())
        files = self._archive.files()
        if files.size - known.position >= self._far:
            known = self._skipped(known, files)
        if files.size == known.position:
            self._known = known
            return known
        folds = {service: fold.copy() for service, fold in known.folds.items()}
        wanted = frozenset().union(*(fold.wanted for fold in folds.values()))
        clock = known.clock
        for position, raw in files.entries(known.position):
            entry = read_entry(position, raw)
            clock = max(clock, from_ms(entry.rx_ms))
            if not entry.is_recorded:
                continue
            passed = outline(payload_of(entry.jws or b""), wanted)
            if passed is None:
                _take(folds.values(), recorded_event(entry))
            else:
                for fold in folds.values():
                    fold.pass_by(passed.subject)
        self._known = Ledger(files.size, clock, folds)
        return self._known

    def _skipped(self, known: Ledger, files: TileFolder) -> Ledger:
        """The log as far as the read models are, if they are further than *known* and of this very log."""
        if self._engine is None:
            return known
        try:
            with reading(self._engine) as read:
                index = subject_index(read, files.size)
        except NothingYetError:
            return known
        if index is None or index.position <= known.position:
            return known
        [last] = files.entries(index.position - 1, index.position)
        if hash_in(read_entry(*last)) != index.hash:
            return known
        years = EarlierYears(self._judges(), files, index)
        return Ledger(index.position, index.clock, years.folds())


def _take(folds: Iterable[Folded[Any]], event: Event) -> None:
    name = event.data.TYPE.encode()
    for fold in folds:
        if name in fold.wanted:
            fold.apply(event)
        else:
            fold.pass_by(event.subject)
