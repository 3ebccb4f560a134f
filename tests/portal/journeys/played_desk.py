"""A scenario played up to a moment, and from there on in browsers: one process, with the judges themselves behind the door."""

from __future__ import annotations

import re
from dataclasses import dataclass, field, replace
from http import HTTPStatus
from typing import TYPE_CHECKING, Any, Final

import pytest
from playwright.sync_api import expect

from services.ballots.app import voting_page
from services.portal.desk.pages import ROOT
from tests.portal.desk.open_desk import OpenDesk
from tests.portal.desk.sitting import open_key
from tests.portal.journeys.person import wait_for_outcome
from tests.shared.browser.actions import follow
from thidua.contracts import SERVICES, service_of
from thidua.contracts.units import ClockAdvanced, RulebookAdopted, RulebookAdoptedV2
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence
    from datetime import datetime
    from pathlib import Path
    from types import TracebackType

    from playwright.sync_api import Page

    from services.tools.scenarios.format import Line, Scenario
    from thidua.client.door_client import Publisher
    from thidua.contracts import EventData

WHOLE: Final = [pytest.mark.desk, pytest.mark.long]
"""Marks tests that ``make test-browser`` leaves out."""


def with_rules(year: Scenario, **changed: object) -> Scenario:
    """*year* with parts of its rulebook *changed*."""
    lines = (
        one.model_copy(update={"type": RulebookAdoptedV2.TYPE, "data": {**one.data, **changed}})
        if one.type == RulebookAdopted.TYPE
        else one
        for one in year.lines
    )
    return replace(year, lines=tuple(lines))


class PlayedDesk(OpenDesk):
    """The lines of a scenario before the first that *is_wanted*, played; and the site over them, with the voting page."""

    voting_page = "/"

    def __init__(self, folder: Path, whole: Scenario, is_wanted: Callable[[Line], bool]) -> None:
        super().__init__(folder, is_wanted, whole)
        self.cycle, self.authority = whole.cycle, whole.setup.authority.code
        self.seated: list[Seated] = []
        ballots = self.door._drafting["ballots"]
        origin = self.founding.origin
        self._voting = dict(voting_page(lambda: ballots.knowledge, origin=origin, sandbox=True))

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        """Close every page first: a conference's asks for what is new as long as it is open."""
        for one in self.seated:
            one.page.goto("about:blank")
        super().__exit__(kind, error, trace)

    async def app(self, scope: Any, receive: Any, send: Any) -> None:
        """The voting page's routes beside the others."""
        await self._voting.get(scope["path"], super().app)(scope, receive, send)

    @property
    def publishers(self) -> dict[str, Publisher]:
        """Everybody who has a key, by code."""
        assert self._player is not None
        return self._player._publishers

    def play_rest(self, said: int) -> None:
        """Play the scenario to its end, but for its next lines, as many as were *said* in a browser."""
        lines, self._waiting = self._waiting[said:], ()
        self.tell(lines)

    def tell(self, lines: Sequence[Line]) -> None:
        """Programs say these lines, as those of a scenario."""
        assert self._player is not None
        for signer in self.publishers.values():
            signer.heads |= {name: self.door.head(signer.kid, name) for name in SERVICES}
        self._player.scenario = replace(
            self._player.scenario, lines=tuple(lines), numbers=tuple(range(len(lines)))
        )
        self._player.play()
        self._tell()

    def said(self, kind: type[EventData]) -> list[Any]:
        """What of that kind is recorded."""
        entries = (read_entry(position, raw) for position, raw in enumerate(self.door.raw, 1))
        found = (recorded_event(entry) for entry in entries if entry.is_recorded)
        return [one.data for one in found if isinstance(one.data, kind)]

    def decides(self, data: EventData, subject: str, at: datetime, by: str = "") -> None:
        """The authority, or another one's program, says something at a moment; it has no browser here."""
        signer, name = self.publishers[by or self.authority], service_of(data.TYPE) or ""
        signer.heads[name] = self.door.head(signer.kid, name)
        told = data.model_dump(mode="json", exclude_none=True)
        status, document = self._judged(signer.sign(data.TYPE, subject, told, time=at))
        assert status == HTTPStatus.OK, document

    def comes(self, moment: datetime) -> None:
        """Time goes by."""
        self.decides(ClockAdvanced(to=moment), self.authority, moment)


@dataclass
class Seated:
    """Somebody who sits in a conference with the page open, and goes on from it by what can be read there."""

    desk: PlayedDesk
    page: Page
    code: str
    clicks: int = field(default=0)

    def sit_down(self, cycle: str = "") -> None:
        """Open the conference, of the scenario's own year or another."""
        self.sits_at(f"{ROOT}/{self.code}/hoi-nghi/{cycle or self.desk.cycle}")

    def sits_at(self, path: str) -> None:
        """Open a page in a browser of one's own, with one's key open."""
        self.desk.seated.append(self)

        self.page.goto(self.desk.url(path))
        signer, root = self.desk.publishers[self.code], self.desk.founding.root
        open_key(self.page, root.verifying_key.spki, signer.key, signer.kid, signer.source)

    @property
    def key_file(self) -> Path:
        """The file of one's key."""
        return self.desk.keys / f"{self.code}.pem"

    def click(self, words: str, at: str = "main", *, leaves: bool = True) -> None:
        """Click what begins with *words*, after opening what it is folded away in."""
        start = re.compile(rf"^\s*{re.escape(words)}")
        region = self.page.locator(at)
        controls = region.locator("a, button, label, summary")
        control = controls.filter(has_text=start, visible=True).first
        if not control.is_visible():
            region.locator("details").evaluate_all(
                "all => all.forEach((fold) => { fold.open = true; })"
            )
            self.clicks += 1
        self.clicks += 1
        if leaves:
            follow(control)
        else:
            control.click()

    def types(self, field_: str, text: str) -> None:
        """Write into a field."""
        self.page.locator(f"#o-{field_}").fill(text)

    def ticks(self, name: str, value: str) -> None:
        """Tick a box, or choose one of several answers."""
        self.page.locator(f'main input[name="{name}"][value="{value}"]').first.click()
        self.clicks += 1

    def looks(self) -> None:
        """Turn to one's own page, as it is now."""
        self.page.goto(self.page.url)

    def goes_on(self, words: str) -> None:
        """Sign what needs nothing to be filled in."""
        self.click(words)
        self.signs(checks=False)

    def signs(self, *, checks: bool = True, back: str = "Về hội nghị") -> None:
        """Check, sign, and go back to the conference, or to one's desk."""
        if checks:
            self.click("Kiểm tra và xem lại")
        expect(self.page.locator("#sign:enabled, #wrong").first).to_be_attached()
        assert self.page.locator("#sign").is_visible(), self.page.locator("#noi-dung").inner_text()
        self.click("Ký và nộp", leaves=False)
        wait_for_outcome(self.page)
        assert "Đã ghi" in self.page.locator("#outcome").inner_text(), self.page.locator(
            "#noi-dung"
        ).inner_text()
        self.click(back)

    @property
    def first(self) -> str:
        """What one's page leads to first."""
        self.looks()
        return self.page.locator("#first").inner_text()

    @property
    def stage(self) -> str:
        """What is read large."""
        return re.sub(r"\s+", " ", self.page.locator("#stage").inner_text())
