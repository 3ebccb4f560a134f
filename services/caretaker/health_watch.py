"""The caretaker's job that runs the checks of ``thidua status``, alerts about problems and sends the heartbeat."""

import asyncio
import logging
from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from typing import Final

import structlog
import typer

from services.caretaker.alerts.alerter import Alerter
from services.caretaker.alerts.channels import (
    configured_heartbeat,
    configured_recipients,
    delivery_error,
)
from services.caretaker.health.assessment import (
    CARETAKER,
    REPLICAS_WARNING,
    CaretakerStatus,
    HealthSnapshot,
    assess_health,
)
from services.caretaker.health.damage import damage_warnings
from services.caretaker.health.key_changes import recent_key_changes
from services.caretaker.health.polling import HealthPoller, create_poller, parse_metrics
from thidua.errors import SettingsError
from thidua.language import both
lazy from services.backups.backup_report import BackupReport
lazy from services.caretaker.alerts.settings import AlertSettings

log = structlog.get_logger(__name__)

CHECK_SECONDS: Final = 30.0


class HealthWatch:
    """
    The periodic health check. Invalid settings raise ``SettingsError`` on construction.

    The caretaker does not poll itself: *backups* and *own_metrics* supply what it would answer.
    """

    def __init__(
        self,
        settings: AlertSettings,
        backups: Callable[[datetime], BackupReport],
        own_metrics: Callable[[], bytes],
        now: Callable[[], datetime],
        keeps_judge: Callable[[], bool] = lambda: False,
    ) -> None:
        # httpx would log each of the twenty requests of every check.
        logging.getLogger("httpx").setLevel(logging.WARNING)
        configuration = settings.alert_file()
        self._backups, self._own_metrics, self._now = backups, own_metrics, now
        self._keeps_judge = keeps_judge
        self._reaches_somebody = configuration.reaches_somebody
        self._poller = _create_poller(settings)
        self._alerter = Alerter(
            settings.origin,
            configuration,
            configured_recipients(settings),
            settings.alerts_dir,
            self._poller.installation,
        )
        self._heartbeat = configured_heartbeat(settings)
        if self._reaches_somebody and not self._poller.addresses:
            fault = both(
                "cần địa chỉ của các tiến trình để theo dõi",
                "alerts need the addresses of the processes to watch",
            )
            raise SettingsError("THIDUA_PROCESS_URLS", fault)
        self._previous: HealthSnapshot | None = None
        self._is_heartbeat_failing = self._has_warned_of_replicas = False

    def status(self) -> CaretakerStatus:
        """Return what ``thidua status`` shows about backups and alerts."""
        heartbeat = ("heartbeat",) if self._is_heartbeat_failing else ()
        return CaretakerStatus(
            self._backups(self._now()),
            self._reaches_somebody,
            (*self._alerter.failing_recipients, *heartbeat),
            tuple(damage_warnings(self._poller.installation)),
            keeps_judge=self._keeps_judge(),
        )

    async def check(self) -> None:
        """Assess the system once, send the alerts that are due, and then the heartbeat."""
        snapshot = await asyncio.to_thread(self._take_snapshot)
        report = assess_health(
            self._previous or snapshot, snapshot, frozenset(self._poller.addresses)
        )
        self._previous = snapshot
        if REPLICAS_WARNING in report.warnings and not self._has_warned_of_replicas:
            self._has_warned_of_replicas = True
            log.warning("replicas_without_commit_point", summary=REPLICAS_WARNING)
        await self._alerter.update(report.problems, self._now(), recent_key_changes(snapshot))
        # Silence is the last way to report a problem that reached no recipient.
        if not self._alerter.has_unreported_incident:
            await self._send_heartbeat()

    def _take_snapshot(self) -> HealthSnapshot:
        snapshot = self._poller.take_snapshot(count_entries=False)
        return replace(
            snapshot,
            ready={**snapshot.ready, CARETAKER: (True, "")},
            figures={**snapshot.figures, CARETAKER: parse_metrics(self._own_metrics().decode())},
            caretaker=self.status(),
        )

    async def _send_heartbeat(self) -> None:
        if self._heartbeat is None:
            return
        reason = await delivery_error(self._heartbeat())
        if reason is not None and not self._is_heartbeat_failing:
            log.error("heartbeat_failed", reason=reason)
        self._is_heartbeat_failing = reason is not None


def _create_poller(settings: AlertSettings) -> HealthPoller:
    """Return a poller for the configured processes only: a default port may belong to another installation."""
    try:
        poller, expected = create_poller(
            settings.process_urls.split(),
            inside=settings.inside_compose,
            profiles=settings.compose_profiles,
            published=frozenset(),
        )
    except typer.BadParameter as error:
        raise SettingsError("THIDUA_PROCESS_URLS", error.message) from None
    others = {name: url for name, url in poller.addresses.items() if name in expected - {CARETAKER}}
    return replace(poller, addresses=others)
