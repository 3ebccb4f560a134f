"""Who writes a program for the door finds every event type there, with its schema and an example that is right."""

import json

import httpx
import pytest
from jsonschema import Draft202012Validator
from pydantic import SecretStr

from services.common.event_examples import EXAMPLES
from services.door.app import create_app
from services.door.settings import DoorSettings
from tests.door.event_examples import document_text
from tests.door.stack import REAL
from thidua.contracts import CONTRACTS
from thidua.refusals import CATALOGUE, Stage


@pytest.fixture
def door() -> httpx.AsyncClient:
    app = create_app(DoorSettings(origin=REAL, redis_url=SecretStr("redis://127.0.0.1:1/0")))
    return httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://door")


async def test_every_type_is_listed_and_its_example_fits_its_schema(
    door: httpx.AsyncClient,
) -> None:
    async with door:
        listed = (await door.get("/v1/event-types")).json()["event_types"]
        assert [one["type"] for one in listed] == [*CONTRACTS]
        for one in listed:
            told = (await door.get(one["address"])).json()
            assert told.items() >= one.items()
            Draft202012Validator(told["schema"]).validate(told["example"]["data"])


async def test_a_type_that_there_is_not_is_not_found(door: httpx.AsyncClient) -> None:
    async with door:
        assert (await door.get("/v1/event-types/thidua.units.nothing.v1")).status_code == 404


async def test_a_refusal_is_listed_with_the_status_that_it_is_answered_with(
    door: httpx.AsyncClient,
) -> None:
    async with door:
        listed = (await door.get("/v1/refusals")).json()["refusals"]
    in_log = {code for code, row in CATALOGUE.items() if row.stage in (Stage.FORM, Stage.RULE)}
    assert {one["status"] for one in listed if one["code"] in in_log} == {422}


def test_the_examples_are_those_of_the_contracts() -> None:
    assert EXAMPLES.read_text(encoding="utf-8") == document_text()
    assert json.loads(document_text()).keys() == CONTRACTS.keys()
