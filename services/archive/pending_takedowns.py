"""The guard against serving read models that do not know of every takedown yet."""

import json
import threading
from typing import Final

from thidua.contracts.units import FileTakenDown, TextWithheld
from thidua.errors import RetryError
from thidua.log import read_entry
from thidua.signing.jws import payload_of
lazy from services.archive.store import SealedLog

MAX_ENTRIES_PER_CALL: Final = 10_000
"""Keeps one request short. The next one continues the search."""
_TAKEDOWNS: Final = (TextWithheld.TYPE, FileTakenDown.TYPE)


class TakedownsPendingError(RetryError):
    """The read models and the archive are not in step, for example during a rebuild, so withheld text may be visible."""

    def __init__(self) -> None:
        super().__init__("the read models have not caught up with the archive")


class PendingTakedowns:
    """A search for takedowns among the archived entries that the read models lack. It reads each entry once."""

    def __init__(self, archive: SealedLog) -> None:
        self._archive = archive
        self._searched = range(0)
        """The positions after each of which the archive has been searched, up to the last of them."""
        self._latest = 0
        self._lock = threading.Lock()

    def require_none(self, projected: int) -> None:
        """Raise :class:`TakedownsPendingError` unless no takedown is archived after the position *projected*."""
        sealed = self._archive.position
        if sealed <= projected:
            return
        with self._lock:
            if projected not in self._searched:
                self._searched, self._latest = range(projected, projected + 1), 0
            start = self._searched[-1]
            end = max(start, min(sealed, start + MAX_ENTRIES_PER_CALL))
            for position, raw in self._archive.tile_folder().entries(start, end):
                entry = read_entry(position, raw)
                if entry.is_recorded and _type_of(entry.jws) in _TAKEDOWNS:
                    self._latest = position
            self._searched = range(self._searched.start, end + 1)
            if self._latest > projected or end < sealed:
                raise TakedownsPendingError


def _type_of(jws: bytes | None) -> object:
    return json.loads(payload_of(jws or b""))["type"]
