"""Reconstruction, by replaying the log, of the derived state that Redis stores alongside the entries."""

import sqlite3
import weakref
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, Final, NamedTuple

from thidua.contracts.envelope import read_accepted_envelope
from thidua.deciding.genesis import BY as GENESIS
from thidua.deciding.log_index import id_key, judged_by, recorded_event
from thidua.deciding.state import touched
from thidua.signing import parse_jws
from thidua.temporary import TemporaryFileError
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.log import Entry

MOST_RECEIPTS: Final = 1000
_SHARD_LENGTH: Final = 3
_SCHEMA: Final = """
CREATE TABLE ids (shard TEXT, rest TEXT, position INTEGER);
CREATE TABLE receipts (publisher TEXT, hash TEXT, position INTEGER, outcome TEXT, code TEXT);
"""


class StoredReceipt(NamedTuple):
    """A receipt as stored in a publisher's receipt stream."""

    hash: str
    position: int
    outcome: str
    code: str


class EntryHistory:
    """The event ids and receipts of a log. They grow with it, so they are kept in a temporary SQLite file."""

    def __init__(self) -> None:
        # With an empty name, SQLite creates the file in TMPDIR or /var/tmp and deletes it on closing.
        self._database = sqlite3.connect("", check_same_thread=False)
        weakref.finalize(self, self._database.close)
        self._database.executescript(_SCHEMA)

    def add_id(self, event_id: str, position: int) -> None:
        """Add the id of a recorded event."""
        shard, rest = event_id[:_SHARD_LENGTH], event_id[_SHARD_LENGTH:]
        self._execute("INSERT INTO ids VALUES (?, ?, ?)", shard, rest, position)

    def add_receipt(self, publisher: str, receipt: StoredReceipt) -> None:
        """Add a publisher's next receipt."""
        self._execute("INSERT INTO receipts VALUES (?, ?, ?, ?, ?)", publisher, *receipt)

    def shards(self) -> list[str]:
        """Return the names of the Redis hashes (shards) over which the event ids are spread."""
        return [shard for (shard,) in self._execute("SELECT DISTINCT shard FROM ids")]

    def ids(self, shard: str) -> dict[str, int]:
        """Return the fields of one Redis hash of event ids: each id without the shard's prefix, and its event's log position."""
        # Indexing once at the end is much faster than maintaining the index during the replay.
        self._execute("CREATE INDEX IF NOT EXISTS ids_by_shard ON ids (shard, rest, position)")
        return dict(self._execute("SELECT rest, position FROM ids WHERE shard = ?", shard))

    def latest_receipts(self) -> Iterator[tuple[str, list[StoredReceipt]]]:
        """Yield each publisher with the receipts that its stream keeps, oldest first."""
        self._execute("CREATE INDEX IF NOT EXISTS by_publisher ON receipts (publisher, position)")
        query = "SELECT hash, position, outcome, code FROM receipts WHERE publisher = ? ORDER BY position DESC LIMIT ?"
        for (publisher,) in self._execute("SELECT DISTINCT publisher FROM receipts"):
            rows = self._execute(query, publisher, MOST_RECEIPTS)
            yield publisher, [StoredReceipt(*row) for row in reversed(rows)]

    def _execute(self, statement: str, *values: object) -> list[Any]:
        try:
            return self._database.execute(statement, values).fetchall()
        except sqlite3.OperationalError as error:
            raise TemporaryFileError(error) from None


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
    clock: dict[str, int] = field(default_factory=dict)
    history: EntryHistory = field(default_factory=EntryHistory)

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
                self.history.add_id(id_key(event.source, event.id), entry.position)
            else:
                subject = read_accepted_envelope(parsed.payload).subject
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
        self.history.add_receipt(
            publisher, StoredReceipt(event_hash, entry.position, outcome, code)
        )

    def describe_mismatch_with_log(
        self, heads: dict[str, int], chains: dict[str, str]
    ) -> str | None:
        """Describe the first head or chain in Redis that is inconsistent with the replayed log, or return ``None`` if there is none."""
        for subject, position in heads.items():
            if position > self.heads.get(subject, 0):
                return f"heads {subject}: {position}"
        for chain, text in chains.items():
            known = self.chains.get(chain, "0").partition(" ")[0]
            if int(text.partition(" ")[0]) > int(known):
                return f"chains {chain}: {text}"
        return None
