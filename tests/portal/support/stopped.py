"""The seed year stopped before one of its lines, as an in-process archive, read models and site."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Any, Final

import httpx

from services.archive.store import SealedLog
from services.portal.core.ledger.ledger import Ledger, LiveLedger
from services.reporting.database import open_engine
from services.tools.scenarios.format import read_scenario
from services.tools.scenarios.player import ScenarioPlayer
from services.tools.scenarios.sandbox import plan_sandbox_log
from tests.audit.played import PureDoor
from tests.conftest import SEED
from tests.empty_read_models import start_projector
from tests.portal.support.sites import site_on
from tests.reporting.archives import archive_in

if TYPE_CHECKING:
    from collections.abc import Callable

    from fastapi import FastAPI
    from sqlalchemy import Engine

    from services.tools.scenarios.format import Line, Scenario


@dataclass(frozen=True)
class Stopped:
    """The state of the seed year just before ``line``."""

    line: Line
    engine: Engine
    folder: Path

    @property
    def ledger(self) -> Ledger:
        """The log's state as the desk reads it."""
        return LiveLedger(SealedLog(self.folder)).latest_snapshot()

    @cached_property
    def site(self) -> FastAPI:
        """The site for this state, shared by all tests that use it."""
        return site_on(self.engine, self.folder)

    def visitor(self, url: str = "http://site") -> httpx.AsyncClient:
        """Return an HTTP client for the site, with *url* as its base URL."""
        return httpx.AsyncClient(transport=httpx.ASGITransport(self.site), base_url=url)


_STOPPED: Final[dict[Callable[[Line], bool], Stopped]] = {}


def stopped_before(home: Path, is_wanted: Callable[[Line], bool]) -> Stopped:
    """Return the seed year before the first line that matches *is_wanted*; the result is cached in the first caller's *home*."""
    if is_wanted not in _STOPPED:
        _STOPPED[is_wanted] = stopped_in(home, is_wanted)
    return _STOPPED[is_wanted]


def stopped_in(
    home: Path, is_wanted: Callable[[Line], bool], year: Scenario | None = None
) -> Stopped:
    """Return *year* (default: the seed year) before the first line that matches *is_wanted*."""
    lines, log, before = seed_year() if year is None else _play(year)
    at = next(place for place, line in enumerate(lines) if is_wanted(line))
    raw = log[: before[at]]
    archive = archive_in(home / "sealed")
    archive.seal(raw)
    archive.stop()
    engine = open_engine(f"sqlite:///{home}/read.sqlite3")
    projector = start_projector(engine)
    projector.apply(raw)
    return Stopped(lines[at], engine, home / "sealed")


@cache
def seed_year() -> tuple[tuple[Line, ...], list[tuple[int, bytes]], list[int]]:
    """Return the seed year's lines, its log, and the number of entries before each line; the year is played only once."""
    return _play(read_scenario(SEED))


def _play(scenario: Scenario) -> tuple[tuple[Line, ...], list[tuple[int, bytes]], list[int]]:
    with TemporaryDirectory() as keys:
        founding = plan_sandbox_log(scenario, Path(keys))
    door: Any = PureDoor(founding)
    before = [len(door.raw)]
    player = ScenarioPlayer(scenario, door, founding.root, founding.root_kid)
    player.on_progress = lambda *_: before.append(len(door.raw))
    player.play()
    return scenario.lines, list(enumerate(door.raw, 1)), before
