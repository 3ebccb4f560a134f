"""One trustee's computations in Pedersen's k-of-n distributed key generation (Belenios specification 4.6)."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from thidua.refusals.fact_phrases import Shape
from thidua.voting.canonical import hex_hash, written
from thidua.voting.credentials import draw_base58
from thidua.voting.faults import BallotFaultError
from thidua.voting.proofs import Proof
from thidua.voting.trustees import (
    MOST_MEMBERS,
    MemberKey,
    Signed,
    approval_message,
    certificate_document,
    evaluate,
    public_key_of,
    sign_message,
)
lazy from thidua.voting.group import Group, RandomSource

_SEED_LENGTH: Final = 22


@dataclass(frozen=True, slots=True)
class Party:
    """
    The secrets with which one trustee takes part in distributed key generation.

    The trustee is number *index* (from 1) in a group of *size* trustees, any *threshold* of whom can decrypt.
    The secrets are never printed. The result of `share_for` must be sent over an authenticated, confidential
    channel. All other results are public, but the hashes of the certificate and commitment must be published
    before their content.
    """

    group: Group
    size: int
    threshold: int
    index: int
    seed: str = field(repr=False)
    coefficients: tuple[int, ...] = field(repr=False)

    @property
    def signing_secret(self) -> int:
        """The trustee's private signing key, derived from the seed."""
        return int(hex_hash(f"sk|{self.seed}"), 16)

    @property
    def reading_secret(self) -> int:
        """The trustee's private key for decrypting the shares sent to it, derived from the seed."""
        return int(hex_hash(f"dk|{self.seed}"), 16)

    def exponents(self) -> tuple[int, ...]:
        """Return ``g^c`` for each coefficient c of this trustee's secret polynomial; these values are public."""
        return tuple(
            self.group.secret_power(self.group.g, coefficient) for coefficient in self.coefficients
        )

    def certificate(self, chance: RandomSource) -> Signed:
        """Return the trustee's self-signed certificate, with its two public keys and its position in the group."""
        group = self.group
        keys = (
            group.secret_power(group.g, self.signing_secret),
            group.secret_power(group.g, self.reading_secret),
        )
        shape = (self.size, self.threshold, self.index)
        return self._sign_as_trustee(written(certificate_document(group, keys, *shape)), chance)

    def commitment(self, chance: RandomSource) -> Signed:
        """Return the signed commitment to the trustee's polynomial, against which each share can be verified."""
        exponents = [str(coefficient) for coefficient in self.exponents()]
        return self._sign_as_trustee(written({"coefexps": exponents}), chance)

    def approval(self, certificates: Sequence[Signed], chance: RandomSource) -> Proof:
        """Sign the *certificates* of all group members, given in member order."""
        return self._sign_as_trustee(
            approval_message(certificates, self.exponents()), chance
        ).signature

    def share_for(self, index: int) -> int:
        """
        Return the secret key share to send to the group member with the given index.

        The share is the sender's secret polynomial evaluated at that index.
        """
        q = self.group.q
        powers = enumerate(self.coefficients)
        return sum(coefficient * pow(index, degree, q) for degree, coefficient in powers) % q

    def secret_key(self, shares: Sequence[int], exponents: Sequence[Sequence[int]]) -> int:
        """
        Combine the key shares received from all group members, in member order, into this member's decryption key.

        Each share is checked against the public values (the argument *exponents*) that its sender published.
        Raise BallotFaultError, naming the sender, if a share does not match.
        """
        if not len(shares) == len(exponents) == self.size:
            raise BallotFaultError("shares", Shape.SHARES(self.size), f"{len(shares)}")
        group = self.group
        for sender, (share, published) in enumerate(zip(shares, exponents, strict=True), 1):
            if group.secret_power(group.g, share) != evaluate(group, published, self.index):
                raise BallotFaultError(
                    f"shares/{sender}", Shape.SHARE_OF_PUBLISHED_POLYNOMIAL, Shape.ANOTHER_NUMBER
                )
        return sum(shares) % group.q

    def member_key(self, secret_key: int, chance: RandomSource) -> MemberKey:
        """Return the trustee's signed public key, with a proof that the trustee knows the matching *secret_key*."""
        key = public_key_of(self.group, secret_key, chance)
        return MemberKey(key, self._sign_as_trustee(str(key.public), chance).signature)

    def _sign_as_trustee(self, message: str, chance: RandomSource) -> Signed:
        signature = sign_message(self.group, self.signing_secret, message, chance)
        return Signed(message, signature)


def draw_party(group: Group, size: int, threshold: int, index: int, chance: RandomSource) -> Party:
    """Create a trustee with a random seed and polynomial; raise BallotFaultError for an invalid size, threshold or index."""
    if not (1 <= threshold <= size <= MOST_MEMBERS and 1 <= index <= size):
        raise BallotFaultError(
            "key generation",
            Shape.THRESHOLD_AND_INDEX_WITHIN_SIZE(MOST_MEMBERS),
            f"{threshold} of {size}, index {index}",
        )
    seed = draw_base58(_SEED_LENGTH, chance)
    coefficients = tuple(chance(group.q) for _ in range(threshold))
    return Party(group, size, threshold, index, seed, coefficients)
