"""
Independent verification of an election's trustees, voter roll, votes and encrypted tally from the log alone.

Nothing that a service reports about the election is trusted. Each function raises ``BallotFaultError``, with
the location in its path, at the first failed check, and :class:`NotYetError` for a stage that has not been
reached.
"""

from dataclasses import dataclass

from thidua.errors import RejectError, RetryError
from thidua.language import both, concat
from thidua.refusals.fact_phrases import Shape
from thidua.voting.archive import roll_text
from thidua.voting.ballots import Ballot, check_ballot, read_ballot
from thidua.voting.canonical import hex_hash, items, parse
from thidua.voting.checking import check_ballots, jobs_for
from thidua.voting.credentials import check_registration
from thidua.voting.election import Election, read_election
from thidua.voting.faults import BallotFaultError
from thidua.voting.group import BELENIOS_2048 as GROUP
from thidua.voting.rounds import (
    check_confirmed,
    check_published,
    check_shares,
    proof_in,
    published,
    trustees_of,
)
from thidua.voting.tally import EncryptedTally, add_up, last_of_each
from thidua.voting.trustees import Trustees, read_trustees
lazy from thidua.custody.election_state import ElectionEvents, Vote


class NotYetError(RetryError):
    """The election has not yet reached the required stage in the log that was read."""

    remedy = both(
        "Chưa có gì thay đổi; chạy lại sau, với bản kho lưu mới hơn.",
        "Nothing was done; run it again later.",
    )

    def __init__(self, vi: str, en: str) -> None:
        super().__init__(both(f"chưa đến lúc: {vi}", f"not yet: {en}"))


class VoidedError(RejectError):
    """The election was voided, so its votes stay encrypted."""

    remedy = both(
        "Phiếu giữ nguyên niêm; bỏ phiếu lại bằng khóa mới.",
        "The votes stay encrypted; hold the ballot again with new keys.",
    )

    def __init__(self, reason: str) -> None:
        super().__init__(concat(both("cuộc bỏ phiếu đã hủy", "the ballot is void"), ": ", reason))


@dataclass(frozen=True, slots=True)
class Counted:
    """A verified, closed election with each unit's counted vote and the encrypted tally."""

    election: Election
    trustees: Trustees
    ballots: dict[str, Ballot]
    tally: EncryptedTally


def check_keys(keys: ElectionEvents) -> Trustees:
    """
    Verify the messages that the key holders (trustees) published while generating an election's keys.

    The messages are checked individually and against each other. Return the record of the trustees' public
    keys.
    """
    for place in keys.places:
        if not all(
            place.owner in messages
            for messages in (keys.committed, keys.published, keys.sealed, keys.confirmed)
        ):
            raise NotYetError(f"người giữ khóa {place.owner}", f"trustee {place.owner} has no key")
    for place in keys.places:
        owner = place.owner
        check_published(GROUP, place, keys.committed[owner], keys.published[owner])
    for place in keys.places:
        owner = place.owner
        peers = [published(keys.published[peer], GROUP) for peer in place.peers]
        check_shares(GROUP, place, peers, keys.sealed[owner])
        check_confirmed(GROUP, place, peers, keys.confirmed[owner])
    trustees = trustees_of(GROUP, keys.places, keys.published, keys.sealed, keys.confirmed)
    return read_trustees(GROUP, trustees.text)


def check_fixed(told: ElectionEvents, keys: ElectionEvents) -> tuple[Election, Trustees]:
    """
    Verify that an election's final parameters match the ballot's draft and the public keys of its key holders.

    Return the election and its key holders (trustees). The questions, voter roll and decision rule are not
    checked: a person must review them before confirming the election.
    """
    fixed = told.fixed
    if fixed is None:
        raise NotYetError("chưa đủ phần khóa", "the keys are not complete")
    if told.places != keys.places:
        raise BallotFaultError("draft/trustees", Shape.TRUSTEES_OF_REUSED_KEYS, Shape.OTHERS)
    election, trustees = read_election(fixed.election), check_keys(keys)
    document = parse(fixed.election, "election")
    for name, expected, actual in (
        ("fingerprint", election.fingerprint, fixed.fingerprint),
        ("uuid", told.draft.uuid, election.uuid),
        ("trustees", hex_hash(trustees.text), fixed.trustees),
        ("x_ballot", f"{told.subject}/{told.draft.ballot}", document.get("x_ballot")),
        ("x_nominees", list(told.draft.nominees), document.get("x_nominees")),
        ("x_min_ballots", told.draft.min_ballots, document.get("x_min_ballots")),
        ("x_log", told.drafted, document.get("x_log")),
    ):
        if expected != actual:
            raise BallotFaultError(f"election/{name}", f"{expected}"[:80], Shape.ANOTHER_VALUE)
    if election.key != trustees.election_key(GROUP):
        raise BallotFaultError(
            "election/public_key", Shape.PRODUCT_OF_THE_TRUSTEES_KEYS, Shape.ANOTHER_KEY
        )
    for owner, fingerprint in told.drilled.items():
        if fingerprint != election.fingerprint:
            raise BallotFaultError(
                f"trustee {owner}", Shape.CONFIRMS(election.fingerprint), fingerprint
            )
    return election, trustees


def check_roll(told: ElectionEvents, election: Election) -> dict[str, int]:
    """
    Verify the voters' registered credentials and return them keyed by unit.

    Each credential is checked against its proof and against the event that started the voting. That event
    counts only if every trustee has confirmed the election with a drill.
    """
    opened = told.opened
    if opened is None:
        raise NotYetError("chưa mở bỏ phiếu", "the ballot is not open")
    if opened.fingerprint != election.fingerprint:
        raise BallotFaultError("opened/fingerprint", election.fingerprint, Shape.ANOTHER_VALUE)
    if len(told.drilled) != len(told.places):
        raise BallotFaultError("trustees", Shape.CONFIRMATION_BY_EACH, f"{len(told.drilled)}")
    members = _members(election)
    roll: dict[str, int] = {}
    for unit, registration in told.registered.items():
        if (
            unit not in members
        ):  # a unit that is not on the roll may register, but its credential is ignored
            continue
        path = f"credentials/{unit}"
        public = GROUP.element(registration.credential, path)
        check_registration(
            GROUP, election.uuid, unit, public, proof_in(GROUP, registration.proof, path)
        )
        roll[unit] = public
    if len(set(roll.values())) != len(roll) or len(roll) != opened.registered:
        raise BallotFaultError(
            "credentials", Shape.DIFFERENT_ONES(opened.registered), f"{len(roll)}"
        )
    if hex_hash(roll_text(list(roll.values()))) != opened.credentials:
        raise BallotFaultError("credentials", Shape.CREDENTIALS_OF_OPENING, Shape.OTHERS)
    return roll


def check_box(told: ElectionEvents, election: Election, roll: dict[str, int]) -> dict[str, Ballot]:
    """
    Verify every cast vote and return each unit's counted vote.

    Each vote must be unique, use its unit's credential and precede the closing of the ballot.
    """
    if told.late:
        raise BallotFaultError("box", Shape.NO_VOTE_AFTER_THE_CLOSING, f"{told.late}")
    jobs = jobs_for(len(told.votes))
    texts = [vote.text for vote in told.votes]
    checked = check_ballots(election.text, texts, jobs) if jobs > 1 else {}
    if len(set(texts)) != len(texts):
        raise BallotFaultError("box", Shape.DIFFERENT_VOTES, Shape.ONE_OF_THEM_TWICE)
    only_first = parse(election.text, "election").get("x_revote") == "first"
    votes: dict[str, int] = {}
    unit_ballots: list[tuple[str, Ballot]] = []
    for number, vote in enumerate(told.votes, 1):
        path = f"vote {number} ({vote.tracker})"
        ballot = checked.get(vote.text) or _read_verified_ballot(election, vote, path)
        votes[vote.unit] = votes.get(vote.unit, 0) + 1
        for name, expected, actual in (
            ("tracker", ballot.tracker, vote.tracker),
            ("credential", roll.get(vote.unit), ballot.credential),
            ("sequence", votes[vote.unit], vote.sequence),
            ("repeat", True, not only_first or vote.sequence == 1),
        ):
            if expected != actual:
                raise BallotFaultError(
                    f"{path}/{name}", Shape.UNITS_OWN_NEXT_VOTE, Shape.ANOTHER_VALUE
                )
        unit_ballots.append((vote.unit, ballot))
    return dict(unit_ballots)


def recount(told: ElectionEvents, keys: ElectionEvents) -> Counted:
    """
    Recompute the encrypted tally from the cast votes and check that it equals the published tally.

    Raise :class:`NotYetError` if the ballot is not closed and :class:`VoidedError` if it is void. Raise
    BallotFaultError if a check fails or there are fewer votes than the election requires for its quorum or
    to keep each vote secret.
    """
    election, trustees = check_fixed(told, keys)
    election = election.prepared()
    roll = check_roll(told, election)
    if told.void is not None:
        raise VoidedError(told.void)
    if not told.closed or told.tally is None:
        raise NotYetError("chưa đóng hòm phiếu", "the box is not closed")
    voted = len({vote.unit for vote in told.votes})
    if voted < told.draft.min_ballots:
        raise BallotFaultError("box", Shape.AT_LEAST_VOTES(told.draft.min_ballots), f"{voted}")
    # Each vote that a server leaves out makes the others easier to guess, so the judge's quorum holds here too.
    quorum = election.rule.quorum.needed(len(_members(election)))
    if voted < quorum:
        raise BallotFaultError("box/quorum", Shape.AT_LEAST_VOTES(quorum), f"{voted}")
    ballots = check_box(told, election, roll)
    tally = add_up(election, last_of_each(list(ballots.values())))
    if (tally.text, tally.counted) != (told.tally.tally, told.tally.counted):
        raise BallotFaultError("tally", Shape.SUM_OF_THE_BOX, Shape.ANOTHER_SUM)
    return Counted(election, trustees, ballots, tally)


def _members(election: Election) -> list[str]:
    return items(parse(election.text, "election").get("x_roll"), "election/x_roll")


def _read_verified_ballot(election: Election, vote: Vote, path: str) -> Ballot:
    ballot = read_ballot(election, vote.text, path)
    check_ballot(election, ballot, path)
    return ballot
