"""Verification of submission receipts: a pasted receipt is compared with the archived log entry."""

import json
import re
from dataclasses import dataclass
from typing import Final

from services.portal.core.sealed_entries import SealedEntry, read_archived_entry_with_proof
from services.reporting.read_models.log.timeline import TimelineEntry, find_timeline_entry
from thidua.client.receipts import parse_receipt
from thidua.errors import RejectError
from thidua.signing import parse_jws
lazy from services.archive.store import SealedLog
lazy from services.reporting.engine.snapshot import ReadSnapshot

MAX_RECEIPT_LENGTH: Final = 16_384
_HASH: Final = re.compile(r"[A-Za-z0-9_-]{43}", re.ASCII)


@dataclass(frozen=True, slots=True)
class ReceiptClaim:
    """The values stated in a receipt: the event's hash and, optionally, its log position, entry hash and vote tracker."""

    hash: str
    position: int | None = None
    entry_hash: str | None = None
    tracker: str | None = None


@dataclass(frozen=True, slots=True)
class CheckedReceipt:
    """
    The result of checking a receipt.

    ``state`` is ``unreadable``, ``unknown``, ``recorded``, ``refused`` or ``differs``. ``differs`` means that
    the event is in the log, but its position or content does not match the receipt.
    """

    state: str
    claim: ReceiptClaim | None = None
    entry: TimelineEntry | None = None
    sealed: SealedEntry | None = None


def parse_receipt_claim(text: str) -> ReceiptClaim | None:
    """
    Parse an event hash, a JSON or signed receipt, or a signed event; return ``None`` for any other text.

    A receipt's signature is not verified, because its claims are checked against the log.
    """
    stripped = text.strip()
    if _HASH.fullmatch(stripped):
        return ReceiptClaim(stripped)
    try:
        if stripped.startswith("{"):
            return _claim_from_json(json.loads(stripped))
        return ReceiptClaim(parse_jws(stripped.encode()).hash)
    except RejectError, ValueError, RecursionError:
        return _claim_from_signed_receipt(stripped)


def check_receipt(read: ReadSnapshot, archive: SealedLog, text: str) -> CheckedReceipt:
    """Check the receipt in *text* against the log."""
    claim = parse_receipt_claim(text)
    if claim is None:
        return CheckedReceipt("unreadable")
    entry = find_timeline_entry(read, event=claim.hash)
    if entry is None:
        return CheckedReceipt("unknown", claim)
    sealed = read_archived_entry_with_proof(archive, entry.position)
    moved = claim.position not in (None, entry.position)
    mismatch = sealed is not None and claim.entry_hash not in (None, sealed.entry_hash)
    mismatch = mismatch or claim.tracker not in (None, entry.facts.get("tracker"))
    state = "recorded" if entry.outcome == "recorded" else "refused"
    return CheckedReceipt("differs" if moved or mismatch else state, claim, entry, sealed)


def _claim_from_signed_receipt(text: str) -> ReceiptClaim | None:
    try:
        receipt = parse_receipt(text.encode()).receipt
    except RejectError, ValueError:
        return None
    return ReceiptClaim(receipt.hash, receipt.position, receipt.entry_hash, receipt.tracker)


def _claim_from_json(document: object) -> ReceiptClaim | None:
    if not isinstance(document, dict):
        return None
    event_hash = document.get("hash")
    position, entry_hash = document.get("position"), document.get("entry_hash")
    tracker = document.get("tracker")
    if not isinstance(event_hash, str) or not _HASH.fullmatch(event_hash):
        return None
    return ReceiptClaim(
        event_hash,
        position if isinstance(position, int) else None,
        entry_hash if isinstance(entry_hash, str) else None,
        tracker if isinstance(tracker, str) else None,
    )
