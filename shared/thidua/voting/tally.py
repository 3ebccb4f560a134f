"""Homomorphic tallying of encrypted votes and threshold decryption of the result (Belenios specification 4.16 to 4.19)."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, TypeAlias

from thidua.refusals.fact_phrases import Shape
from thidua.voting.canonical import (
    hex_hash,
    integer,
    items,
    members,
    parse,
    require_canonical,
    written,
)
from thidua.voting.faults import BallotFaultError
from thidua.voting.proofs import (
    Ciphertext,
    Proof,
    added,
    knowledge_holds,
    prove_knowledge,
    read_proof,
)
from thidua.voting.trustees import Single, Trustees
lazy from thidua.voting.ballots import Ballot
lazy from thidua.voting.election import Election
lazy from thidua.voting.group import Group, RandomSource

Result: TypeAlias = tuple[tuple[int, ...], ...]
"""The decrypted totals for each question, with the number of blank votes first if the question allows them."""


@dataclass(frozen=True, slots=True)
class EncryptedTally:
    """
    The encrypted sum of the votes for each question and choice; individual votes are never decrypted.

    The field ``counted`` is the number of votes in the sum.
    """

    rows: tuple[tuple[Ciphertext, ...], ...]
    counted: int

    @property
    def text(self) -> str:
        """The encrypted tally as the canonical JSON stored in the archive."""
        return written([[cipher.document() for cipher in row] for row in self.rows])

    @property
    def sized_text(self) -> str:
        """The archive record that holds the tally's hash and its number of votes."""
        sizes = {"num_tallied": self.counted, "total_weight": self.counted}
        return written({**sizes, "encrypted_tally": hex_hash(self.text)})


@dataclass(frozen=True, slots=True)
class PartialDecryption:
    """One key holder's contribution to decrypting a tally, with proofs that it was computed with that holder's key."""

    factors: tuple[tuple[int, ...], ...]
    proofs: tuple[tuple[Proof, ...], ...]

    @property
    def text(self) -> str:
        """The partial decryption as the canonical JSON stored in the archive."""
        return written(
            {
                "decryption_factors": [[str(each) for each in row] for row in self.factors],
                "decryption_proofs": [[each.document() for each in row] for row in self.proofs],
            }
        )


def last_of_each(ballots: Sequence[Ballot]) -> list[Ballot]:
    """Return the votes that count: the last one cast with each credential, so that each voter is counted once."""
    return list({ballot.credential: ballot for ballot in ballots}.values())


def add_up(election: Election, counted: Sequence[Ballot]) -> EncryptedTally:
    """Return the encrypted sum of the given votes, which must be verified and have distinct voter credentials."""
    return add_choices(election, [[a.choices for a in ballot.answers] for ballot in counted])


def add_choices(
    election: Election, counted: Sequence[Sequence[Sequence[Ciphertext]]]
) -> EncryptedTally:
    """Return the encrypted sum of votes given only as their ciphertexts, grouped by question."""
    group = election.group
    rows = tuple(
        tuple(
            added(group, [choices[row_index][column] for choices in counted])
            for column in range(question.width)
        )
        for row_index, question in enumerate(election.questions)
    )
    return EncryptedTally(rows, len(counted))


def tally_in(text: str, counted: int) -> EncryptedTally:
    """Parse a logged encrypted tally without verifying it."""
    return EncryptedTally(tuple(_parse_ciphertexts(row) for row in parse(text, "tally")), counted)


def decryption_in(text: str) -> PartialDecryption:
    """Parse a logged partial decryption without verifying it."""
    fields = parse(text, "decryption")
    return PartialDecryption(
        tuple(tuple(int(each) for each in row) for row in fields["decryption_factors"]),
        tuple(
            tuple(Proof(int(each["challenge"]), int(each["response"])) for each in row)
            for row in fields["decryption_proofs"]
        ),
    )


def choices_in(text: str) -> tuple[tuple[Ciphertext, ...], ...]:
    """Extract each question's ciphertexts from a logged vote without verifying it."""
    return tuple(
        _parse_ciphertexts(answer["choices"]) for answer in parse(text, "ballot")["answers"]
    )


def decrypt_partially(
    election: Election, tally: EncryptedTally, secret: int, chance: RandomSource
) -> PartialDecryption:
    """
    Compute one key holder's contribution to decrypting a tally, using the holder's private key.

    The caller must have recomputed the tally from the cast votes. It must never decrypt another tally of this
    election, because two tallies that differ by one vote would reveal that vote.
    """
    group = election.group
    prefix = _proof_prefix(election, group.secret_power(group.g, secret))
    factors = tuple(
        tuple(group.secret_power(cipher.alpha, secret) for cipher in row) for row in tally.rows
    )
    proofs = tuple(
        tuple(
            prove_knowledge(group, prefix, [group.g, cipher.alpha], secret, chance)
            for cipher in row
        )
        for row in tally.rows
    )
    return PartialDecryption(factors, proofs)


def read_partial_decryption(
    election: Election, trustees: Trustees, tally: EncryptedTally, owner: int, text: str
) -> PartialDecryption:
    """
    Parse and verify one key holder's contribution to decrypting a tally.

    The argument *owner* is the key holder's number. If the text is invalid, raise BallotFaultError with a
    path that starts with that number.
    """
    path = f"trustee {owner}"
    keys = trustees.keys()
    integer(owner, f"{path}/owner", 1, len(keys))
    fields = members(parse(text, path), path, "decryption_factors", "decryption_proofs")
    group = election.group

    def read_matrix(
        name: str, item: Callable[[Group, Any, str], Any]
    ) -> tuple[tuple[Any, ...], ...]:
        rows = items(fields[name], f"{path}/{name}", len(tally.rows))
        return tuple(
            tuple(
                item(group, each, f"{path}/{name}/{row_index}/{column}")
                for column, each in enumerate(
                    items(row, f"{path}/{name}/{row_index}", len(ciphers))
                )
            )
            for row_index, (row, ciphers) in enumerate(zip(rows, tally.rows, strict=True))
        )

    decryption = PartialDecryption(
        read_matrix("decryption_factors", _read_element),
        read_matrix("decryption_proofs", read_proof),
    )
    if decryption.text != text:
        raise BallotFaultError(path, Shape.CANONICAL_TEXT, Shape.SAME_CONTENT_WRITTEN_OTHERWISE)
    public = keys[owner - 1]
    prefix = _proof_prefix(election, public)
    for row_index, (ciphers, factors, proofs) in enumerate(
        zip(tally.rows, decryption.factors, decryption.proofs, strict=True)
    ):
        for column, (cipher, factor, proof) in enumerate(
            zip(ciphers, factors, proofs, strict=True)
        ):
            powers = [(group.g, public), (cipher.alpha, factor)]
            if not knowledge_holds(group, prefix, powers, proof):
                raise BallotFaultError(
                    f"{path}/decryption_proofs/{row_index}/{column}",
                    Shape.PROOF_THAT_HOLDS,
                    Shape.ANOTHER_VALUE,
                )
    return decryption


def owned_text(owner: int, decryption: PartialDecryption) -> str:
    """Return the archive record that links a trustee's number to the hash of its partial decryption."""
    return written({"owner": owner, "payload": hex_hash(decryption.text)})


def open_tally(
    election: Election,
    trustees: Trustees,
    tally: EncryptedTally,
    decryptions: Mapping[int, PartialDecryption],
) -> Result:
    """
    Decrypt *tally* by combining verified partial *decryptions*, keyed by trustee number.

    Raise BallotFaultError if a required trustee is missing or a decrypted value is not a possible number of
    votes.
    """
    group = election.group
    exponents = _partial_decryption_exponents(group, trustees, set(decryptions))
    rows = []
    for row_index, row in enumerate(tally.rows):
        sums = []
        for column, cipher in enumerate(row):
            mask = group.product(
                group.power(decryptions[owner].factors[row_index][column], exponent)
                for owner, exponent in exponents.items()
            )
            opened = group.product((cipher.beta, group.inverse(mask)))
            number = group.small_logarithm(opened, tally.counted)
            if number is None:
                raise BallotFaultError(
                    f"result/{row_index}/{column}",
                    f"a number from 0 to {tally.counted}",
                    Shape.NOTHING,
                )
            sums.append(number)
        rows.append(tuple(sums))
    return tuple(rows)


def result_text(result: Result) -> str:
    """Serialise the result as the canonical JSON stored in the archive."""
    return written({"result": [list(row) for row in result]})


def read_result(text: str, expected: Result) -> None:
    """Raise BallotFaultError unless *text* is the canonical serialisation of the *expected* result."""
    members(parse(text, "result"), "result", "result")
    require_canonical(text, {"result": [list(row) for row in expected]}, "result")


def _parse_ciphertexts(row: list[dict[str, str]]) -> tuple[Ciphertext, ...]:
    return tuple(Ciphertext(int(each["alpha"]), int(each["beta"])) for each in row)


def _read_element(group: Group, value: object, path: str) -> int:
    return group.element(value, path)


def _proof_prefix(election: Election, public: int) -> str:
    return f"decrypt|{election.fingerprint}|{public}|"


def _partial_decryption_exponents(
    group: Group, trustees: Trustees, present: set[int]
) -> dict[int, int]:
    """
    Return the exponent with which each key holder's partial decryption enters the combined decryption.

    It is 1 for a holder who belongs to no group, and the Lagrange coefficient for a member of a threshold
    group.
    """
    exponents: dict[int, int] = {}
    first = 1
    for item in trustees.items:
        if isinstance(item, Single):
            size, threshold = 1, 1
        else:
            size, threshold = len(item.keys), item.threshold
        participants = [index for index in range(1, size + 1) if first + index - 1 in present]
        if len(participants) < threshold:
            raise BallotFaultError(
                f"trustees {first} to {first + size - 1}",
                Shape.PARTIAL_DECRYPTIONS(threshold),
                f"{len(participants)}",
            )
        participants = participants[:threshold]
        for index in participants:
            exponents[first + index - 1] = _lagrange_coefficient(group, participants, index)
        first += size
    return exponents


def _lagrange_coefficient(group: Group, indexes: Sequence[int], own_index: int) -> int:
    coefficient = 1
    for other in indexes:
        if other != own_index:
            coefficient = coefficient * other * pow(other - own_index, -1, group.q) % group.q
    return coefficient
