"""Rules for correcting and withdrawing the events of a cycle, including reopening scoring and the year."""

from datetime import datetime
from typing import Final, cast

from services.units.domain import classes
from services.units.domain.event_context import (
    CycleContext,
    check_cycle_open,
    check_publisher,
    check_unit_exists,
    publisher_roles,
)
from services.units.domain.scoring.ranking import record_and_recompute_ranking
from services.units.domain.state import TOPIC_OF, Cycle
from thidua.contracts import EventData, Role
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.remedies import identifying_fields, withdrawn_event_data
from thidua.deciding import DerivedEvent, Judgement, Recorded, View
from thidua.deciding.steps import removed_key
from thidua_server.rules.corrections import check_publisher_may_withdraw

_NO_INPUT_OF_RANKING: Final = frozenset(
    kind.word()
    for kinds in (
        (u.ScoringClosed, u.PeriodReportedV2, u.MidYearReviewHeld, u.PaperAttached),
        tuple(classes.TOPIC.rules),
    )
    for kind in kinds
)


def judge_correction(data: EventData, context: CycleContext) -> Judgement:
    """Validate a correction like a new event, as if the event that it corrects had not been recorded."""
    own = (identifying_fields(data)["unit"],) if data.ROLES == (Role.MEMBER,) else ()
    if refusal := check_publisher(context, data, *own):
        return refusal
    return TOPIC_OF[type(data)].decide_correction(
        data, context.cycle, context, lambda cycle: context._replace(cycle=cycle)
    )


def judge_withdrawal(data: u.CycleEventWithdrawn, context: CycleContext) -> Judgement:
    """
    Validate the withdrawal of an event in a cluster's year.

    The event must still be in force, and no other event in force may depend on it.
    """
    item, publisher = cast("EventData", withdrawn_event_data(data)), context.event.unit
    changes_ranking = isinstance(item, s.ScoreReviewedV2 | s.PointsDeducted)
    reopens_year = isinstance(item, u.CycleClosed) and context.frame.opened
    return (
        (None if reopens_year else check_cycle_open(context))
        or (check_unit_exists(context.registry, publisher, context.day) if publisher else None)
        or check_publisher_may_withdraw(context.event, item, publisher_roles(context))
        or TOPIC_OF[type(item)].check_withdrawal(item, context.cycle, context)
        or (record_and_recompute_ranking(context) if changes_ranking else Recorded())
    )


def remove_upheld_record(
    withdrawal: EventData, view: View[Cycle], subject: str, _rx: datetime
) -> tuple[DerivedEvent, ...]:
    """
    Return the events that withdraw a record whose dispute was upheld, whatever was entered after it.

    If the published ranking can depend on the record, scoring is reopened first.
    """
    cycle, removed = view.cycle(subject), removed_key(withdrawal)
    events = [withdrawal]
    if cycle.scoring_closed and removed is not None and removed[0] not in _NO_INPUT_OF_RANKING:
        reason = dict(withdrawal)["reason"]
        events.insert(0, u.CycleEventWithdrawn(event=u.ScoringClosed.word(), reason=reason))
    return tuple(DerivedEvent(data, subject) for data in events)
