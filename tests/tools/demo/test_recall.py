"""A service that keeps only what is open, and reads the rest when it is asked for, says the same as one that keeps everything."""

import json
import os
from collections.abc import AsyncIterator, Iterator, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from pathlib import Path
from random import Random
from typing import Any, Final

import pytest

from services.tools.demo.format import Line, read_scenario
from services.tools.demo.sandbox import JUDGES, plan_sandbox_log
from services.tools.demo.shipped import SEED
from tests.support.memory_log import MemoryLog
from thidua.client.door_client import Publisher
from thidua.clock import to_ms
from thidua.contracts import service_of
from thidua.contracts import units as u
from thidua.deciding.batch import Signer
from thidua.deciding.genesis import Founding, first_entries
from thidua.deciding.log_index import id_key
from thidua.log import Admission, Admitted, FirstEntries, Names
from thidua.signing import Algorithm, SigningKey, payload_of, possession_proof
from thidua.tlog.faults import ArchiveUnreadableError
from thidua.tlog.tiles import WIDTH
from thidua_server.redis_log.entry_index import EntryIndex
from thidua_server.service import recall
from thidua_server.service.embedded_redis import RedisServer
from thidua_server.service.loop import DecisionLoop, InboxItem, inbox_item
from thidua_server.service.recall import NotRecalledError
from thidua_server.service.stream_reader import new_client
from thidua_server.service.whole_log import WholeLog

pytestmark = pytest.mark.slow

OTHER: Final = Path(__file__).parent / "three-2023.jsonl"
FIRST: Final = "BVHTTDL/BGPB/2020"
BASIS: Final = "NQ 202/2025/QH15"
LATE: Final = datetime(2024, 6, 1, tzinfo=UTC)
BATCHES: Final = (1, 1, 2, 5, 12)
END_OF_BATCH: Final = None
SEEDS: Final = int(os.environ.get("THIDUA_RECALL_SEEDS", "2"))


@dataclass
class Side:
    """One log with its three services."""

    log: Any
    founding: Founding
    indexed: bool = False
    judging: dict[str, DecisionLoop[Any]] = field(default_factory=dict)

    async def start(self, *services: str) -> None:
        """Begin these services anew, as after a kill."""
        for judge in JUDGES:
            if judge.service in services or not services:
                signer = Signer(
                    judge.service, self.founding.origin, self.founding.services[judge.service]
                )
                index = EntryIndex(self.log.client, self.log.names) if self.indexed else None
                begun = DecisionLoop(judge, self.log, signer, sandbox=True, index=index)
                await begun.start()
                self.judging[judge.service] = begun

    async def take(self, events: Sequence[Admission]) -> None:
        """Have *events* judged, and all that follows from them."""
        assert isinstance(await self.log.admit(events, sandbox=True), Admitted)
        busy = True
        while busy:
            busy = False
            for service, judging in self.judging.items():
                await judging.catch_up()
                await judging.wake(0)
                if items := await self._inbox(service):
                    busy = True
                    await judging.consume(items)

    async def _inbox(self, service: str) -> list[InboxItem]:
        if isinstance(self.log, MemoryLog):
            held = self.log.inboxes.get(service, [])
            told = [
                (one.id, {b"rx": b"%d" % one.rx_ms, one.kind.encode(): one.content}) for one in held
            ]
        else:
            raw = await self.log.client.xrange(self.log.names.inbox(service))
            told = [(name.decode(), fields) for name, fields in raw]
        return [inbox_item(*one) for one in told]


@dataclass
class Teller:
    """Two authorities' years one after the other, with what comes twice, too late, from nowhere or for nothing between."""

    chance: Random
    whole: Side
    publishers: dict[str, Publisher] = field(default_factory=dict)
    told: list[Admission] = field(default_factory=list)
    _lines: list[Line] = field(default_factory=lambda: [*read_scenario(SEED).lines[60:]])

    def batches(self) -> Iterator[list[Admission]]:
        """Yield the story in batches of random size; each is signed after the last one was judged."""
        batch, size = [], self.chance.choice(BATCHES)
        for event in self._tell():
            if event is not END_OF_BATCH:
                batch.append(event)
            if batch and (event is END_OF_BATCH or len(batch) == size):
                yield batch
                batch, size = [], self.chance.choice(BATCHES)
        if batch:
            yield batch

    def _tell(self) -> Iterator[Admission | None]:
        founding = self.whole.founding
        first = founding.authority
        self._speaks(f"/authorities/{first}", founding.root_kid, founding.root)
        # The root key's chain continues after the genesis entries.
        self.settle()
        moment = 0
        for path in (SEED, OTHER):
            scenario = read_scenario(path)
            authority = scenario.setup.authority.code
            moment = to_ms(scenario.lines[0].arrival_time)
            if authority != first:
                yield from self._established(authority, first, moment)
            for line in scenario.lines:
                moment = to_ms(line.arrival_time)
                yield self.say(line.publisher, line.type, line.subject, line.data, moment)
                if line.type == u.UnitRegistered.TYPE:
                    yield from self._key(authority, str(line.data["unit"]), moment)
                if self.chance.random() < 0.3:
                    yield self._noise(moment)
            if authority == first:
                # An earlier event of the batch that stays out of the log would break the key's chain.
                yield END_OF_BATCH
                moment += 86_400_000 * 90
                merged = {"units": ["LSN"], "into": "LCH", "on": "2021-02-01", "basis": BASIS}
                yield self.say(first, u.UnitMerged.TYPE, first, merged, moment)
                yield self.say(first, u.CycleClosed.TYPE, FIRST, {}, moment)
                yield END_OF_BATCH
                salary = {"amount": 1_500_000, "valid_from": "2020-07-01", "basis": BASIS}
                yield self.say(first, u.BaseSalarySet.TYPE, first, salary, moment)

    def say(
        self, code: str, kind: str, subject: str, data: dict[str, Any], rx: int, event_id: str = ""
    ) -> Admission:
        """The next event of a publisher."""
        publisher, service = self.publishers[code], service_of(kind) or ""
        jws = publisher.sign(kind, subject, data, event_id=event_id)
        publisher.entered(kind, jws)
        said = Admission(service, subject, "jws", jws.encode(), rx)
        self.told.append(said)
        return said

    def settle(self) -> None:
        """Go on from what really entered the log."""
        for publisher in self.publishers.values():
            for service, judging in self.whole.judging.items():
                publisher.heads[service] = judging.state.chain(publisher.kid).head

    def _noise(self, rx: int) -> Admission:
        """An event from before again: signed anew under its id, as it was, or as a dry run; or one of any time of either story."""
        old = self.chance.choice(self.told)
        if self.chance.random() < 0.3:
            said = json.loads(payload_of(old.content))
            code = said["source"].rpartition("/")[2]
            return self.say(code, said["type"], old.subject, said["data"], rx, said["id"])
        if self.chance.random() < 0.7:
            return replace(old, kind=self.chance.choice(("jws", "dry")), rx_ms=rx)
        line = self.chance.choice(self._lines)
        code = (
            line.publisher if line.publisher in self.publishers else self.whole.founding.authority
        )
        subject = self.chance.choice((FIRST, line.subject))
        return self.say(code, line.type, subject, line.data, rx)

    def _established(self, authority: str, first: str, rx: int) -> Iterator[Admission | None]:
        data = {"authority": authority, "name_vi": "Bộ Thử nghiệm"}
        yield self.say(first, u.AuthorityEstablished.TYPE, first, data, rx)
        yield from self._key(first, authority, rx, f"/authorities/{authority}")

    def _key(
        self, authority: str, code: str, rx: int, source: str = ""
    ) -> Iterator[Admission | None]:
        key, kid = SigningKey.generate(Algorithm.EDDSA), f"{code}/1"
        source = source or f"/units/{code}"
        self._speaks(source, kid, key)
        data = {
            "kid": kid,
            "owner": source,
            "alg": "EdDSA",
            "spki": key.verifying_key.spki,
            "proof": possession_proof(key, self.whole.founding.origin, kid),
        }
        yield END_OF_BATCH
        yield self.say(authority, u.KeyRegistered.TYPE, authority, data, rx)
        # The door admits no event under a key whose registration has not been judged yet.
        yield END_OF_BATCH

    def _speaks(self, source: str, kid: str, key: SigningKey) -> None:
        code = source.rpartition("/")[2]
        self.publishers[code] = Publisher(self.whole.founding.origin, source, kid, key)


class Tiles:
    """What was sealed of a log: all of it."""

    def __init__(self, entries: list[bytes]) -> None:
        self.entries = entries
        self.is_away = False

    async def bundle(self, index: int) -> list[bytes]:
        if self.is_away:
            raise ArchiveUnreadableError("the archive", "no answer")
        return self.entries[index * WIDTH : (index + 1) * WIDTH]


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RedisServer]:
    server = RedisServer(tmp_path_factory.mktemp("redis"), appendonly=False)
    server.start()
    yield server
    server.stop()


@pytest.fixture
async def client(server: RedisServer) -> AsyncIterator[Any]:
    client = new_client(server.url)
    await client.flushall()
    yield client
    await client.aclose()


async def forget_notes(client: Any, names: Names) -> None:
    """Leave the log as an earlier release wrote it."""
    for pattern in (names.indexed, names.under("*"), names.links("*"), names.closed("*")):
        if keys := await client.keys(pattern):
            await client.delete(*keys)


@pytest.mark.parametrize("seed", range(1, SEEDS + 1))
async def test_a_service_that_reloads_closed_years_decides_like_one_that_kept_them(
    seed: int, client: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(recall, "SPARE", 0)
    monkeypatch.setattr(recall, "LATEST", 7)
    chance = Random(seed)
    founding, kept = plan_sandbox_log(read_scenario(SEED), tmp_path), MemoryLog()
    tiles = Tiles(kept.entries)
    read = WholeLog(client, Names(), tiles)
    entries, head = first_entries(founding)
    first = [(one.raw, id_key(one.source, one.event_id), one.subject) for one in entries]
    chain = f"units/{founding.root_kid}"
    for log in (kept, read):
        assert await log.found(FirstEntries(founding.origin, True, first, chain, head.text()))
    whole, part = Side(kept, founding), Side(read, founding, indexed=True)
    await whole.start()
    await part.start()

    teller = Teller(chance, whole)
    for batch in teller.batches():
        before = len(kept.entries)
        await whole.take(batch)
        await part.take(batch)
        # At once: what is trimmed is read from the other side's entries.
        assert [entry.raw for entry in await read.read(before, 1000)] == kept.entries[before:]
        teller.settle()
        if chance.random() < 0.1:
            await forget_notes(client, read.names)
            await part.start()
        if chance.random() < 0.2:
            begins = chance.randrange(1, len(kept.entries))
            await client.xtrim(read.names.log, minid=f"{begins}-0", approximate=False)
            await part.start(chance.choice(JUDGES).service)
        assert await read.tail() == len(kept.entries)
        # Also a service that only follows what others record.
        assert max(len(one.state.ids) for one in part.judging.values()) < 2 * recall.LATEST

    # An event under a closed year outdates the index's note that it is closed. A service then loads
    # that year at its next start and renews the note, so only the start after that leaves it out.
    await part.start()
    await part.take([])

    # An event for a closed year waits until the archive answers.
    await client.xtrim(read.names.log, minid=f"{len(kept.entries)}-0", approximate=False)
    await part.start()
    assert all(FIRST not in service.state.fold.active() for service in part.judging.values())
    late = teller.say(founding.authority, u.CycleClosed.TYPE, FIRST, {}, to_ms(LATE))
    await whole.take([late])
    tiles.is_away, read._held = True, (-1, [])
    with pytest.raises(NotRecalledError):
        await part.take([late])
    tiles.is_away = False
    await part.take([])

    held = await read.read_at(range(1, len(kept.entries) + 1))
    assert [entry.raw for entry in held] == kept.entries
    answers = [fields[b"answer"].decode() for _, fields in await client.xrange(read.names.answers)]
    assert answers == [one.answer for one in kept.answers]
    assert len({entry.by for entry in held if entry.is_recorded}) == len(JUDGES) + 1
    marks = whole.judging["ballots"].state.fold.cycle(FIRST).rechecks.found.values()
    assert {(one.kind, one.cause) for one in marks if one.cause} == {("award", "reward")}
    for judging in part.judging.values():
        assert FIRST not in judging.state.fold.active()
        assert judging.state.chain(founding.root_kid).before.seq
