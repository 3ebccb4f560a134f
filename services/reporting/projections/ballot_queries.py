"""Questions to the ballots: one ballot with its votes and counts, all of a cycle, the nominations."""

from __future__ import annotations

from dataclasses import dataclass
from operator import itemgetter
from typing import TYPE_CHECKING, Any, Literal

from services.reporting.projections.ballots import ballots, counts, nominations, votes
from services.reporting.projections.organisations import terms_of
from services.reporting.projections.rules import title_names
from services.reporting.projections.secret_ballots import elections
from services.reporting.projections.secret_queries import (
    CheckedTrackers,
    TrackedVote,
    checked_trackers,
    secret_election,
    trackers_of,
)
from services.reporting.projections.ties import Tie, ties_of
from thidua.words.codes import WORDS

if TYPE_CHECKING:
    from services.reporting.reading import Reading
    from services.reporting.rows import Row


def ballot_names(read: Reading, cycle: str, *, english: bool = False) -> dict[str, str]:
    """What the ballots of a year are called, by code: after the title or office that they are about."""
    titles, language = title_names(read, cycle, english=english), "en" if english else "vi"
    terms = terms_of(read, cycle)
    called: dict[str, str] = {}
    opened = {row["ballot"]: row for row in read.rows(ballots, cycle=cycle)}
    # A secret ballot that was only prepared takes no number from one that was held.
    drafts = [row for row in read.rows(elections, cycle=cycle) if row["ballot"] not in opened]
    by_position = itemgetter("position")
    for row in (*sorted(opened.values(), key=by_position), *sorted(drafts, key=by_position)):
        office = WORDS["office"].get(row["about"])
        name = (
            terms.say(office.inside(language))
            if office
            else str(titles.get(row["about"], row["about"]))
        )
        if row.get("for_year"):
            year = terms.span(row["for_year"]) if english else f"năm {terms.year(row['for_year'])}"
            name = f"{name} {year}"
        again = sum(one == name or one.startswith(f"{name}, ") for one in called.values())
        part = "ballot" if english else "lần"
        called[row["ballot"]] = f"{name}, {part} {again + 1}" if again else name
    return called


@dataclass(frozen=True, slots=True)
class Ballot:
    """
    A ballot as it stands.

    ``state`` is ``open``, ``closed``, ``tallied``, ``decided`` or ``void``. ``votes`` are the yes votes
    per nominee, ``needed`` the threshold in votes on ``base``; ``seal_set`` and ``seal_broken`` are when the paper
    box was sealed and opened. Empty until they are known. ``passed`` are those whom the votes and the ranking chose;
    ``tie`` is what both left open, with whom others chose.
    """

    ballot: str
    state: str
    about: str
    mode: str
    conference: str | None
    for_year: int | None
    round: int
    previous: str | None
    nominees: list[str]
    roll: list[str]
    opened: str
    closes: str | None
    closed: str | None
    closed_by: str | None
    void_reason: str | None
    box: str | None
    seal_set: str | None
    seal_broken: str | None
    slips: dict[str, Any] | None
    issued: int | None
    returned: int | None
    valid: int | None
    invalid: dict[str, int]
    written: int | None
    marks: dict[str, dict[str, int]]
    rulebook: int | None
    members: int | None
    participants: int | None
    quorum: int | None
    base_of: str | None
    base: int | None
    share: str | None
    needed: int | None
    places: int | None
    votes: dict[str, int]
    reached: list[str]
    passed: list[str]
    tie_by: str | None
    next: str | None
    revote: dict[str, Any] | None
    decided: str | None
    hash: str
    position: int
    decided_at: int | None
    tie: Tie | None

    def outcome_of(
        self, nominee: str
    ) -> Literal["passed", "tied", "again", "reached", "not-passed"] | None:
        """What the ballot came to for *nominee*; empty while nothing is decided."""
        if self.state != "decided":
            return None
        if nominee in self.passed or (self.tie is not None and nominee in self.tie.chosen):
            return "passed"
        if self.tie is not None and nominee in self.tie.among and not self.tie.chosen:
            return "tied"
        if self.revote is not None and nominee in self.revote["among"]:
            return "again"
        return "reached" if nominee in self.reached else "not-passed"


@dataclass(frozen=True, slots=True)
class BallotInFull:
    """
    A ballot with who has answered, the roll-call votes once it is closed, and the counts.

    Of a secret one its fingerprint, the trackers in its box, and how many of them were checked.
    ``hands`` are the votes that count as the secretary recorded them, by unit; they are shown at once, for each to check.
    """

    ballot: Ballot
    answered: list[str]
    votes: list[dict[str, Any]]
    counts: list[dict[str, Any]]
    fingerprint: str | None
    trackers: list[TrackedVote]
    checked: CheckedTrackers | None
    hands: dict[str, dict[str, str]]


_LISTS = frozenset({"nominees", "roll", "reached", "passed"})
_MAPPINGS = frozenset({"invalid", "marks", "votes"})


def ballots_of(read: Reading, cycle: str) -> list[Ballot]:
    """The ballots of a cycle in the order of their opening."""
    open_ties = ties_of(read, cycle)
    rows = read.rows(ballots, cycle=cycle)
    found = [_ballot(row, open_ties.get(row["ballot"])) for row in rows]
    return sorted(found, key=lambda ballot: ballot.position)


def ballot_in_full(read: Reading, cycle: str, ballot: str) -> BallotInFull | None:
    """One ballot with votes and counts; while it is open nobody sees the votes that others have signed."""
    row = read.one(ballots, cycle=cycle, ballot=ballot)
    if row is None:
        return None
    given = read.rows(votes, cycle=cycle, ballot=ballot)
    secret = secret_election(read, cycle, ballot)
    box = trackers_of(read, cycle, ballot) or []
    shown = [] if row["state"] == "open" else [dict(vote) for vote in given]
    signed = {vote["unit"] for vote in given if vote["kind"] in {"cast", "corrected"}}
    hands = (vote for vote in given if vote["kind"] == "hands" and vote["unit"] not in signed)
    return BallotInFull(
        _ballot(row, ties_of(read, cycle).get(ballot)),
        sorted({vote["unit"] for vote in given} | {vote.unit for vote in box}),
        shown,
        [dict(one) for one in read.rows(counts, cycle=cycle, ballot=ballot)],
        None if secret is None else secret.fingerprint,
        box,
        checked_trackers(read, cycle, ballot),
        {vote["unit"]: vote["marks"] for vote in hands},
    )


def nominations_of(read: Reading, cycle: str) -> list[dict[str, Any]]:
    """Who was named for what, by whom."""
    return [dict(row) for row in read.rows(nominations, cycle=cycle)]


def _ballot(row: Row, tie: Tie | None) -> Ballot:
    given: dict[str, Any] = {"tie": tie}
    for name in Ballot.__slots__:
        if name in given:
            continue
        value = row[name]
        if value is None and name in _LISTS:
            value = []
        elif value is None and name in _MAPPINGS:
            value = {}
        given[name] = value
    return Ballot(**given)
