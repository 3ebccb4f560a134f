"""The rules on which entry may stand for an event that the log lacks or has refused: one that its office entered again."""

from collections.abc import Callable, Iterable
from datetime import datetime

from thidua.audit.causes import Causes, Loss
from thidua.clock import to_ms
lazy from thidua.audit.repair.log_tail import Logged, LogTail


class Reentries:
    """
    A matcher of the log's entries with the events that they repeat. Each entry stands for one event only.

    The entries with the *own_hashes* were resent, and so stand for themselves.
    """

    def __init__(
        self,
        tail: LogTail,
        causes: Causes,
        is_added_key: Callable[[str], bool],
        own_hashes: Iterable[str],
    ) -> None:
        self.taken = set(own_hashes)
        """The hashes of the entries that stand for an earlier event, or were failed attempts to."""
        self._tail = tail
        self._causes = causes
        self._is_added_key = is_added_key

    def find(
        self, content: bytes, first_arrival: datetime, refused: Logged | None
    ) -> Logged | None:
        """Return the first recorded entry that can stand for an event of *first_arrival*. *refused* is that event's own entry."""
        for logged in self._tail.by_content.get(content, ()):
            is_free = logged.refusal is None and logged.hash not in self.taken
            if not is_free or self._is_added_key(logged.kid):
                continue
            if refused is not None:
                if logged.position > refused.position:
                    return logged
            elif self._causes.has_restore_before(
                logged.position, Loss(logged.position, 0, to_ms(first_arrival), logged.rx_ms)
            ):
                return logged
        return None

    def take(self, reentry: Logged) -> None:
        """Note that *reentry* stands for an event, and that the refused entries before it were attempts at the same."""
        self.taken.add(reentry.hash)
        self.taken.update(
            logged.hash
            for logged in self._tail.by_content[reentry.content]
            if logged.refusal is not None and logged.position < reentry.position
        )
