"""An in-process test stack: the door and deciding services on an embedded Valkey, plus publishers with keys."""

import asyncio
import json
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any, Final

import httpx
from pydantic import SecretStr

from services.ballots.app import create_app as ballots_app
from services.ballots.page.routes import BallotsSettings
from services.door.app import DoorSettings
from services.door.app import create_app as door_app
from services.pledges.app import create_app as pledges_app
from services.tools.demo.format import Line, read_scenario
from services.tools.installation.new_log import plan_new_log, write_genesis_entries
from services.units.app import create_app as units_app
from tests.support.servers import own_redis
from tests.support.waiting import PATIENCE
from thidua.client.door_client import Publisher
from thidua.clock import format_instant, to_ms
from thidua.contracts import SERVICES, service_of
from thidua.log import Entry, Names
from thidua.signing import Algorithm, SigningKey, parse_jws, possession_proof, sign
from thidua.signing.chain_head import ChainHead
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.stream_reader import new_client
lazy from thidua.deciding.genesis import Founding
lazy from thidua_server.service.embedded_redis import RedisServer

THREE: Final = Path(__file__).parents[1] / "tools" / "demo" / "three-2023.jsonl"
UNTIL: Final = "thidua.units.cross-check-planned.v1"
AUTHORITY: Final = "BNV"
CYCLE: Final = "BNV/KHOI-3/2023"
REAL: Final = "so.example.vn/p0"
ALGORITHMS: Final = {
    "SOA": Algorithm.ES256,
    "SOB": Algorithm.EDDSA,
    "SOC": Algorithm.RS256,
    "SOD": Algorithm.PS256,
    "SOE": Algorithm.ES256,
}
APPS: Final = {"units": units_app, "ballots": ballots_app, "pledges": pledges_app}
WAIT: Final = 30
"""The number of seconds that test publishers wait for a decision, which is the door's maximum."""
UNIT_REGISTERED: Final = "thidua.units.unit-registered.v1"
KEY_REGISTERED: Final = "thidua.units.key-registered.v1"
REPORT: Final = "thidua.units.report-submitted.v1"


@dataclass(slots=True)
class DoorStack:
    """A test stack: one log, an HTTP client for its door, and its publishers. ``now`` is the sandbox time."""

    server: RedisServer
    founding: Founding
    http: httpx.AsyncClient
    redis: Any
    app: Any
    now: datetime | None = None
    publishers: dict[str, Publisher] = field(default_factory=dict)
    units: int = 0

    @property
    def log(self) -> RedisLog:
        """Direct access to the log, bypassing the door."""
        return RedisLog(self.redis, NAMES)

    def sign(
        self,
        publisher: str,
        wire_type: str,
        data: Any,
        *,
        subject: str = CYCLE,
        event_id: str | None = None,
    ) -> str:
        """Sign the next event in a publisher's chain at the current sandbox time."""
        signer = self.publishers[publisher]
        return signer.sign(wire_type, subject, data, time=self.now, event_id=event_id)

    def signed(self, publisher: str, **changed: Any) -> str:
        """Sign a report for the publisher's unit with some envelope fields changed, or omitted if ``None``."""
        signer = self.publishers[publisher]
        payload = payload_of(self.sign(publisher, REPORT, {"unit": publisher, "kind": "half-year"}))
        payload |= changed
        payload = {name: value for name, value in payload.items() if value is not None}
        return sign(json.dumps(payload, ensure_ascii=False).encode(), signer.key, signer.kid)

    async def post(
        self, body: str | bytes, *, wait: int | None = WAIT, **headers: str
    ) -> httpx.Response:
        """Post a request body to ``/v1/events`` and return the response."""
        request_headers = {name.replace("_", "-"): value for name, value in headers.items()}
        if wait is not None:
            request_headers.setdefault("prefer", f"wait={wait}")
        if self.now is not None:
            request_headers.setdefault("thidua-arrival", format_instant(self.now))
        return await self.http.post("/v1/events", content=body, headers=request_headers)

    async def send(self, publisher: str, jws: str, *, wait: int = WAIT) -> httpx.Response:
        """Submit one event and return the response, advancing the publisher's chain if the event was logged."""
        response = await self.post(jws, wait=wait)
        if response.json().get("position") is not None:
            self.moved(publisher, jws)
        return response

    async def heads_from_log(self) -> None:
        """Reset every publisher's chain heads to those in the log."""
        for publisher in self.publishers.values():
            for service in SERVICES:
                seq, _, last = (await self.log.chain(f"{service}/{publisher.kid}")).partition(" ")
                publisher.heads[service] = ChainHead(int(seq), last) if seq else ChainHead()

    def moved(self, publisher: str, jws: str) -> None:
        """Advance a publisher's chain past an event that was written to the log."""
        self.publishers[publisher].entered(payload_of(jws)["type"], jws)

    async def entries(self) -> list[Entry]:
        """Return all entries of the log."""
        return await self.log.read(0, 100_000)

    async def entry_of(self, jws: str) -> Entry | None:
        """Return an event's log entry, or ``None`` if it is not in the log."""
        wanted = parse_jws(jws).hash
        for entry in await self.entries():
            summary_hash = None if entry.said is None else entry.said["hash"]
            if wanted == (summary_hash or parse_jws(entry.jws or b"").hash):
                return entry
        return None

    async def goes_on(self) -> None:
        """Assert that the door still works: an event from another key is recorded and the readiness check passes."""
        response = await self.send(AUTHORITY, self.new_unit())
        assert (response.status_code, response.json()["outcome"]) == (200, "recorded"), (
            response.text
        )
        ready = await self.http.get("/health/ready")
        assert ready.status_code == 200, ready.text

    def new_unit(self) -> str:
        """Sign the authority's next event, which registers a new unit."""
        self.units += 1
        code = f"M{self.units:04}"
        data = {"unit": code, "name_vi": f"Sở {code}", "short_vi": code, "kind": "other"}
        data |= {"province": code, "valid_from": "2015-01-01", "basis": "QĐ 2"}
        return self.sign(AUTHORITY, UNIT_REGISTERED, data, subject=AUTHORITY)

    def publisher(self, code: str, algorithm: Algorithm, *, kid: str | None = None) -> Publisher:
        """Create a publisher for a unit, with a new key that is not registered yet."""
        key = SigningKey.generate(algorithm)
        return Publisher(self.founding.origin, f"/units/{code}", kid or f"{code}/1", key)

    def registration(self, publisher: Publisher) -> dict[str, str]:
        """Return the data of the event with which the authority registers a publisher's key."""
        key, origin = publisher.key, self.founding.origin
        return {
            "kid": publisher.kid,
            "owner": publisher.source,
            "alg": key.verifying_key.alg.value,
            "spki": key.verifying_key.spki,
            "proof": possession_proof(key, origin, publisher.kid),
        }


NAMES: Final = Names()


def payload_of(jws: str) -> dict[str, Any]:
    """Return the parsed payload of a JWS."""
    payload: dict[str, Any] = json.loads(parse_jws(jws).payload)
    return payload


@asynccontextmanager
async def running_stack(
    folder: Path, *, origin: str, judges: tuple[str, ...] = (), **settings: Any
) -> AsyncIterator[DoorStack]:
    """Start a new log on its own server, with a door that uses *settings* and the deciding services in *judges*."""
    with own_redis() as server:
        founding = plan_new_log(
            folder,
            origin=origin,
            authority=AUTHORITY,
            name_vi="Bộ Thử nghiệm",
            name_en=None,
            rx_ms=to_ms(read_scenario(THREE).lines[0].arrival_time),
        )
        await write_genesis_entries(founding, server.url)
        async with AsyncExitStack() as stack:
            redis = new_client(server.url)
            stack.push_async_callback(redis.aclose)
            settings.setdefault("access", "public")
            settings.setdefault("signing_key", founding.services["door"].to_pem().decode())
            app = door_app(DoorSettings(origin=origin, redis_url=SecretStr(server.url), **settings))
            transport = httpx.ASGITransport(app=app)
            http = httpx.AsyncClient(transport=transport, base_url="http://door", timeout=60)
            await stack.enter_async_context(http)
            house = DoorStack(server, founding, http, redis, app)
            for judge in judges:
                await stack.enter_async_context(running_service(house, judge))
            await stack.enter_async_context(running_app(app))
            root = Publisher(origin, f"/authorities/{AUTHORITY}", founding.root_kid, founding.root)
            seq, last = (await house.log.chain(f"units/{founding.root_kid}")).split()
            root.heads["units"] = ChainHead(int(seq), last)
            house.publishers[AUTHORITY] = root
            yield house


@asynccontextmanager
async def running_service(house: DoorStack, service: str) -> AsyncIterator[None]:
    """Run a deciding service for the duration of the block."""
    settings = BallotsSettings(
        access="public",
        origin=house.founding.origin,
        redis_url=SecretStr(house.server.url),
        signing_key=SecretStr(house.founding.services[service].to_pem().decode()),
    )
    async with running_app(APPS[service](settings)):
        yield


@asynccontextmanager
async def running_app(app: Any) -> AsyncIterator[None]:
    """Run an ASGI app's lifespan in a separate task for the duration of the block."""
    to_app: asyncio.Queue[dict[str, Any]] = asyncio.Queue()
    from_app: asyncio.Queue[dict[str, Any]] = asyncio.Queue()
    scope = {"type": "lifespan", "asgi": {"version": "3.0"}, "state": {}}
    task = asyncio.create_task(app(scope, to_app.get, from_app.put))
    await to_app.put({"type": "lifespan.startup"})
    message = await asyncio.wait_for(from_app.get(), PATIENCE)
    assert message["type"] == "lifespan.startup.complete", message
    try:
        yield
    finally:
        await to_app.put({"type": "lifespan.shutdown"})
        await asyncio.wait_for(task, PATIENCE)


async def play_until_cross_check(house: DoorStack) -> None:
    """
    Play the three-unit scenario up to the planning of the cross-check.

    ``SOD`` is a member that never registered, and ``SOE`` is a unit that is not a member.
    """
    batch: list[tuple[str, str]] = []
    for line in _scenario_lines():
        for wire_type, data in events_for_line(house, line):
            before = payload_of(batch[-1][1])["type"] if batch else wire_type
            publisher_changed = batch and batch[-1][0] != line.publisher
            if publisher_changed or service_of(before) != service_of(wire_type):
                await _flush(house, batch)
            signer = house.publishers[line.publisher]
            jws = signer.sign(wire_type, line.subject, data, time=line.arrival_time)
            house.moved(line.publisher, jws)
            batch.append((line.publisher, jws))
            house.now = line.arrival_time + timedelta(days=2)
    moment, house.now = house.now, None
    await _flush(house, batch)
    house.now = moment


def _scenario_lines() -> list[Line]:
    lines = list(read_scenario(THREE).lines)
    end = next(n for n, line in enumerate(lines) if line.type == UNTIL) + 1
    lines = [line for line in lines[:end] if line.expect is None]
    opened = next(n for n, line in enumerate(lines) if line.type.endswith("cycle-opened.v1"))
    unit = next(line for line in lines if line.type == UNIT_REGISTERED)
    member = next(line for line in lines if line.type.endswith("membership-started.v1"))
    guests = [
        *(
            _copy_line(unit, lines[opened], unit=code, short_vi=code, province=code)
            for code in ("SOD", "SOE")
        ),
        _copy_line(member, lines[opened], unit="SOD"),
    ]
    return [*lines[:opened], *guests, *lines[opened:]]


def _copy_line(line: Line, when: Line, **data: Any) -> Line:
    return line.model_copy(update={"data": {**line.data, **data}, "time": when.time})


def events_for_line(house: DoorStack, line: Line) -> list[tuple[str, dict[str, Any]]]:
    """Return the events for a scenario line. Registering a unit also registers its key."""
    events = [(line.type, line.data)]
    if line.type == UNIT_REGISTERED:
        code = line.data["unit"]
        house.publishers[code] = house.publisher(code, ALGORITHMS[code])
        events.append((KEY_REGISTERED, house.registration(house.publishers[code])))
    return events


async def _flush(house: DoorStack, batch: list[tuple[str, str]]) -> None:
    moment, house.now = house.now, None
    response = await house.post(json.dumps([jws for _, jws in batch]))
    house.now = moment
    outcomes = [result["outcome"] for result in response.json()["results"]]
    assert outcomes == ["recorded"] * len(batch), response.text
    batch.clear()
