"""
Signed receipts, with which the door attests to a log entry, and their verification.

A receipt is a compact JWS over ``{origin, hash, position, entry_hash, outcome, code, rx}``, signed with a key
of the door. The receipt for an encrypted vote also includes its ``tracker``. ``check_receipt`` takes the key
as an argument, ``door_key`` finds the key in the log's entries, and ``Receipt.names`` compares a receipt with
the entry at its position.
"""

import json
from collections.abc import Iterable
from hashlib import sha256
from typing import Annotated, Any, Final, Literal, NamedTuple

from pydantic import BaseModel, ConfigDict, Field, StringConstraints, ValidationError

from thidua.clock import format_ms
from thidua.contracts.envelope import EnvelopeError, EventHash, FormError, type_of
from thidua.contracts.secret_ballots import Digest, SecretVoteCast
from thidua.deciding.evolve import evolve_registry
from thidua.deciding.log_index import recorded_event, service_key_id, service_source
from thidua.deciding.registry import Registry
from thidua.deciding.state import registry_of, touched
from thidua.errors import MalformedError, SignatureError
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.refusals.fact_steps import Phrase
from thidua.signing import (
    Algorithm,
    ParsedJws,
    SigningKey,
    VerifyingKey,
    parse_jws,
    parse_payload,
    sign,
)
from thidua.signing.base64url import encode_base64url
from thidua.signing.jws import event_hash, payload_of
lazy from thidua.log.entry import Entry

RECEIPT_TYP: Final = "thidua-receipt+jws"
DOOR: Final = "door"
DOOR_KID: Final = service_key_id(DOOR)
"""The key id of the door's first signing key."""


class ReceiptClaims(BaseModel):
    """
    The content of a receipt: an event's log position, the SHA-256 of its entry, and the refusal code if any.

    ``tracker``, the hash of an encrypted vote, is set only for an accepted vote in a secret ballot. Older
    receipts lack it.
    """

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True)
    origin: Annotated[str, StringConstraints(min_length=3, max_length=128)]
    hash: EventHash
    position: Annotated[int, Field(ge=1, le=2**53)]
    entry_hash: EventHash
    outcome: Literal["recorded", "refused"]
    code: Annotated[str, StringConstraints(pattern=r"^[A-Z][A-Z0-9_]{1,40}$")] | None
    rx: Annotated[str, StringConstraints(pattern=r"^[0-9TZ:.-]{24}$")]
    tracker: Digest | None = None

    @classmethod
    def of(cls, origin: str, event_hash: str, entry: Entry) -> ReceiptClaims:
        """Build the receipt claims for the event stored in *entry*."""
        return cls(
            origin=origin,
            hash=event_hash,
            position=entry.position,
            entry_hash=entry_hash(entry),
            outcome="recorded" if entry.is_recorded else "refused",
            code=None if entry.refused is None else str(entry.refused["code"]),
            rx=format_ms(entry.rx_ms),
            tracker=tracker_in(entry),
        )

    def document(self) -> dict[str, Any]:
        """Return the fields that are signed, omitting ``tracker`` if there is none."""
        return self.model_dump(exclude={"tracker"} if self.tracker is None else None)

    def names(self, entry: Entry) -> bool:
        """Return whether this receipt was issued for *entry*, as read from the log."""
        expected = ReceiptClaims.of(self.origin, self.hash, entry).document()
        if self.tracker is None:
            expected.pop("tracker", None)
        return self.document() == expected and self.hash == hash_in(entry)


class SignedReceipt(NamedTuple):
    """A parsed receipt and its JWS. The signature has not been verified."""

    receipt: ReceiptClaims
    jws: ParsedJws


def entry_hash(entry: Entry) -> str:
    """Return the base64url SHA-256 digest of a log entry's exact bytes."""
    return encode_base64url(sha256(entry.raw).digest())


def tracker_in(entry: Entry) -> str | None:
    """Return the hash of the encrypted vote in a log entry, or ``None`` if the entry does not record such a vote."""
    if not entry.is_recorded:
        return None
    payload = payload_of(entry.jws or b"")
    if type_of(payload) != SecretVoteCast.TYPE:
        return None
    return str(json.loads(payload)["data"]["tracker"])


def hash_in(entry: Entry) -> str:
    """Return the hash of the event stored in a log entry."""
    if entry.said is not None:
        return str(entry.said["hash"])
    return event_hash((entry.jws or b"").rpartition(b".")[0])


def sign_receipt(receipt: ReceiptClaims, key: SigningKey, kid: str = DOOR_KID) -> str:
    """Sign *receipt* with the door's *key* and return the compact JWS."""
    payload = json.dumps(receipt.document(), ensure_ascii=False, separators=(",", ":"))
    return sign(payload.encode(), key, kid, RECEIPT_TYP)


def parse_receipt(token: bytes | str) -> SignedReceipt:
    """
    Parse a receipt without verifying it; ``jws.kid`` names the key that should have signed it.

    Raises only MalformedError, for any input that is not a receipt.
    """
    jws = parse_jws(token, RECEIPT_TYP)
    parse_payload(jws.payload)
    try:
        return SignedReceipt(ReceiptClaims.model_validate_json(jws.payload), jws)
    except ValidationError as error:
        first = error.errors(include_url=False, include_context=False)[0]
        raise MalformedError(
            Code.JSON_INVALID,
            "/" + "/".join(str(step) for step in first["loc"]),
            given=type(first["input"]).__name__,
            expected=first["msg"],
        ) from None


def check_receipt(
    token: bytes | str, key: VerifyingKey, *, origin: str | None = None
) -> ReceiptClaims:
    """
    Verify that *key* signed the receipt, for the log *origin* if given, and return its claims.

    Raises MalformedError if the token is not a receipt, and SignatureError if it was signed by another key,
    was altered or belongs to another log. To build *key* from an SPKI, use ``VerifyingKey.from_spki(spki,
    "EdDSA")``.
    """
    receipt, jws = parse_receipt(token)
    jws.verify(key)
    if origin is not None and receipt.origin != origin:
        raise SignatureError(given=Shape.RECEIPT_OF(receipt.origin), expected=Shape.ONE_OF(origin))
    return receipt


def door_key(entries: Iterable[Entry], kid: str = DOOR_KID) -> VerifyingKey:
    """
    Return the door's public key with the id *kid*, as registered in the log *entries*.

    *entries* must start at the log's first entry. A rotated key stays valid for what it signed; a revoked key
    does not. Raises SignatureError if the log has no such key for the door.
    """
    registries: dict[str, Registry] = {}
    for entry in entries:
        if not entry.is_recorded:
            continue
        try:
            event = recorded_event(entry)
        except EnvelopeError, FormError:
            continue
        for subject in (name for name in touched(event) if "/" not in name):
            previous = registries.get(subject, Registry(registry_of(subject)))
            registries[subject] = evolve_registry(previous, event)
    for registry in registries.values():
        key = registry.keys.get(kid)
        if key is not None and key.owner == service_source(DOOR) and key.status != "revoked":
            return VerifyingKey.from_spki(key.spki, Algorithm(key.alg))
    raise SignatureError(given=Phrase.KEY_NAMED(kid), expected=Shape.REGISTERED_KEY_OF_THE_DOOR)
