"""Queries on the ballots read model: ballots, their votes and counts, and nominations."""

from collections.abc import Sequence
from dataclasses import dataclass
from operator import itemgetter
from typing import Any, Literal

from services.reporting.read_models.conference.conference_records import (
    VoteRecord,
    read_vote_records,
)
from services.reporting.read_models.registry.organisations import read_cluster_terminology
from services.reporting.read_models.registry.year_kinds import cluster_year_kind
from services.reporting.read_models.rulebook.rules import find_rulebook, title_names
from services.reporting.read_models.secret_ballots.secret_ballots import elections
from services.reporting.read_models.secret_ballots.secret_queries import (
    CheckedTrackers,
    TrackedVote,
    count_voter_confirmed_votes,
    find_secret_election,
    list_vote_trackers,
)
from services.reporting.read_models.voting.ballots import ballots, counts, nominations, votes
from services.reporting.read_models.voting.ties import Tie, read_ties_by_ballot
from thidua.contracts.subject import parse_subject
from thidua.words.codes import WORDS
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


def ballot_names(read: ReadSnapshot, cycle: str, *, english: bool = False) -> dict[str, str]:
    """Return the display name of each ballot in a cycle, by ballot code, based on the title or office voted on."""
    titles, language = title_names(read, cycle, english=english), "en" if english else "vi"
    terms = read_cluster_terminology(read, cycle)
    names: dict[str, str] = {}
    opened = {row["ballot"]: row for row in read.rows(ballots, cycle=cycle)}
    # Secret ballots that were prepared but never opened are numbered last, after those that were held.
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
            number, subject = row["for_year"], parse_subject(cycle)
            kind = cluster_year_kind(read, subject.authority, subject.cluster, number)
            year = kind.span(number) if english else f"năm {kind.name(number)}"
            name = f"{name} {year}"
        repeats = sum(other == name or other.startswith(f"{name}, ") for other in names.values())
        round_label = "ballot" if english else "lần"
        names[row["ballot"]] = f"{name}, {round_label} {repeats + 1}" if repeats else name
    return names


@dataclass(frozen=True, slots=True)
class Ballot:
    """
    The current state of a ballot.

    ``votes`` is the number of yes
    votes per nominee, and ``needed`` is the threshold in votes, computed from ``base``. ``seal_set`` and
    ``seal_broken`` are the times at which the paper ballot box was sealed and opened. Fields are empty until
    known. ``passed`` lists the nominees chosen by the votes and the ranking. ``tie`` describes a tie that
    neither resolved, and any nominees chosen to resolve it. ``tie_round`` marks a re-vote among tied nominees,
    to which the threshold does not apply. ``annulled`` is the time at which the authority made the ballot void.
    ``recorded`` is set if only the finished count was entered; the ballot's times are then those of that entry.
    """

    ballot: str
    state: Literal["open", "closed", "tallied", "decided", "void"]
    about: str
    mode: str
    conference: str | None
    for_year: int | None
    round: int
    previous: str | None
    tie_round: bool
    nominees: list[str]
    roll: list[str]
    opened: str
    closes: str | None
    closed: str | None
    closed_by: str | None
    void_reason: str | None
    annulled: str | None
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
    recorded: VoteRecord | None = None

    @property
    def method_label(self) -> tuple[str, str]:
        """The kind and the code of the label that says how the vote was held."""
        if self.recorded:
            return "vote method", self.recorded.method
        return "mode", self.mode

    def nominee_outcome(
        self, nominee: str
    ) -> Literal["passed", "tied", "again", "reached", "not-passed"] | None:
        """Return the ballot's result for *nominee*, or ``None`` if the ballot is not decided yet."""
        if self.state != "decided":
            return None
        if nominee in self.passed or (self.tie is not None and nominee in self.tie.chosen):
            return "passed"
        if self.tie is not None and nominee in self.tie.among and not self.tie.chosen:
            return "tied"
        if self.revote is not None and nominee in self.revote["among"]:
            return "again"
        return "reached" if nominee in self.reached and not self.tie_round else "not-passed"


@dataclass(frozen=True, slots=True)
class BallotDetails:
    """
    A ballot with the units that have voted, the counts, and (once it is closed) the roll-call votes.

    A secret ballot also has its election fingerprint, the trackers of the votes cast, and the number of
    trackers checked. ``hands`` contains the show-of-hands votes that count, by unit, as the secretary
    recorded them. They are shown immediately so that each unit can check its own. Each of ``votes`` says
    whether it is ``counted``.
    """

    ballot: Ballot
    answered: list[str]
    votes: list[dict[str, Any]]
    counts: list[dict[str, Any]]
    fingerprint: str | None
    trackers: list[TrackedVote]
    checked: CheckedTrackers | None
    hands: dict[str, dict[str, str]]


_OWN_VOTES = frozenset({"cast", "corrected"})
_LIST_FIELDS = frozenset({"nominees", "roll", "reached", "passed"})
_MAPPING_FIELDS = frozenset({"invalid", "marks", "votes"})


def list_ballots(read: ReadSnapshot, cycle: str) -> list[Ballot]:
    """Return the ballots of a cycle in the order in which they were opened."""
    results = [_build_ballot(read, row) for row in read.rows(ballots, cycle=cycle)]
    return sorted(results, key=lambda ballot: ballot.position)


def ballot_details(read: ReadSnapshot, cycle: str, ballot: str) -> BallotDetails | None:
    """Return a ballot with its votes and counts. Signed votes are listed once the ballot has closed."""
    row = read.first(ballots, cycle=cycle, ballot=ballot)
    if row is None:
        return None
    vote_rows = read.rows(votes, cycle=cycle, ballot=ballot)
    secret = find_secret_election(read, cycle, ballot)
    box = list_vote_trackers(read, cycle, ballot) or []
    counted = _counted_votes(read, row, vote_rows)
    marked = [{**vote, "counted": counted.get(vote["unit"]) is vote} for vote in vote_rows]
    hands = (vote for vote in counted.values() if vote["kind"] == "hands")
    return BallotDetails(
        _build_ballot(read, row),
        sorted(counted.keys() | {vote.unit for vote in box}),
        [] if row["state"] == "open" else marked,
        [dict(count) for count in read.rows(counts, cycle=cycle, ballot=ballot)],
        None if secret is None else secret.fingerprint,
        box,
        count_voter_confirmed_votes(read, cycle, ballot),
        {vote["unit"]: vote["marks"] for vote in hands},
    )


def _counted_votes(read: ReadSnapshot, ballot: Row, vote_rows: Sequence[Row]) -> dict[str, Row]:
    """Return the answer that counts for each unit: its latest own vote, or else its hand or written opinion."""
    counted: dict[str, Row] = {}
    for vote in sorted(vote_rows, key=lambda x: (x["kind"] in _OWN_VOTES, x["position"])):
        if vote["kind"] == "written":
            rulebook = find_rulebook(read, ballot["cycle"], ballot["rulebook"])
            if vote["after_opening"] or (rulebook and not rulebook.rules.voting.written_opinions):
                continue
        counted[vote["unit"]] = vote
    return dict(sorted(counted.items()))


def list_nominations(read: ReadSnapshot, cycle: str) -> list[dict[str, Any]]:
    """Return a cycle's nominations: the nominee, the title or office, and the nominator."""
    return [dict(row) for row in read.rows(nominations, cycle=cycle)]


def _build_ballot(read: ReadSnapshot, row: Row) -> Ballot:
    cycle, ballot = row["cycle"], row["ballot"]
    fields: dict[str, Any] = {
        "tie": read_ties_by_ballot(read, cycle).get(ballot),
        "recorded": read_vote_records(read, cycle).get(ballot),
    }
    for name in Ballot.__slots__:
        if name in fields:
            continue
        value = row[name]
        if value is None and name in _LIST_FIELDS:
            value = []
        elif value is None and name in _MAPPING_FIELDS:
            value = {}
        fields[name] = value
    return Ballot(**fields)


def awaited_repeats(read: ReadSnapshot, cycle: str) -> list[Row]:
    """Return the annulled ballots whose questions have not been put again."""
    in_order = sorted(read.rows(ballots, cycle=cycle), key=lambda row: row["position"] or 0)
    latest = {row["about"]: row for row in in_order}
    return [row for row in latest.values() if row["annulled"]]


def ballot_summaries(read: ReadSnapshot, cycle: str) -> list[Row]:
    """Return the rows of a cycle's ballots. Unlike :func:`list_ballots`, this reads no votes or counts."""
    return read.rows(ballots, cycle=cycle)


def find_ballot_summary(read: ReadSnapshot, cycle: str, ballot: str | None) -> Row | None:
    """Return the row of one ballot, without its votes or counts."""
    return read.first(ballots, cycle=cycle, ballot=ballot)


def find_recorded_hands(read: ReadSnapshot, cycle: str, ballot: str) -> Row | None:
    """Return one of the votes of a ballot's recorded show of hands. They all have the same log position."""
    return read.first(votes, cycle=cycle, ballot=ballot, kind="hands")


def has_ballot_since(read: ReadSnapshot, cycle: str, position: int) -> bool:
    """Return whether a ballot was opened, or a secret one prepared, after the log entry at *position*."""
    beginnings = (
        *read.values(ballots, "position", cycle=cycle),
        *read.values(elections, "position", cycle=cycle),
    )
    return any(begun and begun > position for (begun,) in beginnings)
