"""The site's read API over a log in memory, served without a socket."""

from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path

import httpx
from anyio.from_thread import start_blocking_portal
from fastapi import FastAPI

from services.archive.store import Archive, SealedLog
from services.common.installation.home_folder import CHECKPOINT_KEY, load_or_create_key
from services.portal.site import add_site
from services.reporting.engine.database import open_engine, sqlite_url
from services.reporting.projector.live import Projector
from thidua.audit.authentic import Authenticity
from thidua.signing import Algorithm
from thidua.tlog.notes import NoteSigner


class LocalPages:
    """The archive, the read models and the portal of the log *origin*, with their files in *folder*."""

    def __init__(self, folder: Path, origin: str) -> None:
        key = load_or_create_key(folder / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA)
        self._archive = Archive(
            folder / "archive", NoteSigner(origin, key), lambda: Authenticity(origin)
        )
        self._archive.start()
        self._stack = ExitStack()
        engine = open_engine(sqlite_url(folder / "reporting.sqlite3"))
        self._stack.callback(engine.dispose)
        self._projector = Projector(engine)
        self._projector.start()
        self._position = 0
        app = FastAPI(docs_url=None, redoc_url=None)
        add_site(app, engine, SealedLog(folder / "archive"), sandbox=True)
        self._transport = httpx.ASGITransport(app)
        # A loop in a thread of its own, because the test's thread may be running one.
        self._loop = self._stack.enter_context(start_blocking_portal())
        self._stack.callback(self._loop.call, app.state.leave)

    def catch_up(self, log: Sequence[bytes]) -> None:
        if fresh := list(enumerate(log[self._position :], self._position + 1)):
            self._archive.seal(fresh)
            self._projector.apply(fresh)
            self._position += len(fresh)

    def answer(self, request: httpx.Request) -> httpx.Response:
        return self._loop.call(self._answer, request)

    def close(self) -> None:
        self._stack.close()

    async def _answer(self, request: httpx.Request) -> httpx.Response:
        response = await self._transport.handle_async_request(request)
        body = b"".join([part async for part in response.aiter_raw()])
        return httpx.Response(response.status_code, headers=response.headers, content=body)
