"""The ballots service's topics, and the state of a cycle that they make up."""

from dataclasses import dataclass, field
from typing import Any, Final, get_args

from services.ballots.domain import commendations, dossiers, officers, typing_errors
from services.ballots.domain.awards import conferring, council
from services.ballots.domain.conference import meeting, report
from services.ballots.domain.nominations import nominating
from services.ballots.domain.nominations.eligibility import (
    ELIGIBILITY_EVENT_TYPES,
    EligibilityFacts,
    apply_event_to_eligibility,
)
from services.ballots.domain.recheck import circumstances, comparison
from services.ballots.domain.secret_ballots import drafting, elections, secret_voting, trustees
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting import (
    attendance,
    ballot,
    counting,
    early_closing,
    lifecycle,
    recorded_votes,
    roll_call,
)
from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.frozen import replace
from thidua.deciding.registry import Frame
from thidua_server.rules.topic import followers_by_event, topics_by_event


@dataclass(frozen=True, kw_only=True)
class AwardProcessState(
    nominating.State, dossiers.State, council.State, conferring.State, commendations.State
):
    """The state of one cycle's award process, from nominations to awards."""

    def titles_held_by(self, unit: str) -> tuple[str, ...]:
        """Return the titles that *unit* has been awarded, plus the national (State-level) titles it is proposed for."""
        pairs = sorted({*self.awards, *self.state_titles})
        return tuple(title for code, title in pairs if code == unit)


@dataclass(frozen=True, kw_only=True)
class Cycle(
    meeting.State,
    report.State,
    ballot.State,
    elections.State,
    circumstances.State,
    typing_errors.State,
):
    """The ballots service's state of one cluster's year."""

    frame: Frame
    considered: EligibilityFacts = field(default_factory=EligibilityFacts)
    decisions: AwardProcessState = field(default_factory=AwardProcessState)


TOPICS: Final[tuple[Topic[Any], ...]] = (
    comparison.TOPIC,
    meeting.TOPIC,
    report.TOPIC,
    lifecycle.TOPIC,
    drafting.TOPIC,
    trustees.TOPIC,
    roll_call.TOPIC,
    early_closing.TOPIC,
    secret_voting.TOPIC,
    recorded_votes.TOPIC,
    officers.TOPIC,
    council.QUOTAS,
    nominating.TOPIC,
    dossiers.TOPIC,
    council.VOTES,
    conferring.TOPIC,
    commendations.TOPIC,
    counting.TOPIC,
    typing_errors.TOPIC,
    meeting.CLOSING,
)
"""The topics, in the order in which they receive an event and their actions are listed."""
TOPIC_OF: Final = topics_by_event(TOPICS)
_EVOLVING_TOPICS: Final = followers_by_event(TOPICS)
TRACKED_EVENTS: Final[frozenset[type[EventData]]] = ELIGIBILITY_EVENT_TYPES | {
    *get_args(b.BallotsEvent),
    *_EVOLVING_TOPICS,
}
"""The event types whose data changes this service's state, apart from those that update the shared cycle frame."""


def initial_cycle(subject: str) -> Cycle:
    """Return the initial state of a cycle that has no events yet."""
    return Cycle(frame=Frame(subject))


def evolve_cycle_state(cycle: Cycle, event: Event) -> Cycle:
    """Return the state of *cycle* after applying the recorded *event*, without validating it again."""
    data = event.data
    # Votes are most of the log and change only their ballot, so they skip the steps below.
    if isinstance(data, roll_call.Events):
        return roll_call.evolve(cycle, event)
    frame = evolve_frame(cycle.frame, event)
    if frame is not cycle.frame:
        cycle = replace(cycle, frame=frame)
    if event.subject != frame.subject:
        return cycle
    withdrawn = withdrawn_event_data(data) if isinstance(data, b.BallotEventWithdrawn) else None
    if withdrawn:
        after = TOPIC_OF[type(withdrawn)].undo(cycle, withdrawn) or cycle
    else:
        after = _evolve_topics(cycle, event)
    if isinstance(item := withdrawn or data, attendance.Changes):
        return attendance.note_change(cycle.conferences[item.conference], after, event.rx)
    return after


def _evolve_topics(cycle: Cycle, event: Event) -> Cycle:
    considered = apply_event_to_eligibility(cycle.considered, event)
    if considered is not cycle.considered:
        cycle = replace(cycle, considered=considered)
    for topic in _EVOLVING_TOPICS.get(type(event.data), ()):
        cycle = topic.evolve(cycle, event)
    return cycle
