"""Members' phones in a hall, which keep their screens for as long as ``hall_follower.js`` would."""

import re
from functools import partial

import lxml.html

from services.portal.core.rendering.renderer import Renderer
from services.portal.features.conference.shared_stage import _Stage
from services.portal.site import TEMPLATE_FOLDERS

COUNTDOWN = re.compile(r'data-(seconds|wait)="[^"]*">[\d:]*')


def words(html):
    return " ".join(html.split())


def parts_of(screen):
    """Return the markup of each part. A countdown runs in the browser."""
    return {
        part.get("id"): words(COUNTDOWN.sub("", lxml.html.tostring(part, encoding="unicode")))
        for part in screen.xpath(".//*[@data-part]")
    }


class Phones:
    def __init__(self, desk, client, cycle, units):
        state = desk._site.state
        renderer = Renderer(
            state.long_polls.source.archive, TEMPLATE_FOLDERS, sandbox=desk.is_sandbox
        )
        self.render = partial(_Stage(state.read_models, renderer, state.ledger, "vi").render, cycle)
        self.spared = 0
        """How often a phone showed a new stage without fetching its screen."""
        self.offered = 0
        """How often the stage had a phone's button to vote."""
        self._client = client
        self._cycle = cycle
        self._screens = dict.fromkeys(units)

    async def check(self):
        """Assert that each phone would now show what a reload shows."""
        part = self.render(None, 0)
        for unit, kept in self._screens.items():
            page = await self._client.get(f"/ban-lam-viec/{unit}/hoi-nghi/{self._cycle}")
            fresh = lxml.html.fromstring(page.raise_for_status().text).get_element_by_id("live")
            assert "data-follows-all" not in fresh.attrib
            stage = lxml.html.fragment_fromstring(part.content["stage"], create_parent=True)
            assert words(stage.text_content()) == words(
                fresh.get_element_by_id("stage").text_content()
            )
            assert not _is_outdated(fresh, part, unit)
            self._check_offer(part.content["offer"], unit, fresh)
            if kept is None or _is_outdated(kept, part, unit):
                self._screens[unit] = fresh
                continue
            self.spared += int(kept.get("data-position")) < part.position
            assert parts_of(kept) | {"stage": ""} == parts_of(fresh) | {"stage": ""}

    def _check_offer(self, offer, unit, screen):
        """Assert that the stage offers a unit exactly the first vote that its own screen does."""
        own = screen.xpath(
            ".//*[@id='step'][h2[starts-with(., 'Việc của')]]//a[contains(@href, '/vote-cast.')]"
        )
        offered = []
        if offer and unit in offer["units"]:
            offered.append((f"/ban-lam-viec/{unit}/{offer['task']}", offer["title"]))
            self.offered += 1
        assert offered == [(link.get("href"), link.text) for link in own]


def _is_outdated(screen, part, unit):
    return (
        screen.get("data-phase") != part.content["phase"]
        or screen.get("data-version") != part.content["version"]
        or part.content["votes"].get(unit, 0) > int(screen.get("data-position"))
    )
