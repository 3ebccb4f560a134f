"""The append request that adds committed entries to a Redis server, derived from the entries alone."""

import json
from typing import Any, NamedTuple

from thidua.deciding.genesis import BY as GENESIS
from thidua.deciding.log_index import id_key, judged_by
from thidua.log import Entry, NewEntry, Receipt, read_entry
from thidua.signing.jws import read_accepted_jws
from thidua_server.service.indexing import place_of
lazy from thidua_server.service.commit_point import Batch


class ReplayedBatch(NamedTuple):
    """The entries of a batch with their metadata, the last event of each chain, the deciding services and the last arrival by subject."""

    entries: list[NewEntry]
    chains: dict[str, str]
    services: set[str]
    subject_arrivals: dict[str, int]


def describe_batch(batch: Batch) -> ReplayedBatch:
    """Return what the judge that decided *batch* stored in Redis, except the erasable bytes of invalid events."""
    replayed = ReplayedBatch([], {}, set(), {})
    for position, raw in enumerate(batch.entries, batch.first):
        entry = read_entry(position, raw)
        event, (chain, subjects) = _read_envelope(entry), place_of(entry)
        used_id = id_key(event["source"], event["id"]) if entry.is_recorded else None
        replayed.entries.append(
            NewEntry(raw, subjects, used_id, _receipt(entry, event), None, chain)
        )
        replayed.chains[chain] = f"{event['seq']} {event['hash']}"
        replayed.services.add(judged_by(entry))
        replayed.subject_arrivals[event["subject"]] = entry.rx_ms
    return replayed


def _read_envelope(entry: Entry) -> dict[str, Any]:
    if entry.said is not None:
        # The log has no source for an invalid event, but a key id starts with its owner's code.
        return {**entry.said, "source": entry.said["kid"].partition("/")[0]}
    _, event_hash, payload = read_accepted_jws(entry.jws or b"")
    return {**json.loads(payload), "hash": event_hash}


def _receipt(entry: Entry, event: dict[str, Any]) -> Receipt | None:
    if entry.by == GENESIS or event["source"].startswith("/services/"):
        return None
    publisher = event["source"].rpartition("/")[2]
    if entry.refused is None:
        return Receipt(publisher, event["hash"], "recorded")
    return Receipt(publisher, event["hash"], "refused", entry.refused["code"])
