"""Opening a ballot: its form, its round and its nominees; what is frozen with it."""

from __future__ import annotations

from datetime import datetime

from services.ballots.domain.eligibility import OFFICES
from services.ballots.domain.event_context import Matter, Seat, member_fault, title_of
from services.ballots.domain.nominations import eligibility_fault
from services.ballots.domain.state import Ballot, Conference, Cycle
from thidua.contracts import Role
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.contracts.rulebook import Question, Title
from thidua.deciding import Judgement, Own, Recorded, Refused, state_fault
from thidua.deciding.registry import heirs
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def judge_ballot_opened(
    data: b.BallotOpened, matter: Matter, cycle: Cycle, seat: Seat
) -> Judgement:
    """
    Put a matter to the vote; *seat* is the office that an officer is elected to.

    What is frozen now (roll, quorum, places) is recorded with it as ``roll-frozen``.
    """
    if data.ballot in cycle.ballots:
        return Refused(Code.ALREADY_DONE, {"what": Fact.BALLOT_NAMED(data.ballot)})
    rulebook = cycle.frame.rulebook
    if rulebook is None:
        return state_fault(Fact.NO_RULEBOOK, u.RulebookAdoptedV2.word())
    question = next((q for q in rulebook.voting.questions if q.about == data.about), None)
    if question is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.QUESTION, "given": data.about})
    conference = cycle.conferences.get(data.conference or "")
    fault = (
        _form(data, matter, conference)
        or _round(data, matter, cycle, seat)
        or _nominees(data, matter, cycle, seat, conference)
    )
    if fault is not None:
        return fault
    roll = roll_of(matter, cycle)
    quorum = rulebook.voting.quorum.needed(len(roll))
    if conference is not None:
        there = len(conference.attending & roll)
        if there < quorum:
            return Refused(Code.NO_QUORUM, {"present": there, "needed": quorum})
    previous = cycle.ballots.get(data.previous or "")
    ordered = previous.ordered if previous is not None else None
    frozen = b.RollFrozen(
        ballot=data.ballot,
        rulebook=rulebook.version,
        roll=tuple(sorted(roll)),
        quorum=quorum,
        places=places_of(data, matter, cycle, question, seat),
        round=ordered.round if ordered is not None else 1,
    )
    return Recorded((Own(frozen, matter.frame.subject),))


def roll_of(matter: Matter, cycle: Cycle) -> frozenset[str]:
    """Who may vote today: every member, without suspended ones where the rulebook says so."""
    members = frozenset(matter.registry.members(matter.frame.cluster, matter.day))
    rulebook = cycle.frame.rulebook
    if rulebook is None or rulebook.voting.suspended_vote:
        return members
    return members - cycle.considered.suspended.keys()


def _form(data: b.BallotOpened, matter: Matter, conference: Conference | None) -> Refused | None:
    """Mode, place and closing time fit together, and whoever opens it may."""
    if data.conference is None:
        if data.mode == "paper":
            return Refused(Code.MODE_WRONG, {"mode": Fact.PAPER, "needed": Fact.CONFERENCE})
        if not {Role.CHAIR, Role.DEPUTY} & matter.roles:
            return Refused(
                Code.ROLE_REQUIRED,
                {"required": [Fact.CHAIR, Fact.DEPUTY], "held": sorted(matter.roles)},
            )
    elif conference is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.CONFERENCE, "given": data.conference})
    elif conference.state != "open":
        return state_fault(
            Fact[f"CONFERENCE_{conference.state.upper()}"], b.ConferenceOpened.word()
        )
    elif matter.event.unit != conference.presiding:
        return Refused(
            Code.ROLE_REQUIRED, {"required": [Fact.PRESIDING], "held": sorted(matter.roles)}
        )
    elif data.mode == "paper" and not conference.board:
        return Refused(Code.BOARD_INVALID, {"fault": b.CountingBoardElected.word()})
    if data.mode != "paper" and (data.closes is None or data.closes <= matter.event.rx):
        return _date("/data/closes", data.closes, f"> {matter.event.rx.isoformat()}")
    if len(set(data.nominees)) != len(data.nominees):
        return Refused(Code.OVERLAP, {"what": Fact.NOMINEES})
    return None


def _round(data: b.BallotOpened, matter: Matter, cycle: Cycle, seat: Seat) -> Refused | None:
    """A matter has one ballot at a time; a further round follows the one that ordered it."""
    matter_of = (data.about, data.for_year if data.about in OFFICES else None)
    same = [
        ballot
        for ballot in cycle.ballots.values()
        if ballot.matter == matter_of and ballot.state != "voided"
    ]
    followed = {ballot.previous for ballot in same}
    if any(ballot.running for ballot in same):
        return state_fault(Fact.BEING_VOTED_ON(data.about), b.BallotClosed.word())
    if data.previous is not None:
        previous = cycle.ballots.get(data.previous)
        if previous is None or previous.ordered is None or previous.matter != matter_of:
            return Refused(
                Code.REFERENCE_UNKNOWN, {"what": Fact.REVOTE_ORDERED, "given": data.previous}
            )
        if data.previous in followed:
            return Refused(Code.ALREADY_DONE, {"what": Fact.ROUND(previous.ordered.round)})
        among = still_standing(previous, matter)
        if set(data.nominees) != set(among):
            given = ", ".join(sorted(data.nominees))
            return Refused(Code.NOT_A_NOMINEE, {"given": given, "expected": ", ".join(among)})
        return None
    if any(still_standing(ballot, matter) and ballot.name not in followed for ballot in same):
        return state_fault(Fact.FURTHER_ROUND_IS_ORDERED, Fact.PREVIOUS_BALLOT)
    if data.about in OFFICES:
        return _office_free(data, matter, seat)
    if any(ballot.outcome is not None for ballot in same):
        return Refused(Code.ALREADY_DONE, {"what": Fact.BALLOT_ON(data.about)})
    return None


def still_standing(ballot: Ballot | None, matter: Matter) -> tuple[str, ...]:
    """
    Among whom the round that *ballot* ordered is held.

    From version 2 on without those who may not stand any more: for an office who has left the cluster; for a
    title, which an heir receives, who has none or is not eligible now.
    """
    ordered = ballot.ordered if ballot is not None else None
    if ballot is None or ordered is None or matter.version == 1:
        return () if ordered is None else ordered.among
    if ballot.about in OFFICES:
        members = matter.registry.members(matter.frame.cluster, matter.day)
        return tuple(unit for unit in ordered.among if unit in members)
    return tuple(
        unit
        for unit in ordered.among
        if heirs(matter.registry, unit, matter.day)
        and matter.considered.obstacle(unit, ballot.about) is None
    )


def _office_free(data: b.BallotOpened, matter: Matter, seat: Seat) -> Refused | None:
    if data.for_year not in {matter.frame.year, matter.frame.year + 1}:
        return _year(data, Fact.YEAR_AND_NEXT(matter.frame.year, matter.frame.year + 1))
    holder = seat.taken()
    if holder is None:
        return None
    return Refused(
        Code.ALREADY_DONE, {"what": Fact.OFFICE_OF_YEAR(data.about, data.for_year, holder)}
    )


def _nominees(
    data: b.BallotOpened, matter: Matter, cycle: Cycle, seat: Seat, conference: Conference | None
) -> Refused | None:
    if fault := strangers_fault(data, matter, cycle):
        return fault
    if data.about in OFFICES:
        return _office_nominees(data, cycle, seat)
    title = title_of(matter, data.about)
    if isinstance(title, Refused):
        return title
    if data.for_year not in {None, matter.frame.year}:
        return _year(data, f"{matter.frame.year}")
    ranking = cycle.considered.ranking
    accepted = conference.accepted if conference is not None else cycle.approved
    if ranking is None or accepted != ranking.version:
        facts = {"given": accepted or 0, "expected": ranking.version if ranking is not None else 0}
        return Refused(Code.RANKING_OUTDATED, facts)
    for nominee in data.nominees:
        if fault := eligibility_fault(nominee, data.about, matter):
            return fault
        if fault := exclusion_fault(nominee, title, matter, cycle):
            return fault
    return None


def strangers_fault(
    data: b.BallotOpened | s.ElectionDrafted, matter: Matter, cycle: Cycle
) -> Refused | None:
    """The refusal of a nominee that is no member; in a further round those stand for whom it was ordered."""
    ordered = still_standing(cycle.ballots.get(data.previous or ""), matter)
    known = frozenset(ordered) if matter.version > 1 else frozenset()
    faults = (member_fault(matter, unit) for unit in data.nominees if unit not in known)
    return next((fault for fault in faults if fault is not None), None)


def exclusion_fault(nominee: str, title: Title, matter: Matter, cycle: Cycle) -> Refused | None:
    """Proposed, or still voted on, for a title that excludes *title* or is excluded by it."""
    for other in matter.titles.values():
        exclusive = other.code in title.excludes or title.code in other.excludes
        if exclusive and nominee in cycle.standing_for(other.code):
            facts = {"unit": nominee, "title": title.code, "holds": other.code}
            return Refused(Code.EXCLUSIVE_TITLE, facts)
    return None


def _office_nominees(data: b.BallotOpened, cycle: Cycle, seat: Seat) -> Refused | None:
    for nominee in data.nominees:
        if nominee in cycle.boards:
            return Refused(
                Code.BOARD_INVALID, {"fault": Fact.NOMINEE_ON_THE_BOARD, "given": nominee}
            )
        if nominee in seat.barred:
            return Refused(Code.OVERLAP, {"what": Fact.BOTH_OFFICES(nominee, data.for_year)})
        if nominee in seat.held:
            what = Fact.OFFICE_OF_YEAR(data.about, data.for_year, nominee)
            return Refused(Code.ALREADY_DONE, {"what": what})
    return None


def places_of(
    data: b.BallotOpened, matter: Matter, cycle: Cycle, question: Question, seat: Seat
) -> int:
    """The places a further round was ordered for; else the question's, within the title's quota or the office's seats."""
    previous = cycle.ballots.get(data.previous or "")
    if previous is not None and previous.ordered is not None:
        return previous.ordered.places
    if data.about in OFFICES:
        return max(1, min(question.places or 1, seat.free))
    title = matter.titles[data.about]
    limits = [
        len(data.nominees),
        question.places,
        title.quota,
        matter.decisions.quotas.get(data.about),
    ]
    return min(limit for limit in limits if limit is not None)


def _year(data: b.BallotOpened, expected: str) -> Refused:
    given = "" if data.for_year is None else str(data.for_year)
    facts = {"path": "/data/for_year", "given": given, "expected": expected}
    return Refused(Code.DATE_INVALID, facts)


def _date(path: str, given: datetime | None, expected: str) -> Refused:
    text = given.isoformat() if given is not None else ""
    return Refused(Code.DATE_INVALID, {"path": path, "given": text, "expected": expected})
