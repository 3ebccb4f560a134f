"""An upgrade backs up, judges the whole log by the new release, builds its read models beside, and knows the way back."""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import redis
import typer
from sqlalchemy import Engine, update
lazy from click.testing import Result

from services.backups.checking import verify_backup
from services.reporting.engine.database import (
    all_generations,
    generations,
    open_engine,
    read_transaction,
    write_transaction,
)
from services.reporting.projector.fingerprint import compute_fingerprints
from services.reporting.projector.live import Projector
from services.tools.installing.upgrading import REPORTING, upgrade
from tests.tools.backing_up.houses import RUN, Installation, Played, another, restored
from thidua.deciding.judge_versions import NEWEST

pytestmark = pytest.mark.system

UPGRADE = typer.Typer()
UPGRADE.command()(upgrade)


@dataclass
class Old:
    """A system whose read models another release has made; none of its processes runs."""

    house: Installation
    engine: Engine

    def upgrade(self, *options: str) -> Result:
        """``thidua upgrade``."""
        there = self.house.box.system
        where = {
            "archive": there.folder / "archive",
            "evidence": there.folder / "evidence",
            "database-url": there.environment["THIDUA_DATABASE_URL"],
            "redis-url": there.redis_url,
            "home": self.house.home,
        }
        given = [word for name, value in where.items() for word in (f"--{name}", str(value))]
        return RUN.invoke(UPGRADE, [*options, *given])

    def states(self) -> list[tuple[int, str]]:
        """Which generations there are."""
        with read_transaction(self.engine) as connection:
            return [(one.number, one.state) for one in all_generations(connection)]

    def made_by(self, release: str) -> None:
        """Have the live read models be of another release."""
        live = generations.c.state == "live"
        with write_transaction(self.engine) as connection:
            connection.execute(update(generations).where(live).values(version=release))


@pytest.fixture
def old(played: Played, tmp_path: Path) -> Iterator[Old]:
    place = tmp_path / "place"
    place.mkdir()
    with another(played.house, place) as box:
        done = restored(played.last, place, box.system.redis_url, "--keys", str(played.keys))
        assert done.exit_code == 0, done.output
        engine = open_engine(box.system.environment["THIDUA_DATABASE_URL"])
        yield Old(Installation(box, place), engine)
        engine.dispose()


def told(done: Result) -> dict[str, Any]:
    assert done.exit_code == 0, done.output
    found: dict[str, Any] = json.loads(done.stdout)
    return found


def test_changed_read_models_are_built_beside_switched_with_equal_figures_and_switched_back(
    old: Old, tmp_path: Path
) -> None:
    before, entries = compute_fingerprints(old.engine), old.house.box.entries()
    old.made_by("older")
    done = told(old.upgrade(str(tmp_path / "backup"), "--json"))
    assert (done["changed"], done["live"], done["judged"]) == (True, True, len(entries))
    assert done["judge_version"] == NEWEST
    assert old.states() == [(1, "kept"), (2, "live")]
    assert compute_fingerprints(old.engine) == before
    held = verify_backup(tmp_path / "backup", old.house.policy).restoration
    assert [raw for _, raw in held.entries(0)] == [entry.raw for entry in entries]
    assert told(old.upgrade("--back", "--json"))["back"] == 1
    assert old.states() == [(1, "live"), (2, "kept")]


@pytest.mark.parametrize("name", sorted(REPORTING))
def test_while_reporting_runs_they_are_left_beside_for_the_new_release_to_switch_when_it_starts(
    old: Old, tmp_path: Path, name: str
) -> None:
    old.made_by("older")
    url = old.house.box.system.redis_url
    with redis.Redis.from_url(url, client_name=name) as client:
        client.ping()
        done = told(old.upgrade(str(tmp_path / "backup"), "--json"))
        refused = old.upgrade("--back")
    assert (done["changed"], done["live"]) == (True, False)
    assert old.states() == [(1, "live"), (2, "building")]
    assert (refused.exit_code, "is running" in refused.output) == (1, True)
    started = Projector(old.engine)
    assert started.start() == done["position"]
    assert old.states() == [(1, "kept"), (2, "live")]


def test_a_release_with_the_same_read_models_changes_nothing_and_still_backs_up(
    old: Old, tmp_path: Path
) -> None:
    done = told(old.upgrade(str(tmp_path / "backup"), "--json"))
    assert done["changed"] is False
    assert done["position"] == done["judged"] > 0
    assert old.states() == [(1, "live")]
    verify_backup(tmp_path / "backup", old.house.policy)
    again = old.upgrade(str(tmp_path / "backup"))
    assert (again.exit_code, "exists already" in again.output) == (1, True)
    back = old.upgrade("--back")
    assert (back.exit_code, "no earlier generation" in back.output) == (1, True)
    alone = old.upgrade()
    assert (alone.exit_code, "backup is needed" in alone.output) == (1, True)
