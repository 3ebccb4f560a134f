"""A printed page and a phone show the whole table."""

import re

import pytest
from playwright.sync_api import expect

from tests.portal.features.conference.hall import open_first_vote, ranked_cluster
from tests.portal.features.workspace.grid_page import YEAR, cell, finish, open_tab
from tests.portal.features.workspace.office import CYCLE, RANKED, SET_UP, day, new_cluster, scores

pytestmark = pytest.mark.page

LANDSCAPE_PIXELS = 1009
"""The 267 mm between the margins of A4."""
RIGHT_EDGE = "(cells) => Math.max(...cells.map((cell) => cell.getBoundingClientRect().right))"


@pytest.mark.parametrize("count", [12, 13, 64])
def test_printed_scores_have_every_unit_beside_the_criteria(page, tmp_path, count):
    units = ["AA", "BB", *(f"U{number:02}" for number in range(count - 2))]
    rows = dict.fromkeys(units, ("55,5", 30))
    office = new_cluster(tmp_path, units)
    closed = {"diem/ngay-chot": day("14/11")}
    finish(office.sign(SET_UP | closed | scores("tu-cham", **rows) | scores(**rows)))
    page.set_viewport_size({"width": LANDSCAPE_PIXELS, "height": 700})
    with office.desk as desk:
        page.emulate_media(media="print")
        for path in (f"/nam/{CYCLE}", YEAR):
            page.goto(desk.url(f"{path}/diem?trang=tat-ca"))
            tables = page.locator(".by-unit table:visible")
            assert tables.evaluate_all(RIGHT_EDGE) <= LANDSCAPE_PIXELS
            texts = tables.all_inner_texts()
            assert all("Tiêu chí 2" in text for text in texts)
            assert re.findall(r"Đơn vị (\w+)", " ".join(texts)) == units
            size = re.search(rb"/MediaBox \[0 0 (\S+) (\S+)\]", page.pdf(prefer_css_page_size=True))
            assert float(size[1]) > float(size[2])

        page.emulate_media(media="screen")
        open_tab(page, desk, "diem?trang=tat-ca")
        cell(page, f"cum-cham/{units[-1]}/1").fill("41")
        page.keyboard.press("Enter")
        page.emulate_media(media="print")
        expect(tables.last).to_contain_text("71")


def test_a_phone_shows_every_candidate_in_the_table_of_hands(page, tmp_path):
    chair = finish(ranked_cluster(tmp_path)).unit("AA")
    finish(open_first_vote(chair))
    page.set_viewport_size({"width": 360, "height": 740})
    with chair.desk as desk:
        page.goto(desk.url(f"/ban-lam-viec/AA/hoi-nghi/{CYCLE}"))
        hands = page.locator(".hand-grid [name^='hand/BB/']:visible")
        assert hands.count() >= 4
        assert hands.evaluate_all(RIGHT_EDGE) <= 360
        # The screen would report that its server has stopped.
        page.close()


def test_paper_has_a_whole_summary_and_the_marks_that_its_legend_explains(page, tmp_path):
    office = new_cluster(tmp_path)
    summary = "\n".join(f"Đoạn {number}." for number in range(6))
    report = {"bao-cao/yearly/AA/ngay": day("1/11"), "bao-cao/yearly/AA/tom-tat": summary}
    finish(office.sign(RANKED | report))
    with office.desk as desk:
        open_tab(page, desk, "bao-cao")
        page.emulate_media(media="print")
        assert summary in page.locator("main").inner_text()
        assert page.locator(".sheet :is(textarea, [type=file]):visible").count() == 0
        for mark in (".legend", "td.recorded"):
            expect(page.locator(mark).first).to_have_css("print-color-adjust", "exact")
        page.goto(desk.url(f"/nam/{CYCLE}/xep-hang"))
        expect(page.locator(".dots figcaption")).to_have_css("print-color-adjust", "exact")
