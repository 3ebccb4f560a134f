"""Judges on two Redis servers that share a commit point: whatever the servers lose, there is one history."""

import asyncio
import json
import random
from contextlib import suppress
from dataclasses import dataclass, field

import pytest
from redis.asyncio import Redis

from tests.shared.server.counting_service import NOON, ORIGIN, UNITS, YEAR, a_desk, a_judging
from tests.support.seeds import seeds
from tests.support.servers import own_redis
from thidua.audit.authentic import Authenticity
from thidua.client.receipts import hash_in
from thidua.deciding.batch import InboxItem
from thidua.errors import GateClosedError, LogShrunkError, RetryError
from thidua.log import Admission, Admitted, Names, read_entry
from thidua.signing import parse_jws
from thidua_server.redis_log.entry_index import EntryIndex
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.bucket import BucketUnavailableError
from thidua_server.service.commit_point import Batch, CommitPoint, CommitPointError
from thidua_server.service.committing_log import CommittingLog
from thidua_server.service.indexing import complete, entries_under
from thidua_server.service.loop import DecisionLoop, inbox_item

pytestmark = pytest.mark.slow

NAMES = Names()


class FaultyBucket:
    """A bucket that can be unreachable, or lose its reply to the next write of a batch."""

    def __init__(self, address):
        self.address, self.objects = address, {}
        self.is_away = self.loses_reply = False

    def _reach(self):
        if self.is_away:
            raise BucketUnavailableError(self.address, "away")

    def create(self, name, content):
        self._reach()
        is_new = name not in self.objects
        is_new &= self.objects.setdefault(name, content) is content
        if self.loses_reply and name.startswith("log/"):
            self.loses_reply = False
            raise BucketUnavailableError(self.address, "timeout")
        return is_new

    def read(self, name):
        self._reach()
        return self.objects.get(name)

    def names(self, prefix, *, after):
        self._reach()
        return iter(sorted(n for n in self.objects if n.startswith(prefix) and n > after))

    def delete(self, name):
        del self.objects[name]


@dataclass
class Site:
    """A judge, its connection to one of two Redis servers, and the commit point."""

    desk: object
    store: CommitPoint
    servers: list[Redis]
    log: CommittingLog = field(init=False)

    async def start_judge(self, server=0):
        self.log = CommittingLog(self.servers[server], NAMES, None, self.store)
        await self.log.synchronise()
        await self.open_gate()
        self.judging = a_judging(self.log)
        await self.judging.start()

    async def open_gate(self):
        await self.log.open_gate((await self.log.gate()).run_id)

    async def replicate(self, source=0):
        await self.servers[1 - source].flushall()
        for key in await self.servers[source].keys():
            await self.servers[1 - source].restore(key, 0, await self.servers[source].dump(key))

    async def switch_to(self, server):
        self.log.client = self.servers[server]
        await self.open_gate()

    async def admit(self, jws):
        answer = await self.log.admit(
            [Admission("pledges", YEAR, "jws", jws.encode())], sandbox=False
        )
        assert isinstance(answer, Admitted)
        return answer.arrivals["pledges"]

    async def judge(self):
        """Do what the service's stream reader does, until it has nothing to read."""
        after = self.judging.offset
        while page := await self.log.client.xrange(NAMES.inbox("pledges"), min=f"({after}"):
            await self.judging.consume([inbox_item(name.decode(), item) for name, item in page])
            after = page[-1][0].decode()

    async def keep_up(self):
        await self.log.keep_up("pledges", self.judging.offset, self.judging.position)

    def committed(self):
        return [raw for batch in self.store.batches() for raw in batch.entries]

    def committed_hashes(self):
        return [hash_in(read_entry(1, raw)) for raw in self.committed()[self.desk.founded :]]

    async def in_redis(self, server):
        return [entry.raw for entry in await RedisLog(self.servers[server], NAMES).read(0, 1000)]


@pytest.fixture(scope="module")
def redis_urls():
    with own_redis(appendonly=False) as first, own_redis(appendonly=False) as second:
        yield first.url, second.url


@pytest.fixture
async def site(redis_urls):
    desk, store = await a_desk(judges=1), CommitPoint(FaultyBucket("kho"), ORIGIN)
    store.set_up()
    store.commit(Batch(1, tuple(desk.log.entries)))
    site = Site(desk, store, [Redis.from_url(url) for url in redis_urls])
    for server in site.servers:
        await server.flushall()
    await site.start_judge()
    yield site
    for server in site.servers:
        await server.aclose()


def hashes(*events):
    return [parse_jws(jws).hash for jws in events]


async def test_while_the_bucket_is_away_an_event_stays_pending_with_its_arrival_time(site):
    site.store.store.is_away = True
    rx_ms = await site.admit(site.desk.signs("LCA"))
    with pytest.raises(GateClosedError, match="commit point"):
        await site.judge()

    assert (await site.log.tail(), await site.log.pending("pledges")) == (site.desk.founded, 1)
    assert not await site.log.client.exists(NAMES.receipts("LCA"))

    site.store.store.is_away = False
    await site.judge()
    assert (await site.log.read(site.desk.founded, 1))[0].rx_ms == rx_ms
    assert await site.in_redis(0) == site.committed()
    assert site.log.fault is None


async def test_a_lost_reply_of_the_bucket_doubles_nothing(site):
    events = [site.desk.signs("LCA"), site.desk.signs("LCH")]
    site.store.store.loses_reply = True
    await site.admit(events[0])
    with pytest.raises(GateClosedError):
        await site.judge()
    await site.admit(events[1])
    await site.judge()

    assert [h for h in site.committed_hashes() if h in hashes(*events)] == hashes(*events)
    assert await site.in_redis(0) == site.committed()


async def test_a_promoted_replica_that_lags_gets_the_state_of_the_lost_primary(site):
    await complete(site.log, EntryIndex(site.log.client, NAMES))
    await site.replicate()
    for jws in (
        *(site.desk.signs(unit) for unit in UNITS),
        site.desk.signs("LCA", data={"version": "một"}),
    ):
        await site.admit(jws)
        await site.judge()
    await site.switch_to(1)
    await site.keep_up()
    await site.keep_up()

    async def state(server):
        found = {}
        for key in await server.keys():
            match await server.type(key):
                case b"hash":
                    found[key.decode()] = await server.hgetall(key)
                case b"stream":
                    found[key.decode()] = [fields for _, fields in await server.xrange(key)]
                case _:
                    found[key.decode()] = await server.get(key)
        local = (NAMES.open, NAMES.offsets, NAMES.clock, NAMES.inbox("pledges"), NAMES.said)
        return {key: value for key, value in found.items() if key not in local}

    assert await state(site.servers[1]) == await state(site.servers[0])
    assert await site.log.tail() == site.judging.position


async def test_the_erasable_bytes_of_an_invalid_event_stay_out_of_the_bucket(site):
    jws = site.desk.signs("LCA", data={"version": "một"})
    await site.admit(jws)
    await site.judge()

    assert await site.log.client.hvals(NAMES.said) == [jws.encode()]
    assert jws.split(".")[1].encode() not in b"".join(site.store.store.objects.values())


async def test_inbox_ids_that_the_lost_primary_used_hide_no_new_event(site):
    await site.admit(site.desk.signs("LCA"))
    await site.judge()
    await site.replicate()
    await site.admit(site.desk.inbox[0].jws.decode())
    await site.judge()
    await site.switch_to(1)
    await site.admit(new := site.desk.signs("LCH"))
    await site.keep_up()
    await site.judge()

    assert hashes(new)[0] in site.committed_hashes()
    assert await site.log.pending("pledges") == 0


async def test_an_arrival_at_the_other_primary_is_raised_to_the_logs_latest(site):
    await site.replicate()
    await site.switch_to(1)
    early_ms = await site.admit(site.desk.signs("LCA"))
    await site.switch_to(0)
    await site.log.client.hset(NAMES.clock, "pledges", early_ms + 900)
    await site.admit(site.desk.signs("LCH"))
    await site.judge()
    await site.start_judge(1)
    await site.judge()

    arrivals = [read_entry(1, raw).rx_ms for raw in site.committed()[site.desk.founded :]]
    assert len(arrivals) >= 2
    assert arrivals == sorted(arrivals)


@pytest.mark.parametrize("sandbox", [False, True])
async def test_an_event_that_is_decided_again_after_a_lost_reply_does_not_turn_time_back(
    site, sandbox
):
    site.judging = DecisionLoop(
        site.judging.judge, site.log, site.judging.decider.signer, sandbox=sandbox
    )
    await site.judging.start()
    first, second = site.desk.signs("LCA"), site.desk.signs("LCA")
    items = [
        Admission("pledges", YEAR, "jws", jws.encode(), NOON + delay)
        for jws, delay in ((second, 10), (first, 20))
    ]
    await site.log.admit(items, sandbox=True)
    site.store.store.loses_reply = True
    with pytest.raises(GateClosedError):
        await site.judge()
    await site.judge()

    assert site.committed_hashes() == hashes(first, second)
    assert [read_entry(1, raw).rx_ms for raw in site.committed()[-2:]] == [NOON + 20] * 2


async def test_items_read_from_another_server_do_not_consume_this_servers_items(site):
    await site.replicate()
    await site.switch_to(1)
    await site.keep_up()
    await site.admit(here := site.desk.signs("LCA"))
    await site.judging.ask_offset()
    foreign = InboxItem(f"{10**9}-0", NOON, site.desk.signs("LCH").encode())
    await site.judging.consume([foreign])
    await site.judge()

    assert site.committed_hashes() == hashes(here)


async def test_an_emptied_inbox_is_renumbered_beyond_the_id_at_which_its_reader_waits(site):
    await site.log.renumber_inbox("pledges", f"{10**9}-0")
    await site.judging.ask_offset()
    waiting_after = site.judging.offset
    await site.switch_to(1)
    await site.judging.ask_offset()
    await site.keep_up()
    await site.keep_up()
    await site.admit(site.desk.signs("LCA"))

    assert await site.log.client.xrange(NAMES.inbox("pledges"), min=f"({waiting_after}")


async def test_the_state_is_not_loaded_from_an_index_that_is_behind(site):
    index = EntryIndex(site.log.client, NAMES)
    await complete(site.log, index)
    await site.replicate()
    await site.admit(site.desk.signs("LCA"))
    await site.judge()
    heads, tail = await site.log.heads(), await site.log.tail()
    behind = EntryIndex(site.servers[1], NAMES)

    assert [entry async for entry in entries_under(site.log, index, [YEAR], tail, heads=heads)]
    with pytest.raises(RetryError, match=YEAR):
        await anext(entries_under(site.log, behind, [YEAR], tail, heads=heads))


async def test_a_redis_that_is_behind_does_not_answer_that_a_recorded_event_is_missing(site):
    await site.replicate()
    stale = Site(site.desk, site.store, site.servers)
    await stale.start_judge(1)
    await site.admit(site.desk.signs("LCA"))
    await site.judge()
    await stale.admit(second := site.desk.signs("LCA"))
    await stale.judge()

    assert not await stale.log.client.xrange(NAMES.answers)
    assert hashes(second)[0] in site.committed_hashes()


async def test_a_replica_waits_for_its_turn_and_skips_what_the_other_has_decided(site):
    await site.keep_up()
    await site.judging.ask_offset()
    replica = Site(site.desk, site.store, site.servers)
    await replica.start_judge()
    await site.admit(event := site.desk.signs("LCA"))

    [(name, fields)] = await site.log.client.xrange(NAMES.inbox("pledges"))

    async with site.log.turn("pledges", site.judging.offset):
        waiting = asyncio.create_task(replica.judging.consume([inbox_item(name.decode(), fields)]))
        await site.judge()
    await waiting

    assert site.committed_hashes() == hashes(event)
    assert replica.judging.offset == site.judging.offset
    assert replica.judging.position == site.desk.founded


async def test_a_judge_without_the_setting_cannot_append(site):
    await site.admit(site.desk.signs("LCA"))
    site.judging = a_judging(RedisLog(site.log.client, NAMES))
    await site.judging.start()

    with pytest.raises(GateClosedError, match="THIDUA_COMMIT_POINT_URL"):
        await site.judge()
    assert await site.log.tail() == site.desk.founded


async def test_another_bucket_is_refused_until_the_mark_is_removed_and_then_gets_the_whole_log(
    site,
):
    await site.admit(site.desk.signs("LCA"))
    await site.judge()
    site.store = CommitPoint(FaultyBucket("kho-moi"), ORIGIN)

    with pytest.raises(CommitPointError, match="another bucket"):
        await site.start_judge()
    assert not site.store.store.objects

    await site.log.client.hdel(NAMES.offsets, "committed")
    await site.start_judge()
    assert site.committed() == await site.in_redis(0)


async def test_a_redis_with_another_history_is_refused(site):
    await site.admit(site.desk.signs("LCA"))
    await site.judge()
    other = [*site.desk.log.entries, site.desk.log.entries[0]]
    for position, raw in enumerate(other, 1):
        await site.servers[1].xadd(NAMES.log, {"e": raw}, id=f"{position}-0")

    with pytest.raises(CommitPointError, match=f"position {len(other)} differs"):
        await site.start_judge(1)


async def test_an_entry_written_past_the_commit_point_is_not_adopted(site):
    committed = site.committed()
    await site.log.client.xadd(NAMES.log, {"e": committed[0]}, id=f"{len(committed) + 1}-0")

    with pytest.raises(CommitPointError, match="never committed"):
        await site.log.synchronise()
    assert site.committed() == committed


async def test_batches_that_the_bucket_lost_at_its_end_are_uploaded_again(site):
    await site.admit(site.desk.signs("LCA"))
    await site.judge()
    site.store.store.delete(max(site.store.store.names("log/", after="")))
    await site.start_judge()

    assert site.committed() == await site.in_redis(0)


async def test_a_judge_stops_if_neither_redis_nor_the_bucket_has_what_it_has_read(site):
    await site.replicate()
    await site.admit(site.desk.signs("LCA"))
    await site.judge()
    site.store.store.delete(max(site.store.store.names("log/", after="")))
    await site.switch_to(1)
    await site.admit(site.desk.signs("LCH"))
    await site.keep_up()

    with pytest.raises(LogShrunkError):
        await site.judge()


async def test_a_wake_up_that_a_failover_lost_is_repeated(site):
    await site.admit(site.desk.signs("LCA"))
    await site.judge()
    await site.replicate()
    await site.judging.wake(2_000_000_000_000)
    await site.switch_to(1)
    await site.keep_up()
    site.judging.repeat_wake_ups()
    await site.judging.wake(2_000_000_000_000)
    await site.judge()

    last = json.loads(parse_jws(read_entry(1, site.committed()[-1]).jws).payload)
    assert last["type"] == "thidua.pledges.pledge-concluded.v1"


@pytest.mark.parametrize("seed", seeds(5))
@pytest.mark.search
async def test_two_primaries_and_lost_replies_leave_one_authentic_history(site, seed):
    chance, other = random.Random(seed), Site(site.desk, site.store, site.servers)
    await site.replicate()
    await other.start_judge(1)
    events, seen = [], []
    for _ in range(60):
        judge, act = chance.choice((site, other)), chance.random()
        if act < 0.35:
            events.append(site.desk.signs(chance.choice(UNITS)))
            await judge.admit(events[-1])
        elif act < 0.5 and events:
            await judge.admit(chance.choice(events))
        elif act < 0.6:
            await judge.switch_to(chance.randrange(2))
        elif act < 0.65:
            await site.replicate(chance.randrange(2))
        else:
            site.store.store.loses_reply = act > 0.93
            with suppress(GateClosedError):
                await judge.judge()
            site.store.store.loses_reply = False
        await site.open_gate()
        await other.open_gate()
        seen += [await site.in_redis(0), await site.in_redis(1)]
    # The publishers' outboxes send again whatever has no receipt.
    await site.log.synchronise()
    await site.keep_up()
    for jws in events:
        await site.admit(jws)
    await site.judge()

    committed, authentic = site.committed(), Authenticity(ORIGIN)
    for position, raw in enumerate(committed, 1):
        authentic.take(read_entry(position, raw))
    assert all(entries == committed[: len(entries)] for entries in seen)
    published = set(hashes(*events))
    assert sorted(h for h in site.committed_hashes() if h in published) == sorted(published)


async def test_the_other_processes_learn_that_the_commit_point_fails_and_answers_again(site):
    other = RedisLog(site.servers[0], NAMES)
    site.store.store.is_away = True
    with pytest.raises(BucketUnavailableError):
        await site.log.synchronise()
    assert (await other.is_commit_failing(), await other.was_compared()) == (True, True)

    site.store.store.is_away = False
    await site.log.synchronise()
    assert not await other.is_commit_failing()


async def test_a_copy_of_redis_counts_as_compared_only_once_it_has_reached_the_commit_point(site):
    await site.replicate()
    site.store.store.is_away = True
    with pytest.raises(BucketUnavailableError):
        await site.start_judge(server=1)
    assert not await site.log.was_compared()

    site.store.store.is_away = False
    await site.log.synchronise()
    assert await site.log.was_compared()
