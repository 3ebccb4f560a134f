"""A subscriber for FastStream that passes every accepted event to one handler, in order and at least once."""

import asyncio
import inspect
import logging
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import ExitStack
from contextvars import copy_context
from functools import partial
from pathlib import Path
from queue import SimpleQueue
from typing import Any, Final

from faststream.redis import RedisBroker
lazy from faststream import FastStream

from thidua.cancellation import cancel_until_done
from thidua.client.client_proof import ClientProof
from thidua.client.cursor_file import CursorFile
from thidua.client.feed import Feed, FeedEvent, FeedRequestError, GapFiller, HistoryLostError
from thidua.client.publisher_client import pauses
from thidua.errors import StopError
from thidua.event_stream import EventStream
from thidua.language import both
from thidua.threads import settle, wait_for_thread

__all__ = ["GroupLostError", "subscribe"]

_log: Final = logging.getLogger(__name__)
_LAG_SECONDS: Final = 1.0
"""The pause before the feed is asked again for an event that the stream has announced."""


class GroupLostError(StopError):
    """Redis has lost the subscriber's consumer group."""

    remedy = both(
        "Hãy chạy lại dịch vụ: nhóm sẽ được tạo lại và không mất sự kiện nào.",
        "Start the service again: it recreates the group and misses no event.",
    )

    def __init__(self, name: str) -> None:
        super().__init__(
            f"{name}: " + both("Redis đã mất nhóm đọc", "Redis has lost the consumer group")
        )


def subscribe(
    app: FastStream,
    name: str,
    handler: Callable[[FeedEvent[Any]], object],
    *,
    site_url: str,
    read_token: str | None = None,
    cursor_file: Path | str | None = None,
    after: str = "0",
    stop_timeout: float = 8.0,
) -> None:
    """
    Make *app* call *handler*, a function or coroutine function, with each event of the subscriber *name*.

    An event whose handler raises is retried with back-off, and later events wait. Delivery starts after the
    cursor in *cursor_file*, which is saved after each event, or else after the cursor *after*. When the app
    stops, the current event has *stop_timeout* seconds to finish.

    The app stops with :class:`GroupLostError`, ``HistoryLostError`` or ``FeedRequestError`` if waiting cannot
    help, and if the handler raises ``SystemExit`` or ``KeyboardInterrupt``. An empty *cursor_file* raises
    ``RejectError`` at once.
    """
    if not isinstance(app.broker, RedisBroker):
        msg = "the app needs a RedisBroker"
        raise TypeError(msg)
    proof = ClientProof(access=(lambda: read_token) if read_token else None)
    file = None if cursor_file is None else Path(cursor_file)
    feed = Feed(site_url, proof=proof)
    resources = ExitStack()
    resources.callback(feed.close)
    delivery = _Delivery(feed, handler, file, after)
    broker = app.broker
    running: list[asyncio.Task[None]] = []
    faults: list[BaseException] = []

    @app.after_startup
    async def start() -> None:
        # Made only now, because the broker cannot start with a consumer group on a replica.
        stream = EventStream(broker, name, GroupLostError(name))
        await stream.start()
        if file is not None:
            resources.enter_context(CursorFile(file).claimed(_log.warning))
        task = asyncio.create_task(delivery.run(stream))
        task.add_done_callback(lambda _: app.exit())
        running.append(task)

    @app.on_shutdown
    async def stop() -> None:
        await delivery.finish_event(stop_timeout)
        for task in running:
            if task.done() and not task.cancelled() and (fault := task.exception()):
                faults.append(fault)  # noqa: PERF401 - a comprehension would hide the condition
        await cancel_until_done(running)
        resources.close()

    @app.after_shutdown
    async def report() -> None:
        if faults:
            raise faults[0]


class _Delivery:
    """The task that calls the handler. The cursor, and not the stream's acknowledgements, says what is done."""

    def __init__(
        self,
        feed: Feed,
        handler: Callable[[FeedEvent[Any]], object],
        cursor_file: Path | None,
        after: str,
    ) -> None:
        self._received: FeedEvent[Any] | None = None
        self._handling = asyncio.Lock()
        self._thread = _HandlerThread()
        self._feed = feed
        self._handler = handler
        self._cursor_file: CursorFile | None = None
        self._cursor = after
        if cursor_file is not None:
            self._cursor_file = CursorFile(cursor_file)
            self._cursor = self._cursor_file.read(after)
        self._pauses = pauses(lambda: 0.0)

    async def finish_event(self, seconds: float) -> None:
        """Wait until the current event is handled and its cursor saved, and begin no other."""
        try:
            async with asyncio.timeout(seconds):
                await self._handling.acquire()
        except TimeoutError:
            _log.warning("The event after %s was not finished, and will come again", self._cursor)

    async def run(self, stream: EventStream) -> None:
        while True:
            try:
                # In a task of its own, so that no cancellation by the handler reaches this one.
                await asyncio.create_task(self._follow(stream))
            except GroupLostError, HistoryLostError, FeedRequestError:
                raise
            except Exception, asyncio.CancelledError:  # noqa: BLE001 - a handler may raise anything
                if _is_being_cancelled():
                    raise asyncio.CancelledError from None
                pause = next(self._pauses)
                _log.exception("Stopped after %s; retrying in %.1f s", self._cursor, pause)
                await asyncio.sleep(pause)

    async def _follow(self, stream: EventStream) -> None:
        filler = await asyncio.to_thread(GapFiller, self._feed, self._cursor)
        await self._save(filler.cursor)
        await self._handle(filler.catch_up())
        while True:
            # After a failure the stream's event is kept, because a site that lags does not have it yet.
            if self._received is None:
                self._received = await stream.next_event()
            if self._received is None:
                await self._handle(filler.catch_up())
                continue
            await self._handle(filler.receive(self._received))
            if int(filler.cursor.partition("-")[0]) < self._received.position:
                # Reading on would acknowledge the event, and show the operator that it was handled.
                await asyncio.sleep(_LAG_SECONDS)
            else:
                self._received = None

    async def _handle(self, events: Iterator[FeedEvent[Any]]) -> None:
        while event := await asyncio.to_thread(next, events, None):
            async with self._handling:
                result = await self._thread.call(partial(self._handler, event))
                if inspect.isawaitable(result):
                    await result
                await self._save(event.cursor)
            self._pauses = pauses(lambda: 0.0)

    async def _save(self, cursor: str) -> None:
        self._cursor = cursor
        if self._cursor_file is not None:
            await asyncio.to_thread(self._cursor_file.write, cursor)


def _is_being_cancelled() -> bool:
    task = asyncio.current_task()
    return task is not None and task.cancelling() > 0


class _HandlerThread:
    """
    The one thread that calls the handler, so that a connection which belongs to a thread is reused.

    It is a daemon, because with ``asyncio.to_thread`` a handler that hangs would keep the process from exiting.
    """

    def __init__(self) -> None:
        self._calls: SimpleQueue[tuple[Callable[[], object], Future[object]]] = SimpleQueue()
        self._thread = threading.Thread(target=self._work, daemon=True)

    async def call(self, function: Callable[[], object]) -> object:
        if not self._thread.is_alive():
            self._thread.start()
        outcome: Future[object] = Future()
        self._calls.put((partial(copy_context().run, function), outcome))
        return await wait_for_thread(outcome)

    def _work(self) -> None:
        while True:
            function, outcome = self._calls.get()
            settle(outcome, function)
