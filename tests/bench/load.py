"""
The benchmark load: the border cluster's years up to the reporting stage, followed by any number of reports.

Nothing is simplified for speed. Every event has the seed year's data, is signed with its unit's key, and is
admitted, judged and recorded by the production code.
"""

import asyncio
import json
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from itertools import cycle, islice
from pathlib import Path
from typing import Any, Final

from services.ballots.domain import JUDGE as BALLOTS
from services.pledges.domain import JUDGE as PLEDGES
from services.tools.demo.format import Scenario, read_scenario
from services.tools.installation.new_log import plan_new_log, write_genesis_entries
from services.units.domain import JUDGE as UNITS
from thidua.client.door_client import Publisher
from thidua.clock import to_ms
from thidua.contracts import service_of
from thidua.contracts.units import CycleClosed
from thidua.deciding.batch import InboxItem, Signer
from thidua.deciding.genesis import Founding
from thidua.log import Admission, Admitted, Names
from thidua.signing import Algorithm, SigningKey, possession_proof
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.loop import BATCH, DecisionLoop, inbox_item
from thidua_server.service.stream_reader import new_client

ORIGIN: Final = "sandbox/bench"
SEED: Final = Path(__file__).parents[2] / "services" / "tools" / "demo" / "border-2020.jsonl"
JUDGES: Final = (UNITS, BALLOTS, PLEDGES)
UNTIL: Final = "2020-10-26"
"""The day on which the seed year's units start reporting; the load replaces everything from then on."""
ONCE: Final = ("cluster-formed", "unit-registered", "membership-started")
EVENTS_A_YEAR: Final = 5_000
OCTOBER: Final = "-10-26T08:00:00+07:00"


@dataclass(frozen=True, slots=True)
class Signed:
    """A signed event with its service, subject and arrival time."""

    service: str
    subject: str
    jws: bytes
    rx_ms: int

    def admission(self) -> Admission:
        """Return the event in the form in which the door admits it."""
        return Admission(self.service, self.subject, "jws", self.jws, self.rx_ms)


def shifted(text: str, years: int) -> str:
    """Return *text* with the seed year's dates moved by *years*."""
    return re.sub(r"20(19|2[01])(?=\D)", lambda found: str(int(found.group()) + years), text)


@dataclass(slots=True)
class Cluster:
    """A benchmark log with its publishers, which can be prepared up to the start of the load."""

    founding: Founding
    redis_url: str
    scenario: Scenario
    publishers: dict[str, Publisher] = field(default_factory=dict)
    years: int = 0
    moment: int = 0

    async def prepare(self, years: int) -> None:
        """Initialise the log and record *years* years up to the reporting stage."""
        self.years = years
        await write_genesis_entries(self.founding, self.redis_url)
        client = new_client(self.redis_url)
        try:
            await _Prelude(self, RedisLog(client, Names())).play(years)
        finally:
            await client.aclose()

    def reports(
        self, count: int, *, only: str | None = None, units: Sequence[str] | None = None
    ) -> Iterator[Signed]:
        """
        Yield the next *count* events of the load, spread over the years.

        *only* restricts them to one service and *units* to some units. Of every seven events of a unit, four
        are reports, one is a score sheet and two are results for a pledge target.
        """
        per_year = -(-count // self.years)
        for year in range(2020, 2020 + self.years):
            yield from islice(self.reports_of(year, only, units), min(per_year, count))
            count -= min(per_year, count)

    def opening(self, year: int) -> Iterator[Signed]:
        """Yield the events of *year* up to its reporting stage. Each depends on the previous one."""
        shift = year - 2020
        for line in self.scenario.lines:
            if line.arrival_time.isoformat() >= UNTIL:
                return
            name = line.type.split(".")[2]
            if shift and name in ONCE:
                continue
            data = json.loads(shifted(json.dumps(line.data, ensure_ascii=False), shift))
            subject = shifted(f"{line.subject} ", shift).strip()
            rx_ms = to_ms(datetime.fromisoformat(shifted(line.arrival_time.isoformat(), shift)))
            yield self.sign_next_event(line.publisher, line.type, subject, data, rx_ms)
            if name == "unit-registered":
                alg = Algorithm.EDDSA if len(self.publishers) % 2 else Algorithm.ES256
                yield self._key(str(data["unit"]), alg, rx_ms)

    def _key(self, unit: str, alg: Algorithm, rx_ms: int) -> Signed:
        key, kid = SigningKey.generate(alg), f"{unit}/1"
        self.publishers[unit] = Publisher(ORIGIN, f"/units/{unit}", kid, key)
        data = {
            "kid": kid,
            "owner": f"/units/{unit}",
            "alg": alg.value,
            "spki": key.verifying_key.spki,
            "proof": possession_proof(key, ORIGIN, kid),
        }
        authority = self.founding.authority
        return self.sign_next_event(
            authority, "thidua.units.key-registered.v1", authority, data, rx_ms
        )

    def closing(self, year: int) -> Signed:
        """Return the authority's event that closes *year*."""
        self.moment += 1
        rx_ms = to_ms(datetime.fromisoformat(f"{year}{OCTOBER}")) + self.moment
        subject = f"BVHTTDL/BGPB/{year}"
        return self.sign_next_event(self.founding.authority, CycleClosed.TYPE, subject, {}, rx_ms)

    def reports_of(
        self, year: int, only: str | None = None, units: Sequence[str] | None = None
    ) -> Iterator[Signed]:
        """Yield the load of one *year* without end; see :meth:`reports`."""
        scenario = self.scenario
        units = units or list(scenario.setup.publishers)
        subject = f"BVHTTDL/BGPB/{year}"
        begins = to_ms(datetime.fromisoformat(f"{year}{OCTOBER}"))
        kinds = [kind for kind in _kinds(scenario, year) if only in (None, service_of(kind[0]))]
        for kind, data in cycle(kinds):
            self.moment += 1
            for unit in units:
                yield self.sign_next_event(
                    unit, kind, subject, {**data, "unit": unit}, begins + self.moment
                )

    def sign_next_event(
        self, code: str, kind: str, subject: str, data: dict[str, Any], rx_ms: int
    ) -> Signed:
        """Sign a publisher's next event and advance its chain as if the event had been recorded."""
        publisher = self.publishers[code]
        jws = publisher.sign(kind, subject, data)
        publisher.entered(kind, jws)
        return Signed(service_of(kind) or "", subject, jws.encode(), rx_ms)


def years_for(count: int) -> int:
    """Return the number of years over which a load of *count* events is spread."""
    return max(1, count // EVENTS_A_YEAR)


def cluster(folder: Path, redis_url: str, scenario: Scenario | None = None) -> Cluster:
    """Return the cluster of *scenario* (default: the seed year), without initialising its log."""
    scenario = scenario or read_scenario(SEED)
    setup = scenario.setup
    founding = plan_new_log(
        folder,
        origin=ORIGIN,
        authority=setup.authority.code,
        name_vi=setup.authority.name_vi,
        name_en=setup.authority.name_en,
        rx_ms=to_ms(datetime.fromisoformat("2020-01-02T00:00:00+07:00")),
    )
    return Cluster(founding, redis_url, scenario)


async def admit(event_log: RedisLog, events: Iterator[Signed]) -> None:
    """Add *events* to their inboxes in batches, as the door does."""
    while batch := [event.admission() for event in islice(events, BATCH)]:
        answer = await event_log.admit(batch, sandbox=True)
        if not isinstance(answer, Admitted) or not all(isinstance(p, str) for p in answer.places):
            raise AssertionError(answer)


async def inbox(event_log: RedisLog, service: str) -> list[InboxItem]:
    """Return the items in a service's inbox."""
    raw = await event_log.client.xrange(event_log.names.inbox(service))
    return [inbox_item(name.decode(), fields) for name, fields in raw]


class _Prelude:
    """A player of each year's opening events, which runs the three judges in this process."""

    def __init__(self, of: Cluster, event_log: RedisLog) -> None:
        self.of = of
        self.log = event_log
        founding = of.founding
        self.judging = {
            judge.service: DecisionLoop(
                judge,
                event_log,
                Signer(judge.service, founding.origin, founding.services[judge.service]),
                sandbox=True,
            )
            for judge in JUDGES
        }

    async def play(self, years: int) -> None:
        founding = self.of.founding
        code = founding.authority
        root = Publisher(founding.origin, f"/authorities/{code}", founding.root_kid, founding.root)
        async with asyncio.timeout(600):
            for judging in self.judging.values():
                await judging.start()
            root.heads["units"] = self.judging["units"].state.chain(founding.root_kid).head
            self.of.publishers[code] = root
            for shift in range(years):
                for event in self.of.opening(2020 + shift):
                    await self._record([event])

    async def _record(self, events: Sequence[Signed]) -> None:
        await admit(self.log, iter(events))
        busy = True
        while busy:
            busy = False
            for service, judging in self.judging.items():
                await judging.catch_up()
                await judging.wake(0)
                if items := await inbox(self.log, service):
                    busy = True
                    await judging.consume(items)


def _kinds(scenario: Scenario, year: int) -> list[tuple[str, dict[str, Any]]]:
    """Return the sequence of event types and data that each unit submits in the load."""
    data_by_type = {
        line.type: json.loads(shifted(json.dumps(line.data, ensure_ascii=False), year - 2020))
        for line in scenario.lines
        if line.publisher == "LCA" and line.arrival_time.isoformat().startswith("2020-10-26")
    }
    report, sheet = sorted(data_by_type)
    result = "thidua.pledges.target-result-reported.v1"
    drafted = next(line for line in scenario.lines if line.type.endswith("pledge-drafted.v1"))
    target = drafted.data["targets"][0]
    target_result = {"target": target["target"], "value": "1", "as_of": f"{year}-10-25"}
    order = (report, report, result, sheet, report, result, report)
    return [(kind, target_result if kind == result else data_by_type[kind]) for kind in order]
