"""
The lines of a process's log that follow an event: admitted, then recorded or refused.

A line has the event's hash, ID and type, and never its sender or content. A secret vote has no line at all,
because the time of one could be matched with the address in a proxy's log.
"""

import logging
import time
from collections.abc import Callable, Sequence
from typing import Any, Final

import structlog

from thidua.contracts import CONTRACTS
from thidua.contracts.envelope import Envelope, FormError
from thidua.contracts.secret_ballots import CredentialRegistered, SecretVoteCast, TrackerChecked
from thidua_server.service.logs import logger
lazy from thidua.deciding.batch import DecidedBatch, ReadItem

log = logger()

_SECRET_WORDS: Final = tuple(
    kind.word() for kind in (CredentialRegistered, SecretVoteCast, TrackerChecked)
)
_WINDOW_SECONDS: Final = 60
_LINES_PER_WINDOW: Final = {logging.INFO: 60, logging.DEBUG: 1_200}


class EventLines:
    """A writer of the lines called *name*, of which it writes only a limited number in a minute."""

    def __init__(
        self, name: str, level: int, seconds: Callable[[], float] = time.monotonic
    ) -> None:
        self._name = name
        self._level = level
        self._seconds = seconds
        self._window_ends = 0.0
        self._count = 0

    @property
    def is_wanted(self) -> bool:
        """Whether a line would be written now, so that it is worth preparing."""
        if not structlog.is_configured():
            # Without a configuration every level is printed, into the output of a program that embeds a service.
            return False
        if self._seconds() >= self._window_ends:
            self._window_ends = self._seconds() + _WINDOW_SECONDS
            self._count = 0
        return self._count < _LINES_PER_WINDOW[self._level] and log.is_enabled_for(self._level)

    def write(self, kind: str, **fields: str | int | None) -> None:
        """Write a line about an event of the type *kind*. An unknown type is the sender's own text, and is left out."""
        if not self.is_wanted or any(word in kind for word in _SECRET_WORDS):
            return
        if kind in CONTRACTS:
            fields["type"] = kind
        log.log(self._level, self._name, **{name: value for name, value in fields.items() if value})
        self._count += 1
        if self._count == _LINES_PER_WINDOW[self._level]:
            log.info("event_lines_limited", lines=self._name, per_minute=self._count)


class DecisionLines:
    """The lines of a deciding service."""

    def __init__(self) -> None:
        self._recorded = EventLines("event_recorded", logging.DEBUG)
        self._refused = EventLines("event_refused", logging.INFO)

    def write(self, chunk: Sequence[ReadItem], batch: DecidedBatch[Any], first: int) -> None:
        """Write what became of each event of a batch whose entries were appended from the position *first*."""
        is_debugging = self._recorded.is_wanted
        for position, entry in enumerate(batch.entries, first):
            event = entry.event
            if event is None:
                self._write_refusal(
                    chunk, entry.hash, entry.new.receipt and entry.new.receipt.code, position
                )
            elif is_debugging:
                self._recorded.write(
                    event.type or event.data.TYPE, hash=entry.hash, id=event.id, position=position
                )
        for answer in batch.answers:
            if answer.code and answer.trial is None:
                self._write_refusal(chunk, answer.hash, answer.code, None)

    def _write_refusal(
        self, chunk: Sequence[ReadItem], name: str, code: str | None, position: int | None
    ) -> None:
        if not self._refused.is_wanted:
            return
        read = next((item.read for item in chunk if item.parsed and item.parsed.hash == name), None)
        if isinstance(read, FormError):
            read = read.envelope
        if isinstance(read, Envelope):
            self._refused.write(read.type, hash=name, id=read.id, position=position, code=code)
