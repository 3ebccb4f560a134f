"""The events that the pledges service generates itself, to open or conclude a pledge or carry it into a new year."""

from datetime import date, datetime, timedelta

from services.pledges.domain.context import pledge_members
from thidua.clock import local_day, start_of_local_day
from thidua.contracts import pledges as p
from thidua.deciding import DerivedEvent, View
from thidua.deciding.registry import Frame, Registry, acting_chair
from thidua.deciding.rule_versions import (
    CHAIR_SUCCESSION_SINCE,
    CONTINUED_PLEDGE_REDRAFTED_SINCE,
    UNSIGNED_PLEDGE_NOT_CONTINUED_SINCE,
)
lazy from services.pledges.domain.state import Cycle


def due_derived_events(view: View[Cycle], subject: str, rx: datetime) -> tuple[DerivedEvent, ...]:
    """
    Return the derived events that are due: continuing, opening or concluding the pledge.

    A multi-year pledge continues as soon as a further year is opened. A draft is opened for signing once the
    year has a chair, whether elected at a conference or carried over; the ballots service records both. An
    open pledge is concluded when every unit that has not answered has merged, ended or left the cluster.
    """
    cycle = view.cycle(subject)
    if not cycle.frame.opened or cycle.frame.closed:
        return ()
    registry, day = view.registry(subject), local_day(rx)
    if (
        isinstance(cycle.opened, p.PledgeContinued)
        and view.version >= CONTINUED_PLEDGE_REDRAFTED_SINCE
    ):
        source = view.cycle(cycle.frame.before).draft
        if source is not None and source.data.version > cycle.opened.version:
            lapsed = p.PledgeDiscontinued(version=cycle.opened.version)
            return (DerivedEvent(lapsed, subject, cycle.opened_by),)
    if cycle.opened is None:
        before = view.cycle(cycle.frame.before)
        return _multi_year_continuation_events(
            cycle, before, registry, day, view.version
        ) or _pledge_opening_events(cycle, before.frame, registry, day, view.version)
    if (
        cycle.concluded
        or not cycle.responded_units
        or units_yet_to_sign_or_decline(cycle, registry, day, view.version)
    ):
        return ()
    return (
        DerivedEvent(
            build_pledge_concluded_event(cycle.opened, cycle.signed, cycle.declined),
            subject,
            cycle.opened_by,
        ),
    )


def next_timer_deadline(view: View[Cycle], subject: str) -> datetime | None:
    """
    Return the time at which the pledge will conclude automatically, or ``None`` if it will not.

    That happens when the last unit that has neither signed nor declined stops being a member.
    """
    cycle = view.cycle(subject)
    if cycle.frame.closed or cycle.opened is None or cycle.concluded or not cycle.responded_units:
        return None
    registry = view.registry(subject)
    waiting = set(cycle.opened.members) - cycle.responded_units
    last_days = {m.last_day for m in registry.memberships if m.unit in waiting and m.last_day}
    ends = {day + timedelta(days=1) for day in last_days}
    ends |= {unit.ended for unit in registry.units.values() if unit.code in waiting and unit.ended}
    # A unit that had left and returned by the latest answer is awaited again.
    days_without_waiting = (
        day
        for day in sorted(ends)
        if not any(
            units_yet_to_sign_or_decline(cycle, registry, on, view.version)
            for on in (day, max(day, cycle.last_answered))
        )
    )
    first = next(days_without_waiting, None)
    return None if first is None else start_of_local_day(first)


def _multi_year_continuation_events(
    cycle: Cycle, before: Cycle, registry: Registry, day: date, version: int
) -> tuple[DerivedEvent, ...]:
    """
    Return the event that carries last year's multi-year pledge into this year, if its term covers this year.

    Members that have not signed may still do so.
    """
    frame, opened, (first, until) = cycle.frame, before.opened, before.pledge_year_range
    members = pledge_members(registry, frame, day, version)
    if opened is None or until < frame.year or not before.is_pledge_in_force or not members:
        return ()
    if cycle.replaced or (version >= UNSIGNED_PLEDGE_NOT_CONTINUED_SINCE and not before.signed):
        return ()
    continued = p.PledgeContinued(
        version=opened.version,
        draft=opened.draft,
        first=first,
        until=until,
        members=members,
        signed=tuple(unit for unit in members if unit in before.signed),
    )
    return (DerivedEvent(continued, frame.subject, before.opened_by),)


def _pledge_opening_events(
    cycle: Cycle, before: Frame, registry: Registry, day: date, version: int
) -> tuple[DerivedEvent, ...]:
    frame, draft, officer = cycle.frame, cycle.draft, cycle.frame.chair
    if draft is None or officer is None or officer.status == "refused":
        return ()
    day = draft.stated or day
    members = pledge_members(registry, frame, day, version)
    chair: str | None = officer.unit
    has_departed = version >= CHAIR_SUCCESSION_SINCE and chair not in members
    if has_departed or not officer.is_in_office:
        chair = acting_chair(registry, frame, before, day, version)
    if not members or chair is None:
        return ()
    opened = p.PledgeOpened(
        version=draft.data.version, draft=draft.event, chair=chair, members=members
    )
    return (DerivedEvent(opened, frame.subject, draft.event, draft.stated),)


def units_yet_to_sign_or_decline(
    cycle: Cycle, registry: Registry, day: date, version: int
) -> frozenset[str]:
    """
    Return the units that may still sign or decline the pledge on *day*.

    They were members when the pledge was opened, are still members, and have not answered yet.
    """
    roll = cycle.opened.members if cycle.opened is not None else ()
    members = pledge_members(registry, cycle.frame, day, version)
    return frozenset(roll).intersection(members) - cycle.responded_units


def build_pledge_concluded_event(
    opened: p.PledgeOpened | p.PledgeContinued, signed: tuple[str, ...], declined: tuple[str, ...]
) -> p.PledgeConcluded:
    return p.PledgeConcluded(version=opened.version, signed=signed, declined=declined)
