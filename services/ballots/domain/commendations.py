"""
Rules for ad hoc and thematic commendations (*khen thưởng đột xuất, theo chuyên đề*).

A unit proposes a commendation and the authority decides it directly. Commendations neither bar nor support a
yearly title (Nghị định 152/2025/NĐ-CP Điều 4). From judge version 3, they count towards their title's quota.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.ballots.domain.awards.conferring import (
    check_not_suspended,
    check_quota,
    check_reward_amount,
)
from services.ballots.domain.event_context import (
    EventContext,
    check_membership,
    check_past_date,
    check_recipient_kind,
    find_title,
)
from thidua.contracts import Role
from thidua.contracts import commendations as c
from thidua.deciding import Judgement, Recorded, Refused
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

if TYPE_CHECKING:
    from services.ballots.domain.decisions import Commendation
    from thidua.contracts.rulebook import Title


def validate_commendation_proposed_event(
    data: c.CommendationProposed, context: EventContext
) -> Judgement:
    """Validate a commendation that a member proposes for itself; a decided one cannot be proposed again."""
    if context.event.unit != data.unit:
        facts = {"required": [f"{Role.MEMBER} {data.unit}"], "held": sorted(context.roles)}
        return Refused(Code.ROLE_REQUIRED, facts)
    title = find_title(context, data.award)
    if isinstance(title, Refused):
        return title
    commendation = context.decisions.commendations.get(data.commendation)
    if commendation is not None and commendation.proposed.unit != data.unit:
        return Refused(Code.OVERLAP, {"what": Fact.COMMENDATION})
    if commendation is not None and commendation.was_granted:
        return Refused(Code.ALREADY_DONE, {"what": c.CommendationDecided.word()})
    return (
        check_membership(context, data.unit)
        or check_recipient_kind(title, data.who)
        or _check_quota(context, title)
        or Recorded()
    )


def validate_commendation_decided_event(
    data: c.CommendationDecided, context: EventContext
) -> Judgement:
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
        facts = {"what": Fact.COMMENDATION, "given": data.name_vi}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    title = find_title(context, data.award)
    if isinstance(title, Refused):
        return title
    if data.decided_on < commendation.status_date and not context.is_version_3:
        expected = Fact.DAY_OR_LATER(commendation.status_date)
        return Refused(Code.DATE_INVALID, {"given": str(data.decided_on), "expected": expected})
    return (
        check_past_date(context, data.decided_on)
        or check_recipient_kind(title, commendation.proposed.who)
        or check_not_suspended(context, data.unit)
        or _check_quota(context, title)
        or check_reward_amount(
            context, title_for_recipient(title, commendation), data.decided_on, data.reward
        )
        or Recorded()
    )


def validate_commendation_refusal(data: c.CommendationRefused, context: EventContext) -> Judgement:
    """Validate the rejection of a commendation that the authority has not yet answered."""
    commendation = _find_ungranted_commendation(data, context)
    if isinstance(commendation, Refused):
        return commendation
    if commendation.answer == "refused":
        return Refused(Code.ALREADY_DONE, {"what": c.CommendationRefused.word()})
    return Recorded()


def validate_commendation_revoked_event(
    data: c.CommendationRevoked, context: EventContext
) -> Judgement:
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
        facts = {"what": Fact.COMMENDATION, "given": data.commendation}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    if commendation.answer == "revoked":
        return Refused(Code.ALREADY_DONE, {"what": c.CommendationRevoked.word()})
    if data.decided_on < commendation.status_date:
        expected = Fact.DAY_OR_LATER(commendation.status_date)
        return Refused(Code.DATE_INVALID, {"given": str(data.decided_on), "expected": expected})
    return check_past_date(context, data.decided_on) or Recorded()


def available_titles(context: EventContext, commendation: str) -> frozenset[str]:
    """
    Return the award titles that are still available for a commendation, because their quota is not used up.

    If *commendation* is already proposed, only titles allowed for its kind of recipient are returned.
    """
    proposal = context.decisions.commendations.get(commendation)
    return frozenset(
        title.code
        for title in context.titles.values()
        if not title.state_level
        and not _check_quota(context, title)
        and (proposal is None or title.may_be_held_by(proposal.proposed.who))
    )


def title_for_recipient(title: Title, commendation: Commendation) -> Title:
    """Return *title* adjusted for the recipient: the reward factor for collectives does not apply to an individual."""
    return (
        title.model_copy(update={"factor": 1})
        if commendation.proposed.who == "individual"
        else title
    )


def _check_quota(context: EventContext, title: Title) -> Refused | None:
    return check_quota(context, title) if context.is_version_3 else None


def _find_ungranted_commendation(
    data: c.CommendationDecided | c.CommendationRefused, context: EventContext
) -> Commendation | Refused:
    """Return the unit's proposed commendation, or a refusal if it is unknown or already granted."""
    commendation = context.decisions.commendations.get(data.commendation)
    if commendation is None or commendation.proposed.unit != data.unit:
        facts = {"what": Fact.COMMENDATION, "given": data.commendation}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    if commendation.was_granted:
        return Refused(Code.ALREADY_DONE, {"what": c.CommendationDecided.word()})
    return commendation
