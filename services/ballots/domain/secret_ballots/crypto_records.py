"""Cached parsing and verification of a secret ballot's cryptographic records, and conversion of errors to refusals."""

from functools import lru_cache

from services.ballots.domain.secret_ballots.elections import KeyGenerationState
from thidua.deciding import Refused
from thidua.refusals import Code
from thidua.voting import election as text
from thidua.voting.ballots import check_ballot, read_ballot
from thidua.voting.faults import BallotFaultError
from thidua.voting.group import BELENIOS_2048, Group
from thidua.voting.rounds import trustees_of
from thidua.voting.trustees import Trustees, read_trustees

GROUP: Group = BELENIOS_2048


@lru_cache(maxsize=32)
def parse_election(election: str) -> text.Election:
    """Parse the definition of an encrypted election, as stored in the log, and prepare it for verifying many votes."""
    return text.read_election(election).prepared()


@lru_cache(maxsize=256)
def verified_vote_credential(election: str, vote: str) -> str:
    """
    Verify every proof in an encrypted *vote* and return its credential, or raise BallotFaultError.

    This is the most expensive check (80 ms for the longest list of nominees). The result is cached, because a
    vote is validated again if the log grows before the vote is appended.
    """
    parsed_election = parse_election(election)
    ballot = read_ballot(parsed_election, vote)
    check_ballot(parsed_election, ballot)
    return str(ballot.credential)


def verified_trustees(keys: KeyGenerationState) -> Trustees:
    """
    Return the trustees of a completed key generation, verifying every signature and proof again.

    Raise BallotFaultError if one is invalid.
    """
    trustees = trustees_of(GROUP, keys.seats, keys.published, keys.sealed, keys.confirmed)
    return _parse_trustees(trustees.text)


@lru_cache(maxsize=32)
def _parse_trustees(trustees: str) -> Trustees:
    return read_trustees(GROUP, trustees)


def invalid_ballot_refusal(error: BallotFaultError) -> Refused:
    """
    Convert the error from verifying a secret ballot's record into a refusal.

    The refusal names the invalid field and its expected value. It never contains a voter's choice.
    """
    facts = {"path": error.path, "expected": error.expected, "given": error.given}
    return Refused(Code.BALLOT_INVALID, facts)
