"""The pledges service's topics, and the state of a cycle that they make up."""

from dataclasses import dataclass
from typing import Any, Final, get_args

from services.pledges.domain import inspections, movement
from services.pledges.domain.pledge import signing, targets
from services.pledges.domain.topic import Topic
from thidua.contracts import Event, EventData
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.frozen import replace
from thidua.deciding.registry import Frame
from thidua_server.rules.topic import followers_by_event, topics_by_event


@dataclass(frozen=True, kw_only=True)
class Cycle(signing.State, targets.State, movement.State, inspections.State):
    """The pledges service's state of one cluster's year."""


TOPICS: Final[tuple[Topic[Any], ...]] = (
    signing.TOPIC,
    targets.TOPIC,
    movement.TOPIC,
    inspections.TOPIC,
)
TOPIC_OF: Final = topics_by_event(TOPICS)
_EVOLVING_TOPICS: Final = followers_by_event(TOPICS)
TRACKED_EVENTS: Final[frozenset[type[EventData]]] = frozenset(
    {*get_args(p.PledgesEvent), *_EVOLVING_TOPICS, u.ScoringClosed, u.CycleEventWithdrawn}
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
    if is_withdrawal:
        owner = None if data is None else TOPIC_OF.get(type(data))
        return (owner and owner.undo(cycle, data)) or cycle
    for topic in _EVOLVING_TOPICS.get(type(event.data), ()):
        cycle = topic.evolve(cycle, event)
    return cycle
