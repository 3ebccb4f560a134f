"""The client for programs that use asyncio."""

import asyncio
from collections.abc import AsyncGenerator, Callable, Collection, Iterable
from functools import partial
from typing import Any, Final, Literal, Self, Unpack, overload
lazy import os

from thidua.client.call import Call, stop_if_cancelled, when_queued
from thidua.client.client import Attributes, Client, Step
from thidua.client.reading import Reading, items_of
from thidua.client.turns import Line, Workers
lazy from thidua import reads
lazy from thidua.client.feed import FeedEvent
lazy from thidua.client.rehearsal import Rehearsal, Trial
lazy from thidua.client.results import Result
lazy from thidua.client.typed_reads import AsOf
lazy from thidua.contracts import EventData
lazy from thidua.contracts.base import EvidenceV3

_MAX_CALLS: Final = 40
"""The number of calls that work at once. Each holds a thread, a connection and the outbox's file."""
_STARTING_TURNS: Final = 3
"""The turns of the event loop in which a new task reaches its follow, also from inside ``gather`` or ``wait_for``."""


class AsyncClient:
    """
    The methods of a :class:`Client` as coroutines: ``thidua.AsyncClient(thidua.connect())``.

    At most 40 calls work at once, each in a thread, and the others wait their turn. Each :meth:`follow` has one
    more thread. A cancelled call returns at once. No call takes a thread of the event loop's executor, or delays
    the process's exit.
    """

    def __init__(self, client: Client) -> None:
        if not isinstance(client, Client):
            message = f"expected AsyncClient(thidua.connect(...)), given {type(client).__name__}"  # type: ignore[unreachable, unused-ignore]
            raise TypeError(message)
        self._client = client
        self._workers = Workers(_MAX_CALLS)
        self._publishing = Line()
        self._following: set[Call] = set()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """
        End the :meth:`follow` calls, also those with which a task that is already created begins.

        The client stays usable, and waiting events stay in the outbox.
        """
        try:
            for _ in range(_STARTING_TURNS):
                await asyncio.sleep(0)
        finally:
            # A call whose thread has only just started is not yet known to the blocking client.
            for call in tuple(self._following):
                call.cancel()
            self._client.close()

    @property
    def unit(self) -> str:
        """The code of the office that signs, such as ``LCA``."""
        return self._client.unit

    async def publish(
        self,
        event: EventData,
        subject: str,
        *,
        again: bool = False,
        **attributes: Unpack[Attributes],
    ) -> Result:
        """
        Do what :meth:`Client.publish` does.

        Events enter the outbox in the order in which their calls started. A cancelled call queues its event once
        or not at all; repeat it with its ``event_id`` to get the result.
        """
        line = self._publishing
        ticket = object()

        def publish_in_order() -> Result:
            when_queued(partial(line.leave, ticket))
            line.wait(ticket)
            try:
                stop_if_cancelled()
                return self._client.publish(event, subject, again=again, **attributes)
            finally:
                line.leave(ticket)

        try:
            return await Call(partial(line.join, ticket, self._workers)).run(publish_in_order)
        finally:
            line.leave(ticket)

    async def dry_run(
        self, event: EventData, subject: str, **attributes: Unpack[Attributes]
    ) -> Trial:
        """Do what :meth:`Client.dry_run` does."""
        return await self._run(lambda: self._client.dry_run(event, subject, **attributes))

    async def rehearse(self, steps: Iterable[Step]) -> Rehearsal:
        """Do what :meth:`Client.rehearse` does."""
        return await self._run(lambda: self._client.rehearse(steps))

    async def flush(
        self, *, patience: float = 0.0, resend: Collection[str] = (), give_up: Collection[str] = ()
    ) -> list[Result]:
        """Do what :meth:`Client.flush` does."""
        return await self._run(
            lambda: self._client.flush(patience=patience, resend=resend, give_up=give_up)
        )

    async def read(self, path: str, /, **query: str | int) -> Reading:
        """Do what :meth:`Client.read` does."""
        return await self._run(lambda: self._client.read(path, **query))

    async def read_all(self, path: str, /, **query: str | int) -> AsyncGenerator[Any]:
        """Yield what :meth:`Client.read_all` does."""
        reading: Reading | None = await self.read(path, **query)
        while reading is not None:
            for item in items_of(path, reading):
                yield item
            following = reading.document.get("next")
            reading = await self.read(following) if following else None

    async def read_reports(
        self, subject: str, *, unit: str | None = None, as_of: AsOf = None
    ) -> reads.Rows[reads.Report]:
        """Do what :meth:`Client.read_reports` does."""
        return await self._run(lambda: self._client.read_reports(subject, unit=unit, as_of=as_of))

    async def read_ranking(self, subject: str, *, as_of: AsOf = None) -> reads.Ranking | None:
        """Do what :meth:`Client.read_ranking` does."""
        return await self._run(lambda: self._client.read_ranking(subject, as_of=as_of))

    async def read_ballots(self, subject: str, *, as_of: AsOf = None) -> reads.Rows[reads.Ballot]:
        """Do what :meth:`Client.read_ballots` does."""
        return await self._run(lambda: self._client.read_ballots(subject, as_of=as_of))

    async def read_officers(self, subject: str, *, as_of: AsOf = None) -> reads.Officers:
        """Do what :meth:`Client.read_officers` does."""
        return await self._run(lambda: self._client.read_officers(subject, as_of=as_of))

    async def read_unit(self, unit: str | None = None, *, as_of: AsOf = None) -> reads.Unit:
        """Do what :meth:`Client.read_unit` does."""
        return await self._run(lambda: self._client.read_unit(unit, as_of=as_of))

    async def read_pledge(self, subject: str, *, as_of: AsOf = None) -> reads.Pledge | None:
        """Do what :meth:`Client.read_pledge` does."""
        return await self._run(lambda: self._client.read_pledge(subject, as_of=as_of))

    async def read_tasks(
        self, *, unit: str | None = None, lang: Literal["vi", "en"] = "vi"
    ) -> reads.Rows[reads.Task]:
        """Do what :meth:`Client.read_tasks` does."""
        return await self._run(lambda: self._client.read_tasks(unit=unit, lang=lang))

    async def upload(
        self,
        file: str | os.PathLike[str] | bytes,
        subject: str,
        *,
        name: str | None = None,
        criterion: str | None = None,
        onbehalfof: str | None = None,
    ) -> EvidenceV3:
        """Do what :meth:`Client.upload` does."""
        return await self._run(
            lambda: self._client.upload(
                file, subject, name=name, criterion=criterion, onbehalfof=onbehalfof
            )
        )

    @overload
    def follow[EventT: EventData](
        self,
        kind: type[EventT],
        /,
        *,
        after: str | int = ...,
        clusters: Collection[str] = ...,
        units: Collection[str] = ...,
        wait: bool = ...,
    ) -> AsyncGenerator[FeedEvent[EventT]]: ...

    @overload
    def follow(
        self,
        *types: type[EventData],
        after: str | int = ...,
        clusters: Collection[str] = ...,
        units: Collection[str] = ...,
        wait: bool = ...,
    ) -> AsyncGenerator[FeedEvent[Any]]: ...

    async def follow(
        self,
        *types: type[EventData],
        after: str | int = "0",
        clusters: Collection[str] = (),
        units: Collection[str] = (),
        wait: bool = True,
    ) -> AsyncGenerator[FeedEvent[Any]]:
        """Yield what :meth:`Client.follow` does, until the task is cancelled or the client is closed."""
        events = self._client.follow(*types, after=after, clusters=clusters, units=units, wait=wait)
        call = Call()
        self._following.add(call)
        try:
            while (event := await call.run(partial(next, events, None))) is not None:
                yield event
        finally:
            self._following.discard(call)
            call.cancel()

    async def _run[ResultT](self, method: Callable[[], ResultT]) -> ResultT:
        def run_in_turn() -> ResultT:
            stop_if_cancelled()
            return method()

        return await Call(self._workers.start).run(run_in_turn)
