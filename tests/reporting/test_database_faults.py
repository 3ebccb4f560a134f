"""A fault of the database that passes is tried again, whatever class the driver gives it; one that stays stops the projector."""

from collections.abc import Callable, Iterator
from typing import Any

import pytest
from sqlalchemy import Connection, Engine, text
from sqlalchemy.exc import DBAPIError

from services.reporting.engine.database import open_engine, write_transaction
from services.reporting.projector.live import DatabaseUnavailableError, Projector
from services.reporting.read_models.log.timeline import TIMELINE
from tests.support.waiting import wait_until
from thidua_server.service.store_faults import StoreRefusedError
lazy from tests.reporting.entries import Entries

pytestmark = pytest.mark.postgres

Meets = "Callable[[Connection], None]"


@pytest.fixture
def url(new_postgres_database: Callable[[], str]) -> str:
    return new_postgres_database()


@pytest.fixture
def other(url: str) -> Iterator[Engine]:
    """The operator's way into the same database."""
    engine = open_engine(url)
    yield engine
    engine.dispose()


@pytest.fixture
def projector(url: str) -> Iterator[Projector]:
    engine = open_engine(url)
    started = Projector(engine, (TIMELINE,))
    started.start()
    yield started
    engine.dispose()


def meeting(
    projector: Projector, monkeypatch: pytest.MonkeyPatch, meets: Callable[[Connection], None]
) -> None:
    """Let the next batch meet something within its transaction, and nothing after it."""
    project = projector.plan.project

    def met(entry: Any, rows: Any) -> None:
        monkeypatch.undo()
        meets(rows._connection)
        project(entry, rows)

    monkeypatch.setattr(projector.plan, "project", met)


@pytest.mark.parametrize(
    "state", ["25P03", "25P04", "25006", "40P01", "42501", "53100", "55P03", "57014", "58030"]
)
def test_a_fault_that_passes_is_none_that_halts(
    projector: Projector, year: Entries, monkeypatch: pytest.MonkeyPatch, state: str
) -> None:
    def told(connection: Connection) -> None:
        connection.execute(text(f"DO $$ BEGIN RAISE EXCEPTION USING ERRCODE = '{state}'; END $$"))

    meeting(projector, monkeypatch, told)
    with pytest.raises(DatabaseUnavailableError):
        projector.apply(year.raw[:2])
    projector.apply(year.raw[:2])
    assert projector.position == 2


@pytest.mark.parametrize(
    ("state", "raised"),
    [("42P01", StoreRefusedError), ("23505", DBAPIError), ("XX001", DBAPIError)],
)
def test_a_fault_that_stays_is_no_database_that_is_away(
    projector: Projector,
    year: Entries,
    monkeypatch: pytest.MonkeyPatch,
    state: str,
    raised: type[Exception],
) -> None:
    def told(connection: Connection) -> None:
        connection.execute(text(f"DO $$ BEGIN RAISE EXCEPTION USING ERRCODE = '{state}'; END $$"))

    meeting(projector, monkeypatch, told)
    with pytest.raises(raised):
        projector.apply(year.raw[:2])
    assert projector.position == 0


def test_after_the_machine_stood_still_the_batch_is_taken_again(
    projector: Projector, other: Engine, year: Entries, monkeypatch: pytest.MonkeyPatch
) -> None:
    def stood_still(connection: Connection) -> None:
        own = connection.scalar(text("SELECT pg_backend_pid()"))
        connection.execute(text("SET idle_in_transaction_session_timeout = 1"))

        def is_gone() -> bool:
            with other.connect() as seen:
                alive = text("SELECT count(*) FROM pg_stat_activity WHERE pid = :own")
                return seen.scalar(alive, {"own": own}) == 0

        wait_until(is_gone, "the server ends the idle transaction")

    meeting(projector, monkeypatch, stood_still)
    with pytest.raises(DatabaseUnavailableError):
        projector.apply(year.raw[:2])
    projector.apply(year.raw[:2])
    assert projector.position == 2


def test_a_server_that_became_read_only_is_left_and_found_again_without_a_restart(
    projector: Projector, other: Engine, year: Entries
) -> None:
    def say(what: str) -> None:
        with write_transaction(other) as connection:
            name = connection.scalar(text("SELECT current_database()"))
            connection.execute(text("SET TRANSACTION READ WRITE"))
            connection.execute(
                text(f'ALTER DATABASE "{name}" SET default_transaction_read_only = {what}')
            )

    projector.apply(year.raw[:1])
    say("on")
    projector.engine.dispose()
    with pytest.raises(DatabaseUnavailableError, match="read-only"):
        projector.apply(year.raw[1:2])
    say("off")
    projector.apply(year.raw[1:2])
    assert projector.position == 2
