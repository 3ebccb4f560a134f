"""Offline validation of the digital signatures in stored PDFs: whether each is intact and who signed it."""

from collections.abc import Generator
from datetime import datetime
from pathlib import Path
from tempfile import TemporaryFile
from typing import Any, BinaryIO, Final, NamedTuple

import structlog

from services.common.parser_runner import PARSERS, ParserFailedError, ParserLimitError
from services.door.evidence.store import (
    EvidenceStore,
    FileUsageRecord,
    StoreDamagedError,
    translate_disk_full,
)
from thidua.clock import from_ms
from thidua.contracts.units import SignatureCheck
lazy from services.door.evidence.pdf_signatures import (
    validate_signatures,  # only the subprocess needs pyHanko
)

log = structlog.get_logger(__name__)

_SIGNATURE_MARKER: Final = b"/ByteRange"
"""The PDF key that lists the signed byte ranges. It appears uncompressed in every signed PDF."""


class Signature(NamedTuple):
    """
    One digital signature in a PDF.

    *signer* and *issuer* are the names in the certificate. *signed* is the signing time claimed by the
    signer.
    """

    check: SignatureCheck
    signer: str = ""
    issuer: str = ""
    signed: str | None = None

    def to_json_dict(self) -> dict[str, Any]:
        """Return the signature as JSON data."""
        return {
            "state": self.check.state,
            "signer": self.signer,
            "issuer": self.issuer,
            "signed": self.signed,
            **self.check.model_dump(),
            "findings": self.check.finding_codes,
        }


_UNREADABLE: Final = (Signature(SignatureCheck(validity="unreadable")),)


class SignatureReader:
    """A reader of the signatures in the PDFs in *store*, which trusts the certificates in the PEM file *roots*."""

    def __init__(self, store: EvidenceStore, folder: Path, roots: Path | None) -> None:
        self._store = store
        self._folder = folder
        self._roots = roots

    def read_signatures(self, use: FileUsageRecord) -> tuple[Signature, ...] | None:
        """
        Return a stored PDF's digital signatures, or ``None`` if the server is too busy to read them.

        The signatures are validated as of the time at which the file was stored. This call blocks.
        """
        if use.kind != "pdf":
            return ()
        try:
            with translate_disk_full(self._folder), TemporaryFile(dir=self._folder) as file:
                return (
                    self._run_validator(file, use.at_ms) if self._download(use.sha256, file) else ()
                )
        except StoreDamagedError as error:
            log.error("evidence_damaged", sha256=error.sha256)  # noqa: TRY400 - a traceback adds nothing
            return _UNREADABLE

    def _download(self, sha256: str, file: BinaryIO) -> bool:
        """Copy a PDF from the evidence store into an open file, and return whether the PDF contains a digital signature."""
        is_signed, tail = False, b""
        for chunk in self._store.read(sha256):
            is_signed = is_signed or _SIGNATURE_MARKER in tail + chunk
            tail = chunk[-len(_SIGNATURE_MARKER) :]
            file.write(chunk)
        file.seek(0)
        return is_signed

    def _run_validator(self, file: BinaryIO, moment_ms: int) -> tuple[Signature, ...] | None:
        trust_pem = b"" if self._roots is None else self._roots.read_bytes()
        try:
            results = PARSERS.run(_validate_signatures, from_ms(moment_ms), trust_pem, file=file)
        except ParserLimitError as error:
            log.warning("signatures_not_read", limit=error.limit)
            results = error.partial or []
            if not any(fields["validity"] != "unreadable" for fields in results):
                return None if error.limit == "busy" else _UNREADABLE
        except ParserFailedError as error:
            log.warning("signatures_unreadable", error=str(error))
            return _UNREADABLE
        return tuple(map(_signature_from_fields, results))


def _signature_from_fields(fields: dict[str, Any]) -> Signature:
    check = {name: value for name, value in fields.items() if name in SignatureCheck.model_fields}
    names = {name: value for name, value in fields.items() if name not in check}
    return Signature(SignatureCheck(**check), **names)


def _validate_signatures(
    pdf: BinaryIO, moment: datetime, trust_pem: bytes
) -> Generator[list[dict[str, Any]]]:
    yield from validate_signatures(pdf, moment, trust_pem)
