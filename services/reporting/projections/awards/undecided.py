"""The proposals that have no decision yet, and which of them can still be awarded."""

from __future__ import annotations

from collections import defaultdict
from datetime import date
from operator import itemgetter
from typing import TYPE_CHECKING, Any, Final, Literal, NamedTuple

from services.reporting.projections.awards.award_queries import council_sessions
from services.reporting.projections.awards.awards import (
    awards,
    council_votes,
    proposals,
    replaced_council_votes,
    state_titles,
)
from services.reporting.projections.dossiers import dossiers
from services.reporting.projections.officers.leadership import read_judge_version
from services.reporting.projections.rulebook.cluster_rules import extensions
from services.reporting.projections.rulebook.rules import cycle_regulation, exceptions
from services.reporting.projections.year.cycles import suspensions
from thidua.contracts.ballots import CouncilVoted
from thidua.deciding._awards import (
    council_allows,
    council_votes_in_force,
    excluding_title,
    suspension_bars_award,
)

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.reporting.snapshot import ReadSnapshot

_PROPOSAL: Final = itemgetter("cycle", "unit", "title")
_AWARD: Final = itemgetter("cycle", "unit", "award")


class UndecidedProposal(NamedTuple):
    """
    A proposal without a decision. A step that is merely pending is no ``obstacle``.

    ``voted_on`` is the day of the council's vote in force, before which no decision can be dated.
    """

    cycle: str
    unit: str
    title: str
    obstacle: Literal["appraisal", "council", "other-title", "suspended"] | None = None
    voted_on: date | None = None


def undecided_proposals(read: ReadSnapshot, cycles: set[str]) -> list[UndecidedProposal]:
    """Return the undecided proposals of *cycles*, with one query per table however many there are."""
    proposed = set(map(_PROPOSAL, read.preload(proposals, "cycle", cycles)))
    decided = map(_AWARD, read.preload(awards, "cycle", cycles))
    waiting: dict[str, list[UndecidedProposal]] = defaultdict(list)
    for cycle, unit, title in sorted(proposed.difference(decided)):
        waiting[cycle].append(UndecidedProposal(cycle, unit, title))
    for table in (
        state_titles,
        dossiers,
        council_votes,
        replaced_council_votes,
        extensions,
        suspensions,
        exceptions,
    ):
        read.preload(table, "cycle", waiting)
    return [one for cycle in waiting for one in _with_obstacles(read, cycle, waiting[cycle])]


def award_obstacles(read: ReadSnapshot, cycle: str) -> dict[tuple[str, str], str]:
    """Return why an undecided proposal cannot be awarded, by unit and title."""
    undecided = undecided_proposals(read, {cycle})
    return {(one.unit, one.title): one.obstacle for one in undecided if one.obstacle}


def _with_obstacles(
    read: ReadSnapshot, cycle: str, waiting: list[UndecidedProposal]
) -> Iterator[UndecidedProposal]:
    regulation = cycle_regulation(read, cycle)
    titles = {}
    if regulation is not None:
        titles = {title.code: title for title in regulation.titles}
    appraisals = {row["unit"]: row["appraisal"] for row in read.rows(dossiers, cycle=cycle)}
    votes = council_votes_in_force(map(_session, council_sessions(read, cycle)))
    for one in waiting:
        vote = votes.get((one.unit, one.title))
        title = titles.get(one.title)
        if appraisals.get(one.unit) == "not-qualified":
            yield one._replace(obstacle="appraisal")
        elif vote and not council_allows(regulation, one.title, vote):
            yield one._replace(obstacle="council")
        elif title and excluding_title(titles, title, _held_titles(read, cycle, one.unit)):
            yield one._replace(obstacle="other-title")
        elif _is_barred_by_suspension(read, cycle, one.unit):
            yield one._replace(obstacle="suspended")
        elif vote:
            yield one._replace(voted_on=vote.held_on)
        else:
            yield one


def _is_barred_by_suspension(read: ReadSnapshot, cycle: str, unit: str) -> bool:
    states = {row["unit"]: row["state"] for row in read.rows(suspensions, cycle=cycle)}
    if states.get(unit) != "suspended":
        return False
    waived = {row["rule"] for row in read.rows(exceptions, cycle=cycle) if row["unit"] == unit}
    return suspension_bars_award(
        cycle_regulation(read, cycle),
        read_judge_version(read),
        has_exception="not-suspended" in waived,
    )


def _session(row: dict[str, Any]) -> CouncilVoted:
    return CouncilVoted(
        title=row["title"],
        held_on=date.fromisoformat(row["held_on"]),
        present=row["present"],
        votes=row["votes"],
        chair_agrees=tuple(row["chair_agrees"]),
    )


def _held_titles(read: ReadSnapshot, cycle: str, unit: str) -> Iterator[str]:
    for row in read.rows(awards, cycle=cycle):
        if row["unit"] == unit and row["state"] == "decided":
            yield row["award"]
    for row in read.rows(state_titles, cycle=cycle):
        if row["unit"] == unit:
            yield row["title"]
