"""
Rules for ad hoc and thematic commendations (*khen thưởng đột xuất, theo chuyên đề*).

A unit proposes a commendation and the authority decides it directly. Commendations neither bar nor support a
yearly title (Nghị định 152/2025/NĐ-CP Điều 4). From judge version 3, they count towards their title's quota.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Final, Literal, get_args

from services.ballots.domain.awards.conferring import (
    check_not_suspended,
    check_quota,
    check_reward_amount,
    current_reward_amount,
)
from services.ballots.domain.dossiers import working_day_deadline
from services.ballots.domain.event_context import (
    DECISION_FIELDS,
    EventContext,
    check_membership,
    check_past_date,
    check_recipient_kind,
    dependent_event_refusal,
    find_title,
)
from services.ballots.domain.topic import Topic
from thidua.contracts import Event, Role
from thidua.contracts import commendations as c
from thidua.contracts.rulebook import Holder, Title
from thidua.deciding import Judgement, Recorded, Refused
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer, free_name
from thidua.deciding.rule_versions import COMMENDATION_KEEPS_TRUE_DATE_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.awards import title_for_recipient
lazy from services.ballots.domain.state import Cycle


@dataclass(frozen=True)
class Commendation:
    """
    A commendation proposed outside the yearly awards, with the authority's answer.

    ``award`` is the title that was granted, which may differ from the proposed one.
    """

    proposed: c.CommendationProposed
    proposed_on: date
    answer: Literal["decided", "refused", "revoked"] | None = None
    decided_on: date | None = None
    award: str | None = None

    @property
    def status_date(self) -> date:
        """The date of the proposal or, once the commendation is granted, of the decision."""
        return self.decided_on or self.proposed_on

    @property
    def was_granted(self) -> bool:
        """Whether the commendation was ever granted, after which it cannot be proposed or granted again."""
        return self.answer in {"decided", "revoked"}


@dataclass(frozen=True, kw_only=True)
class State:
    """The commendations of a cycle, by name."""

    commendations: Mapping[str, Commendation] = field(default_factory=dict)


def decide_commendation_proposed(data: c.CommendationProposed, context: EventContext) -> Judgement:
    """Validate a commendation that a member proposes for itself; a decided one cannot be proposed again."""
    if context.event.unit != data.unit:
        facts = {"required": [f"{Role.MEMBER} {data.unit}"], "held": sorted(context.roles)}
        return Refused(Code.ROLE_REQUIRED, facts)
    title = find_title(context, data.award)
    if isinstance(title, Refused):
        return title
    commendation = context.decisions.commendations.get(data.commendation)
    if commendation is not None and commendation.proposed.unit != data.unit:
        return Refused(Code.OVERLAP, {"what": Phrase.COMMENDATION})
    if commendation is not None and commendation.was_granted:
        return Refused(Code.ALREADY_DONE, {"what": c.CommendationDecided.word()})
    return (
        check_membership(context, data.unit)
        or check_recipient_kind(title, data.who)
        or _check_quota(context, title, data.who)
        or Recorded()
    )


def decide_commendation_decided(data: c.CommendationDecided, context: EventContext) -> Judgement:
    """
    Validate the authority's decision to grant a commendation.

    A commendation is granted only once, the decision cannot be dated in the future, and the reward must be
    exact. From version 3 of the decision rules, the decision may be dated before the proposal was entered in
    the log.
    """
    commendation = _find_ungranted_commendation(data, context)
    if isinstance(commendation, Refused):
        return commendation
    if data.name_vi != commendation.proposed.name_vi:
        facts = {"what": Phrase.COMMENDATION, "given": data.name_vi}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    title = find_title(context, data.award)
    if isinstance(title, Refused):
        return title
    if (
        data.decided_on < commendation.status_date
        and context.version < COMMENDATION_KEEPS_TRUE_DATE_SINCE
    ):
        expected = Phrase.DAY_OR_LATER(commendation.status_date)
        return Refused(Code.DATE_INVALID, {"given": str(data.decided_on), "expected": expected})
    return (
        check_past_date(context, data.decided_on)
        or check_recipient_kind(title, commendation.proposed.who)
        or check_not_suspended(context, data.unit)
        or _check_quota(context, title, commendation.proposed.who)
        or check_reward_amount(
            context,
            title_for_recipient(title, commendation.proposed.who),
            data.decided_on,
            data.reward,
        )
        or Recorded()
    )


def decide_commendation_refused(data: c.CommendationRefused, context: EventContext) -> Judgement:
    """Validate the rejection of a commendation that the authority has not yet answered."""
    commendation = _find_ungranted_commendation(data, context)
    if isinstance(commendation, Refused):
        return commendation
    if commendation.answer == "refused":
        return Refused(Code.ALREADY_DONE, {"what": c.CommendationRefused.word()})
    return Recorded()


def decide_commendation_revoked(data: c.CommendationRevoked, context: EventContext) -> Judgement:
    """
    Validate the revocation of a granted commendation.

    A commendation is revoked only once. The revocation must be dated between the grant and today.
    """
    commendation = context.decisions.commendations.get(data.commendation)
    if (
        commendation is None
        or commendation.proposed.unit != data.unit
        or not commendation.was_granted
    ):
        facts = {"what": Phrase.COMMENDATION, "given": data.commendation}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    if commendation.answer == "revoked":
        return Refused(Code.ALREADY_DONE, {"what": c.CommendationRevoked.word()})
    if data.decided_on < commendation.status_date:
        expected = Phrase.DAY_OR_LATER(commendation.status_date)
        return Refused(Code.DATE_INVALID, {"given": str(data.decided_on), "expected": expected})
    return check_past_date(context, data.decided_on) or Recorded()


def available_titles(context: EventContext, commendation: str) -> frozenset[str]:
    """
    Return the award titles that are still available for a commendation, because their quota is not used up.

    If *commendation* is already proposed, only titles allowed for its kind of recipient are returned.
    """
    proposal = context.decisions.commendations.get(commendation)
    recipients = get_args(Holder) if proposal is None else (proposal.proposed.who,)
    return frozenset(
        title.code
        for title in context.titles.values()
        if not title.state_level
        and any(
            title.may_be_held_by(who) and not _check_quota(context, title, who)
            for who in recipients
        )
    )


def _check_quota(context: EventContext, title: Title, who: Holder) -> Refused | None:
    return check_quota(context, title) if context.uses_quota(title.code, who) else None


def _find_ungranted_commendation(
    data: c.CommendationDecided | c.CommendationRefused, context: EventContext
) -> Commendation | Refused:
    """Return the unit's proposed commendation, or a refusal if it is unknown or already granted."""
    commendation = context.decisions.commendations.get(data.commendation)
    if commendation is None or commendation.proposed.unit != data.unit:
        facts = {"what": Phrase.COMMENDATION, "given": data.commendation}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    if commendation.was_granted:
        return Refused(Code.ALREADY_DONE, {"what": c.CommendationDecided.word()})
    return commendation


def evolve(cycle: Cycle, event: Event) -> Cycle:
    decisions = cycle.decisions
    match event.data:
        case c.CommendationProposed(commendation=name):
            proposed = Commendation(event.data, event.day)
            if event.correction is not None and name in decisions.commendations:
                proposed = replace(decisions.commendations[name], proposed=event.data)
            return _with_commendation(cycle, name, proposed)
        case c.CommendationDecided(commendation=name, decided_on=day, award=award) if (
            name in decisions.commendations
        ):
            decided = replace(
                decisions.commendations[name], answer="decided", decided_on=day, award=award
            )
            return _with_commendation(cycle, name, decided)
        case c.CommendationRevoked(commendation=name) if name in decisions.commendations:
            revoked = replace(decisions.commendations[name], answer="revoked")
            return _with_commendation(cycle, name, revoked)
        case c.CommendationRefused(commendation=name) if name in decisions.commendations:
            refused_ = replace(decisions.commendations[name], answer="refused")
            return _with_commendation(cycle, name, refused_)
        case _:
            return cycle


def _with_commendation(cycle: Cycle, name: str, commendation: Commendation) -> Cycle:
    commendations = {**cycle.decisions.commendations, name: commendation}
    return replace(cycle, decisions=replace(cycle.decisions, commendations=commendations))


def undo(cycle: Cycle, item: c.CommendationsEvent) -> Cycle | None:
    decisions = cycle.decisions
    commendation = decisions.commendations.get(item.commendation)
    if commendation is None or commendation.proposed.unit != item.unit:
        return None
    match item, commendation.answer:
        case c.CommendationProposed(), _:
            remaining = omit(decisions.commendations, item.commendation)
            return replace(cycle, decisions=replace(decisions, commendations=remaining))
        case (c.CommendationDecided(), "decided" | "revoked") | (
            c.CommendationRefused(),
            "refused",
        ):
            earlier = Commendation(commendation.proposed, commendation.proposed_on)
        case c.CommendationRevoked(), "revoked":
            earlier = replace(commendation, answer="decided")
        case _:
            return None
    return _with_commendation(cycle, item.commendation, earlier)


def check_change(item: c.CommendationsEvent, context: EventContext) -> Refused | None:
    commendation = context.decisions.commendations[item.commendation]
    if isinstance(item, c.CommendationProposed) and commendation.was_granted:
        return dependent_event_refusal(c.CommendationDecided)
    if isinstance(item, c.CommendationDecided) and commendation.answer == "revoked":
        return dependent_event_refusal(c.CommendationRevoked)
    return None


def member_actions(context: EventContext, unit: str) -> Iterator[Offer]:
    """Yield the actions with which a unit proposes a new ad hoc commendation or resubmits one of its earlier proposals."""
    subject, commendations = context.frame.subject, context.decisions.commendations
    input_fields = frozenset(c.CommendationProposed.model_fields) - {"unit", "commendation"}
    # Suggest a commendation rather than a title, because titles are won by competing throughout the year.
    preferred_titles = sorted(
        context.titles.values(), key=lambda title: title.kind != "commendation"
    )
    # These candidates differ only in input fields, so the first one that the judge accepts is offered.
    for title in (item for item in preferred_titles if not item.state_level):
        who = "division" if title.may_be_held_by("division") else title.holders[0]
        new = c.CommendationProposed(
            unit=unit, commendation=free_name(f"kt-{unit.lower()}", commendations), kind="sudden",
            award=title.code, who=who, name_vi=TEXT, reason=TEXT,
        )  # fmt: skip
        yield Offer(new, subject, input_fields)
    for item in commendations.values():
        if item.proposed.unit == unit:
            yield Offer(item.proposed, subject, input_fields)


def authority_actions(context: EventContext) -> Iterator[Offer]:
    """Yield actions to decide, revoke or refuse each commendation proposed outside the yearly awards."""
    subject = context.frame.subject
    for name, commendation in context.decisions.commendations.items():
        proposed, title = commendation.proposed, context.titles.get(commendation.proposed.award)
        about = {"unit": proposed.unit, "commendation": name}
        if (
            title is not None
            and (money := current_reward_amount(context, title_for_recipient(title, proposed.who)))
            is not None
        ):
            decided = c.CommendationDecided.model_validate(
                {
                    **about,
                    "name_vi": proposed.name_vi,
                    "award": title.code,
                    "decision": TEXT,
                    "decided_on": context.day,
                    "reward": money,
                }
            )
            until = working_day_deadline(context, "decide_within", commendation.status_date)
            is_required = commendation.answer is None
            yield Offer(
                decided, subject, DECISION_FIELDS | {"award"}, until, is_required=is_required
            )
        revocation = {**about, "decision": TEXT, "decided_on": context.day, "reason": TEXT}
        revoked = c.CommendationRevoked.model_validate(revocation)
        yield Offer(revoked, subject, frozenset({"decision", "decided_on", "reason"}))
        refused = c.CommendationRefused.model_validate({**about, "reason": TEXT})
        yield Offer(refused, subject, frozenset({"reason"}))


TOPIC: Final[Topic[c.CommendationsEvent]] = Topic[c.CommendationsEvent](
    rules={
        c.CommendationProposed: decide_commendation_proposed,
        c.CommendationDecided: decide_commendation_decided,
        c.CommendationRefused: decide_commendation_refused,
        c.CommendationRevoked: decide_commendation_revoked,
    },
    evolve=evolve,
    undo=undo,
    check_change=check_change,
    member_actions=member_actions,
    authority_actions=authority_actions,
)
