"""
The way in which a page follows the log: it long-polls a part that is rendered once for all its readers.

A feature adds a route under ``LIVE`` to its ``live_parts``, and ``following.js`` is the browser's side.
"""

import asyncio
import hashlib
import json
from collections.abc import Callable, Hashable
from contextlib import suppress
from contextvars import Context
from dataclasses import dataclass, field
from functools import cached_property
from http import HTTPStatus
from typing import Annotated, Any, Final, TypeAlias

from fastapi import Depends, Header, Query, Response

from services.portal.core.log_watcher import MAX_WAIT_SECONDS, LogWatcher
from services.portal.core.rendering.errors import TooManyWaitingError

LIVE: Final = "/truc-tiep"
MAX_WAITING_PAGES: Final = 1000
PAUSE_SECONDS: Final = 0.1
"""The least time between two renderings of a part."""
REFRESH_SECONDS: Final = 10.0
"""The age at which a part is rendered again without a new sealed entry, because the archive may have stalled."""
LINGER_SECONDS: Final = 5.0
"""How long a part outlives its last request. After each change, all its readers are between two requests."""


@dataclass(frozen=True)
class Part:
    """What all readers get, as JSON values. It is current up to the log position *position*."""

    position: int
    content: dict[str, Any]

    @cached_property
    def tag(self) -> str:
        """The ETag. It leaves the position out, so entries that change nothing wake no page."""
        digest = hashlib.sha256(json.dumps(self.content).encode()).hexdigest()
        return f'"{digest[:32]}"'

    @cached_property
    def body(self) -> bytes:
        fields = {"position": self.position, "tag": self.tag, **self.content}
        return json.dumps(fields, ensure_ascii=False).encode()


Render: TypeAlias = "Callable[[Part | None, float], Part]"
"""
A blocking function that renders a part. It runs outside any request, so it knows no reader and no ``as_of``.

It is given the part that the readers have, and the seconds since its rendering. To coalesce a burst of entries, it
returns that same part, and is then asked again shortly.
"""


@dataclass(frozen=True, slots=True)
class Poll:
    """A page's request: how long it waits, and the position and ETag of what it has."""

    wait: int
    after: int
    tag: str


async def _parse_poll(
    # Required, because only with this parameter does the guard check the reader's key again after the wait.
    wait: Annotated[int, Query(ge=1, le=MAX_WAIT_SECONDS)],
    after: Annotated[int, Query(ge=0)] = 0,
    if_none_match: Annotated[str, Header()] = "",
) -> Poll:
    # A compressing proxy turns the ETag into a weak one.
    return Poll(wait, after, if_none_match.removeprefix("W/"))


PollParameters = Annotated[Poll, Depends(_parse_poll)]


@dataclass(eq=False)
class _Broadcast:
    """One part's latest rendering or error, and the requests that wait for the next."""

    part: Part | None = None
    error: Exception | None = None
    readers: int = 0
    last_asked: float = 0.0
    rendered: asyncio.Event = field(default_factory=asyncio.Event)
    task: asyncio.Task[None] = field(init=False)

    def announce(self) -> None:
        self.rendered.set()
        self.rendered = asyncio.Event()

    async def wait_for_news(self, poll: Poll) -> None:
        # Another web process may have been a moment ahead, and a page must not go back.
        while self.part is None or self.part.tag == poll.tag or self.part.position < poll.after:
            if self.error is not None:
                return
            await self.rendered.wait()


class LiveParts:
    """The parts that pages are waiting for. A waiting request holds no thread or database connection."""

    def __init__(self, watcher: LogWatcher) -> None:
        self.waiting = 0
        self._watcher = watcher
        self._broadcasts: dict[Hashable, _Broadcast] = {}
        # One at a time, so that many different filters cannot take the threads and connections of the pages.
        self._turn = asyncio.Lock()

    async def respond(self, poll: Poll, key: Hashable, render: Render) -> Response:
        """
        Respond with the part that *key* names as soon as the page lacks it, or with 304 when the wait expires.

        *key* must hold everything that *render* depends on. Raise what *render* raises, and
        :class:`TooManyWaitingError` at the cap or when the process stops.
        """
        if self.waiting >= MAX_WAITING_PAGES:
            raise TooManyWaitingError
        broadcast = self._broadcasts.get(key) or self._start(key, render)
        self.waiting += 1
        broadcast.readers += 1
        try:
            with suppress(TimeoutError):
                async with asyncio.timeout(poll.wait):
                    await broadcast.wait_for_news(poll)
        finally:
            self.waiting -= 1
            broadcast.readers -= 1
            broadcast.last_asked = asyncio.get_running_loop().time()
        if broadcast.error is not None:
            raise broadcast.error
        part = broadcast.part
        if part is None:
            raise TooManyWaitingError
        headers = {"etag": part.tag, "cache-control": "no-store"}
        if part.tag == poll.tag:
            return Response(status_code=HTTPStatus.NOT_MODIFIED, headers=headers)
        return Response(part.body, media_type="application/json", headers=headers)

    def _start(self, key: Hashable, render: Render) -> _Broadcast:
        broadcast = self._broadcasts[key] = _Broadcast()
        # An empty context, so that nothing of the first reader's request reaches the others.
        broadcast.task = asyncio.create_task(self._run(key, broadcast, render), context=Context())
        return broadcast

    async def _run(self, key: Hashable, broadcast: _Broadcast, render: Render) -> None:
        try:
            await self._keep_current(broadcast, render)
        except Exception as error:  # noqa: BLE001 - raised again in each waiting request
            broadcast.error = error
            broadcast.announce()
        finally:
            del self._broadcasts[key]

    async def _keep_current(self, broadcast: _Broadcast, render: Render) -> None:
        clock = asyncio.get_running_loop().time
        rendered_at = clock()
        while broadcast.readers or clock() < broadcast.last_asked + LINGER_SECONDS:
            if self._watcher.is_leaving:
                raise TooManyWaitingError
            shown = broadcast.part
            async with self._turn:
                part = await asyncio.to_thread(render, shown, clock() - rendered_at)
            if part is shown:
                await asyncio.sleep(PAUSE_SECONDS)
                continue
            rendered_at = clock()
            broadcast.part = part
            broadcast.announce()
            await asyncio.sleep(PAUSE_SECONDS)
            # The read models may be ahead of the archive, and the watcher takes that for a lost history.
            position = min(part.position, self._watcher.source.archive.position)
            await self._watcher.wait_for_entry(position, rendered_at + REFRESH_SECONDS)
