"""At 360 pixels, a unit's pages have no control beside the screen, and no table that scrolls sideways."""

from itertools import pairwise

import pytest

from services.portal.core.rendering.navigation import CYCLE_PAGES, DETAIL_PAGES
from tests.portal.site.screens import CYCLE, DESK, OFF_SCREEN, PHONE, says, screen
from tests.portal.support.open_desk import OpenDesk

pytestmark = pytest.mark.page
UNIT = "LSN"
TABS = [f"{DESK}/{UNIT}/nam/{CYCLE}{tab}" for tab in CYCLE_PAGES]
OWN = [f"{DESK}/{UNIT}", f"/nam/{CYCLE}/don-vi/{UNIT}"]
PAGES_BEFORE = {
    "score-sheet-submitted": [*OWN, *TABS],
    "protest-resolved": [*OWN, f"{DESK}/{UNIT}/nam/{CYCLE}/diem"],
    "result-notified": [
        *OWN,
        *TABS,
        *(f"/nam/{CYCLE}{page}" for page in ("", "/giao-uoc", "/khen-thuong")),
        *(f"/nam/{CYCLE}{page}" for pages in DETAIL_PAGES.values() for page in pages),
        f"/don-vi/{UNIT}",
        f"{DESK}/{UNIT}/sua-sai",
    ],
}
HEADER_WORDS = """() => [...document.querySelectorAll(".masthead nav a")].filter((link) => link.checkVisibility()).map((link) => {
  const range = document.createRange();
  range.selectNodeContents(link);
  return range.getBoundingClientRect().toJSON();
})"""


def test_a_phone_hides_no_column_and_no_control_of_a_units_pages(page, tmp_path):
    found = {}
    with OpenDesk(tmp_path, says("score-sheet-submitted")) as desk, screen(page, PHONE):
        for kind, paths in PAGES_BEFORE.items():
            desk.play_on(says(kind))
            for path in paths:
                assert page.goto(desk.url(path)).ok
                if faults := page.evaluate(OFF_SCREEN):
                    found[kind, path] = faults
        links = page.evaluate(HEADER_WORDS)
    assert found == {}
    assert len({link["top"] for link in links}) == 1
    assert min(right["left"] - left["right"] for left, right in pairwise(links)) >= 12
