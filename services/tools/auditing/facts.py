"""An in-memory list of the recorded events that a result may depend on, searchable by type and by hash."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field, replace
from datetime import date
from functools import cached_property
from typing import NamedTuple, cast

from services.reporting.read_models.log.corrections import (
    TRACKED,
    recorded_item_key,
    replaces_earlier_event_of_same_type,
)
from thidua.contracts import ballots as b
from thidua.contracts.remedies import withdrawn_event_data
from thidua.contracts.units import (
    JudgeActivatedV2,
    LogOpened,
    RegulationIssuedV4,
)
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.evolve import OF_FRAMES, evolve_registry
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.log_index import recorded_event
from thidua.deciding.namesakes import distinct_name
from thidua.deciding.registry import Frame, Name, Registry, regulation_in_force
from thidua.deciding.state import registry_of, touched
from thidua.log.entry import read_entry
from thidua.words.terms import Terms
lazy from thidua.contracts import Event, EventData
lazy from thidua.words.years import YearKind


class RecordedEvent[D: "EventData"](NamedTuple):
    """A recorded event with its log position, its parsed data and the judge version that recorded it."""

    position: int
    event: Event
    data: D
    judge: int = NEWEST


@dataclass(frozen=True)
class CycleEvents:
    """
    The recorded events of one cycle (a cluster's year) and of its authority's registry of units, in log order.

    Use ``before(position)`` to restrict a search to earlier events, since a result cannot depend on later
    ones. Searches by type skip the events that have been corrected or withdrawn by then.
    """

    cycle: str
    history: list[RecordedEvent[EventData]]
    other_years: list[RecordedEvent[EventData]] = field(default_factory=list)
    """The events that open the cluster's other years and name their officers, and another authority's that set the rules' version."""
    can_be_replayed: bool = field(default=True, kw_only=True)
    """Whether the log follows the rules. Judges trust recorded events, so a forged one can make them raise anything."""
    day: date | None = None
    """The day whose names the units have; by default that of the last act."""

    def with_other_years(self) -> list[RecordedEvent[EventData]]:
        """Return ``history`` and ``other_years`` together, in log order."""
        return sorted((*self.history, *self.other_years), key=lambda recorded: recorded.position)

    def of_year(self, cycle: str) -> CycleEvents:
        """Return the known events of another year of the cluster."""
        return CycleEvents(
            cycle, [one for one in self.with_other_years() if one.event.subject == cycle]
        )

    @cached_property
    def replacements(self) -> list[tuple[RecordedEvent[EventData], RecordedEvent[EventData]]]:
        """The corrected and withdrawn events, each with the event that corrected or withdrew it."""
        versions: dict[tuple[str, str], list[RecordedEvent[EventData]]] = {}
        pairs = []
        for recorded in self.history:
            is_withdrawal = isinstance(data := recorded.data, Withdrawal)
            item = withdrawn_event_data(data) if isinstance(data, Withdrawal) else data
            if item is None or type(item) not in TRACKED:
                continue
            earlier = versions.setdefault((recorded.event.subject, recorded_item_key(item)), [])
            if earlier and (is_withdrawal or recorded.event.correction is not None):
                pairs.append((earlier.pop(), recorded))
            if not is_withdrawal:
                earlier.append(recorded)
            elif replaces_earlier_event_of_same_type(type(item)):
                # A superseded version does not come back into force.
                pairs += [(version, recorded) for version in earlier]
                earlier.clear()
        return pairs

    @cached_property
    def events(self) -> list[RecordedEvent[EventData]]:
        """The events that are neither corrected nor withdrawn."""
        replaced = {original.position for original, _ in self.replacements}
        return [recorded for recorded in self.history if recorded.position not in replaced]

    @cached_property
    def registry(self) -> Registry:
        """The authority's registry after these events."""
        registry = Registry(registry_of(self.cycle))
        for recorded in self.history:
            if registry.authority in touched(recorded.event):
                registry = evolve_registry(registry, recorded.event)
        return registry

    def year_kind(self, year: int) -> YearKind:
        """Return the kind that the cluster's organisation gives to *year*."""
        return self.terms(year).year_kind

    def terms(self, year: int) -> Terms:
        """Return the words that the cluster uses in *year* for itself, its officers and its years."""
        return self.registry.terms(Frame(self.cycle).cluster, year)

    def all_of_type[D: EventData](
        self, kind: type[D], where: Callable[[D], bool] = lambda _: True
    ) -> list[RecordedEvent[D]]:
        """Return, in log order, every event of the given type whose data satisfies the predicate *where*."""
        return [
            cast("RecordedEvent[D]", recorded)
            for recorded in self.events
            if isinstance(recorded.data, kind) and where(recorded.data)
        ]

    def last_of_type[D: EventData](
        self, kind: type[D], where: Callable[[D], bool] = lambda _: True
    ) -> RecordedEvent[D] | None:
        """Return the last event of the given type whose data satisfies the predicate *where*, or ``None`` if none does."""
        matches = self.all_of_type(kind, where)
        return matches[-1] if matches else None

    def regulation(self) -> RecordedEvent[RegulationIssuedV4] | None:
        """
        Return the regulation that applies to this cluster and year, or ``None`` if none was issued.

        A regulation that names the cluster takes precedence over the authority's general regulation.
        """
        in_force = regulation_in_force(self.registry, Frame(self.cycle))
        return self.last_of_type(RegulationIssuedV4, lambda data: data is in_force)

    def unit_name(self, unit: str) -> Name | None:
        """Return a unit's name on ``day``, or ``None`` if the registry does not have the unit."""
        if unit not in self.registry.units:
            return None
        return distinct_name(self.registry, unit, self.day or self._last_day)

    def on_day(self, day: date) -> CycleEvents:
        """Return the same events with the names of *day*, which the paper of that day's act has too."""
        return replace(self, day=day)

    @cached_property
    def _last_day(self) -> date:
        days = (one.event.day for one in self.history if one.event.subject == self.cycle)
        return max(days, default=date.max)

    def find_by_hash(self, event_hash: str | None) -> RecordedEvent[EventData] | None:
        """Return the event with the given hash, or ``None``."""
        return next(
            (
                recorded
                for recorded in (*self.history, *self.other_years)
                if recorded.event.hash == event_hash
            ),
            None,
        )

    def events_in_force[D: EventData](self, kind: type[D]) -> list[RecordedEvent[D]]:
        """
        Return the events of the given type that are still in force.

        If several events describe the same item, only the latest is returned. Withdrawn items are left out.
        """
        return list(
            {
                recorded_item_key(recorded.data): recorded for recorded in self.all_of_type(kind)
            }.values()
        )

    def find_ballot_annulment(self, ballot: str) -> RecordedEvent[EventData] | None:
        """Return the withdrawal of a ballot, or ``None`` if the ballot is in force."""
        if self.last_of_type(b.BallotOpened, lambda data: data.ballot == ballot) is not None:
            return None
        withdrawals = (
            remedy
            for original, remedy in reversed(self.replacements)
            if isinstance(original.data, b.BallotOpened) and original.data.ballot == ballot
        )
        return next(withdrawals, None)

    def is_proposal_basis_withdrawn(self, proposal: RecordedEvent[b.ProposalRecorded]) -> bool:
        """
        Return whether an award proposal has lost its basis.

        This happens if the ballot, tie-break decision or agreement that led to the proposal was later
        withdrawn.
        """
        unit, ballot = proposal.data.unit, proposal.data.ballot
        return any(
            isinstance(data := original.data, b.BallotOpened | b.TitleAgreed | b.TieDecided)
            and data.ballot == ballot
            and (not isinstance(data, b.TieDecided) or unit in data.chosen)
            and isinstance(remedy.data, Withdrawal)
            and remedy.position > proposal.position
            for original, remedy in self.replacements
        )

    def events_before_position(self, position: int) -> CycleEvents:
        """Return the events that precede *position* in the log."""
        return CycleEvents(
            self.cycle,
            [recorded for recorded in self.history if recorded.position < position],
            [recorded for recorded in self.other_years if recorded.position < position],
            self.day,
            can_be_replayed=self.can_be_replayed,
        )


def collect_cycle_events(entries: Iterable[tuple[int, bytes]], cycle: str) -> CycleEvents:
    """
    Collect from the log entries the events of one cycle (a cluster's year) and of its authority's registry of units.

    If the argument *cycle* names a registry instead of a cycle, only the registry's events are collected.
    """
    facts, authority = CycleEvents(cycle, []), registry_of(cycle)
    cluster = f"{cycle.rpartition('/')[0]}/"
    for position, raw in entries:
        entry = read_entry(position, raw)
        if not entry.is_recorded:
            continue
        event = recorded_event(entry)
        if {cycle, authority}.intersection(touched(event)):
            kept = facts.history
        elif (event.subject.startswith(cluster) and type(event.data) in OF_FRAMES) or isinstance(
            event.data, LogOpened | JudgeActivatedV2
        ):
            kept = facts.other_years
        else:
            continue
        kept.append(RecordedEvent(position, event, event.data, int(entry.by.partition("/")[2])))
    return facts
