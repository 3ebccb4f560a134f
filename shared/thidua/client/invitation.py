"""
Invitation links, and what a site says about an invitation.

A link's fragment is the private half of a one-time P-256 key. The site is asked by a hash of it.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from hashlib import sha256
from http import HTTPStatus
from typing import Any, Final, Literal

import httpx
from cryptography.hazmat.primitives.asymmetric import ec
from pydantic import BaseModel, ValidationError

from thidua.client.answers import (
    NoVerdictError,
    has_fields,
    is_problem,
    naming_certificate,
    read_answer,
)
from thidua.contracts.base import Code, Kid, Source
from thidua.errors import MalformedError, RejectError, RetryError
from thidua.language import both, concat
from thidua.network import CertificateError, Transport
from thidua.signing import Algorithm, SigningKey
from thidua.signing.base64url import decode_base64url
lazy from thidua.client.client_proof import ClientProof

JOIN_PATH: Final = "/tham-gia"
SETUP_PATH: Final = "/cai-dat"
_REFERENCE_DIGITS: Final = 16
_LINK: Final = re.compile(
    rf"(https?://[^\s/#?@]+)(?:/en)?(?:{JOIN_PATH}|{SETUP_PATH})(?:\?[^\s#]*)?#([\w-]{{43}})"
)


class InvitationError(RejectError):
    """The link or its invitation cannot be used."""

    remedy = both(
        "Hãy chép lại toàn bộ đường dẫn, hoặc đề nghị nơi đã mời gửi giấy mời mới.",
        "Copy the whole link again, or ask the inviter for a new invitation.",
    )


class NotJoinedYetError(RetryError):
    """The site gave no answer, or the key is not valid yet. ``needs_attention`` is true if waiting will not help."""

    remedy = both(
        "Chạy lại lệnh này trong cùng thư mục, với cùng giấy mời, để làm tiếp.",
        "Run this command again in the same folder, with the same invitation, to resume.",
    )

    def __init__(self, reason: str, *, needs_attention: bool = False) -> None:
        super().__init__(reason)
        self.needs_attention = needs_attention


class Invitation(BaseModel):
    """An invitation as the site describes it. ``new_kid`` and ``request`` are those of the key that accepted it."""

    origin: str
    authority: Code
    owner: Source
    name: str
    kid: Kid
    spki: str
    use: str
    status: Literal["open", "pending", "used", "revoked", "expired"]
    needs_confirmation: bool
    used_kids: list[str]
    new_kid: Kid | None
    request: dict[str, str] | None

    @property
    def code(self) -> str:
        """The code of the invited unit or authority."""
        return self.owner.rpartition("/")[2]

    def free_kid(self, name: str) -> str:
        """Return a key id for *name*, numbered if it is taken."""
        kid, number = f"{self.code}/{name}", 1
        while kid in self.used_kids:
            number += 1
            kid = f"{self.code}/{name}-{number}"
        return kid

    def was_accepted_with(self, key: SigningKey) -> bool:
        """Return whether the invitation was used to register *key*."""
        return (self.request or {}).get("spki") == key.verifying_key.spki


def reference_of(secret: str) -> str:
    """Return the public value by which the holder of a link's *secret* finds its invitation."""
    return sha256(f"thidua-invitation\n{secret}".encode()).hexdigest()[:_REFERENCE_DIGITS]


@dataclass(frozen=True, slots=True)
class Link:
    """A parsed invitation link."""

    site: str
    reference: str
    key: SigningKey = field(repr=False)

    @classmethod
    def parse(cls, text: str) -> Link:
        """Parse a link, ignoring text around it. The :class:`InvitationError` never quotes *text*."""
        error = InvitationError(
            concat(
                both("Đây không phải đường dẫn giấy mời", "This is not an invitation link"),
                f": https://…{JOIN_PATH}#…",
            )
        )
        match = _LINK.search(text)
        if match is None:
            raise error
        site, secret = match.groups()
        try:
            httpx.URL(site)
            scalar = int.from_bytes(decode_base64url(secret))
            private = ec.derive_private_key(scalar, ec.SECP256R1())
        except httpx.InvalidURL, MalformedError, ValueError:
            raise error from None
        return cls(site, reference_of(secret), SigningKey(Algorithm.ES256, private))

    def fetch_invitation(self, proof: ClientProof) -> Invitation:
        """Fetch the invitation, and check that it is the one for this link's key."""
        document = self._get(f"{JOIN_PATH}/{self.reference}.json", proof, _is_invitation)
        if not document:
            raise InvitationError(
                both(
                    f"{self.site} không có giấy mời này. Nếu giấy mời vừa được lập, hãy thử lại sau ít giây.",
                    f"{self.site} has no such invitation. If it was issued just now, try again in a few seconds.",
                )
            )
        invitation = Invitation.model_validate(document)
        if invitation.spki != self.key.verifying_key.spki:
            raise InvitationError(
                both(
                    "Khóa công khai của giấy mời không khớp với đường dẫn.",
                    "The invitation's public key does not match the link.",
                )
            )
        return invitation

    def fetch_data(self, path: str, proof: ClientProof) -> Any:
        """Fetch the data of one of the API's answers."""
        return self._get(path, proof, has_fields("position", "data"))["data"]

    def _get(self, path: str, proof: ClientProof, is_expected: Callable[[Any], bool]) -> Any:
        transport = Transport(proof.verify)
        try:
            with httpx.Client(timeout=30, transport=transport, auth=proof.auth) as http:
                response = http.get(self.site + path, headers=proof.headers)
            # Every release answers an unknown reference with an empty object.
            is_unknown = (response.status_code, response.content) == (HTTPStatus.NOT_FOUND, b"{}")
            if is_unknown and path.startswith(JOIN_PATH):
                return {}
            document = read_answer(response, is_expected)
        except httpx.HTTPError as error:
            silence = both(
                "không trả lời; hãy kiểm tra mạng, địa chỉ, http hay https",
                "no answer; check the network, the address, and http or https",
            )
            reason = concat(silence, f" ({error!r})")
            unanswered = NotJoinedYetError(
                concat(f"{self.site}: ", reason),
                needs_attention=isinstance(error, CertificateError),
            )
            raise naming_certificate(unanswered, self.site, error) from None
        except NoVerdictError as error:
            reason = concat(f"{self.site}: ", error.reason)
            raise NotJoinedYetError(reason, needs_attention=error.needs_attention) from None
        if is_problem(document):
            detail = both(f"{document.get('detail_vi')}", f"{document.get('detail_en')}")
            reason = concat(f"{self.site}: ", detail)
            raise (
                NotJoinedYetError(reason) if document.get("retryable") else InvitationError(reason)
            )
        return document


def _is_invitation(document: object) -> bool:
    try:
        Invitation.model_validate(document)
    except ValidationError:
        return False
    return True
