"""Benchmarks of the door: event checks against raw signature verification, HTTP ingestion, outbox flushing and memory."""

import asyncio
import gc
import json
import multiprocessing
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import datetime
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection
from itertools import groupby, islice
from operator import attrgetter
from pathlib import Path
from statistics import median
from typing import Final
from urllib.parse import urlsplit

import psutil
import redis
from cryptography.hazmat.primitives.asymmetric.ec import ECDSA
from cryptography.hazmat.primitives.asymmetric.utils import encode_dss_signature
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import load_der_public_key

from services.door.door import Door
from tests.bench.load import OCTOBER, ORIGIN, Signed
from tests.bench.measures import Bench, bench, cpu_seconds
from thidua.client.door_client import DoorClient
from thidua.client.outbox import Outbox
from thidua.client.publisher_client import PublisherClient
from thidua.signing import Algorithm, parse_jws
from thidua.signing.base64url import decode_base64url
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.embedded_redis import LOOPBACK
from thidua_server.service.stream_reader import new_client
lazy from services.tools.installation.runtime.processes import System
lazy from tests.bench.figures import Report

NAMES: Final = {Algorithm.ES256: "ES256", Algorithm.EDDSA: "Ed25519"}
BATCH: Final = 100
"""The number of events per request, the door's default maximum."""
TURN: Final = BATCH
"""The number of events checked before switching to raw verification, so that machine noise affects both."""
PATIENCE: Final = 600.0
MOST_YEARS: Final = 400_000
"""The load size that determines the maximum number of years; years must stay within the century."""
POLL_SECONDS: Final = 0.2
_ECDSA: Final = ECDSA(SHA256())
ACCEPTED, BUSY = 202, 503


def door_measured(report: Report, folder: Path, runs: int, events: int, queued: int) -> None:
    """Measure the door's speed on a new log."""
    with bench(folder, 2 * runs * events) as on:
        on.system.environment |= {"THIDUA_RATE_EVENTS": "0", "THIDUA_RATE_BYTES": "0"}
        on.system.environment["THIDUA_MAX_WAITING"] = "0"
        loads = [list(on.cluster.reports(events, only="units")) for _ in range(2 * runs)]
        for alg, name in NAMES.items():
            checked = [beside_bare(on, alg, loads[0][: events // 2]) for _ in range(runs)]
            shares, rates = zip(*checked, strict=True)
            report.add(f"door: check of an {name} event, one core", "events/s", rates)
            report.add("… of what bare verification reaches", "share", shares, at_least=0.8)
        for number, doors in enumerate((("door",), ("door", "door@2"))):
            mine = loads[number * runs : (number + 1) * runs]
            rates, cpu = zip(*(over_http(on, doors, load) for load in mine), strict=True)
            report.add(f"door over HTTP, processes: {len(doors)}", "events/s", rates)
            report.add("… CPU of the door", "µs/event", cpu)
        report.add(f"outbox flush of {queued:,} events", "events/s", [flushed(on, queued)])


def door_memory(report: Report, folder: Path, events: int) -> None:
    """Measure the door's memory while *events* events are posted and judged by the units service."""
    with bench(folder, min(events, MOST_YEARS)) as on:
        on.system.environment |= {"THIDUA_RATE_EVENTS": "0", "THIDUA_RATE_BYTES": "0"}
        half, whole, seconds = held(on, events)
    report.add(f"RSS of the door after {events // 2:,} events", "MB", [half / 1e6], at_most=250)
    report.add(f"RSS of the door after {events:,} events", "MB", [whole / 1e6], at_most=250)
    each = (whole - half) / (events - events // 2)
    report.add("… growth over the second half", "bytes/event", [each], at_most=200)
    report.add("… signed, posted and judged meanwhile", "events/s", [events / seconds])


def beside_bare(on: Bench, alg: Algorithm, load: Sequence[Signed]) -> tuple[float, float]:
    """
    Return the door's checking rate as a fraction of raw *alg* verification, and in events per second.

    Both are medians of CPU time over short alternating turns. The baseline uses only ``cryptography``, with
    keys already loaded and signatures decoded; it still computes the hashes.
    """
    keys = {one.kid: one.key.verifying_key for one in on.cluster.publishers.values()}
    tokens = [one.jws for one in load if keys[parse_jws(one.jws).kid].alg is alg]
    turns = [tokens[first : first + TURN] for first in range(0, len(tokens), TURN)]
    loaded = {kid: load_der_public_key(decode_base64url(key.spki)) for kid, key in keys.items()}

    def prepared(token: bytes) -> Callable[[], None]:
        jws = parse_jws(token)
        key = loaded[jws.kid]
        if alg is Algorithm.EDDSA:
            return partial(key.verify, jws.signature, jws.signing_input)
        r, s = (int.from_bytes(jws.signature[part], "big") for part in (slice(32), slice(32, 64)))
        der = encode_dss_signature(r, s)
        return partial(key.verify, der, jws.signing_input, _ECDSA)

    bare = [[prepared(token) for token in turn] for turn in turns]

    async def compared() -> list[tuple[float, float]]:
        door = Door(RedisLog(new_client(on.valkey.url), on.names), origin=ORIGIN, sandbox=True)
        await door.log_reader.catch_up()
        samples = []
        for turn, calls in zip(turns, bare, strict=True):
            began = time.process_time()
            await door.authenticate_tokens(turn)
            between = time.process_time()
            for call in calls:
                call()
            ours = between - began
            samples.append(((time.process_time() - between) / ours, len(turn) / ours))
        await door.log.client.aclose()
        return samples

    gc.collect()
    gc.freeze()
    try:
        shares, rates = zip(*asyncio.run(compared()), strict=True)
    finally:
        gc.unfreeze()
    return median(shares), median(rates)


def over_http(on: Bench, doors: Sequence[str], load: Sequence[Signed]) -> tuple[float, float]:
    """Return the events per second that *doors* accept over HTTP and the CPU microseconds per event, once all are judged."""
    posts = [list(requests(mine)) for mine in by_publisher(load)]
    with on.running(*doors) as system:
        processes = [psutil.Process(system.running[name].pid) for name in doors]
        urls = [system.url(doors[number % len(doors)]) for number in range(len(posts))]
        with ThreadPoolExecutor(len(posts)) as senders:
            before, began = sum(map(cpu_seconds, processes)), time.perf_counter()
            list(senders.map(post, urls, posts))
            took = time.perf_counter() - began
        cpu = sum(map(cpu_seconds, processes)) - before
    with on.running("units"):
        wait_until_judged(on)
    return len(load) / took, cpu / len(load) * 1e6


def flushed(on: Bench, count: int) -> float:
    """Return the events per second flushed from a unit's outbox, in requests of fifty that each wait for their verdicts."""
    code = _units(on)[0]
    publisher = on.cluster.publishers[code]
    begins = datetime.fromisoformat(f"2020{OCTOBER}")
    kind, data = "thidua.units.report-submitted.v1", {"unit": code, "kind": "yearly"}
    with on.running("door", "units") as system, closing(DoorClient(system.url("door"))) as door:
        outbox = Outbox(on.folder / "outbox")
        client = PublisherClient(outbox, publisher, door, now=lambda: begins)
        for _ in range(count):
            client.queue(kind, "BVHTTDL/BGPB/2020", data, check=False)
        began = time.perf_counter()
        done = client.flush(patience=PATIENCE)
        took = time.perf_counter() - began
    if len(done.recorded) != count:
        raise AssertionError(done.held)
    return count / took


def held(on: Bench, events: int) -> tuple[int, int, float]:
    """Return the door's resident bytes after half and after all of *events*, and the seconds taken to judge them."""
    fork = multiprocessing.get_context("fork")
    codes = _units(on)
    with on.running("door", "units") as system:
        door = psutil.Process(system.running["door"].pid)
        url, each = system.url("door"), -(-events // len(codes))
        senders = [
            fork.Process(
                target=_publish, args=(on, url, codes[number::2], each * len(codes[number::2]))
            )
            for number in range(2)
        ]
        with redis.Redis.from_url(on.valkey.url) as client:
            base, began = int(client.xlen(on.names.log)), time.perf_counter()
            for sender in senders:
                sender.start()
            resident = []
            for position in (base + events // 2, base + events):
                while client.xlen(on.names.log) < position:
                    if any(sender.exitcode for sender in senders):
                        raise AssertionError(senders)
                    time.sleep(POLL_SECONDS)
                resident.append(door.memory_info().rss)
            took = time.perf_counter() - began
        for sender in senders:
            sender.join()
    return resident[0], resident[1], took


def by_publisher(load: Iterable[Signed]) -> list[list[Signed]]:
    """Group events by signing key, keeping their order."""
    by_key: dict[str, list[Signed]] = {}
    for event in load:
        by_key.setdefault(parse_jws(event.jws).kid, []).append(event)
    return list(by_key.values())


def requests(load: Iterable[Signed], most: int = BATCH) -> Iterator[tuple[str, bytes, int]]:
    """Yield the arrival time, body and event count of each request; a request has up to *most* events of one year."""
    for subject, events in groupby(load, attrgetter("subject")):
        arrival = f"{subject[-4:]}{OCTOBER}"
        while batch := [one.jws.decode() for one in islice(events, most)]:
            yield arrival, json.dumps(batch).encode(), len(batch)


def post(url: str, posts: Iterable[tuple[str, bytes, int]]) -> None:
    """Send requests in sequence, retrying while the door is busy; fail unless every event is accepted."""
    to = urlsplit(url)
    for arrival, body, count in posts:
        headers = {"content-type": "application/json", "thidua-arrival": arrival}
        status = BUSY
        while status == BUSY:
            # Use a new connection, because the door closes one that stays idle while the next batch is
            # signed.
            with closing(HTTPConnection(str(to.hostname), to.port, timeout=PATIENCE)) as door:
                door.request("POST", "/v1/events", body, headers)
                answer = door.getresponse()
                status, content = answer.status, answer.read()
            if status == BUSY:
                time.sleep(POLL_SECONDS)
        if status != ACCEPTED or content.count(b'"http_status":202') != count:
            raise AssertionError(content[:500])


def publish(system: System, posts: Iterable[tuple[str, bytes, int]]) -> int:
    """Send each request after the receipts of the previous one, and return the last event's log position."""
    with closing(HTTPConnection(LOOPBACK, system.ports["door"], timeout=PATIENCE)) as door:
        for arrival, body, count in posts:
            headers = {
                "content-type": "application/json",
                "prefer": "wait=30",
                "thidua-arrival": arrival,
            }
            door.request("POST", "/v1/events", body, headers)
            response = json.loads(door.getresponse().read())
            receipts = response.get("results", ())
            if [receipt["http_status"] for receipt in receipts] != [HTTPStatus.OK] * count:
                raise AssertionError(f"not every event was recorded: {response}"[:1000])
    return max(receipt["position"] for receipt in receipts)


def _publish(on: Bench, url: str, codes: Sequence[str], count: int) -> None:
    post(url, requests(on.cluster.reports(count, only="units", units=codes)))


def _units(on: Bench) -> list[str]:
    """Return the codes of the publishing units."""
    publishers = on.cluster.publishers.items()
    return [code for code, one in publishers if one.source.startswith("/units/")]


def wait_until_judged(on: Bench) -> None:
    """Wait until the units service's inbox is empty."""
    deadline = time.monotonic() + PATIENCE
    with redis.Redis.from_url(on.valkey.url) as client:
        while time.monotonic() < deadline:
            last = int(client.hget(on.names.offsets, "last:units") or 0)
            done = client.hget(on.names.offsets, "inbox:units") or b"0-0"
            if int(done.partition(b"-")[0]) >= last:
                return
            time.sleep(POLL_SECONDS)
    raise TimeoutError(on.folder)
