"""The door and the access commands with a Redis primary that a replica may replace."""

import pytest
from redis.asyncio import Redis
from redis.exceptions import OutOfMemoryError

from services.door.admission import NotAdmittedError
from services.door.drafts import DraftStore, HandedOver
from services.door.event_index import EventIndex
from services.door.log_reader import LogReader
from services.tools.keys.redis_grants import RedisAccessManager, ReplicasNotChangedError
from tests.audit.signed_log import ORIGIN, signed_log
from tests.support.sentinels import replicated_redis
from tests.support.servers import own_redis, redis_binary
from tests.support.waiting import until
from thidua.client.receipts import hash_in
from thidua.log import Names
from thidua.refusals import Code
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.redis_log.replication import NotReplicatedError, ReplicatedRedis
from thidua_server.service.stream_reader import new_client

NAMES = Names()


@pytest.fixture(params=["replicas", "commit point"])
async def reader(request, redis_url, tmp_path):
    """A door's reader that has read a short log from a Redis that can fall behind."""
    is_single = request.param == "commit point"
    async with (Redis if is_single else ReplicatedRedis).from_url(redis_url) as client:
        for position, raw in enumerate(signed_log(tmp_path, 40).entries, 1):
            await client.xadd(NAMES.log, {"e": raw}, f"{position}-0")
        log = RedisLog(client, NAMES)
        await log.open_gate((await log.gate()).run_id)
        reader = LogReader(log, origin=ORIGIN, sandbox=True, has_commit_point=is_single)
        await reader.catch_up()
        yield reader


async def test_a_failover_ends_pending_answers_and_the_lost_index_is_rebuilt(reader):
    first = hash_in((await reader.log.read(0, 1))[0])
    reader.outcomes.mark_pending([("lost", 5)])
    await reader.repair_pending_and_index()
    await reader.repair_pending_and_index()
    assert reader.outcomes.pending_since("lost") == 5

    client = reader.log.client
    with own_redis(appendonly=False) as server:
        async with Redis.from_url(server.url) as successor:
            # The first server may be a container of a newer Redis, whose dump this one cannot read.
            for position, fields in await client.xrange(NAMES.log):
                await successor.xadd(NAMES.log, fields, position)
            reader.log.client = successor
            reader.places = EventIndex(successor, NAMES)
            await reader.repair_pending_and_index()
            assert reader.outcomes.pending_since("lost") is None
            assert await reader.places.find([first]) == {first: 1}


async def test_entries_that_a_full_redis_did_not_index_are_indexed_without_a_further_entry(
    tmp_path,
):
    with own_redis(appendonly=False) as server:
        async with Redis.from_url(server.url) as client:
            for position, raw in enumerate(signed_log(tmp_path, 40).entries, 1):
                await client.xadd(NAMES.log, {"e": raw}, f"{position}-0")
            reader = LogReader(RedisLog(client, NAMES), origin=ORIGIN, sandbox=True)
            await client.config_set("maxmemory", 1)
            with pytest.raises(OutOfMemoryError):
                await reader.catch_up()
            await client.config_set("maxmemory", 0)
            await reader.repair_pending_and_index()
            first = hash_in((await reader.log.read(0, 1))[0])
            assert await reader.places.find([first]) == {first: 1}


@pytest.mark.parametrize("state", ["behind", "not compared"])
async def test_nothing_is_reported_missing_while_the_new_primary_may_be_behind(reader, state):
    assert await reader.last_events_signed_by_key("LCA/1", None)
    if state == "behind":
        await reader.log.client.xdel(NAMES.log, f"{reader.recent.position}-0")
    else:
        await reader.log.open_gate("the run id of the old primary")
    with pytest.raises(NotAdmittedError) as refused:
        await reader.last_events_signed_by_key("LCA/1", None)
    assert refused.value.code is Code.BUSY


async def test_a_draft_is_saved_only_with_a_replica_and_its_repeat_is_no_conflict(tmp_path):
    draft = HandedOver(task="report-submitted.1f0c22ab", title="Báo cáo", fields=(("a", "b"),))
    with replicated_redis(tmp_path) as servers:
        async with (
            new_client(servers.url) as client,
            Redis.from_url(servers.replica.url) as replica,
        ):
            drafts = DraftStore(client, NAMES)
            await replica.replicaof("NO", "ONE")
            with pytest.raises(NotReplicatedError):
                await drafts.put("/units/LCA", "id", draft, "LCA/1", "first")
            await replica.replicaof("127.0.0.1", servers.primary.port)

            async def is_saved():
                try:
                    return await drafts.put("/units/LCA", "id", draft, "LCA/1", "again")
                except NotReplicatedError:
                    return False

            await until(is_saved, "the repeated request kept failing")
            [saved] = await DraftStore(replica, NAMES).list_pending("/units/LCA")
            assert (saved.version, saved.at) == (1, "first")
            with pytest.raises(NotAdmittedError):
                await drafts.put("/units/LCA", "id", draft, "LCA/2", "another key")


@pytest.mark.redis
async def test_access_changes_reach_every_replica_or_name_those_that_missed_them(tmp_path):
    files = tmp_path / "this.acl", tmp_path / "other.acl"
    for file in files:
        file.write_text("")
    with replicated_redis(tmp_path, binary=redis_binary("valkey-9")) as servers:
        async with (
            new_client(servers.url) as client,
            Redis.from_url(servers.replica.url) as replica,
        ):
            hosts = [RedisAccessManager(client, file) for file in files]
            for host in hosts:
                await host.subscribe("so-noi-vu", "ab" * 32)
            assert "subscriber-so-noi-vu" in await replica.acl_users()
            for host in hosts:
                await host.unsubscribe("so-noi-vu")
            assert "subscriber-so-noi-vu" not in await replica.acl_users()

            servers.replica.kill()
            with pytest.raises(ReplicasNotChangedError, match=str(servers.replica.port)):
                await hosts[0].subscribe("so-tai-chinh", "ab" * 32)
    assert ["subscriber" in file.read_text() for file in files] == [True, False]
