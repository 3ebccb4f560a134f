"""An encrypted answer to one question, with proofs that it obeys the question's limits (Belenios specification 4.11, 4.12)."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from thidua.refusals.fact_phrases import Shape
from thidua.voting.canonical import items, members
from thidua.voting.faults import BallotFaultError
from thidua.voting.proofs import (
    Ciphertext,
    Opening,
    Proof,
    added,
    encrypt,
    one_of_holds,
    prove_one_of,
    read_proofs,
)
lazy from thidua.voting.group import Group, RandomSource
lazy from thidua.voting.questions import Choice, Question


@dataclass(frozen=True, slots=True)
class Answer:
    """
    An encrypted answer to one question of a ballot.

    It has a ciphertext for each choice, a proof that each choice is 0 or 1, and a proof that their sum is
    allowed. If the question permits a blank answer, there is also a proof for that.
    """

    choices: tuple[Ciphertext, ...]
    individual: tuple[tuple[Proof, ...], ...]
    overall: tuple[Proof, ...]
    blank: tuple[Proof, ...] | None

    def document(self) -> dict[str, object]:
        """Return the answer's JSON object as it appears in a ballot."""
        document: dict[str, object] = {
            "choices": [choice.document() for choice in self.choices],
            "individual_proofs": [_proofs_to_json(proofs) for proofs in self.individual],
            "overall_proof": _proofs_to_json(self.overall),
        }
        if self.blank is not None:
            document["blank_proof"] = _proofs_to_json(self.blank)
        return document


@dataclass(frozen=True, slots=True)
class Statements:
    """
    The statements that the zero-knowledge proofs of an encrypted answer establish.

    It also builds the text prefixes that the prover and the verifier must both hash for each proof.
    """

    group: Group
    key: int
    question: Question
    bound: str
    """The election fingerprint and public credential, which prevent reusing a proof in another ballot."""
    choices: tuple[Ciphertext, ...]

    def individual_prefix(self, at: int) -> str:
        """
        Return the text that is hashed first in the proof that one encrypted choice is 0 or 1.

        The argument *at* is the index of that choice.
        """
        return f"prove|{self.bound}|{self.choices[at]}|"

    @property
    def overall_prefix(self) -> str:
        """The hash prefix of the proof that the sum of the choices is within the allowed range."""
        if self.question.blank:
            return f"bproof1|{self._binding_and_choices}|"
        return f"prove|{self._binding_and_choices}|{added(self.group, self.choices)}|"

    @property
    def blank_prefix(self) -> str:
        """The hash prefix of the proof that a blank answer has no other choice selected."""
        return f"bproof0|{self._binding_and_choices}|"

    @property
    def _binding_and_choices(self) -> str:
        return f"{self.bound}|{','.join(map(str, self.choices))}"

    def sums(self) -> range:
        """Return the allowed numbers of selected choices for the question, as a range."""
        return range(self.question.least, self.question.most + 1)


def make_answer(
    group: Group, key: int, question: Question, bound: str, choice: Choice, chance: RandomSource
) -> Answer:
    """
    Encrypt *choice* with the public *key* and prove that it is a valid answer.

    Raise BallotFaultError, without revealing the choice, if the question does not allow it.
    """
    if not question.allows(choice):
        raise BallotFaultError("choice", Shape.WHAT_THE_QUESTION_ALLOWS, Shape.ANOTHER_CHOICE)
    openings = [Opening(number, chance(group.q)) for number in choice]
    ciphertexts = tuple(encrypt(group, key, opening) for opening in openings)
    statements = Statements(group, key, question, bound, ciphertexts)

    def prove_statement(prefix: str, branches: Sequence[tuple[Opening, int]]) -> tuple[Proof, ...]:
        return prove_one_of(group, key, prefix, branches, chance)

    individual = tuple(
        prove_statement(statements.individual_prefix(index), [(opening, 0), (opening, 1)])
        for index, opening in enumerate(openings)
    )
    counted = openings[1:] if question.blank else openings
    total = Opening(
        sum(each.number for each in counted), sum(each.randomness for each in counted) % group.q
    )
    overall = [(total, number) for number in statements.sums()]
    if not question.blank:
        return Answer(
            ciphertexts, individual, prove_statement(statements.overall_prefix, overall), None
        )
    return Answer(
        ciphertexts,
        individual,
        prove_statement(statements.overall_prefix, [(openings[0], 1), *overall]),
        prove_statement(statements.blank_prefix, [(openings[0], 0), (total, 0)]),
    )


def read_answer(group: Group, question: Question, value: Any, path: str) -> Answer:
    """Parse *value* as an encrypted answer to *question*, or raise BallotFaultError."""
    names = ["choices", "individual_proofs", "overall_proof"]
    fields = members(value, path, *names, *(["blank_proof"] if question.blank else []))
    width = question.width
    choices = tuple(
        read_ciphertext(group, item, f"{path}/choices/{index}")
        for index, item in enumerate(items(fields["choices"], f"{path}/choices", width))
    )
    proofs_path = f"{path}/individual_proofs"
    individual = tuple(
        read_proofs(group, item, f"{proofs_path}/{index}", 2)
        for index, item in enumerate(items(fields["individual_proofs"], proofs_path, width))
    )
    branches = question.most - question.least + 1 + question.blank
    overall = read_proofs(group, fields["overall_proof"], f"{path}/overall_proof", branches)
    if not question.blank:
        return Answer(choices, individual, overall, None)
    blank = read_proofs(group, fields["blank_proof"], f"{path}/blank_proof", 2)
    return Answer(choices, individual, overall, blank)


def read_ciphertext(group: Group, value: Any, path: str) -> Ciphertext:
    """Parse *value* as a ciphertext of two group elements, or raise BallotFaultError."""
    fields = members(value, path, "alpha", "beta")
    return Ciphertext(
        group.element(fields["alpha"], f"{path}/alpha"),
        group.element(fields["beta"], f"{path}/beta"),
    )


def check_answer(
    group: Group, key: int, question: Question, bound: str, answer: Answer, path: str
) -> None:
    """Verify all proofs of *answer*, and raise BallotFaultError naming the first invalid one."""
    statements = Statements(group, key, question, bound, answer.choices)

    def verify_proof(
        prefix: str, branches: Sequence[tuple[Ciphertext, int]], proofs: Sequence[Proof], name: str
    ) -> None:
        if not one_of_holds(group, key, prefix, branches, proofs):
            raise BallotFaultError(
                f"{path}/{name}", Shape.PROOF_THAT_HOLDS, Shape.ONE_THAT_DOES_NOT
            )

    for index, (cipher, proofs) in enumerate(zip(answer.choices, answer.individual, strict=True)):
        branches = [(cipher, 0), (cipher, 1)]
        verify_proof(
            statements.individual_prefix(index), branches, proofs, f"individual_proofs/{index}"
        )
    counted = answer.choices[1:] if question.blank else answer.choices
    total = added(group, counted)
    overall = [(total, number) for number in statements.sums()]
    if question.blank:
        blank = answer.choices[0]
        overall = [(blank, 1), *overall]
        blank_branches = [(blank, 0), (total, 0)]
        verify_proof(statements.blank_prefix, blank_branches, answer.blank or (), "blank_proof")
    verify_proof(statements.overall_prefix, overall, answer.overall, "overall_proof")


def _proofs_to_json(proofs: Sequence[Proof]) -> list[dict[str, str]]:
    return [proof.document() for proof in proofs]
