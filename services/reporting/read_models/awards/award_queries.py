"""Queries on the awards read model."""

from dataclasses import dataclass
from datetime import date
from typing import Any, NamedTuple

from services.reporting.read_models.awards.awards import awards, notices, proposals, state_titles
from services.reporting.read_models.awards.progress_queries import (
    council_sessions,
    read_award_progress,
)
from services.reporting.read_models.commendations import commendations
from services.reporting.read_models.voting.ballots import ballots
from services.reporting.read_models.voting.outdated import annulments
from thidua.contracts.subject import parse_subject
from thidua_server.rules.award_progress import AwardProgress
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class Award:
    """
    The status of one title for one unit, from proposal to decision.

    ``state`` is ``proposed``, ``decided``, ``refused``, ``revoked`` or ``downgraded``. ``reward`` is the
    amount granted, in đồng, and ``paid`` is whether the award is still in force. ``order`` and ``votes`` are
    ``None`` if the authority decided without a proposal. ``votes`` and ``ballot`` are ``None`` if the
    conference agreed without a ballot.

    ``decision``, ``decided_on`` and ``decision_position`` describe the award itself, and the ``ended_*``
    fields its revocation or downgrade. For a refusal, ``decided_on`` is the date on which it was recorded.
    ``document`` is the file of a superior's decision that was recorded without its council's counts.

    ``state`` stays ``proposed`` until the authority decides on this very title. ``progress`` says whether such a
    decision is still awaited, and who owes which step.
    """

    unit: str
    award: str
    state: str
    order: int | None
    votes: int | None
    ballot: str | None
    against_ranking: bool | None
    proposed: str | None
    reward: int | None
    paid: bool
    decision: str | None
    decided_on: str | None
    reason: str | None
    replaced_by: str | None
    replaces: str | None
    notified_on: str | None
    proposal_position: int | None
    decision_position: int | None
    progress: AwardProgress
    ended_by: str | None = None
    ended_on: str | None = None
    ended_position: int | None = None
    document: str | None = None


@dataclass(frozen=True, slots=True)
class Awards:
    """
    All proposals and awards of a cycle, with the total reward money of the awards still in force.

    ``approved`` has the awards that await a decision because the council approved them for a unit that the
    cluster proposed for another title.
    """

    cycle: str
    rows: list[Award]
    reward_total: int
    council: list[dict[str, Any]]
    state_titles: list[dict[str, Any]]
    approved: list[Award]

    @property
    def with_approved(self) -> list[Award]:
        """The proposals and awards, followed by those that only the council put forward."""
        return [*self.rows, *self.approved]


class Reward(NamedTuple):
    """The money, in đồng, that a decision in force gives a unit with a title."""

    cycle: str
    unit: str
    title: str
    decision: str
    decided_on: date
    amount: int


def _notice_date(notice: Row | None, award: Row | None) -> str | None:
    """Return the date of a unit's notice, unless the *award* was decided after it."""
    if notice is None or award is None:
        return None
    day: str = notice["notified_on"]
    # Neither order is enough: a correction moves an award in the log, and a refusal is dated by its entry.
    if notice["position"] < award["position"] and day < (award["decided_on"] or ""):
        return None
    return day


def read_awards(read: ReadSnapshot, cycle: str) -> Awards:
    """Return the proposals and awards of a cycle, in the order in which they were proposed."""
    proposed = {(row["unit"], row["title"]): row for row in read.rows(proposals, cycle=cycle)}
    decided = {(row["unit"], row["award"]): row for row in read.rows(awards, cycle=cycle)}
    notified = {row["unit"]: row for row in read.rows(notices, cycle=cycle)}
    balloted = {row["ballot"] for row in read.rows(ballots, cycle=cycle)}
    results: list[Award] = []
    approved: list[Award] = []
    for (unit, title), progress in read_award_progress(read, cycle).awards.items():
        proposal, award = proposed.get((unit, title)), decided.get((unit, title))
        voted_proposal = proposal if proposal and proposal["ballot"] in balloted else None
        state = award["state"] if award else "proposed"
        if not (proposal or award or progress.is_awaited):
            continue
        listed = results if proposal or award else approved
        listed.append(
            Award(
                unit=unit,
                award=title,
                state=state,
                order=proposal["order"] if proposal else None,
                votes=voted_proposal["votes"] if voted_proposal else None,
                ballot=voted_proposal["ballot"] if voted_proposal else None,
                against_ranking=proposal["against_ranking"] if proposal else None,
                proposed=proposal["rx"] if proposal else None,
                reward=award["reward"] if award else None,
                paid=state == "decided",
                decision=award["decision"] if award else None,
                decided_on=award["decided_on"] if award else None,
                reason=award["reason"] if award else None,
                replaced_by=award["replaced_by"] if award else None,
                replaces=award["replaces"] if award else None,
                notified_on=_notice_date(notified.get(unit), award),
                proposal_position=proposal["position"] if proposal else None,
                decision_position=award["position"] if award else None,
                progress=progress,
                ended_by=award["ended_by"] if award else None,
                ended_on=award["ended_on"] if award else None,
                ended_position=award["ended_at"] if award else None,
                document=award.get("document") if award else None,
            )
        )
    return Awards(
        cycle=cycle,
        rows=_as_proposed(results, [*read.rows(annulments, cycle=cycle)]),
        reward_total=sum(result.reward or 0 for result in results if result.paid),
        council=council_sessions(read, cycle),
        state_titles=[dict(row) for row in read.rows(state_titles, cycle=cycle)],
        approved=approved,
    )


def cycles_with_awards(read: ReadSnapshot) -> set[str]:
    """Return the cycles that have an award in force."""
    return {cycle for (cycle,) in read.values(awards, "cycle", state={"decided"})}


def decisions_of_day(read: ReadSnapshot, authority: str, day: str) -> list[str]:
    """Return the decision of each award and commendation that is dated *day* in any of an authority's cycles."""
    return [
        decision
        for table in (awards, commendations)
        for cycle, decision in read.values(table, "cycle", "decision", decided_on=day)
        if decision and parse_subject(cycle).authority == authority
    ]


def rewards_in_force(read: ReadSnapshot, authority: str) -> list[Reward]:
    """Return the paid awards, and then the paid commendations, that are in force in all of an authority's cycles."""
    return [
        Reward(
            row["cycle"],
            row["unit"],
            row["award"],
            row["decision"],
            date.fromisoformat(row["decided_on"]),
            row["reward"],
        )
        for table in (awards, commendations)
        for row in read.rows(table, state="decided")
        if row["reward"] and parse_subject(row["cycle"]).authority == authority
    ]


def _as_proposed(found: list[Award], annulled: list[Row]) -> list[Award]:
    """
    Return the proposals in the order that they would have without corrections, and then the other awards.

    A title's proposals take its log positions in their present ``order``, which follows a corrected ranking.
    If a vote, tie or consent was annulled, the title keeps the place of its first result.
    """
    placed: list[tuple[int, Award]] = []
    for title in sorted({one.award for one in found}):
        own = [one for one in found if one.award == title and one.order is not None]
        own.sort(key=lambda one: (one.order, one.unit))
        places = sorted(one.proposal_position or 0 for one in own)
        if earlier := [row["decided_at"] for row in annulled if row["about"] == title]:
            places = [min(places + earlier)] * len(own)
        placed += zip(places, own, strict=True)
    others = [one for one in found if one.order is None]
    others.sort(key=lambda one: (one.decision_position or 0, one.award, one.unit))
    return [one for _, one in sorted(placed, key=lambda pair: pair[0])] + others
