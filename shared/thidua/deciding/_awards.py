"""The rules on who can receive an award and on its reward, which the judge and the readers share."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import date
from fractions import Fraction
from math import ceil
from typing import TYPE_CHECKING

from thidua.deciding._rule_versions import SUSPENDED_UNIT_NOT_AWARDED_SINCE

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from thidua.contracts.ballots import CouncilVoted
    from thidua.contracts.rulebook import Council, Title
    from thidua.contracts.units import RegulationIssuedV4
    from thidua.deciding.registry import Registry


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


def excluding_title(titles: Mapping[str, Title], title: Title, held: Iterable[str]) -> str | None:
    """Return the first of the *held* titles that a unit cannot have together with *title*."""
    for other in held:
        if other in title.excludes or (other in titles and title.code in titles[other].excludes):
            return other
    return None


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
