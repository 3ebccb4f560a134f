"""The door's Prometheus metrics: accepted and rejected events, inbox lengths, publisher streams and evidence."""

from collections import Counter as Tally
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from thidua_server.service.metrics import Metrics
lazy from thidua.refusals import Code


class DoorMetrics(Metrics):
    """The metrics of one door replica. None of them is labelled by publisher."""

    def __init__(self) -> None:
        super().__init__()
        self._accepted = self.counter("accepted_total", "events put in an inbox", "service")
        self._rejected = self.counter(
            "turned_away_total", "events rejected before reaching an inbox", "code"
        )
        self.admit = self.seconds("admit", "putting one batch in its inboxes")
        self._waiting = self.gauge("inbox_waiting", "inbox entries not consumed", "service")
        self._streams = self.gauge("direct_streams", "publisher streams being read")
        self._stuck = self.gauge(
            "direct_streams_stuck", "publisher streams that cannot be read now"
        )
        self._last_arrival = self.gauge(
            "last_arrival_timestamp_seconds", "latest arrival in the log, since 1970"
        )

    def count_accepted(self, services: Iterable[str]) -> None:
        """Count events that were added to the inboxes of *services*."""
        for service, count in Tally(services).items():
            self._accepted.labels(service).inc(count)

    def count_rejected(self, code: Code) -> None:
        """Count an event that was rejected before it reached an inbox."""
        self._rejected.labels(str(code)).inc()

    def register_evidence_gauges(
        self, is_blocked: Callable[[], bool], count_pending: Callable[[], int]
    ) -> None:
        """Register gauges for whether evidence storage is blocked and how many uploads are not stored yet."""
        blocked = self.gauge("evidence_blocked", "1 while evidence files cannot be stored")
        waiting = self.gauge("evidence_waiting", "uploads that are not stored yet")
        blocked.set_function(is_blocked)
        waiting.set_function(count_pending)

    def update_from_status(self, status: Mapping[str, Any], *, last_ms: int) -> None:
        """Update the gauges for inbox lengths and the latest arrival time from the door's status."""
        for service, waiting in status["inboxes"].items():
            self._waiting.labels(service).set(waiting)
        self._last_arrival.set(last_ms / 1000)

    def update_streams(self, drained: int, stuck: int) -> None:
        """Update the gauges for the number of publisher streams and how many of them cannot be read."""
        self._streams.set(drained)
        self._stuck.set(stuck)
