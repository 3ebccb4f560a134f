"""A full hall, beside the last release: a roll call opens, every unit's phone votes within seconds, and it closes."""

import asyncio
import json
import shutil
import ssl
import time
from contextlib import AsyncExitStack, contextmanager, nullcontext
from datetime import timedelta
from functools import partial
from itertools import takewhile
from pathlib import Path
from statistics import median
from types import SimpleNamespace
from typing import Final, NamedTuple

import httpx

from tests.bench.baseline import LAST_RELEASE, MOST_GROWTH, Baseline, start_interpreter
from tests.bench.hall_phones import TIMERS, Phone, Timers
from tests.bench.serving import (
    prepare_data_folder,
    serving,
    site_url,
    tree_cpu_seconds,
    wait_for_self_check,
)
from tests.deploy.proxies import PROCESSES, nginx
from tests.support.waiting import until
from tests.tools.demo.many_units import year_of
from thidua.client.door_client import Publisher
from thidua.contracts import ballots as b
from thidua.signing import Algorithm, SigningKey
lazy from services.tools.demo.format import Line
lazy from tests.bench.figures import Report

VOTING_SECONDS: Final = 10
SERVE_OPTIONS: Final = ("--access", "members")
_TIMEOUT_SECONDS: Final = 180
_BROWSER_CONNECTIONS: Final = 6


class Cost(NamedTuple):
    cpu: float
    button: float
    result: float
    pages: int
    refused: int


class Hall(NamedTuple):
    """A data folder whose log ends just before the ``opening`` of a roll call, and the units' keys."""

    data: Path
    origin: str
    keys: list[tuple[str, SigningKey]]
    opening: Line
    vote: Line


def prepare_hall(baseline: Baseline, folder: Path, units: int) -> Hall:
    """Play a year up to its first roll call, with the last release's code."""
    year = year_of(units)
    vote = next(line for line in year.lines if line.type == b.VoteCast.TYPE)
    *before, opening = takewhile(lambda line: line is not vote, year.lines)
    assert opening.type == b.BallotOpened.TYPE
    scenario = folder / "year.jsonl"
    # Both versions then decide by the newest rules that the release has.
    setup = json.dumps({"setup": year.setup.model_dump(exclude={"judge_version"})})
    lines = (line.model_dump_json(exclude_none=True) for line in before)
    scenario.write_text("\n".join((setup, *lines)), encoding="utf-8")
    prepared = prepare_data_folder(baseline, folder / "year", scenario)
    keys = [
        (unit, SigningKey.from_pem(path.read_bytes(), Algorithm(algorithm)))
        for unit, algorithm in year.setup.publishers.items()
        for path in prepared.glob(f"secrets/founding/keys/{unit}.pem")
    ]
    assert len(keys) == units
    return Hall(prepared, year.setup.origin, keys, opening, vote)


def measure_hall(report: Report, folder: Path, units: int, runs: int) -> None:
    """Hold the same roll call on both versions in turn, each time on a copy of the same log, and then through nginx."""
    baseline = Baseline(folder / "baseline", LAST_RELEASE)
    hall = prepare_hall(baseline, folder, units)

    def hold(name, spawn, *, is_public=False):
        data = shutil.copytree(hall.data, folder / name)
        with serving(spawn, data, *SERVE_OPTIONS) as root, _entrance(data, is_public) as url:
            wait_for_self_check(data)
            timers = TIMERS if spawn is start_interpreter else Timers.of_source(baseline.folder)
            return hold_roll_call(hall, root, url, loads_pages=is_public, timers=timers)

    versions = {LAST_RELEASE: baseline.spawn, "now": start_interpreter}
    costs: dict[str, list[Cost]] = {version: [] for version in versions}
    for run in range(runs):
        for version in reversed(versions) if run % 2 else versions:
            costs[version].append(hold(f"{version}-{run}", versions[version]))
    _report_costs(report, units, *costs.values())
    public = hold("public", start_interpreter, is_public=True)
    report.add(
        "through nginx with TLS, answers 429 and 503", "requests", [public.refused], at_most=0
    )
    report.add("… result on every phone", "s", [public.result])


def _report_costs(report, units, then, now):
    for name, unit, field, most in (
        (f"hall of {units}, CPU of all processes", "s", "cpu", MOST_GROWTH),
        ("result on every phone", "s", "result", 1.25),
        ("button to vote on every phone", "s", "button", 1.25),
        ("screens rendered", "pages", "pages", None),
    ):
        figures = [getattr(cost, field) for cost in now]
        report.add(name, unit, figures)
        report.add(f"… of {LAST_RELEASE}", unit, [getattr(cost, field) for cost in then])
        ratio = median(figures) / median(getattr(cost, field) for cost in then)
        report.add("… ratio", "×", [ratio], at_most=most)


@contextmanager
def _entrance(data, is_public):
    """Yield the address of ``serve``, or of the Compose stack's public proxy in front of it."""
    url = site_url(data)
    if not is_public:
        yield url
        return
    upstream = SimpleNamespace(server_port=httpx.URL(url).port)
    folder = data.with_name("nginx")
    folder.mkdir()
    with nginx(
        SimpleNamespace(servers=dict.fromkeys(PROCESSES, upstream)), folder, "tls"
    ) as public:
        yield public


async def wait_for_moment(moment):
    """Return at a moment of the simulated hall's timetable."""
    while time.monotonic() < moment:
        await asyncio.sleep(moment - time.monotonic())


def hold_roll_call(hall, root, url, *, loads_pages=False, around_close=nullcontext, timers=TIMERS):
    """
    Open the roll call, let every unit vote, and close it, until every phone has its screen of the result.

    *around_close* returns an asynchronous context manager, which encloses the close and the result.
    """
    voting = _hold_roll_call(
        hall, root, url, loads_pages, around_close, partial(Phone, timers=timers)
    )
    return asyncio.run(asyncio.wait_for(voting, _TIMEOUT_SECONDS))


async def _hold_roll_call(hall, root, url, loads_pages, around_close, new_phone):
    opening = hall.opening
    vote = hall.vote
    signers = [
        Publisher(hall.origin, f"/units/{unit}", f"{unit}/1", key) for unit, key in hall.keys
    ]
    trusting = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    trusting.check_hostname = False
    trusting.verify_mode = ssl.CERT_NONE
    limits = httpx.Limits(max_connections=_BROWSER_CONNECTIONS)
    async with AsyncExitStack() as clients, asyncio.TaskGroup() as tasks:
        phones = []
        for signer in signers:
            client = httpx.AsyncClient(
                base_url=url,
                timeout=_TIMEOUT_SECONDS,
                limits=limits,
                verify=trusting,
                trust_env=False,
            )
            phones.append(
                new_phone(await clients.enter_async_context(client), signer, vote.subject)
            )
            await phones[-1].refresh()
        [chair] = [phone for phone in phones if phone.unit == opening.publisher]
        shares = {phone: number / len(phones) for number, phone in enumerate(phones)}
        cpu = tree_cpu_seconds(root)
        following = [tasks.create_task(phone.follow(share)) for phone, share in shares.items()]

        # A step is never the first thing in a hall, so every phone is already waiting.
        await wait_for_moment(time.monotonic() + 3)
        opened = time.monotonic()
        await chair.send(opening.type, opening.data, opening.time)
        button = max(await asyncio.gather(*(phone.has_button for phone in phones))) - opened

        # Every button from the stage must be the one that its phone's own screen then has.
        await until(
            lambda: all(phone.is_current() for phone in phones), "every phone has its own screen"
        )
        assert all(phone.offered_link in {None, phone.vote_link} for phone in phones)
        voting_began = time.monotonic()

        async def cast(phone):
            await wait_for_moment(voting_began + VOTING_SECONDS * shares[phone])
            if loads_pages:
                await phone.open_voting_page()
            await phone.send(vote.type, vote.data, vote.time)

        await asyncio.gather(*map(cast, phones))
        assert not any(phone.has_result.done() for phone in phones)
        async with around_close():
            # A sandbox takes its time from the events, so nobody waits for the time to check the votes.
            closed = time.monotonic()
            await chair.send(
                b.RollCallClosed.TYPE,
                {"ballot": vote.data["ballot"]},
                vote.time + timedelta(minutes=1),
            )
            result = max(await asyncio.gather(*(phone.has_result for phone in phones))) - closed
        await until(
            lambda: all(phone.is_current() for phone in phones), "every phone has its own screen"
        )
        for task in following:
            task.cancel()
        pages = sum(phone.pages - 1 for phone in phones)
        refused = sum(len(phone.refused) for phone in phones)
        return Cost(tree_cpu_seconds(root) - cpu, button, result, pages, refused)
