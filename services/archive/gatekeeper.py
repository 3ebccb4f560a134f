"""
The controller of the write gate, which blocks writes to the log until the log is known to match the archive.

Redis can silently lose the end of the log in a restart. The gate therefore closes whenever Redis restarts. It
reopens after all archived entries have been compared byte for byte with the log.
"""

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Final

import structlog

from services.archive.store import Archive, SealedLog, archived_page_reader
from thidua.log import Entry, EntryError, EventLog
from thidua_server.redis_log.redis_log import RedisLog
lazy from services.archive.auto_trim import AutoTrimmer

log = structlog.get_logger(__name__)

PAGE: Final = 1000
PATROL_BATCH_SIZE: Final = 256
"""The number of sealed entries compared in each background check while the server runs."""
PATROL_REST_CHECKS: Final = 20
"""The number of background checks between two complete comparisons of a log that has not grown."""
CLOSED: Final = "closed by the archive"
"""The value stored in place of a Redis run id to keep the write gate closed."""


async def compare_log_with_archive(archive: SealedLog, event_log: EventLog) -> str | None:
    """
    Compare the log in Redis with the archive. Return the reason to keep blocking writes, or ``None`` if they match.

    The log may be longer than the archive, because its newest entries are not archived yet. Its beginning may
    be missing, because archived entries can be trimmed from Redis.
    """
    try:
        first = await event_log.read(0, 1)
    except EntryError as error:
        return f"the log differs: {error}"
    first_position = first[0].position if first else archive.position + 1
    if first_position > archive.position + 1:
        return f"the log begins at position {first_position}, but only {archive.position} entries are sealed"
    pages = archived_page_reader(archive, PAGE, first_position - 1)
    while (page := await asyncio.to_thread(next, pages, None)) is not None:
        after, sealed = page
        try:
            entries = await event_log.read(after, len(sealed))
        except EntryError as error:
            return f"the log differs: {error}"
        if (differing_position := _first_differing_position(after, entries, sealed)) is not None:
            return f"position {differing_position} of the log is not what was sealed"
    return None


async def has_commit_point(event_log: EventLog) -> bool:
    """Return whether entries are stored in a bucket before they are appended to *event_log*."""
    return isinstance(event_log, RedisLog) and await event_log.has_commit_point()


def _first_differing_position(
    after: int, entries: Sequence[Entry], sealed: Sequence[bytes]
) -> int | None:
    raw_by_position = {entry.position: entry.raw for entry in entries}
    for differing_position, raw in enumerate(sealed, after + 1):
        if raw_by_position.get(differing_position) != raw:
            return differing_position
    return None


class WriteGateController:
    """
    The controller that allows writes to the log only while the log in Redis matches its archive.

    ``check`` is called frequently, and costs a few Redis requests while nothing has changed.
    ``compare_next_log_range`` compares some of the archived entries on each call, to detect changes while the
    server runs.

    The argument *followers* provides the positions that other processes have reached. If the log ends before
    one of them, new entries would reuse positions that the process has already read. The argument *history*
    returns an error message if a process has consumed a different log. The argument *trimming* removes old
    entries from Redis.
    """

    def __init__(
        self,
        archive: Archive,
        event_log: EventLog,
        followers: Mapping[str, Callable[[], int]] | None = None,
        history: Callable[[], Awaitable[str | None]] | None = None,
        trimming: AutoTrimmer | None = None,
    ) -> None:
        self.archive = archive
        self.log = event_log
        self.followers = dict(followers or {})
        self._history = history
        self._trimming = trimming
        self._patrol_position = 0
        self._checks_at_rest = 0
        self._closed_for: str | None = None

    async def open_gate_if_safe(self) -> bool:
        """Allow writes to the log if that is safe, and return whether they are allowed."""
        gate = await self.log.gate()
        stored_gate = self.archive.read_gate_state()
        is_verified = gate.is_open and stored_gate.is_open and stored_gate.run_id == gate.run_id
        # On a full disk an alarm exists only in memory.
        is_sound = is_verified and self.archive.read_alarm() is None
        # A log can be emptied and reinitialised without a restart of the server.
        if is_sound and await self._describe_log_truncation() is None:
            return True
        return await self.compare_log_and_open_gate(gate.run_id)

    async def compare_log_and_open_gate(self, run_id: str) -> bool:
        """
        Compare the whole log with the archive, and allow writes until Redis next restarts if they match.

        Otherwise block writes and record the reason.
        """
        alarm = self.archive.read_alarm()
        truncation = None if alarm else await self._describe_log_truncation()
        reason = (
            alarm
            or truncation
            # Check this before the slow comparison, because it is retried for as long as the database is
            # down.
            or (None if self._history is None else await self._history())
            or await compare_log_with_archive(self.archive, self.log)
            or (await self.log.outline()).fault()
        )
        if reason is None:
            await asyncio.to_thread(
                self.archive.store_gate_state, run_id, is_open=True, reason=None
            )
            await self.log.open_gate(run_id)
            self._closed_for = None
            log.info("gate_opened", run_id=run_id, sealed=self.archive.position)
            return True
        # With a commit point the log cannot fork, so this host's fault need not stop the others: the gate
        # is closed once, and stays closed unless another host's archive finds the log in order.
        is_committing = await has_commit_point(self.log)
        if self._closed_for != run_id or not is_committing:
            await self.log.open_gate(CLOSED)
        self._closed_for = run_id
        stored_gate = self.archive.read_gate_state()
        if (stored_gate.run_id, stored_gate.is_open, stored_gate.reason) != (run_id, False, reason):
            await asyncio.to_thread(
                self.archive.store_gate_state, run_id, is_open=False, reason=reason
            )
            if truncation and is_committing:
                # This follows most failovers. The judges refill Redis, and readiness reports a gap that lasts.
                log.warning("gate_waits_for_commit_point", run_id=run_id, reason=reason)
            else:
                log.critical("gate_stays_closed", run_id=run_id, reason=reason)
        return False

    async def _describe_log_truncation(self) -> str | None:
        ends = {name: position() for name, position in self.followers.items()}
        sealed = self.archive.position
        tail = await self.log.tail()
        if tail < sealed:
            return f"the log ends at position {tail}, but {sealed} entries are sealed"
        for name, end in ends.items():
            if tail < end:
                return f"the log ends at position {tail}, but {name} has followed to {end}"
        return None

    async def compare_next_log_range(self) -> bool:
        """Compare the next range of archived entries with the log, and block writes if one was changed or removed."""
        sealed, after = self.archive.position, self._patrol_position
        outline = await self.log.outline()
        after = max(after if after < sealed else 0, outline.first - 1)
        # Entries that are not sealed yet are checked by the archive itself.
        until = min(after + PATROL_BATCH_SIZE, sealed)
        self._patrol_position = until
        mismatch = outline.fault() or outline.first > sealed + 1
        if not mismatch and after < until:
            archived = await asyncio.to_thread(
                lambda: list(self.archive.tile_folder().entries(after, until))
            )
            try:
                in_redis = await self.log.read(after, until - after)
                mismatch = [(entry.position, entry.raw) for entry in in_redis] != archived
            except EntryError:
                mismatch = True
        # The full comparison then reports the position.
        return not mismatch or await self.compare_log_and_open_gate((await self.log.gate()).run_id)

    def _is_patrol_due(self) -> bool:
        is_complete = self._patrol_position == self.archive.position
        self._checks_at_rest = (self._checks_at_rest + 1) % PATROL_REST_CHECKS if is_complete else 0
        return self._checks_at_rest == 0

    async def check(self) -> None:
        """Allow or block writes to the log, look for altered entries and remove old entries from Redis."""
        # Run these in sequence: entries trimmed during a comparison would appear to be lost.
        if (
            await self.open_gate_if_safe()
            and self._is_patrol_due()
            and await self.compare_next_log_range()
            and self._trimming is not None
        ):
            await self._trimming.trim_or_back_off(asyncio.get_running_loop().time())
