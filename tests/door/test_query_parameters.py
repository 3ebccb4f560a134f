"""Every query parameter that the door's document offers has an effect, and types are spelt as in the read API."""

import json

import pytest

from tests.door.openapi_document import document
from tests.door.stack import AUTHORITY
from thidua.contracts import units as u
from thidua.signing import parse_jws

pytestmark = pytest.mark.asyncio(loop_scope="module")

VALUES = {
    "dry_run": "true",
    "signed": "true",
    "original": "true",
    "after": "100000",
    "limit": "1",
    "service": "units",
}


async def test_each_documented_parameter_changes_the_answer(house, subtests):
    await house.heads_from_log()
    publisher = house.publishers[AUTHORITY]
    event = house.new_unit()
    await house.send(AUTHORITY, event)
    sent = json.loads(parse_jws(event).payload)
    repeat = publisher.sign(sent["type"], sent["subject"], sent["data"], event_id=sent["id"])
    await house.send(AUTHORITY, repeat)
    places = {"event_hash": parse_jws(repeat).hash, "code": AUTHORITY, "kid": publisher.kid}
    bodies = {
        "post": {"content": house.new_unit(), "headers": {"content-type": "application/jose"}}
    }
    for path, operations in document()["paths"].items():
        for method, operation in operations.items():
            for name in (
                one["name"] for one in operation.get("parameters", ()) if one["in"] == "query"
            ):
                with subtests.test(path=path, name=name):
                    given, plain = [
                        await house.http.request(
                            method, path.format(**places), params=query, **bodies.get(method, {})
                        )
                        for query in ({name: VALUES[name]}, {})
                    ]
                    assert given.is_success
                    assert given.text != plain.text


@pytest.mark.parametrize("spelling", ["report-submitted", "thidua.units.report-submitted"])
async def test_the_catalogue_takes_a_type_without_its_version(house, spelling):
    newest = await house.http.get(f"/v1/event-types/{u.ReportSubmittedV3.TYPE}")
    assert (await house.http.get(f"/v1/event-types/{spelling}")).json() == newest.json()
