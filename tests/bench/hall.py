"""A full hall, beside the last release: every unit's phone polls the conference's screen, and all vote within seconds."""

from __future__ import annotations

import asyncio
import json
import shutil
import time
from datetime import timedelta
from http import HTTPStatus
from itertools import takewhile
from statistics import median
from typing import TYPE_CHECKING, Any, Final, NamedTuple

import httpx

from services.portal.core.desk.request_context import ROOT
from tests.bench.baseline import LAST_RELEASE, MOST_GROWTH, Baseline, start_interpreter
from tests.bench.serving import prepare_data_folder, serving, site_url, tree_cpu_seconds
from tests.tools.scenarios.many_units import year_of
from thidua.client._access import ACCESS_HEADER
from thidua.client.door_client import JOSE, Publisher
from thidua.contracts import ballots as b
from thidua.deciding.log_index import ChainHead
from thidua.signing import Algorithm, SigningKey
from thidua.testing.waiting import wait_until

if TYPE_CHECKING:
    from datetime import datetime
    from pathlib import Path

    import psutil

    from services.tools.scenarios.format import Line
    from tests.bench.figures import Report

POLL_SECONDS: Final = 3
VOTING_SECONDS: Final = 10
MOST_SECONDS: Final = 5
_TIMEOUT_SECONDS: Final = 120
_RESULT: Final = '<p class="what">Kết quả</p>'


class Cost(NamedTuple):
    cpu: float
    delay: float
    pages: int


class Phone:
    """A signed-in unit, which requests the screen as ``live.js`` does and sends its signed events to the door."""

    def __init__(self, site: httpx.AsyncClient, publisher: Publisher, cycle: str) -> None:
        self._site = site
        self._publisher = publisher
        self._cycle = cycle
        self._session = {ACCESS_HEADER: publisher.session()}
        self._tag = ""
        self.pages = 0

    async def refresh(self) -> bool:
        """Request the screen, and return whether it has the result."""
        unit = self._publisher.source.rpartition("/")[2]
        headers = self._session | {"if-none-match": self._tag}
        response = await self._site.get(f"{ROOT}/{unit}/hoi-nghi/{self._cycle}", headers=headers)
        # The page, too, asks an overloaded server again at its next poll.
        if response.status_code in {HTTPStatus.NOT_MODIFIED, HTTPStatus.SERVICE_UNAVAILABLE}:
            return False
        self._tag = response.raise_for_status().headers["etag"]
        self.pages += 1
        return _RESULT in response.text

    async def await_result(self, delay: float) -> float:
        """Poll from *delay* seconds on, and return the time at which the result is shown."""
        while True:
            await asyncio.sleep(delay)
            if await self.refresh():
                return time.monotonic()
            delay = POLL_SECONDS

    async def send(self, kind: str, data: dict[str, Any], at: datetime) -> None:
        path = f"/v1/keys/{self._publisher.kid}/head?service=ballots"
        response = await self._site.get(path, headers=self._session)
        head = response.raise_for_status().json()["heads"]["ballots"]
        if head["seq"]:
            self._publisher.heads["ballots"] = ChainHead(head["seq"], head["hash"])
        jws = self._publisher.sign(kind, self._cycle, data, time=at)
        headers = self._session | {"content-type": JOSE, "prefer": "wait=30"}
        response = await self._site.post("/v1/events", content=jws, headers=headers)
        assert response.json().get("outcome") == "recorded", response.text


def measure_hall(report: Report, folder: Path, units: int, runs: int) -> None:
    """Hold the same roll call on both versions in turn, each time on a copy of the same log."""
    year = year_of(units)
    before = [*takewhile(lambda line: line.type != b.VoteCast.TYPE, year.lines)]
    first_vote = year.lines[len(before)]
    opening = next(line for line in reversed(before) if line.type == b.BallotOpened.TYPE)
    baseline = Baseline(folder / "baseline", LAST_RELEASE)
    scenario = folder / "year.jsonl"
    # Both versions then decide by the newest rules that the release has.
    setup = json.dumps({"setup": year.setup.model_dump(exclude={"judge_version"})})
    lines = (line.model_dump_json(exclude_none=True) for line in before)
    scenario.write_text("\n".join((setup, *lines)), encoding="utf-8")
    prepared = prepare_data_folder(baseline, folder / "year", scenario)
    publishers = [
        (unit, SigningKey.from_pem(path.read_bytes(), Algorithm(algorithm)))
        for unit, algorithm in year.setup.publishers.items()
        for path in prepared.glob(f"secrets/founding/keys/{unit}.pem")
    ]
    assert len(publishers) == units
    versions = {LAST_RELEASE: baseline.spawn, "now": start_interpreter}
    costs: dict[str, list[Cost]] = {version: [] for version in versions}
    for run in range(runs):
        for version in reversed(versions) if run % 2 else versions:
            data = shutil.copytree(prepared, folder / f"{version}-{run}")
            with serving(versions[version], data, "--access", "members") as root:
                log = data / "logs" / "reporting.log"
                wait_until(lambda log=log: b"self_checked" in log.read_bytes(), "the first check")
                signers = {
                    unit: Publisher(year.setup.origin, f"/units/{unit}", f"{unit}/1", key)
                    for unit, key in publishers
                }
                voting = _vote(root, site_url(data), signers, opening, first_vote)
                costs[version].append(asyncio.run(asyncio.wait_for(voting, _TIMEOUT_SECONDS)))
    then, now = (costs[version] for version in versions)
    ratio = median(cost.cpu for cost in now) / median(cost.cpu for cost in then)
    report.add(f"hall of {units}, CPU of all processes", "s", [cost.cpu for cost in now])
    report.add(f"… of {LAST_RELEASE}", "s", [cost.cpu for cost in then])
    report.add("… ratio", "×", [ratio], at_most=MOST_GROWTH)
    each_then, each_now = (median(cost.cpu / cost.pages for cost in one) for one in (then, now))
    # A server that cannot keep up is polled less often, which lowers its total.
    report.add("… ratio for each screen rendered", "×", [each_now / each_then])
    report.add("result on every phone", "s", [cost.delay for cost in now], at_most=MOST_SECONDS)
    report.add(f"… of {LAST_RELEASE}", "s", [cost.delay for cost in then])
    report.add("screens rendered", "pages", [cost.pages for cost in now])
    report.add(f"… of {LAST_RELEASE}", "pages", [cost.pages for cost in then])


async def _vote(
    root: psutil.Process, url: str, signers: dict[str, Publisher], opening: Line, vote: Line
) -> Cost:
    """Let every unit send *vote* and the presiding unit close the roll call, until every phone shows the result."""
    limits = httpx.Limits(max_connections=None)
    async with httpx.AsyncClient(
        base_url=url, timeout=_TIMEOUT_SECONDS, limits=limits, trust_env=False
    ) as site:
        phones = {unit: Phone(site, signer, vote.subject) for unit, signer in signers.items()}
        for phone in phones.values():
            assert not await phone.refresh()
        cpu = tree_cpu_seconds(root)
        shares = {phone: number / len(phones) for number, phone in enumerate(phones.values())}
        polling = asyncio.gather(
            *(phone.await_result(POLL_SECONDS * share) for phone, share in shares.items())
        )
        began = time.monotonic()
        waiting = [*phones.values()]
        async with asyncio.TaskGroup() as votes:
            while waiting:
                phone = waiting.pop(0)
                await asyncio.sleep(began + VOTING_SECONDS * shares[phone] - time.monotonic())
                votes.create_task(phone.send(vote.type, vote.data, vote.time))
        # A sandbox takes its time from the events, so nobody waits for the time to check the votes.
        closing = {"ballot": vote.data["ballot"]}
        closed = time.monotonic()
        await phones[opening.publisher].send(
            b.RollCallClosed.TYPE, closing, vote.time + timedelta(minutes=1)
        )
        delay = max(await polling) - closed
        pages = sum(phone.pages - 1 for phone in phones.values())
        return Cost(tree_cpu_seconds(root) - cpu, delay, pages)
