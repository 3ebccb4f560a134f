"""The units service's topics, and the state of a cycle that they make up."""

from dataclasses import dataclass
from typing import Any, Final, get_args

from services.units.domain import (
    classes,
    evidence,
    honours,
    log,
    recheck,
    recording,
    reports,
    takedowns,
    typing_errors,
    year,
)
from services.units.domain.keys import invitations, signing_keys
from services.units.domain.registry import clusters, departments, shared_units
from services.units.domain.rulebook import adoption, regulation
from services.units.domain.scoring import (
    adjustments,
    agreed,
    claims,
    crosscheck,
    entrants,
    points,
    protests,
    ranking,
    reviews,
    score_sheets,
)
from services.units.domain.topic import RegistryTopic, Topic
from thidua.contracts import Event, EventData
from thidua.contracts import units as u
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding.evolve import evolve_frame
from thidua.deciding.frozen import replace
from thidua.deciding.registry import Frame
from thidua_server.rules import topic as topic_module
from thidua_server.rules.topic import followers_by_event, topics_by_event

REGISTRY_TOPICS: Final[tuple[RegistryTopic[Any], ...]] = (
    log.TOPIC,
    departments.TOPIC,
    clusters.TOPIC,
    shared_units.TOPIC,
    signing_keys.TOPIC,
    invitations.TOPIC,
    takedowns.TOPIC,
    honours.TOPIC,
    regulation.TOPIC,
)
TOPICS: Final[tuple[Topic[Any], ...]] = (
    adoption.TOPIC,
    year.TOPIC,
    regulation.EXTENSIONS,
    reports.TOPIC,
    score_sheets.TOPIC,
    claims.TOPIC,
    crosscheck.TOPIC,
    agreed.TOPIC,
    adjustments.TOPIC,
    protests.TOPIC,
    reviews.TOPIC,
    ranking.TOPIC,
    recheck.TOPIC,
    classes.TOPIC,
    evidence.TOPIC,
    recording.TOPIC,
    typing_errors.TOPIC,
)
"""The topics of a cycle, in the order in which their actions occur during a year."""
TOPIC_OF: Final = topics_by_event(TOPICS)
REGISTRY_TOPIC_OF: Final = topics_by_event(REGISTRY_TOPICS)
_ALL_TOPICS: Final[tuple[topic_module.Topic[Cycle, Any, Any], ...]] = (*REGISTRY_TOPICS, *TOPICS)
_EVOLVING_TOPICS: Final = followers_by_event(_ALL_TOPICS)
TRACKED_EVENTS: Final[frozenset[type[EventData]]] = frozenset(
    {*get_args(u.UnitsCycleEvent), *(kind for topic in _ALL_TOPICS for kind in topic.follows)}
)
"""Event types whose data changes this service's state, in addition to those that every service tracks."""


@dataclass(frozen=True, kw_only=True)
class Cycle(
    year.State,
    evidence.State,
    points.State,
    protests.State,
    entrants.State,
    ranking.State,
    recheck.State,
    classes.State,
    recording.State,
    takedowns.State,
    typing_errors.State,
):
    """The units service's state of one cluster's year."""

    def can_be_scored(self, unit: str, version: int) -> bool:
        """Return whether *unit* has registered, or needs no registration to be cross-checked."""
        return self.is_registration_optional(version) or self.takes_part_in_scoring(unit, version)

    def takes_part_in_scoring(self, unit: str, version: int) -> bool:
        """Return whether the ranking has to include *unit*, because it registered or has scores that need no registration."""
        if self.is_registered(unit) or self.has_agreed_scores(unit):
            return True
        if not self.is_registration_optional(version):
            return False
        # Newer rules do not outdate a ranking. Such a unit is ranked once scoring is reopened and it is checked.
        if self.was_left_out_as_unregistered(unit):
            return unit in self.checks and not self.scoring_closed
        return unit in self.sheets or unit in self.checks

    def criteria_in_use(self) -> set[str]:
        """Return the codes under which a self-score, a score of the cluster, a later decision or a protest is in force."""
        codes = {code for marks in self.sheets.values() for code in marks}
        codes.update(
            score.criterion for unit in self.checks for score in self.assessed_scores(unit)
        )
        codes.update(one.criterion for one in self.changes.values() if one.ground != "adjustment")
        codes.update(one.criterion for one in self.protests.values() if one.criterion)
        return codes

    def was_left_out_as_unregistered(self, unit: str) -> bool:
        """Return whether the latest ranking omits *unit* for want of a registration."""
        ranking = self.ranking
        if ranking is None or unit not in ranking.left_out:
            return False
        # Before judge version 4, a ranking gave no reasons.
        return ranking.left_out_reasons.get(unit) in {None, "not-registered"}

    def after(self, event: Event) -> Cycle:
        """Return the state after applying *event*, which may belong to any service."""
        frame = evolve_frame(self.frame, event)
        cycle = self if frame is self.frame else replace(self, frame=frame)
        cycle = evidence.note_document_to_sign(recording.note_record(cycle, event), event)
        if isinstance(event.data, u.CycleEventWithdrawn):
            item = withdrawn_event_data(event.data)
            return (item and TOPIC_OF[type(item)].undo(cycle, item)) or cycle
        for topic in _EVOLVING_TOPICS.get(type(event.data), ()):
            cycle = topic.evolve(cycle, event)
        return entrants.note_scored(cycle, self, event)


def initial_cycle(subject: str) -> Cycle:
    """Return the initial state of a cycle that has no events yet."""
    return Cycle(frame=Frame(subject))
