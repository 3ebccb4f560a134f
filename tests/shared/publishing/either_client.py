"""The blocking and the async client behind one async interface, so that one test runs against both."""

import asyncio

import thidua


class InThreads:
    """A blocking client whose calls run in threads."""

    def __init__(self, client):
        self._client = client
        self.unit = client.unit

    def __getattr__(self, name):
        method = getattr(self._client, name)
        return lambda *words, **options: asyncio.to_thread(method, *words, **options)

    async def follow(self, *types, **options):
        events = self._client.follow(*types, **options)
        while (event := await asyncio.to_thread(next, events, None)) is not None:
            yield event


KINDS = {"blocking": InThreads, "async": thidua.AsyncClient}


async def collect(events):
    return [event async for event in events]
