"""Publishing straight into Redis: granted and revoked in the log, drained without a restart, harmless to others."""

import json
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

import pytest
import pytest_asyncio
from redis.exceptions import ResponseError

from services.door.redis_streams import MAX_BATCH, MAX_INBOX_BACKLOG, MAX_STREAM_BYTES
from services.tools.keys.redis_grants import (
    LAST_ID,
    AccessNotGrantedError,
    AclNotSavedError,
    RedisAccessManager,
)
from tests.door.direct import (
    APPOINTED,
    GRANTED,
    add,
    grant_direct_access,
    read_receipts,
    sign_appointment,
    submit_as_authority,
    wait_for_problem,
    wait_until_recorded,
)
from tests.door.stack import NAMES, REAL, DoorStack, running_service, running_stack
from tests.support.waiting import until
from thidua.refusals import Code
from thidua.signing import parse_jws
from thidua_server.redis_log.redis_log import RedisLog

pytestmark = pytest.mark.asyncio(loop_scope="module")

REVOKED = "thidua.units.access-revoked.v1"
ONE, TWO = "SOA", "SOB"
DIGEST = "ab" * 32


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def direct(tmp_path_factory: pytest.TempPathFactory) -> AsyncIterator[DoorStack]:
    """A real log in which two units have keys and may publish straight into Redis."""
    folder = tmp_path_factory.mktemp("direct")
    async with running_stack(folder, origin=REAL, judges=("units",)) as house:
        for code in (ONE, TWO):
            await grant_direct_access(house, code)
        yield house


async def test_an_exhausted_stream_is_recreated_by_the_next_grant(direct: DoorStack) -> None:
    await add(direct, TWO, "rác", LAST_ID.decode())

    async def drained() -> bool:
        return await direct.log.drained(TWO) == LAST_ID.decode()

    await until(drained, "the last id was not drained")
    with pytest.raises(ResponseError):
        await add(direct, TWO, "rác")
    # This server keeps no ACL file, and a right that does not last is said to be one.
    with pytest.raises(AclNotSavedError):
        await RedisAccessManager(direct.redis).grant(TWO, DIGEST)
    jws = sign_appointment(direct, TWO)
    await add(direct, TWO, jws)
    await wait_until_recorded(direct, TWO, jws)


async def test_an_authoritys_event_is_not_taken_from_a_units_stream(direct: DoorStack) -> None:
    jws = direct.new_unit()
    await add(direct, TWO, jws)

    async def said() -> bool:
        return any(
            parse_jws(jws).hash.encode() == one[b"hash"] for one in await read_receipts(direct, TWO)
        )

    await until(said, "no answer")
    assert await direct.entry_of(jws) is None


async def test_a_flooded_stream_is_trimmed_with_a_notice_and_delays_nobody_else(
    direct: DoorStack,
) -> None:
    """Delay is counted in entries, not in seconds: the door reads one page of a flood at most."""
    junk = b"x" * 60_000
    for _ in range(3):
        beside = sign_appointment(direct, TWO)
        async with direct.redis.pipeline(transaction=True) as burst:
            burst.delete(NAMES.receipts(ONE))
            for _ in range(MAX_STREAM_BYTES // len(junk) + 4 * MAX_BATCH):
                burst.xadd(NAMES.incoming(ONE), {"e": junk})
            burst.xadd(NAMES.incoming(TWO), {"e": beside})
            await burst.execute()

        await wait_until_recorded(direct, TWO, beside)
        await wait_for_problem(direct, ONE, Code.BUSY)
        assert await direct.redis.xlen(NAMES.incoming(ONE)) == 0
        jws = sign_appointment(direct, ONE)
        await add(direct, ONE, jws)
        await wait_until_recorded(direct, ONE, jws)
        answers = [
            receipt[b"answer"]
            for receipt in await read_receipts(direct, ONE)
            if b"answer" in receipt
        ]
        assert sum(json.loads(answer)["code"] != Code.BUSY for answer in answers) <= MAX_BATCH


async def test_a_flood_of_good_events_waits_in_its_own_stream_while_their_service_is_behind(
    tmp_path: Path,
) -> None:
    async with running_stack(tmp_path, origin=REAL) as house:
        async with running_service(house, "units"):
            await grant_direct_access(house, ONE)
        signed = []
        for _ in range(MAX_INBOX_BACKLOG + 200):
            signed.append(sign_appointment(house, ONE))
            house.moved(ONE, signed[-1])
        async with house.redis.pipeline(transaction=False) as many:
            for jws in signed:
                many.xadd(NAMES.incoming(ONE), {"e": jws})
            await many.execute()

        async def full() -> bool:
            return await house.log.pending("units") > MAX_INBOX_BACKLOG

        await until(full, "nothing was drained")

        async def told_why() -> bool:
            return bool(house.app.state.draining.stream_errors())

        await until(told_why, "nobody says why nothing is drained")
        assert await house.log.pending("units") <= MAX_INBOX_BACKLOG + MAX_BATCH
        assert await house.redis.xlen(NAMES.incoming(ONE)) >= 200 - MAX_BATCH
        async with running_service(house, "units"):
            last = parse_jws(signed[-1]).hash.encode()

            async def recorded_all() -> bool:
                return any(one[b"hash"] == last for one in await read_receipts(house, ONE))

            await until(recorded_all, "the last one was not recorded")
        recorded_ones = [entry for entry in await house.entries() if entry.is_recorded]
        assert sum(
            APPOINTED.encode() in parse_jws(one.jws or b"").payload for one in recorded_ones
        ) == len(signed)


async def test_receipts_are_the_latest_thousand(direct: DoorStack) -> None:
    async with direct.redis.pipeline(transaction=False) as many:
        for number in range(1500):
            many.xadd(NAMES.incoming(TWO), {"e": f"rác {number}"})
        await many.execute()

    async def drained() -> bool:
        return await direct.redis.xlen(NAMES.incoming(TWO)) == 0

    await until(drained, "not drained")
    assert 1000 <= await direct.redis.xlen(NAMES.receipts(TWO)) <= 1100


async def test_revoked_a_stream_is_drained_no_more_and_granted_again_it_is(
    direct: DoorStack,
) -> None:
    await submit_as_authority(direct, REVOKED, {"unit": TWO, "reason": "Đổi hệ thống"})
    with pytest.raises(AccessNotGrantedError):
        await RedisAccessManager(direct.redis).grant(TWO, DIGEST)
    draining = direct.app.state.draining

    async def left() -> bool:
        return not draining.followers[TWO].subscriber.running

    await until(left, "it is still followed")
    jws = sign_appointment(direct, TWO)
    await add(direct, TWO, jws)
    await direct.goes_on()
    assert await direct.redis.xlen(NAMES.incoming(TWO)) == 1
    assert await direct.entry_of(jws) is None
    await submit_as_authority(direct, GRANTED, {"unit": TWO, "basis": "QĐ 4"})
    await wait_until_recorded(direct, TWO, jws)


async def test_a_unit_without_access_is_not_followed(direct: DoorStack) -> None:
    await add(direct, "SOC", "rác")
    await direct.goes_on()
    assert set(direct.app.state.draining.followers) == {ONE, TWO}
    assert await direct.redis.xlen(NAMES.incoming("SOC")) == 1


async def test_the_rest_of_a_batch_is_read_again_if_another_door_took_its_start(
    direct: DoorStack, monkeypatch: pytest.MonkeyPatch
) -> None:
    await grant_direct_access(direct, "SOD")
    admit = RedisLog.admit

    async def lose_race(self: RedisLog, items: Any, **options: Any) -> Any:
        if options.get("drain") is not None:
            monkeypatch.undo()
            await direct.redis.hset(NAMES.offsets, "in:SOD", "1-0")
        return await admit(self, items, **options)

    monkeypatch.setattr(RedisLog, "admit", lose_race)
    jws = sign_appointment(direct, "SOD")
    async with direct.redis.pipeline(transaction=True) as batch:
        batch.xadd(NAMES.incoming("SOD"), {"e": "taken by the other door"}, "1-0")
        batch.xadd(NAMES.incoming("SOD"), {"e": jws}, "2-0")
        await batch.execute()
    await wait_until_recorded(direct, "SOD", jws)
