"""Prometheus metrics of the scheduled backups, computed when they are scraped."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from thidua.clock import WallClock

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.tools.caretaker.backup_scheduler import BackupScheduler


class BackupMetrics(Collector):
    """A collector for the state of a backup scheduler."""

    def __init__(self, scheduler: BackupScheduler) -> None:
        self._scheduler = scheduler

    def collect(self) -> Iterator[GaugeMetricFamily]:
        """Yield the current values."""
        now = WallClock().now()
        report = self._scheduler.report(now)
        yield GaugeMetricFamily(
            "thidua_backup_problems",
            "Backups that are overdue or failed verification.",
            len(report.problems),
        )
        yield GaugeMetricFamily(
            "thidua_backup_warnings",
            "Failed attempts, and backups or keys without a copy off the machine.",
            len(report.warnings),
        )
        saved = GaugeMetricFamily(
            "thidua_backup_success_timestamp_seconds",
            "Time of the newest data that each backup task has stored.",
            labels=["task"],
        )
        with suppress(OSError):
            schedule = self._scheduler.schedule(now)
            if schedule:
                for task, state in schedule.tasks.items():
                    if state.saved is not None:
                        saved.add_metric([task], state.saved.timestamp())
        yield saved
