"""The HTTP feed: cursors, filters and long polls."""

import asyncio

import httpx
import pytest
from fastapi import FastAPI

from services.archive import event_source
from services.portal.core.log_watcher import LogWatcher
from services.portal.features.feed import feed
from services.portal.features.feed.feed import add_feed
from tests.archive.growing_log import SECRET, adjustment, growing_log
from tests.reporting.entries import unit
from tests.support.waiting import until


@pytest.fixture
def log(tmp_path):
    with growing_log(tmp_path) as log:
        yield log


@pytest.fixture
def app(log):
    app = FastAPI()
    add_feed(app, LogWatcher(log.source))
    return app


@pytest.fixture
async def get(app):
    transport = httpx.ASGITransport(app)
    async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:

        async def get(status=200, **query):
            response = await client.get("/v1/feed", params=query)
            assert response.status_code == status, response.text
            return response.json()

        yield get


def positions(page):
    return [event["position"] for event in page["events"]]


async def waiting(app, count):
    await until(lambda: app.state.long_polls.waiting == count, f"{count} waiting requests")


@pytest.mark.parametrize("query", [{}, {"unit": "HGI"}])
async def test_small_pages_add_up_to_one_large_page(get, query):
    page, read = {"cursor": "0", "more": True}, []
    while page["more"]:
        page = await get(after=page["cursor"], limit=4, **query)
        read += positions(page)
    assert read == positions(await get(**query))
    assert len(read) > 4


async def test_a_page_ends_at_its_size_limit(get, monkeypatch):
    monkeypatch.setattr(event_source, "MAX_BATCH_BYTES", 1)
    page = await get()
    assert (positions(page), page["more"]) == ([1], True)


@pytest.mark.everyday("feed")
async def test_a_type_matches_in_any_version_and_filters_combine(get):
    names = ("unit-registered", "thidua.units.unit-registered", "thidua.units.unit-registered.v2")
    for name in names:
        page = await get(type=[name, "pledge-signed"], unit="HGI")
        assert [event["data"]["unit"] for event in page["events"]] == ["HGI", "HGI"]
    assert len(positions(await get(type=names[0], cluster="BVHTTDL/BGPB"))) == 0


async def test_the_cursor_advances_although_nothing_matches(get):
    page = await get(type="chair-elected")
    assert page == {"events": [], "cursor": (await get())["cursor"], "more": False}
    assert page == await get(after="latest")


@pytest.mark.parametrize(
    "query",
    [
        {"type": "chair-chosen"},
        {"type": "thidua.ballots.chair-elected.v9"},
        {"unit": "XYZ"},
        {"unit": ""},
        {"cluster": "BGPB"},
        {"cluster": "UBND/BGPB"},
        {"subject": "BVHTTDL"},
        {"after": "-1"},
        {"after": "5\n"},
        {"limit": "0"},
        {"wait": "3600"},
    ],
)
async def test_an_unknown_parameter_or_value_is_an_error_that_names_it(get, query):
    problem = await get(400, **query)
    assert (problem["code"], problem["path"]) == ("PARAMETER_INVALID", *query)


@pytest.mark.parametrize(
    ("query", "suggestion"),
    [
        ({"type": "chair-elect"}, "type=chair-elected"),
        ({"unit": "lca"}, "unit=LCA"),
        ({"cluster": "BGPB"}, "cluster=BVHTTDL/BGPB"),
        ({"wait": "60"}, "wait=0–25"),
    ],
)
async def test_a_mistyped_filter_is_answered_with_the_closest_value(get, query, suggestion):
    assert (await get(400, **query))["expected"] == suggestion


@pytest.mark.parametrize("cursor", ["9999-0123456789abcdef", "5-0123456789abcdef"])
async def test_a_cursor_from_another_history_is_gone(get, cursor):
    assert (await get(410, after=cursor, wait=5))["code"] == "HISTORY_LOST"


async def test_a_page_that_was_served_before_a_withholding_is_masked_after_it(get, log):
    position = log.adjust()
    assert SECRET in str(await get(after=position - 1))
    log.withhold(position)
    assert SECRET not in str(await get(after=position - 1))


async def test_long_polls_hold_no_connection_and_share_one_read(app, get, log, monkeypatch):
    cursor = (await get(after="latest"))["cursor"]
    polls = [asyncio.create_task(get(after=cursor, wait=25)) for _ in range(60)]
    await waiting(app, 60)
    await until(lambda: log.engine.pool.checkedout() == 0, "no database connection")
    reads, read = [], log.source.read
    monkeypatch.setattr(log.source, "read", lambda *a, **k: reads.append(a) or read(*a, **k))
    position = log.adjust()
    assert [positions(page) for page in await asyncio.gather(*polls)] == [[position]] * 60
    assert len(reads) == 1


async def test_a_long_poll_outlasts_other_events_and_a_lagging_projector(app, get, log):
    poll = asyncio.create_task(get(after="latest", unit="HGI", wait=25))
    await waiting(app, 1)
    log.adjust(code="LCA")
    log.entries.publish_event(unit("LCH"), adjustment(code="HGI"))
    log.seal()
    assert positions(await get(after=len(log.entries.raw) - 1)) == []
    log.project()
    assert positions(await poll) == [len(log.entries.raw)]


async def test_a_stopping_server_answers_its_long_polls(app, get):
    poll = asyncio.create_task(get(after="latest", wait=25))
    await waiting(app, 1)
    app.state.leave()
    assert positions(await poll) == []


async def test_the_number_of_waiting_requests_is_limited(app, get, monkeypatch):
    monkeypatch.setattr(feed, "MAX_WAITING_REQUESTS", 1)
    poll = asyncio.create_task(get(after="latest", wait=25))
    await waiting(app, 1)
    assert (await get(503, after="latest", wait=25))["retryable"]
    assert positions(await get())
    app.state.leave()
    await poll


async def test_a_cursor_beyond_the_archive_is_retried_if_another_host_may_be_ahead(get, log):
    log.archive.store_has_peers(has_peers=True)
    assert (await get(503, after="9999-0123456789abcdef"))["code"] == "BUSY"


async def test_a_position_that_is_not_sealed_yet_is_waited_for_and_never_lost(get, log):
    log.adjust(code="LCA")
    log.entries.publish_event(unit("LCH"), adjustment(code="HGI"))
    fresh = len(log.entries.raw)
    assert (await get(503, after=fresh))["code"] == "BUSY"

    poll = asyncio.create_task(get(after=fresh))
    asyncio.get_running_loop().call_later(0.2, log.seal)

    assert positions(await poll) == []
