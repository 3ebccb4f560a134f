"""A log that was founded wrongly is given up while it holds nothing else; what others have said never is."""

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import redis
import typer
from sqlalchemy import inspect
from typer.testing import CliRunner
lazy from click.testing import Result

from services.common.installation.home_folder import RECORD
from services.reporting.engine.database import create_bookkeeping_tables, open_engine
from services.tools.installing.discarding import discard
from services.tools.installing.init import init
from services.tools.restoring.steps.stored_data import StillRunningError
from thidua.log import Names
from thidua_server.service.commit_point import Batch, CommitPoint

N = Names()
REAL, TRIAL = "thidua.test/p0", "sandbox/thidua.test/p0"


@dataclass(frozen=True)
class Founded:
    """A log that was just founded, as `thidua init` leaves it, with read models, an archive and files beside it."""

    folder: Path
    redis_url: str

    @property
    def home(self) -> Path:
        return self.folder / "home"

    @property
    def database(self) -> str:
        return f"sqlite:///{self.folder / 'reporting.sqlite3'}"

    def found(self, origin: str) -> None:
        given = ("--authority", "BNV", "--name", "Bộ Nội vụ", "--home", str(self.home), "--once")
        done = _run(init, "--origin", origin, *given, "--redis-url", self.redis_url)
        assert done.exit_code == 0, done.output
        engine = open_engine(self.database)
        create_bookkeeping_tables(engine)
        engine.dispose()
        for name in ("archive/gate.json", "evidence/uploads/one"):
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text("{}", encoding="utf-8")

    def discard(self, *words: str) -> Result:
        where = {
            "archive": self.folder / "archive",
            "evidence": self.folder / "evidence",
            "database-url": self.database,
            "redis-url": self.redis_url,
            "home": self.home,
        }
        given = [word for name, value in where.items() for word in (f"--{name}", str(value))]
        return _run(discard, *given, *words)

    def left(self) -> dict[str, Any]:
        """What is there, by place."""
        engine = open_engine(self.database)
        with redis.Redis.from_url(self.redis_url) as client:
            found = {
                "redis": sorted(client.keys(f"{N.prefix}*")),
                "tables": inspect(engine).get_table_names(),
                "archive": list((self.folder / "archive").iterdir()),
                "evidence": list((self.folder / "evidence").iterdir()),
            }
        engine.dispose()
        return {place: there for place, there in found.items() if there}


def _run(command: Any, *words: str) -> Result:
    app = typer.Typer()
    app.command()(command)
    return CliRunner().invoke(app, list(words))


@pytest.fixture
def founded(redis_url: str, tmp_path: Path) -> Founded:
    return Founded(tmp_path, redis_url)


def test_a_founding_alone_is_given_up_and_another_log_founded_with_keys_of_its_own(
    founded: Founded,
) -> None:
    founded.found(REAL)
    root = (founded.home / "keys/root.pem").read_bytes()

    done = founded.discard("--yes", "--json")

    assert done.exit_code == 0, done.output
    assert founded.left() == {}
    kept = Path(json.loads(done.stdout)["kept"])
    assert (kept / "keys/root.pem").read_bytes() == root
    founded.found("khac.test/p0")
    assert json.loads((founded.home / RECORD).read_bytes())["origin"] == "khac.test/p0"
    assert (founded.home / "keys/root.pem").read_bytes() != root


def test_without_yes_it_is_only_said(founded: Founded) -> None:
    founded.found(REAL)
    before = founded.left()
    done = founded.discard()
    assert done.exit_code == 0, done.output
    assert "--yes" in done.output
    assert founded.left() == before


def an_entry(founded: Founded, client: redis.Redis) -> None:
    client.xadd(N.log, {"e": "x"}, id=f"{client.xlen(N.log) + 1}-0")


def an_event_that_waits(founded: Founded, client: redis.Redis) -> None:
    client.hset(N.offsets, "last:ballots", "5")


def an_event_of_a_publisher(founded: Founded, client: redis.Redis) -> None:
    client.xadd(N.incoming("LCA"), {"e": "x"})


def a_file(founded: Founded, client: redis.Redis) -> None:
    (founded.folder / "evidence/files").mkdir()
    (founded.folder / "evidence/files/ab").touch()


@pytest.mark.parametrize("more", [an_entry, an_event_that_waits, an_event_of_a_publisher, a_file])
def test_a_real_log_in_which_others_have_spoken_is_never_given_up_but_a_sandbox_is(
    founded: Founded, more: Any
) -> None:
    founded.found(REAL)
    with redis.Redis.from_url(founded.redis_url) as client:
        more(founded, client)
        before = founded.left()
        refused = founded.discard("--yes")
        assert refused.exit_code == 1, refused.output
        assert REAL in refused.output
        assert founded.left() == before
        client.flushdb()
    (founded.home / RECORD).unlink()
    founded.found(TRIAL)
    assert founded.discard("--yes").exit_code == 0
    assert founded.left() == {}


def test_it_waits_until_every_process_is_stopped(founded: Founded) -> None:
    founded.found(TRIAL)
    with redis.Redis.from_url(founded.redis_url, client_name="thidua-units") as client:
        client.ping()
        refused = founded.discard("--yes")
    assert refused.exit_code == 1
    assert "thidua-units" in refused.output
    assert "redis" in founded.left()


@pytest.fixture
def commit_point(founded, bucket, bucket_url, monkeypatch):
    """Initialise a real log with a commit point, and upload its entries as the judges would."""
    monkeypatch.setenv("THIDUA_COMMIT_POINT_URL", bucket_url)
    founded.found(REAL)
    store = CommitPoint(bucket, REAL)
    store.set_up()
    with redis.Redis.from_url(founded.redis_url) as client:
        store.commit(Batch(1, tuple(fields[b"e"] for _, fields in client.xrange(N.log))))
    return store


def test_a_discarded_log_frees_even_a_closed_commit_point_for_the_next_one(founded, commit_point):
    commit_point.mark_closed()
    assert founded.discard("--yes").exit_code == 0
    assert list(commit_point.store.names()) == []
    founded.found(REAL)


def test_a_log_whose_entries_survive_only_in_the_commit_point_is_not_discarded(
    founded, commit_point
):
    commit_point.commit(Batch(commit_point.batch_at(1).last + 1, (b"later entry",)))
    result = founded.discard("--yes")
    assert (result.exit_code, "entries after initialisation" in result.output) == (1, True)
    assert len(list(commit_point.batches())) == 2


def test_a_new_log_neither_starts_in_nor_deletes_the_commit_point_of_another(
    founded, commit_point, tmp_path, monkeypatch
):
    with redis.Redis.from_url(founded.redis_url) as client:
        client.flushdb()
    other = Founded(tmp_path / "other", founded.redis_url)
    options = ("--origin", REAL, "--authority", "BNV", "--name", "Bộ Nội vụ")
    for home in (founded.home, other.home):
        result = _run(init, *options, "--home", str(home), "--redis-url", founded.redis_url)
        assert (result.exit_code, "thidua recover" in result.output) == (1, True)
    assert not other.home.exists()

    with monkeypatch.context() as unconfigured:
        unconfigured.delenv("THIDUA_COMMIT_POINT_URL")
        other.found(REAL)
    assert other.discard("--yes").exit_code == 0
    assert commit_point.batch_at(1) is not None


def test_the_advice_to_stop_covers_thidua_serve_and_every_compose_process() -> None:
    advice = StillRunningError("thidua-units").diagnostics()
    assert "thidua serve" in advice
    assert "make down && deploy/admin discard" in advice
