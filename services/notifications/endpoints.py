"""
The delivery of events to one webhook endpoint: in log order, at least once, and independently of the others.

Each endpoint has a position in the log (a cursor) instead of a queue. Its backlog therefore takes no space,
text that an authority has hidden in the meantime is not sent, and a replay only moves the cursor.
"""

import asyncio
from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Final

import structlog
from sqlalchemy import select, update
lazy import httpx

from services.archive.event_source import EventSource, position_of
from services.notifications.back_off import retry_delay
from services.notifications.intake import position_after_loss
from services.notifications.store import Store, endpoints
from services.notifications.webhook import WebhookError, send_webhook
from thidua.client.feed import FeedPage, HistoryLostError
from thidua.clock import to_ms
lazy from services.notifications.settings import Endpoint

log = structlog.get_logger(__name__)

HEALTHY: Final = {"failures": 0, "retry_at": 0, "error": None}
_BATCH: Final = 20


def reset_endpoint(store: Store, name: str, after: int | None = None) -> bool:
    """
    Clear a webhook endpoint's failures so that delivery is retried at once, and return whether the endpoint exists.

    If *after* is given, delivery restarts with the first event after that log position.
    """
    changes = HEALTHY if after is None else {**HEALTHY, "cursor": str(after)}
    with store.writing() as connection:
        statement = update(endpoints).where(endpoints.c.name == name).values(changes)
        return bool(connection.execute(statement).rowcount)


@dataclass(frozen=True, slots=True)
class EndpointWorker:
    """The worker that delivers events to the webhook endpoint called *name*."""

    name: str
    endpoint: Endpoint
    store: Store
    source: EventSource
    client: httpx.AsyncClient
    now: Callable[[], datetime]

    async def deliver(self) -> bool:
        """Send a batch of events if an attempt is due, and return whether more can be sent at once."""
        query = select(endpoints).where(endpoints.c.name == self.name)
        [state] = await asyncio.to_thread(self.store.rows, query)
        if state.retry_at is None or state.retry_at > to_ms(self.now()):
            return False
        cursor, failures = state.cursor, state.failures
        try:
            page = await asyncio.to_thread(self._next_page, cursor)
            if page and page.events:
                await asyncio.to_thread(self.store.require_writable, self.now())
                for event in page.events:
                    await send_webhook(
                        self.client,
                        self.endpoint,
                        f"evt_{event.eventhash}",
                        event.to_json().encode(),
                        self.now(),
                        self.endpoint.content_type,
                    )
                    if not await self._save(cursor, cursor=event.cursor, **HEALTHY):
                        return True
                    cursor, failures = event.cursor, 0
        except HistoryLostError:
            log.warning("history_lost", endpoint=self.name, cursor=cursor)
            await self._save(
                cursor, cursor=await asyncio.to_thread(position_after_loss, self.source)
            )
            return False
        except WebhookError as error:
            failures += 1
            log.warning("webhook_failed", endpoint=self.name, reason=str(error), failures=failures)
            delay = retry_delay(failures, error.retry_after)
            retry_at = None if error.is_gone else to_ms(self.now() + delay)
            await self._save(cursor, failures=failures, retry_at=retry_at, error=str(error))
            return False
        if page is not None and page.cursor != cursor:
            await self._save(cursor, cursor=page.cursor, **HEALTHY)
        return page is not None and page.more

    def _next_page(self, cursor: str) -> FeedPage | None:
        if position_of(cursor) == self.source.archive.position and self.source.contains(cursor):
            return None
        wanted = self.endpoint.wanted
        if wanted.clusters or wanted.units:
            # A misspelt code would silently skip the events that the receiver wants.
            known = self.source.registered()
            if unknown := {*wanted.clusters, *wanted.units} - {*known.clusters, *known.units}:
                raise WebhookError(f"unknown filter {min(unknown)}")
        return self.source.page(cursor, wanted=wanted, limit=_BATCH)

    async def _save(self, expected: str, /, **changes: Any) -> bool:
        """
        Store changes to a webhook endpoint's state, and return whether they were stored.

        Nothing is stored if the operator has changed the endpoint's position in the log in the meantime.
        """
        unchanged = (endpoints.c.name == self.name, endpoints.c.cursor == expected)

        def save() -> bool:
            with self.store.writing() as connection:
                statement = update(endpoints).where(*unchanged).values(changes)
                return bool(connection.execute(statement).rowcount)

        return await asyncio.to_thread(save)
