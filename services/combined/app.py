"""Composition root of the ``reporting`` process, which runs projector, archive and portal together."""

from fastapi import FastAPI

from services.archive.app import ArchiveComponent
from services.archive.metrics import ArchiveMetrics
from services.archive.settings import ReportingSettings
from services.common.access.guard import AccessConfiguration
from services.portal.core.rendering.branding import Branding
from services.portal.site import add_site
from services.reporting.app import add_subscriber
from services.reporting.log_process import LogConnections, LogConsumerProcess, engine_from_settings
from services.reporting.metrics import ProjectorMetrics


class ReportingMetrics(ProjectorMetrics, ArchiveMetrics):
    """The projector and archive metrics, combined for the process that runs both."""


def create_app(settings: ReportingSettings | None = None) -> FastAPI:
    """Create the app that runs projector, archive and portal in one process. *settings* default to the environment."""
    settings = settings or ReportingSettings.from_environment()
    side, engine = (
        LogConnections.from_settings(settings, "reporting"),
        engine_from_settings(settings),
    )
    metrics = ReportingMetrics()
    metrics.watch_disk(settings.monitored_directories)
    projecting = add_subscriber(side, engine, settings.archive_dir, metrics)
    sealed = ArchiveComponent(side, engine, settings, metrics, lambda: projecting.position)
    process = LogConsumerProcess("reporting", side, engine, (projecting, sealed), metrics)
    app = process.create_app()
    page = settings.voting_page
    add_site(
        app,
        engine,
        sealed.archive,
        sandbox=settings.is_sandbox,
        voting_page=page,
        branding=Branding.from_settings(settings),
        access=AccessConfiguration.from_settings(settings),
        notices_dir=settings.notices_dir,
    )
    return app
