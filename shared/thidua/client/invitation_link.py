"""
The secret of an invitation link and its one-time key, in the format that ``invitation_link.js`` reads.

The secret is a P-256 private scalar. It is placed in the link's fragment, which browsers do not send.
"""

from dataclasses import dataclass, field
from typing import Final

from cryptography.hazmat.primitives.asymmetric import ec

from thidua.client.invitation import JOIN_PATH, reference_of
from thidua.contracts.units import InvitationIssued
from thidua.signing import Algorithm, SigningKey, possession_proof
from thidua.signing.base64url import encode_base64url

_SCALAR_BYTES: Final = 32


@dataclass(frozen=True, slots=True)
class InvitationLink:
    """A link that invites someone to register a signing key. It contains a newly generated one-time key."""

    _private: ec.EllipticCurvePrivateKey = field(
        default_factory=lambda: ec.generate_private_key(ec.SECP256R1()), repr=False
    )

    @property
    def secret(self) -> str:
        """The one-time private key, encoded for the link's URL fragment."""
        return encode_base64url(
            self._private.private_numbers().private_value.to_bytes(_SCALAR_BYTES)
        )

    @property
    def public_reference(self) -> str:
        """The public value that the link's holder sends to the server to look up the invitation."""
        return reference_of(self.secret)

    def url(self, site: str, path: str = JOIN_PATH) -> str:
        """Return the invitation link's full URL, given the site's base URL."""
        return f"{site.rstrip('/')}{path}#{self.secret}"

    def to_invitation_event(self, origin: str, authority: str) -> InvitationIssued:
        """Return the event data that invites a member of *authority*'s staff."""
        return self.to_invitation_for(origin, f"/authorities/{authority}")

    def to_invitation_for(self, origin: str, owner: str) -> InvitationIssued:
        """Return the event data that invites somebody to sign for *owner*, such as ``/units/LCA``."""
        key = SigningKey(Algorithm.ES256, self._private)
        kid = f"{owner.rpartition('/')[2]}/moi-{self.public_reference}"
        return InvitationIssued(
            kid=kid,
            owner=owner,
            alg="ES256",
            spki=key.verifying_key.spki,
            proof=possession_proof(key, origin, kid),
        )
