"""
Tracking of log entries' arrival times, which never decrease except after a clock correction.

A server's clock can jump ahead, and its timestamps with it. The authority that initialised the log then
publishes the correct time (``clock-corrected``), and each service may reset its arrival time once.

Two limits keep a correction from reopening an expired deadline for a late sender. It applies only to arrivals
that are at least a week ahead and that follow a gap of at least a week. It also never resets the time to
before the last arrival that preceded that gap.
"""

from collections.abc import Iterable, Mapping
from copy import copy
from typing import Any, Final, Self

AHEAD_MS: Final = 7 * 86_400_000
"""Minimum clock error that can be corrected; a smaller error is left to pass with time."""


class Arrivals:
    """The latest arrival times in a log, tracked per service (in a sandbox, per service and subject)."""

    def __init__(self) -> None:
        self.last: dict[str, int] = {}
        self._first_ms = 0
        self._gaps: dict[str, list[tuple[int, int]]] = {}
        self._right_ms = self._wrong_ms = 0
        self._went_back: set[str] = set()

    def document(self) -> dict[str, Any]:
        """Return the tracker's complete state as a JSON-serialisable dictionary."""
        return {
            "last": self.last,
            "opened": self._first_ms,
            "gaps": self._gaps,
            "corrected": [self._right_ms, self._wrong_ms],
            "back": sorted(self._went_back),
        }

    @classmethod
    def read(cls, document: Mapping[str, Any]) -> Self:
        """Restore a tracker from the output of :meth:`document`."""
        arrivals = cls()
        arrivals.last, arrivals._first_ms = dict(document["last"]), document["opened"]
        arrivals._gaps = {
            within: [(before, after) for before, after in gaps]
            for within, gaps in document["gaps"].items()
        }
        arrivals._right_ms, arrivals._wrong_ms = document["corrected"]
        arrivals._went_back = set(document["back"])
        return arrivals

    def take(self, within: str, rx_ms: int) -> bool:
        """
        Record the arrival time of the next event; return ``False`` if that time is earlier than allowed.

        The argument *within* names the service (in a sandbox, the service and subject) whose arrivals must be
        in order.
        """
        self._first_ms = self._first_ms or rx_ms
        last = self.last.get(within, self._first_ms)
        if rx_ms < last:
            if rx_ms < self.least(within):
                return False
            self._went_back.add(within)
            self._gaps[within] = [gap for gap in self._gaps[within] if gap[1] <= rx_ms]
        elif rx_ms - last >= AHEAD_MS:
            self._gaps.setdefault(within, []).append((last, rx_ms))
        self.last[within] = rx_ms
        return True

    def correct(self, right_ms: int, wrong_ms: int) -> None:
        """
        Record that the clock showed *wrong_ms* at the real time *right_ms*.

        Each service may then reset its arrival time to an earlier value once.
        """
        self._right_ms, self._wrong_ms, self._went_back = right_ms, wrong_ms, set()

    def least(self, within: str) -> int:
        """
        Return the earliest arrival time that is allowed for a service's next event.

        The argument *within* names the service (in a sandbox, the service and subject).
        """
        last = self.last.get(within, self._first_ms)
        if within not in self._went_back and abs(last - self._wrong_ms) <= AHEAD_MS:
            for before, after in self._gaps.get(within, ()):
                if before < self._right_ms + AHEAD_MS <= after:
                    return max(before, self._right_ms)
        return last

    def after_correction(
        self, right_ms: int, wrong_ms: int, services: Iterable[str]
    ) -> dict[str, int]:
        """
        Return, for each service, the time to which a correction of the clock would reset its latest arrival time.

        A service is omitted if its arrival time would still be far ahead of the correct time.
        """
        corrected = copy(self)
        corrected.correct(right_ms, wrong_ms)
        earliest = {service: corrected.least(service) for service in services}
        return {name: least for name, least in earliest.items() if least < right_ms + AHEAD_MS}
