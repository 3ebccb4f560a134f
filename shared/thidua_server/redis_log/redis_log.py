"""The Redis implementation of the event log: three Lua scripts for writing, and methods for reading."""

import hashlib
from collections.abc import Iterable, Sequence
from importlib.resources import files
from typing import Any, Final, NamedTuple

from redis.exceptions import (
    NoPermissionError,
    NoScriptError,
    OutOfMemoryError,
    ReadOnlyError,
    ResponseError,
)
lazy from redis.asyncio import Redis

from thidua.log.entry import Entry, read_entry
from thidua.log.event_log import (
    TRACED,
    TRACEPARENT_LENGTH,
    Admission,
    AdmitAnswer,
    Admitted,
    AppendAnswer,
    Appended,
    AppendRequest,
    Behind,
    ChainMoved,
    ClockJumped,
    Drain,
    Fenced,
    FirstEntries,
    Gate,
    GateClosed,
    IdUsed,
    InboxFull,
    NewEntry,
    Outline,
    Shrunk,
)
from thidua_server.redis_log.clock_watch import MOST_APART_MS, ClockWatch
from thidua_server.redis_log.replication import ReplicatedRedis
lazy from thidua.log.names import Names


class Script:
    """A Lua script in *package*, invoked by its SHA-1 and sent in full if the server has not cached it."""

    def __init__(self, name: str, package: str = "thidua_server.redis_log") -> None:
        self.text = files(package).joinpath(name).read_text(encoding="utf-8")
        self.sha = hashlib.sha1(self.text.encode()).hexdigest()  # noqa: S324 - Redis identifies scripts by SHA-1

    async def __call__(
        self,
        client: Redis,
        keys: Sequence[str],
        arguments: Sequence[bytes | str | int],
        *,
        replicated: bool = False,
    ) -> list[Any]:
        """Run the script. With *replicated*, a client that uses Sentinel also waits until a replica has its writes."""
        execute: Any = client.execute_command
        if replicated and isinstance(client, ReplicatedRedis):
            execute = client.execute_replicated
        try:
            answer: list[Any] = await execute("EVALSHA", self.sha, len(keys), *keys, *arguments)
        except NoScriptError:
            answer = await execute("EVAL", self.text, len(keys), *keys, *arguments)
        return answer


_APPEND_SCRIPT: Final = Script("append.lua")
_ADMIT_SCRIPT: Final = Script("admit.lua")
_GENESIS_SCRIPT: Final = Script("found.lua")


class _Progress(NamedTuple):
    followed: dict[str, int]
    pending: dict[str, int]
    tail: int
    gate: Gate


class RedisLog:
    """An :class:`~thidua.log.event_log.EventLog` in Redis or Valkey, 6.2 and later."""

    def __init__(self, client: Redis, names: Names, watch: ClockWatch | None = None) -> None:
        self.client: Any = client
        self.names = names
        self.watch = watch or ClockWatch()

    async def append(self, request: AppendRequest) -> AppendAnswer:
        """Append the entries of *request* atomically if its preconditions are met."""
        return parse_append_reply(await self._run_append(request))

    async def _run_append(
        self,
        request: AppendRequest,
        step: str = "",
        identity: str = "",
        after: int = 0,
        services: Iterable[str] = (),
        token: str = "",
    ) -> list[Any]:
        """Run append.lua and return its reply. The script describes the arguments, which only a commit point needs."""
        names = self.names
        # A replay changes no inbox, and a judge's Redis user may not name another service's inbox.
        inbox = names.inbox(request.service) if request.service else names.log
        keys = (names.log, names.open, names.heads, names.chains, names.offsets, inbox)
        commit = (step, identity, after, " ".join(services), token)
        arguments = _build_append_script_arguments(names.prefix, request, commit)
        return await _APPEND_SCRIPT(self.client, (*keys, names.answers, names.said), arguments)

    async def commit_mark(self) -> str:
        """Return ``<identity> <position>`` of the commit point that this log is bound to, or an empty string."""
        return str((await self.client.hget(self.names.offsets, "committed") or b"").decode())

    async def has_commit_point(self) -> bool:
        """Return whether every entry is stored in a bucket (the commit point) before it is appended."""
        return bool(await self.commit_mark())

    async def was_compared(self) -> bool:
        """Return whether this run of Redis has been compared with the commit point. If not, it may be a snapshot that is behind."""
        compared = await self.client.hget(self.names.offsets, "compared")
        return bool(compared == (await self.gate()).run_id.encode())

    async def is_commit_failing(self) -> bool:
        """Return whether the judges have reported to this run of Redis that they cannot use the commit point."""
        committed, failing = await self.client.hmget(self.names.offsets, ["committed", "failing"])
        return bool(committed and failing and failing.decode() == (await self.gate()).run_id)

    async def admit(
        self,
        items: Sequence[Admission],
        *,
        sandbox: bool,
        drain: Drain | None = None,
        most: int = 0,
    ) -> AdmitAnswer:
        """
        Add *items* to the services' inboxes atomically and in order.

        If *most* is set and an inbox would exceed that length, nothing is written. A sandbox (a test log)
        skips any item that is dated before the latest arrival for its subject.
        """
        names = self.names
        drained = ("", "", "") if drain is None else (drain.publisher, drain.expected, drain.new)
        traces = _pack_traces(items)
        expected = self.watch.expected_ms()
        clock: tuple[str | int, ...] = ("", "") if expected is None else (expected, MOST_APART_MS)
        # Items are joined into two arguments because each argument costs the client a microsecond.
        arguments: list[bytes | str | int] = [
            names.prefix,
            int(sandbox),
            *clock,
            *(*drained, most, traces),
            "".join(
                [f"{item.service} {item.subject} {item.rx_ms} {item.kind}\n" for item in items]
            ),
            b"".join([item.content + b"\n" for item in items]),
        ]
        if drain is not None:
            arguments.append(len(drain.answers))
            for answer in drain.answers:
                arguments += (answer.hash, answer.answer)
            arguments.append(len(drain.receipts))
            for receipt, position in drain.receipts:
                arguments += (receipt.hash, position, receipt.outcome, receipt.code or "")
        # Only an event sent over HTTP is acknowledged while it is still in an inbox.
        is_acknowledged = drain is None and any(item.kind == "jws" for item in items)
        keys = (names.open, names.clock, names.offsets)
        match await _ADMIT_SCRIPT(self.client, keys, arguments, replicated=is_acknowledged):
            case [b"ok", places, now, arrivals]:
                self.watch.saw(int(now))
                return Admitted(
                    [_parse_admit_result(place.decode()) for place in places],
                    {service.decode(): int(rx_ms) for service, rx_ms in arrivals},
                )
            case [b"jumped", now]:
                self.watch.saw(int(now))
                return ClockJumped(self.watch.apart_ms)
            case [b"fenced", have]:
                return Fenced(have.decode())
            case [b"full", service, waiting]:
                return InboxFull(service.decode(), int(waiting))
            case _:
                return GateClosed()

    async def wake(self, service: str, subject: str, rx_ms: int, *, sandbox: bool) -> bool:
        """Ask a service, through its inbox, to process the deadlines of *subject*. Return ``False`` if the log is closed."""
        item = Admission(service, subject, "wake", subject.encode(), rx_ms)
        return isinstance(await self.admit([item], sandbox=sandbox), Admitted)

    async def look_at_clock(self) -> None:
        """Read the Redis server's clock and check it for a jump."""
        seconds, micros = await self.client.time()
        self.watch.saw(seconds * 1000 + micros // 1000)

    async def found(self, first: FirstEntries) -> bool:
        """Write the genesis entries to an empty log and open it. Return ``False`` if the log is not empty."""
        names = self.names
        arguments: list[bytes | str | int] = [
            names.prefix,
            first.origin,
            int(first.sandbox),
            first.chain,
            first.chain_head,
            len(first.entries),
        ]
        for entry in first.entries:
            arguments += entry
        answer = await _GENESIS_SCRIPT(
            self.client,
            (names.log, names.open, names.heads, names.chains, names.offsets, names.meta),
            arguments,
        )
        return bool(answer[0] == b"ok")

    async def read(self, after: int, most: int) -> list[Entry]:
        """Return up to *most* entries after position *after*, in order."""
        page = await self.client.xrange(self.names.log, min=f"{after + 1}-0", count=most)
        return [read_entry(int(name.partition(b"-")[0]), fields[b"e"]) for name, fields in page]

    async def read_at(self, positions: Sequence[int]) -> list[Entry]:
        """Return the entries at the given positions, skipping any that do not exist."""
        async with self.client.pipeline(transaction=False) as pipe:
            for first, last in _consecutive_ranges(positions):
                pipe.xrange(self.names.log, min=f"{first}-0", max=f"{last}-0")
            pages = await pipe.execute() if positions else []
        raw_entries = [entry for page in pages for entry in page]
        return [
            read_entry(int(name.partition(b"-")[0]), fields[b"e"]) for name, fields in raw_entries
        ]

    async def used(self, id_keys: Sequence[str]) -> set[str]:
        """Return those of the given event id keys that belong to events already accepted into the log."""
        async with self.client.pipeline(transaction=False) as pipe:
            for id_key in id_keys:
                pipe.hexists(self.names.ids(id_key[:3]), id_key[3:])
            exists = await pipe.execute() if id_keys else []
        return {id_key for id_key, is_used in zip(id_keys, exists, strict=True) if is_used}

    async def traces(self, positions: Sequence[int]) -> dict[int, str]:
        """Return the ``traceparent`` of each given log position for which one is still stored."""
        if not positions:
            return {}
        slots = await self.client.hmget(
            self.names.traces, [position % TRACED for position in positions]
        )
        stored = dict(text.decode().split(" ", 1) for text in slots if text)
        return {
            position: stored[str(position)] for position in positions if str(position) in stored
        }

    async def tail(self) -> int:
        """Return the last position in the log, or 0 if it is empty."""
        return _parse_tail(await self.client.xrevrange(self.names.log, count=1))

    async def outline(self) -> Outline:
        """Return the log's first position, last position and number of entries."""
        if not await self.client.exists(self.names.log):
            return Outline()
        info = await self.client.xinfo_stream(self.names.log)
        ends = (info["first-entry"], info["last-entry"])
        first, last = (_position_from_stream_id(end[0]) if end else 0 for end in ends)
        return Outline(
            first, last, info["length"], _position_from_stream_id(info["last-generated-id"])
        )

    async def offset(self, service: str) -> str:
        """Return the id of the last inbox entry that a service has consumed."""
        return await self._fetch_stream_offset(f"inbox:{service}")

    async def pending(self, service: str) -> int:
        """Return the number of inbox entries that a service has not consumed yet."""
        last = await self.client.hget(self.names.offsets, f"last:{service}")
        consumed = await self.client.hget(self.names.offsets, f"inbox:{service}")
        return _parse_pending(last, consumed)

    async def progress(self, services: Sequence[str]) -> _Progress:
        """Return what :meth:`followed`, :meth:`pending`, :meth:`tail` and :meth:`gate` do, in one round trip."""
        async with self.client.pipeline(transaction=False) as pipe:
            pipe.hgetall(self.names.followed)
            for service in services:
                pipe.hget(self.names.offsets, f"last:{service}")
                pipe.hget(self.names.offsets, f"inbox:{service}")
            pipe.xrevrange(self.names.log, count=1)
            pipe.info("server")
            pipe.get(self.names.open)
            followed, *offsets, last, info, opened_for = await pipe.execute()
        counts = map(_parse_pending, offsets[::2], offsets[1::2], strict=False)
        return _Progress(
            followed=_parse_followed(followed),
            pending=dict(zip(services, counts, strict=True)),
            tail=_parse_tail(last),
            gate=_parse_gate(info, opened_for),
        )

    async def drained(self, publisher: str) -> str:
        """Return the id of the last entry read from a publisher's stream."""
        return await self._fetch_stream_offset(f"in:{publisher}")

    async def follow(self, follower: str, position: int) -> None:
        """Record that a consumer has read the log up to *position* and has queued all timer wake-ups for those entries."""
        await self.client.hset(self.names.followed, follower, str(position))

    async def followed(self) -> dict[str, int]:
        """Return the log position that each consumer has reached."""
        return _parse_followed(await self.client.hgetall(self.names.followed))

    async def backed_up(self) -> str | None:
        """Return the checkpoint (signed summary of the log) up to which the last backup reaches, or ``None`` without a backup."""
        note = await self.client.get(self.names.backup)
        return None if note is None else note.decode()

    async def note_backup(self, checkpoint: str) -> None:
        """Record how much of the log has been backed up, so that those entries may be removed from Redis."""
        await self.client.set(self.names.backup, checkpoint)

    async def heads(self) -> dict[str, int]:
        """Return the position of each subject's last entry."""
        return {
            name.decode(): int(position)
            for name, position in (await self.client.hgetall(self.names.heads)).items()
        }

    async def chain(self, chain: str) -> str:
        """Return ``<seq> <hash>`` of the last event that a key sent to a service, or an empty string if it sent none."""
        head = await self.client.hget(self.names.chains, chain)
        return (head or b"").decode()

    async def chains(self) -> dict[str, str]:
        """Return ``<seq> <hash>`` of the last event that each key sent to each service."""
        return {
            name.decode(): text.decode()
            for name, text in (await self.client.hgetall(self.names.chains)).items()
        }

    async def gate(self) -> Gate:
        """Return the state of the gate that blocks writes to the log."""
        info = await self.client.info("server")
        return _parse_gate(info, await self.client.get(self.names.open))

    async def why_closed(self, followed: int) -> str | None:
        """
        Return the reason why the log cannot be written to, or ``None`` if it is writable.

        The argument *followed* is the log position that the calling process has read up to.
        """
        tail = await self.tail()
        if tail < followed:
            return f"the log ends at position {tail}, but was followed to {followed}"
        if not (await self.gate()).is_open:
            return "the gate is closed"
        return self.watch.fault()

    async def why_not_written(self) -> str | None:
        """Probe Redis with a no-op write and return the reason why it rejects writes, or ``None`` if it accepts them."""
        try:
            await self.client.hincrby(self.names.offsets, "last:units", 0)
        except OutOfMemoryError:
            return "Redis is full: raise its maxmemory"
        except ReadOnlyError:
            return "Redis is a replica and read-only"
        except NoPermissionError:
            # A custom ACL may forbid this probe and still allow appends.
            return None
        except ResponseError as error:
            disk_error = "Redis cannot write to its disk"
            return (
                disk_error
                if str(error).startswith("MISCONF")
                else f"Redis takes no change: {error}"
            )
        return None

    async def open_gate(self, run_id: str) -> None:
        """
        Open the log for writing until the Redis server with the run id *run_id* restarts.

        Only the archive service calls this, after verifying the log.
        """
        await self.client.set(self.names.open, run_id)

    async def meta(self) -> dict[str, str]:
        """Return the log's ``origin``, ``sandbox`` flag ("1" or "0") and restore markers; empty before initialisation."""
        return {
            name.decode(): text.decode()
            for name, text in (await self.client.hgetall(self.names.meta)).items()
        }

    async def _fetch_stream_offset(self, field: str) -> str:
        return (await self.client.hget(self.names.offsets, field) or b"0-0").decode()


def _parse_pending(last: bytes | None, consumed: bytes | None) -> int:
    return int(last or 0) - _position_from_stream_id(consumed or b"0-0")


def _parse_followed(positions: dict[bytes, bytes]) -> dict[str, int]:
    return {name.decode(): int(position) for name, position in positions.items()}


def _parse_tail(last: list[Any]) -> int:
    if not last:
        return 0
    return _position_from_stream_id(last[0][0])


def _parse_gate(info: dict[str, Any], opened_for: bytes | None) -> Gate:
    run_id = str(info["run_id"])
    return Gate((opened_for or b"").decode() == run_id, run_id)


def parse_append_reply(reply: list[Any]) -> AppendAnswer:
    match reply:
        case [b"ok", first, last]:
            return Appended(first, last)
        case [b"behind", subject, have]:
            return Behind(subject.decode(), int(have))
        case [b"fenced", have]:
            return Fenced(have.decode())
        case [b"chain", chain, have]:
            return ChainMoved(chain.decode(), have.decode())
        case [b"id", used]:
            return IdUsed(used.decode())
        case [b"shrunk", tail]:
            return Shrunk(tail)
        case [b"unmarked"]:
            return GateClosed("it has a commit point, but THIDUA_COMMIT_POINT_URL is not set here")
        case _:
            return GateClosed()


def _build_append_script_arguments(
    prefix: str, request: AppendRequest, commit: Sequence[str | int]
) -> list[bytes | str | int]:
    arguments: list[bytes | str | int] = [
        prefix,
        request.service,
        request.expected_offset,
        request.new_offset,
        request.followed,
        *commit,
        len(request.heads),
    ]
    for subject, head in request.heads.items():
        arguments += (subject, head)
    arguments.append(len(request.chains))
    for chain, (before, after) in request.chains.items():
        arguments += (chain, before, after)
    arguments.append(len(request.entries))
    arguments.append(b"".join([entry.raw + b"\n" for entry in request.entries]))
    arguments.append("".join(map(_format_entry_metadata, request.entries)))
    erasable = [
        (index, new_entry.erasable)
        for index, new_entry in enumerate(request.entries)
        if new_entry.erasable is not None
    ]
    arguments.append(len(erasable))
    for number, content in erasable:
        arguments += (number, content)
    arguments.append(len(request.answers))
    for answer in request.answers:
        arguments += (answer.publisher, answer.hash, answer.answer)
    arguments.append(len(request.traces))
    for number, trace in request.traces.items():
        arguments += (number, trace)
    for times in (request.clock, request.clock_floors):
        arguments.append(len(times))
        for service, ms in times.items():
            arguments += (service, ms)
    arguments.append("".join(f"{id_key}\n" for id_key in request.unused_ids))
    return arguments


def _pack_traces(items: Sequence[Admission]) -> str:
    if not any(item.trace for item in items):
        return ""
    return "".join(f"{item.trace:{TRACEPARENT_LENGTH}}" for item in items)


def _format_entry_metadata(entry: NewEntry) -> str:
    """Format an entry's metadata as one line of input for append.lua."""
    publisher, event_hash, outcome, code = entry.receipt or ("-", "-", "-", None)
    receipt = f"{publisher} {event_hash} {outcome} {code or '-'}"
    return f"{entry.id_key or '-'} {receipt} {entry.chain or '-'} {' '.join(entry.subjects)}\n"


def _consecutive_ranges(positions: Sequence[int]) -> list[tuple[int, int]]:
    """Group consecutive positions into (first, last) ranges."""
    runs: list[tuple[int, int]] = []
    for position in positions:
        if runs and runs[-1][1] == position - 1:
            runs[-1] = runs[-1][0], position
        else:
            runs.append((position, position))
    return runs


def _position_from_stream_id(stream_id: bytes) -> int:
    return int(stream_id.partition(b"-")[0])


def _parse_admit_result(text: str) -> str | int:
    return int(text[6:]) if text.startswith("clock ") else text
