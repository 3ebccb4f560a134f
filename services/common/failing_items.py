"""The order of a queue whose items are independent, so that one that keeps failing does not hold up the others."""

import threading
from collections.abc import Callable, Collection, Hashable, Iterable
from typing import Final, NamedTuple

LONGEST_PAUSE_MS: Final = 600_000


class _Failure(NamedTuple):
    attempts: int
    turn: int
    at_ms: int
    until_ms: int
    reason: str


class FailingItems[ItemT]:
    """The items of a queue whose last attempt failed. They are kept in memory only, because a restart finds them again."""

    def __init__(self, key: Callable[[ItemT], Hashable]) -> None:
        self._key = key
        self._failures: dict[Hashable, _Failure] = {}
        self._turn = 0
        self._lock = threading.Lock()

    def __contains__(self, item: ItemT) -> bool:
        return self._key(item) in self._failures

    @property
    def reasons(self) -> Collection[str]:
        """The reason for which each of the items failed."""
        with self._lock:
            return [failure.reason for failure in self._failures.values()]

    def in_turn(self, queue: Iterable[ItemT], now_ms: int = 0) -> list[ItemT]:
        """Return the items of the whole *queue* that may be tried now, with the latest failure last."""
        items = {self._key(item): item for item in queue}
        with self._lock:
            failures = {key: one for key, one in self._failures.items() if key in items}
            self._failures = failures.copy()
        again = [
            key
            for key, failure in sorted(failures.items(), key=lambda pair: pair[1].turn)
            if not failure.at_ms <= now_ms < failure.until_ms
        ]
        untried = [key for key in items if key not in failures]
        return [items[key] for key in (*untried, *again)]

    def move_back(self, item: ItemT, reason: str, pause_from_ms: int | None = None) -> bool:
        """
        Put an item behind the others, and return whether the *reason* is new for it.

        With *pause_from_ms*, a repeated failure also pauses the item, for twice as long each time.
        """
        earlier = self._failures.get(self._key(item))
        attempts = earlier.attempts + 1 if earlier else 1
        start = pause_from_ms or 0
        pause = 0
        if pause_from_ms is not None and earlier:
            pause = min(1000 << min(attempts - 2, 20), LONGEST_PAUSE_MS)
        with self._lock:
            self._turn += 1
            failure = _Failure(attempts, self._turn, start, start + pause, reason)
            self._failures[self._key(item)] = failure
        return earlier is None or earlier.reason != reason

    def forget(self, item: ItemT) -> None:
        """Note that an attempt has succeeded."""
        with self._lock:
            self._failures.pop(self._key(item), None)
