"""Inclusion proof files for single log entries (C2SP tlog-proof)."""

import base64
import binascii
from dataclasses import dataclass
from typing import Final

from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.merkle import HASH_SIZE, included, leaf_hash
from thidua.tlog.notes import Checkpoint, read_checkpoint
lazy from thidua.tlog.policy import Policy, Quorum
lazy from thidua.tlog.tiles import TileFolder

HEADER: Final = "c2sp.org/tlog-proof@v1"
EXTRA: Final = "extra "
MOST_PROOF_BYTES: Final = 131_072
MOST_HASHES: Final = 63


@dataclass(frozen=True, slots=True)
class EntryProof:
    """An inclusion proof: an entry's position, the hashes from its leaf to the root, and the signed checkpoint."""

    position: int
    hashes: tuple[bytes, ...]
    checkpoint: Checkpoint

    @property
    def text(self) -> str:
        """The proof serialised in the tlog-proof file format."""
        lines = "".join(f"{base64.b64encode(digest).decode()}\n" for digest in self.hashes)
        return f"{HEADER}\nindex {self.position - 1}\n{lines}\n{self.checkpoint.note}"

    def check(self, entry: bytes, policy: Policy) -> Quorum:
        """
        Verify that the log contains *entry* at the position that this proof states.

        Return which independent co-signers (witnesses) signed the log, and whether they are enough. Raise
        :class:`ArchiveFaultError` if the entry, the proof or a signature is invalid.
        """
        quorum = policy.check(self.checkpoint)
        checkpoint = self.checkpoint
        if not included(
            leaf_hash(entry), self.position - 1, checkpoint.size, self.hashes, checkpoint.root
        ):
            raise ArchiveFaultError(f"position {self.position}", "the proven entry", "another")
        return quorum


def prove(folder: TileFolder, position: int, checkpoint: Checkpoint) -> EntryProof:
    """Build the Merkle proof that the entry at *position* is part of the log that *checkpoint* describes."""
    if not 1 <= position <= checkpoint.size:
        raise ArchiveFaultError(f"position {position}", f"1 to {checkpoint.size}", "beyond")
    return EntryProof(position, tuple(folder.inclusion(position, checkpoint.size)), checkpoint)


def read_proof(text: bytes | str) -> EntryProof:
    """Parse a tlog-proof file; raise only :class:`ArchiveFaultError`, for any malformed input."""
    raw = text.encode() if isinstance(text, str) else text
    if len(raw) > MOST_PROOF_BYTES:
        raise ArchiveFaultError("tlog-proof", f"at most {MOST_PROOF_BYTES} bytes", f"{len(raw)}")
    head, blank, note = raw.partition(b"\n\n")
    lines = head.decode("ascii", "replace").split("\n")
    if len(lines) > 1 and lines[1].startswith(EXTRA):
        # Other programs may put their own data on this line. It is not authenticated.
        del lines[1]
    index = lines[1].removeprefix("index ") if len(lines) > 1 else ""
    if not blank or lines[0] != HEADER or not index.isdecimal() or str(int(index[:16])) != index:
        raise ArchiveFaultError("tlog-proof", f"{HEADER}, index N", ascii(head[:60]))
    if len(lines) > MOST_HASHES + 2:
        raise ArchiveFaultError("tlog-proof", f"at most {MOST_HASHES} hashes", f"{len(lines)}")
    return EntryProof(
        int(index) + 1, tuple(_decode_hash(line) for line in lines[2:]), read_checkpoint(note)
    )


def _decode_hash(line: str) -> bytes:
    try:
        raw = base64.b64decode(line, validate=True)
    except binascii.Error, ValueError:
        raw = b""
    if len(raw) != HASH_SIZE or base64.b64encode(raw).decode() != line:
        raise ArchiveFaultError("tlog-proof", "hashes in base64", ascii(line[:60]))
    return raw
