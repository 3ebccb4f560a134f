"""Certificate revocation lists (RFC 5280, section 5) that the operator keeps in the file of trusted roots."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from asn1crypto.x509 import Name
from cryptography.x509 import load_pem_x509_crl

if TYPE_CHECKING:
    from collections.abc import Iterable
    from datetime import datetime

    from asn1crypto.x509 import Certificate
    from cryptography.x509 import CertificateRevocationList

_BEGIN: Final = b"-----BEGIN X509 CRL-----"


def revocation_lists(pem: bytes) -> list[CertificateRevocationList]:
    """Every list in a PEM file; raises :class:`ValueError` when one is malformed."""
    return [load_pem_x509_crl(_BEGIN + part) for part in pem.split(_BEGIN)[1:]]


def is_revoked(
    certificate: Certificate, lists: Iterable[CertificateRevocationList], moment: datetime
) -> bool:
    """
    Whether a list of its issuer names *certificate* as revoked by *moment*.

    A list counts whatever its age: nothing renews it here, and a revocation must not lapse with it. It is believed as
    the roots beside it are, so its own signature is not checked.
    """
    entries = (
        one.get_revoked_certificate_by_serial_number(certificate.serial_number)
        for one in lists
        if Name.load(one.issuer.public_bytes()) == certificate.issuer
    )
    return any(one is not None and one.revocation_date_utc <= moment for one in entries)
