"""Installations that differ only in their number of closed years, generated through the door and kept on disk."""

import json
import shutil
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import islice
from pathlib import Path
from typing import Final

import redis

from services.tools.installation.runtime.processes import System
from tests.bench.door import post, publish, requests
from tests.bench.load import OCTOBER, ORIGIN
from tests.bench.measures import Bench, bench, settled
from tests.bench.years import PATIENCE, backed_up, on_disk, trimmed
from tests.support.waiting import wait_until
from thidua.clock import from_ms
from thidua_server.service.embedded_redis import RedisServer

FIRST_YEAR: Final = 2020
_SPARE_FILE: Final = "spare-events.json"
_SPARE_EVENTS: Final = 500


@dataclass(frozen=True, slots=True)
class LongLog:
    """The folder of a stopped installation with some *closed* years and an open one."""

    folder: Path
    closed: int

    @property
    def open_year(self) -> int:
        """The year that is not closed."""
        return FIRST_YEAR + self.closed

    @contextmanager
    def system(self) -> Iterator[System]:
        """Provide the installation with nothing running, and stop everything on exit."""
        valkey = RedisServer(self.folder / "valkey")
        environment = {
            "THIDUA_ACCESS": "public",
            "THIDUA_ORIGIN": ORIGIN,
            "THIDUA_REDIS_URL": valkey.url,
            "THIDUA_DATABASE_URL": f"sqlite:///{self.folder / 'reporting.sqlite3'}",
        }
        with System(self.folder, environment, valkey) as system:
            yield system

    def write(self, system: System) -> int:
        """Publish one more report in the open year, wait for its receipt, and return its position."""
        path = self.folder / _SPARE_FILE
        event, *rest = json.loads(path.read_bytes())
        position = publish(
            system, [(f"{self.open_year}{OCTOBER}", json.dumps([event]).encode(), 1)]
        )
        path.write_text(json.dumps(rest), encoding="ascii")
        return position


def long_logs(folder: Path, closed: Sequence[int], year_size: int) -> list[LongLog]:
    """Return a log for each number of *closed* years, generating those that *folder* lacks."""
    logs = [LongLog(folder / f"{count}-years-of-{year_size}", count) for count in closed]
    for log in logs:
        if not (log.folder / _SPARE_FILE).exists():
            shutil.rmtree(log.folder, ignore_errors=True)
            _generate(log, year_size, in_redis=min(closed) * year_size)
    return logs


def _generate(log: LongLog, year_size: int, in_redis: int) -> None:
    """Record the years in order, then back up, trim and compact the log as a running installation does."""
    with bench(log.folder, 0) as on:
        on.system.environment |= {
            "THIDUA_RATE_EVENTS": "0",
            "THIDUA_RATE_BYTES": "0",
            "THIDUA_REDIS_ENTRIES": str(in_redis),
        }
        with on.running():
            for year in range(FIRST_YEAR, log.open_year + 1):
                _record_year(on, year, year_size)
                print(f"· {year} of {log.open_year}", file=sys.stderr, flush=True)
            list(backed_up(on, log.folder))
            trimmed(on)
        list(on_disk(on))
        _rewrite_redis_file(on)
        spare = islice(on.cluster.reports_of(log.open_year), _SPARE_EVENTS)
        text = json.dumps([event.jws.decode() for event in spare])
    (log.folder / _SPARE_FILE).write_text(text, encoding="ascii")


def _record_year(on: Bench, year: int, size: int) -> None:
    if year > FIRST_YEAR:
        for event in (on.cluster.closing(year - 1), *on.cluster.opening(year)):
            body = json.dumps([event.jws.decode()]).encode()
            publish(on.system, [(from_ms(event.rx_ms).isoformat(), body, 1)])
    for request in requests(islice(on.cluster.reports_of(year), size)):
        post(on.system.url("door"), [request])
    settled(on, on.system, PATIENCE)


def _rewrite_redis_file(on: Bench) -> None:
    """Rewrite the append-only file, so that Redis's start does not depend on when it last did so itself."""
    with redis.Redis.from_url(on.valkey.url) as client:

        def is_idle() -> bool:
            return not client.info("persistence")["aof_rewrite_in_progress"]

        wait_until(is_idle, "Redis's own rewrite")
        client.bgrewriteaof()
        wait_until(is_idle, "the rewrite")
