"""Composition root of the ``notifications`` process."""

import asyncio
import threading
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable
from contextlib import AsyncExitStack, asynccontextmanager
from datetime import datetime, timedelta
from functools import partial
from typing import Final

import structlog
from fastapi import FastAPI, Request, Response
from fastapi.responses import JSONResponse
from sqlalchemy.exc import SQLAlchemyError
lazy from faststream.redis import RedisBroker

from services.archive.event_source import EventSource, position_of
from services.archive.store import SealedLog
from services.common.access.guard import AccessConfiguration
from services.notifications.api import api_routes
from services.notifications.authentication import RequestRefusedError
from services.notifications.endpoint_changes import apply_setting, note_invalid_setting
from services.notifications.endpoints import EndpointWorker
from services.notifications.intake import Intake
from services.notifications.mailer import Mailer
from services.notifications.metrics import NotificationMetrics
from services.notifications.outbox import Outbox
from services.notifications.pages import page_routes
from services.notifications.report import delivery_report
from services.notifications.settings import NotificationSettings
from services.notifications.store import Store
from services.notifications.subscriber import GROUP, Subscription, create_router
from services.notifications.webhook import new_client
from services.reporting.log_process import engine_from_settings, new_app
from thidua.clock import WallClock
from thidua.errors import RetryError
from thidua.log import Names
from thidua.refusals import Code, problem
from thidua_server.service.background import BackgroundTask
from thidua_server.service.health_routes import tell_health
from thidua_server.service.optional_settings import rejections
from thidua_server.service.stream_reader import REDIS_SILENT, new_broker
lazy from services.notifications.smtp import SmtpSender

log = structlog.get_logger(__name__)

POLL_SECONDS: Final = 1.0
CATCH_UP_SECONDS: Final = 5.0
"""The interval at which the feed is read, in case the stream has lost its last events or Redis is down."""
_HEADERS: Final = {
    "content-security-policy": (
        "default-src 'none'; style-src 'self'; img-src 'self'; base-uri 'none'; form-action 'self'; "
        "frame-ancestors 'none'"
    ),
    "cache-control": "private, no-store",
    "referrer-policy": "no-referrer",
    "x-content-type-options": "nosniff",
    "x-robots-tag": "noindex, nofollow",
}


def create_app(settings: NotificationSettings | None = None) -> FastAPI:  # noqa: PLR0915 - wires the components in sequence
    """Create the service. It keeps serving and sending while Redis is down. *settings* default to the environment."""
    settings = (settings or NotificationSettings.from_environment()).checked()
    sender, endpoints, now = settings.smtp_sender(), settings.endpoints(), WallClock().now
    tls, writes_mail = settings.tls(), bool(settings.mail_from)
    store = Store(settings.notifications_dir)
    source = EventSource(SealedLog(settings.archive_dir), engine_from_settings(settings))
    intake = Intake(store, source, now, writes_mail)
    quiet = timedelta(seconds=settings.mail_quiet_seconds)
    mailer = Mailer(store, source, quiet, settings.is_sandbox)
    outbox = Outbox(store, settings.site, mailer.ended_units, mailer.recheck)
    stream, figures = Names(settings.partition).events(GROUP), NotificationMetrics()
    tasks, news = figures.tasks, {name: asyncio.Event() for name in endpoints}

    def create_broker() -> RedisBroker:
        broker = new_broker(settings.redis_url.get_secret_value(), GROUP)
        broker.include_router(create_router(stream, intake, partial(_announce, news.values())))
        return broker

    def repeat_in_thread(
        name: str, step: Callable[[], bool | None], seconds: float = POLL_SECONDS
    ) -> None:
        tasks.add(BackgroundTask(name, partial(asyncio.to_thread, step), seconds))

    subscription, has_caught_up = Subscription(stream, create_broker), threading.Event()
    invalid_features = {rejection.feature for rejection in rejections()}
    # While a mail setting is invalid the cursor stays, so that the mails are written once it is corrected.
    is_waiting = "mail" in invalid_features
    if not is_waiting:
        tasks.add(subscription.task)
        repeat_in_thread("catch-up", partial(_catch_up, intake, has_caught_up), CATCH_UP_SECONDS)
    if writes_mail:
        repeat_in_thread("writing", lambda: mailer.write_due_mails(now()))
    if sender is not None:
        repeat_in_thread("sending", partial(_send_due_mails, outbox, sender, has_caught_up, now))

    @asynccontextmanager
    async def lifespan(_: FastAPI) -> AsyncIterator[None]:
        async with AsyncExitStack() as stack:
            stack.callback(source.engine.dispose)
            stack.callback(store.close)
            # The archive may still be sealing old entries. A sandbox has no real time to compare with.
            intake.begin(source.archive.position, None if settings.is_sandbox else now())
            if "webhooks" in invalid_features:
                note_invalid_setting(store, source.archive.position)
            else:
                apply_setting(store, endpoints, source.archive.position)
            for name, endpoint in endpoints.items():
                client = await stack.enter_async_context(new_client(tls))
                worker = EndpointWorker(name, endpoint, store, source, client, now)
                tasks.add(
                    BackgroundTask(
                        f"webhook:{name}", worker.deliver, POLL_SECONDS, wake_up=news[name]
                    )
                )
            stack.push_async_callback(subscription.stop)
            await stack.enter_async_context(tasks.running())
            log.info(
                "service_started", cursor=intake.cursor, mail=writes_mail, endpoints=len(endpoints)
            )
            yield
        log.info("service_stopped")

    async def ready() -> tuple[str, list[str]]:
        cursor = await asyncio.to_thread(lambda: intake.cursor)
        errors = [] if subscription.is_running or is_waiting else [REDIS_SILENT]
        errors += [f"{task.name} fails" for task in tasks if task.failures]
        return f"{GROUP} position={position_of(cursor)}", errors

    async def metrics() -> bytes:
        _, errors = await ready()
        figures.ready.set(not errors)
        figures.update(await asyncio.to_thread(delivery_report, store, endpoints))
        return figures.page()

    app = new_app(lifespan)
    tell_health(app, ready, metrics)
    app.include_router(
        api_routes(mailer, AccessConfiguration.from_settings(settings), now, sends_mail=writes_mail)
    )
    app.include_router(page_routes(outbox, has_preview=settings.mail_preview))
    _add_response_handlers(app)
    return app


def _announce(news: Iterable[asyncio.Event]) -> None:
    for wake_up in news:
        wake_up.set()


def _catch_up(intake: Intake, has_caught_up: threading.Event) -> None:
    intake.catch_up()
    has_caught_up.set()


def _send_due_mails(
    outbox: Outbox, sender: SmtpSender, has_caught_up: threading.Event, now: Callable[[], datetime]
) -> bool:
    # Text in a queued mail may have been withheld while the service was down.
    return has_caught_up.is_set() and outbox.deliver(sender.connect, now())


def _add_response_handlers(app: FastAPI) -> None:
    def as_problem(_: Request, error: Exception) -> JSONResponse:
        document = (
            problem(error.code, error.facts)
            if isinstance(error, RequestRefusedError)
            else problem(Code.BUSY, {"seconds": int(CATCH_UP_SECONDS)})
        )
        return JSONResponse(document, document["status"], media_type="application/problem+json")

    for kind in (RequestRefusedError, RetryError, SQLAlchemyError):
        app.add_exception_handler(kind, as_problem)

    @app.middleware("http")
    async def add_headers(
        request: Request, call_next: Callable[[Request], Awaitable[Response]]
    ) -> Response:
        response = await call_next(request)
        response.headers.update(_HEADERS)
        return response
