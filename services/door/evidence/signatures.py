"""Offline validation of the digital signatures in stored PDFs: whether each is intact and who signed it."""

from __future__ import annotations

import json
import subprocess
import sys
from tempfile import TemporaryFile
from typing import TYPE_CHECKING, BinaryIO, Final, NamedTuple

import structlog

from services.door.evidence.store import StoreDamagedError, translate_disk_full

if TYPE_CHECKING:
    from pathlib import Path

    from services.door.evidence.store import EvidenceStore, FileUsage
    from thidua.contracts.units import SignatureState

log = structlog.get_logger(__name__)

SECONDS: Final = 30.0
"""The wall-clock timeout in seconds for reading one PDF. The subprocess limits its own CPU time."""
_SIGNATURE_MARKER: Final = b"/ByteRange"
"""The PDF key that lists the signed byte ranges. It appears uncompressed in every signed PDF."""


class Signature(NamedTuple):
    """
    One digital signature in a PDF.

    *signer* and *issuer* are the names in the certificate. *signed* is the signing time claimed by the
    signer.
    """

    state: SignatureState
    signer: str = ""
    issuer: str = ""
    signed: str | None = None


class SignatureReader:
    """A reader of the signatures in the PDFs in *store*, which trusts the root certificates in the PEM file *roots*."""

    def __init__(self, store: EvidenceStore, folder: Path, roots: Path | None) -> None:
        self._store = store
        self._folder = folder
        self._roots = roots

    def read_signatures(self, use: FileUsage) -> tuple[Signature, ...] | None:
        """
        Return a stored PDF's digital signatures, or ``None`` if reading them times out.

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
            return (Signature("unreadable"),)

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
        command = [sys.executable, "-W", "ignore", "-m", "services.door.evidence.pdf_signatures"]
        roots = [] if self._roots is None else [str(self._roots)]
        try:
            result = subprocess.run(  # noqa: S603 - our own module
                [*command, str(moment_ms), *roots],
                stdin=file,
                capture_output=True,
                timeout=SECONDS,
                check=True,
            )
        except subprocess.TimeoutExpired:
            log.warning("signatures_not_read", seconds=SECONDS)
            return None
        except subprocess.CalledProcessError as error:
            log.info("signatures_unreadable", status=error.returncode)
            return (Signature("unreadable"),)
        return tuple(Signature(**fields) for fields in json.loads(result.stdout))
