"""Drafts between two people of a unit: handed over, seen, returned, signed; and nobody else's to see or to fill up."""

import uuid
from typing import Any

import pytest
import pytest_asyncio

from services.door.drafts import MAX_DRAFTS, RETENTION_DAYS
from tests.door.drafters import FORM, Person, holder
from tests.door.stack import AUTHORITY, NAMES, REPORT, DoorStack
from thidua.client.key_request import KeyRequest
from thidua.signing import Algorithm, SigningKey

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest.fixture
def head(year: DoorStack) -> Person:
    """Who signs for the unit SOA."""
    return holder(year, year.publishers["SOA"])


@pytest_asyncio.fixture(loop_scope="module")
async def clerk(year: DoorStack) -> Person:
    """Who prepares for SOA, with a key that signs nothing."""
    return await registered(year, f"SOA/{uuid.uuid4().hex[:8]}")


async def registered(year: DoorStack, kid: str) -> Person:
    key = SigningKey.generate(Algorithm.ES256)
    asked = KeyRequest.of(
        key, origin=year.founding.origin, owner="/units/SOA", kid=kid, use="prepare"
    )
    await says(year, "SOA", asked.key.TYPE, asked.key.model_dump(mode="json"), AUTHORITY)
    return Person(year, kid, key)


async def says(year: DoorStack, who: str, wire_type: str, data: Any, subject: str) -> None:
    answer = await year.send(who, year.sign(who, wire_type, data, subject=subject))
    assert answer.json()["outcome"] == "recorded", answer.text


async def test_a_draft_is_handed_over_and_returned_and_each_sees_the_others_changes(
    head: Person, clerk: Person
) -> None:
    name = str(uuid.uuid4())
    assert (await clerk.ask("PUT", name, FORM)).status_code == 200

    [waiting] = [one for one in await head.sees() if one["id"] == name]
    assert (waiting["by"], waiting["key"], waiting["title"]) == (clerk.kid, "active", "Nộp báo cáo")
    assert "fields" not in waiting
    returned = {**FORM, "after": 1, "reason": "Thiếu số liệu quý IV"}
    assert (await head.ask("PUT", name, returned)).status_code == 200

    seen = (await clerk.ask("GET", name)).json()
    assert (seen["by"], seen["reason"]) == (head.kid, "Thiếu số liệu quý IV")
    for after, text in ((2, "11/12"), (3, "10/12")):
        mended = {**FORM, "fields": [["summary", text]], "after": after}
        assert (await clerk.ask("PUT", name, mended)).json()["version"] == after + 1

    seen = (await head.ask("GET", name)).json()
    assert (seen["before"], seen["fields"]) == (FORM["fields"], [["summary", "10/12"]])
    assert "reason" not in seen

    assert (await head.ask("DELETE", name)).status_code == 204
    assert (await clerk.ask("GET", name)).status_code == 404


async def test_of_two_who_edit_one_draft_the_second_is_told_and_may_replace_it(
    head: Person, clerk: Person
) -> None:
    name = str(uuid.uuid4())
    await clerk.ask("PUT", name, FORM)
    await head.ask("PUT", name, {**FORM, "after": 1})

    late = await clerk.ask("PUT", name, {**FORM, "after": 1})

    assert (late.status_code, late.json()["code"]) == (409, "DRAFT_CHANGED")
    assert head.kid in late.json()["detail_vi"]
    assert (await clerk.ask("PUT", name, {**FORM, "after": 2})).status_code == 200
    await clerk.ask("DELETE", name)


async def test_a_draft_that_the_door_has_lost_is_handed_over_again_as_it_is(clerk: Person) -> None:
    name = str(uuid.uuid4())
    assert (await clerk.ask("PUT", name, {**FORM, "after": 7})).json()["version"] == 8
    await clerk.ask("DELETE", name)


async def test_once_its_event_is_recorded_a_draft_is_gone_and_cannot_come_back(
    year: DoorStack, head: Person, clerk: Person
) -> None:
    name = str(uuid.uuid4())
    await clerk.ask("PUT", name, FORM)
    report = {"unit": "SOA", "kind": "half-year"}
    answer = await year.send("SOA", year.sign("SOA", REPORT, report, event_id=name))
    assert answer.json()["outcome"] == "recorded", answer.text

    assert name not in [one["id"] for one in await head.sees()]
    for method, document in (("GET", None), ("DELETE", None), ("PUT", {**FORM, "after": 1})):
        told = await clerk.ask(method, name, document)
        assert (told.status_code, told.json()["code"]) == (410, "DRAFT_SIGNED")
    assert await kept(year, "units/SOA") == []


async def test_drafts_are_their_units_alone_and_a_revoked_key_reads_and_writes_none(
    year: DoorStack, head: Person
) -> None:
    leaver = await registered(year, "SOA/leaver")
    name = str(uuid.uuid4())
    await leaver.ask("PUT", name, FORM)
    other = holder(year, year.publishers["SOB"])
    assert await other.sees() == []
    assert (await other.ask("GET", name)).status_code == 404

    lost = {"kid": leaver.kid, "reason": "Chuyển công tác"}
    await says(year, "SOA", "thidua.units.key-revoked.v1", lost, AUTHORITY)

    assert (await leaver.ask("GET")).json()["code"] == "KEY_EXPIRED"
    assert (await leaver.ask("PUT", name, {**FORM, "after": 1})).json()["code"] == "KEY_EXPIRED"
    [left] = await head.sees()
    assert (left["by"], left["key"]) == (leaver.kid, "revoked")
    await head.ask("DELETE", name)


async def test_a_unit_fills_its_own_places_and_no_more(year: DoorStack, head: Person) -> None:
    other = holder(year, year.publishers["SOB"])
    large = {**FORM, "fields": [["summary", "x" * 59_000]]}
    names = [str(uuid.uuid4()) for _ in range(MAX_DRAFTS + 1)]
    told = [(await other.ask("PUT", name, large)).status_code for name in names]
    assert told == [200] * 16 + [413] * 5, "a million bytes in all"
    for name in names[:16]:
        await other.ask("DELETE", name)

    told = [(await other.ask("PUT", name, FORM)).status_code for name in names]
    assert told == [200] * MAX_DRAFTS + [413]
    full = await other.ask("PUT", names[-1], FORM)
    assert full.json()["code"] == "DRAFTS_FULL"
    assert (await head.ask("PUT", names[-1], FORM)).status_code == 200
    again = {**FORM, "after": 1}
    assert (await other.ask("PUT", names[0], again)).status_code == 200, "a full unit still edits"
    for place in await kept(year, "units/SOB"):
        assert 0 < await year.redis.ttl(place) <= RETENTION_DAYS * 86_400
    for name in names[:MAX_DRAFTS]:
        await other.ask("DELETE", name)
    await head.ask("DELETE", names[-1])


async def test_a_statement_is_good_for_its_own_request_only(year: DoorStack, clerk: Person) -> None:
    name = str(uuid.uuid4())
    wrong = [
        ({"request": f"GET /v1/drafts/{name}"}, "REQUEST_INVALID"),
        ({"hash": "0" * 64}, "REQUEST_INVALID"),
        ({"aud": "so.khac.vn/p0"}, "AUDIENCE_WRONG"),
        ({"exp": 1}, "STATEMENT_EXPIRED"),
    ]
    for changed, code in wrong:
        assert (await clerk.ask("PUT", name, FORM, **changed)).json()["code"] == code
    stranger = Person(year, clerk.kid, SigningKey.generate(Algorithm.ES256))
    assert (await stranger.ask("GET")).json()["code"] == "SIGNATURE_INVALID"
    assert (await year.http.get("/v1/drafts")).json()["code"] == "REQUEST_INVALID"
    malformed = await clerk.ask("PUT", name, {**FORM, "task": "../x"})
    assert (malformed.status_code, malformed.json()["path"]) == (400, "task")
    assert await clerk.sees() == []


async def kept(year: DoorStack, owner: str) -> list[str]:
    places = [NAMES.draft(owner, place) for place in range(MAX_DRAFTS)]
    return [place for place in places if await year.redis.exists(place)]
