"""
The loop that copies new log entries to the archive and signs a checkpoint that covers them (seals them).

Only one process does this, and it also decides whether writes to the log are allowed. Its replicas stand by.
"""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final

import structlog
lazy from faststream.redis import RedisBroker

from services.archive.gatekeeper import CLOSED, PAGE, WriteGateController
from services.archive.metrics import ArchiveMetrics
from services.archive.store import Archive, ArchiveLockedError
from thidua.errors import StopError, ThiduaError
from thidua.signing import parse_jws
from thidua_server.service.background import LONG_PATIENCE_SECONDS, BackgroundTask
from thidua_server.service.stream_reader import Follower
from thidua_server.service.tracing import ConsumerSpans, traced
lazy from services.archive.auto_trim import AutoTrimmer
lazy from thidua.log import EventLog
lazy from thidua_server.service.in_order import RawEntry

log = structlog.get_logger(__name__)

STANDBY_SECONDS: Final = 0.5
GATE_SECONDS: Final = 0.5
SEAL_SECONDS: Final = 0.2
"""The minimum interval between signed checkpoints while entries arrive slowly, unless one is a service's own."""
_LOOKS: Final = 5
"""How often that interval is interrupted to look for a service's event."""
_FEW_ENTRIES: Final = 16


class LogArchiver:
    """
    The task that copies log entries to the archive and signs them, or stands by while another replica does so.

    The attribute ``fault`` is the reason why this process has stopped archiving. It is ``None`` for a healthy
    standby replica.
    """

    def __init__(
        self,
        broker: RedisBroker,
        stream: str,
        archive: Archive,
        event_log: EventLog,
        others: dict[str, Callable[[], int]],
        history: Callable[[], Awaitable[str | None]] | None = None,
        metrics: ArchiveMetrics | None = None,
        *,
        spans: ConsumerSpans | None = None,
        trimming: AutoTrimmer | None = None,
    ) -> None:
        self.archive = archive
        self._metrics = metrics or ArchiveMetrics()
        self._spans = spans
        self.fault: str | None = None
        self.follower = Follower(
            broker,
            stream,
            self._archive_batch,
            lambda: f"{self.position}-0",
            most=PAGE,
            who="archive",
        )
        self._log = event_log
        self._gatekeeper = WriteGateController(archive, event_log, others, history, trimming)
        self.task = BackgroundTask(
            "write-gate", self._check_gate, GATE_SECONDS, patience=LONG_PATIENCE_SECONDS
        )

    @property
    def readiness_problems(self) -> list[str]:
        """The reasons why this process cannot archive entries or writes to the log are blocked."""
        gate = self.archive.read_gate_state()
        gate_reason = None if gate.is_open else f"gate: {gate.reason}"
        reasons = (self.fault, gate_reason, self.follower.halted, self.follower.failing)
        return [fault for fault in reasons if fault]

    @property
    def position(self) -> int:
        """The position of the last archived log entry, whichever replica archived it."""
        if self.archive.is_writer:
            return self.archive.position
        newest = self.archive.checkpoint()
        return newest.size if newest is not None else 0

    async def try_become_writer(self) -> None:
        """Become the archive's writer unless another process is, and allow writes to the log if that is safe."""
        try:
            await asyncio.to_thread(self.archive.start)
        except ArchiveLockedError:
            return
        except ThiduaError as error:
            # Keep serving pages, but stop writes: a log that cannot be checked against its archive must not
            # grow.
            self.fault = str(error)
            log.critical("archive_not_started", reason=str(error), remedy=error.diagnostics())
            await self._log.open_gate(CLOSED)
            return
        log.info("sealing_started", position=self.archive.position)
        await self._gatekeeper.open_gate_if_safe()

    async def _check_gate(self) -> None:
        """Decide whether writes to the log are allowed. A standby replica instead tries to become the writer."""
        if self.archive.is_writer:
            await self._gatekeeper.check()
        elif self.fault is None:
            await self.try_become_writer()

    async def _archive_batch(self, entries: list[RawEntry]) -> None:
        """
        Archive a batch of log entries. A standby replica instead waits until the writer has archived them.

        Pause after a batch that is not full, so that entries that arrive slowly are archived together.
        """
        batch = [(int(name.partition("-")[0]), fields[b"e"]) for name, fields in entries]
        while not self.archive.is_writer:
            if self.fault is not None:
                raise StopError(self.fault)
            if self.position >= batch[-1][0]:
                return
            await asyncio.sleep(STANDBY_SECONDS)
        async with traced(self._spans, batch):
            with self._metrics.seal.time():
                await asyncio.to_thread(self.archive.seal, batch)
        if len(batch) < PAGE:
            await self._gather_entries(batch[-1][0], is_quiet=len(batch) < _FEW_ENTRIES)

    async def _gather_entries(self, after: int, *, is_quiet: bool) -> None:
        """Let entries accumulate. In a quiet log, a service's event ends that, because a hall waits for such a result."""
        for _ in range(_LOOKS):
            await asyncio.sleep(SEAL_SECONDS / _LOOKS)
            if is_quiet and await self._is_result_waiting(after):
                return

    async def _is_result_waiting(self, after: int) -> bool:
        try:
            waiting = await self._log.read(after, _FEW_ENTRIES)
            return any(
                parse_jws(entry.jws).kid.startswith("services/") for entry in waiting if entry.jws
            )
        except ThiduaError:
            # Sealing finds the same damage, and raises the alarm.
            return True
