"""What a topic of the pledges service consists of."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from services.pledges.domain.context import Context
    from services.pledges.domain.state import Cycle
    from thidua.contracts import Event, EventData
    from thidua.deciding import Judgement, Refused
    from thidua.deciding.offers import Offer


@dataclass(frozen=True)
class Topic:
    """
    A group of event types with their rules. Each function is called only with events of those types.

    In a withdrawn *item*, only the fields that identify the event are set.
    """

    events: tuple[type[EventData], ...]
    decide: Callable[[Any, Context], Judgement]
    """Record or refuse an event that has passed the checks common to all events."""
    evolve: Callable[[Cycle, Event], Cycle]
    """Return the state after a recorded event or its correction."""
    undo: Callable[[Cycle, EventData], Cycle | None]
    """Return the state without an item, or ``None`` if it is not in force."""
    member_actions: Callable[[Context, str], Iterable[Offer]]
    """Yield what a unit might do. The judge filters these."""
    chair_actions: Callable[[Context], Iterable[Offer]]
    check_withdrawable: Callable[[EventData, Cycle], Refused | None] = lambda *_: None
    """Refuse a withdrawal if something depends on the item."""
    decide_correction: Callable[[EventData, Cycle], Judgement | None] = lambda *_: None
    """Decide a correction, or return ``None`` to have it decided like a new event."""
