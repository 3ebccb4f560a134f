"""The form in which a topic of the ballots service registers its rules."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from services.ballots.domain.event_context import EventContext
from thidua.contracts import Event, EventData
from thidua.deciding import Judgement, Refused
from thidua.deciding.offers import Offer

if TYPE_CHECKING:
    from services.ballots.domain.state import Cycle


@dataclass(frozen=True)
class Topic:
    """
    The functions of a topic's module, each called only with the event types in ``events``.

    - ``decide`` records or refuses an event that has passed the checks common to all events.
    - ``evolve`` returns the state after a recorded event or its correction.
    - ``undo`` returns the state without an event, or ``None`` if it is not in force. It reads only the fields
      that identify the event.
    - ``check_change`` refuses to correct or withdraw an event in force, for example because its content was
      already counted or decided on, or because the publisher is not responsible for it.
    - ``check_withdrawable`` also refuses to withdraw it, usually because a later event depends on it.
    - The actions are what a unit, an officer or the authority might do. The judge filters them. An officer's
      tasks are required only of the acting chair and of a presiding unit.
    """

    events: tuple[type[EventData], ...]
    decide: Callable[[Any, EventContext], Judgement]
    evolve: Callable[[Cycle, Event], Cycle] = lambda cycle, _: cycle
    undo: Callable[[Cycle, Any], Cycle | None] = lambda *_: None
    check_change: Callable[[Any, EventContext], Refused | None] = lambda *_: None
    check_withdrawable: Callable[[Any, EventContext], Refused | None] = lambda *_: None
    member_actions: Callable[[EventContext, str], Iterable[Offer]] = lambda *_: ()
    officer_actions: Callable[[EventContext], Iterable[Offer]] = lambda _: ()
    authority_actions: Callable[[EventContext], Iterable[Offer]] = lambda _: ()
