"""The client for programs that use asyncio."""

from __future__ import annotations

import threading
from functools import partial
from typing import TYPE_CHECKING, Any, Final, Self, TypeVar, Unpack

from thidua.client._call import Call, stop_if_cancelled
from thidua.client._client import Client, _Attributes

if TYPE_CHECKING:
    import os
    from collections.abc import AsyncGenerator, Callable, Collection

    from thidua.client._reading import Reading
    from thidua.client._results import Result
    from thidua.client._trial import Trial
    from thidua.client.feed import FeedEvent
    from thidua.contracts import EventData
    from thidua.contracts.base import EvidenceV3

ResultT = TypeVar("ResultT")

_MAX_CALLS: Final = 40
"""The number of calls that work at once. Each holds a connection and the outbox's file."""


class AsyncClient:
    """
    The methods of a :class:`Client` as coroutines: ``thidua.AsyncClient(thidua.connect())``.

    A cancelled call returns at once. No call takes a thread of the event loop's executor, or delays the
    process's exit.
    """

    def __init__(self, client: Client) -> None:
        if not isinstance(client, Client):
            message = f"expected AsyncClient(thidua.connect(...)), given {type(client).__name__}"  # type: ignore[unreachable, unused-ignore]
            raise TypeError(message)
        self._client = client
        self._slots = threading.Semaphore(_MAX_CALLS)
        self._following: set[Call] = set()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    async def close(self) -> None:
        """End the running :meth:`follow` calls. The client stays usable, and waiting events stay in the outbox."""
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
        **attributes: Unpack[_Attributes],
    ) -> Result:
        """
        Do what :meth:`Client.publish` does.

        A cancelled call queues its event once or not at all, and never behind a later call's event. Repeat it
        with its ``event_id`` to get the result.
        """
        return await self._run(
            lambda: self._client.publish(event, subject, again=again, **attributes)
        )

    async def dry_run(
        self, event: EventData, subject: str, **attributes: Unpack[_Attributes]
    ) -> Trial:
        """Do what :meth:`Client.dry_run` does."""
        return await self._run(lambda: self._client.dry_run(event, subject, **attributes))

    async def flush(self, *, patience: float = 0.0) -> list[Result]:
        """Do what :meth:`Client.flush` does."""
        return await self._run(lambda: self._client.flush(patience=patience))

    async def read(self, path: str, /, **query: str | int) -> Reading:
        """Do what :meth:`Client.read` does."""
        return await self._run(lambda: self._client.read(path, **query))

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

    async def follow(
        self,
        *types: type[EventData],
        after: str = "0",
        clusters: Collection[str] = (),
        units: Collection[str] = (),
        wait: bool = True,
    ) -> AsyncGenerator[FeedEvent[Any], None]:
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

    async def _run(self, method: Callable[[], ResultT]) -> ResultT:
        def run_in_turn() -> ResultT:
            with self._slots:
                stop_if_cancelled()
                return method()

        return await Call().run(run_in_turn)
