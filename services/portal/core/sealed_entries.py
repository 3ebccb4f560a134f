"""The data needed to verify an archived log entry: its bytes, signed event, inclusion proof and checkpoint."""

import base64
import json
from contextlib import suppress
from dataclasses import dataclass
from hashlib import sha256

from thidua.deciding.genesis import BY as GENESIS
from thidua.errors import RejectError
from thidua.log.entry import read_entry
from thidua.signing import parse_jws
from thidua.signing.base64url import encode_base64url
from thidua.tlog.merkle import leaf_hash
from thidua.tlog.proofs import prove
lazy from services.archive.store import SealedLog
lazy from thidua.tlog.notes import Checkpoint


@dataclass(frozen=True, slots=True)
class SealedEntry:
    """
    An archived log entry with its inclusion proof.

    ``entry_hash`` is the hash quoted in receipts and ``leaf`` the Merkle leaf hash. ``header``, ``payload``
    and ``signature`` are ``None`` for an event that failed schema validation. ``proof`` lists the hashes from
    the leaf to the root.
    """

    position: int
    raw: str
    entry_hash: str
    leaf: str
    header: str | None
    payload: str | None
    signature: str | None
    proof: tuple[str, ...]
    checkpoint: Checkpoint


def read_archived_entry_bytes(archive: SealedLog, position: int) -> bytes | None:
    """Return the exact bytes of the log entry at a position, or ``None`` if it is not archived yet."""
    newest = archive.checkpoint()
    if newest is None or not 1 <= position <= newest.size:
        return None
    return next(raw for _, raw in archive.tile_folder(newest.size).entries(position - 1, position))


def count_founding_entries(archive: SealedLog) -> int:
    """Return the number of entries with which the log was founded. No service decided those."""
    for position, raw in archive.tile_folder().entries(0, archive.position):
        if read_entry(position, raw).by != GENESIS:
            return position - 1
    return archive.position


def read_archived_entry_with_proof(archive: SealedLog, position: int) -> SealedEntry | None:
    """Return the log entry at a position with its inclusion proof, or ``None`` if it is not archived yet."""
    newest, raw = archive.checkpoint(), read_archived_entry_bytes(archive, position)
    if newest is None or raw is None:
        return None
    proof = prove(archive.tile_folder(newest.size), position, newest)
    header = payload = signature = None
    entry = read_entry(position, raw)
    with suppress(RejectError, ValueError):
        if entry.jws is not None:
            parsed = parse_jws(entry.jws)
            header = _decode_header(parsed.signing_input.partition(b".")[0])
            payload = json.dumps(json.loads(parsed.payload), ensure_ascii=False, indent=2)
            signature = encode_base64url(parsed.signature)
    return SealedEntry(
        position=position,
        raw=raw.decode(errors="replace"),
        entry_hash=encode_base64url(sha256(raw).digest()),
        leaf=leaf_hash(raw).hex(),
        header=header,
        payload=payload,
        signature=signature,
        proof=tuple(base64.b64encode(node).decode() for node in proof.hashes),
        checkpoint=newest,
    )


def _decode_header(encoded: bytes) -> str:
    padded = encoded + b"=" * (-len(encoded) % 4)
    return json.dumps(json.loads(base64.urlsafe_b64decode(padded)), ensure_ascii=False)
