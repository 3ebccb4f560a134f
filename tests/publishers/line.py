"""An unreliable network: a TCP proxy that delays, drops, resets and duplicates traffic, driven by a random seed."""

import asyncio
import random
import socket
import struct
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Final

from tests.support.waiting import PATIENCE
from thidua_server.service.embedded_redis import LOOPBACK, free_port

CHUNK: Final = 65_536
LONGEST_DELAY: Final = 0.2
SILENCE: Final = 0.8
"""Seconds for which a dropped connection stays silent before it is closed."""
RESET: Final = struct.pack("ii", 1, 0)
UP: Final = ("pass",) * 28 + ("delay", "delay", "drop", "reset", "half")
DOWN: Final = ("pass",) * 28 + ("delay", "delay", "drop", "reset", "half")


class Line:
    """
    A TCP proxy to the port ``target`` that injects network faults.

    Each chunk is forwarded, delayed, dropped (silence, then close), or reset before or halfway through. One
    connection in four is duplicated: its request bytes are sent again on a new connection.
    """

    def __init__(self, target: int, seed: int) -> None:
        self.target = target
        self.port = free_port()
        self.bad = True
        self.did: Counter[str] = Counter()
        self._random = random.Random(seed)
        self._tasks: set[asyncio.Task[None]] = set()

    @property
    def url(self) -> str:
        """The URL that the client connects to."""
        return f"http://{LOOPBACK}:{self.port}"

    async def serve(self, started: threading.Event, stop: asyncio.Event) -> None:
        server = await asyncio.start_server(self._connection, LOOPBACK, self.port)
        started.set()
        await stop.wait()
        server.close()
        for task in self._tasks:
            task.cancel()
        await asyncio.gather(*self._tasks, return_exceptions=True)

    async def _connection(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        task = asyncio.current_task()
        assert task is not None
        self._tasks.add(task)
        sent = bytearray()
        upstream: asyncio.StreamWriter | None = None
        try:
            with suppress(OSError, asyncio.IncompleteReadError):
                down, upstream = await asyncio.open_connection(LOOPBACK, self.target)
                pumps = [
                    asyncio.create_task(self._copy(reader, upstream, UP, sent)),
                    asyncio.create_task(self._copy(down, writer, DOWN, None)),
                ]
                _, pending = await asyncio.wait(pumps, return_when=asyncio.FIRST_COMPLETED)
                for pump in pending:
                    pump.cancel()
                await asyncio.gather(*pumps, return_exceptions=True)
            if self.bad and sent and self._random.random() < 0.25:
                await self._resend(bytes(sent))
        except asyncio.CancelledError:
            pass
        finally:
            for stream in (writer, upstream):
                if stream is not None:
                    await _close(stream)
            self._tasks.discard(task)

    async def _copy(
        self,
        reader: asyncio.StreamReader,
        writer: asyncio.StreamWriter,
        faults: tuple[str, ...],
        sent: bytearray | None,
    ) -> None:
        while chunk := await reader.read(CHUNK):
            fault = self._random.choice(faults) if self.bad else "pass"
            self.did[fault] += 1
            if fault == "delay":
                await _silence(self._random.random() * LONGEST_DELAY)
            if fault == "drop":
                await _silence(SILENCE)
                return
            if fault == "half":
                chunk = chunk[: len(chunk) // 2]
            if fault != "reset":
                writer.write(chunk)
                await writer.drain()
                if sent is not None:
                    sent += chunk
            if fault in ("reset", "half"):
                raw = writer.get_extra_info("socket")
                raw.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET)
                return

    async def _resend(self, sent: bytes) -> None:
        with suppress(OSError, TimeoutError):
            reader, writer = await asyncio.open_connection(LOOPBACK, self.target)
            self.did["double"] += 1
            try:
                writer.write(sent)
                await writer.drain()
                async with asyncio.timeout(SILENCE):
                    await reader.read(CHUNK)
            finally:
                await _close(writer)


async def _close(writer: asyncio.StreamWriter) -> None:
    with suppress(OSError):
        writer.close()
        await writer.wait_closed()


async def _silence(seconds: float) -> None:
    """Wait to simulate network delay. This is not a test waiting for a condition."""
    with suppress(TimeoutError):
        async with asyncio.timeout(seconds):
            await asyncio.Event().wait()


@contextmanager
def bad_line(target: int, seed: int) -> Iterator[Line]:
    """Run an unreliable proxy to a local port in its own thread."""
    line = Line(target, seed)
    started = threading.Event()
    loop = asyncio.new_event_loop()
    stop = asyncio.Event()
    thread = threading.Thread(
        target=loop.run_until_complete, args=(line.serve(started, stop),), daemon=True
    )
    thread.start()
    assert started.wait(PATIENCE), "the line does not open"
    try:
        yield line
    finally:
        loop.call_soon_threadsafe(stop.set)
        thread.join(PATIENCE)
        loop.close()
