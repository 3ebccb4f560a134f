"""The pledge's targets, their revisions and the units' results."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from typing import Final

from services.pledges.domain.context import (
    Context,
    SharedState,
    check_date_not_in_future,
    pledge_members,
)
from services.pledges.domain.pledge.signing import check_pledge_in_force
from services.pledges.domain.topic import Topic
from thidua.clock import local_day
from thidua.contracts import Event, EventData
from thidua.contracts import pledges as p
from thidua.contracts.base import next_year
from thidua.contracts.pass_fail import FAILED, PASSED, is_pass_fail
from thidua.deciding import Judgement, Recorded, Refused, View, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.rule_versions import (
    OLDER_TARGET_RESULT_REFUSED_SINCE,
    PASS_FAIL_TARGETS_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.pledge import target_applies
lazy from services.pledges.domain.state import Cycle


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """
    The state of the targets.

    ``results`` holds the date of the current result by unit and target. ``revisions`` lists this year's
    revised values of each target.
    """

    targets: Mapping[str, p.TargetV2] = field(default_factory=dict)
    results: Mapping[tuple[str, str], date] = field(default_factory=dict)
    revisions: Mapping[str, tuple[Decimal, ...]] = field(default_factory=dict)


def cycle_with_targets(view: View[Cycle], subject: str) -> Cycle:
    """
    Return the cycle's state with the latest revised values of its pledge targets.

    The targets of a multi-year pledge are read from the pledge's first year.
    """
    cycle = view.cycle(subject)
    years, targets = [cycle], dict(cycle.targets)
    if isinstance(cycle.opened, p.PledgeContinued):
        earlier = range(cycle.opened.first, cycle.frame.year)
        years = [*(view.cycle(next_year(subject, year)) for year in earlier), cycle]
        draft = years[0].draft
        targets = {} if draft is None else {item.target: item for item in draft.data.targets}
    for year in years:
        for name, values in year.revisions.items():
            if name in targets:
                targets[name] = targets[name].model_copy(update={"value": values[-1]})
    return replace(cycle, targets=targets)


def decide_target_revised(data: p.TargetRevisedV2, context: Context) -> Judgement:
    """
    Validate a change to a target of the pledge in force.

    Every unit that signed the pledge and is still a member must have been notified.
    """
    cycle, registry, rx, version = context.cycle, context.registry, context.rx, context.version
    if refusal := check_pledge_in_force(cycle, registry, rx, version):
        return refusal
    if data.target not in cycle.targets:
        return Refused(Code.TARGET_UNKNOWN, {"target": data.target})
    if version >= PASS_FAIL_TARGETS_SINCE and is_pass_fail(cycle.targets[data.target]):
        return state_fault(Phrase.TARGET_IS_PASS_FAIL, Phrase.NUMERIC_TARGET)
    non_signatories = sorted(set(data.noticed) - set(cycle.signed))
    if non_signatories:
        return Refused(Code.NOT_ON_ROLL, {"unit": ", ".join(non_signatories)})
    members = pledge_members(registry, cycle.frame, local_day(rx), version)
    missing = sorted(set(cycle.signed).intersection(members) - set(data.noticed))
    if missing:
        return state_fault(Phrase.MEMBERS_WITHOUT_NOTICE, ", ".join(missing))
    return Recorded()


def decide_target_result_reported(data: p.TargetResultReportedV2, context: Context) -> Judgement:
    """
    Validate a unit's reported result for a pledge target.

    The unit must have signed the pledge, the target must apply to it, and the date must not be in the future.
    """
    cycle, rx, version = context.cycle, context.rx, context.version
    if refusal := check_pledge_in_force(cycle, context.registry, rx, version):
        return refusal
    target = cycle.targets.get(data.target)
    if target is None or not target_applies(target.of, data.unit):
        return Refused(Code.TARGET_UNKNOWN, {"target": data.target})
    if data.unit not in cycle.signed:
        return state_fault(Phrase.UNIT_HAS_NOT_SIGNED(data.unit), p.PledgeSigned.word())
    needs_verdict = version >= PASS_FAIL_TARGETS_SINCE and is_pass_fail(target)
    if needs_verdict and data.value not in {PASSED, FAILED}:
        return state_fault(Phrase.TARGET_IS_PASS_FAIL, Phrase.PASS_OR_FAIL)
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
    if version < OLDER_TARGET_RESULT_REFUSED_SINCE or data.as_of >= earliest:
        return None
    return Refused(
        Code.DATE_INVALID, {"given": str(data.as_of), "expected": Phrase.DAY_OR_LATER(earliest)}
    )


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    data = event.data
    match data:
        case p.TargetRevisedV2(target=name, value=value):
            if event.correction is not None:
                # The corrected revision would otherwise be listed twice.
                cycle = _undo(cycle, data) or cycle
            values = (*cycle.revisions.get(name, ()), value)
            return replace(cycle, revisions={**cycle.revisions, name: values})
        case p.TargetResultReportedV2(unit=unit, target=name, as_of=day):
            return replace(cycle, results={**cycle.results, (unit, name): day})
        case _:
            return cycle


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case p.TargetRevisedV2(target=name) if name in cycle.revisions:
            earlier = cycle.revisions[name][:-1]
            revisions = (
                {**cycle.revisions, name: earlier} if earlier else omit(cycle.revisions, name)
            )
            return replace(cycle, revisions=revisions)
        case p.TargetResultReportedV2(unit=unit, target=name) if (unit, name) in cycle.results:
            results = omit(cycle.results, (unit, name))
            return replace(cycle, results=results)
        case _:
            return None


def _member_actions(context: Context, unit: str) -> Iterator[Offer]:
    cycle, today = context.cycle, context.day
    for target in cycle.targets.values():
        result = p.TargetResultReportedV2(
            unit=unit, target=target.target, value=target.value, as_of=today
        )
        input_fields = frozenset({"value", "as_of", "note", "evidence"})
        yield Offer(result, cycle.frame.subject, input_fields)


def _chair_actions(context: Context) -> Iterator[Offer]:
    cycle, members, subject = context.cycle, context.members, context.cycle.frame.subject
    if cycle.opened is None:
        return
    noticed = tuple(unit for unit in cycle.signed if unit in members)
    if not noticed:
        return
    for target in cycle.targets.values():
        revised = p.TargetRevisedV2(
            target=target.target, value=target.value, reason=TEXT, noticed=noticed
        )
        yield Offer(revised, subject, frozenset({"value", "reason"}))


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        p.TargetRevisedV2: decide_target_revised,
        p.TargetResultReportedV2: decide_target_result_reported,
    },
    evolve=_evolve,
    undo=_undo,
    member_actions=_member_actions,
    chair_actions=_chair_actions,
)
