"""The public record of an election's trustees: single keys and k-of-n groups (Belenios specification 4.5, 4.6)."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final, TypeAlias

from thidua.refusals.fact_phrases import Shape
from thidua.voting.canonical import (
    integer,
    items,
    members,
    parse,
    require_canonical,
    string,
    written,
)
from thidua.voting.faults import BallotFaultError
from thidua.voting.proofs import Proof, knowledge_holds, prove_knowledge, read_proof
lazy from thidua.voting.group import Group, RandomSource

MOST_MEMBERS: Final = 100


@dataclass(frozen=True, slots=True)
class Single:
    """
    The public key of a trustee who belongs to no group, with a proof that the trustee knows the private key.

    Such a trustee must take part in every decryption.
    """

    proof: Proof
    public: int

    def document(self) -> dict[str, object]:
        """Return the public key and its proof as a JSON object."""
        return {"pok": self.proof.document(), "public_key": str(self.public)}


@dataclass(frozen=True, slots=True)
class Signed:
    """A message with a trustee's signature, made during key generation."""

    message: str
    signature: Proof

    def document(self) -> dict[str, object]:
        """Return the message and its signature as a JSON object."""
        return {"message": self.message, "signature": self.signature.document()}


@dataclass(frozen=True, slots=True)
class MemberKey:
    """The public key of a group member's key share, signed by that member."""

    key: Single
    signature: Proof

    def document(self) -> dict[str, object]:
        """Return the public key, its proof and its signature as a JSON object."""
        return {**self.key.document(), "signature": self.signature.document()}


@dataclass(frozen=True, slots=True)
class Pedersen:
    """
    A group of key holders that share one key, with the full record of its generation (Pedersen's protocol).

    The field ``threshold`` is the number of members needed to decrypt.
    """

    threshold: int
    certificates: tuple[Signed, ...]
    commitments: tuple[Signed, ...]
    """Each member's signed commitment to its polynomial: ``g^c`` for every coefficient c."""
    approvals: tuple[Proof, ...]
    """Each member's signature over all members' certificates."""
    keys: tuple[MemberKey, ...]

    def document(self) -> dict[str, object]:
        """Return the group's JSON object; versions of belenios-tool before 2.5.1 ignore the fields they do not know."""
        return {
            "threshold": self.threshold,
            "certs": [each.document() for each in self.certificates],
            "coefexps": [each.document() for each in self.commitments],
            "signatures": [each.document() for each in self.approvals],
            "verification_keys": [each.document() for each in self.keys],
        }


Item: TypeAlias = Single | Pedersen


@dataclass(frozen=True, slots=True)
class Trustees:
    """
    All trustees (key holders) of an election, numbered from 1.

    Decryption needs every individual trustee and the threshold number of members from every group.
    """

    items: tuple[Item, ...]

    @property
    def text(self) -> str:
        """The trustees record as the canonical JSON stored in the archive."""
        names = {Single: "Single", Pedersen: "Pedersen"}
        return written([[names[type(item)], item.document()] for item in self.items])

    def keys(self) -> tuple[int, ...]:
        """Return the trustees' public keys, ordered by trustee number."""
        public_keys: list[int] = []
        for item in self.items:
            keys = [item] if isinstance(item, Single) else [each.key for each in item.keys]
            public_keys += [key.public for key in keys]
        return tuple(public_keys)

    def election_key(self, group: Group) -> int:
        """Return the public key that encrypts votes: the product of the single trustees' and the groups' keys."""
        parts: list[int] = []
        for item in self.items:
            if isinstance(item, Single):
                parts.append(item.public)
            else:
                parts += [read_coefficients(group, each)[0] for each in item.commitments]
        return group.product(parts)


def public_key_of(group: Group, secret: int, chance: RandomSource) -> Single:
    """Return the public key for *secret*, with a proof of knowledge of the secret."""
    public = group.secret_power(group.g, secret)
    proof = prove_knowledge(
        group, _knowledge_proof_prefix(group, public), [group.g], secret, chance
    )
    return Single(proof, public)


def certificate_document(
    group: Group, keys: tuple[int, int], size: int, threshold: int, index: int
) -> dict[str, object]:
    """Build the content of a trustee's certificate: its verification and encryption *keys* and its position in the group."""
    context = {"group": group.name, "size": size, "threshold": threshold, "index": index}
    return {"verification": str(keys[0]), "encryption": str(keys[1]), "context": context}


def approval_message(certificates: Sequence[Signed], coefficients: Sequence[int]) -> str:
    """Build the message that a trustee signs to confirm that all group members saw the same certificates."""
    return "certs_sig|" + written(
        {
            "certs": [each.document() for each in certificates],
            "coefexps": [str(each) for each in coefficients],
        }
    )


def sign_message(group: Group, secret: int, message: str, chance: RandomSource) -> Proof:
    """Sign *message* with a trustee's private signing key."""
    return prove_knowledge(group, _signature_prefix(message), [group.g], secret, chance)


def evaluate(group: Group, coefficients: Sequence[int], at: int) -> int:
    """
    Evaluate a secret polynomial f in the exponent: return ``g^f(x)``, given ``g^c`` for each coefficient c.

    The argument *at* is the point x.
    """
    return group.product(
        group.power(coefficient, pow(at, degree, group.q))
        for degree, coefficient in enumerate(coefficients)
    )


def read_coefficients(group: Group, signed: Signed) -> list[int]:
    """Extract the coefficient commitments from a signed message that `read_trustees` has already validated."""
    return [int(each) for each in parse(signed.message, group.name)["coefexps"]]


def read_trustees(group: Group, text: str) -> Trustees:
    """
    Parse the record of an election's trustees and verify all its signatures, proofs and group elements.

    Raise BallotFaultError naming the trustee whose data is invalid.
    """
    raw_items = items(parse(text, "trustees"), "trustees")
    if not raw_items:
        raise BallotFaultError("trustees", Shape.ONE_AT_LEAST, Shape.NOTHING)
    trustees = Trustees(
        tuple(
            _read_trustee_item(group, item, f"trustees/{index}")
            for index, item in enumerate(raw_items)
        )
    )
    if trustees.text != text:
        raise BallotFaultError("trustees", Shape.CANONICAL_TEXT, Shape.MEMBERS_IN_ANOTHER_ORDER)
    return trustees


def _knowledge_proof_prefix(group: Group, public: int) -> str:
    return f"pok|{group.name}|{public}|"


def _signature_prefix(message: str) -> str:
    return f"sigmsg|{message}|"


def _read_trustee_item(group: Group, value: object, path: str) -> Item:
    kind, content = items(value, path, 2)
    if kind == "Single":
        return read_key(group, members(content, path, "pok", "public_key"), path)
    if kind == "Pedersen":
        return _read_pedersen_group(group, content, path)
    raise BallotFaultError(path, Shape.SINGLE_OR_PEDERSEN, Shape.ANOTHER_KIND)


def read_key(group: Group, read: dict[str, Any], path: str) -> Single:
    """
    Parse a public key from a JSON object and verify the proof that its owner knows the private key.

    Raise BallotFaultError if either is invalid.
    """
    public = group.element(read["public_key"], f"{path}/public_key")
    key = Single(read_proof(group, read["pok"], f"{path}/pok"), public)
    if not knowledge_holds(
        group, _knowledge_proof_prefix(group, public), [(group.g, public)], key.proof
    ):
        raise BallotFaultError(f"{path}/pok", Shape.PROOF_THAT_HOLDS, Shape.ONE_THAT_DOES_NOT)
    return key


def _read_pedersen_group(group: Group, value: object, path: str) -> Pedersen:
    fields = members(
        value, path, "threshold", "certs", "coefexps", "signatures", "verification_keys"
    )
    size = len(items(fields["certs"], f"{path}/certs"))
    if not 0 < size <= MOST_MEMBERS:
        raise BallotFaultError(f"{path}/certs", Shape.MEMBERS_UP_TO(MOST_MEMBERS), f"{size}")
    threshold = integer(fields["threshold"], f"{path}/threshold", 1, size)

    def items_with_paths(name: str) -> list[tuple[str, Any]]:
        raw_items = items(fields[name], f"{path}/{name}", size)
        return [(f"{path}/{name}/{index}", item) for index, item in enumerate(raw_items)]

    certificates = tuple(
        read_signed(group, item, item_path) for item_path, item in items_with_paths("certs")
    )
    signers = [
        read_certificate(group, certificate, f"{path}/certs/{index}", (size, threshold, index + 1))
        for index, certificate in enumerate(certificates)
    ]
    commitments, polynomials = [], []
    for signer, (item_path, item) in zip(signers, items_with_paths("coefexps"), strict=True):
        commitment = read_signed(group, item, item_path)
        polynomials.append(read_commitment(group, commitment, item_path, threshold))
        need_signature(group, signer, commitment, item_path)
        commitments.append(commitment)
    approvals = []
    for signer, polynomial, (item_path, item) in zip(
        signers, polynomials, items_with_paths("signatures"), strict=True
    ):
        approval = read_proof(group, item, item_path)
        need_signature(
            group, signer, Signed(approval_message(certificates, polynomial), approval), item_path
        )
        approvals.append(approval)
    keys = []
    for index, (signer, (item_path, item)) in enumerate(
        zip(signers, items_with_paths("verification_keys"), strict=True), 1
    ):
        content = members(item, item_path, "pok", "public_key", "signature")
        key = read_key(group, content, item_path)
        if key.public != group.product(
            evaluate(group, polynomial, index) for polynomial in polynomials
        ):
            raise BallotFaultError(
                f"{item_path}/public_key", Shape.KEY_OF_THIS_SHARE, Shape.ANOTHER_KEY
            )
        signature = read_proof(group, content["signature"], f"{item_path}/signature")
        need_signature(group, signer, Signed(str(key.public), signature), f"{item_path}/signature")
        keys.append(MemberKey(key, signature))
    return Pedersen(threshold, certificates, tuple(commitments), tuple(approvals), tuple(keys))


def read_signed(group: Group, value: object, path: str) -> Signed:
    """Parse *value* as a signed message, or raise BallotFaultError; `need_signature` verifies the signature."""
    fields = members(value, path, "message", "signature")
    signature = read_proof(group, fields["signature"], f"{path}/signature")
    return Signed(string(fields["message"], f"{path}/message"), signature)


def read_certificate(group: Group, signed: Signed, path: str, shape: tuple[int, int, int]) -> int:
    """
    Verify a key holder's self-signed certificate and return the public key that verifies its signatures.

    The argument *shape* holds the expected group size, decryption threshold and member index. Raise
    BallotFaultError if the certificate is invalid or states different values.
    """
    message_path = f"{path}/message"
    fields = members(
        parse(signed.message, message_path), message_path, "verification", "encryption", "context"
    )
    signer = group.element(fields["verification"], f"{message_path}/verification")
    keys = (signer, group.element(fields["encryption"], f"{message_path}/encryption"))
    require_canonical(signed.message, certificate_document(group, keys, *shape), message_path)
    need_signature(group, signer, signed, path)
    return signer


def read_commitment(group: Group, signed: Signed, path: str, count: int) -> list[int]:
    """Parse a polynomial commitment of exactly *count* group elements, or raise BallotFaultError."""
    message_path = f"{path}/message"
    fields = members(parse(signed.message, message_path), message_path, "coefexps")
    coefficients = [
        group.element(each, f"{message_path}/coefexps/{index}")
        for index, each in enumerate(items(fields["coefexps"], f"{message_path}/coefexps", count))
    ]
    require_canonical(
        signed.message, {"coefexps": [str(each) for each in coefficients]}, message_path
    )
    return coefficients


def need_signature(group: Group, signer: int, signed: Signed, path: str) -> None:
    """Raise BallotFaultError unless a message's signature is valid for the given public key."""
    if not knowledge_holds(
        group, _signature_prefix(signed.message), [(group.g, signer)], signed.signature
    ):
        raise BallotFaultError(path, Shape.THIS_MEMBERS_SIGNATURE, Shape.ONE_THAT_DOES_NOT_HOLD)
