"""The fixtures for databases and the sample year's read models."""

import shutil
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from sqlalchemy import Engine

from services.reporting.engine.database import open_engine
from tests.reporting.entries import Entries
from tests.reporting.year import year_2020
from tests.support.empty_read_models import follow


@pytest.fixture(params=["sqlite", pytest.param("postgresql", marks=pytest.mark.postgres)])
def new_engine(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Callable[[], Engine]]:
    """Yield a factory that returns an engine for a new, empty database on each call."""
    engines: list[Engine] = []

    def on_sqlite() -> Engine:
        engines.append(open_engine(f"sqlite:///{tmp_path}/read-{len(engines)}.sqlite3"))
        return engines[-1]

    def on_postgres() -> Engine:
        engines.append(open_engine(request.getfixturevalue("new_postgres_database")()))
        return engines[-1]

    yield on_postgres if request.param == "postgresql" else on_sqlite
    for engine in engines:
        engine.dispose()


@pytest.fixture
def engine(new_engine: Callable[[], Engine]) -> Engine:
    """Return an engine for an empty database."""
    return new_engine()


@pytest.fixture(scope="session")
def year() -> Entries:
    """Return the log entries of the sample year 2020."""
    return year_2020()


@pytest.fixture(scope="session")
def followed(year: Entries, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the path of a SQLite database with the read models of the sample year 2020."""
    path = tmp_path_factory.mktemp("followed") / "read.sqlite3"
    engine = open_engine(f"sqlite:///{path}")
    follow(engine, year)
    engine.dispose()
    return path


@pytest.fixture
def told(engine: Engine, year: Entries, followed: Path) -> Engine:
    """Return an engine for a database with the read models of the sample year 2020."""
    if engine.dialect.name == "sqlite":
        shutil.copyfile(followed, engine.url.database or "")
    else:
        follow(engine, year)
    return engine
