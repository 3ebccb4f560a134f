"""Voting credentials, which the voter's own client generates (Belenios specification 2.0, section 4.8)."""

from dataclasses import dataclass, field
from hashlib import pbkdf2_hmac
from typing import Final

from thidua.refusals.fact_phrases import Shape
from thidua.voting.canonical import written
from thidua.voting.faults import BallotFaultError
from thidua.voting.proofs import Proof, knowledge_holds, prove_knowledge
lazy from thidua.voting.group import Group, RandomSource

BASE58: Final = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"
_DIGITS: Final = 14
_CHECKSUM_MODULUS: Final = 53
_DIGITS_PER_GROUP: Final = 3
_PBKDF2_ITERATIONS: Final = 1000


@dataclass(frozen=True, slots=True)
class Credential:
    """A voter's key pair: a secret exponent, which is never printed, and the public element listed on the voter roll."""

    secret: int = field(repr=False)
    public: int


def draw_base58(length: int, chance: RandomSource) -> str:
    """Return a random Base58 string of the given length, such as an election id or a key holder's secret seed."""
    return "".join(BASE58[chance(len(BASE58))] for _ in range(length))


def draw_credential(chance: RandomSource) -> str:
    """Generate a secret credential in the printable form ``XXX-XXX-XXX-XXX-XXX``, with 82 random bits and a check digit."""
    digits = draw_base58(_DIGITS, chance)
    return _insert_dashes(digits + _check_digit(digits))


def open_credential(group: Group, uuid: str, text: str) -> Credential:
    """
    Derive the key pair for the election *uuid* from the secret credential *text*.

    Raise BallotFaultError for a mistyped credential; the message reveals no part of it.
    """
    bare = text.replace("-", "")
    is_valid = (
        len(bare) == _DIGITS + 1
        and all(letter in BASE58 for letter in bare)
        and bare[-1] == _check_digit(bare[:-1])
        and text == _insert_dashes(bare)
    )
    if not is_valid:
        raise BallotFaultError("credential", Shape.CREDENTIAL_WITH_CHECK_DIGIT, Shape.ANOTHER_TEXT)
    raw = pbkdf2_hmac("sha256", text.encode(), uuid.encode(), _PBKDF2_ITERATIONS, 32)
    secret = int.from_bytes(raw, "big") % group.q
    return Credential(secret, group.secret_power(group.g, secret))


def prove_registration(
    group: Group, uuid: str, member: str, credential: Credential, chance: RandomSource
) -> Proof:
    """
    Prove that the voter *member* knows the secret of the *credential* that it registers.

    This prevents a voter from registering a copy of another voter's public credential.
    """
    prefix = _registration_prefix(uuid, member, credential.public)
    return prove_knowledge(group, prefix, [group.g], credential.secret, chance)


def check_registration(group: Group, uuid: str, member: str, public: int, proof: Proof) -> None:
    """
    Verify the proof that a voter knows the secret of the public credential that it registers for an election.

    Raise BallotFaultError if the proof is invalid. The credential, the argument *public*, must already have
    been validated by `Group.element`.
    """
    prefix = _registration_prefix(uuid, member, public)
    if public == 1 or not knowledge_holds(group, prefix, [(group.g, public)], proof):
        raise BallotFaultError("credential/proof", Shape.PROOF_BY_THIS_MEMBER, Shape.ANOTHER_VALUE)


def _registration_prefix(uuid: str, member: str, public: int) -> str:
    return f"register|{uuid}|{written(member)}|{public}|"


def _insert_dashes(bare: str) -> str:
    return "-".join(
        bare[at : at + _DIGITS_PER_GROUP] for at in range(0, len(bare), _DIGITS_PER_GROUP)
    )


def _check_digit(digits: str) -> str:
    number = 0
    for digit in digits:
        number = number * len(BASE58) + BASE58.index(digit)
    return BASE58[_CHECKSUM_MODULUS - number % _CHECKSUM_MODULUS]
