"""The cursors that a consumer has had, which tell a restore that it has already followed from one that took its history."""

import threading
from typing import Final

_MOST_CURSORS: Final = 256


def position_of(cursor: str) -> int:
    return int(cursor.partition("-")[0])


class CursorTrail:
    """A sample of the cursors that the feed has accepted or given."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._cursors: dict[int, str] = {}

    def add(self, cursor: str) -> None:
        # A plain position fits any history.
        if "-" not in cursor:
            return
        with self._lock:
            self._cursors[position_of(cursor)] = cursor
            if len(self._cursors) > _MOST_CURSORS:
                for position in sorted(self._cursors)[1:-1:2]:
                    del self._cursors[position]

    def first_after(self, position: int) -> str | None:
        with self._lock:
            later = [known for known in self._cursors if known > position]
            return self._cursors[min(later)] if later else None

    def forget_after(self, position: int) -> None:
        with self._lock:
            self._cursors = {at: one for at, one in self._cursors.items() if at <= position}
