"""Cast-or-challenge verification: a prepared vote is either cast, or audited on another device and discarded."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from typing import Final

from thidua.refusals.fact_phrases import Shape
from thidua.voting.ballots import (
    Ballot,
    check_ballot,
    make_answers,
    read_ballot,
    sign_ballot,
)
from thidua.voting.faults import BallotFaultError
lazy from thidua.voting.credentials import Credential
lazy from thidua.voting.election import Election
lazy from thidua.voting.group import RandomSource
lazy from thidua.voting.questions import Choice

SEED_BYTES: Final = 32
_EXTRA_RANDOM_BYTES: Final = 16
"""The number of extra random bytes that keeps the bias of a modular reduction below 2^-128."""


@dataclass(frozen=True, slots=True)
class Prepared:
    """
    An encrypted vote that the voter has yet to cast or challenge, with the random seed of its encryption.

    Anybody who learns *seed* can read the vote, so a vote whose seed was revealed must never be cast.
    """

    ballot: Ballot
    seed: bytes = field(repr=False)


def prepare_ballot(
    election: Election, credential: Credential, choices: Sequence[Choice], chance: RandomSource
) -> Prepared:
    """
    Encrypt a vote in such a way that the voter can later have it audited (challenged) instead of casting it.

    A fresh seed, which an audit reveals, supplies the randomness for the answers. The signature uses separate
    randomness.
    """
    seed = bytes(chance(256) for _ in range(SEED_BYTES))
    answers = make_answers(election, credential.public, choices, seeded(seed))
    return Prepared(sign_ballot(election, credential, answers, chance), seed)


def check_challenge(election: Election, text: str, choices: Sequence[Choice], seed: bytes) -> None:
    """
    Raise BallotFaultError unless the vote *text* is the encryption of exactly *choices* with *seed*.

    Run this on a different device from the one that prepared the vote. The voter's credential is not needed.
    """
    if len(seed) != SEED_BYTES:
        raise BallotFaultError("seed", Shape.BYTES(SEED_BYTES), f"{len(seed)}")
    ballot = read_ballot(election, text)
    check_ballot(election, ballot)
    if make_answers(election, ballot.credential, choices, seeded(seed)) != ballot.answers:
        raise BallotFaultError("ballot/answers", Shape.CHOICES_THAT_WERE_SHOWN, Shape.OTHER_CHOICES)


def seeded(seed: bytes) -> RandomSource:
    """Return a deterministic random number function based on SHA-256 of *seed* and a counter."""
    counter = 0

    def random_below(bound: int) -> int:
        nonlocal counter
        raw = b""
        while len(raw) < (bound.bit_length() + 7) // 8 + _EXTRA_RANDOM_BYTES:
            raw += sha256(seed + counter.to_bytes(8, "big")).digest()
            counter += 1
        return int.from_bytes(raw, "big") % bound

    return random_below
