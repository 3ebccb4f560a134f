"""
Prometheus metrics, with one registry per app, no global state and no personal data.

Counters are updated once per batch of events, which costs a few microseconds. Values that can be queried are
read at scrape time: the log's last position, whether it is open for writing, and the server's memory. Metric
names are permanent because other people's alerts and dashboards depend on them.
"""

import shutil
from collections import Counter as Tally
from collections.abc import Collection, Iterable, Mapping
from functools import partial
from pathlib import Path
from typing import Final

from prometheus_client import CollectorRegistry, Counter, Gauge, Histogram, ProcessCollector
from prometheus_client.exposition import CONTENT_TYPE_PLAIN_0_0_4, generate_latest
from redis.exceptions import RedisError

from thidua.clock import WallClock
from thidua_server.service.background import BackgroundTasks
from thidua_server.service.optional_settings import rejections
lazy from thidua.log import AppendAnswer, AppendRequest
lazy from thidua_server.redis_log.redis_log import RedisLog

SECONDS: Final = (0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 10.0)
"""The histogram bucket bounds, in seconds, for the duration of one batch."""
CONTENT_TYPE: Final = CONTENT_TYPE_PLAIN_0_0_4


class Figures:
    """A private Prometheus registry with the metrics common to all processes. ``page`` renders it."""

    def __init__(self) -> None:
        self.registry = CollectorRegistry()
        ProcessCollector(registry=self.registry)
        self.ready = self.gauge("ready", "1 while the process can do its work")
        self.tasks = BackgroundTasks()
        """The process's background tasks. They belong here so that none can run unreported."""
        self.registry.register(self.tasks)
        rejected = self.gauge(
            "setting_rejected",
            "1 for an invalid setting whose feature is turned off",
            *("setting", "feature", "reason"),
        )
        for rejection in rejections():
            rejected.labels(rejection.setting, rejection.feature, rejection.reason).set(1)

    def gauge(self, name: str, says: str, *labels: str) -> Gauge:
        """Create a gauge named ``thidua_<name>`` in this registry."""
        return Gauge(f"thidua_{name}", says, labels, registry=self.registry)

    def counter(self, name: str, says: str, *labels: str) -> Counter:
        """Create a counter named ``thidua_<name>`` in this registry. *name* ends in ``_total``."""
        return Counter(f"thidua_{name}", says, labels, registry=self.registry)

    def seconds(self, name: str, says: str) -> Histogram:
        """Create a histogram of batch durations named ``thidua_<name>_seconds`` in this registry."""
        return Histogram(f"thidua_{name}_seconds", says, registry=self.registry, buckets=SECONDS)

    def watch_disk(self, folders: Mapping[str, Path]) -> None:
        """Register gauges for the size and free space of the disks that hold *folders*, labelled by short name."""
        free = self.gauge("disk_free_bytes", "free space on the disk that holds a folder", "folder")
        size = self.gauge("disk_size_bytes", "size of the disk that holds a folder", "folder")
        for name, folder in folders.items():
            free.labels(name).set_function(partial(_free_disk_bytes, folder))
            size.labels(name).set_function(partial(_total_disk_bytes, folder))

    def page(self) -> bytes:
        """Render all metrics in the Prometheus text format."""
        return generate_latest(self.registry)


class Metrics(Figures):
    """
    The metrics of a process that uses the log: its last position, whether it is writable, and its consumers' progress.

    Call ``look`` to refresh them.
    """

    def __init__(self) -> None:
        super().__init__()
        self._clock = WallClock()
        self._redis_up = self.gauge("redis_up", "1 while Redis answers")
        self._gate = self.gauge("gate_open", "1 while the log is open for writing")
        self._tail = self.gauge("log_position", "last position of the log")
        self._position = self.gauge(
            "followed_position", "last log position that a follower has processed", "follower"
        )
        self._lag = self.gauge(
            "lag_entries", "entries that a follower has not processed", "follower"
        )
        self._halted = self.gauge("halted", "1 when a follower has stopped permanently", "follower")
        self._memory = self.gauge("redis_memory_bytes", "memory Redis uses")
        self._max_memory = self.gauge("redis_memory_most_bytes", "memory limit of Redis")
        self._writes = self.gauge("redis_writes_ok", "1 while Redis can write to its disk")
        self._replicas = self.gauge("redis_replicas", "replicas that are connected to Redis")
        self._committed = self.gauge(
            "commit_point_position", "last position known to be in the commit point; 0 without one"
        )
        self._offset = self.gauge("clock_offset_seconds", "this clock minus the one of Redis")
        self._jump = self.gauge(
            "clock_jump_seconds", "how far the clock of Redis jumped; arrivals are held meanwhile"
        )

    async def look(
        self,
        event_log: RedisLog,
        positions: Mapping[str, int],
        faults: Collection[str],
        halted: Iterable[str] = (),
        *,
        answers: bool = True,
    ) -> None:
        """
        Refresh the gauges for readiness, consumer progress, halted consumers and the Redis server.

        Pass ``answers=False`` if Redis was just found unreachable. Redis is then not queried, so that a
        scrape takes a few seconds at most.
        """
        self.ready.set(not faults)
        stopped = set(halted)
        for name, position in positions.items():
            self._position.labels(name).set(position)
            self._halted.labels(name).set(name in stopped)
        self._redis_up.set(0)
        self._gate.set(0)
        if not answers:
            return
        try:
            tail = await event_log.tail()
            gate = await event_log.gate()
            info = await event_log.client.info()
            committed = await event_log.client.hget(event_log.names.offsets, "committed")
            seconds, micros = await event_log.client.time()
        except RedisError, OSError:
            return
        self._redis_up.set(1)
        self._gate.set(gate.is_open)
        self._tail.set(tail)
        for name, position in positions.items():
            self._lag.labels(name).set(max(0, tail - position))
        self._memory.set(info.get("used_memory", 0))
        self._max_memory.set(info.get("maxmemory", 0))
        self._replicas.set(info.get("connected_slaves", 0))
        self._committed.set(int(committed.split()[-1]) if committed else 0)
        # A failure of either kind makes Redis reject all writes.
        states = ("aof_last_write_status", "rdb_last_bgsave_status")
        self._writes.set(all(info.get(name, "ok") == "ok" for name in states))
        self._offset.set(self._clock.now_ms() / 1000 - (seconds + micros / 1e6))
        self._jump.set(event_log.watch.apart_ms / 1000)


class DecidingMetrics(Metrics):
    """The additional metrics of a deciding service: event outcomes and the time spent deciding and appending."""

    def __init__(self) -> None:
        super().__init__()
        self._recorded = self.counter("recorded_total", "events recorded, including derived events")
        self._refused = self.counter("refused_total", "events refused in the log", "code")
        self._answered = self.counter("answered_total", "events answered outside the log", "code")
        self._retried = self.counter(
            "judged_again_total", "batches judged again, by reason", "reason"
        )
        self.judge = self.seconds("judge", "judging one batch")
        self.append = self.seconds("append", "one append, while the next batch is read")

    def appended(self, request: AppendRequest) -> None:
        """Count the recorded and refused events in an appended batch."""
        codes = Tally(entry.receipt.code for entry in request.entries if entry.receipt is not None)
        derived = sum(entry.receipt is None for entry in request.entries)
        self._recorded.inc(derived + codes.pop(None, 0))
        for code, count in codes.items():
            self._refused.labels(str(code)).inc(count)

    def answered(self, codes: Iterable[str]) -> None:
        """Count the error responses to events that were not written to the log."""
        for code, count in Tally(codes).items():
            self._answered.labels(code).inc(count)

    def not_appended(self, answer: AppendAnswer) -> None:
        """Count a batch of events that could not be appended to the log and must be processed again."""
        self._retried.labels(type(answer).__name__.lower()).inc()


def _free_disk_bytes(folder: Path) -> float:
    return shutil.disk_usage(_nearest_existing_folder(folder)).free


def _total_disk_bytes(folder: Path) -> float:
    return shutil.disk_usage(_nearest_existing_folder(folder)).total


def _nearest_existing_folder(folder: Path) -> Path:
    absolute = folder.absolute()
    return next(path for path in (absolute, *absolute.parents) if path.exists())
