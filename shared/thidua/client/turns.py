"""The order and the number of the async client's calls. Neither belongs to one event loop, so several can share a client."""

import threading
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future
from contextvars import copy_context
from functools import partial

from thidua.threads import settle


class Workers:
    """
    At most *limit* threads, which run functions in the order of their arrival, and end when none is left.

    ``ThreadPoolExecutor`` would keep its threads, and the process would wait for them at its exit.
    """

    def __init__(self, limit: int) -> None:
        self._limit = limit
        self._lock = threading.Lock()
        self._waiting: deque[Callable[[], None]] = deque()
        self._running = 0
        self._ending: list[threading.Thread] = []

    def start[ResultT](self, function: Callable[[], ResultT]) -> Future[ResultT]:
        """Call *function* in its turn, with a copy of the caller's context variables."""
        outcome: Future[ResultT] = Future()
        with self._lock:
            if self._running < self._limit:
                # They have nothing left to do, but still count as threads.
                while self._ending:
                    self._ending.pop().join()
                threading.Thread(target=self._work, daemon=True).start()
                self._running += 1
            self._waiting.append(partial(copy_context().run, settle, outcome, function))
        return outcome

    def _work(self) -> None:
        while (job := self._take()) is not None:
            job()

    def _take(self) -> Callable[[], None] | None:
        with self._lock:
            if self._waiting:
                return self._waiting.popleft()
            self._running -= 1
            self._ending.append(threading.current_thread())
            return None


class Line:
    """A queue in which each ticket waits until those that joined before it have left."""

    def __init__(self) -> None:
        self._changed = threading.Condition()
        self._tickets: dict[object, None] = {}

    def join[ResultT](
        self, ticket: object, workers: Workers, function: Callable[[], ResultT]
    ) -> Future[ResultT]:
        """
        Add *ticket*, and have *workers* call the *function* that waits for it.

        Both get the same order. Otherwise all the workers could wait for a ticket whose function is behind them.
        """
        with self._changed:
            self._tickets[ticket] = None
            return workers.start(function)

    def wait(self, ticket: object) -> None:
        """Block until *ticket* is the first, or has left."""
        tickets = self._tickets
        with self._changed:
            self._changed.wait_for(lambda: ticket not in tickets or next(iter(tickets)) is ticket)

    def leave(self, ticket: object) -> None:
        with self._changed:
            self._tickets.pop(ticket, None)
            self._changed.notify_all()
