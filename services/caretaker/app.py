"""
Composition root of the ``caretaker`` process.

It connects to nothing when it starts, because it must keep working while Redis or the database is down.
"""

import asyncio
import os
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from functools import partial
from typing import Final

import structlog
from fastapi import FastAPI, Response

from services.backup_schedule.backup_metrics import BackupMetrics
from services.backup_schedule.backup_scheduler import BackupScheduler
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backup_schedule.backup_status import BackupStatus
from services.backup_schedule.own_thread import run_in_own_thread
from services.caretaker.alerts.settings import AlertSettings
from services.caretaker.health.polling import CARETAKER_STATUS, CARETAKER_STATUS_PATH
from services.caretaker.health_watch import CHECK_SECONDS, HealthWatch
from services.caretaker.heartbeat import HEARTBEAT_SECONDS, write_heartbeat
from services.common.installation.kept_judge import is_judge_kept
from services.common.installation.retired_secrets import RetiredSecrets
from thidua.clock import WallClock
from thidua.language import Language
from thidua_server.service.background import BackgroundTask
from thidua_server.service.commit_point import CommitPoint
from thidua_server.service.health_routes import tell_health
from thidua_server.service.metrics import Figures

log = structlog.get_logger(__name__)

BACKUP_POLL_SECONDS: Final = 10.0
BACKUP_DELAY_SECONDS: Final = 120.0
"""The time that the services get to start before a backup that is due."""
BACKUP_PATIENCE_SECONDS: Final = 24 * 3600.0
INSPECTION_SECONDS: Final = 300.0


def create_app() -> FastAPI:
    """Create the process from the settings in the environment."""
    figures = Figures()
    environment = os.environ  # noqa: TID251 - this is the composition root
    settings = BackupScheduleSettings.from_environment()
    backups = BackupScheduler(settings, environment, WallClock().now)
    backup_status = BackupStatus(backups)
    figures.registry.register(BackupMetrics(backup_status))
    figures.tasks.add(
        BackgroundTask(
            "backups",
            partial(run_in_own_thread, backups.run_due_tasks),
            BACKUP_POLL_SECONDS,
            delay=BACKUP_DELAY_SECONDS,
            patience=BACKUP_PATIENCE_SECONDS,
        )
    )
    # Without a delay, because a start may follow the accident that has damaged a backup.
    figures.tasks.add(
        BackgroundTask(
            "backup-files",
            partial(run_in_own_thread, backups.inspect_newest),
            INSPECTION_SECONDS,
            patience=BACKUP_PATIENCE_SECONDS,
        )
    )
    if (commit_point := CommitPoint.from_settings(settings)) is not None:
        beat = partial(write_heartbeat, settings, commit_point, WallClock().now)
        figures.tasks.add(BackgroundTask("heartbeat", beat, HEARTBEAT_SECONDS))
    watch = HealthWatch(
        AlertSettings.from_environment(),
        backup_status.report,
        figures.page,
        WallClock().now,
        lambda: is_judge_kept(settings.home),
    )

    async def check_health() -> None:
        await backup_status.measure(WallClock().now())
        await watch.check()

    figures.tasks.add(BackgroundTask("alerts", check_health, CHECK_SECONDS, delay=CHECK_SECONDS))
    figures.ready.set(1)

    @asynccontextmanager
    async def lifespan(_: FastAPI) -> AsyncIterator[None]:
        log.info("service_started", tasks=[task.name for task in figures.tasks])
        async with figures.tasks.running():
            yield
        log.info("service_stopped")

    async def ready() -> tuple[str, list[str]]:
        # A failed backup does not count: `docker compose up --wait` must succeed while a backup is overdue.
        return "caretaker position=0", []

    async def metrics() -> bytes:
        await backup_status.measure(WallClock().now())
        return await asyncio.to_thread(figures.page)

    app = FastAPI(lifespan=lifespan, openapi_url=None)
    tell_health(app, ready, metrics)

    @app.get(CARETAKER_STATUS_PATH)
    async def status(language: Language | None = None) -> Response:
        await backup_status.measure(WallClock().now())
        report = await asyncio.to_thread(watch.status)
        retired = await asyncio.to_thread(RetiredSecrets.read, settings.home)
        report = replace(
            report,
            uncopied=backup_status.uncopied,
            retired_keys=retired.keys,
            retired_passwords=tuple(retired.passwords),
        ).in_language(language)
        return Response(CARETAKER_STATUS.dump_json(report), media_type="application/json")

    return app
