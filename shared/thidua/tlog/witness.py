"""
A witness: an independent server that co-signs a log's state only if the log has merely grown since it last signed.

The witness writes the last signed size and Merkle root of each log to disk before it responds. It refuses to
sign a conflicting history. The protocol is C2SP tlog-witness.
"""

import base64
import binascii
import hashlib
import threading
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from http import HTTPStatus
from pathlib import Path
from typing import Final, NamedTuple

from thidua.atomic_files import write_whole
from thidua.file_presence import exists
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.merkle import EMPTY_ROOT, HASH_SIZE, consistent
from thidua.tlog.notes import (
    MOST_NOTE_BYTES,
    Checkpoint,
    NoteKey,
    NoteSigner,
    read_checkpoint,
    unsigned,
)
from thidua.tlog.proofs import MOST_HASHES
lazy from thidua.tlog.tiles import TileFolder

MOST_REQUEST_BYTES: Final = MOST_NOTE_BYTES + 64 * 64
SIZE_TYPE: Final = "text/x.tlog.size"


class Answer(NamedTuple):
    """The HTTP response of a witness, an independent server that co-signs the log."""

    status: HTTPStatus
    body: str = ""
    media: str = "text/plain; charset=utf-8"


class Seen(NamedTuple):
    """A log's size and Merkle root at the time when an independent co-signer (witness) last signed it."""

    size: int = 0
    root: bytes = EMPTY_ROOT


@dataclass(slots=True)
class Witness:
    """An independent co-signer of the configured logs, which stores its state in ``folder``."""

    signer: NoteSigner
    logs: Mapping[str, NoteKey]
    folder: Path
    _one: threading.Lock = field(default_factory=threading.Lock)

    def seen(self, origin: str) -> Seen:
        """Return the last size and root signed for the log *origin*; raise :class:`ArchiveFaultError` if the state is corrupt."""
        path = self._state_file_path(origin)
        if not exists(path):
            return Seen()
        checkpoint = read_checkpoint(path.read_bytes())
        if not checkpoint.signed_by(self.signer.public)[0]:
            raise ArchiveFaultError(str(path), "our own cosignature", "none")
        return Seen(checkpoint.size, checkpoint.root)

    def add_checkpoint(self, request: bytes, *, now: int) -> Answer:
        """Handle ``POST /add-checkpoint`` at Unix time *now* and return the response."""
        try:
            old, proof, checkpoint = read_request(request)
        except ArchiveFaultError as error:
            return Answer(HTTPStatus.BAD_REQUEST, f"{error}\n")
        key = self.logs.get(checkpoint.origin)
        if key is None:
            return Answer(HTTPStatus.NOT_FOUND, "unknown log\n")
        try:
            signed, _ = checkpoint.signed_by(key)
        except ArchiveFaultError:
            signed = False
        if not signed:
            return Answer(HTTPStatus.FORBIDDEN, "no signature of the log\n")
        if old > checkpoint.size:
            return Answer(HTTPStatus.BAD_REQUEST, "old size beyond the checkpoint\n")
        with self._one:
            return self._cosign_if_consistent(old, proof, checkpoint, now)

    def _cosign_if_consistent(
        self, old: int, proof: Sequence[bytes], checkpoint: Checkpoint, now: int
    ) -> Answer:
        seen = self.seen(checkpoint.origin)
        if old != seen.size:
            return Answer(HTTPStatus.CONFLICT, f"{seen.size}\n", SIZE_TYPE)
        if not consistent(seen.size, checkpoint.size, seen.root, checkpoint.root, proof):
            return Answer(HTTPStatus.UNPROCESSABLE_ENTITY, "another history than was seen\n")
        line = self.signer.line(checkpoint.text, time=now)
        head = unsigned(checkpoint.origin, checkpoint.size, checkpoint.root)
        cosigned = Checkpoint(head.origin, head.size, head.root, checkpoint.text).signed(line)
        write_whole(self._state_file_path(checkpoint.origin), cosigned.note.encode())
        return Answer(HTTPStatus.OK, line)

    def _state_file_path(self, origin: str) -> Path:
        return self.folder / hashlib.sha256(origin.encode()).hexdigest()


def write_request(files: TileFolder, checkpoint: Checkpoint, old: int) -> bytes:
    """
    Build the HTTP request body that asks an independent server (witness) to co-sign a log's checkpoint.

    The argument *old* is the size of the log when that server last signed it.
    """
    proof = files.consistency(old, checkpoint.size) if old else []
    lines = "".join(f"{base64.b64encode(digest).decode()}\n" for digest in proof)
    return f"old {old}\n{lines}\n{checkpoint.note}".encode()


def read_request(raw: bytes) -> tuple[int, tuple[bytes, ...], Checkpoint]:
    """Parse an ``add-checkpoint`` request into old size, proof and checkpoint; raise :class:`ArchiveFaultError` if malformed."""
    if len(raw) > MOST_REQUEST_BYTES:
        raise ArchiveFaultError("request", f"at most {MOST_REQUEST_BYTES} bytes", f"{len(raw)}")
    head, blank, note = raw.partition(b"\n\n")
    first, *lines = head.decode("ascii", "replace").split("\n")
    old = first.removeprefix("old ")
    if not blank or first == old or not old.isdecimal() or str(int(old[:16])) != old:
        raise ArchiveFaultError("request", "old N", ascii(first[:40]))
    if len(lines) > MOST_HASHES:
        raise ArchiveFaultError("request", f"at most {MOST_HASHES} hashes", f"{len(lines)}")
    try:
        proof = tuple(base64.b64decode(line, validate=True) for line in lines)
    except binascii.Error, ValueError:
        raise ArchiveFaultError("request", "hashes in base64", ascii(head[:60])) from None
    if any(len(digest) != HASH_SIZE for digest in proof):
        raise ArchiveFaultError("request", "hashes of 32 bytes", "others")
    return int(old), proof, read_checkpoint(note)
