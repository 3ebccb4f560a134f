"""
How many of each office's events in the log have a receipt that the office kept.

The server signs a receipt for any entry on request, so one that is fetched during an audit says nothing about
what was dropped. It comes without the signed event, whereas outboxes and browsers save both. A receipt therefore
counts only together with its event.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from thidua.audit.summaries import office_name, office_names
from thidua.client.receipts import hash_in
from thidua.language import both, concat
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.client.receipt_files import KeptReceipts
lazy from thidua.contracts import Event
lazy from thidua.log.entry import Entry

_OFFICES: Final = ("/units/", "/authorities/")


class OfficeCoverage(NamedTuple):
    """
    The number of entries that an office signed, refused ones included, and how many of them have a kept receipt.

    ``uncounted`` is the number of further entries whose receipt came without the signed event.
    """

    source: str
    name: str
    events: int
    with_receipt: int
    uncounted: int


class Coverage:
    """A counter of each office's entries. An entry on a unit's behalf is the recorder's, who got its receipt."""

    def __init__(self, authentic: Authenticity, kept: KeptReceipts) -> None:
        self._authentic = authentic
        self._kept = kept
        self._wanted = {claims.hash for claims, _ in kept.receipts}
        self._wanted.update(name for claims, _ in kept.arrivals for name in claims.hashes)
        self._events: Counter[str] = Counter()
        self._sources: dict[str, str] = {}

    def observe(self, entry: Entry, event: Event | None) -> None:
        """Count the next entry, unless it founded the log: those never pass the door."""
        source = self._source_of(entry, event)
        if entry.by.startswith("genesis/") or not source.startswith(_OFFICES):
            return
        self._events[source] += 1
        name = hash_in(entry) if event is None else event.hash
        if name in self._wanted:
            self._sources[name] = source

    def finish(self, confirmed: Iterable[str]) -> list[OfficeCoverage]:
        """Return each office's coverage, given the hashes of the events whose receipts agree with the log."""
        counts = Counter((self._sources.get(name), name in self._kept.events) for name in confirmed)
        names = office_names(self._authentic)
        return [
            OfficeCoverage(
                source,
                office_name(names, source),
                events,
                with_receipt=counts[source, True],
                uncounted=counts[source, False],
            )
            for source, events in sorted(self._events.items())
        ]

    def _source_of(self, entry: Entry, event: Event | None) -> str:
        if event is not None:
            return event.source
        key = self._authentic.key(str((entry.said or {}).get("kid")))
        return "" if key is None else key.owner


def summarise_coverage(coverage: Sequence[OfficeCoverage]) -> str:
    """Return a sentence with the totals."""
    events = sum(office.events for office in coverage)
    covered = sum(office.with_receipt for office in coverage)
    return both(
        f"{covered}/{events} sự kiện của các cơ quan có biên nhận do bên gửi giữ.",
        f"Kept receipts cover {covered} of the offices' {events} events.",
    )


def format_coverage(coverage: Sequence[OfficeCoverage]) -> list[str]:
    """Return the lines of a text report, with one for each office."""
    if not coverage:
        return []
    heading = both(
        "Số sự kiện có biên nhận do bên gửi giữ (sự kiện bị bỏ khỏi sổ không nằm trong số này)",
        "events with a kept receipt (a dropped event is not in these counts)",
    )
    lines = [concat(heading, ":")]
    for office in coverage:
        line = f"      {office.name}: {office.with_receipt}/{office.events}"
        if office.uncounted:
            reason = both(
                "biên nhận không kèm sự kiện đã ký, không được tính vì có thể mới lấy từ máy chủ",
                "receipts without the signed event, not counted because they may have been fetched later",
            )
            line = concat(line, "; ", reason, f": {office.uncounted}")
        lines.append(line)
    return lines
