"""A visitor who checks each screen's accessibility and layout."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Final

import httpx
from playwright.sync_api import Page, expect

from services.tools.demo.format import Line
from tests.portal.support.clicking import click_on
from tests.portal.support.navigation import find_form
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.shared.server.browser.axe import barriers

DESK: Final = "/ban-lam-viec"
CYCLE: Final = f"{AUTHORITY}/BGPB/2020"


def says(kind: str) -> Callable[[Line], bool]:
    """Whether a line says, rightly, a *kind* of event."""
    return lambda line: line.expect is None and line.type.split(".")[2] == kind


PHONE: Final = (360, 740)
UNFIT: Final = """(() => {
  const found = [];
  // Except on a phone, the page itself is the score grid's scroll area.
  const scrollsGrid = innerWidth > 640 && document.querySelector(".has-grid .by-unit") !== null;
  if (!scrollsGrid && document.documentElement.scrollWidth > innerWidth) {
    const wide = [...document.querySelectorAll("main *")].filter((one) => one.checkVisibility()
      && one.getBoundingClientRect().right > innerWidth + 1 && !one.parentElement.closest(".table, .document"));
    found.push(`scrolls sideways to ${document.documentElement.scrollWidth}: ${wide.slice(0, 3).map((one) => one.outerHTML.slice(0, 80)).join(" ")}`);
  }
  for (const one of document.querySelectorAll("main button.main, main a.main")) {
    if (!one.checkVisibility()) continue;
    one.scrollIntoView({ block: "center" });
    const { left, right, top, bottom } = one.getBoundingClientRect();
    const hit = document.elementFromPoint((left + right) / 2, (top + bottom) / 2);
    if (left < 0 || right > innerWidth || !one.contains(hit)) found.push(`cannot be reached: ${one.textContent.trim()}`);
  }
  return found;
})()"""
"""What a phone cannot show: a page wider than the screen, or a main button beside it or under something else."""
OFF_SCREEN: Final = """(() => {
  for (const fold of document.querySelectorAll("details")) fold.open = true;
  const found = [];
  for (const table of document.querySelectorAll(".table")) {
    if (table.scrollWidth > table.clientWidth + 1) found.push(`table: ${table.getAttribute("aria-label")}`);
  }
  for (const one of document.querySelectorAll("a, button, input, select, textarea, summary")) {
    if (!one.checkVisibility() || one.closest(".skip, .visually-hidden")) continue;
    const { left, right } = one.getBoundingClientRect();
    if (left < -1 || right > innerWidth + 1) found.push(`control: ${one.textContent.trim() || one.name}`);
  }
  return found;
})()"""
"""With every fold opened, the tables that scroll sideways and the controls that lie beside the screen."""
PROJECTOR: Final = (1280, 720)
READ_FROM_AFAR: Final = 30
"""
Pixels of the smallest letters that are read from five metres, on a screen 1.78 m wide, as meeting rooms have them.

Letters are seen easily at 20 minutes of arc (ISO 9241-303): 29 mm from there, which are 21 pixels of 1.39 mm. A capital has
seven tenths of its font's size.
"""
SMALL: Final = """((least) => {
  const stage = document.getElementById("stage");
  const texts = document.createTreeWalker(stage, NodeFilter.SHOW_TEXT);
  const found = [];
  while (texts.nextNode()) {
    const { data, parentElement: around } = texts.currentNode;
    const size = parseFloat(getComputedStyle(around).fontSize);
    if (data.trim() && around.checkVisibility() && size < least) found.push(`${size} px: ${data.trim()}`);
  }
  if (stage.getBoundingClientRect().bottom > innerHeight) found.push("does not fit the screen");
  return found;
})"""
"""What those who sit far away cannot read of what is decided, or do not see without scrolling."""


@contextmanager
def screen(page: Page, size: tuple[int, int]) -> Iterator[None]:
    """Look at pages on a screen of this width and height."""
    before = page.viewport_size
    page.set_viewport_size({"width": size[0], "height": size[1]})
    try:
        yield
    finally:
        page.set_viewport_size(before)


@dataclass
class Visitor:
    """Somebody who opens one screen after the other, and keeps what was found on each."""

    page: Page
    desk: OpenDesk
    found: dict[str, list[str]] = field(default_factory=dict)

    def looks(self, name: str) -> None:
        """Judge what the browser shows now, on a phone too."""
        with screen(self.page, PHONE):
            faults = self.page.evaluate(UNFIT)
        if faults := [*faults, *barriers(self.page)]:
            self.found[name] = faults

    def looks_from_afar(self, path: str) -> None:
        """Judge a conference as those see it who sit far from its projector."""
        with screen(self.page, PROJECTOR):
            self.page.goto(self.desk.url(path))
            if faults := self.page.evaluate(f"{SMALL}({READ_FROM_AFAR})"):
                self.found[f"{path} from afar"] = faults

    def opens(self, path: str) -> None:
        """Open a page and judge it."""
        self.page.goto(self.desk.url(path))
        status = self.page.evaluate("performance.getEntriesByType('navigation')[0].responseStatus")
        assert status == 200, (path, status)
        self.looks(path)

    def reviews(self) -> None:
        """Send the pledge's form in, first without what it asks for."""
        click_on(self.page, "Kiểm tra và xem lại")
        self.looks("a form with a fault")
        self.page.locator("#o-signer_role").fill("Giám đốc")
        click_on(self.page, "Kiểm tra và xem lại")
        expect(self.page.locator("#sign")).to_be_visible()
        self.looks("the review before signing")

    def form_of(self, line: Line, kind: str) -> str:
        """Where the publisher of *line* says a *kind* of event."""

        def get(path: str) -> str:
            return httpx.get(self.desk.url(path), timeout=60).text

        return find_form(get, line.publisher, kind, line.subject)
