"""Reconstruction, by replaying the log, of the derived state that Redis stores alongside the entries."""

from __future__ import annotations

from collections import deque
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, NamedTuple

from thidua.contracts.envelope import believe_envelope
from thidua.deciding.genesis import BY as GENESIS
from thidua.deciding.log_index import id_key, judged_by, recorded_event
from thidua.deciding.state import touched
from thidua.signing import parse_jws

if TYPE_CHECKING:
    from thidua.audit.authentic import Authenticity
    from thidua.log import Entry

MOST_RECEIPTS: Final = 1000


class StoredReceipt(NamedTuple):
    """A receipt as stored in a publisher's receipt stream."""

    hash: str
    position: int
    outcome: str
    code: str


@dataclass(slots=True)
class RedisBookkeeping:
    """
    The bookkeeping data that Redis holds besides the log entries, recomputed by replaying the log.

    It consists of the last event of each subject and of each signing key, the used event ids, the latest
    arrival times and the receipts. The attribute ``position`` is the number of entries replayed.

    Data that cannot be derived from the log is not included: queued events, responses to events that were
    never logged, and the payloads of events that failed schema validation.
    """

    sandbox: bool
    position: int = 0
    heads: dict[str, int] = field(default_factory=dict)
    chains: dict[str, str] = field(default_factory=dict)
    ids: dict[str, int] = field(default_factory=dict)
    clock: dict[str, int] = field(default_factory=dict)
    receipts: dict[str, deque[StoredReceipt]] = field(default_factory=dict)

    def apply_entry(self, entry: Entry, authentic: Authenticity) -> None:
        """
        Update the bookkeeping data with the next log entry.

        The caller must already have passed the entry to the verifier given as the argument *authentic*.
        """
        service = judged_by(entry)
        if entry.said is not None:
            kid, event_hash = str(entry.said["kid"]), str(entry.said["hash"])
            subject = str(entry.said["subject"])
        else:
            parsed = parse_jws(entry.jws or b"")
            kid, event_hash = parsed.kid, parsed.hash
            if entry.is_recorded:
                event = recorded_event(entry)
                subject = event.subject
                self.heads.update(dict.fromkeys(touched(event), entry.position))
                self.ids[id_key(event.source, event.id)] = entry.position
            else:
                subject = believe_envelope(parsed.payload).subject
        self.chains[f"{service}/{kid}"] = authentic.head(service, kid).text()
        if self.sandbox:
            self.clock[subject] = max(self.clock.get(subject, 0), entry.rx_ms)
        else:
            self.clock = {name: authentic.arrivals.least(name) for name in authentic.arrivals.last}
        self._add_receipt(entry, kid, event_hash, authentic)
        self.position = entry.position

    def _add_receipt(
        self, entry: Entry, kid: str, event_hash: str, authentic: Authenticity
    ) -> None:
        key = authentic.key(kid)
        if key is None or key.owner.startswith("/services/") or entry.by == GENESIS:
            return
        publisher = key.owner.rsplit("/", 1)[-1]
        outcome = "recorded" if entry.refused is None else "refused"
        code = "" if entry.refused is None else str(entry.refused["code"])
        receipts = self.receipts.setdefault(publisher, deque(maxlen=MOST_RECEIPTS))
        receipts.append(StoredReceipt(event_hash, entry.position, outcome, code))

    def describe_mismatch_with_log(
        self, heads: dict[str, int], chains: dict[str, str], ids: dict[str, int]
    ) -> str | None:
        """Describe the first value in Redis that is inconsistent with the replayed log, or return ``None`` if there is none."""
        for subject, position in heads.items():
            if position > self.heads.get(subject, 0):
                return f"heads {subject}: {position}"
        for chain, text in chains.items():
            known = self.chains.get(chain, "0").partition(" ")[0]
            if int(text.partition(" ")[0]) > int(known):
                return f"chains {chain}: {text}"
        for event_id, position in ids.items():
            if self.ids.get(event_id) != position:
                return f"ids {event_id}: {position}"
        return None
