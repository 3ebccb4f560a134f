"""The form in which a topic registers its rules with the judge of its service, and the order in which they are called."""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, TypeVar

from thidua.contracts import Event, EventData
from thidua.deciding.judge import Judgement, Refused, role_required
from thidua.deciding.offers import Offer, as_optional
from thidua_server.rules.corrections import unknown_item_refusal

DataT = TypeVar("DataT", bound=EventData)
"""The parameter of each service's alias of ``Topic``, which a ``type`` statement would make uncallable."""


@dataclass(frozen=True)
class Topic[CycleT, ContextT, DataT: EventData]:
    """
    A group of event types (``DataT``) with their rules, for a service's state of a cycle and its context of a decision.

    Each function is called only with events of those types. In a withdrawn *item*, only the fields that identify
    the event are set. Registry events have only rules: their effect and undoing are in ``thidua.deciding``,
    because every service keeps the registry. The judge filters the actions by deciding each of them.
    """

    rules: Mapping[type[DataT], Callable[[Any, ContextT], Judgement]]
    """The rule that records or refuses each event type. A correction is decided as if its original had been undone."""
    evolve: Callable[[CycleT, Event], CycleT] = lambda cycle, _event: cycle
    """Return the state after a recorded event or its correction."""
    undo: Callable[[CycleT, DataT], CycleT | None] = lambda *_: None
    """Return the state without an item, or ``None`` if it is not in force."""
    follows: tuple[type[EventData], ...] = ()
    """The event types of other topics that ``evolve`` also receives."""
    replacing: tuple[type[DataT], ...] = ()
    """The event types whose rule compares a correction with the item that it replaces, so it is not undone first."""
    check_change: Callable[[DataT, ContextT], Refused | None] = lambda *_: None
    """Refuse to correct or withdraw an item in force, for example because it was already counted or decided on."""
    check_withdrawable: Callable[[DataT, ContextT], Refused | None] = lambda *_: None
    """Also refuse to withdraw it, usually because a later event depends on it."""
    member_actions: Callable[[ContextT, str], Iterable[Offer]] = lambda *_: ()
    """Yield what a unit might do."""
    chair_actions: Callable[[ContextT], Iterable[Offer]] = lambda _: ()
    """Yield what may be required of the chair or of a presiding unit, and is optional for a deputy."""
    officer_actions: Callable[[ContextT], Iterable[Offer]] = lambda _: ()
    """Yield what the chair or a deputy might do, where the topic itself says of whom it is required."""
    authority_actions: Callable[[ContextT], Iterable[Offer]] = lambda _: ()
    """Yield what the authority might do."""

    def decide_correction(
        self,
        data: DataT,
        cycle: CycleT,
        context: ContextT,
        context_with: Callable[[CycleT], ContextT],
    ) -> Judgement:
        """Decide a correction like a new event, in the *context_with* the cycle that lacks the corrected item."""
        without_item = self.undo(cycle, data)
        if without_item is None:
            return unknown_item_refusal(data)
        earlier = cycle if isinstance(data, self.replacing) else without_item
        rule = self.rules[type(data)]
        return self.check_change(data, context) or rule(data, context_with(earlier))

    def check_withdrawal(self, item: DataT, cycle: CycleT, context: ContextT) -> Refused | None:
        """Refuse to withdraw an item that is not in force or must stay so."""
        if self.undo(cycle, item) is None:
            return unknown_item_refusal(item)
        return self.check_change(item, context) or self.check_withdrawable(item, context)


def only_generated[DataT: EventData](
    *kinds: type[DataT],
) -> dict[type[DataT], Callable[[DataT, object], Refused]]:
    """Return the rules of event types that only the service itself may generate, which refuse every publisher."""
    return dict.fromkeys(kinds, lambda data, _context: role_required(data.ROLES, frozenset()))


def actions_of_topics[CycleT, ContextT](
    topics: Collection[Topic[CycleT, ContextT, Any]],
    context: ContextT,
    unit: str | None,
    *,
    is_chair: bool,
) -> Iterator[Offer]:
    """Yield what *unit*, or the authority if it is ``None``, might do in a cycle. Only the chair must do the chair's tasks."""
    if unit is None:
        for topic in topics:
            yield from topic.authority_actions(context)
        return
    for topic in topics:
        yield from topic.member_actions(context, unit)
    for topic in topics:
        offers = topic.chair_actions(context)
        yield from offers if is_chair else as_optional(offers)
    for topic in topics:
        yield from topic.officer_actions(context)


def topics_by_event[CycleT, ContextT](
    topics: Iterable[Topic[CycleT, ContextT, Any]],
) -> dict[type[EventData], Topic[CycleT, ContextT, Any]]:
    """Return the topic that decides each event type. The key guarantees the type of the data, hence ``Any``."""
    return {kind: topic for topic in topics for kind in topic.rules}


def followers_by_event[CycleT](
    topics: Collection[Topic[CycleT, Any, Any]],
) -> dict[type[EventData], tuple[Topic[CycleT, Any, Any], ...]]:
    """Return, for each event type, the topics whose ``evolve`` receives it, in the order of *topics*."""
    kinds = {kind for topic in topics for kind in (*topic.rules, *topic.follows)}
    return {
        kind: tuple(topic for topic in topics if kind in (*topic.rules, *topic.follows))
        for kind in kinds
    }
