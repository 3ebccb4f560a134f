"""A load test of the desk: users open it, then fill in, check, hand over and sign a form, against real processes."""

import asyncio
import hashlib
import html
import json
import os
import re
import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import closing
from dataclasses import dataclass, field
from datetime import datetime
from http import HTTPStatus
from pathlib import Path
from statistics import quantiles
from typing import Any, Final, NamedTuple
from uuid import uuid4

import httpx
import psutil

from services.portal.core.desk.request_context import ROOT
from services.tools.demo.player import KEY_REGISTERED
from services.tools.installation.runtime.processes import APART
from tests.bench.load import OCTOBER, ORIGIN
from tests.bench.measures import Bench, bench, cpu_seconds
from tests.support.clock import unix_time
from tests.tools.demo.many_units import year_of
from thidua.client.door_client import JOSE, DoorClient, Publisher
from thidua.client.evidence import RequestStatement, say
from thidua.clock import to_ms
from thidua.contracts import service_of
from thidua.signing import Algorithm, SigningKey, possession_proof
from thidua.signing.chain_head import ChainHead
lazy from tests.bench.figures import Report

EACH: Final = 2
"""The number of users per unit, each with a key."""
FORM: Final = "target-result-reported"
"""An event that a unit may submit any number of times."""
MOST_MS: Final = 500
MOST_SECONDS: Final = 60.0


class Crowd(NamedTuple):
    """A load profile: two users per unit, each completing a form once per ``every`` seconds, for ``seconds`` in all."""

    units: int
    seconds: float
    every: float


def desk_used(report: Report, folder: Path, crowd: Crowd) -> None:
    """Run the desk's load test on a new log and add the results to *report*."""
    with bench(folder, 1, year_of(crowd.units)) as on, on.running(*APART) as system:
        people = [Person(on, publisher) for publisher in _keys(on)]
        processes = {name: psutil.Process(system.running[name].pid) for name in APART}
        before = {name: cpu_seconds(one) for name, one in processes.items()}
        timings = asyncio.run(_run_users(people, crowd, system.url("web"), system.url("door")))
        spent = {name: cpu_seconds(one) - before[name] for name, one in processes.items()}
    for reason, count in timings.wrong.items():
        print(f"· {count} × {reason}", file=sys.stderr, flush=True)
    pages, recorded = (quantiles(one, n=100) for one in (timings.pages, timings.recorded))
    report.add(f"desk, {len(people)} people: first byte of a page, p50", "ms", [pages[49]])
    report.add("… first byte of a page, p95", "ms", [pages[94]], at_most=MOST_MS)
    report.add("… signed event sent to recorded, p50", "ms", [recorded[49]], at_most=MOST_MS)
    report.add("… signed event sent to recorded, p95", "ms", [recorded[94]])
    report.add("… events recorded", "", [len(timings.recorded)])
    report.add("… answers that were errors", "", [timings.wrong.total()], at_most=0)
    for name in ("web", "door"):
        report.add(f"… CPU of {name}", "% of a core", [100 * spent[name] / crowd.seconds])
    # A load average below the number of processors means that no process waited for the CPU.
    report.add("… load average of the machine", "", [os.getloadavg()[1]])


def _keys(on: Bench) -> Iterator[Publisher]:
    """Yield a publisher for every user's key, registering all but each unit's first."""
    authority = on.cluster.founding.authority
    arrival = datetime.fromisoformat(f"2020{OCTOBER}")
    with closing(DoorClient(on.system.url("door"))) as door:
        for code, first in [*on.cluster.publishers.items()]:
            if code == authority:
                continue
            yield first
            for number in range(2, EACH + 1):
                key, kid = SigningKey.generate(Algorithm.ES256), f"{code}/{number}"
                public = key.verifying_key
                data = {"kid": kid, "owner": first.source, "alg": public.alg.value}
                data |= {"spki": public.spki, "proof": possession_proof(key, ORIGIN, kid)}
                registration = on.cluster.sign_next_event(
                    authority, KEY_REGISTERED, authority, data, to_ms(arrival)
                )
                reply = door.send(registration.jws.decode(), arrival=arrival)
                if reply.outcome != "recorded":
                    raise AssertionError(reply.document)
                yield Publisher(ORIGIN, first.source, kid, key)


@dataclass
class DeskTimings:
    """Milliseconds to each page's first byte and to each event's recording, and counts of unexpected responses."""

    pages: list[float] = field(default_factory=list)
    recorded: list[float] = field(default_factory=list)
    wrong: Counter[str] = field(default_factory=Counter)


class UnexpectedError(Exception):
    """The server returned an unexpected response."""


@dataclass
class Person:
    """A simulated user of a unit's desk, who makes the same requests as the desk's scripts."""

    on: Bench
    publisher: Publisher
    turns: int = 0

    async def does_all(
        self, web: httpx.AsyncClient, door: httpx.AsyncClient, timings: DeskTimings
    ) -> None:
        """Open the task list, then fill in, check, hand over and sign a form."""
        home = f"{ROOT}/{self.publisher.source.rpartition('/')[2]}"
        forms = re.findall(rf'"({home}/{FORM}\.\w+)"', await _page(web, timings, home))
        form = forms[self.turns % len(forms)]
        self.turns += 1
        form_page = await _page(web, timings, form)
        typed = dict(re.findall(r'name="(value|as_of)"[^>]* value="([^"]*)"', form_page))
        review = await _page(web, timings, form, typed)
        event = json.loads(html.unescape(re.findall(r'data-event="([^"]*)"', review)[0]))
        name = str(uuid4())
        await self._hand_over(door, name, form.rpartition("/")[2], typed)
        await self._sign(door, timings, name, event)

    async def _hand_over(
        self, door: httpx.AsyncClient, name: str, task: str, typed: dict[str, str]
    ) -> None:
        draft = {"task": task, "title": task, "fields": [*typed.items()], "after": 0}
        body, path = json.dumps(draft).encode(), f"/v1/drafts/{name}"
        statement = RequestStatement(
            aud=ORIGIN,
            request=f"PUT {path}",
            hash=hashlib.sha256(body).hexdigest(),
            exp=unix_time(600),
        )
        signed = say(statement, self.publisher.key, self.publisher.kid)
        headers = {"authorization": signed, "content-type": "application/json"}
        _expect(await door.put(path, content=body, headers=headers))

    async def _sign(
        self, door: httpx.AsyncClient, timings: DeskTimings, name: str, event: dict[str, Any]
    ) -> None:
        service = service_of(event["type"]) or ""
        answer = await door.get(f"/v1/keys/{self.publisher.kid}/head", params={"service": service})
        head = _expect(answer).json()["heads"][service]
        self.publisher.heads[service] = (
            ChainHead(head["seq"], head["hash"]) if head["seq"] else ChainHead()
        )
        at = datetime.fromisoformat(event["time"])
        jws = self.publisher.sign(
            event["type"], event["subject"], event["data"], time=at, event_id=name
        )
        began = time.perf_counter()
        headers = {"content-type": JOSE, "prefer": "wait=10"}
        document = _expect(await door.post("/v1/events", content=jws, headers=headers)).json()
        if document.get("outcome") != "recorded":
            raise UnexpectedError(str(document.get("code", document)))
        timings.recorded.append(1000 * (time.perf_counter() - began))


async def _page(
    web: httpx.AsyncClient, timings: DeskTimings, path: str, typed: dict[str, str] | None = None
) -> str:
    """Fetch a page, record the time to its first byte, and return its text."""
    began = time.perf_counter()
    async with web.stream("POST" if typed else "GET", path, data=typed) as answer:
        timings.pages.append(1000 * (time.perf_counter() - began))
        await answer.aread()
        return _expect(answer).text


def _expect(answer: httpx.Response) -> httpx.Response:
    if answer.status_code != HTTPStatus.OK:
        kind = answer.request.url.path.split("/")[1:3]
        raise UnexpectedError(f"{answer.status_code} {'/'.join(kind)}: {answer.text[:200]}")
    return answer


async def _run_users(people: list[Person], crowd: Crowd, web: str, door: str) -> DeskTimings:
    """Run all users concurrently, with their starts staggered evenly over each interval."""
    timings, began = DeskTimings(), time.monotonic()

    async def works(number: int, person: Person) -> None:
        due = began + crowd.every * number / len(people)
        while due < began + crowd.seconds:
            await asyncio.sleep(due - time.monotonic())
            try:
                await person.does_all(pages, events, timings)
            except (UnexpectedError, httpx.HTTPError) as error:
                timings.wrong[f"{type(error).__name__} {error}"] += 1
            due += crowd.every

    limits = httpx.Limits(max_connections=None)
    async with (
        httpx.AsyncClient(base_url=web, timeout=MOST_SECONDS, limits=limits) as pages,
        httpx.AsyncClient(base_url=door, timeout=MOST_SECONDS, limits=limits) as events,
    ):
        await asyncio.gather(*(works(number, one) for number, one in enumerate(people)))
    return timings
