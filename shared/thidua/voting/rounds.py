"""Verification of each round's messages in distributed key generation, and assembly of the resulting trustees record."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from thidua.refusals.fact_phrases import Shape
from thidua.voting.canonical import hex_hash, parse, require_canonical
from thidua.voting.faults import BallotFaultError
from thidua.voting.proofs import Proof, read_proof
from thidua.voting.trustees import (
    MemberKey,
    Pedersen,
    Signed,
    Single,
    Trustees,
    approval_message,
    evaluate,
    need_signature,
    read_certificate,
    read_coefficients,
    read_commitment,
    read_key,
    read_signed,
)
lazy from thidua.contracts import secret_ballots as s
lazy from thidua.voting.group import Group


@dataclass(frozen=True, slots=True)
class Place:
    """
    The position of a trustee (key holder) in an election.

    *owner* is the trustee's number among all trustees, and *index* its number within its group. The group has
    *size* members, and *first* is the trustee number of its first member.
    """

    owner: int
    group: int
    first: int
    index: int
    size: int
    threshold: int
    source: str

    @property
    def peers(self) -> range:
        """The trustee numbers of all members of this trustee's group, including itself."""
        return range(self.first, self.first + self.size)


def places(groups: Sequence[s.TrusteeGroup]) -> tuple[Place, ...]:
    """Return the position of every key holder in *groups*, ordered by trustee number."""
    positions: list[Place] = []
    for number, group in enumerate(groups):
        first, size = len(positions) + 1, len(group.holders)
        positions += [
            Place(first + offset, number, first, offset + 1, size, group.threshold, holder.source)
            for offset, holder in enumerate(group.holders)
        ]
    return tuple(positions)


@dataclass(frozen=True, slots=True)
class Published:
    """
    The public data that a key holder (trustee) publishes in the second round of generating an election's keys.

    It consists of a certificate, public keys and a commitment to the trustee's secret polynomial.
    """

    certificate: Signed
    commitment: Signed
    signer: int
    reading_key: int
    coefficients: tuple[int, ...]


def check_published(
    group: Group, place: Place, committed: s.TrusteeCommitted, data: s.TrusteePublished
) -> None:
    """
    Verify the certificate and polynomial coefficients that a key holder (trustee) published during key generation.

    The signatures and group elements must be valid. The texts must match the hashes that the trustee
    published earlier, which are passed as the argument *committed*. Like all checks in this module, raise
    BallotFaultError with a path that starts with the trustee's number.
    """
    path = f"trustee {place.owner}"
    parsed = {}
    for name, text, digest in (
        ("certificate", data.certificate, committed.certificate),
        ("coefexps", data.coefexps, committed.coefexps),
    ):
        if hex_hash(text) != digest:
            raise BallotFaultError(f"{path}/{name}", Shape.TEXT_COMMITTED_TO, Shape.ANOTHER_VALUE)
        parsed[name] = read_signed(group, parse(text, f"{path}/{name}"), f"{path}/{name}")
        require_canonical(text, parsed[name].document(), f"{path}/{name}")
    shape = (place.size, place.threshold, place.index)
    signer = read_certificate(group, parsed["certificate"], f"{path}/certificate", shape)
    read_commitment(group, parsed["coefexps"], f"{path}/coefexps", place.threshold)
    need_signature(group, signer, parsed["coefexps"], f"{path}/coefexps")


def published(data: s.TrusteePublished, group: Group) -> Published:
    """Parse a ``TrusteePublished`` message that `check_published` has already verified."""
    certificate = read_signed(group, parse(data.certificate, "certificate"), "certificate")
    commitment = read_signed(group, parse(data.coefexps, "coefexps"), "coefexps")
    keys = parse(certificate.message, "certificate")
    return Published(
        certificate,
        commitment,
        int(keys["verification"]),
        int(keys["encryption"]),
        tuple(read_coefficients(group, commitment)),
    )


def check_shares(
    group: Group, place: Place, peers: Sequence[Published], data: s.TrusteeSharesSealed
) -> None:
    """
    Check that a key holder approved the certificate of every member of its group and sent each a key share.

    Raise BallotFaultError otherwise. The value of a share is not checked, because only its recipient can
    decrypt it.
    """
    path = f"trustee {place.owner}"
    if len(data.shares) != place.size:
        raise BallotFaultError(f"{path}/shares", Shape.SHARES(place.size), f"{len(data.shares)}")
    for index, share in enumerate(data.shares):
        group.element(share.ephemeral, f"{path}/shares/{index}/ephemeral")
    sender = peers[place.index - 1]
    message = approval_message([peer.certificate for peer in peers], sender.coefficients)
    approval = proof_in(group, data.approval, f"{path}/approval")
    need_signature(group, sender.signer, Signed(message, approval), f"{path}/approval")


def check_confirmed(
    group: Group, place: Place, peers: Sequence[Published], data: s.TrusteeKeyConfirmed
) -> None:
    """
    Verify the public key that a trustee announces at the end of key generation, or raise BallotFaultError.

    The key must match the polynomial commitments of the group members in *peers*, and its proof and signature
    must be valid.
    """
    path = f"trustee {place.owner}"
    key = read_key(group, {"public_key": data.public_key, "pok": data.proof.model_dump()}, path)
    if key.public != group.product(
        evaluate(group, peer.coefficients, place.index) for peer in peers
    ):
        raise BallotFaultError(f"{path}/public_key", Shape.KEY_OF_THIS_SHARE, Shape.ANOTHER_KEY)
    signature = proof_in(group, data.signature, f"{path}/signature")
    signer = peers[place.index - 1].signer
    need_signature(group, signer, Signed(data.public_key, signature), f"{path}/signature")


def trustees_of(
    group: Group,
    seats: Sequence[Place],
    said: Mapping[int, s.TrusteePublished],
    sealed: Mapping[int, s.TrusteeSharesSealed],
    confirmed: Mapping[int, s.TrusteeKeyConfirmed],
) -> Trustees:
    """Assemble the trustees record from all trustees' key generation messages, which must already be verified."""
    items = []
    for first_member in (seat for seat in seats if seat.index == 1):
        peers = [published(said[owner], group) for owner in first_member.peers]
        keys = [
            MemberKey(
                Single(proof_in(group, data.proof, "proof"), int(data.public_key)),
                proof_in(group, data.signature, "signature"),
            )
            for data in (confirmed[owner] for owner in first_member.peers)
        ]
        items.append(
            Pedersen(
                first_member.threshold,
                tuple(peer.certificate for peer in peers),
                tuple(peer.commitment for peer in peers),
                tuple(
                    proof_in(group, sealed[owner].approval, "approval")
                    for owner in first_member.peers
                ),
                tuple(keys),
            )
        )
    return Trustees(tuple(items))


def proof_in(group: Group, given: s.Proof, path: str) -> Proof:
    """Convert an event's proof to a `Proof`; raise BallotFaultError if a number is not below the group order q."""
    return read_proof(group, given.model_dump(), path)
