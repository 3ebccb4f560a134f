"""Rules for the pledge: its draft, the members' answers, its submission, and its targets and results."""

from __future__ import annotations

from datetime import date, datetime, timedelta

from services.pledges.domain.derived_events import (
    REVISED_RULES,
    build_pledge_concluded_event,
    pledge_members,
    units_yet_to_sign_or_decline,
)
from services.pledges.domain.remedies import check_scoring_open
from services.pledges.domain.state import Cycle
from thidua.contracts import pledges as p
from thidua.contracts.base import Deadline, next_year
from thidua.deciding import (
    Judgement,
    Own,
    Recorded,
    Refused,
    View,
    state_fault,
)
from thidua.deciding.deadlines import missed_deadline_refusal
from thidua.deciding.registry import (
    Frame,
    Registry,
    local_day,
    regulation_in_force,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_pledge_draft(
    data: p.PledgeDraftedV2, cycle: Cycle, view: View[Cycle], rx: datetime
) -> Judgement:
    """Validate a draft of the pledge: its version number, its targets and its final year."""
    registry, version = view.registry(cycle.frame.subject), view.version
    if cycle.opened is not None and (refusal := _check_pledge_replaceable(cycle, view)):
        return refusal
    current = cycle.pledge_version
    if data.version != current + 1:
        return state_fault(Fact.DRAFT_VERSION(current), Fact.PLEDGE_VERSION(current + 1))
    names = [target.target for target in data.targets]
    if len(set(names)) != len(names):
        return Refused(Code.OVERLAP, {"what": Fact.TARGETS})
    members = pledge_members(registry, cycle.frame, local_day(rx), version)
    for target in data.targets:
        for unit in target.of:
            if unit not in members:
                return Refused(Code.NOT_MEMBER, {"unit": unit, "year": str(cycle.frame.year)})
    if data.until is not None and data.until <= cycle.frame.year:
        expected = Fact.LATER_YEAR_THAN(cycle.frame.year)
        return Refused(Code.DATE_INVALID, {"given": str(data.until), "expected": expected})
    return Recorded()


def _check_pledge_replaceable(cycle: Cycle, view: View[Cycle]) -> Refused | None:
    """
    Refuse a new draft that would replace the pledge being signed, if anything already depends on that pledge.

    The authority, the next year or a ranking may depend on the pledge.
    """
    if view.version < REVISED_RULES:
        return state_fault(Fact.PLEDGE_OPENED, Fact.DRAFT)
    following = view.cycle(next_year(cycle.frame.subject, cycle.frame.year + 1))
    if isinstance(following.opened, p.PledgeContinued):
        return state_fault(Fact.PLEDGE_CONTINUES_IN(following.frame.year), Fact.DRAFT_IN_LATER_YEAR)
    if cycle.sent and isinstance(cycle.opened, p.PledgeOpened):
        return state_fault(Fact.PLEDGE_IS_SENT, Fact.WITHDRAWN_FIRST)
    return check_scoring_open(cycle)


def validate_pledge_signature_or_decline(
    data: p.PledgeSigned | p.PledgeDeclined,
    cycle: Cycle,
    registry: Registry,
    rx: datetime,
    version: int,
) -> Judgement:
    """
    Validate a member's signature on the pledge, or its refusal to sign.

    Each member answers once. The pledge is concluded when all units that were members at its opening have
    answered. From version 3 of the decision rules, members may still answer after that, including those that
    joined later.
    """
    opened, is_roll_final = cycle.opened, version < REVISED_RULES
    if opened is None or (cycle.concluded and is_roll_final):
        return Refused(
            Code.PLEDGE_NOT_OPEN,
            {"state": Fact.PLEDGE_CONCLUDED if opened is not None else Fact.PLEDGE_NOT_OPENED},
        )
    if data.version != opened.version:
        return Refused(
            Code.PLEDGE_TEXT_DIFFERS, {"given": data.version, "expected": opened.version}
        )
    if is_roll_final and data.unit not in opened.members:
        return Refused(Code.NOT_ON_ROLL, {"unit": data.unit})
    if data.unit in cycle.responded_units:
        return Refused(Code.SIGNED_ALREADY, {"unit": data.unit})
    if cycle.concluded or units_yet_to_sign_or_decline(cycle, registry, local_day(rx), version) - {
        data.unit
    }:
        return Recorded()
    signs = isinstance(data, p.PledgeSigned)
    signed = (*cycle.signed, data.unit) if signs else cycle.signed
    declined = cycle.declined if signs else (*cycle.declined, data.unit)
    return Recorded(
        (Own(build_pledge_concluded_event(opened, signed, declined), cycle.frame.subject),)
    )


def validate_pledge_submission(
    data: p.PledgeSent, cycle: Cycle, registry: Registry, rx: datetime, version: int
) -> Judgement:
    """
    Validate the submission of the concluded pledge to the authority before the year's deadline.

    From judge version 2, the pledge may be submitted on the last day without every answer; the remaining
    members may still sign.
    """
    deadline = _original_deadline(cycle, registry)
    tomorrow = local_day(rx) + timedelta(days=1)
    waits = version == 1 or (deadline is not None and not deadline.days_late(tomorrow))
    if cycle.opened is None or not (cycle.concluded or (cycle.signed and not waits)):
        return state_fault(Fact.PLEDGE_NOT_CONCLUDED, p.PledgeConcluded.word())
    if cycle.sent:
        return Refused(Code.ALREADY_DONE, {"what": p.PledgeSent.word()})
    if data.version != cycle.opened.version:
        return Refused(
            Code.PLEDGE_TEXT_DIFFERS, {"given": data.version, "expected": cycle.opened.version}
        )
    regulation = regulation_in_force(registry, cycle.frame)
    return missed_deadline_refusal(regulation, "pledge_sent", local_day(rx)) or Recorded()


def _original_deadline(cycle: Cycle, registry: Registry) -> Deadline | None:
    """
    Return the deadline for submitting the pledge to the authority, ignoring extensions.

    An extension must not make the cluster wait longer for its members' signatures.
    """
    regulation = regulation_in_force(registry, Frame(cycle.frame.subject))
    return None if regulation is None else regulation.deadlines.pledge_sent


def _check_pledge_in_force(
    cycle: Cycle, registry: Registry, rx: datetime, version: int
) -> Refused | None:
    """
    Return a refusal if the pledge is not in force.

    From version 3 of the decision rules, a pledge that is still open for signing counts as in force once its
    submission deadline has passed.
    """
    if cycle.is_pledge_in_force:
        return None
    deadline = _original_deadline(cycle, registry) if version >= REVISED_RULES else None
    if cycle.opened is not None and deadline is not None and deadline.days_late(local_day(rx)):
        return None
    return state_fault(Fact.PLEDGE_NOT_CONCLUDED, p.PledgeConcluded.word())


def validate_target_revision(
    data: p.TargetRevisedV2, cycle: Cycle, registry: Registry, rx: datetime, version: int
) -> Judgement:
    """
    Validate a change to a target of the pledge in force.

    Every unit that signed the pledge and is still a member must have been notified.
    """
    if refusal := _check_pledge_in_force(cycle, registry, rx, version):
        return refusal
    if data.target not in cycle.targets:
        return Refused(Code.TARGET_UNKNOWN, {"target": data.target})
    non_signatories = sorted(set(data.noticed) - set(cycle.signed))
    if non_signatories:
        return Refused(Code.NOT_ON_ROLL, {"unit": ", ".join(non_signatories)})
    members = pledge_members(registry, cycle.frame, local_day(rx), version)
    missing = sorted(set(cycle.signed).intersection(members) - set(data.noticed))
    if missing:
        return state_fault(Fact.MEMBERS_WITHOUT_NOTICE, ", ".join(missing))
    return Recorded()


def validate_target_result(
    data: p.TargetResultReportedV2, cycle: Cycle, registry: Registry, rx: datetime, version: int
) -> Judgement:
    """
    Validate a unit's reported result for a pledge target.

    The unit must have signed the pledge, the target must apply to it, and the date must not be in the future.
    """
    if refusal := _check_pledge_in_force(cycle, registry, rx, version):
        return refusal
    target = cycle.targets.get(data.target)
    if target is None or (target.of and data.unit not in target.of):
        return Refused(Code.TARGET_UNKNOWN, {"target": data.target})
    if data.unit not in cycle.signed:
        return state_fault(Fact.UNIT_HAS_NOT_SIGNED(data.unit), p.PledgeSigned.word())
    return (
        check_date_not_in_future(data.as_of, rx)
        or _check_result_date(data, cycle, version)
        or Recorded()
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


def check_date_not_in_future(day: date, rx: datetime) -> Refused | None:
    """Refuse a date that lies in the future."""
    today = local_day(rx)
    if day <= today:
        return None
    return Refused(Code.DATE_INVALID, {"given": str(day), "expected": Fact.DAY_OR_EARLIER(today)})
