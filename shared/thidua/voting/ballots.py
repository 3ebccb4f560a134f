"""An encrypted vote (a Belenios ballot), signed with the voter's credential (Belenios specification 4.13 to 4.15)."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from thidua.refusals.fact_phrases import Shape
from thidua.voting.answers import Answer, check_answer, make_answer, read_answer
from thidua.voting.canonical import (
    items,
    members,
    parse,
    require_canonical,
    short_hash,
    shown,
    string,
    written,
)
from thidua.voting.faults import BallotFaultError
from thidua.voting.proofs import Proof, knowledge_holds, prove_knowledge, read_proof
lazy from thidua.voting.credentials import Credential
lazy from thidua.voting.election import Election
lazy from thidua.voting.group import RandomSource
lazy from thidua.voting.questions import Choice, Question

MOST_BYTES: Final = 45_000
"""The maximum size of an encrypted vote's text, so that it fits in one log entry with its envelope."""
_MAX_ELEMENT_DIGITS: Final = 617
_MAX_SCALAR_DIGITS: Final = 77
_OVERHEAD_BYTES: Final = 420
"""The bytes that field names, hashes and punctuation add to an encrypted vote, beyond its answers and credential."""


@dataclass(frozen=True, slots=True)
class Ballot:
    """A parsed encrypted vote; *text* is its canonical serialisation."""

    text: str
    credential: int
    answers: tuple[Answer, ...]
    digest: str
    signature: Proof

    @property
    def tracker(self) -> str:
        """The hash of the encrypted vote, which the voter keeps to find it among the cast votes."""
        return short_hash(self.text)


def make_ballot(
    election: Election, credential: Credential, choices: Sequence[Choice], chance: RandomSource
) -> Ballot:
    """
    Encrypt one choice per question, add the validity proofs and sign the vote.

    Raise BallotFaultError, without revealing the choice, if a question does not allow it.
    """
    answers = make_answers(election, credential.public, choices, chance)
    return sign_ballot(election, credential, answers, chance)


def make_answers(
    election: Election, credential: int, choices: Sequence[Choice], chance: RandomSource
) -> tuple[Answer, ...]:
    """
    Encrypt a vote's answers and add validity proofs that are bound to the voter's public *credential*.

    The same values from the random number function *chance* always give the same result.
    """
    if len(choices) != len(election.questions):
        raise BallotFaultError("choices", f"{len(election.questions)} choices", f"{len(choices)}")
    bound = f"{election.fingerprint}|{credential}"
    return tuple(
        make_answer(election.group, election.key, question, bound, tuple(choice), chance)
        for question, choice in zip(election.questions, choices, strict=True)
    )


def sign_ballot(
    election: Election, credential: Credential, answers: tuple[Answer, ...], chance: RandomSource
) -> Ballot:
    """
    Sign *answers* with the voter's credential and return the complete encrypted vote.

    *chance* is the random number function. Never reveal its output, even for a discarded vote: that would
    expose the secret credential.
    """
    group = election.group
    unsigned = _unsigned_json(election, credential.public, answers)
    digest = short_hash(written(unsigned))
    signature = prove_knowledge(group, f"sig|{digest}|", [group.g], credential.secret, chance)
    text = written(_signed_json(unsigned, digest, signature))
    return Ballot(text, credential.public, answers, digest, signature)


def read_ballot(election: Election, text: str, path: str = "ballot") -> Ballot:
    """
    Parse an encrypted vote and check its structure and group elements; `check_ballot` verifies the proofs.

    Raise BallotFaultError if the vote is for another election, malformed, too long or not canonical.
    """
    if len(text.encode(errors="replace")) > MOST_BYTES:
        raise BallotFaultError(path, Shape.AT_MOST_BYTES(MOST_BYTES), Shape.MORE)
    names = ("election_uuid", "election_hash", "credential", "answers", "signature")
    fields = members(parse(text, path), path, *names)
    for name, expected in (
        ("election_uuid", election.uuid),
        ("election_hash", election.fingerprint),
    ):
        if (actual := string(fields[name], f"{path}/{name}")) != expected:
            raise BallotFaultError(f"{path}/{name}", expected, shown(actual))
    signature = members(fields["signature"], f"{path}/signature", "hash", "proof")
    raw_answers = items(fields["answers"], f"{path}/answers", len(election.questions))
    group = election.group
    ballot = Ballot(
        text=text,
        credential=group.element(fields["credential"], f"{path}/credential"),
        answers=tuple(
            read_answer(group, question, raw_answer, f"{path}/answers/{index}")
            for index, (question, raw_answer) in enumerate(
                zip(election.questions, raw_answers, strict=True)
            )
        ),
        digest=string(signature["hash"], f"{path}/signature/hash"),
        signature=read_proof(group, signature["proof"], f"{path}/signature/proof"),
    )
    unsigned = _unsigned_json(election, ballot.credential, ballot.answers)
    require_canonical(text, _signed_json(unsigned, ballot.digest, ballot.signature), path)
    return ballot


def check_ballot(election: Election, ballot: Ballot, path: str = "ballot") -> None:
    """
    Raise BallotFaultError unless the signature and all proofs of *ballot* are valid.

    The caller must check that the credential is on the voter roll and that the vote is not a duplicate.
    """
    group = election.group
    digest = short_hash(written(_unsigned_json(election, ballot.credential, ballot.answers)))
    if ballot.digest != digest:
        raise BallotFaultError(f"{path}/signature/hash", digest, shown(ballot.digest))
    powers = [(group.g, ballot.credential)]
    if not knowledge_holds(group, f"sig|{digest}|", powers, ballot.signature):
        raise BallotFaultError(
            f"{path}/signature/proof", Shape.SIGNATURE_WITH_THE_CREDENTIAL, Shape.ANOTHER_VALUE
        )
    bound = f"{election.fingerprint}|{ballot.credential}"
    for index, (question, answer) in enumerate(
        zip(election.questions, ballot.answers, strict=True)
    ):
        check_answer(group, election.key, question, bound, answer, f"{path}/answers/{index}")


def largest_ballot(questions: Sequence[Question]) -> int:
    """Return the maximum size in bytes of an encrypted vote on *questions*, which must not exceed ``MOST_BYTES``."""
    proof = len('{"challenge":"","response":""},') + 2 * _MAX_SCALAR_DIGITS
    choice = len('{"alpha":"","beta":""},') + 2 * _MAX_ELEMENT_DIGITS + 2 * proof + len("[],")
    size = _OVERHEAD_BYTES + _MAX_ELEMENT_DIGITS + 2 * _MAX_SCALAR_DIGITS
    for question in questions:
        sums = question.most - question.least + 1 + (3 if question.blank else 0)
        size += question.width * choice + sums * proof + 100
    return size


def _unsigned_json(
    election: Election, credential: int, answers: Sequence[Answer]
) -> dict[str, object]:
    return {
        "election_uuid": election.uuid,
        "election_hash": election.fingerprint,
        "credential": str(credential),
        "answers": [answer.document() for answer in answers],
    }


def _signed_json(unsigned: dict[str, object], digest: str, signature: Proof) -> dict[str, object]:
    return {**unsigned, "signature": {"hash": digest, "proof": signature.document()}}
