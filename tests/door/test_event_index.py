"""The door finds every event of the log by its hash, however old, and remembers only the latest itself."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import pytest
import pytest_asyncio

from services.door import log_reader, recent_events
from services.door.event_index import EventIndex, IndexedEvent
from services.door.log_reader import PAGE, LogReader
from tests.audit.signed_log import ORIGIN, SignedLog, signed_log
from tests.door.stack import AUTHORITY, NAMES, DoorStack
from tests.support.waiting import PATIENCE, until
from thidua.client.receipts import hash_in
from thidua.log import read_entry
from thidua.signing import parse_jws
from thidua_server.redis_log.entry_index import EntryIndex
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.indexing import complete
from thidua_server.service.stream_reader import new_client

pytestmark = pytest.mark.asyncio(loop_scope="module")

BELONGS = f"{NAMES.prefix}[pe][ln]*"
"""What the doors note: ``placed``, ``places:…`` and ``entries:…``."""


@pytest.fixture(scope="module")
def signed(tmp_path_factory: pytest.TempPathFactory) -> SignedLog:
    """A log of a little more than a page."""
    return signed_log(tmp_path_factory.mktemp("signed"), PAGE + 10)


@pytest_asyncio.fixture(loop_scope="module")
async def client(redis_url: str) -> AsyncIterator[Any]:
    client = new_client(redis_url)
    yield client
    await client.aclose()


async def put(client: Any, entries: list[bytes], after: int = 0) -> None:
    async with client.pipeline() as pipe:
        for position, raw in enumerate(entries, after + 1):
            pipe.xadd(NAMES.log, {"e": raw}, id=f"{position}-0")
        await pipe.execute()


def reading(client: Any) -> LogReader:
    return LogReader(RedisLog(client, NAMES), origin=ORIGIN, sandbox=True)


def hashes(entries: list[bytes]) -> list[str]:
    return [hash_in(read_entry(at, raw)) for at, raw in enumerate(entries, 1)]


async def noted(client: Any) -> dict[bytes, bytes]:
    return {name: await client.dump(name) for name in sorted(await client.keys(BELONGS))}


async def test_every_events_position_is_found_and_only_the_latest_are_in_memory(
    client: Any, signed: SignedLog, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(recent_events, "LATEST", 100)
    await put(client, signed.entries)
    door = reading(client)

    await door.catch_up()

    said = hashes(signed.entries)
    places = {one: at for at, one in enumerate(said, 1)}
    assert await door.find_positions(said) == places
    remembered = [one for one in said if door.recent.recent_position(one) is not None]
    assert said[-len(remembered) :] == remembered
    assert 100 <= len(remembered) <= 200
    standing = await door.entries_by_hash([said[0], said[-1], "A" * 43, "no hash"])
    assert {one: entry.raw for one, entry in standing.items()} == {
        said[0]: signed.entries[0],
        said[-1]: signed.entries[-1],
    }


async def test_a_publishers_entries_are_found_page_by_page_and_a_services_are_nobodys(
    client: Any, signed: SignedLog
) -> None:
    await put(client, signed.entries)
    door = reading(client)
    await door.catch_up()

    authority, after, mine = signed.founding.authority, 0, []
    while page := await door.places.positions_by_publisher(authority, after, 400):
        mine += page
        after = page[-1]

    assert mine == list(range(1, len(signed.entries) + 1))
    places = EventIndex(client, NAMES)
    end = len(signed.entries)
    assert (
        await places.add(end, [IndexedEvent("B" * 43, ""), IndexedEvent("C" * 43, "LCA")])
        == end + 2
    )
    assert await places.positions_by_publisher("LCA", 0, 9) == [end + 2]
    assert set(await client.keys(NAMES.entries("*"))) == {
        NAMES.entries(one).encode() for one in (authority, "LCA")
    }


async def test_several_doors_index_every_entry_once(client: Any, signed: SignedLog) -> None:
    doors = [reading(client) for _ in range(3)]
    begins = 0
    for ends in (20, 21, 30, len(signed.entries)):
        await put(client, signed.entries[begins:ends], begins)
        await asyncio.gather(*(door.catch_up() for door in doors))
        begins = ends

    together = await noted(client)
    await client.delete(*together)
    await reading(client).catch_up()
    assert await noted(client) == together


@pytest.mark.parametrize("kept", [0, 7, PAGE + 1])
async def test_a_running_door_rebuilds_the_lost_part_of_the_index(
    client: Any, signed: SignedLog, kept: int
) -> None:
    """A file cut at its end may hold an entry and not what was noted of it."""
    last = len(signed.entries) - 1
    await put(client, signed.entries[:kept])
    if kept:
        await reading(client).catch_up()
    before = await noted(client)
    await put(client, signed.entries[kept:last], kept)
    door = reading(client)
    await door.catch_up()
    await client.delete(*await noted(client))
    for name, value in before.items():
        await client.restore(name, 0, value)

    await put(client, signed.entries[last:], last)
    await door.catch_up()

    whole = await noted(client)
    await client.delete(*whole)
    await reading(client).catch_up()
    assert await noted(client) == whole


async def test_a_door_does_not_wait_for_entries_that_the_log_has_lost(
    client: Any, signed: SignedLog
) -> None:
    await put(client, signed.entries[:30])
    door = reading(client)
    await door.catch_up()
    await client.flushdb()

    async with asyncio.timeout(PATIENCE):
        await door.on_log_entries([("31-0", {b"e": signed.entries[30]})])

    assert await noted(client) == {}


async def test_an_indexed_position_that_holds_another_event_is_ignored(
    house: DoorStack,
) -> None:
    event = house.new_unit()
    event_hash = parse_jws(event).hash
    await house.redis.hset(NAMES.places(event_hash[:2]), event_hash[2:22], 1)

    unknown = await house.http.get(f"/v1/receipts/{event_hash}")
    told = await house.send(AUTHORITY, event)

    assert (unknown.status_code, unknown.json()["code"]) == (404, "RECEIPT_UNKNOWN")
    assert told.json()["outcome"] == "recorded"


async def test_an_event_from_long_ago_has_the_same_answer_and_no_second_entry(
    house: DoorStack, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(recent_events, "LATEST", 1)
    first = house.new_unit()
    answer = await house.send(AUTHORITY, first)
    refused = house.sign(AUTHORITY, "thidua.units.report-burnt.v1", {}, subject="BNV/KHOI-3/2023")
    refusal = await house.send(AUTHORITY, refused)
    for _ in range(4):
        assert (await house.send(AUTHORITY, house.new_unit())).json()["outcome"] == "recorded"
    ends = await house.log.tail()

    for wait in (10, None):
        for event, told in ((first, answer), (refused, refusal)):
            again = await house.post(event, wait=wait)
            assert (again.status_code, again.json()) == (told.status_code, told.json())
            asked = await house.http.get(f"/v1/receipts/{told.json()['hash']}")
            # The log keeps no values of a refused form, so its faults are told to the sender alone.
            of_sender = {"faults", "event_type"}
            kept = {name: one for name, one in told.json().items() if name not in of_sender}
            assert asked.json() == kept

    await until(lambda: judged(house), "units has judged everything")
    assert await house.log.tail() == ends


async def judged(house: DoorStack) -> bool:
    return await house.log.pending("units") == 0


async def test_the_next_event_of_a_chain_needs_no_index_lookup(
    house: DoorStack, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked: list[str] = []
    find = EventIndex.find

    async def counted(places: EventIndex, wanted: Any) -> dict[str, int]:
        wanted = list(wanted)
        asked.extend(wanted)
        return await find(places, wanted)

    monkeypatch.setattr(EventIndex, "find", counted)
    event = house.new_unit()

    told = await house.send(AUTHORITY, event)

    assert told.json()["outcome"] == "recorded"
    assert asked == []


async def test_a_door_started_from_the_index_equals_one_that_read_the_whole_log(
    client: Any, signed: SignedLog, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(log_reader, "LATEST", 20)
    await put(client, signed.entries)
    end, said = len(signed.entries), hashes(signed.entries)
    authority, kid = signed.founding.authority, signed.founding.root_kid
    whole, door, index = reading(client), reading(client), EntryIndex(client, NAMES)
    assert await complete(door.log, index) == end
    await client.hset(NAMES.heads, authority, end)
    await client.hset(NAMES.chains, f"units/{kid}", f"{end} {said[-1]}")
    await door.load_initial_state(index)
    await whole.catch_up()

    mine, theirs = door.recent, whole.recent
    assert (mine.position, mine.clock_ms) == (theirs.position, theirs.clock_ms)
    assert mine.registries.registry(authority) == theirs.registries.registry(authority)
    assert mine.registries.find_key(kid) == theirs.registries.find_key(kid)
    assert [mine.might_already_be_in_log("units", kid, seq) for seq in (end, end + 1)] == [
        True,
        False,
    ]
    assert await door.find_positions(said) == await whole.find_positions(said)
    assert [one for one in said if mine.recent_position(one) is not None] == said[-20:]
