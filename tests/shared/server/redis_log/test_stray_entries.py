"""What admissions, judges and the removal do about an inbox's stray entries, on a real Redis."""

import pytest
from redis.exceptions import ResponseError

from services.tools.restoring.log_repairs.stray_entries import find_strays, remove_strays
from thidua.log import Admission, Names
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.redis_log.stray_entries import StrayEntryError, require_issued
from thidua_server.service.committing_log import _RENUMBER_SCRIPT
from thidua_server.service.stream_reader import new_client

NAMES = Names()
INBOX = NAMES.inbox("units")
HIGHEST = f"{2**64 - 1}-{2**64 - 1}"


@pytest.fixture
async def log(redis_url):
    async with new_client(redis_url) as client:
        opened = RedisLog(client, NAMES)
        await opened.open_gate((await opened.gate()).run_id)
        yield opened


async def admit(log, *services, kind="jws"):
    items = [Admission(service, "BO", kind, b"a.b.c") for service in services]
    return (await log.admit(items, sandbox=False)).places


@pytest.mark.parametrize("services", [["units"], ["ballots", "units"], ["units", "pledges"]])
async def test_a_failed_admission_writes_nothing(log, services):
    await log.client.xadd(INBOX, {"junk": "hello"})
    before = set(await log.client.keys())
    with pytest.raises(ResponseError, match="equal or smaller"):
        await admit(log, *services)
    assert set(await log.client.keys()) == before


@pytest.mark.parametrize("count", [0, 1001])
@pytest.mark.parametrize("stray", ["*", "1002-0", HIGHEST])
async def test_the_removal_keeps_every_admitted_entry_and_its_id(log, count, stray):
    await admit(log, *["units"] * count)
    admitted = await log.client.xrange(INBOX)
    added = await log.client.xadd(INBOX, {"rx": 1, "jws": "a.b.c"}, id=stray)
    assert await remove_strays(log, "units") == [added.decode()]
    assert await log.client.xrange(INBOX) == admitted
    assert await admit(log, "units") == [f"{count + 1}-0"]


async def test_wake_ups_trials_and_renumbered_entries_are_not_stray(log):
    for kind in ("jws", "dry", "wake"):
        await admit(log, "units", kind=kind)
    await log.client.xadd(INBOX, {"rx": 1, "jws": "stray"}, id="3-1")
    await admit(log, "units")
    assert list(await find_strays(log, "units")) == ["3-1"]
    await log.client.hset(NAMES.offsets, "committed", "identity 0")
    await _RENUMBER_SCRIPT(log.client, (INBOX, NAMES.offsets), ("units", "0-0", 1000))
    assert await find_strays(log, "units") == {}
    assert await log.client.xlen(INBOX) == 4


async def test_an_id_that_only_a_former_primary_issued_halts_no_judge(log):
    await admit(log, "units")
    await require_issued(log, "units", ["1-0", "2-0"])
    await log.client.xadd(INBOX, {"rx": 1, "jws": "a.b.c"}, id="2-0")
    with pytest.raises(StrayEntryError, match="2-0"):
        await require_issued(log, "units", ["1-0", "2-0"])


async def test_events_follow_a_stray_entry_that_an_earlier_release_has_consumed(log):
    await log.client.xadd(INBOX, {"rx": 1, "wake": "BO"}, id="5000-0")
    await log.client.xtrim(INBOX, 0, approximate=False)
    await log.client.hset(NAMES.offsets, "inbox:units", "5000-0")
    assert await remove_strays(log, "units") == ["5000-0"]
    assert await admit(log, "units") == ["5001-0"]
    assert await log.pending("units") == 1
