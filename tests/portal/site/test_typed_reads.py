"""The typed reads and paged lists of both clients, on the site of the year 2020 and on the fake."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from datetime import date, datetime
from decimal import Decimal
from functools import partial

import httpx
import pytest
from pydantic import TypeAdapter, ValidationError

import thidua
from tests.shared.publishing.either_client import KINDS, collect
from thidua import reads
from thidua.client import typed_reads
from thidua.clock import LOCAL

YEAR = "BVHTTDL/BGPB/2020"
ROUTES = {
    name: route for name, route in vars(typed_reads).items() if type(route) is typed_reads.Route
}
FROM_ELSEWHERE_IN_THE_ANSWER = {
    "OFFICERS.position",
    "PLEDGE.position: null",
    "BALLOTS.chosen",
    "BALLOTS.outdated",
    "PLEDGE.outdated",
}
REPORT = thidua.events.ReportSubmitted(unit="LCA", kind="yearly")


def ask(site, request):
    async def send():
        async with httpx.AsyncClient(transport=httpx.ASGITransport(site)) as http:
            return await http.get(request.url)

    with ThreadPoolExecutor(1) as thread:
        answer = thread.submit(asyncio.run, send()).result()
    return httpx.Response(answer.status_code, json=answer.json())


@pytest.fixture
def fake():
    return thidua.testing.FakeClient()


@pytest.fixture(params=KINDS)
def client(request, site, fake):
    fake._transport = httpx.MockTransport(partial(ask, site))
    return KINDS[request.param](fake)


def alternatives(schema, document):
    if "$ref" in schema:
        for part in schema["$ref"].split("/")[1:]:
            document = document[part]
        return [document]
    return (
        schema.get("anyOf") and [x for one in schema["anyOf"] for x in alternatives(one, document)]
    ) or [schema]


def misfits(ours, theirs, documents, place):
    """Yield where the server's schema allows a value that a model does not, or lacks one of its fields."""
    own = {one.get("type"): one for one in alternatives(ours, documents[0])}
    for given in alternatives(theirs, documents[1]):
        kind = given.get("type")
        if kind not in own:
            yield f"{place}: {kind}"
        elif kind == "array":
            yield from misfits(own[kind]["items"], given["items"], documents, place)
        elif "properties" in given:
            for name, field in own[kind]["properties"].items():
                if name in given["properties"]:
                    yield from misfits(
                        field, given["properties"][name], documents, f"{place}.{name}"
                    )
                else:
                    yield f"{place}.{name}"


def test_the_models_fit_the_servers_openapi_document(site):
    document = site.openapi()
    found = set()
    for name, route in ROUTES.items():
        path = route.template.format(subject="{authority}/{cluster}/{year}", unit="{code}")
        operation = document["paths"][path]["get"]
        [answer] = alternatives(
            operation["responses"]["200"]["content"]["application/json"]["schema"], document
        )
        ours = TypeAdapter(route.kind).json_schema()
        found.update(misfits(ours, answer["properties"]["data"], (ours, document), name))
        method = getattr(thidua.Client, f"read_{name.lower()}")
        has_history = any(one["name"] == "as_of" for one in operation["parameters"])
        assert ("as_of" in method.__annotations__) == has_history
    assert (len(ROUTES), found) == (7, FROM_ELSEWHERE_IN_THE_ANSWER)


async def test_the_year_2020_is_read_with_exact_figures_and_dates(client):
    [report] = await client.read_reports(YEAR)
    ranking = await client.read_ranking(YEAR)
    flag, *_ = await client.read_ballots(YEAR)
    officers = await client.read_officers(YEAR)
    pledge = await client.read_pledge(YEAR)
    tasks = await client.read_tasks(lang="en")

    assert (report.kind, report.rx) == ("yearly", datetime(2020, 10, 30, 9, tzinfo=LOCAL))
    second = ranking.row("LCH")
    assert (second.rank, second.total, second.tie) == (2, Decimal("98.5"), "base")
    assert ("bonus", Decimal(2)) in [(one.kind, one.points) for one in second.reasons]
    assert ranking.row("BNV") is None
    assert (flag.about, flag.state, flag.votes["LSN"], len(flag.passed)) == (
        "co-bo",
        "decided",
        6,
        3,
    )
    assert (officers.chair.unit, officers.chair.on) == ("LCH", date(2019, 11, 20))
    assert (pledge.state, {one.answer for one in pledge.signatures}) == ("sent", {"signed"})
    assert {"unit": "LCA", "kind": "yearly"} in [task.ids for task in tasks]
    with pytest.raises(ValidationError):
        ranking.version = 2
    with pytest.raises(TypeError):
        flag.votes["LSN"] = 7


@pytest.mark.parametrize("as_of", [60, date(2020, 11, 1), datetime(2020, 11, 13, 8, tzinfo=LOCAL)])
async def test_a_read_as_of_an_earlier_moment_has_no_ranking_yet(client, as_of):
    assert await client.read_ranking(YEAR, as_of=as_of) is None


async def test_a_paged_list_is_iterated_to_its_end(client, fake):
    whole = fake.read("/v1/timeline", most=200, unit="LCA")
    assert (len(whole.data) > 20, whole.document["next"]) == (True, None)
    reading = client.read_all("/v1/timeline", most=7, unit="LCA")
    is_async = isinstance(client, thidua.AsyncClient)
    assert (await collect(reading) if is_async else list(await reading)) == whole.data
    with pytest.raises(thidua.RejectError, match="list"):
        next(fake.read_all(f"/v1/cycles/{YEAR}/officers"))


def test_a_later_servers_fields_and_states_are_accepted_and_a_changed_field_is_named(fake):
    ballot = {
        "ballot": "b",
        "about": "co",
        "state": "postponed",
        "added": 1,
        "tie": {"chosen": ["LCA"]},
    }
    fake.answer(f"/v1/cycles/{YEAR}/ballots", [ballot])
    assert fake.read_ballots(YEAR) == (
        reads.Ballot(ballot="b", about="co", state="postponed", chosen=("LCA",)),
    )

    fake.answer(f"/v1/cycles/{YEAR}/ballots", [ballot | {"round": "first"}])
    with pytest.raises(thidua.RejectError, match=r"0\.round"):
        fake.read_ballots(YEAR)


def test_a_result_that_the_answer_lists_as_outdated_says_so():
    ballots = [{"ballot": name, "about": "co", "state": "decided"} for name in ("one", "two")]
    outdated = [{"kind": "ballot", "name": "two"}, {"kind": "pledge", "name": None}]
    read = typed_reads.BALLOTS.parse("", {"data": ballots, "outdated": outdated, "position": 9})
    pledge = {"data": {"version": 1, "state": "sent"}, "outdated": outdated, "position": 9}
    assert [one.outdated for one in (*read, typed_reads.PLEDGE.parse("", pledge))] == [
        False,
        True,
        True,
    ]


def test_the_fake_returns_the_typed_results_that_it_is_given(site):
    real = thidua.testing.FakeClient()
    real._transport = httpx.MockTransport(partial(ask, site))
    names = ("reports", "ranking", "ballots", "officers", "pledge")
    results = {name: getattr(real, f"read_{name}")(YEAR) for name in names}
    fake = thidua.testing.FakeClient()

    fake.answer_year(YEAR, **results)
    fake.answer_tasks(*real.read_tasks())
    fake.answer_unit(real.read_unit())

    assert {name: getattr(fake, f"read_{name}")(YEAR) for name in names} == results
    assert fake.read_tasks() == real.read_tasks() != ()
    assert fake.read_unit() == real.read_unit()
    assert [one.year for one in fake.read_unit().awards] == [2020]


def test_a_site_that_lags_gives_no_stale_result_but_one_that_lost_the_event_answers(fake):
    def lagging(request):
        if request.url.path == "/v1/clusters":
            return httpx.Response(200, json={"data": [], "position": 0})
        return fake._site.handle_request(request)

    fake.answer_year(YEAR)
    assert fake.publish(REPORT, YEAR)
    fake._transport = httpx.MockTransport(lagging)
    fake._timeout = 0.01
    with pytest.raises(thidua.RetryError):
        fake.read_ranking(YEAR)

    fake.restore(0, declared=False)
    assert fake.read_ranking(YEAR) is None


@pytest.mark.parametrize("own", [None, 3])
def test_a_results_position_is_the_answers_and_not_its_events(own):
    answer = {"data": {"version": 1, "state": "sent", "position": own}, "position": 9}
    assert typed_reads.PLEDGE.parse("", answer).position == 9
