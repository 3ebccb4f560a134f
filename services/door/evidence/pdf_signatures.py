"""
A subprocess, started by ``signatures``, that reads the digital signatures in one PDF.

A crafted file can consume unlimited time and memory, so this process runs with tight limits and exits if it
exceeds them.
"""

from __future__ import annotations

import json
import resource
import sys
from datetime import UTC, datetime
from pathlib import Path
from typing import TYPE_CHECKING, Any, BinaryIO, Final

from asn1crypto.x509 import Certificate
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509 import load_pem_x509_certificates
from pyhanko.pdf_utils.misc import PdfError
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.diff_analysis import ModificationLevel
from pyhanko.sign.validation import (
    SignatureCoverageLevel,
    validate_pdf_signature,
)
from pyhanko.sign.validation.settings import KeyUsageConstraints
from pyhanko_certvalidator import ValidationContext

from services.door.evidence.revocation import is_revoked, parse_revocation_lists

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from asn1crypto.x509 import Name
    from pyhanko.sign.validation import PdfSignatureStatus

MAX_MEMORY_BYTES: Final = 256 * 1024 * 1024
MAX_CPU_SECONDS: Final = 20
"""The CPU time limit in seconds, which does not depend on the machine's load."""
MAX_SIGNATURES: Final = 50
MAX_NAME_LENGTH: Final = 200
_ANY_KEY_USAGE: Final = KeyUsageConstraints(key_usage=frozenset())
"""A key usage constraint that accepts any certificate from a trusted authority, whatever its declared purpose."""


def main() -> None:
    """
    Read a PDF from standard input and print its signatures as JSON.

    The arguments are the validation time in milliseconds and a PEM file of trusted root certificates.
    """
    resource.setrlimit(resource.RLIMIT_DATA, (MAX_MEMORY_BYTES, MAX_MEMORY_BYTES))
    resource.setrlimit(resource.RLIMIT_CPU, (MAX_CPU_SECONDS, MAX_CPU_SECONDS))
    moment, *roots = sys.argv[1:]
    checked = datetime.fromtimestamp(int(moment) / 1000, UTC)
    json.dump([*_validate_signatures(sys.stdin.buffer, checked, roots)], sys.stdout)


def _validate_signatures(
    pdf: BinaryIO, moment: datetime, roots: Sequence[str]
) -> Iterator[dict[str, Any]]:
    reader = PdfFileReader(pdf, strict=False)
    if reader.encrypted:
        # Such a file opens without a password; its password only protects it against changes.
        reader.decrypt("")
    root_certificates = (
        root for file in roots for root in load_pem_x509_certificates(Path(file).read_bytes())
    )
    trusted = [Certificate.load(root.public_bytes(Encoding.DER)) for root in root_certificates]
    crls = [crl for file in roots for crl in parse_revocation_lists(Path(file).read_bytes())]
    signatures = reader.embedded_regular_signatures
    if len(signatures) > MAX_SIGNATURES:
        yield {"state": "unreadable"}
        return
    for signature in signatures:
        context = ValidationContext(trust_roots=trusted, moment=moment, allow_fetching=False)
        try:
            status = validate_pdf_signature(signature, context, key_usage_settings=_ANY_KEY_USAGE)
        except (PdfError, ValueError):
            yield {"state": "unreadable"}
            continue
        signed_at = status.signer_reported_dt
        chain = status.validation_path or (status.signing_cert,)
        revoked = any(is_revoked(certificate, crls, moment) for certificate in chain)
        yield {
            "state": _signature_state(status, revoked=revoked),
            "signer": _display_name(status.signing_cert.subject),
            "issuer": _display_name(status.signing_cert.issuer),
            "signed": None if signed_at is None else signed_at.astimezone(UTC).isoformat(),
        }


def _signature_state(status: PdfSignatureStatus, *, revoked: bool) -> str:
    if not (status.intact and status.valid):
        return "changed"
    if revoked:
        return "revoked"
    covers_its_revision = status.coverage >= SignatureCoverageLevel.ENTIRE_REVISION
    # Later signatures append to the file, and so does filling in a form that the signer left open.
    if not covers_its_revision or status.modification_level is ModificationLevel.OTHER:
        return "partial"
    return "trusted" if status.trusted else "intact"


def _display_name(name: Name) -> str:
    """Format a certificate name as the person or office followed by the organisation."""
    attributes = name.native
    parts = (attributes.get(part) for part in ("common_name", "organization_name"))
    texts = [value if isinstance(value, str) else ", ".join(value) for value in parts if value]
    return ", ".join(dict.fromkeys(texts))[:MAX_NAME_LENGTH]


if __name__ == "__main__":
    main()
