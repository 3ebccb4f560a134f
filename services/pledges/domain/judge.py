"""The judge (decider) of the pledges service: rules for movements and pledges, and the events derived from them."""

from __future__ import annotations

from datetime import date, datetime, timedelta
from typing import Final, assert_never, cast

from services.pledges.domain import movement
from services.pledges.domain.offers import offers
from services.pledges.domain.state import TRACKED_EVENTS, Cycle, cycle_with_targets, evolve, start
from thidua.clock import start_of_local_day
from thidua.contracts import Event
from thidua.contracts import pledges as p
from thidua.contracts.base import OwnEvent
from thidua.deciding import (
    Judge,
    Judgement,
    Own,
    Recorded,
    Refused,
    View,
    merged_fault,
    naming_officers,
    role_fault,
    role_required,
    stale_fault,
    state_fault,
)
from thidua.deciding.corrections import check_remedy
from thidua.deciding.deadlines import late_fault
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.registry import (
    Frame,
    Registry,
    acting_chair,
    local_day,
    regulation_of,
    roles_held,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def judge(event: Event, view: View[Cycle], rx: datetime) -> Judgement:
    """Decide whether to record or refuse *event*; every event gets a result in every state."""
    if refusal := check_remedy(event):
        return refusal
    registry = view.registry(event.subject)
    data = cast("p.PledgesEvent", event.data)
    if isinstance(data, p.MovementApproved):
        roles = roles_held(event.source, registry, None, None, local_day(rx))
        return role_fault(event, roles, None) or _judge_movement_approval(
            data, registry, rx, view.version
        )
    cycle = cycle_with_targets(view, event.subject)
    if not cycle.frame.opened:
        return Refused(Code.CYCLE_UNKNOWN, {"given": event.subject})
    if cycle.frame.closed:
        facts = {"given": event.subject, "date": str(cycle.frame.closed_on)}
        return Refused(Code.CYCLE_CLOSED, facts)
    before, day, version = view.cycle(cycle.frame.before).frame, local_day(rx), view.version
    roles = roles_held(event.source, registry, cycle.frame, before, day, version)
    judgement = (
        merged_fault(event, registry, day)
        or role_fault(event, roles, cycle.frame.year)
        or _check_own_unit(event)
        or _judge_cycle_event(data, cycle, registry, rx, view.version)
    )
    return naming_officers(judgement, registry, cycle.frame, before, day, version)


def due(view: View[Cycle], subject: str, rx: datetime) -> tuple[Own, ...]:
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
    if cycle.opened is None:
        before = view.cycle(cycle.frame.before)
        return _continuation_events(cycle, before, registry, day) or _opening_events(
            cycle, before.frame, registry, day, view.version
        )
    if cycle.concluded or not cycle.answered or _units_yet_to_answer(cycle, registry, day):
        return ()
    return (Own(_conclusion(cycle.opened, cycle.signed, cycle.declined), subject, cycle.opened_by),)


def alarm(view: View[Cycle], subject: str) -> datetime | None:
    """Return when the last unit that has not answered the pledge stops being a member, or ``None``."""
    cycle = view.cycle(subject)
    if cycle.frame.closed or cycle.opened is None or cycle.concluded or not cycle.answered:
        return None
    registry = view.registry(subject)
    waiting = set(cycle.opened.members) - cycle.answered
    last_days = {m.last_day for m in registry.memberships if m.unit in waiting and m.last_day}
    ends = {day + timedelta(days=1) for day in last_days}
    ends |= {unit.ended for unit in registry.units.values() if unit.code in waiting and unit.ended}
    days_without_waiting = (
        day for day in sorted(ends) if not _units_yet_to_answer(cycle, registry, day)
    )
    first = next(days_without_waiting, None)
    return None if first is None else start_of_local_day(first)


def _continuation_events(
    cycle: Cycle, before: Cycle, registry: Registry, day: date
) -> tuple[Own, ...]:
    """Return the event that continues last year's pledge if its term covers this year; new signatures stay possible."""
    frame, opened, (first, until) = cycle.frame, before.opened, before.term
    members = registry.members(frame.cluster, day)
    if opened is None or until < frame.year or not before.in_force or not members:
        return ()
    continued = p.PledgeContinued(
        version=opened.version,
        draft=opened.draft,
        first=first,
        until=until,
        members=members,
        signed=tuple(unit for unit in members if unit in before.signed),
    )
    return (Own(continued, frame.subject, before.opened_by),)


def _opening_events(
    cycle: Cycle, before: Frame, registry: Registry, day: date, version: int
) -> tuple[Own, ...]:
    frame, draft, officer = cycle.frame, cycle.draft, cycle.frame.chair
    if draft is None or officer is None or officer.status == "refused":
        return ()
    members = registry.members(frame.cluster, day)
    chair: str | None = officer.unit
    if version > 1 and chair not in members:
        chair = acting_chair(registry, frame, before, day, version)
    if not members or chair is None:
        return ()
    opened = p.PledgeOpened(
        version=draft.data.version, draft=draft.event, chair=chair, members=members
    )
    return (Own(opened, frame.subject, draft.event),)


def _units_yet_to_answer(cycle: Cycle, registry: Registry, day: date) -> frozenset[str]:
    """Return the units that may still answer the pledge on *day*: on its roll, still members, and without an answer."""
    roll = cycle.opened.members if cycle.opened is not None else ()
    members = registry.members(cycle.frame.cluster, day)
    return frozenset(roll).intersection(members) - cycle.answered


def _conclusion(
    opened: p.PledgeOpened | p.PledgeContinued, signed: tuple[str, ...], declined: tuple[str, ...]
) -> p.PledgeConcluded:
    return p.PledgeConcluded(version=opened.version, signed=signed, declined=declined)


def _judge_movement_approval(
    data: p.MovementApproved, registry: Registry, rx: datetime, version: int
) -> Judgement:
    if data.year in registry.movements:
        return Refused(Code.ALREADY_DONE, {"what": Fact.MOVEMENT_OF_YEAR(data.year)})
    return (
        _check_not_future(data.decided_on, rx)
        or stale_fault(data.decided_on, data.year, version)
        or Recorded()
    )


def _judge_cycle_event(  # noqa: PLR0911 - one line per event
    data: p.PledgesCycleEvent, cycle: Cycle, registry: Registry, rx: datetime, version: int
) -> Judgement:
    match data:
        case p.MovementLaunched():
            return _already_done_refusal(Fact.MOVEMENT) if cycle.launched else Recorded()
        case p.PledgeDraftedV2():
            return _judge_draft(data, cycle, registry, rx)
        case p.PledgeSigned() | p.PledgeDeclined():
            return _judge_answer(data, cycle, registry, rx)
        case p.PledgeSent():
            return _judge_submission(data, cycle, registry, rx, version)
        case p.TargetRevisedV2():
            return _judge_target_revision(data, cycle, registry, rx)
        case p.TargetResultReportedV2():
            return _judge_target_result(data, cycle, rx, version)
        case p.ExampleReported():
            return movement.example_reported(data, cycle)
        case p.ExampleFollowed() | p.ExampleAdopted():
            return movement.example_followed(data, cycle)
        case p.InspectionPlanned():
            members = registry.members(cycle.frame.cluster, local_day(rx))
            return movement.inspection_planned(data, cycle, members)
        case p.InspectionRecorded():
            return movement.inspection_recorded(data, cycle, local_day(rx))
        case p.ShortcomingMended():
            return movement.shortcoming_fixed(data, cycle)
        case OwnEvent():
            return role_required(data.ROLES, frozenset())
        case _:
            assert_never(data)


def _judge_draft(
    data: p.PledgeDraftedV2, cycle: Cycle, registry: Registry, rx: datetime
) -> Judgement:
    """Validate a pledge draft; the next version may replace it until the pledge is opened for signing."""
    if cycle.opened is not None:
        return state_fault(Fact.PLEDGE_OPENED, Fact.DRAFT)
    current = cycle.draft.data.version if cycle.draft is not None else 0
    if data.version != current + 1:
        return state_fault(Fact.DRAFT_VERSION(current), Fact.PLEDGE_VERSION(current + 1))
    names = [target.target for target in data.targets]
    if len(set(names)) != len(names):
        return Refused(Code.OVERLAP, {"what": Fact.TARGETS})
    members = registry.members(cycle.frame.cluster, local_day(rx))
    for target in data.targets:
        for unit in target.of:
            if unit not in members:
                return Refused(Code.NOT_MEMBER, {"unit": unit, "year": str(cycle.frame.year)})
    if data.until is not None and data.until <= cycle.frame.year:
        expected = Fact.LATER_YEAR_THAN(cycle.frame.year)
        return Refused(Code.DATE_INVALID, {"given": str(data.until), "expected": expected})
    return Recorded()


def _judge_answer(
    data: p.PledgeSigned | p.PledgeDeclined, cycle: Cycle, registry: Registry, rx: datetime
) -> Judgement:
    """Validate a signature or a decline: each member on the roll answers once, and the last answer concludes the pledge."""
    opened = cycle.opened
    if opened is None or cycle.concluded:
        return Refused(
            Code.PLEDGE_NOT_OPEN,
            {"state": Fact.PLEDGE_CONCLUDED if opened is not None else Fact.PLEDGE_NOT_OPENED},
        )
    if data.version != opened.version:
        return Refused(
            Code.PLEDGE_TEXT_DIFFERS, {"given": data.version, "expected": opened.version}
        )
    if data.unit not in opened.members:
        return Refused(Code.NOT_ON_ROLL, {"unit": data.unit})
    if data.unit in cycle.answered:
        return Refused(Code.SIGNED_ALREADY, {"unit": data.unit})
    if _units_yet_to_answer(cycle, registry, local_day(rx)) - {data.unit}:
        return Recorded()
    signs = isinstance(data, p.PledgeSigned)
    signed = (*cycle.signed, data.unit) if signs else cycle.signed
    declined = cycle.declined if signs else (*cycle.declined, data.unit)
    return Recorded((Own(_conclusion(opened, signed, declined), cycle.frame.subject),))


def _judge_submission(
    data: p.PledgeSent, cycle: Cycle, registry: Registry, rx: datetime, version: int
) -> Judgement:
    """
    Validate the submission of the concluded pledge to the authority before the year's deadline.

    From judge version 2, the pledge may be submitted on the last day without every answer; the remaining
    members may still sign.
    """
    regulation = regulation_of(registry, cycle.frame)
    deadline = regulation.deadlines.pledge_sent if regulation is not None else None
    tomorrow = local_day(rx) + timedelta(days=1)
    waits = version == 1 or (deadline is not None and not deadline.days_late(tomorrow))
    if cycle.opened is None or not (cycle.concluded or (cycle.signed and not waits)):
        return state_fault(Fact.PLEDGE_NOT_CONCLUDED, p.PledgeConcluded.word())
    if cycle.sent:
        return _already_done_refusal(p.PledgeSent.word())
    if data.version != cycle.opened.version:
        return Refused(
            Code.PLEDGE_TEXT_DIFFERS, {"given": data.version, "expected": cycle.opened.version}
        )
    return late_fault(regulation, "pledge_sent", local_day(rx)) or Recorded()


def _judge_target_revision(
    data: p.TargetRevisedV2, cycle: Cycle, registry: Registry, rx: datetime
) -> Judgement:
    """Validate a revised target of the pledge in force: every signatory that is still a member must have been notified."""
    if not cycle.in_force:
        return state_fault(Fact.PLEDGE_NOT_CONCLUDED, p.PledgeConcluded.word())
    if data.target not in cycle.targets:
        return Refused(Code.TARGET_UNKNOWN, {"target": data.target})
    non_signatories = sorted(set(data.noticed) - set(cycle.signed))
    if non_signatories:
        return Refused(Code.NOT_ON_ROLL, {"unit": ", ".join(non_signatories)})
    members = registry.members(cycle.frame.cluster, local_day(rx))
    missing = sorted(set(cycle.signed).intersection(members) - set(data.noticed))
    if missing:
        return state_fault(Fact.MEMBERS_WITHOUT_NOTICE, ", ".join(missing))
    return Recorded()


def _judge_target_result(
    data: p.TargetResultReportedV2, cycle: Cycle, rx: datetime, version: int
) -> Judgement:
    """Validate a target result: a signatory reports on a target that applies to it, for a date that is not in the future."""
    if not cycle.in_force:
        return state_fault(Fact.PLEDGE_NOT_CONCLUDED, p.PledgeConcluded.word())
    target = cycle.targets.get(data.target)
    if target is None or (target.of and data.unit not in target.of):
        return Refused(Code.TARGET_UNKNOWN, {"target": data.target})
    if data.unit not in cycle.signed:
        return state_fault(Fact.UNIT_HAS_NOT_SIGNED(data.unit), p.PledgeSigned.word())
    return (
        _check_not_future(data.as_of, rx) or _check_result_date(data, cycle, version) or Recorded()
    )


def _check_result_date(
    data: p.TargetResultReportedV2, cycle: Cycle, version: int
) -> Refused | None:
    """Refuse a result dated before the cycle's year or before the currently recorded result."""
    # Judge version 1 let a result with any earlier date replace a newer one.
    earliest = cycle.results.get((data.unit, data.target), date(cycle.frame.year, 1, 1))
    if version == 1 or data.as_of >= earliest:
        return None
    return Refused(
        Code.DATE_INVALID, {"given": str(data.as_of), "expected": Fact.DAY_OR_LATER(earliest)}
    )


def _check_own_unit(event: Event) -> Refused | None:
    """Refuse an event that a member publishes on behalf of another unit."""
    unit = getattr(event.data, "unit", None)
    if unit is None or unit == event.unit:
        return None
    return Refused(
        Code.ROLE_REQUIRED, {"required": [Fact.UNIT_SOURCE(unit)], "held": [event.source]}
    )


def _check_not_future(day: date, rx: datetime) -> Refused | None:
    """Refuse a date that lies in the future."""
    today = local_day(rx)
    if day <= today:
        return None
    return Refused(Code.DATE_INVALID, {"given": str(day), "expected": Fact.DAY_OR_EARLIER(today)})


def _already_done_refusal(what: str) -> Refused:
    return Refused(Code.ALREADY_DONE, {"what": what})


def over(cycle: Cycle) -> bool:
    """Return whether the authority has closed the cycle."""
    return cycle.frame.closed


JUDGE: Final = Judge(
    "pledges", NEWEST, start, judge, evolve, due, alarm, TRACKED_EVENTS, offers, over
)
"""The pure decision logic of the pledges service."""
