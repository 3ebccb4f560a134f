"""Publishers that write continuously to all three judges, and keep every answer that they receive."""

import json
import re
import threading
import time
from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import count, cycle
from pathlib import Path
from typing import Any, NamedTuple, override

from redis import RedisError

from services.tools.demo.format import read_scenario
from services.tools.installation.provisioning.redis_users import PUBLISHER
from services.tools.installation.provisioning.replication import REDIS_PORT
from tests.failover.checker import Acknowledgement
from tests.failover.installation import (
    AUTHORITY,
    ORIGIN,
    STREAM_PUBLISHER,
    FailedError,
    Installation,
)
from tests.support.clock import LAST_YEAR
from thidua.client.door_client import DoorClient, Publisher, Reply
from thidua.client.outbox import Outbox
from thidua.client.publisher_client import PublisherClient
from thidua.log import Names
from thidua.signing import Algorithm, SigningKey, parse_jws, possession_proof
lazy from tests.failover.hosts import Host

SCENARIO = Path(__file__).parents[1] / "tools" / "demo" / "three-2023.jsonl"
YEAR = LAST_YEAR
CYCLE = f"{AUTHORITY}/KHOI-3/{YEAR}"
WAIT_SECONDS = 2
"""How long a publisher asks a door to wait for the decision."""
TIMEOUT_SECONDS = 4
"""How long a publisher waits for a door before it moves to the next."""
Event = tuple[str, str, dict[str, Any]]
"""An event's type, subject and data."""


class Progress(NamedTuple):
    """The times at which an event was created and first acknowledged, and its position."""

    created: float
    acknowledged: float
    position: int


class ContinuousPublisher(threading.Thread, ABC):
    """A thread that creates an event every *interval* seconds, and sends it to one host after another until it is acknowledged."""

    def __init__(
        self, key: Publisher, events: Iterator[Event], hosts: Sequence[Host], interval: float
    ) -> None:
        super().__init__(name=key.kid, daemon=True)
        self.key = key
        self.hosts = hosts
        self.acknowledgements: dict[Acknowledgement, float] = {}
        """Everything that any host has reported as logged, with the time of the first report."""
        self.arrivals: dict[str, tuple[float, str]] = {}
        """For each event that was reported as pending: when that first happened, and the arrival time given."""
        self.progress: list[Progress] = []
        self.error: Exception | None = None
        self.finishing = threading.Event()
        self._events = events
        self._interval = interval
        self._unacknowledged: dict[Any, float] = {}

    def run(self) -> None:
        try:
            # Changing hosts after some successes too spreads the load, as a balancer does.
            for host in cycle(range(len(self.hosts))):
                for _ in range(5):
                    if not self.finishing.is_set():
                        self._unacknowledged[self._queue(next(self._events))] = time.monotonic()
                    elif not self._unacknowledged:
                        return
                    for name, position in self._send(host).items():
                        if (created := self._unacknowledged.pop(name, None)) is not None:
                            self.progress.append(Progress(created, time.monotonic(), position))
                    threading.Event().wait(self._interval)
                    if self._unacknowledged:
                        break
        except Exception as error:  # noqa: BLE001 - the main thread reports it
            self.error = error

    def receipts(self) -> list[str]:
        """Return the lines of a receipts file for ``thidua verify``."""
        return []

    @abstractmethod
    def _queue(self, event: Event) -> Any:
        """Store an event for sending, and return a name for it."""

    @abstractmethod
    def _send(self, host: int) -> dict[Any, int]:
        """Try once to send the stored events, and return the positions of those that are logged, by name."""


class _ObservedDoor(DoorClient):
    """A door's client that shows every receipt to its publisher, including those that the outbox replaces."""

    def __init__(self, host: Host, publisher: ContinuousPublisher) -> None:
        super().__init__(host.url("door"), timeout=TIMEOUT_SECONDS)
        self.sign_in(publisher.key)
        self.wants_signed_receipts = True
        self.arrival_receipts: set[str] = set()
        self._publisher = publisher

    @override
    def request(self, *arguments: Any, **options: Any) -> Reply:
        reply, now = super().request(*arguments, **options), time.monotonic()
        self.arrival_receipts.update(reply.document.get("arrival_receipts", ()))
        for result in reply.document.get("results", [reply.document]):
            if result.get("outcome") in ("recorded", "refused"):
                receipt = Acknowledgement(result["hash"], result["position"], result["outcome"])
                self._publisher.acknowledgements.setdefault(receipt, now)
            elif result.get("status") == "pending" and "rx" in result:
                self._publisher.arrivals.setdefault(result["hash"], (now, result["rx"]))
        return reply


class OutboxPublisher(ContinuousPublisher):
    """A publisher that uses the library's client and outbox over HTTP."""

    def __init__(self, folder: Path, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._doors = [_ObservedDoor(host, self) for host in self.hosts]
        outbox = Outbox(folder / self.key.kid.replace("/", "-"))
        self._client = PublisherClient(outbox, self.key, self._doors[0], wait=WAIT_SECONDS)

    @override
    def receipts(self) -> list[str]:
        # A failover may lose a pending event, whose arrival receipt then differs from the log.
        pending = {token for door in self._doors for token in door.arrival_receipts}
        return [line for line in self._client.outbox.evidence() if line not in pending]

    @override
    def _queue(self, event: Event) -> int:
        return self._client.queue(*event, check=False, again=True).n

    @override
    def _send(self, host: int) -> dict[int, int]:
        self._client.door = self._doors[host]
        flushed = self._client.flush()
        if flushed.stuck:
            raise FailedError(f"an event was rejected permanently: {flushed.stuck[0].answer}")
        return {item.n: item.answer["position"] for item in flushed.settled if item.answer}


class StreamPublisher(ContinuousPublisher):
    """A publisher that writes to its own Redis stream on whichever host accepts the write."""

    def __init__(self, password: str, *arguments: Any) -> None:
        super().__init__(*arguments)
        user = PUBLISHER + STREAM_PUBLISHER
        self._servers = [host.connect(REDIS_PORT, user, password) for host in self.hosts]
        self._signed: dict[str, str] = {}
        self._primary = 0

    @override
    def _queue(self, event: Event) -> str:
        jws = self.key.sign(*event)
        self.key.entered(event[0], jws)
        self._signed[event_hash := parse_jws(jws).hash] = jws
        return event_hash

    @override
    def _send(self, host: int) -> dict[str, int]:
        try:
            return self._send_to(self._servers[self._primary])
        except RedisError:
            self._primary = (self._primary + 1) % len(self._servers)
            return {}

    def _send_to(self, server: Any) -> dict[str, int]:
        stream, positions = Names().receipts(STREAM_PUBLISHER), {}
        [(last, _)] = server.xrevrange(stream, count=1) or [("0", None)]
        for event_hash in self._unacknowledged:
            server.xadd(Names().incoming(STREAM_PUBLISHER), {"e": self._signed[event_hash]})
        # Keep what was read before a failure: the door's statement counts even if the connection then drops.
        with suppress(RedisError):
            while self._unacknowledged.keys() - positions and (
                reply := server.xread({stream: last}, block=1000 * WAIT_SECONDS)
            ):
                last = reply[0][1][-1][0]
                for _, fields in reply[0][1]:
                    if b"position" in fields:
                        event_hash, position = fields[b"hash"].decode(), int(fields[b"position"])
                        receipt = Acknowledgement(event_hash, position, fields[b"outcome"].decode())
                        self.acknowledgements.setdefault(receipt, time.monotonic())
                        positions[event_hash] = position
        return positions


def prepare_publishers(installation: Installation, interval: float) -> list[ContinuousPublisher]:
    """Open a cycle of a cluster of three, register the publishers' keys, and return the unstarted publishers."""
    genesis, hosts = installation.genesis, installation.service_hosts
    folder, authority = installation.folder / "outboxes", f"/authorities/{AUTHORITY}"
    owners = {f"{AUTHORITY}/{name}": authority for name in ("clusters", "officers")}
    owners |= {f"{unit}/1": f"/units/{unit}" for unit in ("SOA", "SOB", STREAM_PUBLISHER)}
    keys = [
        Publisher(ORIGIN, owner, kid, SigningKey.generate(Algorithm.EDDSA))
        for kid, owner in owners.items()
    ]
    root = Publisher(ORIGIN, authority, genesis.root_kid, genesis.root)
    client = PublisherClient(Outbox(folder / "root"), root, DoorClient(hosts[0].url("door")))
    opening = list(_opening_events())
    access = {"unit": STREAM_PUBLISHER, "basis": "QĐ 4"}
    for event in (
        *opening,
        *map(_key_registration, keys),
        ("thidua.units.access-granted.v1", AUTHORITY, access),
    ):
        client.queue(*event)
    flushed = client.flush(patience=60)
    if failed := [*flushed.refused, *flushed.unsent]:
        raise FailedError(f"cannot open the cycle: {failed[0].type}: {failed[0].answer}")
    # The offices are filled by now, so that repeating the last opening event gives refusals by ballots.
    workloads = (_clusters(), cycle(opening[-1:]), _pledge_drafts(), _registrations("SOB"))
    return [
        *(
            OutboxPublisher(folder, key, events, hosts[shift:] + hosts[:shift], interval)
            for key, events, shift in zip(keys, workloads, (0, 1, 2, 0), strict=False)
        ),
        StreamPublisher(
            installation.stream_password,
            keys[-1],
            _registrations(STREAM_PUBLISHER),
            installation.hosts,
            interval,
        ),
    ]


def _opening_events() -> Iterator[Event]:
    """Yield the authority's events that open the example year, moved to ``YEAR``."""
    for line in read_scenario(SCENARIO).lines:
        if line.publisher != AUTHORITY:
            return
        text = json.dumps([line.type, line.subject, line.data], ensure_ascii=False)
        yield tuple(json.loads(re.sub(r"\b202[234]\b", _move_year, text)))


def _move_year(match: re.Match[str]) -> str:
    return str(int(match[0]) - 2023 + YEAR)


def _key_registration(key: Publisher) -> Event:
    data = {
        "kid": key.kid,
        "owner": key.source,
        "alg": Algorithm.EDDSA.value,
        "spki": key.key.verifying_key.spki,
        "proof": possession_proof(key.key, ORIGIN, key.kid),
    }
    return "thidua.units.key-registered.v1", AUTHORITY, data


def _clusters() -> Iterator[Event]:
    for number in count(1):
        data = {"name_vi": f"Cụm {number}", "valid_from": "2022-01-01", "basis": "QĐ 1"}
        yield "thidua.units.cluster-formed.v1", AUTHORITY, data | {"cluster": f"C{number}"}


def _pledge_drafts() -> Iterator[Event]:
    target = {"target": "a", "name_vi": "A", "measure": "%", "value": "1", "sense": "at-least"}
    for version in count(1):
        data = {"version": version, "theme": "Giao ước", "text": "Giao ước", "targets": [target]}
        yield "thidua.pledges.pledge-drafted.v1", CYCLE, data


def _registrations(unit: str) -> Iterator[Event]:
    """Yield registrations, of which every third violates the schema and is logged without its data."""
    for aims in cycle(([{"title": "co"}], [{"title": "bk"}], "invalid")):
        yield "thidua.units.participation-registered.v1", CYCLE, {"unit": unit, "aims": aims}
