"""The desk under load: people who each open it, fill in a form, have it checked, hand it over and sign it, by the product's own processes."""

from __future__ import annotations

import asyncio
import hashlib
import html
import json
import os
import re
import sys
import time
from collections import Counter
from contextlib import closing
from dataclasses import dataclass, field
from datetime import datetime
from http import HTTPStatus
from statistics import quantiles
from typing import TYPE_CHECKING, Any, Final, NamedTuple
from uuid import uuid4

import httpx
import psutil

from services.portal.desk.request_context import ROOT
from services.tools.scenarios.player import KEY_REGISTERED
from services.tools.scenarios.processes import APART
from tests.bench.load import OCTOBER, ORIGIN
from tests.bench.measures import bench, cpu_seconds
from tests.tools.scenarios.many_units import year_of
from thidua.client.door_client import JOSE, DoorClient, Publisher
from thidua.client.evidence import RequestStatement, say
from thidua.clock import to_ms
from thidua.contracts import service_of
from thidua.deciding.log_index import ChainHead
from thidua.signing import Algorithm, SigningKey, possession_proof

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from tests.bench.figures import Report
    from tests.bench.measures import Bench

EACH: Final = 2
"""People of a unit, with a key each."""
FORM: Final = "target-result-reported"
"""What a unit may say as often as it likes."""
MOST_MS: Final = 500
MOST_SECONDS: Final = 60.0


class Crowd(NamedTuple):
    """Two people of each unit; each does all of it once ``every`` so many seconds, for ``seconds``."""

    units: int
    seconds: float
    every: float


def desk_used(report: Report, folder: Path, crowd: Crowd) -> None:
    """Take the figures of a crowd at the desk, on a log of its own."""
    with bench(folder, 1, year_of(crowd.units)) as on, on.running(*APART) as system:
        people = [Person(on, publisher) for publisher in _keys(on)]
        processes = {name: psutil.Process(system.running[name].pid) for name in APART}
        before = {name: cpu_seconds(one) for name, one in processes.items()}
        told = asyncio.run(_working(people, crowd, system.url("web"), system.url("door")))
        spent = {name: cpu_seconds(one) - before[name] for name, one in processes.items()}
    for reason, count in told.wrong.items():
        print(f"· {count} × {reason}", file=sys.stderr, flush=True)
    pages, recorded = (quantiles(one, n=100) for one in (told.pages, told.recorded))
    report.add(f"desk, {len(people)} people: first byte of a page, p50", "ms", [pages[49]])
    report.add("… first byte of a page, p95", "ms", [pages[94]], at_most=MOST_MS)
    report.add("… signed event sent to recorded, p50", "ms", [recorded[49]], at_most=MOST_MS)
    report.add("… signed event sent to recorded, p95", "ms", [recorded[94]])
    report.add("… events recorded", "", [len(told.recorded)])
    report.add("… answers that were errors", "", [told.wrong.total()], at_most=0)
    for name in ("web", "door"):
        report.add(f"… CPU of {name}", "% of a core", [100 * spent[name] / crowd.seconds])
    # Below as many as there are processors nobody had to wait for others' work.
    report.add("… load average of the machine", "", [os.getloadavg()[1]])


def _keys(on: Bench) -> Iterator[Publisher]:
    """Every unit's keys; all but the first are registered now."""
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
                told = on.cluster.say(authority, KEY_REGISTERED, authority, data, to_ms(arrival))
                reply = door.send(told.jws.decode(), arrival=arrival)
                if reply.outcome != "recorded":
                    raise AssertionError(reply.document)
                yield Publisher(ORIGIN, first.source, kid, key)


@dataclass
class Told:
    """Milliseconds to the first byte of each page and until each signed event was recorded; what was answered wrongly."""

    pages: list[float] = field(default_factory=list)
    recorded: list[float] = field(default_factory=list)
    wrong: Counter[str] = field(default_factory=Counter)


class UnexpectedError(Exception):
    """An answer that nobody should get."""


@dataclass
class Person:
    """Somebody at the desk of a unit, as the desk's own scripts would act for them."""

    on: Bench
    publisher: Publisher
    turns: int = 0

    async def does_all(self, web: httpx.AsyncClient, door: httpx.AsyncClient, told: Told) -> None:
        """Look at what is to be done, fill in a form, have it checked, hand it over, sign it."""
        home = f"{ROOT}/{self.publisher.source.rpartition('/')[2]}"
        forms = re.findall(rf'"({home}/{FORM}\.\w+)"', await _page(web, told, home))
        form = forms[self.turns % len(forms)]
        self.turns += 1
        asked = await _page(web, told, form)
        typed = dict(re.findall(r'name="(value|as_of)"[^>]* value="([^"]*)"', asked))
        review = await _page(web, told, form, typed)
        event = json.loads(html.unescape(re.findall(r'data-event="([^"]*)"', review)[0]))
        name = str(uuid4())
        await self._hands_over(door, name, form.rpartition("/")[2], typed)
        await self._signs(door, told, name, event)

    async def _hands_over(
        self, door: httpx.AsyncClient, name: str, task: str, typed: dict[str, str]
    ) -> None:
        draft = {"task": task, "title": task, "fields": [*typed.items()], "after": 0}
        body, path = json.dumps(draft).encode(), f"/v1/drafts/{name}"
        statement = RequestStatement(
            aud=ORIGIN,
            request=f"PUT {path}",
            hash=hashlib.sha256(body).hexdigest(),
            exp=int(time.time()) + 600,
        )
        signed = say(statement, self.publisher.key, self.publisher.kid)
        headers = {"authorization": signed, "content-type": "application/json"}
        _expect(await door.put(path, content=body, headers=headers))

    async def _signs(
        self, door: httpx.AsyncClient, told: Told, name: str, event: dict[str, Any]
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
        told.recorded.append(1000 * (time.perf_counter() - began))


async def _page(
    web: httpx.AsyncClient, told: Told, path: str, typed: dict[str, str] | None = None
) -> str:
    """A page's text; the time until its first byte is noted."""
    began = time.perf_counter()
    async with web.stream("POST" if typed else "GET", path, data=typed) as answer:
        told.pages.append(1000 * (time.perf_counter() - began))
        await answer.aread()
        return _expect(answer).text


def _expect(answer: httpx.Response) -> httpx.Response:
    if answer.status_code != HTTPStatus.OK:
        kind = answer.request.url.path.split("/")[1:3]
        raise UnexpectedError(f"{answer.status_code} {'/'.join(kind)}: {answer.text[:200]}")
    return answer


async def _working(people: list[Person], crowd: Crowd, web: str, door: str) -> Told:
    """All at work, one after the other within each turn."""
    told, began = Told(), time.monotonic()

    async def works(number: int, person: Person) -> None:
        due = began + crowd.every * number / len(people)
        while due < began + crowd.seconds:
            await asyncio.sleep(due - time.monotonic())
            try:
                await person.does_all(pages, events, told)
            except (UnexpectedError, httpx.HTTPError) as error:
                told.wrong[f"{type(error).__name__} {error}"] += 1
            due += crowd.every

    limits = httpx.Limits(max_connections=None)
    async with (
        httpx.AsyncClient(base_url=web, timeout=MOST_SECONDS, limits=limits) as pages,
        httpx.AsyncClient(base_url=door, timeout=MOST_SECONDS, limits=limits) as events,
    ):
        await asyncio.gather(*(works(number, one) for number, one in enumerate(people)))
    return told
