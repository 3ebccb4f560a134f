"""
Rules for conferring, refusing, revoking and downgrading awards.

The cluster only proposes an award (*đề nghị*). Only a decision of the authority (*quyết định*) confers or
revokes it.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from operator import itemgetter
from typing import Final

from services.ballots.domain.awards.council import (
    increment_title_revision,
    quota_exceeded_refusal,
)
from services.ballots.domain.dossiers import working_day_deadline
from services.ballots.domain.event_context import (
    DECISION_FIELDS,
    EventContext,
    UnitTitle,
    check_past_date,
    check_recipient_kind,
    dependent_event_refusal,
    find_title,
    missing_prerequisites_refusal,
)
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting.places import check_quota_not_exhausted
from thidua.contracts import Event
from thidua.contracts import ballots as b
from thidua.contracts.rulebook import Title
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import HASH, TEXT, Offer
from thidua.deciding.registry import heirs
from thidua.deciding.rule_versions import (
    REJECTED_AWARD_REFUSED_SINCE,
    SUCCESSOR_NOTIFIED_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.awards import (
    Rejection,
    council_allows,
    excluding_title,
    recorded_rejection,
    reward_on,
    suspension_bars_award,
)
from thidua_server.rules.issuers import title_issuer
lazy from services.ballots.domain.state import AwardProcessState, Cycle

Events = b.AwardDecidedV2 | b.AwardRefused | b.AwardRevoked | b.AwardDowngraded | b.ResultNotified
_Reapplied = b.AwardRevoked | b.AwardDowngraded | b.ResultNotified
"""The events that add to the state instead of overwriting it, so that a correction must first undo the original."""


@dataclass(frozen=True)
class EndedAward:
    """A revoked or downgraded award: the date on which it was conferred, and the lesser title that replaced it."""

    decided_on: date
    replaced_by: str | None = None


@dataclass(frozen=True, kw_only=True)
class State:
    """
    The authority's decisions on a cycle's awards.

    ``awards`` maps each award in force to its decision date. ``decided`` lists every unit that the authority
    has made a decision about, and ``notified`` those notified since their latest decision.
    """

    awards: Mapping[UnitTitle, date] = field(default_factory=dict)
    from_file: frozenset[UnitTitle] = field(default=frozenset(), compare=False)
    """The awards that were recorded from the file of a superior's decision."""
    refused: frozenset[UnitTitle] = frozenset()
    ended: Mapping[UnitTitle, EndedAward] = field(default_factory=dict)
    decided: frozenset[str] = frozenset()
    notified: frozenset[str] = frozenset()
    notices: Mapping[date, frozenset[str]] = field(default_factory=dict)

    def original_award(self, award: UnitTitle) -> tuple[UnitTitle, date]:
        """Return an award as it was first conferred, before any downgrades, and the date of that decision."""
        decided_on, seen = self.awards[award], {award}
        while replaced := [
            pair
            for pair, ended in self.ended.items()
            if (pair[0], ended.replaced_by) == award and pair not in seen
        ]:
            award = replaced[0]
            decided_on = self.ended[award].decided_on
            seen.add(award)
        return award, decided_on


def decide_award_decided(data: b.AwardDecidedV2, context: EventContext) -> Judgement:
    """
    Validate the conferral of an award, including its prerequisites, quota and reward amount.

    The cluster must have proposed the unit for some title, not necessarily this one. The council must have
    approved the title that is conferred, unless the regulation requires no council vote for it.
    """
    title = find_title(context, data.award)
    if isinstance(title, Refused):
        return title
    award = (data.unit, data.award)
    if award in context.decisions.awards:
        return Refused(Code.ALREADY_DONE, {"what": f"{data.award} {data.unit}"})
    return (
        check_past_date(context, data.decided_on)
        or check_prerequisites(context, award, data.decided_on, from_file=data.document is not None)
        or _check_not_rejected(context, data.unit, data.award)
        or check_recipient_kind(title, "unit")
        or check_not_suspended(context, data.unit)
        or check_exclusive_titles(
            context, data.unit, title, context.decisions.titles_held_by(data.unit)
        )
        or check_quota(context, title)
        or check_reward_amount(context, title, data.decided_on, data.reward)
        or Recorded()
    )


def decide_award_refused(data: b.AwardRefused, context: EventContext) -> Judgement:
    """Validate the authority's rejection of an award proposal; a conferred award must be revoked instead."""
    proposal = (data.unit, data.title)
    if proposal not in context.cycle.proposed_unit_titles:
        return missing_prerequisites_refusal(data.unit, data.title, b.ProposalRecorded.word())
    if proposal in context.decisions.awards:
        facts = {"state": b.AwardDecidedV2.word(), "needed": b.AwardRevoked.word()}
        return Refused(Code.STATE_FORBIDS, facts)
    if proposal in context.decisions.refused:
        return Refused(
            Code.ALREADY_DONE,
            {"what": Phrase.EVENT_OF_TITLE(b.AwardRefused.word(), data.title, data.unit)},
        )
    return Recorded()


def decide_award_revoked(data: b.AwardRevoked, context: EventContext) -> Judgement:
    """Validate the revocation of a current award, which is allowed even years later (NĐ 91/2017 Art 78)."""
    return _check_award_correction(context, (data.unit, data.award), data.decided_on) or Recorded()


def decide_award_downgraded(data: b.AwardDowngraded, context: EventContext) -> Judgement:
    """Validate the replacement of an award by a lesser one, whose reward is calculated on the new decision's date."""
    if refusal := _check_award_correction(context, (data.unit, data.award), data.decided_on):
        return refusal
    title, lesser = find_title(context, data.award), find_title(context, data.to)
    if isinstance(title, Refused):
        return title
    if isinstance(lesser, Refused):
        return lesser
    if (data.unit, data.to) in context.decisions.awards:
        return Refused(Code.ALREADY_DONE, {"what": f"{data.to} {data.unit}"})
    if lesser.multiple * lesser.factor >= title.multiple * title.factor:
        return state_fault(data.award, Phrase.LESSER_TITLE)
    kept = tuple(held for held in context.decisions.titles_held_by(data.unit) if held != data.award)
    return (
        check_exclusive_titles(context, data.unit, lesser, kept)
        or check_recipient_kind(lesser, "unit")
        or check_quota(context, lesser)
        or check_reward_amount(context, lesser, data.decided_on, data.reward)
        or Recorded()
    )


def decide_result_notified(data: b.ResultNotified, context: EventContext) -> Judgement:
    """
    Validate the notification of award results: the authority must have made a decision about each notified unit.

    From version 2 of the decision rules, the successors of merged units may be notified too.
    """
    decided = set(context.decisions.decided)
    if context.version >= SUCCESSOR_NOTIFIED_SINCE:
        decided.update(*(heirs(context.registry, unit, context.day) for unit in sorted(decided)))
    for unit in data.units:
        if unit not in decided:
            return missing_prerequisites_refusal(unit, "", b.AwardDecidedV2.word())
    return check_past_date(context, data.notified_on) or Recorded()


def check_prerequisites(
    context: EventContext, award: UnitTitle, decided_on: date, *, from_file: bool
) -> Refused | None:
    """
    Refuse an award whose prerequisites are not met.

    An award needs a proposal, a qualified dossier and the council's approval. It cannot be dated before the
    vote. A superior's decision that is recorded *from_file* needs only the proposal.
    """
    unit, title = award
    missing = []
    if all(code != unit for code, _ in context.cycle.proposed_unit_titles):
        missing.append(b.ProposalRecorded.word())
    if from_file:
        return missing_prerequisites_refusal(unit, title, *missing) if missing else None
    dossier = context.decisions.dossiers.get(unit)
    if dossier is None or dossier.result != "qualified":
        missing.append(Phrase.DOSSIER_APPRAISED_QUALIFIED)
    vote = context.decisions.council.get(award)
    if not council_allows(context.regulation, title, vote):
        missing.append(b.CouncilVoted.word())
    if missing:
        return missing_prerequisites_refusal(unit, title, *missing)
    if vote is not None and decided_on < vote.held_on:
        facts = {"given": str(decided_on), "expected": Phrase.DAY_OR_LATER(vote.held_on)}
        return Refused(Code.DATE_INVALID, facts)
    return None


def _check_not_rejected(context: EventContext, unit: str, code: str) -> Refused | None:
    """
    Refuse a new award of the authority's own that the appraisal or the council has rejected.

    A superior is not bound by either, so its decision is recorded from its file.
    """
    if context.version < REJECTED_AWARD_REFUSED_SINCE or context.event.correction is not None:
        return None
    rejection = rejection_of(context, unit, code)
    if rejection is None or not is_conferred_by_authority(context, code):
        return None
    step = Phrase.REJECTED_BY_APPRAISAL if rejection == "appraisal" else Phrase.REJECTED_BY_COUNCIL
    return Refused(Code.AWARD_REJECTED, {"unit": unit, "title": code, "state": step})


def rejection_of(context: EventContext, unit: str, code: str) -> Rejection | None:
    """Return the step that rejected an award of the title *code* to *unit*, if one did."""
    dossier = context.decisions.dossiers.get(unit)
    appraisal = dossier.result if dossier else None
    vote = context.decisions.council.get((unit, code))
    return recorded_rejection(context.regulation, code, appraisal, vote)


def is_conferred_by_authority(context: EventContext, code: str) -> bool:
    """Return whether the authority confers the title *code* itself, as opposed to a superior or the cluster."""
    registry = context.registry
    root = context.view.registry(registry.genesis or registry.authority)
    authority = root.authorities.get(registry.authority, registry.authority)
    cluster = registry.clusters.get(context.frame.cluster, "")
    titles = context.regulation.titles if context.regulation else ()
    return not any(title_issuer(one, cluster, authority) for one in titles if one.code == code)


def check_exclusive_titles(
    context: EventContext, unit: str, title: Title, held_titles: tuple[str, ...]
) -> Refused | None:
    """Refuse *title* if it is mutually exclusive with a title that the unit already holds."""
    other = excluding_title(context.titles, title, held_titles)
    if other is None:
        return None
    facts = {"unit": unit, "title": title.code, "other": other, "holds": other}
    return Refused(Code.EXCLUSIVE_TITLE, facts)


def check_quota(context: EventContext, title: Title) -> Refused | None:
    """Refuse a further award of *title* if its yearly quota is used up."""
    quota, award_count = context.quota(title.code), context.count_awards(title.code) + 1
    if quota is None or award_count <= quota:
        return None
    return quota_exceeded_refusal(title.code, quota, award_count)


def check_not_suspended(context: EventContext, unit: str) -> Refused | None:
    """
    Refuse a new award to a suspended unit (Decree 152/2025, Art. 4(4)).

    This applies from version 3 of the decision rules, unless the regulation or an exception allows the award.
    The correction of an earlier decision is not a new award.
    """
    if unit not in context.eligibility_facts.suspended or context.event.correction is not None:
        return None
    has_exception = (unit, "not-suspended") in context.eligibility_facts.exceptions
    if not suspension_bars_award(context.regulation, context.version, has_exception=has_exception):
        return None
    facts = {"nominee": unit, "rule": "not-suspended", "fact": Phrase.SUSPENDED(unit)}
    return Refused(Code.NOT_ELIGIBLE, facts)


def check_reward_amount(
    context: EventContext, title: Title, decided_on: date, amount: int
) -> Refused | None:
    """Refuse a reward amount that differs from the regulation's amount for *title* on the decision date."""
    expected = reward_on(context.registry, context.regulation, title, decided_on)
    if expected is None:
        facts = {"what": Phrase.BASE_SALARY, "given": str(decided_on)}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    if amount == expected:
        return None
    return Refused(Code.REWARD_MISMATCH, {"expected": expected, "given": amount})


def _check_award_correction(
    context: EventContext, award: UnitTitle, decided_on: date
) -> Refused | None:
    """Refuse a revocation or downgrade if the award is not in force or the decision date is invalid."""
    awarded_on = context.decisions.awards.get(award)
    if awarded_on is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.AWARD, "given": f"{award[1]} {award[0]}"}
        )
    if decided_on < awarded_on:
        facts = {"given": str(decided_on), "expected": Phrase.DAY_OR_LATER(awarded_on)}
        return Refused(Code.DATE_INVALID, facts)
    return check_past_date(context, decided_on)


def evolve(cycle: Cycle, event: Event) -> Cycle:
    if event.correction is not None and isinstance(event.data, _Reapplied):
        cycle = undo(cycle, event.data) or cycle
    decisions = cycle.decisions
    match event.data:
        case b.AwardDecidedV2(unit=unit, award=award, decided_on=day):
            from_file = decisions.from_file - {(unit, award)}
            from_file |= {(unit, award)} if event.data.document else set()
            decisions = _with_award(replace(decisions, from_file=from_file), (unit, award), day)
        case b.AwardRefused(unit=unit, title=title):
            refused = decisions.refused | {(unit, title)}
            decisions = increment_title_revision(
                _mark_unit_awaiting_notification(replace(decisions, refused=refused), unit), title
            )
        case b.AwardRevoked(unit=unit, award=award):
            decisions = _revoke_or_downgrade_award(decisions, (unit, award), None)
        case b.AwardDowngraded(unit=unit, award=award, to=to, decided_on=day):
            decisions = _with_award(
                _revoke_or_downgrade_award(decisions, (unit, award), to), (unit, to), day
            )
        case b.ResultNotified(units=units, notified_on=day):
            notices = {**decisions.notices, day: decisions.notices.get(day, frozenset()) | {*units}}
            decisions = replace(decisions, notified=decisions.notified | {*units}, notices=notices)
        case _:
            return cycle
    return replace(cycle, decisions=decisions)


def _with_award(decisions: AwardProcessState, award: UnitTitle, day: date) -> AwardProcessState:
    awards, refused = {**decisions.awards, award: day}, decisions.refused - {award}
    ended = omit(decisions.ended, award)
    return _mark_unit_awaiting_notification(
        replace(decisions, awards=awards, refused=refused, ended=ended), award[0]
    )


def _mark_unit_awaiting_notification(decisions: AwardProcessState, unit: str) -> AwardProcessState:
    """Record that the authority has made a decision about *unit* and has not yet notified the unit."""
    decided, notified = decisions.decided | {unit}, decisions.notified - {unit}
    return replace(decisions, decided=decided, notified=notified)


def _revoke_or_downgrade_award(
    decisions: AwardProcessState, award: UnitTitle, replaced_by: str | None
) -> AwardProcessState:
    if award not in decisions.awards:
        return decisions
    ended = {**decisions.ended, award: EndedAward(decisions.awards[award], replaced_by)}
    remaining = replace(decisions, awards=omit(decisions.awards, award), ended=ended)
    return increment_title_revision(remaining, award[1])


def undo(cycle: Cycle, item: Events) -> Cycle | None:
    decisions = cycle.decisions
    if not isinstance(item, b.ResultNotified):
        earlier = _undo_award_decision(decisions, item)
    elif (day := item.notified_on) in decisions.notices:
        notified = decisions.notified - decisions.notices[day]
        earlier = replace(decisions, notices=omit(decisions.notices, day), notified=notified)
    else:
        return None
    return None if earlier is None else replace(cycle, decisions=earlier)


def _undo_award_decision(
    decisions: AwardProcessState,
    item: b.AwardDecidedV2 | b.AwardRefused | b.AwardRevoked | b.AwardDowngraded,
) -> AwardProcessState | None:
    unit = item.unit
    award = (unit, item.title if isinstance(item, b.AwardRefused) else item.award)
    ended = decisions.ended.get(award)
    lesser = item.to if isinstance(item, b.AwardDowngraded) else None
    match item:
        case b.AwardDecidedV2() if ended or (
            award in decisions.awards and decisions.original_award(award)[0] == award
        ):
            earlier = replace(decisions, awards=omit(decisions.awards, award))
        case b.AwardRefused() if award in decisions.refused:
            earlier = replace(decisions, refused=decisions.refused - {award})
        case b.AwardRevoked() | b.AwardDowngraded() if ended and ended.replaced_by == lesser:
            awards = {**omit(decisions.awards, (unit, lesser or "")), award: ended.decided_on}
            earlier = replace(decisions, awards=awards, ended=omit(decisions.ended, award))
        case _:
            return None
    if any(code == unit for code, _ in (*earlier.awards, *earlier.refused, *earlier.ended)):
        return earlier
    return replace(earlier, decided=earlier.decided - {unit})


def check_change(item: Events, context: EventContext) -> Refused | None:
    match item:
        case b.AwardDecidedV2(unit=unit, award=title) | b.AwardDowngraded(unit=unit, to=title) if (
            ended := context.decisions.ended.get((unit, title))
        ):
            return dependent_event_refusal(
                b.AwardDowngraded if ended.replaced_by else b.AwardRevoked
            )
        case _:
            return None


def check_withdrawable(item: Events, context: EventContext) -> Refused | None:
    """Refuse to reinstate a rejected award proposal if the cluster has since proposed another unit instead."""
    return (
        check_quota_not_exhausted(item.title, 1, context)
        if isinstance(item, b.AwardRefused)
        else None
    )


def authority_actions(context: EventContext) -> Iterator[Offer]:
    yield from _available_award_actions(context, context.cycle)
    yield from _available_award_correction_actions(context)
    yield from _available_notification_actions(context)


def _available_award_actions(context: EventContext, cycle: Cycle) -> Iterator[Offer]:
    """
    Yield the actions that confer or refuse the proposed awards.

    An award can be conferred once the awards council has voted on it, or at once if it needs no council vote.
    """
    subject, today, decisions = context.frame.subject, context.day, context.decisions
    held_on: dict[UnitTitle, date | None] = {
        **{
            pair: None
            for pair in sorted(cycle.proposed_unit_titles)
            if not context.needs_council(pair[1])
        },
        **{pair: vote.held_on for pair, vote in decisions.council.items()},
    }
    wanted = {code for _, code in (*held_on, *cycle.proposed_unit_titles)}
    rewards = {
        code: current_reward_amount(context, title)
        for code, title in context.titles.items()
        if code in wanted
    }
    for (unit, code), voted_on in held_on.items():
        if (money := rewards.get(code)) is None:
            continue
        decided = b.AwardDecidedV2(
            unit=unit, award=code, decision=TEXT, decided_on=today, reward=money
        )
        until = working_day_deadline(context, "decide_within", voted_on)
        is_settled = (unit, code) in decisions.refused or (unit, code) in decisions.ended
        yield Offer(decided, subject, DECISION_FIELDS, until, is_required=not is_settled)
    for unit, code in sorted(cycle.proposed_unit_titles):
        if (money := rewards.get(code)) is None or context.version < b.AwardDecidedV2.SINCE:
            continue
        if check_prerequisites(context, (unit, code), today, from_file=False):
            recorded = b.AwardDecidedV2(
                unit=unit, award=code, decision=TEXT, decided_on=today, reward=money, document=HASH
            )
            yield Offer(recorded, subject, DECISION_FIELDS | {"document"})
    for proposal in cycle.proposals:
        turned_down = b.AwardRefused(unit=proposal.unit, title=proposal.title, reason=TEXT)
        yield Offer(turned_down, subject, frozenset({"reason"}))


def current_reward_amount(context: EventContext, title: Title) -> int | None:
    """
    Return the reward in đồng for an award of *title* made today.

    Return ``None`` if the authority has not set the base salary or issued the year's regulation.
    """
    return reward_on(context.registry, context.regulation, title, context.day)


def _available_award_correction_actions(context: EventContext) -> Iterator[Offer]:
    """Yield actions to revoke each award or replace it with a lesser one."""
    subject, later = (
        context.frame.subject,
        {"decision": TEXT, "decided_on": context.day},
    )
    input_fields = DECISION_FIELDS | {"reason"}
    for unit, award in context.decisions.awards:
        fields = {"unit": unit, "award": award, "reason": TEXT, **later}
        yield Offer(b.AwardRevoked.model_validate(fields), subject, input_fields)
        for title in context.titles.values():
            money = current_reward_amount(context, title)
            if title.code != award and not title.state_level and money is not None:
                lesser = {**fields, "to": title.code, "reward": money}
                yield Offer(b.AwardDowngraded.model_validate(lesser), subject, input_fields)


def _available_notification_actions(context: EventContext) -> Iterator[Offer]:
    """Yield the action that notifies units of the decisions about them."""
    decisions = context.decisions
    if decisions.decided:
        waiting = decisions.decided - decisions.notified
        units = tuple(sorted(waiting or decisions.decided))
        notified = b.ResultNotified(units=units, notified_on=context.day)
        latest = {
            unit: day for (unit, _), day in sorted(decisions.awards.items(), key=itemgetter(1))
        }
        # One notice covers several units, so it is due when the first of them must be told.
        since = min((latest[unit] for unit in waiting & latest.keys()), default=None)
        until = working_day_deadline(context, "notify_within", since)
        input_fields = frozenset({"units", "notified_on"})
        yield Offer(
            notified,
            context.frame.subject,
            input_fields,
            until,
            is_required=bool(waiting),
        )


TOPIC: Final[Topic[Events]] = Topic[Events](
    rules={
        b.AwardDecidedV2: decide_award_decided,
        b.AwardRefused: decide_award_refused,
        b.AwardRevoked: decide_award_revoked,
        b.AwardDowngraded: decide_award_downgraded,
        b.ResultNotified: decide_result_notified,
    },
    evolve=evolve,
    undo=undo,
    check_change=check_change,
    check_withdrawable=check_withdrawable,
    authority_actions=authority_actions,
)
