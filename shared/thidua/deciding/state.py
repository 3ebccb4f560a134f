"""A service's state, computed from recorded events, and the views through which judges read it."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Mapping
from functools import cache, lru_cache
from types import MappingProxyType
from typing import Any, Generic, TypeVar

from thidua.contracts import CONTRACTS, Event, EventData, wire_names
from thidua.contracts.units import ClockCorrected
from thidua.deciding.evolve import BELIEVED, evolve_registry
from thidua.deciding.judge import Judge
from thidua.deciding.judge_versions import version_in_force
from thidua.deciding.registry import Key, Registry

S = TypeVar("S")


def touched(event: Event) -> tuple[str, ...]:
    """All subjects whose state *event* changes, its own first."""
    return (event.subject, *event.data.touches(event.subject))


def registry_of(subject: str) -> str:
    """The registry of *subject*: the authority's code, with which every subject begins."""
    return subject.partition("/")[0]


def touching() -> set[type[EventData]]:
    """The event types that can change other subjects than their own."""
    return {
        contract.data
        for contract in CONTRACTS.values()
        if contract.data.touches is not EventData.touches
    }


@cache
def wanted(judge: Judge[Any]) -> frozenset[bytes]:
    """Names of all event types that can change a state of *judge*."""
    believed = judge.believes | BELIEVED | touching() | {ClockCorrected}
    return frozenset(name.encode() for name in wire_names(*believed))


class CycleAtRestError(LookupError):
    """The state of a closed cycle is needed and not in memory. The caller loads it from the log and tries again."""

    def __init__(self, subject: str) -> None:
        super().__init__(subject)
        self.subject = subject


class Folded(Generic[S]):
    """
    The states of all subjects, for one service.

    ``branch()`` returns a copy for judging a batch. Its changes become visible here only after ``adopt()``. States
    are immutable, so a branch copies nothing but what changes.

    Closed cycles can be put to rest: only the most recently used ones stay in memory, and reading another raises
    :class:`CycleAtRestError`.

    Whoever begins in the middle of a log gives the cycles' states up to there as *earlier*.
    """

    def __init__(
        self,
        judge: Judge[S],
        parent: Folded[S] | None = None,
        *,
        earlier: Mapping[str, S] = MappingProxyType({}),
    ) -> None:
        self.judge = judge
        self._parent = parent
        self._earlier: Mapping[str, S] = earlier if parent is None else parent._earlier
        # Every event also reads the year before its own, which may not exist.
        self._start: Callable[[str], S] = (
            lru_cache(maxsize=256)(judge.start) if parent is None else parent._start
        )
        self._registries: dict[str, Registry] = {}
        self._cycles: dict[str, S] = {}
        self._resting: dict[str, S | None] = {}
        self._version: int | None = None if parent is None else parent._version
        self.founder: str = "" if parent is None else parent.founder
        """The authority that founded the log; empty before its first entry."""
        self.wanted: frozenset[bytes] = wanted(judge) if parent is None else parent.wanted
        """Wire names of the events that change a state."""

    def branch(self) -> Folded[S]:
        """A branch on top of this state."""
        return Folded(self.judge, self)

    def copy(self) -> Folded[S]:
        """An independent copy."""
        copied = Folded(self.judge, earlier=self._earlier)
        copied._start, copied.wanted, copied.founder = self._start, self.wanted, self.founder
        copied._registries, copied._cycles = dict(self._registries), dict(self._cycles)
        copied._resting = dict(self._resting)
        return copied

    def adopt(self, branch: Folded[S]) -> None:
        """Takes over the changes of *branch*."""
        if branch._registries:
            self._registries.update(branch._registries)
            self._version = None
        for subject, state in branch._cycles.items():
            self.hold(subject, state)
        self.founder = branch.founder

    def registry(self, authority: str) -> Registry:
        """The registry of *authority*; empty if nothing of it is in the log."""
        fold: Folded[S] | None = self
        while fold is not None:
            if (found := fold._registries.get(authority)) is not None:
                return found
            fold = fold._parent
        return Registry(authority)

    def cycle(self, subject: str) -> S:
        """The state of a cycle; the initial state if nothing of it is in the log."""
        fold: Folded[S] | None = self
        while fold is not None:
            if (found := fold._cycles.get(subject)) is not None:
                return found
            if subject in fold._resting:
                return fold._rested(subject)
            fold = fold._parent
        return self._earlier[subject] if subject in self._earlier else self._start(subject)

    def _rested(self, subject: str) -> S:
        state = self._resting.pop(subject)
        self._resting[subject] = state
        if state is None:
            raise CycleAtRestError(subject)
        return state

    def rest(self, subject: str, most: int) -> None:
        """Puts a cycle to rest. Of all cycles at rest, *most* states stay in memory."""
        self._resting.pop(subject, None)
        self._resting[subject] = self._cycles.pop(subject, None)
        held = [one for one, state in self._resting.items() if state is not None]
        for one in held[: max(0, len(held) - most)]:
            self._resting[one] = None

    def hold(self, subject: str, state: S) -> None:
        """Sets the state of a cycle and keeps it in memory."""
        self._resting.pop(subject, None)
        self._cycles[subject] = state

    def apply(self, event: Event, only: Container[str] | None = None) -> tuple[str, ...]:
        """
        Updates the states that a recorded *event* changes, or *only* those of some subjects. Returns all its subjects.

        A state that is not in memory is skipped; it is computed with this event when it is needed.
        """
        subjects = touched(event)
        for subject in subjects:
            if only is not None and subject not in only:
                continue
            if self._resting.get(subject, self) is None:
                continue
            if "/" in subject:
                self.hold(subject, self.judge.evolve(self.cycle(subject), event))
            else:
                registry = evolve_registry(self.registry(subject), event)
                self._registries[subject], self._version = registry, None
                if registry.origin:
                    self.founder = subject
        return subjects

    def pass_by(self, subject: str) -> None:
        """Notes that *subject* exists, for a recorded event that changes no state here."""
        if subject not in self._cycles and subject not in self._resting and "/" in subject:
            self._cycles[subject] = self.cycle(subject)

    def apply_all(self, events: Iterable[Event]) -> None:
        """Applies *events* in order."""
        for event in events:
            self.apply(event)

    def version(self) -> int:
        """The judge version for the next entry; the newest one if no log was founded, as in trials."""
        if not self.founder:
            return self.judge.version
        if self._version is None:
            root = self.registry(self.founder)
            self._version = version_in_force(root, self.judge.service, self.judge.version)
        return self._version

    def view(self, noted: set[str] | None = None, version: int | None = None) -> NotedView[S]:
        """
        A view that adds every subject read through it to *noted*.

        *version* overrides the judge version in force.
        """
        noted = set() if noted is None else noted
        if self.founder:
            noted.add(self.founder)
        return NotedView(self, noted, version)

    def subjects(self) -> Iterable[str]:
        """All cycles that were seen, those at rest included."""
        return tuple(dict.fromkeys((*self._earlier, *self._cycles, *self._resting)))

    def active(self) -> Iterable[str]:
        """The cycles that are not at rest."""
        return tuple(self._cycles)


class NotedView(Generic[S]):
    """A :class:`thidua.deciding.View` of a state; ``noted`` holds every subject that was read."""

    __slots__ = ("_fold", "noted", "version")

    def __init__(self, fold: Folded[S], noted: set[str], version: int | None = None) -> None:
        self._fold = fold
        self.noted = noted
        self.version = fold.version() if version is None else version

    def registry(self, subject: str) -> Registry:
        """The registry that *subject* belongs to."""
        authority = registry_of(subject)
        self.noted.add(authority)
        return self._fold.registry(authority)

    def cycle(self, subject: str) -> S:
        """The state of the cycle *subject*."""
        self.noted.add(subject)
        return self._fold.cycle(subject)


class Registries(dict[str, Registry]):
    """Each registry by its authority's code, for who keeps no other state: the door and the verifier."""

    def __init__(self) -> None:
        super().__init__()
        self._keys_in: dict[str, str] = {}

    def take(self, event: Event) -> bool:
        """Take in what a recorded event changes in them; whether it stands under one."""
        registries = [subject for subject in touched(event) if "/" not in subject]
        for subject in registries:
            before = self.get(subject, Registry(registry_of(subject)))
            self[subject] = evolve_registry(before, event)
            for kid in self[subject].keys.keys() - before.keys.keys():
                self._keys_in[kid] = subject
        return bool(registries)

    def key(self, kid: str) -> Key | None:
        """The key registered under a name, with whichever authority."""
        registry = self.get(self._keys_in.get(kid, ""))
        return None if registry is None else registry.keys.get(kid)
