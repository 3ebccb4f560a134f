"""PDFs signed with test-only keys and certificates."""

from __future__ import annotations

import io
import warnings
from datetime import UTC, datetime, timedelta
from functools import cache

from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding

from tests import certificates

with warnings.catch_warnings():
    # pyHanko refers to key types that its dependencies have deprecated.
    warnings.simplefilter("ignore")
    from pyhanko.keys import load_certs_from_pemder_data, load_private_key_from_pemder_data
    from pyhanko.pdf_utils import generic
    from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
    from pyhanko.pdf_utils.writer import PageObject, PdfFileWriter
    from pyhanko.sign import signers

ROOT = certificates.issued(certificates.AUTHORITY)
SIGNER = "Người ký thử"
OFFICE = "Sở thử"


@cache
def _signer() -> signers.SimpleSigner:
    name = x509.Name.from_rfc4514_string(f"CN={SIGNER},O={OFFICE},C=VN")
    [certificate] = load_certs_from_pemder_data(certificates.issued(name))
    key = load_private_key_from_pemder_data(certificates.PRIVATE, passphrase=None)
    return signers.SimpleSigner(signing_cert=certificate, signing_key=key, cert_registry=None)


@cache
def plain() -> bytes:
    """Return an unsigned one-page PDF."""
    writer, output = PdfFileWriter(), io.BytesIO()
    text = writer.add_object(generic.StreamObject(stream_data=b"BT ET"))
    size = generic.ArrayObject(map(generic.NumberObject, (0, 0, 595, 842)))
    writer.insert_page(PageObject(contents=text, media_box=size))
    writer.write(output)
    return output.getvalue()


@cache
def signed(*fields: str) -> bytes:
    """Return the one-page PDF signed once for each signature field in *fields*, in order."""
    content = plain()
    for field in fields:
        writer = IncrementalPdfFileWriter(io.BytesIO(content))
        metadata = signers.PdfSignatureMetadata(field_name=field)
        content = signers.sign_pdf(writer, metadata, signer=_signer()).getvalue()
    return content


def edited_after_signing(content: bytes) -> bytes:
    """Return a signed PDF with text added afterwards in an incremental update, as a PDF editor would save it."""
    writer, output = IncrementalPdfFileWriter(io.BytesIO(content)), io.BytesIO()
    text = generic.StreamObject(stream_data=b"BT ET BT ET")
    writer.add_stream_to_page(0, writer.add_object(text))
    writer.write(output)
    return output.getvalue()


def revocation_list(
    days_ago: int, *, serial: int = 0, issuer: x509.Name = certificates.AUTHORITY
) -> bytes:
    """Return a revocation list, valid for a week, that revokes the test signer's certificate or the one with *serial*."""
    when = datetime.now(UTC) - timedelta(days=days_ago)
    certificate = _signer().signing_cert
    assert certificate is not None
    entry = x509.RevokedCertificateBuilder(serial or certificate.serial_number, when).build()
    builder = x509.CertificateRevocationListBuilder(issuer, when, when + timedelta(days=7))
    return (
        builder.add_revoked_certificate(entry)
        .sign(certificates.KEY, SHA256())
        .public_bytes(Encoding.PEM)
    )
