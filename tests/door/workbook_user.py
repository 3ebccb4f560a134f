"""The listening door and the key that a workbook's sender needs."""

import asyncio
import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import uvicorn

from tests.door.stack import AUTHORITY, KEY_REGISTERED, DoorStack
from tests.support.waiting import PATIENCE, until
from thidua.client.door_client import Publisher
from thidua.signing import Algorithm


@asynccontextmanager
async def listening(app: Any) -> AsyncIterator[str]:
    """A running app on a port of this machine."""
    with socket.socket() as given:
        given.bind(("127.0.0.1", 0))
        given.listen()
        server = uvicorn.Server(uvicorn.Config(app, log_config=None, lifespan="off"))
        task = asyncio.create_task(server.serve([given]))

        async def started() -> bool:
            return server.started

        await until(started, "the server starts")
        try:
            yield f"http://127.0.0.1:{given.getsockname()[1]}"
        finally:
            server.should_exit = True
            await asyncio.wait_for(task, PATIENCE)


async def desk_of(house: DoorStack, kid: str) -> Publisher:
    """A key of its own for the person at the workbook: one key, one writer."""
    desk = house.publisher("SOA", Algorithm.ES256, kid=kid)
    registered = house.sign(AUTHORITY, KEY_REGISTERED, house.registration(desk), subject=AUTHORITY)
    assert (await house.send(AUTHORITY, registered)).json()["outcome"] == "recorded"
    return desk
