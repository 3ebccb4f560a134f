"""Composition root of the ``reporting`` process, which runs projector, archive and portal together."""

from __future__ import annotations

from fastapi import FastAPI

from services.archive.app import Sealed
from services.archive.metrics import ArchiveMetrics
from services.archive.settings import ReportingSettings
from services.portal.site import add_site
from services.reporting.app import Projecting
from services.reporting.log_process import FollowingProcess, LogSide, engine_of
from services.reporting.metrics import ProjectorMetrics


class ReportingMetrics(ProjectorMetrics, ArchiveMetrics):
    """The projector and archive metrics, combined for the process that runs both."""


def create_app(settings: ReportingSettings | None = None) -> FastAPI:
    """Create the app that runs projector, archive and portal in one process. *settings* default to the environment."""
    settings = settings or ReportingSettings.from_environment()
    side, engine = LogSide.from_settings(settings, "reporting"), engine_of(settings)
    metrics = ReportingMetrics()
    metrics.watch_disk(settings.disks)
    projecting = Projecting(side, engine, settings.archive_dir, metrics)
    sealed = Sealed(side, engine, settings, metrics, lambda: projecting.position)
    process = FollowingProcess("reporting", side, engine, (projecting, sealed), metrics)
    app = process.app()
    page = settings.voting_page
    add_site(app, engine, sealed.archive, sandbox=settings.is_sandbox, voting_page=page)
    return app
