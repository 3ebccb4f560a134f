"""ElGamal encryption and zero-knowledge proofs: knowledge of an exponent, and truth of one of several statements."""

from collections.abc import Sequence
from dataclasses import dataclass

from thidua.voting.canonical import items, members
lazy from thidua.voting.group import Group, RandomSource


@dataclass(frozen=True, slots=True)
class Proof:
    """A zero-knowledge proof, consisting of a challenge and a response, both below the group order q."""

    challenge: int
    response: int

    def document(self) -> dict[str, str]:
        """Return the proof's JSON object."""
        return {"challenge": str(self.challenge), "response": str(self.response)}


def read_proof(group: Group, value: object, path: str) -> Proof:
    """Parse *value* as a proof without verifying it; raise BallotFaultError if it is malformed."""
    fields = members(value, path, "challenge", "response")
    return Proof(
        group.scalar(fields["challenge"], f"{path}/challenge"),
        group.scalar(fields["response"], f"{path}/response"),
    )


def read_proofs(group: Group, value: object, path: str, count: int) -> tuple[Proof, ...]:
    """Parse *value* as a list of exactly *count* proofs, or raise BallotFaultError."""
    return tuple(
        read_proof(group, item, f"{path}/{index}")
        for index, item in enumerate(items(value, path, count))
    )


def prove_knowledge(
    group: Group, prefix: str, bases: Sequence[int], secret: int, chance: RandomSource
) -> Proof:
    """
    Prove knowledge of the exponent *secret* without revealing it (Belenios specification 4.5, 4.16).

    With several *bases*, the proof also shows that the same exponent was applied to each.
    """
    mask = chance(group.q)
    challenge = group.challenge(prefix, [group.secret_power(base, mask) for base in bases])
    return Proof(challenge, (mask - secret * challenge) % group.q)


def knowledge_holds(
    group: Group, prefix: str, powers: Sequence[tuple[int, int]], proof: Proof
) -> bool:
    """Return whether *proof* shows that the prover knows one exponent that fits every (base, power) pair in *powers*."""
    commitments = [
        group.product((group.power(base, proof.response), group.power(public, proof.challenge)))
        for base, public in powers
    ]
    return proof.challenge == group.challenge(prefix, commitments)


@dataclass(frozen=True, slots=True)
class Ciphertext:
    """An exponential ElGamal ciphertext of a number m: ``alpha = g^r``, ``beta = y^r g^m``."""

    alpha: int
    beta: int

    def document(self) -> dict[str, str]:
        """Return the ciphertext's JSON object, as used in votes and tallies."""
        return {"alpha": str(self.alpha), "beta": str(self.beta)}

    def __str__(self) -> str:
        return f"{self.alpha},{self.beta}"


@dataclass(frozen=True, slots=True)
class Opening:
    """The plaintext number and the randomness from which a ciphertext is made."""

    number: int
    randomness: int


def encrypt(group: Group, key: int, opening: Opening) -> Ciphertext:
    """Encrypt a number with an election's public key; the argument *opening* holds the number and the randomness to use."""
    hidden = group.power(key, opening.randomness)
    shift = group.power(group.g, opening.number) if opening.number else 1
    return Ciphertext(group.power(group.g, opening.randomness), group.product((hidden, shift)))


def added(group: Group, ciphertexts: Sequence[Ciphertext]) -> Ciphertext:
    """Add *ciphertexts* homomorphically, returning the ciphertext of the sum of their plaintexts."""
    return Ciphertext(
        group.product(ciphertext.alpha for ciphertext in ciphertexts),
        group.product(ciphertext.beta for ciphertext in ciphertexts),
    )


def prove_one_of(
    group: Group,
    key: int,
    prefix: str,
    branches: Sequence[tuple[Opening, int]],
    chance: RandomSource,
) -> tuple[Proof, ...]:
    """
    Prove that at least one of several ciphertexts contains the number claimed for it, without revealing which one.

    Each of the *branches* pairs a ciphertext's plaintext and randomness (its opening) with the claimed
    number. See Belenios specification 4.11. Raise ValueError if no claim is true.
    """
    true_index = next(
        (index for index, (opening, claim) in enumerate(branches) if opening.number == claim), None
    )
    if true_index is None:
        raise ValueError("no branch of the statement is true")
    proofs = [Proof(chance(group.q), chance(group.q)) for _ in branches]
    commitments: list[int] = []
    for index, (opening, claim) in enumerate(branches):
        if index == true_index:
            # The random response for the true branch serves as its nonce.
            mask, shift = proofs[index].response, 0
        else:
            mask = proofs[index].response + opening.randomness * proofs[index].challenge
            shift = (opening.number - claim) * proofs[index].challenge
        hidden = group.power(key, mask)
        if shift:
            hidden = group.product((hidden, group.power(group.g, shift)))
        commitments += [group.power(group.g, mask), hidden]
    other_challenges = sum(
        proof.challenge for index, proof in enumerate(proofs) if index != true_index
    )
    challenge = (group.challenge(prefix, commitments) - other_challenges) % group.q
    mask, opening = proofs[true_index].response, branches[true_index][0]
    proofs[true_index] = Proof(challenge, (mask - opening.randomness * challenge) % group.q)
    return tuple(proofs)


def one_of_holds(
    group: Group,
    key: int,
    prefix: str,
    branches: Sequence[tuple[Ciphertext, int]],
    proofs: Sequence[Proof],
) -> bool:
    """Return whether *proofs* show that at least one ciphertext in *branches* contains the number that is paired with it."""
    if len(branches) != len(proofs):
        return False
    commitments: list[int] = []
    for (cipher, claim), proof in zip(branches, proofs, strict=True):
        first = group.power(group.g, proof.response)
        second = group.power(key, proof.response)
        if claim:
            # Compute (beta / g^claim)^challenge in two parts, so that the power of g can use its table.
            second = group.product((second, group.power(group.g, -claim * proof.challenge)))
        commitments.append(group.product((first, group.power(cipher.alpha, proof.challenge))))
        commitments.append(group.product((second, group.power(cipher.beta, proof.challenge))))
    total = sum(proof.challenge for proof in proofs) % group.q
    return group.challenge(prefix, commitments) == total
