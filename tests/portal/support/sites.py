"""In-process sites over projected logs, and the fixtures that provide them."""

from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path

import httpx
import pytest
from fastapi import FastAPI
lazy from sqlalchemy import Engine

from services.archive.store import SealedLog
from services.portal.site import add_site
from services.reporting.engine.database import open_engine
from tests.reporting.archives import archive_in
from tests.reporting.secret_ballot import counted, entries
from tests.reporting.year import year_2020
from tests.support.empty_read_models import start_projector
lazy from tests.reporting.entries import Entries


def site_on(
    engine: Engine, archive: Path | None = None, *, sandbox: bool = True, voting_page: str = ""
) -> FastAPI:
    """
    Return the pages and API over a database and an optional archive, with no process following the log.

    The app is cached per archive, and reads the database from the most recent call.
    """
    app = _site(archive or Path("/nonexistent"), sandbox, voting_page)
    app.state.read_models.live = app.state.long_polls.source.engine = engine
    return app


@cache
def _site(archive: Path, sandbox: bool, voting_page: str) -> FastAPI:
    """Build the app once, because assembling its routes takes longer than most tests."""
    app = FastAPI(openapi_url="/v1/openapi.json", docs_url=None, redoc_url=None)
    unread = open_engine("sqlite://")
    add_site(app, unread, SealedLog(archive), sandbox=sandbox, voting_page=voting_page)
    return app


@contextmanager
def followed(log: Entries, folder: Path) -> Iterator[Engine]:
    """Provide a database in *folder* into which *log* has been projected."""
    engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
    projector = start_projector(engine)
    projector.apply(log.raw)
    try:
        yield engine
    finally:
        engine.dispose()


def seal(log: Entries, folder: Path) -> Path:
    """Seal the whole log into an archive in *folder*."""
    archive = archive_in(folder)
    archive.seal(log.raw)
    archive.stop()
    return folder


@pytest.fixture(scope="session")
def engine_2020(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Engine]:
    """Provide the read models of the year 2020."""
    with followed(year_2020(), tmp_path_factory.mktemp("site")) as engine:
        yield engine


@pytest.fixture(scope="session")
def site(engine_2020: Engine, tmp_path_factory: pytest.TempPathFactory) -> FastAPI:
    """Provide the site of the year 2020, with its archive."""
    return site_on(engine_2020, seal(year_2020(), tmp_path_factory.mktemp("archive")))


@pytest.fixture(scope="session")
def engine_secret(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Engine]:
    """Provide the read models of the year with a counted secret ballot."""
    with followed(entries(counted()), tmp_path_factory.mktemp("secret")) as engine:
        yield engine


@pytest.fixture(scope="session")
def secret_site(engine_secret: Engine, tmp_path_factory: pytest.TempPathFactory) -> FastAPI:
    """Provide the site of the year with a counted secret ballot, with its archive."""
    folder = seal(entries(counted()), tmp_path_factory.mktemp("secret-archive"))
    return site_on(engine_secret, folder)


Visit = Callable[[FastAPI], httpx.AsyncClient]


@pytest.fixture
def visit() -> Visit:
    """Provide a factory of HTTP clients for a site; exceptions in the app propagate to the test."""

    def reader(app: FastAPI) -> httpx.AsyncClient:
        return httpx.AsyncClient(
            transport=httpx.ASGITransport(app), base_url="http://site", follow_redirects=True
        )

    return reader


@pytest.fixture
async def secret_reader(secret_site: FastAPI, visit: Visit) -> AsyncIterator[httpx.AsyncClient]:
    """Provide an HTTP client for the year with a counted secret ballot."""
    async with visit(secret_site) as reader:
        yield reader


@pytest.fixture
async def client(site: FastAPI, visit: Visit) -> AsyncIterator[httpx.AsyncClient]:
    """Provide an HTTP client for the year 2020."""
    async with visit(site) as reader:
        yield reader
