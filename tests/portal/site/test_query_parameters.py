"""Every query parameter that the read API's document offers is applied or refused."""

import json

import pytest

from tests.ballots.secret_ballots.phieu_kin import NAME
from tests.portal.support.sites import followed, seal, site_on
from tests.reporting.entries import CYCLE, NEXT, unit
from tests.reporting.year import event_at, year_2020
from tests.shared.contracts.schemas import GOLDEN
from thidua.contracts import pledges as p
from thidua.contracts import units as u

VALUES = {
    "as_of": (None, "12"),
    "after": ("0", "20"),
    "before": (None, "2"),
    "limit": ("1", "2"),
    "most": ("1", "2"),
    "type": (None, "pledge-signed"),
    "unit": (None, "DBN"),
    "cluster": (None, "BVHTTDL/BGPB"),
    "subject": (CYCLE, "BVHTTDL"),
    "cycle": (CYCLE, NEXT),
    "lang": ("vi", "en"),
    "bound_to_log": ("true", "false"),
    "field": (None, "không có"),
    "place": (None, "không có"),
    "version": ("1", "9"),
    "since": ("2019-01-01", "2021-01-01"),
    "starts": ("AAAAAAAA", "BBBBBBBB"),
    # A valid wait changes only the time of the answer, which the feed's own tests check.
    "wait": ("0", "26"),
}
"""Two values of each parameter, which must give different answers. A required parameter otherwise has the first."""


@pytest.fixture
async def fuller_year(tmp_path, visit):
    """Provide a reader of the year 2020 with something in each list that has a filter."""
    log = year_2020()
    for kind in (p.ExampleReported, u.TypingErrorStated):
        example = json.loads((GOLDEN / f"{kind.TYPE}.json").read_bytes())
        data = kind.model_validate_json(json.dumps(example["data"]))
        log.publish_event(unit("LCA"), data, CYCLE)
    log.publish_event(
        unit("LCA"), u.ReportSubmitted(unit="LCA", kind="yearly"), CYCLE, correction="Gõ nhầm"
    )
    with followed(log, tmp_path) as engine:
        async with visit(site_on(engine, seal(log, tmp_path / "archive"))) as reader:
            yield reader


async def test_each_documented_parameter_changes_the_answer(fuller_year, secret_reader, subtests):
    client = fuller_year
    keys = (await client.get("/v1/keys")).json()["data"]
    values = VALUES | {
        "hash": (event_at(64), event_at(65)),
        "kid": (keys[0]["kid"], keys[-1]["kid"]),
    }
    [refusal, *_] = (await client.get("/v1/refused")).json()["data"]
    places = dict(zip(("authority", "cluster", "year"), CYCLE.split("/"), strict=True))
    places |= {"code": "LCA", "ballot": NAME, "position": refusal["position"]}
    for path, operations in (await client.get("/v1/openapi.json")).json()["paths"].items():
        queried = [
            one for one in operations.get("get", {}).get("parameters", ()) if one["in"] == "query"
        ]
        required = {one["name"]: values[one["name"]][0] for one in queried if one["required"]}
        reader = {True: secret_reader, False: client}["{ballot}" in path]
        for name in (one["name"] for one in queried):
            with subtests.test(path=path, name=name):
                first, second = [
                    await reader.get(path.format(**places), params=given(required | {name: value}))
                    for value in values[name]
                ]
                assert first.status_code == 200, first.url
                assert not second.is_server_error
                # The link to the next page repeats a filter whether or not it was applied.
                assert first.text.partition('"next":"/')[0] != second.text.partition('"next":"/')[0]


def given(query):
    return {name: value for name, value in query.items() if value is not None}


async def routes_that_filter_by_type(client):
    paths = (await client.get("/v1/openapi.json")).json()["paths"]
    found = [
        path
        for path, one in paths.items()
        if "type" in {each["name"] for each in one.get("get", {}).get("parameters", ())}
    ]
    assert len(found) >= 3
    return found


async def test_every_spelling_of_a_type_selects_the_same_entries_in_each_route(client):
    async def positions(path, spelling):
        answer = (await client.get(path, params={"type": spelling})).json()
        return {entry["position"] for entry in answer.get("data") or answer.get("events", ())}

    [refusal, *_] = (await client.get("/v1/refused")).json()["data"]
    for wire_type in (refusal["type"], "thidua.units.report-submitted.v3"):
        spellings = (wire_type.split(".")[2], wire_type.rpartition(".")[0], f"{wire_type[:-1]}1")
        found = {
            path: await positions(path, wire_type)
            for path in await routes_that_filter_by_type(client)
        }
        for path, expected in found.items():
            assert [await positions(path, one) for one in spellings] == [expected] * 3
        assert found["/v1/timeline"] == found["/v1/feed"] | found["/v1/refused"] != set()


async def test_an_unknown_type_is_refused_with_the_nearest_one(client):
    for path in await routes_that_filter_by_type(client):
        answer = await client.get(path, params={"type": "report-submited"})
        assert (answer.status_code, answer.json()["expected"]) == (400, "type=report-submitted")


@pytest.mark.parametrize("path", ["/v1/timeline", "/v1/refused", "/su-kien", "/tu-choi"])
async def test_a_list_refuses_two_values_of_one_filter(client, path):
    assert (await client.get(f"{path}?unit=LCA&unit=LCH")).status_code == 400


async def test_the_document_asks_for_the_access_header_except_on_open_routes(client):
    document = (await client.get("/v1/openapi.json")).json()
    assert document["components"]["securitySchemes"]["access"]["name"] == "Thidua-Access"
    without = {
        path
        for path, one in document["paths"].items()
        if not all("security" in each for each in one.values())
    }
    assert without == {"/v1/archive", "/v1/asyncapi.json"}
