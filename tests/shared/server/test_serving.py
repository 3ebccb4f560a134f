"""The border of a deciding service: what it knows after a reply was lost, and when it is ready."""

from typing import override

import pytest
from redis.exceptions import ConnectionError as RedisConnectionError

from services.units.domain import JUDGE
from tests.support.memory_log import MemoryLog
from thidua.deciding.batch import Signer
from thidua.log import Admission, Admitted, AppendAnswer, AppendRequest, Names
from thidua.signing import Algorithm, SigningKey
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.app import DecidingService
from thidua_server.service.decoders import InboxBatch
from thidua_server.service.loop import DecisionLoop
from thidua_server.service.stream_reader import new_client

ORIGIN = "sandbox/test"


class LosingReplies(MemoryLog):
    """A log that writes and then does not answer."""

    @override
    async def append(self, request: AppendRequest) -> AppendAnswer:
        await super().append(request)
        raise RedisConnectionError("reset")


async def test_after_a_lost_reply_a_service_finds_out_that_its_append_was_written() -> None:
    log = LosingReplies(opened_for="memory-1")
    signer = Signer("units", ORIGIN, SigningKey.generate(Algorithm.EDDSA))
    judging = DecisionLoop(JUDGE, log, signer, sandbox=True)
    deciding = DecidingService(judging)
    await deciding.start()
    stale = Admission("units", "BVHTTDL/BGPB/2020", "wake", b"BVHTTDL/BGPB/2020", 0)
    admitted = await log.admit([stale], sandbox=True)
    assert isinstance(admitted, Admitted)
    [place] = admitted.places

    batch = InboxBatch.of([(str(place), {b"rx": b"0", b"wake": b"BVHTTDL/BGPB/2020"})])
    with pytest.raises(RedisConnectionError):
        await deciding.decide_and_append(batch)
    assert judging.offset == "0-0"

    await deciding.tick()
    assert judging.offset == place


async def test_a_closed_log_tells_its_reader_why(redis_url: str) -> None:
    client = new_client(redis_url)
    try:
        log = RedisLog(client, Names())
        assert await log.why_closed(0) == "the gate is closed"
        await log.open_gate((await log.gate()).run_id)
        assert await log.why_closed(0) is None
        assert await log.why_closed(7) == ("the log ends at position 0, but was followed to 7")
    finally:
        await client.aclose()
