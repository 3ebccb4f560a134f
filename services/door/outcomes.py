"""The outcomes of submitted events that the log does not hold, and the requests that wait for an outcome."""

import asyncio
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from typing import Any, Final

MAX_ANSWERS: Final = 20_000


@dataclass(frozen=True, slots=True)
class UnloggedResponse:
    """A service's response to an event that was not written to the log. ``trial`` is the result of a dry run."""

    code: str
    facts: dict[str, Any]
    trial: dict[str, Any] | None = None


class OutcomeTracker:
    """The pending events and unlogged responses of one door replica. Both are bounded, and the oldest are dropped."""

    def __init__(self, is_logged: Callable[[str], bool]) -> None:
        self._is_logged = is_logged
        self._answers: dict[str, UnloggedResponse] = {}
        self._pending: dict[str, int] = {}
        self._waiting: dict[str, list[asyncio.Future[None]]] = {}
        self._shutting_down = False

    def mark_decided(self, event_hash: str) -> None:
        """Stop reporting an event as pending, and wake the requests that wait for it."""
        self._pending.pop(event_hash, None)
        self._wake_waiters(event_hash)

    def store_response(self, event_hash: str, response: UnloggedResponse) -> None:
        """Store a service's response to an event that was not written to the log."""
        if len(self._answers) >= MAX_ANSWERS:
            del self._answers[next(iter(self._answers))]
        self._answers[event_hash] = response
        self.mark_decided(event_hash)

    def mark_pending(self, arrivals: Iterable[tuple[str, int]]) -> None:
        """
        Mark events that this replica has added to an inbox, given by hash and arrival time, as awaiting a decision.

        An event that is queued twice is decided at its first arrival, so that time is kept.
        """
        for event_hash, rx_ms in arrivals:
            if len(self._pending) >= MAX_ANSWERS:
                del self._pending[next(iter(self._pending))]
            self._pending.setdefault(event_hash, rx_ms)

    def pending_since(self, event_hash: str) -> int | None:
        """Return the arrival time of an event that this replica stored, if it is still awaiting a decision."""
        return self._pending.get(event_hash)

    def forget_pending(self) -> None:
        """Stop reporting events as pending, because their inbox entries may have been lost."""
        self._pending.clear()

    def discard_response(self, event_hash: str) -> None:
        """Discard the previous response to an event, because the event is being submitted again."""
        if self._answers.pop(event_hash, None) is not None:
            self._pending.pop(event_hash, None)

    def find_unlogged_response(self, event_hash: str) -> UnloggedResponse | None:
        """Return the stored response to an event that was not written to the log, if any."""
        return self._answers.get(event_hash)

    async def wait_for_outcomes(self, hashes: Iterable[str], seconds: float) -> None:
        """Wait until every event is logged or has a response, the timeout expires, or the process shuts down."""
        if self._shutting_down:
            return
        loop = asyncio.get_running_loop()
        futures: dict[asyncio.Future[None], str] = {}
        for event_hash in hashes:
            if not self._is_logged(event_hash) and self.find_unlogged_response(event_hash) is None:
                future: asyncio.Future[None] = loop.create_future()
                self._waiting.setdefault(event_hash, []).append(future)
                futures[future] = event_hash
        try:
            if futures:
                await asyncio.wait(futures, timeout=seconds)
        finally:
            for future, event_hash in futures.items():
                if not future.done():
                    future.cancel()
                    self._remove_waiter(event_hash, future)

    def wake_waiters_for_shutdown(self) -> None:
        """Wake all waiting requests and stop new ones from waiting, because the process is shutting down."""
        self._shutting_down = True
        for event_hash in list(self._waiting):
            self._wake_waiters(event_hash)

    def _remove_waiter(self, event_hash: str, future: asyncio.Future[None]) -> None:
        """Remove a cancelled waiter, so that events that never arrive do not leak memory."""
        waiting = self._waiting.get(event_hash, [])
        if future in waiting:
            waiting.remove(future)
        if not waiting:
            self._waiting.pop(event_hash, None)

    def _wake_waiters(self, event_hash: str) -> None:
        for future in self._waiting.pop(event_hash, ()):
            if not future.done():
                future.set_result(None)
