"""Requests that wait for a part which is rendered once for all."""

import asyncio
import threading

import httpx
import pytest
from fastapi import FastAPI

from services.common.access.guard import READER
from services.portal.core import live_parts
from services.portal.core.live_parts import LiveParts, Part, PollParameters
from services.portal.core.log_watcher import LogWatcher
from services.portal.core.rendering.errors import add_error_handlers
from services.reporting.engine.snapshot import NoReadModelsError, read_snapshot
from tests.archive.growing_log import adjustment, growing_log
from tests.reporting.entries import unit
from tests.support.waiting import until


class Site:
    """A site whose only part is the projected position, rounded down to a multiple of ``step``."""

    def __init__(self, log):
        self.log = log
        self.step = 1
        self.readers_seen = []
        self.error = None
        self.is_coalescing = False
        self.watcher = LogWatcher(log.source)
        self.parts = LiveParts(self.watcher)
        app = FastAPI()
        add_error_handlers(app, render_page=None)

        @app.get("/v1/part")
        async def part(poll: PollParameters):
            READER.set("the first reader")
            return await self.parts.respond(poll, "key", self.render)

        self.client = httpx.AsyncClient(transport=httpx.ASGITransport(app), base_url="http://site")

    def render(self, shown, age):
        self.readers_seen.append(READER.get())
        if self.error:
            raise self.error
        if self.is_coalescing:
            return shown
        with read_snapshot(self.log.engine) as read:
            return Part(read.position, {"rounded": read.position // self.step})

    async def get(self, tag="", wait=25, **query):
        return await self.client.get(
            "/v1/part", params={"wait": wait, **query}, headers={"if-none-match": tag}
        )

    async def waiting(self, count=1, wait=25):
        """Return *count* requests that have the current part, once they all wait."""
        tag = (await self.get()).headers["etag"]
        polls = [asyncio.create_task(self.get(f"W/{tag}", wait)) for _ in range(count)]
        await until(lambda: self.parts.waiting == count, "all requests wait")
        return polls


@pytest.fixture
async def site(tmp_path):
    with growing_log(tmp_path) as log:
        site = Site(log)
        async with site.client:
            yield site
        site.watcher.leave()
        await until(lambda: not site.parts._broadcasts, "no part is kept")


async def test_waiting_pages_hold_no_thread_or_connection_and_share_one_rendering(site):
    polls = await site.waiting(60)
    await until(lambda: site.log.engine.pool.checkedout() == 0, "no database connection")
    assert threading.active_count() < 20
    renderings = len(site.readers_seen)
    position = site.log.adjust()
    assert [one.json()["position"] for one in await asyncio.gather(*polls)] == [position] * 60
    assert len(site.readers_seen) == renderings + 1


async def test_a_rendering_does_not_know_who_asked_first(site):
    await site.get()
    assert site.readers_seen == [None]


async def test_a_refusal_wakes_the_pages(site, monkeypatch):
    monkeypatch.setattr(live_parts, "REFRESH_SECONDS", 3600)
    [poll] = await site.waiting()
    site.log.entries.refuse(unit("LCH"), adjustment(), "NOT_AUTHORISED", {})
    site.log.commit()
    assert (await poll).json()["position"] == len(site.log.entries.raw)


async def test_an_entry_that_changes_nothing_wakes_no_page(site):
    site.step = len(site.log.entries.raw) + 2
    [poll] = await site.waiting()
    site.log.adjust()
    await until(lambda: len(site.readers_seen) == 2, "the part is rendered again")
    position = site.log.adjust()
    answer = await poll
    assert answer.json() == {"position": position, "tag": answer.headers["etag"], "rounded": 1}


async def test_a_postponed_part_is_rendered_without_a_further_entry(site, monkeypatch):
    monkeypatch.setattr(live_parts, "REFRESH_SECONDS", 3600)
    [poll] = await site.waiting()
    site.is_coalescing = True
    position = site.log.adjust()
    await until(lambda: len(site.readers_seen) > 2, "it is asked again")
    assert not poll.done()
    site.is_coalescing = False
    assert (await poll).json()["position"] == position


async def test_a_stalled_archive_does_not_freeze_a_page(site, monkeypatch):
    monkeypatch.setattr(live_parts, "REFRESH_SECONDS", 0.3)
    [poll] = await site.waiting()
    site.log.entries.publish_event(unit("LCH"), adjustment())
    site.log.project()
    assert (await poll).json()["position"] == len(site.log.entries.raw)


async def test_a_page_that_is_ahead_of_this_process_waits_for_it(site):
    position = len(site.log.entries.raw) + 1
    poll = asyncio.create_task(site.get(after=position))
    await until(lambda: site.readers_seen, "the older part is rendered")
    site.log.adjust()
    assert (await poll).json()["position"] == position


async def test_a_page_that_is_ahead_of_a_restored_log_gets_the_part_when_its_wait_expires(site):
    response = await site.get(wait=1, after=9999)
    assert response.json()["position"] == len(site.log.entries.raw)


async def test_an_expired_wait_is_answered_with_not_modified(site):
    [poll] = await site.waiting(wait=1)
    assert (await poll).status_code == 304


@pytest.mark.parametrize("query", [{}, {"wait": ""}, {"wait": 0}, {"wait": 26}])
async def test_a_request_must_give_its_wait(site, query):
    response = await site.client.get("/v1/part", params=query)
    assert (response.status_code, response.json()["path"]) == (404, "wait")


async def test_a_failed_rendering_is_told_to_the_waiting_pages_and_tried_again(site):
    polls = await site.waiting(2)
    site.error = NoReadModelsError()
    position = site.log.adjust()
    assert [one.status_code for one in await asyncio.gather(*polls)] == [503, 503]
    site.error = None
    assert (await site.get()).json()["position"] == position


async def test_the_number_of_waiting_pages_is_limited(site, monkeypatch):
    monkeypatch.setattr(live_parts, "MAX_WAITING_PAGES", 2)
    polls = await site.waiting(2)
    assert (await site.get()).json()["code"] == "BUSY"
    site.log.adjust()
    await asyncio.gather(*polls)
    assert (await site.get()).status_code == 200


async def test_a_stopping_process_releases_its_waiting_pages(site, monkeypatch):
    monkeypatch.setattr(live_parts, "REFRESH_SECONDS", 3600)
    [poll] = await site.waiting()
    site.watcher.leave()
    assert (await poll).status_code == 503


async def test_a_part_that_nobody_asks_for_is_dropped(site, monkeypatch):
    monkeypatch.setattr(live_parts, "LINGER_SECONDS", 0)
    await site.get()
    site.log.adjust()
    await until(lambda: not site.parts._broadcasts, "the part is dropped")
