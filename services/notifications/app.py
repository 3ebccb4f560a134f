"""Composition root of the ``notifications`` process."""

from __future__ import annotations

import asyncio
import threading
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from datetime import timedelta
from functools import partial
from typing import TYPE_CHECKING, Final, NoReturn

import structlog
from fastapi import FastAPI
from fastapi.responses import JSONResponse
from sqlalchemy.exc import SQLAlchemyError

from services.access.guard import AccessConfiguration
from services.archive.event_source import EventSource, position_of
from services.archive.store import SealedLog
from services.notifications.api import api_routes
from services.notifications.authentication import RequestRefusedError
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
from thidua.service.health_routes import tell_health
from thidua.service.stream_reader import AWAY, new_broker
from thidua.service.tasks import ended

if TYPE_CHECKING:
    from collections.abc import AsyncIterator, Awaitable, Callable
    from datetime import datetime

    from fastapi import Request, Response
    from faststream.redis import RedisBroker

    from services.notifications.smtp import SmtpSender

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


class _BackgroundJobs:
    """Background jobs that run independently of each other and survive any error."""

    def __init__(self) -> None:
        self.failing: set[str] = set()
        self.tasks: list[asyncio.Task[NoReturn]] = []
        self._on_news: list[asyncio.Event] = []

    def repeat(
        self,
        name: str,
        step: Callable[[], Awaitable[bool | None]],
        seconds: float = POLL_SECONDS,
        *,
        on_news: bool = False,
    ) -> None:
        """
        Start a background job that calls *step* periodically.

        The next call is made at once if *step* returns true or, with *on_news*, if a new event arrives.
        """
        wake_up = asyncio.Event()
        if on_news:
            self._on_news.append(wake_up)
        self.tasks.append(asyncio.create_task(self._run(name, step, seconds, wake_up), name=name))

    def announce_news(self) -> None:
        for wake_up in self._on_news:
            wake_up.set()

    async def _run(
        self,
        name: str,
        step: Callable[[], Awaitable[bool | None]],
        seconds: float,
        wake_up: asyncio.Event,
    ) -> NoReturn:
        while True:
            wake_up.clear()
            try:
                has_more = await step()
                self.failing.discard(name)
            except Exception as error:
                has_more = False
                if name not in self.failing:
                    is_expected = isinstance(error, RetryError)
                    log.warning(
                        "job_failed",
                        job=name,
                        reason=type(error).__name__,
                        exc_info=not is_expected,
                    )
                self.failing.add(name)
            if not has_more:
                with suppress(TimeoutError):
                    async with asyncio.timeout(seconds):
                        await wake_up.wait()


def create_app(settings: NotificationSettings | None = None) -> FastAPI:
    """Create the service. It keeps serving and sending while Redis is down. *settings* default to the environment."""
    settings = (settings or NotificationSettings.from_environment()).checked()
    sender, endpoints, now = settings.smtp_sender(), settings.endpoints(), WallClock().now
    tls, writes_mail = settings.tls(), bool(settings.mail_from)
    store = Store(settings.notifications_dir)
    source = EventSource(SealedLog(settings.archive_dir), engine_from_settings(settings))
    intake = Intake(store, source, now, writes_mail)
    quiet = timedelta(seconds=settings.mail_quiet_seconds)
    mailer, outbox = Mailer(store, source, quiet, settings.is_sandbox), Outbox(store, settings.site)
    stream, jobs = Names(settings.partition).events(GROUP), _BackgroundJobs()

    def create_broker() -> RedisBroker:
        broker = new_broker(settings.redis_url.get_secret_value(), GROUP)
        broker.include_router(create_router(stream, intake, jobs.announce_news))
        return broker

    subscription, figures = Subscription(stream, create_broker), NotificationMetrics()

    def in_thread(step: Callable[[], bool | None]) -> Callable[[], Awaitable[bool | None]]:
        return partial(asyncio.to_thread, step)

    has_caught_up = threading.Event()

    @asynccontextmanager
    async def lifespan(_: FastAPI) -> AsyncIterator[None]:
        async with AsyncExitStack() as stack:
            stack.callback(source.engine.dispose)
            stack.callback(store.close)
            # The archive may still be sealing old entries. A sandbox has no real time to compare with.
            intake.begin(source.archive.position, None if settings.is_sandbox else now())
            jobs.repeat(
                "catch-up", in_thread(partial(_catch_up, intake, has_caught_up)), CATCH_UP_SECONDS
            )
            if writes_mail:
                jobs.repeat("writing", in_thread(lambda: mailer.write_due_mails(now())))
            if sender is not None:
                send = partial(_send_due_mails, outbox, sender, has_caught_up, now)
                jobs.repeat("sending", in_thread(send))
            for name, endpoint in endpoints.items():
                client = await stack.enter_async_context(new_client(tls))
                worker = EndpointWorker(name, endpoint, store, source, client, now)
                worker.begin()
                jobs.repeat(f"webhook:{name}", worker.deliver, on_news=True)
            stack.push_async_callback(ended, asyncio.create_task(subscription.run()), *jobs.tasks)
            log.info(
                "service_started", cursor=intake.cursor, mail=writes_mail, endpoints=len(endpoints)
            )
            yield
        log.info("service_stopped")

    async def ready() -> tuple[str, list[str]]:
        cursor = await asyncio.to_thread(lambda: intake.cursor)
        errors = [] if subscription.is_running else [AWAY]
        errors += [f"{name} fails" for name in sorted(jobs.failing)]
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
