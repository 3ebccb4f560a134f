"""Digital signatures inside kept PDFs: whether each is intact, and whom it names; nothing is asked of any network."""

from __future__ import annotations

import json
import subprocess
import sys
from tempfile import TemporaryFile
from typing import TYPE_CHECKING, BinaryIO, Final, NamedTuple

import structlog

from services.door.evidence.store import StoreDamagedError, room

if TYPE_CHECKING:
    from pathlib import Path

    from services.door.evidence.store import EvidenceStore, Use
    from thidua.contracts.units import SignatureState

log = structlog.get_logger(__name__)

SECONDS: Final = 30.0
"""So long somebody waits; how much is computed is bounded by the process itself."""
_MARK: Final = b"/ByteRange"
"""Stands in clear in every signed PDF: it says which bytes are signed."""


class Signature(NamedTuple):
    """One signature; *signer* and *issuer* are what the certificate calls them, *signed* is when the signer says it was."""

    state: SignatureState
    signer: str = ""
    issuer: str = ""
    signed: str | None = None


class Signatures:
    """Reads those of the files in *store*, one file at a time; issuers under the PEM file *roots* are trusted."""

    def __init__(self, store: EvidenceStore, folder: Path, roots: Path | None) -> None:
        self._store = store
        self._folder = folder
        self._roots = roots

    def of(self, use: Use) -> tuple[Signature, ...] | None:
        """The signatures of a file as they stood when it was stored; ``None`` when the machine is too busy to look. Blocks."""
        if use.kind != "pdf":
            return ()
        try:
            with room(self._folder), TemporaryFile(dir=self._folder) as file:
                return self._read(file, use.at_ms) if self._fetched(use.sha256, file) else ()
        except StoreDamagedError as error:
            log.error("evidence_damaged", sha256=error.sha256)  # noqa: TRY400 - the trace says nothing more
            return (Signature("unreadable"),)

    def _fetched(self, sha256: str, file: BinaryIO) -> bool:
        """Put a kept file into *file*; whether it holds a signature."""
        is_signed, end = False, b""
        for piece in self._store.read(sha256):
            is_signed = is_signed or _MARK in end + piece
            end = piece[-len(_MARK) :]
            file.write(piece)
        file.seek(0)
        return is_signed

    def _read(self, file: BinaryIO, moment_ms: int) -> tuple[Signature, ...] | None:
        command = [sys.executable, "-W", "ignore", "-m", "services.door.evidence.pdf_signatures"]
        roots = [] if self._roots is None else [str(self._roots)]
        try:
            done = subprocess.run(  # noqa: S603 - our own module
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
        return tuple(Signature(**one) for one in json.loads(done.stdout))
