"""Helpers for units that publish directly to Redis: granting access, adding events and reading receipts."""

import json
from typing import Any, Final

from tests.door.stack import AUTHORITY, KEY_REGISTERED, NAMES, UNIT_REGISTERED, DoorStack
from tests.support.waiting import until
from thidua.signing import Algorithm, parse_jws
lazy from thidua.refusals import Code

GRANTED: Final = "thidua.units.access-granted.v1"
APPOINTED: Final = "thidua.units.delegate-appointed.v1"


async def grant_direct_access(house: DoorStack, code: str) -> None:
    """Register a unit and its key, and grant it direct Redis access."""
    unit = {"unit": code, "name_vi": f"Sở {code}", "short_vi": code, "kind": "other"}
    unit |= {"province": code, "valid_from": "2015-01-01", "basis": "QĐ 2"}
    house.publishers[code] = house.publisher(code, Algorithm.ES256)
    await submit_as_authority(house, UNIT_REGISTERED, unit)
    await submit_as_authority(house, KEY_REGISTERED, house.registration(house.publishers[code]))
    await submit_as_authority(house, GRANTED, {"unit": code, "basis": "QĐ 3"})


async def submit_as_authority(house: DoorStack, wire_type: str, data: dict[str, Any]) -> None:
    """Submit an event as the authority and assert that it is recorded."""
    response = await house.send(
        AUTHORITY, house.sign(AUTHORITY, wire_type, data, subject=AUTHORITY)
    )
    assert response.json()["outcome"] == "recorded", response.text


def sign_appointment(house: DoorStack, publisher: str) -> str:
    """Sign a valid ``delegate-appointed`` event as the next one in the publisher's chain."""
    signer = house.publishers[publisher]
    seq = signer.heads["units"].seq + 1 if "units" in signer.heads else 1
    data = {"unit": publisher, "delegate": f"dai-dien-{seq}", "role_vi": "Chuyên viên"}
    data |= {"commitment": "ab" * 32, "valid_from": "2020-01-01"}
    return house.sign(publisher, APPOINTED, data, subject=AUTHORITY)


async def add(house: DoorStack, publisher: str, token: str | bytes, entry_id: str = "*") -> None:
    await house.redis.xadd(NAMES.incoming(publisher), {"e": token}, id=entry_id)


async def read_receipts(
    house: DoorStack, publisher: str, after: bytes | str = "-"
) -> list[dict[bytes, bytes]]:
    """Return the entries of a publisher's receipt stream."""
    entries = await house.redis.xrange(NAMES.receipts(publisher), min=after)
    return [fields for _, fields in entries]


async def wait_until_recorded(house: DoorStack, publisher: str, jws: str) -> None:
    """Wait until the event's ``recorded`` receipt is in the publisher's stream, then advance the publisher's chain."""
    event_hash = parse_jws(jws).hash.encode()

    async def has_receipt() -> bool:
        receipts = await read_receipts(house, publisher)
        return any(
            receipt[b"hash"] == event_hash and receipt.get(b"outcome") == b"recorded"
            for receipt in receipts
        )

    await until(has_receipt, f"{publisher}: no receipt")
    house.moved(publisher, jws)


async def wait_for_problem(house: DoorStack, publisher: str, code: Code) -> dict[str, Any]:
    """Wait for problem details with this code in a publisher's receipt stream and return them."""
    matches: list[dict[str, Any]] = []

    async def has_problem() -> bool:
        answers = [
            json.loads(receipt[b"answer"])
            for receipt in await read_receipts(house, publisher)
            if b"answer" in receipt
        ]
        matches[:] = [answer for answer in answers if answer["code"] == code]
        return bool(matches)

    await until(has_problem, f"{publisher}: no {code}")
    return matches[-1]
