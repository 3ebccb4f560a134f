"""Actions available to the authority on officers, quotas, dossiers, council votes and awards."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.ballots.domain.awards.conferring import reward_amount
from services.ballots.domain.commendations import title_for_recipient
from services.ballots.domain.decisions import UnitTitle
from services.ballots.domain.nominations.eligibility import OFFICES
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts.base import Deadline
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import more_deputies
from thidua.deciding.working_days import add_working_days

if TYPE_CHECKING:
    from collections.abc import Iterator
    from datetime import date

    from services.ballots.domain.event_context import EventContext
    from services.ballots.domain.state import Cycle
    from thidua.contracts.rulebook import Title

_DECISION_FIELDS: Final = frozenset({"decision", "decided_on"})


def available_authority_actions(context: EventContext, cycle: Cycle) -> Iterator[Offer]:
    """Yield the actions that the supervising authority might take, in the order in which it decides on awards."""
    yield from _available_officer_actions(context)
    yield from _available_quota_and_state_title_actions(context)
    yield from _available_dossier_actions(context)
    yield from _available_council_vote_actions(context)
    yield from _available_award_actions(context, cycle)
    yield from _available_award_correction_actions(context)
    yield from _available_notification_actions(context)
    yield from _available_commendation_actions(context)


def _available_officer_actions(context: EventContext) -> Iterator[Offer]:
    """
    Yield the actions that recognise, reject or appoint a cluster's officers.

    Appointing an officer is a required task while no unit acts as chair.
    """
    subject, today = context.shared_cycle_state.subject, context.day
    by_vote = context.cluster_organisation.leadership == "vote"
    further = {holder.unit: holder for holder in context.shared_cycle_state.further}
    deputies = more_deputies(context.registry, context.shared_cycle_state, today, context.version)
    officers = {
        holder.unit
        for holder in (context.shared_cycle_state.chair, context.shared_cycle_state.deputy)
        if holder
    }
    officers.update(deputies)
    members = context.members
    free = [unit for unit in members if unit not in officers]
    for office in OFFICES:
        officer = (
            context.shared_cycle_state.chair
            if office == "chair"
            else context.shared_cycle_state.deputy
        )
        for unit in free[:1]:
            carried = b.OfficerCarriedOver(office=office, unit=unit, elected_on=today, basis=TEXT)
            vacant = office == "chair" and context.acting is None
            vacant = vacant or (officer is None and not by_vote)
            input_fields = frozenset({"unit", "elected_on", "basis"})
            yield Offer(carried, subject, input_fields, owed=vacant)
        others = [further[unit] for unit in deputies] if office == "deputy" else []
        for holder in (*([officer] if officer else []), *others):
            recognised = b.OfficerRecognised(
                office=office, unit=holder.unit, decision=TEXT, decided_on=today
            )
            yield Offer(recognised, subject, _DECISION_FIELDS, owed=holder.status == "elected")
            refused = b.RecognitionRefused(
                office=office, unit=holder.unit, reason=TEXT, decided_on=today
            )
            yield Offer(refused, subject, frozenset({"reason", "decided_on"}))


def _available_quota_and_state_title_actions(context: EventContext) -> Iterator[Offer]:
    subject = context.shared_cycle_state.subject
    members = context.members
    for title in context.titles.values():
        if title.state_level:
            for unit in [unit for unit in members if not context.decisions.titles_held_by(unit)][
                :1
            ]:
                proposed = b.StateTitleProposed(unit=unit, title=title.code, basis=TEXT)
                yield Offer(proposed, subject, frozenset({"unit", "basis"}))
        else:
            awarded = context.count_awards(title.code)
            quota = b.QuotaSet(title=title.code, quota=awarded, basis=TEXT)
            yield Offer(quota, subject, frozenset({"quota", "basis"}))


def _available_dossier_actions(context: EventContext) -> Iterator[Offer]:
    """Yield actions to receive, return and appraise each submitted dossier."""
    subject, today = context.shared_cycle_state.subject, context.day
    for unit, dossier in context.decisions.dossiers.items():
        received = b.DossierReceived(unit=unit, postmark=dossier.sent_on, received_on=today)
        yield Offer(received, subject, frozenset({"postmark", "received_on"}), owed=True)
        required_papers = context.required_documents(dossier.titles)
        missing = tuple(
            paper.name_vi for paper in required_papers if paper.kind not in dossier.kinds
        )
        returned = b.DossierReturned(unit=unit, missing=missing or (TEXT,), reason=TEXT)
        input_fields = frozenset({"missing", "reason"})
        yield Offer(
            returned,
            subject,
            input_fields,
            _working_day_deadline(context, "return_within", dossier.received_on),
        )
        until = _working_day_deadline(context, "appraise_within", dossier.received_on)
        owed = dossier.result is None
        for result, reason in (("qualified", None), ("qualified", TEXT), ("not-qualified", TEXT)):
            appraised = b.DossierAppraised.model_validate(
                {"unit": unit, "result": result, "reason": reason}
            )
            yield Offer(appraised, subject, frozenset({"result", "reason"}), until, owed=owed)


def _working_day_deadline(context: EventContext, clock: str, since: date | None) -> Deadline | None:
    """
    Return the deadline for a step of the dossier process, counted in working days from the date *since*.

    *clock* names the step; the regulation sets its number of working days.
    """
    if since is None or context.regulation is None:
        return None
    days = getattr(context.regulation.working_days, clock)
    registry = context.registry
    last = add_working_days(since, days, registry.holidays(), registry.worked_days())
    return Deadline(date=last, kind="at-latest")


def _available_council_vote_actions(context: EventContext) -> Iterator[Offer]:
    """
    Yield, for each award title, the action that records the awards council's vote.

    The vote covers the proposed units whose dossiers passed the appraisal.
    """
    regulation, decisions = context.regulation, context.decisions
    if regulation is None:
        return
    proposed = set(context.active_proposals)
    present = regulation.council.quorum.needed(regulation.council.members)
    qualified = [
        unit for unit, dossier in decisions.dossiers.items() if dossier.result == "qualified"
    ]
    for title in context.titles:
        units = [unit for unit in qualified if (unit, title) in proposed] or qualified
        if not units or not context.needs_council(title):
            continue
        voted = b.CouncilVoted(
            title=title, held_on=context.day, present=present, votes=dict.fromkeys(units, 0)
        )
        waiting = {(unit, title) for unit in units} & proposed - decisions.council.keys()
        input_fields = frozenset({"held_on", "present", "votes", "chair_agrees"})
        yield Offer(voted, context.shared_cycle_state.subject, input_fields, owed=bool(waiting))


def _available_award_actions(context: EventContext, cycle: Cycle) -> Iterator[Offer]:
    """
    Yield the actions that confer or refuse the proposed awards.

    An award can be conferred once the awards council has voted on it, or at once if it needs no council vote.
    """
    subject, today, decisions = context.shared_cycle_state.subject, context.day, context.decisions
    held_on: dict[UnitTitle, date | None] = {
        **{
            pair: None
            for pair in sorted(cycle.proposed_unit_titles)
            if not context.needs_council(pair[1])
        },
        **{pair: vote.held_on for pair, vote in decisions.council.items()},
    }
    for (unit, code), voted_on in held_on.items():
        title = context.titles.get(code)
        if title is None or (money := _current_reward_amount(context, title)) is None:
            continue
        decided = b.AwardDecided(
            unit=unit, award=code, decision=TEXT, decided_on=today, reward=money
        )
        until = _working_day_deadline(context, "decide_within", voted_on)
        refused = (unit, code) in decisions.refused
        yield Offer(decided, subject, _DECISION_FIELDS, until, owed=not refused)
    for proposal in cycle.proposals:
        turned_down = b.AwardRefused(unit=proposal.unit, title=proposal.title, reason=TEXT)
        yield Offer(turned_down, subject, frozenset({"reason"}))


def _current_reward_amount(context: EventContext, title: Title) -> int | None:
    """
    Return the reward in đồng for an award of *title* made today.

    Return ``None`` if the authority has not set the base salary or issued the year's regulation.
    """
    salary, regulation = context.registry.salary(context.day), context.regulation
    if salary is None or regulation is None:
        return None
    return reward_amount(title, salary, regulation.reward_step)


def _available_award_correction_actions(context: EventContext) -> Iterator[Offer]:
    """Yield actions to revoke each award or replace it with a lesser one."""
    subject, later = (
        context.shared_cycle_state.subject,
        {"decision": TEXT, "decided_on": context.day},
    )
    input_fields = _DECISION_FIELDS | {"reason"}
    for unit, award in context.decisions.awards:
        fields = {"unit": unit, "award": award, "reason": TEXT, **later}
        yield Offer(b.AwardRevoked.model_validate(fields), subject, input_fields)
        for title in context.titles.values():
            money = _current_reward_amount(context, title)
            if title.code != award and not title.state_level and money is not None:
                lesser = {**fields, "to": title.code, "reward": money}
                yield Offer(b.AwardDowngraded.model_validate(lesser), subject, input_fields)


def _available_commendation_actions(context: EventContext) -> Iterator[Offer]:
    """Yield actions to decide, revoke or refuse each commendation proposed outside the yearly awards."""
    subject = context.shared_cycle_state.subject
    for name, commendation in context.decisions.commendations.items():
        proposed, title = commendation.proposed, context.titles.get(commendation.proposed.award)
        about = {"unit": proposed.unit, "commendation": name}
        if (
            title is not None
            and (money := _current_reward_amount(context, title_for_recipient(title, commendation)))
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
            until = _working_day_deadline(context, "decide_within", commendation.status_date)
            owed = commendation.answer is None
            yield Offer(decided, subject, _DECISION_FIELDS | {"award"}, until, owed=owed)
        revocation = {**about, "decision": TEXT, "decided_on": context.day, "reason": TEXT}
        revoked = c.CommendationRevoked.model_validate(revocation)
        yield Offer(revoked, subject, frozenset({"decision", "decided_on", "reason"}))
        refused = c.CommendationRefused.model_validate({**about, "reason": TEXT})
        yield Offer(refused, subject, frozenset({"reason"}))


def _available_notification_actions(context: EventContext) -> Iterator[Offer]:
    """Yield the action that notifies units of the decisions about them."""
    decisions = context.decisions
    if decisions.decided:
        waiting = decisions.decided - decisions.notified
        units = tuple(sorted(waiting or decisions.decided))
        notified = b.ResultNotified(units=units, notified_on=context.day)
        until = _working_day_deadline(
            context, "notify_within", max(decisions.awards.values(), default=None)
        )
        input_fields = frozenset({"units", "notified_on"})
        yield Offer(
            notified, context.shared_cycle_state.subject, input_fields, until, owed=bool(waiting)
        )
