"""A summary of a year's log that does not depend on positions, and the comparison of two such summaries."""

import hashlib
import json
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Self

from services.reporting.projector.as_of import read_models_as_of
from services.reporting.projector.fingerprint import compute_fingerprints
from thidua.signing import parse_jws
lazy from thidua.log import Entry

Order = dict[str, tuple[str, ...]]


@dataclass(frozen=True, slots=True)
class Year:
    """
    A log's entries by content: in order, per subject and per key's chain, with the read models' fingerprints.

    Publishers' events are identified by their hash. A derived event is identified by its content and its
    cause, because its hash also depends on its place in the service's chain, which spans all subjects.
    """

    names: tuple[str, ...]
    subjects: Order
    chains: Order
    fingerprints: Mapping[str, str]
    words: Mapping[str, str] = field(repr=False)

    @classmethod
    def of(cls, entries: Sequence[Entry], fingerprints: Mapping[str, str]) -> Self:
        """Summarise *entries*, whose read models have the given *fingerprints*."""
        by_hash: dict[str, str] = {}
        words: dict[str, str] = {}
        names: list[str] = []
        subjects: dict[str, list[str]] = defaultdict(list)
        chains: dict[str, list[str]] = defaultdict(list)
        for entry in entries:
            envelope = _envelope_of(entry)
            is_derived = envelope["source"].startswith("/services/")
            content = _derived_content(envelope, by_hash) if is_derived else [envelope["hash"]]
            name = _digest([*content, entry.rx_ms, entry.by, _outcome(entry)])
            by_hash[envelope["hash"]] = name
            words[name] = (
                f"{entry.position} {envelope['type']} {envelope['subject']} {_outcome(entry)[0]}"
            )
            names.append(name)
            if entry.is_recorded:
                subjects[envelope["subject"]].append(name)
            if not is_derived:
                chains[f"{entry.by} {envelope['kid']}"].append(name)
        return cls(tuple(names), _frozen(subjects), _frozen(chains), fingerprints, words)


@dataclass(frozen=True, slots=True)
class Difference:
    """The differences between a year and the fault-free baseline, in entries, ordering and read models."""

    lost: tuple[str, ...]
    doubled: tuple[str, ...]
    other: tuple[str, ...]
    order: tuple[str, ...]
    fingerprints: tuple[str, ...]


def difference(calm: Year, year: Year) -> Difference:
    """Return the entries that *year* lost, duplicated, added or reordered relative to *calm*, and the differing read models."""
    wanted, found = Counter(calm.names), Counter(year.names)
    lost, more = wanted - found, found - wanted
    order = [
        f"{kind} {name}"
        for kind, left, right in (
            ("subject", calm.subjects, year.subjects),
            ("chain", calm.chains, year.chains),
        )
        for name in sorted(left.keys() | right.keys())
        if left.get(name, ()) != right.get(name, ())
    ]
    return Difference(
        lost=tuple(calm.words[name] for name in lost.elements()),
        doubled=tuple(year.words[name] for name in more.elements() if name in wanted),
        other=tuple(year.words[name] for name in more.elements() if name not in wanted),
        order=tuple(order),
        fingerprints=tuple(
            name
            for name in sorted(calm.fingerprints.keys() | year.fingerprints.keys())
            if calm.fingerprints.get(name) != year.fingerprints.get(name)
        ),
    )


def read_models(entries: Sequence[Entry], *, bound_to_log: bool) -> dict[str, str]:
    """Return the fingerprints of read models rebuilt from *entries*."""

    def pages(after: int, most: int) -> list[tuple[int, bytes]]:
        return [(entry.position, entry.raw) for entry in entries[after : after + most]]

    engine = read_models_as_of(pages, len(entries))
    try:
        return compute_fingerprints(engine, bound_to_log=bound_to_log)
    finally:
        engine.dispose()


def not_served(anew: Mapping[str, str], served: Mapping[str, str]) -> list[str]:
    """Return a message for each served read model that differs from its rebuilt fingerprint in *anew*."""
    return [
        f"{name} as served is not what the log gives"
        for name in anew
        if anew[name] != served.get(name)
    ]


def _envelope_of(entry: Entry) -> dict[str, Any]:
    if entry.said is not None:
        return {"source": "", **entry.said}
    parsed = parse_jws(entry.jws or b"")
    return {**json.loads(parsed.payload), "hash": parsed.hash, "kid": parsed.kid}


def _derived_content(envelope: Mapping[str, Any], by_hash: Mapping[str, str]) -> list[Any]:
    cause = by_hash.get(envelope["cause"], envelope["cause"])
    return [envelope["type"], envelope["subject"], envelope["time"], cause, envelope["data"]]


def _outcome(entry: Entry) -> list[Any]:
    refused = entry.refused
    return ["recorded"] if refused is None else [refused["code"], refused["facts"]]


def _digest(content: object) -> str:
    return hashlib.sha256(json.dumps(content, sort_keys=True).encode()).hexdigest()


def _frozen(order: Mapping[str, list[str]]) -> Order:
    return {name: tuple(names) for name, names in order.items()}
