"""The pledges service's topics, and the state of a cycle that they make up."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from types import UnionType
from typing import Any, Final, Protocol, get_args

from services.pledges.domain import inspections, movement
from services.pledges.domain.context import Context
from services.pledges.domain.pledge import signing, targets
from thidua.contracts import Event, EventData
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding import Judgement
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.frozen import replace
from thidua.deciding.offers import Offer
from thidua.deciding.registry import Frame


@dataclass(frozen=True, kw_only=True)
class Cycle(signing.State, targets.State, movement.State, inspections.State):
    """The pledges service's state of one cluster's year."""


class Topic(Protocol):
    """The functions of a topic's module. Each is called only with the event types in the module's ``Events``."""

    def decide(self, data: Any, context: Context, /) -> Judgement:
        """Record or refuse an event that has passed the checks common to all events."""

    def evolve(self, cycle: Cycle, event: Event, /) -> Cycle:
        """Return the state after a recorded event or its correction."""

    def undo(self, cycle: Cycle, item: EventData, /) -> Cycle | None:
        """Return the state without an event, or ``None`` if it is not in force. Only its identifying fields are set."""

    def check_change(self, item: Any, cycle: Cycle, /, *, is_withdrawal: bool) -> Judgement | None:
        """Decide the correction or withdrawal of an event in force, or return ``None`` if nothing special applies."""

    def member_actions(self, context: Context, unit: str, /) -> Iterator[Offer]:
        """Yield what a member might do. The judge filters these."""

    def chair_actions(self, context: Context, /) -> Iterator[Offer]:
        """Yield what the chair might do."""


TOPICS: Final[Mapping[UnionType, Topic]] = {
    signing.Events: signing,
    targets.Events: targets,
    movement.Events: movement,
    inspections.Events: inspections,
}
TOPIC_OF: Final = {kind: topic for events, topic in TOPICS.items() for kind in get_args(events)}
TRACKED_EVENTS: Final[frozenset[type[EventData]]] = frozenset(
    {*get_args(p.PledgesEvent), u.ScoringClosed, u.CycleEventWithdrawn}
)
"""Event types whose data changes this service's state, in addition to those that every service tracks."""


def initial_cycle(subject: str) -> Cycle:
    """Return the initial state of a cycle that has no events yet."""
    return Cycle(frame=Frame(subject))


def evolve_cycle_state(cycle: Cycle, event: Event) -> Cycle:
    """Return the state of *cycle* after applying the recorded *event*, without validating it again."""
    frame = evolve_frame(cycle.frame, event)
    if frame is not cycle.frame:
        cycle = replace(cycle, frame=frame)
    if event.subject != cycle.frame.subject:
        return cycle
    is_withdrawal = isinstance(event.data, Withdrawal)
    data = withdrawn_event_data(event.data) if isinstance(event.data, Withdrawal) else event.data
    if isinstance(data, u.ScoringClosed):
        return replace(cycle, scoring_closed=not is_withdrawal)
    if data is None or (topic := TOPIC_OF.get(type(data))) is None:
        return cycle
    return (topic.undo(cycle, data) or cycle) if is_withdrawal else topic.evolve(cycle, event)
