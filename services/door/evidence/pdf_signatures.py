"""
Reads the digital signatures of one PDF, as a process of its own that ``signatures`` starts.

A file can be made to take all time and memory there is. This process has little of both, and ends when that is not enough.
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

from services.door.evidence.revocation import is_revoked, revocation_lists

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from asn1crypto.x509 import Name
    from pyhanko.sign.validation import PdfSignatureStatus

MOST_MEMORY: Final = 256 * 1024 * 1024
MOST_SECONDS: Final = 20
"""Of computing, however busy the machine is."""
MOST_SIGNATURES: Final = 50
MOST_LETTERS: Final = 200
_ANY_USE: Final = KeyUsageConstraints(key_usage=frozenset())
"""Who has a certificate of a trusted authority may sign with it, whatever it says it is for."""


def main() -> None:
    """The PDF at standard input, then as arguments the moment of the check and a PEM file of trusted roots; JSON comes out."""
    resource.setrlimit(resource.RLIMIT_DATA, (MOST_MEMORY, MOST_MEMORY))
    resource.setrlimit(resource.RLIMIT_CPU, (MOST_SECONDS, MOST_SECONDS))
    moment, *roots = sys.argv[1:]
    checked = datetime.fromtimestamp(int(moment) / 1000, UTC)
    json.dump([*_signatures(sys.stdin.buffer, checked, roots)], sys.stdout)


def _signatures(pdf: BinaryIO, moment: datetime, roots: Sequence[str]) -> Iterator[dict[str, Any]]:
    reader = PdfFileReader(pdf, strict=False)
    if reader.encrypted:
        # Whoever opens such a file needs no password; it has one against changes.
        reader.decrypt("")
    known = (one for file in roots for one in load_pem_x509_certificates(Path(file).read_bytes()))
    trusted = [Certificate.load(one.public_bytes(Encoding.DER)) for one in known]
    lists = [one for file in roots for one in revocation_lists(Path(file).read_bytes())]
    found = reader.embedded_regular_signatures
    if len(found) > MOST_SIGNATURES:
        yield {"state": "unreadable"}
        return
    for one in found:
        context = ValidationContext(trust_roots=trusted, moment=moment, allow_fetching=False)
        try:
            status = validate_pdf_signature(one, context, key_usage_settings=_ANY_USE)
        except (PdfError, ValueError):
            yield {"state": "unreadable"}
            continue
        said = status.signer_reported_dt
        chain = status.validation_path or (status.signing_cert,)
        revoked = any(is_revoked(certificate, lists, moment) for certificate in chain)
        yield {
            "state": _state(status, revoked=revoked),
            "signer": _named(status.signing_cert.subject),
            "issuer": _named(status.signing_cert.issuer),
            "signed": None if said is None else said.astimezone(UTC).isoformat(),
        }


def _state(status: PdfSignatureStatus, *, revoked: bool) -> str:
    if not (status.intact and status.valid):
        return "changed"
    if revoked:
        return "revoked"
    covers_its_revision = status.coverage >= SignatureCoverageLevel.ENTIRE_REVISION
    # Whoever signs next adds to the file, and so does who fills in a form that the signer left open.
    if not covers_its_revision or status.modification_level is ModificationLevel.OTHER:
        return "partial"
    return "trusted" if status.trusted else "intact"


def _named(name: Name) -> str:
    """The person or office of a certificate, then the organisation it belongs to."""
    told = name.native
    parts = (told.get(part) for part in ("common_name", "organization_name"))
    texts = [one if isinstance(one, str) else ", ".join(one) for one in parts if one]
    return ", ".join(dict.fromkeys(texts))[:MOST_LETTERS]


if __name__ == "__main__":
    main()
