"""The checks that the ballots and pledges services make in the same order, before a topic's rule."""

from datetime import date

from thidua.deciding import Refused, check_not_merged, check_required_role
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from thidua.contracts import Event, Role
lazy from thidua.deciding.registry import Frame, Registry


def check_cycle_open(frame: Frame) -> Refused | None:
    if not frame.opened:
        return Refused(Code.CYCLE_UNKNOWN, {"given": frame.subject})
    if frame.closed:
        return Refused(Code.CYCLE_CLOSED, {"given": frame.subject, "date": str(frame.closed_on)})
    return None


def check_publisher(
    event: Event, registry: Registry, roles: frozenset[Role], frame: Frame, day: date
) -> Refused | None:
    """Refuse a publisher that has merged into another unit, or that lacks the event's role."""
    return check_not_merged(event, registry, day) or check_required_role(event, roles, frame.year)


def check_own_unit(event: Event) -> Refused | None:
    """Refuse an event whose data names another unit than its publisher."""
    unit = getattr(event.data, "unit", None)
    if unit is None or unit == event.unit:
        return None
    facts = {"required": [Phrase.UNIT_SOURCE(unit)], "held": [event.source]}
    return Refused(Code.ROLE_REQUIRED, facts)
