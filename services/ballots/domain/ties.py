"""A tie that votes and ranking leave: the conference, or its chair and deputy, decide it, and say how."""

from __future__ import annotations

from services.ballots.domain.eligibility import OFFICES
from services.ballots.domain.event_context import Matter, Seat, member_fault
from services.ballots.domain.nominations import eligibility_fault
from services.ballots.domain.outcome import chosen
from services.ballots.domain.state import Ballot, Cycle
from thidua.contracts import Role
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Own, Recorded, Refused, state_fault
from thidua.deciding.registry import heirs, more_deputies
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def judge_tie_decided(data: b.TieDecided, matter: Matter, cycle: Cycle, seat: Seat) -> Judgement:
    """Once for each tie that the rulebook leaves to the conference; whom it names has passed."""
    ballot = cycle.ballots.get(data.ballot)
    if ballot is None or ballot.tied is None or ballot.outcome is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.TIE_LEFT_OPEN, "given": data.ballot})
    if ballot.settled is not None or _voted_anew(ballot, cycle):
        return Refused(Code.ALREADY_DONE, {"what": Fact.TIE_OF(ballot.name)})
    fault = (
        _who_decides(data, ballot.tied, matter, cycle)
        or _whom(data, ballot, ballot.tied, matter)
        or _office(data, ballot, seat)
        or _title(data, ballot, matter)
    )
    if fault is not None:
        return fault
    told = chosen(ballot, cycle, list(enumerate(data.chosen, 1)), ballot.outcome.votes)
    return Recorded(tuple(Own(one, cycle.frame.subject) for one in told))


def _voted_anew(ballot: Ballot, cycle: Cycle) -> bool:
    """Whether members were asked again about the same office: then that ballot decides."""
    known = [one for one in cycle.ballots.values() if one.matter == ballot.matter]
    return any(one.state != "voided" for one in known[known.index(ballot) + 1 :])


def _who_decides(
    data: b.TieDecided, tied: b.TieLeftOpen, matter: Matter, cycle: Cycle
) -> Refused | None:
    if tied.left_to is None:
        return state_fault(Fact.NOBODY_DECIDES_A_TIE, Fact.CONFERENCE_AS_TIE_STEP)
    if data.conference is None:
        if not {Role.CHAIR, Role.DEPUTY} & matter.roles:
            return _role(matter, Fact.CHAIR, Fact.DEPUTY)
        if tied.left_to == "lots":
            return state_fault(Fact.LOTS_ARE_DRAWN, Fact.DECISION_OF_THE_CONFERENCE)
        officers = [officer for officer in (cycle.frame.chair, cycle.frame.deputy) if officer]
        deputies = more_deputies(matter.registry, cycle.frame, matter.day)
        leading = (*(officer.unit for officer in officers), *deputies, matter.acting)
        own = next((unit for unit in leading if unit in tied.among), None)
        if own is None:
            return None
        return state_fault(Fact.AMONG_THE_EQUAL_UNITS(own), Fact.DECISION_OF_THE_CONFERENCE)
    conference = cycle.conferences.get(data.conference)
    if conference is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.CONFERENCE, "given": data.conference})
    if conference.state != "open":
        return state_fault(
            Fact[f"CONFERENCE_{conference.state.upper()}"], b.ConferenceOpened.word()
        )
    return None if matter.event.unit == conference.presiding else _role(matter, Fact.PRESIDING)


def _whom(
    data: b.TieDecided, ballot: Ballot, tied: b.TieLeftOpen, matter: Matter
) -> Refused | None:
    """
    Only units that were left equal, each once, and no more than there are places.

    One that has merged may still get its title, which its heir receives, but no office.
    """
    if len(set(data.chosen)) != len(data.chosen):
        return Refused(Code.OVERLAP, {"what": Fact.CHOSEN})
    for unit in data.chosen:
        if unit not in tied.among:
            expected = ", ".join(tied.among)
            return Refused(Code.NOT_A_NOMINEE, {"given": unit, "expected": expected})
        received = ballot.about not in OFFICES and heirs(matter.registry, unit, matter.day)
        if not received and (fault := member_fault(matter, unit)):
            return fault
    if len(data.chosen) > tied.places:
        facts = {"allowed": tied.places, "given": len(data.chosen)}
        return Refused(Code.TOO_MANY_CHOICES, facts)
    return None


def _office(data: b.TieDecided, ballot: Ballot, seat: Seat) -> Refused | None:
    """The office may have been filled meanwhile, or the unit have come into the other one."""
    if (holder := seat.taken(len(data.chosen))) is not None:
        what = Fact.OFFICE_OF_YEAR(ballot.about, ballot.for_year, holder)
        return Refused(Code.ALREADY_DONE, {"what": what})
    both = next((unit for unit in data.chosen if unit in seat.barred), None)
    if both is not None:
        return Refused(Code.OVERLAP, {"what": Fact.BOTH_OFFICES(both, ballot.for_year)})
    return None


def _title(data: b.TieDecided, ballot: Ballot, matter: Matter) -> Refused | None:
    if ballot.about in OFFICES:
        return None
    faults = (eligibility_fault(unit, ballot.about, matter) for unit in data.chosen)
    return next((fault for fault in faults if fault is not None), None)


def _role(matter: Matter, *required: str) -> Refused:
    facts = {"required": list(required), "held": sorted(matter.roles)}
    return Refused(Code.ROLE_REQUIRED, facts)
