"""A unit's phone in a hall, which makes the requests of the conference's screen."""

import asyncio
import random
import re
import time
from html import unescape
from http import HTTPStatus
from typing import NamedTuple

from services.portal.core.desk.request_context import ROOT
from tests.bench.page_scripts import script_constant
from tests.support.paths import ROOT as REPOSITORY
from thidua.client.access import ACCESS_HEADER
from thidua.client.door_client import JOSE
from thidua.signing.chain_head import ChainHead


class Timers(NamedTuple):
    """The seconds of one release's scripts."""

    pace: float
    yielding: float
    spread: float
    wait: int

    @classmethod
    def of_source(cls, root):
        follower = "features/conference/static/hall_follower.js"
        names = ("PACE_MS", "YIELD_MS", "SPREAD_MS")
        return cls(
            *(script_constant(follower, name, root) / 1000 for name in names),
            script_constant("core/desk/static/following.js", "WAIT_SECONDS", root),
        )


TIMERS = Timers.of_source(REPOSITORY)
_LIVE = re.compile(r'<div class="room"(.*?)>', re.DOTALL)
_VOTE_LINK = re.compile(r'id="first" href="([^"]*vote-cast[^"]*)"')
_RESULT = '<p class="what">Kết quả</p>'


class Phone:
    """A phone that runs ``following.js`` and ``hall_follower.js``. ``refused`` collects the statuses 429 and 503."""

    def __init__(self, client, publisher, cycle, timers=TIMERS):
        self._timers = timers
        self.unit = publisher.source.rpartition("/")[2]
        self.pages = 0
        self.refused = []
        self.vote_link = None
        self.offered_link = None
        self.has_button = asyncio.get_running_loop().create_future()
        self.has_result = asyncio.get_running_loop().create_future()
        self._client = client
        self._publisher = publisher
        self._cycle = cycle
        self._tag = ""
        self._own = {}
        client.headers[ACCESS_HEADER] = publisher.session()

    async def get(self, address, **options):
        """Return a response that has content, or else ``None``."""
        response = await self._client.get(address, **options)
        if response.status_code in {HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE}:
            self.refused.append(response.status_code)
            return None
        if response.status_code == HTTPStatus.NOT_MODIFIED:
            return None
        return response.raise_for_status()

    async def refresh(self):
        address = f"{ROOT}/{self.unit}/hoi-nghi/{self._cycle}"
        response = await self.get(address, headers={"if-none-match": self._tag})
        if response is None:
            return
        self._tag = response.headers["etag"]
        self.pages += 1
        self._own = dict(
            re.findall(r'data-([\w-]+)(?:="([^"]*)")?', _LIVE.search(response.text)[1])
        )
        self._show(response.text)

    def _show(self, html):
        link = _VOTE_LINK.search(html)
        # The presiding unit's step is the table of hands, with a link to its own vote.
        if link:
            self.vote_link = unescape(link[1])
        if (link or 'class="hand-grid"' in html) and not self.has_button.done():
            self.has_button.set_result(time.monotonic())
        # Until the button, the stage still has the result of the ballot before.
        if _RESULT in html and self.has_button.done() and not self.has_result.done():
            self.has_result.set_result(time.monotonic())

    def _take_offer(self, offer):
        """Show the stage's button to vote. The stage of a release without one has no offer."""
        if offer and self.unit in offer["units"] and not self.has_button.done():
            self.offered_link = f"{ROOT}/{self.unit}/{offer['task']}"
            self.has_button.set_result(time.monotonic())

    async def open_voting_page(self):
        """Load the vote's form with its styles and scripts, as a browser with an empty cache does."""
        link = self.offered_link or self.vote_link
        page = link and await self.get(link)
        if not page:
            return
        seen = set()

        async def load(address):
            if address not in seen:
                seen.add(address)
                response = await self.get(address)
                imports = (
                    re.findall(r'(?:from|import) "\./([\w.-]+)"', response.text) if response else []
                )
                await asyncio.gather(*(load(f"{ROOT}/tep/{name}") for name in imports))

        await asyncio.gather(
            *map(load, re.findall(r'(?:src|href)="([^"]+\.(?:js|css|svg))"', page.text))
        )

    async def send(self, kind, data, at):
        response = await self.get(f"/v1/keys/{self._publisher.kid}/head?service=ballots")
        head = response.json()["heads"]["ballots"]
        if head["seq"]:
            self._publisher.heads["ballots"] = ChainHead(head["seq"], head["hash"])
        jws = self._publisher.sign(kind, self._cycle, data, time=at)
        headers = {"content-type": JOSE, "prefer": "wait=30"}
        response = await self._client.post("/v1/events", content=jws, headers=headers)
        assert response.json().get("outcome") == "recorded", response.text

    async def follow(self, share):
        self._random = random.Random(share)
        self._part = None
        self._due_at = None
        self._fetched_at = 0
        self._rescheduled = asyncio.Event()
        await asyncio.gather(self._wait_on_stage(), self._fetch_when_due())

    def is_current(self):
        """Return whether the phone has its own screen of the stage's phase."""
        return (
            self._part["position"] <= int(self._own["position"])
            or self._part["phase"] == self._own["phase"]
        )

    async def _wait_on_stage(self):
        tag = ""
        after = self._own["position"]
        while True:
            query = {"wait": self._timers.wait, "after": after}
            response = await self.get(
                self._own["stage"], params=query, headers={"if-none-match": tag}
            )
            if response is None:
                self._schedule(self._timers.spread * self._random.random())
                continue
            tag = response.headers["etag"]
            self._part = response.json()
            after = self._part["position"]
            self._reconcile()

    def _reconcile(self):
        part = self._part
        own = self._own
        if part is None or part["position"] <= int(own["position"]):
            return
        since_fetch = time.monotonic() - self._fetched_at
        is_ahead = part["phase"] != own["phase"]
        if "follows-all" in own:
            if is_ahead:
                self._show(part["stage"])
            self._schedule(self._timers.yielding - since_fetch)
            return
        has_voted = part["votes"].get(self.unit, 0) > int(own["position"])
        is_outdated = part["version"] != own["version"] or has_voted
        if is_ahead or not is_outdated:
            self._show(part["stage"])
        delay = self._timers.yielding + self._timers.spread * self._random.random()
        if is_ahead:
            self._take_offer(part.get("offer"))
            self._schedule(delay)
        elif is_outdated:
            self._schedule(max(delay, self._timers.pace - since_fetch))

    def _schedule(self, delay):
        due_at = time.monotonic() + delay
        if self._due_at is None or due_at < self._due_at:
            self._due_at = due_at
            self._rescheduled.set()

    async def _fetch_when_due(self):
        while True:
            self._rescheduled.clear()
            try:
                async with asyncio.timeout(self._due_at and self._due_at - time.monotonic()):
                    await self._rescheduled.wait()
            except TimeoutError:
                await self.refresh()
                self._due_at = None
                self._fetched_at = time.monotonic()
                self._reconcile()
