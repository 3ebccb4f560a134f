"""
The order of arrival times for a judge whose inbox does not guarantee it.

A log is valid only if each service's arrival times never decrease. With a commit point, an event can wait in
one server's inbox while later events are recorded through another. A sandbox's inbox is in order only for
each subject, and an event can cause a derived event in another subject.
"""

import json
from collections.abc import Iterable
from copy import deepcopy
from typing import Final

from thidua.clock import to_ms
from thidua.contracts import wire_names
from thidua.contracts.envelope import Envelope, FormError, type_of
from thidua.contracts.units import ClockCorrected
from thidua.deciding.arrivals import Arrivals
from thidua.deciding.batch import ReadItem, read_item
from thidua.deciding.log_index import judged_by, recorded_event
from thidua.log import Entry, read_entry
from thidua.signing import payload_of

_CORRECTIONS: Final = wire_names(ClockCorrected)


class ArrivalOrder:
    """The earliest arrival time that the log allows for a service's next event. It must be given every entry, in order."""

    def __init__(self, service: str, *, sandbox: bool) -> None:
        self.position = 0
        self._service = service
        self._sandbox = sandbox
        self._arrivals = Arrivals()
        self._is_corrected = False

    def take(self, entry: Entry) -> None:
        """Apply the next log entry."""
        self.position = entry.position
        self._take(self._arrivals, entry)

    def earliest_ms(self, subject: str) -> int:
        """Return the earliest arrival time that the log allows for the service's next event about *subject*."""
        return self._arrivals.least(self._scope(self._service, subject))

    def not_too_early(self, read: ReadItem) -> ReadItem:
        """Return an inbox item with its arrival time raised, if necessary, to the earliest one allowed."""
        envelope = read.read.envelope if isinstance(read.read, FormError) else read.read
        subject = envelope.subject if isinstance(envelope, Envelope) else read.item.wake or ""
        earliest = self.earliest_ms(subject)
        if read.item.rx_ms >= earliest:
            return read
        return read_item(read.item._replace(rx_ms=earliest))

    def allows(self, entries: Iterable[bytes]) -> bool:
        """
        Return whether the log may continue with *entries*, none of which is too early on its own.

        A real log's inbox is in order except at a clock correction, after which time may go back only once.
        """
        if self._sandbox:
            latest: dict[str, int] = {}
            for entry in (read_entry(0, raw) for raw in entries):
                subject = _subject_of(entry)
                if entry.rx_ms < latest.get(subject, 0):
                    return False
                latest[subject] = entry.rx_ms
            return True
        if not self._is_corrected:
            return True
        trial = deepcopy(self._arrivals)
        return all(self._take(trial, read_entry(0, raw)) for raw in entries)

    def _take(self, arrivals: Arrivals, entry: Entry) -> bool:
        service = judged_by(entry)
        # The subjects of other services' entries do not matter here, and reading them is slow.
        subject = _subject_of(entry) if self._sandbox and service == self._service else ""
        is_allowed = arrivals.take(self._scope(service, subject), entry.rx_ms)
        may_correct = service == "units" and entry.is_recorded and not self._sandbox
        if may_correct and type_of(payload_of(entry.jws or b"")) in _CORRECTIONS:
            self._is_corrected = True
            arrivals.correct(to_ms(recorded_event(entry).time), entry.rx_ms)
        return is_allowed

    def _scope(self, service: str, subject: str) -> str:
        return f"{service} {subject}" if self._sandbox else service


def _subject_of(entry: Entry) -> str:
    return str((entry.said or json.loads(payload_of(entry.jws or b"")))["subject"])
