"""A scenario played up to a chosen line and continued in browsers, in one process with the real judges."""

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from http import HTTPStatus
from pathlib import Path
from types import TracebackType
from typing import Any, Final, override

import pytest
from playwright.sync_api import Page, expect

from services.ballots.page.routes import build_voting_page_routes
from services.portal.core.desk.request_context import ROOT
from tests.portal.journeys.person import wait_for_outcome
from tests.portal.support.open_desk import OpenDesk
from tests.portal.support.review_questions import confirm_all, confirm_step, name_the_place
from tests.portal.support.sitting import open_key
from tests.shared.server.browser.actions import follow
from tests.support.played import with_lines
from thidua.contracts import SERVICES, EventData, service_of
from thidua.contracts.units import ClockAdvanced, RulebookAdopted, RulebookAdoptedV2
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry
lazy from services.tools.demo.format import Line, Scenario
lazy from thidua.client.door_client import Publisher

WHOLE: Final = [pytest.mark.desk, pytest.mark.long]
"""Marks tests that ``make test-browser`` leaves out."""


def with_rules(year: Scenario, **changed: object) -> Scenario:
    """Return *year* with the rulebook fields in *changed* overridden."""
    lines = (
        line.model_copy(update={"type": RulebookAdoptedV2.TYPE, "data": {**line.data, **changed}})
        if line.type == RulebookAdopted.TYPE
        else line
        for line in year.lines
    )
    return replace(year, lines=tuple(lines))


class PlayedDesk(OpenDesk):
    """A test server for the site and voting page, with a scenario played up to the first line that matches *is_wanted*."""

    voting_page = "/"

    def __init__(self, folder: Path, whole: Scenario, is_wanted: Callable[[Line], bool]) -> None:
        super().__init__(folder, is_wanted, whole)
        self.cycle, self.authority = whole.first_cycle, whole.setup.authority.code
        self.seated: list[Seated] = []
        ballots = self.door._deciders["ballots"]
        origin = self.founding.origin
        self._voting = dict(
            build_voting_page_routes(lambda: ballots.state, origin=origin, sandbox=True)
        )

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        """Close every page first, because an open conference page keeps polling the server."""
        for one in self.seated:
            one.page.goto("about:blank")
        super().__exit__(kind, error, trace)

    @override
    async def app(self, scope: Any, receive: Any, send: Any) -> None:
        """Serve the voting page's routes in addition to the others."""
        await self._voting.get(scope["path"], super().app)(scope, receive, send)

    @property
    def publishers(self) -> dict[str, Publisher]:
        """The publishers that have a key, by code."""
        assert self._player is not None
        return self._player._publishers

    def play_rest(self, said: int) -> None:
        """Play the rest of the scenario, skipping the next *said* lines, which were submitted in a browser."""
        lines, self._waiting = self._waiting[said:], ()
        self.publish_lines(lines)

    def publish_lines(self, lines: Sequence[Line]) -> None:
        """Publish *lines* through the scenario player, without a browser."""
        assert self._player is not None
        for signer in self.publishers.values():
            signer.heads |= {name: self.door.head(signer.kid, name) for name in SERVICES}
        self._player.scenario = with_lines(self._player.scenario, lines)
        self._player.play()
        self._archive_and_project()

    def recorded_data(self, kind: type[EventData]) -> list[Any]:
        """Return the data of all recorded events of type *kind*."""
        entries = (read_entry(position, raw) for position, raw in enumerate(self.door.raw, 1))
        events = (recorded_event(entry) for entry in entries if entry.is_recorded)
        return [event.data for event in events if isinstance(event.data, kind)]

    def decides(self, data: EventData, subject: str, at: datetime, by: str = "") -> None:
        """Publish an event at time *at* without a browser, as the authority or as the publisher *by*."""
        signer, name = self.publishers[by or self.authority], service_of(data.TYPE) or ""
        signer.heads[name] = self.door.head(signer.kid, name)
        fields = data.model_dump(mode="json", exclude_none=True)
        status, document = self._judged(signer.sign(data.TYPE, subject, fields, time=at))
        assert status == HTTPStatus.OK, document

    @override
    def comes(self, moment: datetime) -> None:
        """Advance the sandbox's clock to *moment*."""
        self.decides(ClockAdvanced(to=moment), self.authority, moment)


@dataclass
class Seated:
    """A simulated conference participant who navigates only by what the page shows."""

    desk: PlayedDesk
    page: Page
    code: str
    clicks: int = field(default=0)

    def sit_down(self, cycle: str = "") -> None:
        """Open the conference page of *cycle* (default: the scenario's)."""
        self.sits_at(f"{ROOT}/{self.code}/hoi-nghi/{cycle or self.desk.cycle}")

    def sits_at(self, path: str) -> None:
        """Open *path* in this participant's browser and unlock their key."""
        self.desk.seated.append(self)

        self.page.goto(self.desk.url(path))
        signer, root = self.desk.publishers[self.code], self.desk.founding.root
        open_key(self.page, root.verifying_key.spki, signer.key, signer.kid, signer.source)

    @property
    def key_file(self) -> Path:
        """The path of this participant's key file."""
        return self.desk.keys / f"{self.code}.pem"

    def click(self, words: str, at: str = "main", *, leaves: bool = True) -> None:
        """Click the control whose label starts with *words*, first expanding any collapsed section that hides it."""
        start = re.compile(r"^\s*" + r"\s+".join(map(re.escape, words.split())))
        region = self.page.locator(at)
        controls = region.locator("a, button, label, summary")
        control = controls.filter(has_text=start, visible=True).first
        if not control.is_visible():
            region.locator("details").evaluate_all(
                "all => all.forEach((fold) => { fold.open = true; })"
            )
            self.clicks += 1
        self.clicks += 1
        # These journeys test the forms, which stay available where a task leads to a tab's cell.
        form = control.evaluate(
            "link => link.hash && link.closest('.tasks li')?.querySelector('[data-draft]')?.dataset.draft"
        )
        if form:
            self.page.goto(self.desk.url(f"{ROOT}/{form}"))
        elif leaves:
            follow(control)
        else:
            control.click()

    def types(self, field_: str, text: str) -> None:
        """Fill in a text field."""
        self.page.locator(f"#o-{field_}").fill(text)

    def ticks(self, name: str, value: str) -> None:
        """Click a checkbox or radio button."""
        self.page.locator(f'main input[name="{name}"][value="{value}"]').first.click()
        self.clicks += 1

    def looks(self) -> None:
        """Reload the current page."""
        self.page.goto(self.page.url)

    def goes_on(self, words: str) -> None:
        """Open and sign a task that has no fields to fill in."""
        self.click(words)
        self.signs(checks=False)

    def signs(self, *, checks: bool = True, back: str = "Về hội nghị") -> None:
        """Review and sign the form, then follow the link *back* to the conference or the desk."""
        if checks:
            self.click("Kiểm tra và xem lại")
        expect(self.page.locator("#sign:enabled, #wrong").first).to_be_attached()
        assert self.page.locator("#sign").is_visible(), self.page.locator("#noi-dung").inner_text()
        confirm_all(self.page)
        self.click("Ký và nộp", leaves=False)
        wait_for_outcome(self.page)
        assert "Đã ghi" in self.page.locator("#outcome").inner_text(), self.page.locator(
            "#noi-dung"
        ).inner_text()
        self.click(back)

    def takes_step(self, button: str) -> None:
        """Sign the step on the conference's screen, and wait for the next one."""
        name_the_place(self.page)
        self.click(button, "#step", leaves=False)
        expect(self.page.locator("#live[aria-busy]")).to_have_count(0)
        confirm_step(self.page)
        assert self.page.locator("#step .fault").all_inner_texts() == []

    def votes(self) -> None:
        """Sign the vote with its one button, then go back to the conference."""
        self.click("Ký và nộp", leaves=False)
        expect(self.page.locator("#entries a")).to_be_visible()
        self.click("Về hội nghị")

    @property
    def first(self) -> str:
        """The text of the first suggested action, after reloading the page."""
        self.looks()
        return self.page.locator("#first").inner_text()

    @property
    def stage(self) -> str:
        """The text of the conference page's main display."""
        return re.sub(r"\s+", " ", self.page.locator("#stage").inner_text())
