"""What a topic of the units service consists of."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from thidua.contracts import Event, EventData
from thidua.deciding import Judgement, Refused
from thidua.deciding.offers import Offer
from thidua.deciding.registry import Frame

if TYPE_CHECKING:
    from services.units.domain.event_context import CycleContext
    from services.units.domain.state import Cycle


@dataclass(frozen=True, kw_only=True)
class SharedState:
    """The part of a cycle's state that every topic reads."""

    frame: Frame
    scoring_closed: bool = False


@dataclass(frozen=True)
class Topic:
    """
    A group of event types with their rules. Each function is called only with events of those types.

    In an *item*, only the fields that identify the event are set. Registry events have only ``decide``: their
    effect and undoing are in ``thidua.deciding``, because every service keeps the registry.
    """

    events: tuple[type[EventData], ...]
    decide: Callable[[Any, Any], Judgement]
    """Record or refuse an event, given its ``CycleContext`` or ``RegistryContext``."""
    evolve: Callable[[Cycle, Event], Cycle] = lambda cycle, _event: cycle
    """Return the state after a recorded event."""
    follows: tuple[type[EventData], ...] = ()
    """The event types of other services that ``evolve`` also receives."""
    is_in_force: Callable[[Cycle, EventData], bool] = lambda _cycle, _item: False
    """Return whether an item was recorded and has been neither withdrawn nor superseded."""
    check_withdrawable: Callable[[EventData, CycleContext], Refused | None] = lambda *_: None
    """Refuse a withdrawal if another event depends on the item, or if the publisher is not responsible for it."""
    undo: Callable[[Cycle, EventData], Cycle] = lambda cycle, _item: cycle
    """Return the state without an item."""
    replacing: tuple[type[EventData], ...] = ()
    """The event types whose rule compares a correction with the item that it replaces, so it is not undone first."""
    member_actions: Callable[[CycleContext, str], Iterable[Offer]] = lambda *_: ()
    """Yield what a unit might do. The judge filters these."""
    chair_actions: Callable[[CycleContext], Iterable[Offer]] = lambda _: ()
    """Yield what may be required of the chair, and is optional for a deputy."""
    officer_actions: Callable[[CycleContext, str | None], Iterable[Offer]] = lambda *_: ()
    """Yield what the chair or a deputy might do, given the chair's code."""
    authority_actions: Callable[[CycleContext], Iterable[Offer]] = lambda _: ()
