"""
Take screenshots of the portal's main screens, on a phone and on a laptop, from the seed year.

Usage: ``python -m tests.portal.screenshots FOLDER [NAME ...]``; names select some of the screens.
"""

import shutil
import sys
from collections.abc import Callable, Collection
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

import httpx
from playwright.sync_api import Page, Playwright, sync_playwright

from tests.portal.support.navigation import find_form
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.shared.server.browser.fixtures import PROGRAMS
lazy from services.tools.demo.format import Line

CYCLE: Final = f"{AUTHORITY}/BGPB/2020"
DESK: Final = "/ban-lam-viec"
VIEWPORTS: Final = ((360, 740), (1366, 768))
SCREENS: Final = {
    "score-sheet-submitted": {
        "unit-desk": f"{DESK}/CBG",
        "chair-desk": f"{DESK}/LCH",
        "progress": f"/nam/{CYCLE}",
        "form": None,
    },
    "vote-cast": {"conference": f"{DESK}/LCH/hoi-nghi/{CYCLE}"},
    "result-notified": {
        "authority-desk": f"{DESK}/{AUTHORITY}",
        "home": "/",
        "ranking": f"/nam/{CYCLE}/xep-hang",
        "awards": f"/nam/{CYCLE}/khen-thuong",
        "ballots": f"/nam/{CYCLE}/bo-phieu",
        "pledge": f"/nam/{CYCLE}/giao-uoc",
        "unit": f"/nam/{CYCLE}/don-vi/LCA",
        "minutes": f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi",
        "certificates": f"/nam/{CYCLE}/in-bang-khen",
        "statistics": "/thong-ke",
        "help": "/tro-giup",
    },
}
"""The screens to take before the first event of each type. ``None`` stands for that event's form."""


def is_event(word: str) -> Callable[[Line], bool]:
    """Return a test for the scenario lines that publish an accepted event of one type."""
    return lambda line: line.expect is None and line.type.split(".")[2] == word


def form_path(desk: OpenDesk, line: Line) -> str:
    """Return the path of the form in which a scenario line's publisher would enter it."""

    def get(path: str) -> str:
        return httpx.get(desk.url(path), timeout=60).text

    return find_form(get, line.publisher, line.type.split(".")[2], line.subject)


def open_page(playwright: Playwright) -> Page:
    """Start the installed Chromium and return a new page."""
    program = next(filter(None, map(shutil.which, PROGRAMS)))
    return playwright.chromium.launch(executable_path=program).new_page(locale="vi-VN")


def capture(page: Page, folder: Path, name: str) -> None:
    """Save the open page at each viewport size."""
    for width, height in VIEWPORTS:
        page.set_viewport_size({"width": width, "height": height})
        page.screenshot(path=folder / f"{name}-{width}.png", full_page=True)


def main(folder: Path, names: Collection[str]) -> None:
    """Play the seed year and save the screens with the given *names*, or all of them."""
    with (
        TemporaryDirectory() as data,
        OpenDesk(Path(data), is_event(next(iter(SCREENS)))) as desk,
        sync_playwright() as playwright,
    ):
        page = open_page(playwright)
        for word, screens in SCREENS.items():
            line = desk.play_on(is_event(word))
            for name, path in screens.items():
                if name in names or not names:
                    page.goto(desk.url(path or form_path(desk, line)))
                    capture(page, folder, name)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
