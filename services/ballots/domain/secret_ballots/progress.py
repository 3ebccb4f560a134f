"""The stage of each unfinished secret ballot, whom it waits for, and which keys a new one may use."""

from collections.abc import Container, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Literal

from services.ballots.domain.secret_ballots.drafting import units_at_hand, voting_round_number
from services.ballots.domain.secret_ballots.secret_count import decryption_deadline
from services.ballots.domain.voting.opening import voter_roll
lazy from services.ballots.domain.event_context import EventContext
lazy from services.ballots.domain.secret_ballots.elections import Election
lazy from services.ballots.domain.voting.agenda import AgendaItem
lazy from services.ballots.domain.voting.ballot import Ballot
lazy from thidua.contracts.secret_ballots import ElectionDrafted

Stage = Literal["keys", "confirming", "registering", "opening", "voting", "decrypting", "unused"]
"""A draft is ``unused`` if it can no longer be opened. Its shares cannot be destroyed until it is voided."""
Duty = Literal["keys", "confirming", "registering", "voting", "decrypting", "unused", "destroying"]


@dataclass(frozen=True, kw_only=True)
class SecretProgress:
    """A secret ballot without a result. Trustees and voters are given by their offices' codes."""

    election: Election
    ballot: Ballot | None
    leaders: tuple[str, ...]
    """The units that may open or void it, starting with the one that is expected to."""
    roll: frozenset[str]
    present: frozenset[str]
    quorum: int
    closes_early: bool
    is_unused: bool
    round: int

    @property
    def draft(self) -> ElectionDrafted:
        return self.election.draft

    @property
    def stage(self) -> Stage:
        if self.ballot is None:
            return self._stage_before_opening()
        if self.ballot.state == "open":
            return "voting"
        return "decrypting"

    def _stage_before_opening(self) -> Stage:
        if self.is_unused:
            return "unused"
        if self.election.fixed is None:
            return "keys"
        if self._trustees_not_in(self.election.drilled):
            return "confirming"
        if self.unregistered & self.present or len(self.registered) < self.votes_needed:
            return "registering"
        return "opening"

    @property
    def registered(self) -> frozenset[str]:
        return self.roll.intersection(self.election.credentials)

    @property
    def unregistered(self) -> frozenset[str]:
        return self.roll - self.registered

    @property
    def votes_needed(self) -> int:
        """The number of votes without which the ballot is void."""
        return max(self.quorum, self.draft.min_ballots)

    @property
    def can_open(self) -> bool:
        is_confirmed = self.stage in {"registering", "opening"}
        return is_confirmed and len(self.registered) >= self.votes_needed

    @property
    def ends(self) -> datetime | None:
        """The deadline for voting, and then that for decrypting."""
        if self.ballot is None:
            return None
        return decryption_deadline(self.ballot, self.election) or self.ballot.closes

    @property
    def trustees(self) -> list[str]:
        return self._trustees_not_in(())

    def share_certificates(self, office: str) -> list[str]:
        """Return the hashes that identify an office's shares, once it has taken them all."""
        keys = self.election.keys
        owners = [seat.owner for seat in keys.seats if seat.source.rpartition("/")[2] == office]
        if not all(owner in keys.committed for owner in owners):
            return []
        return [keys.committed[owner].certificate for owner in owners]

    @property
    def awaited_trustees(self) -> list[str]:
        election = self.election
        keys = election.keys
        match self.stage:
            case "keys":
                rounds = (keys.committed, keys.published, keys.sealed, keys.confirmed)
                return next(filter(None, map(self._trustees_not_in, rounds)), [])
            case "confirming" | "decrypting":
                return trustees_awaited_for_key(election, self.ballot)
            case _:
                return []

    @property
    def missing_decryptions(self) -> list[tuple[int, list[str]]]:
        """For each group below its threshold, the number of shares that it lacks and the trustees who have one."""
        return _missing_decryptions(self.election)

    @property
    def awaited_voters(self) -> frozenset[str]:
        """The units that have yet to register, or once the ballot is open, to vote."""
        if self.stage in {"confirming", "registering"}:
            return self.unregistered & self.present
        if self.stage == "voting":
            return self.registered.difference(self.election.votes)
        return frozenset()

    def duties(self, office: str) -> Iterator[Duty]:
        """Yield what *office* has to do now."""
        stage = self.stage
        # A trustee who has sent this round's message is needed again in the next.
        if stage == "keys" and office in self._trustees_not_in(self.election.keys.confirmed):
            yield "keys"
        if stage == "confirming" and office in self.awaited_trustees:
            yield "confirming"
        if stage in {"confirming", "registering", "opening"} and office in self.unregistered:
            yield "registering"
        if stage == "voting" and office in self.awaited_voters:
            yield "voting"
        if stage == "decrypting" and office in self.awaited_trustees:
            yield "decrypting"
        if stage == "unused" and office in self.leaders[:1]:
            yield "unused"

    def _trustees_not_in(self, owners: Container[int]) -> list[str]:
        return _trustees_not_in(self.election, owners)


def trustees_awaited_for_key(election: Election, ballot: Ballot | None) -> list[str]:
    """Return the offices that have yet to confirm a finished key or, once the *ballot* has closed, to use it."""
    if election.is_voided or election.result:
        return []
    if ballot is None:
        return _trustees_not_in(election, election.drilled)
    if ballot.state == "open" or ballot.mode != "secret":
        return []
    offices = (office for _, group in _missing_decryptions(election) for office in group)
    return [*dict.fromkeys(offices)]


def _missing_decryptions(election: Election) -> list[tuple[int, list[str]]]:
    seats = election.keys.seats
    decrypted = election.decrypted.keys()
    thresholds = {frozenset(seat.peers): seat.threshold for seat in seats}
    missing = []
    for peers, threshold in thresholds.items():
        count = threshold - len(decrypted & peers)
        others = {seat.owner for seat in seats} - peers
        if count > 0:
            missing.append((count, _trustees_not_in(election, others.union(decrypted))))
    return missing


def _trustees_not_in(election: Election, owners: Container[int]) -> list[str]:
    sources = (seat.source for seat in election.keys.seats if seat.owner not in owners)
    return [source.rpartition("/")[2] for source in dict.fromkeys(sources)]


def unfinished_ballots(
    context: EventContext, agenda: Sequence[AgendaItem], officers: tuple[str, ...]
) -> Iterator[SecretProgress]:
    """Yield the secret ballots that are neither counted nor void, in the order of their drafts."""
    cycle = context.cycle
    rulebook = cycle.frame.rulebook
    if rulebook is None or cycle.frame.closed:
        return
    for name, election in cycle.elections.items():
        ballot = cycle.ballots.get(name)
        if election.is_voided or election.result or (ballot and ballot.mode != "secret"):
            continue
        draft = election.draft
        leaders = officers
        conference = cycle.conferences.get(draft.conference or "")
        if conference and conference.presiding:
            leaders = (conference.presiding,)
        rules = rulebook.voting
        roll = voter_roll(context, cycle)
        if ballot:
            rules = ballot.rules
            roll = ballot.roll
        is_over = conference is not None and conference.state == "closed"
        yield SecretProgress(
            election=election,
            ballot=ballot,
            leaders=leaders,
            roll=roll,
            present=frozenset(units_at_hand(context, draft.conference)),
            quorum=rules.quorum.needed(len(roll)),
            closes_early=any(
                question.about == draft.about and question.repeat == "first"
                for question in rules.questions
            ),
            is_unused=is_over or any(_has_moved_on(item, draft) for item in agenda),
            round=voting_round_number(draft, cycle),
        )


def _has_moved_on(item: AgendaItem, draft: ElectionDrafted) -> bool:
    """Return whether *item* is the draft's question, and its round was decided in another way."""
    if item.question.about != draft.about or item.for_year not in {None, draft.for_year}:
        return False
    return item.next_vote is None or item.next_vote.previous != draft.previous


def reusable_keys(context: EventContext, conference: str | None) -> ElectionDrafted | None:
    """
    Return the latest draft whose keys to offer for a new ballot at *conference*.

    Every unit with a share must attend. A void ballot rules its keys out, because the log does not say whether
    a lost share was the cause. The trustees still have to prove their shares before the new ballot opens.
    """
    elections = [*context.cycle.elections.values()]
    doubtful = {election.keys.uuid for election in elections if election.is_voided}
    at_hand = {f"/units/{unit}" for unit in units_at_hand(context, conference)}
    at_hand.add(f"/authorities/{context.registry.authority}")
    for election in reversed(elections):
        keys = election.keys
        if election.draft.keys_of or keys.uuid in doubtful or keys.destroyed:
            continue
        if keys.is_complete and all(seat.source in at_hand for seat in keys.seats):
            return election.draft
    return None


def absent_from_last_decryption(context: EventContext, kept: ElectionDrafted) -> list[str]:
    """Return the offices that gave no share to the latest result under the keys of *kept*."""
    elections = context.cycle.elections
    keys = elections[kept.ballot].keys
    for election in reversed([*elections.values()]):
        if election.result and election.keys.uuid == keys.uuid:
            took_part = {seat.source for seat in keys.seats if seat.owner in election.decrypted}
            sources = dict.fromkeys(seat.source for seat in keys.seats)
            return [source.rpartition("/")[2] for source in sources if source not in took_part]
    return []
