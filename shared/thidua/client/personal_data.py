"""
Salted hashes (commitments) that replace personal data in the log, and signed files that disclose the original values.

The publisher generates a random ``ref`` and salt and publishes only the commitment. Whoever stores the value
cannot substitute another, because it would not match the commitment. Once a value is erased, nobody can be
asked to prove it. Sources: RFC 2104, Luật 91/2025/QH15 Điều 14.
"""

import hashlib
import hmac
import json
import unicodedata
from datetime import date
from typing import Annotated, Final, Literal

from pydantic import AfterValidator, Field, StringConstraints, ValidationError

from thidua.contracts.base import (
    Code,
    Commitment,
    CycleSubject,
    LegalBasis,
    Name,
    Slug,
    Source,
    Value,
)
from thidua.errors import MalformedError, RejectError
from thidua.language import both, concat
from thidua.signing import ParsedJws, SigningKey, parse_jws, parse_payload, sign
from thidua.signing.base64url import decode_base64url

DISCLOSURE: Final = "thidua-disclosure+jws"
SALT_BYTES: Final = 32
REF_BYTES: Final = 16
MOST_ROWS: Final = 100
_LABEL: Final = b"pd/v1\0"


def commit(salt: bytes, ref: str, value: str) -> str:
    """
    Return the commitment to *value* for use in the log: HMAC-SHA256 keyed with the salt, as 64 hex digits.

    *salt* is 32 random bytes, and *ref* is a random identifier that is not derived from the person. Raises
    ``ValueError`` if the salt has another length, or if *ref* or *value* contains NUL, which separates the
    two.
    """
    if len(salt) != SALT_BYTES:
        msg = f"a salt has {SALT_BYTES} bytes, not {len(salt)}"
        raise ValueError(msg)
    if "\0" in ref or "\0" in value:
        msg = "a ref or value must not contain NUL"
        raise ValueError(msg)
    return hmac.new(
        salt, _LABEL + ref.encode() + b"\0" + value.encode(), hashlib.sha256
    ).hexdigest()


def opens(commitment: str, salt: bytes, ref: str, value: str) -> bool:
    """Return whether *commitment* was computed from this salt, reference and value."""
    return hmac.compare_digest(commitment.encode(), commit(salt, ref, value).encode())


def _check_base64url(text: str) -> str:
    decode_base64url(text)
    return text


def _check_printable_nfc(text: str) -> str:
    if not unicodedata.is_normalized("NFC", text) or not text.isprintable():
        msg = "NFC, printable"
        raise ValueError(msg)
    return text


Ref = Annotated[
    str, StringConstraints(pattern=r"^[A-Za-z0-9_-]{22}$"), AfterValidator(_check_base64url)
]
"""128 random bits, base64url."""
Salt = Annotated[
    str, StringConstraints(pattern=r"^[A-Za-z0-9_-]{43}$"), AfterValidator(_check_base64url)
]
"""32 random bytes, base64url."""


class DisclosedRow(Value):
    """
    One item of personal data with its salt, from which the salted hash (commitment) in the log can be recomputed.

    The field ``unit`` names the publisher of the hash, and ``subject`` the registry or cycle under which it
    was published. ``basis`` is the legal basis for storing the value, and ``keep_until`` is the last day of
    retention. Fields that identify the person are excluded from ``repr`` so that they cannot leak into
    messages.
    """

    ref: Ref
    unit: Code
    subject: Code | CycleSubject
    field: Slug
    salt: Salt = Field(repr=False)
    value: Annotated[Name, AfterValidator(_check_printable_nfc)] = Field(repr=False)
    commitment: Commitment
    basis: LegalBasis
    keep_until: date

    @property
    def holds(self) -> bool:
        """Whether the row's value and salt match its commitment."""
        return opens(self.commitment, decode_base64url(self.salt), self.ref, self.value)

    @property
    def speakers(self) -> tuple[str, str]:
        """The publishers that may disclose this value or declare it erased."""
        return speakers(self.unit, self.subject)


def speakers(unit: str, subject: str) -> tuple[str, str]:
    """
    Return the publishers that may disclose or erase a unit's personal data: the unit itself and its authority.

    *subject* is the event's subject, which begins with the code of that authority.
    """
    return f"/units/{unit}", f"/authorities/{subject.split('/', maxsplit=1)[0]}"


class Disclosure(Value):
    """
    Personal data that a publisher discloses to a recipient on a stated legal basis.

    A unit discloses data to the vault (the store of personal data), and the vault's keeper discloses it to an
    auditor. The field ``by`` names the publisher, and ``aud`` the log that contains the data's salted hashes.
    """

    v: Literal[1]
    aud: Annotated[str, StringConstraints(min_length=3, max_length=128)]
    by: Source
    to: Name
    basis: LegalBasis
    rows: Annotated[tuple[DisclosedRow, ...], Field(min_length=1, max_length=MOST_ROWS)]

    def signed(self, key: SigningKey, kid: str) -> str:
        """Sign the disclosure and return it as a compact JWS; raise ``MalformedError`` if it is too large."""
        payload = json.dumps(
            self.model_dump(mode="json"), ensure_ascii=False, separators=(",", ":")
        )
        return sign(payload.encode(), key, kid, DISCLOSURE)


class DisclosureError(RejectError):
    """A file is not a valid disclosure. ``path`` locates the error; the message never quotes the file's values."""

    def __init__(self, path: str, fault: str) -> None:
        super().__init__(
            concat(
                both("tệp không phải bản cung cấp dữ liệu cá nhân", "invalid disclosure"),
                f" at {path or '/'}: ",
                fault,
            )
        )
        self.path = path
        self.fault = fault


def read_disclosure(raw: bytes) -> tuple[Disclosure, ParsedJws]:
    """
    Parse a disclosure file without verifying its signature.

    Raises only :class:`DisclosureError`, for any input that :meth:`Disclosure.signed` could not have written.
    """
    try:
        parsed = parse_jws(raw.strip(), DISCLOSURE)
        parse_payload(parsed.payload)
    except MalformedError as error:
        raise DisclosureError(error.path, f"expected {error.expected}") from None
    try:
        return Disclosure.model_validate_json(parsed.payload), parsed
    except ValidationError as error:
        raise misformed(error) from None


def misformed(error: ValidationError) -> DisclosureError:
    """Convert the first validation error into a ``DisclosureError`` that omits the invalid value."""
    first = error.errors(include_url=False, include_context=False, include_input=False)[0]
    return DisclosureError("/".join(str(part) for part in first["loc"]), first["msg"])
