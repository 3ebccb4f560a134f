"""A service's state, computed from recorded events, and the read-only views of it that the decision rules use."""

from collections.abc import Callable, Container, Iterable, Mapping
from functools import cache, lru_cache
from typing import Any

from thidua.contracts import CONTRACTS, Event, EventData
from thidua.contracts.units import ClockCorrected, InvitationIssued
from thidua.contracts.versions import all_wire_names
from thidua.deciding.evolve import HANDLED_EVENT_TYPES, evolve_registry
from thidua.deciding.judge import Judge
from thidua.deciding.judge_versions import version_in_force
from thidua.deciding.registry import Key, Registry


def touched(event: Event) -> tuple[str, ...]:
    """Return every subject whose state *event* changes, starting with the event's own subject."""
    return (event.subject, *event.data.touches(event.subject))


def registry_of(subject: str) -> str:
    """Return the code of the authority that owns *subject*, which is the subject's first segment."""
    return subject.partition("/")[0]


def touching() -> set[type[EventData]]:
    """Return the event types that can change subjects other than their own."""
    return {
        contract.data
        for contract in CONTRACTS.values()
        if contract.data.touches is not EventData.touches
    }


@cache
def wanted(judge: Judge[Any]) -> frozenset[bytes]:
    """Return the names of all event types that can change the state used by the decision rules *judge*."""
    parsed = judge.parsed_event_types | HANDLED_EVENT_TYPES | touching() | {ClockCorrected}
    return frozenset(name.encode() for name in all_wire_names(*parsed))


class CycleAtRestError(LookupError):
    """Raised when a closed cycle's state was evicted from memory; the caller must reload it from the log and retry."""

    def __init__(self, subject: str) -> None:
        super().__init__(subject)
        self.subject = subject


class Folded[S]:
    """
    One service's current state of every subject, computed from recorded events.

    ``branch()`` returns a copy for deciding a batch. Its changes become visible here only after ``adopt()``.
    States are immutable, so a branch stores only what changes.

    Closed cycles can be moved to a bounded cache with ``rest()``: only the most recently used stay in memory,
    and reading an evicted one raises :class:`CycleAtRestError`.

    To start in the middle of a log, pass the cycles' states up to that position as *earlier*.
    """

    def __init__(
        self,
        judge: Judge[S],
        parent: Folded[S] | None = None,
        *,
        earlier: Mapping[str, S] = frozendict(),
    ) -> None:
        self.judge = judge
        self.parent = parent
        self.earlier: Mapping[str, S] = earlier if parent is None else parent.earlier
        # Cached because every event also reads the previous year, which may not exist.
        self.start: Callable[[str], S] = (
            lru_cache(maxsize=256)(judge.start) if parent is None else parent.start
        )
        self.registries: dict[str, Registry] = {}
        self.cycles: dict[str, S] = {}
        self.resting: dict[str, S | None] = {}
        self.known_version: int | None = None if parent is None else parent.known_version
        self.root_authority: str = "" if parent is None else parent.root_authority
        """The code of the authority that initialised the log; empty before the first entry."""
        self.wanted: frozenset[bytes] = wanted(judge) if parent is None else parent.wanted
        """Wire names of the event types that change this service's state."""

    def branch(self) -> Folded[S]:
        """Return a copy-on-write branch of this state."""
        return Folded(self.judge, self)

    def copy(self) -> Folded[S]:
        """Return an independent copy of this state."""
        copied = Folded(self.judge, earlier=self.earlier)
        copied.start, copied.wanted, copied.root_authority = (
            self.start,
            self.wanted,
            self.root_authority,
        )
        copied.registries, copied.cycles = dict(self.registries), dict(self.cycles)
        copied.resting = dict(self.resting)
        return copied

    def adopt(self, branch: Folded[S]) -> None:
        """Merge the changes of *branch* into this state."""
        if branch.registries:
            self.registries.update(branch.registries)
            self.known_version = None
        for subject, state in branch.cycles.items():
            self.hold(subject, state)
        self.root_authority = branch.root_authority

    def registry(self, authority: str) -> Registry:
        """Return the registry of *authority*, or an empty one if it has no events."""
        fold: Folded[S] | None = self
        while fold is not None:
            if (registry := fold.registries.get(authority)) is not None:
                return registry
            fold = fold.parent
        return Registry(authority)

    def cycle(self, subject: str) -> S:
        """Return the state of a cycle, or the initial state if it has no events."""
        fold: Folded[S] | None = self
        while fold is not None:
            if (state := fold.cycles.get(subject)) is not None:
                return state
            if subject in fold.resting:
                return fold.read_cached_cycle_state(subject)
            fold = fold.parent
        return self.earlier[subject] if subject in self.earlier else self.start(subject)

    def read_cached_cycle_state(self, subject: str) -> S:
        state = self.resting.pop(subject)
        self.resting[subject] = state
        if state is None:
            raise CycleAtRestError(subject)
        return state

    def rest(self, subject: str, most: int) -> None:
        """Move a closed cycle to a cache that keeps at *most* that many states in memory."""
        self.resting.pop(subject, None)
        self.resting[subject] = self.cycles.pop(subject, None)
        in_memory = [cached for cached, state in self.resting.items() if state is not None]
        for cached in in_memory[: max(0, len(in_memory) - most)]:
            self.resting[cached] = None

    def hold(self, subject: str, state: S) -> None:
        """Set the state of a cycle and keep it in memory."""
        self.resting.pop(subject, None)
        self.cycles[subject] = state

    def apply(self, event: Event, only: Container[str] | None = None) -> tuple[str, ...]:
        """
        Apply a recorded *event* to the state of each subject that it changes, and return those subjects.

        If *only* is given, only the states of those subjects are updated. A state that was evicted from
        memory is skipped; it will include this event when it is reloaded.
        """
        subjects = touched(event)
        for subject in subjects:
            if only is not None and subject not in only:
                continue
            if self.resting.get(subject, self) is None:
                continue
            if "/" in subject:
                self.hold(subject, self.judge.evolve(self.cycle(subject), event))
            else:
                registry = evolve_registry(self.registry(subject), event)
                self.registries[subject], self.known_version = registry, None
                if registry.origin:
                    self.root_authority = subject
        return subjects

    def pass_by(self, subject: str) -> None:
        """Record that *subject* exists, without changing its state. This is for events that this service otherwise ignores."""
        if subject not in self.cycles and subject not in self.resting and "/" in subject:
            self.cycles[subject] = self.cycle(subject)

    def apply_all(self, events: Iterable[Event]) -> None:
        """Apply the recorded *events* in order."""
        for event in events:
            self.apply(event)

    def version(self) -> int:
        """
        Return the version of the decision rules for the next log entry.

        If the log is not initialised, as in simulations, this is the newest version.
        """
        if not self.root_authority:
            return self.judge.version
        if self.known_version is None:
            root = self.registry(self.root_authority)
            self.known_version = version_in_force(root, self.judge.service, self.judge.version)
        return self.known_version

    def view(self, noted: set[str] | None = None, version: int | None = None) -> NotedView[S]:
        """
        Return a read-only view of the state that tracks which subjects are read.

        Each subject read is added to *noted*. A given *version* overrides the judge version in force.
        """
        noted = set() if noted is None else noted
        if self.root_authority:
            noted.add(self.root_authority)
        return NotedView(self, noted, version)

    def subjects(self) -> Iterable[str]:
        """Return the subjects of all known cycles, including those evicted from memory."""
        return tuple(dict.fromkeys((*self.earlier, *self.cycles, *self.resting)))

    def active(self) -> Iterable[str]:
        """Return the subjects of the cycles that have not been moved to the cache of closed cycles."""
        return tuple(self.cycles)


class NotedView[S]:
    """
    A read-only view of the state (:class:`thidua.deciding.View`) that tracks which subjects are read.

    The attribute ``noted`` collects those subjects.
    """

    __slots__ = ("_fold", "noted", "version")

    def __init__(self, fold: Folded[S], noted: set[str], version: int | None = None) -> None:
        self._fold = fold
        self.noted = noted
        self.version = fold.version() if version is None else version

    def registry(self, subject: str) -> Registry:
        """Return the registry that *subject* belongs to, and record the read."""
        authority = registry_of(subject)
        self.noted.add(authority)
        return self._fold.registry(authority)

    def cycle(self, subject: str) -> S:
        """Return the state of the cycle *subject*, and record the read."""
        self.noted.add(subject)
        return self._fold.cycle(subject)


class Registries(dict[str, Registry]):
    """Registries by authority code, for components that need no other state: the door and the verifier."""

    def __init__(self) -> None:
        super().__init__()
        self._keys_in: dict[str, str] = {}

    def take(self, event: Event) -> bool:
        """Apply a recorded event to the authorities' registries, and return whether the event is relevant to any of them."""
        registries = [subject for subject in touched(event) if "/" not in subject]
        for subject in registries:
            before = self.get(subject, Registry(registry_of(subject)))
            self[subject] = evolve_registry(before, event)
            for kid in self[subject].keys.keys() - before.keys.keys():
                self._keys_in[kid] = subject
            if isinstance(event.data, InvitationIssued):
                self._keys_in[event.data.kid] = subject
        return bool(registries)

    def key(self, kid: str) -> Key | None:
        """Return the key registered as *kid* with any authority, or ``None``."""
        registry = self.get(self._keys_in.get(kid, ""))
        return None if registry is None else registry.keys.get(kid)

    def event_key(self, kid: str) -> Key | None:
        """Return the key with the id *kid* for checking an event's signature: any authority's registered or one-time invitation key."""
        registry = self.get(self._keys_in.get(kid, ""))
        return None if registry is None else registry.event_key(kid)
