"""What the authority may say of a cluster's results: officers, quotas, dossiers, the council's votes and awards."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.ballots.domain.awards import reward
from services.ballots.domain.commendations import given_to
from services.ballots.domain.eligibility import OFFICES
from thidua.contracts import ballots as b
from thidua.contracts import commendations as c
from thidua.contracts.base import Deadline
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import more_deputies
from thidua.deciding.working_days import add_working_days

if TYPE_CHECKING:
    from collections.abc import Iterator
    from datetime import date

    from services.ballots.domain.event_context import Matter
    from services.ballots.domain.state import Cycle
    from thidua.contracts.rulebook import Title

_DECIDED: Final = frozenset({"decision", "decided_on"})


def authority_offers(matter: Matter, cycle: Cycle) -> Iterator[Offer]:
    """Candidates of the authority, in the order in which it decides."""
    yield from _officers(matter)
    yield from _titles(matter)
    yield from _dossiers(matter)
    yield from _council(matter)
    yield from _awards(matter, cycle)
    yield from _corrections(matter)
    yield from _notice(matter)
    yield from _commendations(matter)


def _officers(matter: Matter) -> Iterator[Offer]:
    """An elected officer waits to be recognised; where nobody acts as chair, the authority names one."""
    subject, today = matter.frame.subject, matter.day
    by_vote = matter.organisation.leadership == "vote"
    further = {one.unit: one for one in matter.frame.further}
    deputies = more_deputies(matter.registry, matter.frame, today)
    officers = {one.unit for one in (matter.frame.chair, matter.frame.deputy) if one}
    officers.update(deputies)
    members = matter.registry.members(matter.frame.cluster, today)
    free = [unit for unit in members if unit not in officers]
    for office in OFFICES:
        officer = matter.frame.chair if office == "chair" else matter.frame.deputy
        for unit in free[:1]:
            carried = b.OfficerCarriedOver(office=office, unit=unit, elected_on=today, basis=TEXT)
            vacant = office == "chair" and matter.acting is None
            vacant = vacant or (officer is None and not by_vote)
            asked = frozenset({"unit", "elected_on", "basis"})
            yield Offer(carried, subject, asked, owed=vacant)
        others = [further[unit] for unit in deputies] if office == "deputy" else []
        for one in (*([officer] if officer else []), *others):
            recognised = b.OfficerRecognised(
                office=office, unit=one.unit, decision=TEXT, decided_on=today
            )
            yield Offer(recognised, subject, _DECIDED, owed=one.status == "elected")
            refused = b.RecognitionRefused(
                office=office, unit=one.unit, reason=TEXT, decided_on=today
            )
            yield Offer(refused, subject, frozenset({"reason", "decided_on"}))


def _titles(matter: Matter) -> Iterator[Offer]:
    subject = matter.frame.subject
    members = matter.registry.members(matter.frame.cluster, matter.day)
    for title in matter.titles.values():
        if title.state_level:
            for unit in [unit for unit in members if not matter.decisions.held(unit)][:1]:
                proposed = b.StateTitleProposed(unit=unit, title=title.code, basis=TEXT)
                yield Offer(proposed, subject, frozenset({"unit", "basis"}))
        else:
            awarded = matter.awarded(title.code)
            quota = b.QuotaSet(title=title.code, quota=awarded, basis=TEXT)
            yield Offer(quota, subject, frozenset({"quota", "basis"}))


def _dossiers(matter: Matter) -> Iterator[Offer]:
    """Each waits to be received and appraised; it may be returned before."""
    subject, today = matter.frame.subject, matter.day
    for unit, dossier in matter.decisions.dossiers.items():
        received = b.DossierReceived(unit=unit, postmark=dossier.sent_on, received_on=today)
        yield Offer(received, subject, frozenset({"postmark", "received_on"}), owed=True)
        needed = matter.papers(dossier.titles)
        missing = tuple(one.name_vi for one in needed if one.kind not in dossier.kinds)
        returned = b.DossierReturned(unit=unit, missing=missing or (TEXT,), reason=TEXT)
        asked = frozenset({"missing", "reason"})
        yield Offer(returned, subject, asked, _within(matter, "return_within", dossier.received_on))
        until = _within(matter, "appraise_within", dossier.received_on)
        owed = dossier.result is None
        for result, reason in (("qualified", None), ("qualified", TEXT), ("not-qualified", TEXT)):
            appraised = b.DossierAppraised.model_validate(
                {"unit": unit, "result": result, "reason": reason}
            )
            yield Offer(appraised, subject, frozenset({"result", "reason"}), until, owed=owed)


def _within(matter: Matter, clock: str, since: date | None) -> Deadline | None:
    """The last of the working days that the regulation gives for a step since a day."""
    if since is None or matter.regulation is None:
        return None
    days = getattr(matter.regulation.working_days, clock)
    registry = matter.registry
    last = add_working_days(since, days, registry.holidays(), registry.worked_days())
    return Deadline(date=last, kind="at-latest")


def _council(matter: Matter) -> Iterator[Offer]:
    """A vote on each title, about the units that are proposed for it and whose dossiers are qualified."""
    regulation, decisions = matter.regulation, matter.decisions
    if regulation is None:
        return
    proposed = matter.cycle.proposed
    present = regulation.council.quorum.needed(regulation.council.members)
    qualified = [unit for unit, one in decisions.dossiers.items() if one.result == "qualified"]
    for title in matter.titles:
        units = [unit for unit in qualified if (unit, title) in proposed] or qualified
        if not units:
            continue
        voted = b.CouncilVoted(
            title=title, held_on=matter.day, present=present, votes=dict.fromkeys(units, 0)
        )
        waiting = {(unit, title) for unit in units} & proposed - decisions.council.keys()
        asked = frozenset({"held_on", "present", "votes", "chair_agrees"})
        yield Offer(voted, matter.frame.subject, asked, owed=bool(waiting))


def _awards(matter: Matter, cycle: Cycle) -> Iterator[Offer]:
    """What the council agreed to waits for a decision; a proposal may be refused at any time."""
    subject, today, decisions = matter.frame.subject, matter.day, matter.decisions
    for (unit, code), vote in decisions.council.items():
        title = matter.titles.get(code)
        if title is None or (money := _reward(matter, title)) is None:
            continue
        decided = b.AwardDecided(
            unit=unit, award=code, decision=TEXT, decided_on=today, reward=money
        )
        until = _within(matter, "decide_within", vote.held_on)
        refused = (unit, code) in decisions.refused
        yield Offer(decided, subject, _DECIDED, until, owed=not refused)
    for proposal in cycle.proposals:
        turned_down = b.AwardRefused(unit=proposal.unit, title=proposal.title, reason=TEXT)
        yield Offer(turned_down, subject, frozenset({"reason"}))


def _reward(matter: Matter, title: Title) -> int | None:
    """The sum of an award that is decided today."""
    salary, regulation = matter.registry.salary(matter.day), matter.regulation
    if salary is None or regulation is None:
        return None
    return reward(title, salary, regulation.reward_step)


def _corrections(matter: Matter) -> Iterator[Offer]:
    """An award may be taken back, or replaced by a lesser one."""
    subject, later = matter.frame.subject, {"decision": TEXT, "decided_on": matter.day}
    asked = _DECIDED | {"reason"}
    for unit, award in matter.decisions.awards:
        said = {"unit": unit, "award": award, "reason": TEXT, **later}
        yield Offer(b.AwardRevoked.model_validate(said), subject, asked)
        for title in matter.titles.values():
            money = _reward(matter, title)
            if title.code != award and not title.state_level and money is not None:
                lesser = {**said, "to": title.code, "reward": money}
                yield Offer(b.AwardDowngraded.model_validate(lesser), subject, asked)


def _commendations(matter: Matter) -> Iterator[Offer]:
    """What a unit proposed outside the yearly awards waits for an answer, within the days that a decision may take."""
    subject = matter.frame.subject
    for name, known in matter.decisions.commendations.items():
        proposed, title = known.proposed, matter.titles.get(known.proposed.award)
        about = {"unit": proposed.unit, "commendation": name}
        if title is not None and (money := _reward(matter, given_to(title, known))) is not None:
            decided = c.CommendationDecided.model_validate(
                {
                    **about,
                    "name_vi": proposed.name_vi,
                    "award": title.code,
                    "decision": TEXT,
                    "decided_on": matter.day,
                    "reward": money,
                }
            )
            until = _within(matter, "decide_within", known.since)
            owed = known.answer is None
            yield Offer(decided, subject, _DECIDED | {"award"}, until, owed=owed)
        taken_back = {**about, "decision": TEXT, "decided_on": matter.day, "reason": TEXT}
        revoked = c.CommendationRevoked.model_validate(taken_back)
        yield Offer(revoked, subject, frozenset({"decision", "decided_on", "reason"}))
        refused = c.CommendationRefused.model_validate({**about, "reason": TEXT})
        yield Offer(refused, subject, frozenset({"reason"}))


def _notice(matter: Matter) -> Iterator[Offer]:
    """Units are told what was decided about them."""
    decisions = matter.decisions
    if decisions.decided:
        waiting = decisions.decided - decisions.notified
        units = tuple(sorted(waiting or decisions.decided))
        notified = b.ResultNotified(units=units, notified_on=matter.day)
        until = _within(matter, "notify_within", max(decisions.awards.values(), default=None))
        asked = frozenset({"units", "notified_on"})
        yield Offer(notified, matter.frame.subject, asked, until, owed=bool(waiting))
