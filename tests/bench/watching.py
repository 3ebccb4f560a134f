"""What open lists of events cost: the rate of recording with and without them, and CPU time while the log is quiet."""

import asyncio
import json
import multiprocessing
import re
import sys
import threading
import time
from contextlib import contextmanager, suppress
from statistics import median

import psutil

from services.tools.installation.runtime.proxy import serve_proxy
from tests.bench.baseline import LAST_RELEASE, Baseline
from tests.bench.commit_point import (
    PROCESSES,
    _measure,
    _wait_for_first_fingerprints,
    system_on_copy,
)
from tests.bench.measures import cpu_seconds
from tests.bench.page_scripts import WAIT_SECONDS, script_constant
from thidua_server.service.embedded_redis import LOOPBACK, free_port

PAGES = 100
QUIET_SECONDS = 40
_SPAWN = multiprocessing.get_context("spawn")


STATUS_SECONDS = script_constant("features/log/static/services_diagram.js", "EVERY_MS") / 1000


class Connection:
    """A browser's connection. An HTTP library would take more of the machine's CPU time than the server does."""

    def __init__(self, port):
        self._port = port
        self._streams = None

    async def get(self, target, headers=""):
        """Return a response's headers and body, which is empty for 304."""
        if self._streams is None or self._streams[0].at_eof():
            self._streams = await asyncio.open_connection(LOOPBACK, self._port)
        reader, writer = self._streams
        writer.write(f"GET {target} HTTP/1.1\r\nhost: site\r\n{headers}\r\n".encode())
        status, *lines = (await reader.readuntil(b"\r\n\r\n")).decode().strip().split("\r\n")
        assert status.split()[1] in {"200", "304"}, (target, status)
        received = dict(line.split(": ", 1) for line in lines)
        return received, await reader.readexactly(int(received.get("content-length", 0)))


async def _follow_list(port, updates):
    """Make the requests of ``following.js``."""
    connection = Connection(port)
    tag = ""
    after = 0
    while True:
        target = f"/truc-tiep/su-kien?most=100&wait={WAIT_SECONDS}&after={after}"
        headers, body = await connection.get(target, f"if-none-match: {tag}\r\n")
        tag = headers["etag"]
        if body:
            after = int(re.match(rb'{"position": (\d+)', body)[1])
            updates.value += 1


async def _follow_status(port, delay):
    """Make the requests of ``services_diagram.js``."""
    connection = Connection(port)
    while True:
        await asyncio.sleep(delay)
        _, body = await connection.get("/v1/status")
        assert "inboxes" in json.loads(body)
        delay = STATUS_SECONDS


def _open_pages(port, updates):
    async def keep_open():
        lists = [_follow_list(port, updates) for _ in range(PAGES)]
        diagrams = [_follow_status(port, STATUS_SECONDS * page / PAGES) for page in range(PAGES)]
        await asyncio.gather(*lists, *diagrams)

    asyncio.run(keep_open())


def _proxy(port, urls, is_ready):
    with serve_proxy(port, urls.get):
        is_ready.set()
        threading.Event().wait()


@contextmanager
def _in_process(function, *arguments):
    process = _SPAWN.Process(target=function, args=arguments)
    process.start()
    try:
        yield psutil.Process(process.pid)
        assert process.is_alive(), f"{function.__name__} failed"
    finally:
        process.kill()
        process.join()


@contextmanager
def _pages_open(port, count):
    """Keep *count* pages open, and yield the number of updates that they have received."""
    updates = _SPAWN.Value("i", 0, lock=False)
    if not count:
        yield updates
        return
    with _in_process(_open_pages, port, updates) as pages:
        while updates.value < count:
            _let_run(pages, 0.1)
        yield updates


def _let_run(process, seconds):
    with suppress(psutil.TimeoutExpired):
        raise ChildProcessError(f"a process ended with code {process.wait(seconds)}")


def _quiet_share(processes):
    """Return the share of a core that the processes use while nothing is published."""
    before = sum(map(cpu_seconds, processes))
    began = time.monotonic()
    _let_run(processes[0], QUIET_SECONDS)
    return (sum(map(cpu_seconds, processes)) - before) / (time.monotonic() - began)


def measure_watching(report, folder, sizes):
    """Record the same load with no page open and with ``PAGES``, in turn, through the proxy of ``serve``."""
    baseline = Baseline(folder / "baseline", LAST_RELEASE)
    log = baseline.prepare_log(folder / "log", sizes.warm_up + sizes.batched + sizes.single)
    rates = {0: [], PAGES: []}
    quiet = {}
    received = []
    for run in range(sizes.runs):
        # Reversing the order cancels a steady change in the machine's speed.
        for count in sorted(rates, reverse=bool(run % 2)):
            with system_on_copy(log, folder / "run") as system:
                system.start(*PROCESSES, "web")
                _wait_for_first_fingerprints(system)
                port = free_port()
                urls = {name: system.url(name) for name in ("door", "web")}
                is_ready = _SPAWN.Event()
                with _in_process(_proxy, port, urls, is_ready) as proxy:
                    assert is_ready.wait(60)
                    with _pages_open(port, count) as updates:
                        if count not in quiet:
                            pids = [
                                system.valkey.pid,
                                *(one.pid for one in system.running.values()),
                            ]
                            quiet[count] = _quiet_share([proxy, *map(psutil.Process, pids)])
                        rates[count].append(_measure(system, {}, log.load, sizes).rate)
                        if count:
                            received.append(updates.value / count)
            print(f"· {count} pages: {rates[count][-1]:,.0f}/s", file=sys.stderr, flush=True)
    report.add(f"rate with {PAGES} lists of events open", "events/s", rates[PAGES])
    report.add("… with none", "events/s", rates[0])
    report.add("… ratio", "×", [median(rates[PAGES]) / median(rates[0])], at_least=0.8)
    report.add("updates that each list received", "updates", received)
    report.add(
        "their cost while the log is quiet",
        "% of a core",
        [100 * (quiet[PAGES] - quiet[0])],
        at_most=20,
    )
