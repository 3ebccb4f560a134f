"""Certificate revocation lists (RFC 5280, section 5) that the operator keeps in the file of trusted roots."""

from collections.abc import Iterable
from datetime import datetime
from typing import Final

from asn1crypto.x509 import Certificate, Name
from cryptography.x509 import CertificateRevocationList, load_pem_x509_crl

_BEGIN: Final = b"-----BEGIN X509 CRL-----"


def parse_revocation_lists(pem: bytes) -> list[CertificateRevocationList]:
    """Parse every certificate revocation list in a PEM file, raising :class:`ValueError` if one is malformed."""
    return [load_pem_x509_crl(_BEGIN + part) for part in pem.split(_BEGIN)[1:]]


def is_revoked(
    certificate: Certificate, lists: Iterable[CertificateRevocationList], moment: datetime
) -> bool:
    """
    Return whether a certificate had been revoked by the given time, according to its issuer's revocation list.

    Expired lists are still used, because this system does not download newer ones and a revoked certificate
    must stay revoked. A list's own signature is not checked: the operator put it in the file of trusted root
    certificates.
    """
    entries = (
        crl.get_revoked_certificate_by_serial_number(certificate.serial_number)
        for crl in lists
        if Name.load(crl.issuer.public_bytes()) == certificate.issuer
    )
    return any(entry is not None and entry.revocation_date_utc <= moment for entry in entries)
