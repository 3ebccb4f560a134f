"""The door signs the arrival time of pending events, and an outbox keeps every signature as evidence."""

import asyncio
import json

import httpx
import pytest

from tests.door.stack import AUTHORITY, UNIT_REGISTERED, payload_of, running_service, running_stack
from thidua.client.door_client import DoorClient
from thidua.client.outbox import Outbox, State
from thidua.client.publisher_client import PublisherClient
from thidua.client.receipt_files import KeptReceipts
from thidua.clock import format_ms
from thidua.signing import parse_jws

pytestmark = [pytest.mark.asyncio, pytest.mark.redis]


def parse(lines):
    kept = KeptReceipts()
    for line in lines:
        kept.add(line.encode())
    return kept


def blocking_client(stack):
    """Return a ``DoorClient`` for another thread that reaches the stack's in-process door."""
    loop = asyncio.get_running_loop()

    def forward(request):
        sending = stack.http.request(
            request.method, request.url, content=request.content, headers=request.headers
        )
        response = asyncio.run_coroutine_threadsafe(sending, loop).result()
        return httpx.Response(response.status_code, json=response.json())

    client = DoorClient("http://door")
    client._http = httpx.Client(base_url=client.url, transport=httpx.MockTransport(forward))
    return client


async def test_a_publisher_holds_the_doors_signature_on_the_time_that_the_log_records(tmp_path):
    async with running_stack(tmp_path, origin="so.example.vn/p0") as stack:
        door_key = stack.founding.services["door"].verifying_key
        outbox = Outbox(tmp_path / "outbox")
        client = PublisherClient(
            outbox, stack.publishers[AUTHORITY], blocking_client(stack), wait=0
        )
        for _ in range(2):
            client.queue(UNIT_REGISTERED, AUTHORITY, payload_of(stack.new_unit())["data"])
        await asyncio.to_thread(client.flush)
        await asyncio.to_thread(client.flush)
        tokens = [item.signed.jws for item in outbox.items]
        [arrival] = parse(outbox.evidence()).arrivals
        polled = await stack.http.get(f"/v1/receipts/{arrival.claims.hashes[0]}?signed=true")
        async with running_service(stack, "units"):
            client.wait = 10
            await asyncio.to_thread(client.flush)
            plain = (await stack.post(json.dumps(tokens))).json()
        entries = [await stack.entry_of(token) for token in tokens]

    kept = parse(Outbox(tmp_path / "outbox").evidence())
    assert [item.state for item in outbox.items] == [State.RECORDED] * 2
    assert arrival.claims.hashes == tuple(parse_jws(token).hash for token in tokens)
    assert {format_ms(entry.rx_ms) for entry in entries} == {arrival.claims.rx}
    assert parse(polled.json()["arrival_receipts"]).arrivals[0].claims.rx == arrival.claims.rx
    assert [claims.names(e) for (claims, _), e in zip(kept.receipts, entries, strict=True)] == [
        True
    ] * 2
    assert set(kept.events) == set(arrival.claims.hashes)
    for _, jws in (*kept.receipts, *kept.arrivals):
        jws.verify(door_key)
    assert "arrival_receipts" not in plain
    assert "signed_receipt" not in plain["results"][0]


async def test_a_pending_event_that_redis_lost_is_sent_again_despite_its_arrival_receipt(tmp_path):
    async with running_stack(tmp_path, origin="so.example.vn/p0") as stack:
        outbox = Outbox(tmp_path / "outbox")
        client = PublisherClient(
            outbox, stack.publishers[AUTHORITY], blocking_client(stack), wait=0
        )
        client.queue(UNIT_REGISTERED, AUTHORITY, payload_of(stack.new_unit())["data"])
        await asyncio.to_thread(client.flush)
        [arrival] = parse(outbox.evidence()).arrivals
        await stack.redis.delete(stack.log.names.inbox("units"))
        await stack.redis.hdel(stack.log.names.offsets, "last:units")
        async with running_service(stack, "units"):
            client.wait = 10
            [item] = (await asyncio.to_thread(client.flush)).recorded

    assert arrival.claims.hashes == (item.signed.hash,)
