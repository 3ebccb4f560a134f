"""
The benchmark of how disk use, memory, start-up, backups and page times grow over many years in one log.

Measurements are taken after each quarter of the log, when every year but the latest has been closed.
"""

import shutil
import sys
import time
from collections.abc import Iterator
from contextlib import closing
from http import HTTPStatus
from http.client import HTTPConnection
from itertools import islice
from pathlib import Path
from statistics import median
from typing import Final
from urllib.parse import urlsplit

import psutil
import redis

from services.archive.compaction import AGE_SECONDS, ArchiveCompactor
from services.archive.fingerprint_publishing import are_fingerprints_published
from services.archive.store import Archive, SealedLog
from services.common.installation.home_folder import CHECKPOINT_KEY
from services.tools.installation.runtime.processes import ALL, System
from tests.bench.archives import blocks
from tests.bench.auditing import PROCESSES, timed
from tests.bench.door import MOST_YEARS, post, requests
from tests.bench.growing import Growth, Taken
from tests.bench.load import ORIGIN
from tests.bench.measures import Bench, bench, cpu_seconds, settled
from tests.support.waiting import wait_until
from thidua.audit.authentic import Authenticity
from thidua.signing import SigningKey
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy, write_policy
lazy from tests.bench.figures import Report

PARTS: Final = 4
RECENT: Final = 100_000
"""The number of entries kept in Redis, as in ``deploy/``; a shorter log keeps a tenth of its entries."""
START_SECONDS: Final = 10.0
FIRST_BYTE_MS: Final = 500.0
PATIENCE: Final = 3600.0
YEAR: Final = "BVHTTDL/BGPB/2020"
PAGES: Final = (
    "/",
    "/su-kien",
    "/kiem-tra",
    f"/nam/{YEAR}",
    f"/nam/{YEAR}/xep-hang",
    "/don-vi/LCA",
    "/thong-ke",
)
DESK: Final = "/ban-lam-viec/LCA"
TIMES: Final = 5
THIDUA: Final = str(Path(sys.executable).parent / "thidua")


def years_held(report: Report, folder: Path, count: int) -> None:
    """Measure the costs of a log with *count* events in addition to each year's opening events."""
    growth = Growth("years in one log")
    with bench(folder / "years", min(count, MOST_YEARS)) as on:
        on.system.environment |= {
            "THIDUA_RATE_EVENTS": "0",
            "THIDUA_RATE_BYTES": "0",
            "THIDUA_REDIS_ENTRIES": str(min(RECENT, count // 10)),
        }
        load, closed = on.cluster.reports(count), 0
        for part in range(1, PARTS + 1):
            with on.running() as system:
                began = time.perf_counter()
                event_count = count * part // PARTS - count * (part - 1) // PARTS
                for request in requests(islice(load, event_count)):
                    post(system.url("door"), [request])
                settled(on, system, PATIENCE)
                rate = event_count / (time.perf_counter() - began)
                over = max(closed, on.cluster.years * part // PARTS - 1)
                closings = map(on.cluster.closing, range(2020 + closed, 2020 + over))
                for request in requests(closings):
                    post(system.url("door"), [request])
                closed = over
                settled(on, system, PATIENCE)
                figures = [Taken("events from the door to the read models", "events/s", rate)]
                figures += [*memory_of(system), *first_bytes(system), *backed_up(on, folder)]
                size = trimmed(on)
            figures += [*in_redis(on), *on_disk(on), *restarted(on)]
            growth.take(size, figures)
        growth.add_to(report)
        verified(report, on, folder, size)


def memory_of(system: System) -> Iterator[Taken]:
    """Yield the resident memory of each running process."""
    for name in ALL:
        resident = psutil.Process(system.running[name].pid).memory_info().rss
        yield Taken(f"memory of {name}", "MB", resident / 1e6)


def first_bytes(system: System) -> Iterator[Taken]:
    """Yield the median and the maximum time to the first byte of each page."""
    for page in (*PAGES, DESK):
        took = [1000 * first_byte(system, page) for _ in range(TIMES)]
        yield Taken(f"first byte of {page}", "ms", median(took), FIRST_BYTE_MS)
        yield Taken(f"… longest of {page}", "ms", max(took))


def first_byte(system: System, page: str, process: str = "reporting") -> float:
    """Return the seconds to the first byte of *page*, retrying while the response is 503."""
    to, began = urlsplit(system.url(process)), time.perf_counter()
    while True:
        with closing(HTTPConnection(str(to.hostname), to.port, timeout=PATIENCE)) as web:
            web.request("GET", page)
            status, seconds = web.getresponse().status, time.perf_counter() - began
        if status == HTTPStatus.OK:
            return seconds
        if status != HTTPStatus.SERVICE_UNAVAILABLE or seconds > PATIENCE:
            raise AssertionError((page, status))


def backed_up(on: Bench, folder: Path) -> Iterator[Taken]:
    """Measure ``thidua backup`` while the system is running."""
    policy, target = folder / "policy", folder / "backup"
    root = on.cluster.founding.root.verifying_key.spki
    policy.write_text(write_policy(Policy(_signer(on).public, root_spki=root)), encoding="utf-8")
    database = on.system.environment["THIDUA_DATABASE_URL"]
    command = [THIDUA, "backup", str(target)]
    command += ["--policy", str(policy), "--archive", str(on.folder / "archive")]
    took = timed([*command, "--database-url", database, "--redis-url", on.valkey.url], 0)
    yield Taken("a backup", "s", took.seconds)
    yield Taken("memory of the backup", "MB", took.resident)
    yield Taken("backup on the disk", "MB", blocks(target) / 1e6)
    shutil.rmtree(target)


def trimmed(on: Bench) -> int:
    """Wait until Redis has been trimmed to the recent entries, and return the log's last position."""
    recent, deadline = (
        int(on.system.environment["THIDUA_REDIS_ENTRIES"]),
        time.monotonic() + PATIENCE,
    )
    with redis.Redis.from_url(on.valkey.url) as client:
        # Trimming starts when the log exceeds the limit by a tenth.
        while client.xlen(on.names.log) > recent * 1.1 + 1:
            if time.monotonic() > deadline:
                raise TimeoutError(on.folder)
            time.sleep(0.2)
        last: bytes = client.xinfo_stream(on.names.log)["last-generated-id"]
    return int(last.partition(b"-")[0])


def in_redis(on: Bench) -> Iterator[Taken]:
    """Yield Redis's memory use with and without the log entries."""
    with redis.Redis.from_url(on.valkey.url) as client:
        used = int(client.info("memory")["used_memory"])
        log = int(client.memory_usage(on.names.log, samples=0))
    yield Taken("memory of Redis", "MB", used / 1e6)
    yield Taken("… without the latest entries", "MB", (used - log) / 1e6)


def on_disk(on: Bench) -> Iterator[Taken]:
    """Yield the disk usage after simulating an idle hour, during which the archive is compacted."""
    archive = Archive(on.folder / "archive", _signer(on), lambda: Authenticity(ORIGIN))
    archive.start()
    seconds = 0.0
    shrinking = ArchiveCompactor(archive, lambda: seconds)
    shrinking.compact_old_files()
    seconds += AGE_SECONDS
    shrinking.compact_old_files()
    archive.stop()
    yield Taken("archive on the disk", "MB", blocks(archive.public) / 1e6)
    rows = sum(path.stat().st_blocks * 512 for path in on.folder.glob("reporting.sqlite3*"))
    yield Taken("read models on the disk", "MB", rows / 1e6)
    yield Taken("Redis on the disk", "MB", blocks(on.valkey.folder) / 1e6)


def restarted(on: Bench) -> Iterator[Taken]:
    """Restart everything, including Redis, and measure the time until writes are accepted and each process's cost."""
    on.valkey.stop()
    began = time.perf_counter()
    on.valkey.start()
    with on.running() as system:
        seconds = time.perf_counter() - began
        processes = {name: psutil.Process(system.running[name].pid) for name in ALL}
        processes["Redis"] = psutil.Process(on.valkey.pid)
        spent = {name: cpu_seconds(process) for name, process in processes.items()}
        resident = {name: process.memory_info().rss / 1e6 for name, process in processes.items()}
        desk = first_byte(system, DESK)
    yield Taken("restart until writing is open", "s", seconds, START_SECONDS)
    yield Taken("… and from then until the first desk", "s", desk)
    for name in processes:
        yield Taken(f"CPU of {name} until then", "s", spent[name])
        yield Taken(f"memory of {name} by then", "MB", resident[name])


def verified(report: Report, on: Bench, folder: Path, size: int) -> None:
    """Measure an auditor's verification of the whole log, which must pass."""
    archive = SealedLog(on.folder / "archive")
    with on.running("reporting"):
        wait_until(lambda: are_fingerprints_published(archive, size), "the published figures")
    command = [THIDUA, "verify", str(archive.public), "--policy", str(folder / "policy")]
    took = timed([*command, "--jobs", str(PROCESSES)], 0)
    report.add("the whole log verified", "entries/s", [size / took.seconds])
    report.add("… memory of the largest process", "MB", [took.resident])


def _signer(on: Bench) -> NoteSigner:
    key = SigningKey.from_pem((on.folder / "keys" / CHECKPOINT_KEY).read_bytes())
    return NoteSigner(ORIGIN, key)
