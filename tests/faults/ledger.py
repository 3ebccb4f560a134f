"""A record of every receipt given to publishers, to be compared with the final log."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field

from thidua.signing import parse_jws
lazy from thidua.log import Entry


@dataclass(slots=True)
class Ledger:
    """The positions in each event's receipts, by event hash and in order; consecutive repeats are stored once."""

    given: dict[str, list[int]] = field(default_factory=lambda: defaultdict(list))

    def note(self, event_hash: str, position: int) -> None:
        """Record a receipt that places an event at *position*."""
        if self.given[event_hash][-1:] != [position]:
            self.given[event_hash].append(position)

    def moved(self) -> list[str]:
        """Describe each event whose receipts gave different positions."""
        return [
            f"{event_hash[:12]}: {' → '.join(map(str, positions))}"
            for event_hash, positions in self.given.items()
            if len(positions) > 1
        ]

    def faults(self, entries: Sequence[Entry], *, lost: bool) -> list[str]:
        """
        Describe each event whose latest receipt does not match the log.

        An event that moved is also a fault unless entries were *lost*: after a file truncation, events are
        resent and get new receipts.
        """
        positions_in_log: dict[str, list[int]] = defaultdict(list)
        for entry in entries:
            if entry.jws is not None:
                positions_in_log[parse_jws(entry.jws).hash].append(entry.position)
        wrong = [
            f"{event_hash[:12]}: receipt for {positions[-1]}, in the log at {positions_in_log[event_hash]}"
            for event_hash, positions in self.given.items()
            if positions_in_log[event_hash] != positions[-1:]
        ]
        return wrong if lost else wrong + [f"moved: {description}" for description in self.moved()]
