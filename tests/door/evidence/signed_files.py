"""PDFs signed with test-only keys and certificates."""

import io
import warnings
from datetime import timedelta
from functools import cache

from cryptography import x509
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding

from tests.support import certificates
from tests.support.clock import real_now

with warnings.catch_warnings():
    # pyHanko refers to key types that its dependencies have deprecated.
    warnings.simplefilter("ignore")
    from pyhanko.keys import load_certs_from_pemder_data, load_private_key_from_pemder_data
    from pyhanko.pdf_utils import generic
    from pyhanko.pdf_utils.incremental_writer import IncrementalPdfFileWriter
    from pyhanko.pdf_utils.writer import PageObject, PdfFileWriter
    from pyhanko.sign import fields, signers
    from pyhanko_certvalidator.registry import SimpleCertificateStore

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
def plain(pages: int = 1, content_bytes: int = 0) -> bytes:
    """Return an unsigned PDF; *content_bytes* enlarges the pages' content, as scanned images would."""
    writer, output = PdfFileWriter(), io.BytesIO()
    text = writer.add_object(generic.StreamObject(stream_data=b"BT ET".ljust(content_bytes)))
    size = generic.ArrayObject(map(generic.NumberObject, (0, 0, 595, 842)))
    for _ in range(pages):
        writer.insert_page(PageObject(contents=text, media_box=size))
    writer.write(output)
    return output.getvalue()


@cache
def signed(*names: str) -> bytes:
    """Return the one-page PDF signed once for each signature field in *names*, in order."""
    content = plain()
    for field in names:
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


def stamped(
    content: bytes, field: str, signer: signers.Signer | None = None, *, certify: bool = False
) -> bytes:
    """Return a PDF with one more visible signature, as a head of office or a clerk with the seal adds it."""
    metadata = signers.PdfSignatureMetadata(field_name=field, certify=certify)
    place = fields.SigFieldSpec(field, box=(100, 100, 250, 160))
    writer = IncrementalPdfFileWriter(io.BytesIO(content))
    return signers.sign_pdf(writer, metadata, signer or _signer(), new_field_spec=place).getvalue()


def with_freed_object(content: bytes, *, page_content: bool) -> bytes:
    """Return a PDF with an update that frees either the first page's content or an unused object number."""
    reader = IncrementalPdfFileWriter(io.BytesIO(content)).prev
    size, page = int(reader.trailer["/Size"]), reader.root["/Pages"]["/Kids"][0]
    number, generation = (page.raw_get("/Contents").idnum, 1) if page_content else (size, 65535)
    trailer = (size + 1, reader.root_ref.idnum, reader.last_startxref, len(content) + 1)
    return (
        content
        + b"\nxref\n%d 1\n0000000000 %05d f \n" % (number, generation)
        + b"trailer\n<< /Size %d /Root %d 0 R /Prev %d >>\nstartxref\n%d\n%%%%EOF\n" % trailer
    )


def signed_under_intermediate(*, embedded: bool) -> tuple[bytes, bytes]:
    """Return a PDF whose signer's certificate comes from an intermediate CA, and that CA's certificate."""
    now, middle = real_now(), x509.Name.from_rfc4514_string("CN=Example Intermediate CA")
    validity = now - timedelta(hours=1), now + timedelta(hours=1)
    intermediate, leaf = (
        x509.CertificateBuilder(issuer, subject, certificates.KEY.public_key(), 7, *validity)
        .add_extension(x509.BasicConstraints(ca=subject == middle, path_length=None), critical=True)
        .sign(certificates.KEY, SHA256())
        .public_bytes(Encoding.PEM)
        for issuer, subject in (
            (certificates.AUTHORITY, middle),
            (middle, x509.Name.from_rfc4514_string(f"CN={SIGNER}")),
        )
    )
    chain = SimpleCertificateStore.from_certs(
        load_certs_from_pemder_data(intermediate) if embedded else ()
    )
    [certificate] = load_certs_from_pemder_data(leaf)
    signer = signers.SimpleSigner(certificate, _signer().signing_key, chain)
    return stamped(plain(), "head", signer), intermediate


def revocation_list(
    days_ago: int, *, serial: int = 0, issuer: x509.Name = certificates.AUTHORITY
) -> bytes:
    """Return a revocation list, valid for a week, that revokes the test signer's certificate or the one with *serial*."""
    when = real_now() - timedelta(days=days_ago)
    certificate = _signer().signing_cert
    assert certificate is not None
    entry = x509.RevokedCertificateBuilder(serial or certificate.serial_number, when).build()
    builder = x509.CertificateRevocationListBuilder(issuer, when, when + timedelta(days=7))
    return (
        builder.add_revoked_certificate(entry)
        .sign(certificates.KEY, SHA256())
        .public_bytes(Encoding.PEM)
    )
