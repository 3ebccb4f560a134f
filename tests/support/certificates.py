"""Test certificates issued by a test CA; all share one key."""

from datetime import timedelta
from typing import Final

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from tests.support.clock import real_now

KEY: Final = ec.generate_private_key(ec.SECP256R1())
PRIVATE: Final = KEY.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
AUTHORITY: Final = x509.Name.from_rfc4514_string("CN=Example CA,C=VN")
LIFETIME: Final = timedelta(hours=12)
"""Some certificates are issued on import, and must outlast the slowest run."""


def issued(subject: x509.Name) -> bytes:
    """Return a PEM certificate for *subject*, valid for ``localhost``; if the subject is the CA, it is the CA's own."""
    now = real_now()
    certificate = (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(AUTHORITY)
        .public_key(KEY.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - timedelta(hours=1))
        .not_valid_after(now + LIFETIME)
        .add_extension(
            x509.BasicConstraints(ca=subject == AUTHORITY, path_length=None), critical=True
        )
        .add_extension(x509.SubjectAlternativeName([x509.DNSName("localhost")]), critical=False)
    )
    # From Python 3.13 on, a chain is refused without these extensions.
    if subject == AUTHORITY:
        usage = x509.KeyUsage(True, False, False, False, False, True, True, False, False)
        certificate = certificate.add_extension(usage, critical=True).add_extension(
            x509.SubjectKeyIdentifier.from_public_key(KEY.public_key()), critical=False
        )
    else:
        issuer = x509.AuthorityKeyIdentifier.from_issuer_public_key(KEY.public_key())
        certificate = certificate.add_extension(issuer, critical=False)
    return certificate.sign(KEY, hashes.SHA256()).public_bytes(Encoding.PEM)
