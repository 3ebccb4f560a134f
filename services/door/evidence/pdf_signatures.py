"""Validation of the digital signatures in one PDF. Only the parser subprocess imports this module."""

import asyncio
from collections.abc import Callable, Generator, Iterator, Sequence
from contextlib import contextmanager
from datetime import UTC, datetime
from functools import cache, partial
from typing import Any, BinaryIO, Final

from asn1crypto.x509 import Certificate, Name
from cryptography.hazmat.primitives.serialization import Encoding
from cryptography.x509 import load_pem_x509_certificates
from pyhanko.pdf_utils.generic import Reference
from pyhanko.pdf_utils.reader import PdfFileReader
from pyhanko.sign.diff_analysis import (
    DEFAULT_DIFF_POLICY,
    FormUpdatingRule,
    GenericFieldModificationRule,
    SigFieldCreationRule,
    SigFieldModificationRule,
    StandardDiffPolicy,
    SuspiciousModification,
)
from pyhanko.sign.fields import enumerate_sig_fields
from pyhanko.sign.validation import EmbeddedPdfSignature, SignatureCoverageLevel
from pyhanko.sign.validation.generic_cms import async_validate_cms_signature
from pyhanko.sign.validation.settings import KeyUsageConstraints
from pyhanko_certvalidator import ValidationContext

from services.door.evidence.revocation import is_revoked, parse_revocation_lists

Fields = dict[str, Any]
"""The fields of one ``signatures.Signature``; those not yet determined are absent."""

MAX_SIGNATURES: Final = 50
MAX_NAME_LENGTH: Final = 200
_ANY_KEY_USAGE: Final = KeyUsageConstraints(key_usage=frozenset())
"""A key usage constraint that accepts any certificate from a trusted authority, whatever its declared purpose."""
_SHA1_FORMAT: Final = "/adbe.pkcs7.sha1"
"""The format that signs the SHA-1 digest of the document instead of the document (ISO 32000-1, 12.8.3.3)."""
_FORMATS: Final = frozenset({"/adbe.pkcs7.detached", "/ETSI.CAdES.detached", _SHA1_FORMAT})
_TIMESTAMP_FORMAT: Final = "/ETSI.RFC3161"
_SEALING_POLICY: Final = StandardDiffPolicy(
    global_rules=DEFAULT_DIFF_POLICY.global_rules,
    form_rule=FormUpdatingRule(
        field_rules=[
            SigFieldCreationRule(allow_new_visible_after_certify=True),  # type: ignore[no-untyped-call]
            SigFieldModificationRule(),
            GenericFieldModificationRule(),
        ]
    ),
    # Signing tools free object numbers that they never used. _changed_fields checks the others.
    reject_object_freeing=False,
)
"""The changes that may follow a signature: an official paper is signed first and visibly sealed afterwards."""


def validate_signatures(
    pdf: BinaryIO, moment: datetime, trust_pem: bytes
) -> Generator[list[Fields]]:
    """
    Validate a PDF's digital signatures, and yield the list of results repeatedly as more of the checks finish.

    The results are in signing order. Validity and trust are checked first, because comparing revisions can
    exceed the time limit. *trust_pem* holds the operator's certificates and revocation lists.
    """
    signatures: list[EmbeddedPdfSignature] = []
    unchecked: list[Fields] = [{"validity": "unreadable"}]
    with _ignoring_malformed_input():
        reader = PdfFileReader(pdf, strict=False)
        if reader.encrypted:
            # Such a file opens without a password; its password only protects it against changes.
            reader.decrypt("")
        signatures, unchecked = _find_signatures(reader)
    results: list[Fields] = [{"validity": "unreadable"} for _ in signatures]
    yield results + unchecked
    if not signatures:
        return
    for signature, result in zip(signatures, results, strict=True):
        with _ignoring_malformed_input():
            result.update(_validate_signature(signature, signatures, moment, trust_pem))
        yield results + unchecked
    changed_fields = cache(partial(_changed_fields, reader))
    # The last signature has the fewest revisions after it.
    for signature, result in reversed(list(zip(signatures, results, strict=True))):
        if result["validity"] == "valid":
            with _ignoring_malformed_input():
                result["changes"] = _classify_changes_after_signing(signature, changed_fields)
            yield results + unchecked


@contextmanager
def _ignoring_malformed_input() -> Iterator[None]:
    """
    Suppress errors from the PDF libraries, leaving that check undetermined.

    They raise many built-in exceptions for bad files.
    """
    try:
        yield
    except MemoryError:
        raise
    except Exception:  # noqa: BLE001 - see the docstring
        return


def _find_signatures(reader: PdfFileReader) -> tuple[list[EmbeddedPdfSignature], list[Fields]]:
    """Return a PDF's signatures that can be validated, and a ready result for each signature that cannot be read."""
    fields = list(enumerate_sig_fields(reader, filled_status=True))
    has_usage_rights = "/Perms" in reader.root and "/UR3" in reader.root["/Perms"]
    # The caller has seen signed byte ranges, so a file without signature fields is not simply unsigned.
    if len(fields) > MAX_SIGNATURES or not (fields or has_usage_rights):
        return [], [{"validity": "unreadable"}]
    signatures: list[EmbeddedPdfSignature] = []
    unchecked: list[Fields] = []
    for name, value, field in fields:
        signature_format = value.get_object().get("/SubFilter")
        if signature_format in _FORMATS:
            signature = None
            with _ignoring_malformed_input():
                signature = EmbeddedPdfSignature(reader, field, name)
            if signature is None:
                unchecked.append({"validity": "unreadable"})
            else:
                signatures.append(signature)
        elif signature_format != _TIMESTAMP_FORMAT:
            unchecked.append({"validity": "unsupported"})
    return sorted(signatures, key=lambda signature: signature.signed_revision), unchecked


def _validate_signature(
    signature: EmbeddedPdfSignature,
    in_file: Sequence[EmbeddedPdfSignature],
    moment: datetime,
    trust_pem: bytes,
) -> Fields:
    roots, intermediates = _installed_certificates(trust_pem)
    for other in in_file:
        with _ignoring_malformed_input():
            intermediates += other.other_embedded_certs
    context = ValidationContext(
        trust_roots=roots, other_certs=intermediates, moment=moment, allow_fetching=False
    )
    if signature.signer_info["signature_algorithm"]["algorithm"].native == "rsassa_pkcs1v15":
        # VGCACrypto 1.0.11 writes parameters that this algorithm does not have. They are not signed.
        signature.signer_info["signature_algorithm"] = {"algorithm": "rsassa_pkcs1v15"}
    signs_digest = signature.sig_object["/SubFilter"] == _SHA1_FORMAT
    status = asyncio.run(
        async_validate_cms_signature(
            signature.signed_data,
            raw_digest=None if signs_digest else signature.compute_digest(),
            validation_context=context,
            key_usage_settings=_ANY_KEY_USAGE,
        )
    )
    is_valid = status.intact and status.valid
    if signs_digest:
        signed_digest = bytes(signature.signed_data["encap_content_info"]["content"])
        is_valid = is_valid and signed_digest == signature.compute_digest("sha1")
    crls = parse_revocation_lists(trust_pem)
    chain = status.validation_path or (status.signing_cert,)
    revoked = any(is_revoked(certificate, crls, moment) for certificate in chain)
    result: Fields = {
        "validity": "valid" if is_valid else "invalid",
        "trust": "revoked" if revoked else "trusted" if status.trusted else "unverified",
    }
    with _ignoring_malformed_input():
        result["signer"] = _display_name(status.signing_cert.subject)
        result["issuer"] = _display_name(status.signing_cert.issuer)
        if (signed_at := signature.self_reported_timestamp) is not None:
            result["signed"] = signed_at.astimezone(UTC).isoformat()
    return result


def _installed_certificates(pem: bytes) -> tuple[list[Certificate], list[Certificate]]:
    """
    Split the operator's certificates into trust anchors and intermediates.

    A certificate whose issuer is also installed is an intermediate, so its validity period and its issuer's
    constraints apply.
    """
    loaded = load_pem_x509_certificates(pem) if b"BEGIN CERTIFICATE" in pem else []
    roots: list[Certificate] = []
    intermediates: list[Certificate] = []
    for item in loaded:
        has_issuer = item.issuer != item.subject and any(c.subject == item.issuer for c in loaded)
        certificate = Certificate.load(item.public_bytes(Encoding.DER))
        (intermediates if has_issuer else roots).append(certificate)
    return roots, intermediates


def _classify_changes_after_signing(
    signature: EmbeddedPdfSignature, changed_fields: Callable[[int], set[str] | None]
) -> str:
    coverage = signature.evaluate_signature_coverage()
    if coverage is SignatureCoverageLevel.ENTIRE_FILE:
        return "none"
    if coverage is not SignatureCoverageLevel.ENTIRE_REVISION:
        return "content"
    changed: set[str] = set()
    for revision in range(signature.signed_revision + 1, signature.reader.xrefs.total_revisions):
        if (fields := changed_fields(revision)) is None:
            return "content"
        changed |= fields
    filled = changed - {name for name, _, _ in enumerate_sig_fields(signature.reader)}
    if (locks := signature.fieldmdp) is not None and any(map(locks.is_locked, filled)):
        return "content"
    return "form" if filled else "signatures" if changed else "none"


def _changed_fields(reader: PdfFileReader, revision: int) -> set[str] | None:
    """Return the form fields that one revision changes, or ``None`` if it changes other content."""
    old, new = (reader.get_historical_resolver(number) for number in (revision - 1, revision))
    if freed := {reference.idnum for reference in new.refs_freed_in_revision()}:  # type: ignore[no-untyped-call]
        # Freeing an object that is in use removes it from the page.
        for earlier in range(revision):
            for written in reader.xrefs.explicit_refs_in_revision(earlier):
                reference = Reference(written.idnum, written.generation, old)
                if written.idnum in freed and old.usage_map.usages_of(reference):
                    return None
    try:
        return set(_SEALING_POLICY.apply(old, new).changed_form_fields)
    except SuspiciousModification:
        return None


def _display_name(name: Name) -> str:
    """Format a certificate name as the person or office followed by the organisation."""
    attributes = name.native
    parts = (attributes.get(part) for part in ("common_name", "organization_name"))
    texts = [value if isinstance(value, str) else ", ".join(value) for value in parts if value]
    return ", ".join(dict.fromkeys(texts))[:MAX_NAME_LENGTH]
