"""Prometheus metrics of the scheduled backups, computed when they are scraped."""

from collections.abc import Iterator
from contextlib import suppress

from prometheus_client.core import GaugeMetricFamily
from prometheus_client.registry import Collector

from services.backup_schedule.backup_status import BackupStatus, read_folder
from services.backups.destination import WrongFolderError
from services.common.installation.reaching import FolderSilentError
from thidua.clock import WallClock, parse_instant


class BackupMetrics(Collector):
    """A collector for the state of a backup scheduler."""

    def __init__(self, status: BackupStatus) -> None:
        self._status = status

    def collect(self) -> Iterator[GaugeMetricFamily]:
        """Yield the current values."""
        now = WallClock().now()
        report = self._status.report(now)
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
        with suppress(OSError, WrongFolderError, FolderSilentError):
            scheduler = self._status.scheduler
            schedule = read_folder(scheduler, lambda: scheduler.schedule(now))
            if schedule:
                for task, state in schedule.tasks.items():
                    if state.saved is not None:
                        saved.add_metric([task], state.saved.timestamp())
        yield saved
        yield from self._collect_uncopied()

    def _collect_uncopied(self) -> Iterator[GaugeMetricFamily]:
        entries = GaugeMetricFamily(
            "thidua_uncopied_entries", "Log entries that exist only on this machine."
        )
        since = GaugeMetricFamily(
            "thidua_uncopied_since_timestamp_seconds",
            "Arrival time of the first entry that exists only on this machine.",
        )
        if (uncopied := self._status.uncopied) is not None:
            entries.add_metric([], uncopied.entries)
            if uncopied.since is not None:
                since.add_metric([], parse_instant(uncopied.since).timestamp())
        yield from (entries, since)
