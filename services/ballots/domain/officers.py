"""The year's chair and deputy (*Cụm trưởng, Cụm phó*): carried over, recognised, or refused."""

from __future__ import annotations

from services.ballots.domain.event_context import Matter, day_fault, member_fault, seat_of
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.registry import Officer, more_deputies
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def judge_officer_carried_over(data: b.OfficerCarriedOver, matter: Matter) -> Judgement:
    """
    On the authority's word alone, so only while the year has no officer of that office.

    From version 2 on one whose unit has merged or left is none; nor is a refused one when nobody is left who
    could have the members elect anew.
    """
    officer = _officer(data.office, matter)
    seat = seat_of(data.office, matter.frame, matter.registry, matter.day)
    joins = bool(seat.held) and seat.free > 0 and data.unit not in seat.held
    if officer is not None and not joins and not _vacant(officer, matter):
        return Refused(Code.ALREADY_DONE, {"what": Fact.OFFICE_OF_UNIT(data.office, officer.unit)})
    return (
        member_fault(matter, data.unit)
        or _both_offices(data.office, data.unit, matter)
        or day_fault(matter, data.elected_on)
        or Recorded()
    )


def judge_officer_recognised(data: b.OfficerRecognised, matter: Matter) -> Judgement:
    """The authority recognises whom the members elected, and nobody else (TT 07/2019 Art 6(2))."""
    officer = _named(data.office, data.unit, matter)
    if isinstance(officer, Refused):
        return officer
    if officer.status == "recognised":
        return Refused(Code.ALREADY_DONE, {"what": Fact.OFFICER_RECOGNISED(data.office, data.unit)})
    if officer.status == "refused":
        return state_fault(b.RecognitionRefused.word(), Fact.ELECTED)
    return (
        member_fault(matter, data.unit)
        or _both_offices(data.office, data.unit, matter)
        or day_fault(matter, data.decided_on)
        or Recorded()
    )


def judge_recognition_refused(data: b.RecognitionRefused, matter: Matter) -> Judgement:
    """Only of an officer elected and not yet recognised; the members then elect anew."""
    officer = _named(data.office, data.unit, matter)
    if isinstance(officer, Refused):
        return officer
    if officer.status == "refused":
        return Refused(Code.ALREADY_DONE, {"what": Fact.RECOGNITION_REFUSED_TO(data.office)})
    if officer.status != "elected":
        return state_fault(officer.status, Fact.ELECTED)
    return day_fault(matter, data.decided_on) or Recorded()


def _officer(office: b.Office, matter: Matter) -> Officer | None:
    return matter.frame.chair if office == "chair" else matter.frame.deputy


def _vacant(officer: Officer, matter: Matter) -> bool:
    if matter.version == 1:
        return False
    if officer.status == "refused":
        return matter.acting is None
    return officer.unit not in matter.registry.members(matter.frame.cluster, matter.day)


def _named(office: b.Office, unit: str, matter: Matter) -> Officer | Refused:
    """The officer of the year when it is *unit*."""
    officer = _officer(office, matter)
    if office == "deputy" and unit in more_deputies(matter.registry, matter.frame, matter.day):
        officer = next(one for one in matter.frame.further if one.unit == unit)
    if officer is None:
        elected = b.ChairElected if office == "chair" else b.DeputyElected
        return state_fault(Fact.NO_OFFICER(office), elected.word())
    if officer.unit != unit:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.OFFICE_ELECTED(office), "given": unit})
    return officer


def _both_offices(office: b.Office, unit: str, matter: Matter) -> Refused | None:
    """The refusal of one unit in both offices of a year."""
    other: b.Office = "deputy" if office == "chair" else "chair"
    holder = _officer(other, matter)
    further = more_deputies(matter.registry, matter.frame, matter.day) if other == "deputy" else ()
    if unit not in further and (
        holder is None or holder.status == "refused" or holder.unit != unit
    ):
        return None
    return Refused(Code.OVERLAP, {"what": other, "given": unit})
