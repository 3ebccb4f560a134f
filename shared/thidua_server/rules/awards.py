"""The rules on who can receive an award and on its reward, which the judge and the readers share."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date
from fractions import Fraction
from math import ceil
from typing import Literal

from thidua.deciding.rule_versions import (
    COMMENDATIONS_USE_QUOTA_SINCE,
    QUOTA_COUNTS_ONLY_UNITS_SINCE,
    SUSPENDED_UNIT_NOT_AWARDED_SINCE,
)
from thidua_server.rules.deadlines import missed_deadline_refusal
lazy from thidua.contracts.ballots import CouncilVoted
lazy from thidua.contracts.rulebook import Council, Holder, Title, TitleV3
lazy from thidua.contracts.units import RegulationIssuedV4
lazy from thidua.deciding.judge import Refused
lazy from thidua.deciding.registry import Registry

Rejection = Literal["appraisal", "council"]


@dataclass(frozen=True)
class CouncilVote:
    """The council's latest vote on awarding a title to a unit; the regulation determines whether it passed."""

    held_on: date
    votes: int
    chair_agrees: bool


def council_votes_in_force(sessions: Iterable[CouncilVoted]) -> dict[tuple[str, str], CouncilVote]:
    """Return the vote that counts for each unit and title: that of the last session that voted on them."""
    return {
        (unit, session.title): CouncilVote(session.held_on, votes, unit in session.chair_agrees)
        for session in sessions
        for unit, votes in session.votes.items()
    }


def has_council_approved(vote: CouncilVote, council: Council) -> bool:
    """
    Return whether the council approved an award.

    The threshold is a share of all council members, present or not. If the share must be exceeded, a vote
    exactly at the share is a tie, which the council's chair breaks if the regulation allows it (TT 07/2019
    Art 26(4)).
    """
    share = council.threshold
    if share.reached(vote.votes, council.members):
        return True
    tie = vote.votes * share.den == share.num * council.members
    return tie and council.tie == "chair-decides" and vote.chair_agrees


def needs_council(regulation: RegulationIssuedV4 | None, title: str) -> bool:
    """Return whether the council must approve each award of *title*."""
    if regulation is None:
        return True
    return {one.code: one.council for one in regulation.titles}.get(title, True)


def council_allows(
    regulation: RegulationIssuedV4 | None, title: str, vote: CouncilVote | None
) -> bool:
    """Return whether the council's *vote* approves an award of *title*, or the title needs no approval."""
    if not needs_council(regulation, title):
        return True
    if vote is None or regulation is None:
        return False
    return has_council_approved(vote, regulation.council)


def recorded_rejection(
    regulation: RegulationIssuedV4 | None,
    title: str,
    appraisal: str | None,
    vote: CouncilVote | None,
) -> Rejection | None:
    """Return the step that rejected an award of *title*. A step that was never recorded rejects nothing."""
    if appraisal == "not-qualified":
        return "appraisal"
    if vote is not None and not council_allows(regulation, title, vote):
        return "council"
    return None


def excluding_title(titles: Mapping[str, Title], title: Title, held: Iterable[str]) -> str | None:
    """Return the first of the *held* titles that a unit cannot have together with *title*."""
    for other in held:
        if other in title.excludes or (other in titles and title.code in titles[other].excludes):
            return other
    return None


def is_answered(titles: Mapping[str, Title], proposed: str, awarded: Iterable[str]) -> bool:
    """Return whether a unit was *awarded* a title that excludes the one for which it was *proposed*."""
    return proposed in titles and excluding_title(titles, titles[proposed], awarded) is not None


def uses_quota(title: TitleV3 | None, who: Holder, version: int) -> bool:
    """
    Return whether commending a recipient of the kind *who* takes a place in the quota of *title*.

    From version 4, the quota of a title that units can receive counts only units.
    """
    is_for_units = title is not None and title.may_be_held_by("unit")
    return version >= COMMENDATIONS_USE_QUOTA_SINCE and (
        who == "unit" or not is_for_units or version < QUOTA_COUNTS_ONLY_UNITS_SINCE
    )


def late_dossier_refusal(
    regulation: RegulationIssuedV4 | None, postmark: date | None, received_on: date | None
) -> Refused | None:
    """Refuse a dossier that missed the deadline, by its postmark or receipt date as the regulation specifies."""
    deadline = regulation.deadlines.dossier if regulation is not None else None
    if deadline is None:
        return None
    day = postmark if deadline.counts == "sent" else received_on
    return missed_deadline_refusal(regulation, "dossier", day)


def suspension_bars_award(
    regulation: RegulationIssuedV4 | None, version: int, *, has_exception: bool
) -> bool:
    """Return whether a unit that is suspended cannot receive a new award."""
    if version < SUSPENDED_UNIT_NOT_AWARDED_SINCE or has_exception:
        return False
    return regulation is None or regulation.suspended == "not-considered"


def title_for_recipient(title: Title, who: str) -> Title:
    """Return *title* adjusted for a kind of recipient: the factor for collectives does not apply to an individual."""
    if who == "individual":
        return title.model_copy(update={"factor": 1})
    return title


def reward_amount(title: Title, salary: int, step: int) -> int:
    """
    Return the reward in đồng: the title's multiple × base salary × factor, rounded up to a multiple of *step*.

    See NĐ 91/2017 Arts 68-73.
    """
    numerator, denominator = title.multiple.as_integer_ratio()
    steps = Fraction(numerator * salary * title.factor, denominator * step)
    return max(0, ceil(steps)) * step


def reward_on(
    registry: Registry, regulation: RegulationIssuedV4 | None, title: Title, day: date
) -> int | None:
    """Return the reward in đồng for a decision of *day*, or ``None`` without a base salary or a regulation."""
    salary = registry.salary(day)
    if salary is None or regulation is None:
        return None
    return reward_amount(title, salary, regulation.reward_step)
