"""The tick that adds up a figure is kept in the browser, and can be taken back."""

import pytest
from playwright.sync_api import expect

from tests.portal.features.papers.changed_year import CYCLE, event, line_of, site_before
from tests.portal.support.word_files import read_word

REPORT = line_of("report-submitted", unit="LCA", kind="yearly").data
FIGURES = {"figures": {"so-buoi-tap-huan": "4"}}


@pytest.mark.page
def test_a_tick_adds_a_total_until_it_is_cleared(page, tmp_path):
    report = event("LCA", "units.report-submitted.v1", REPORT | FIGURES, correction="Bổ sung")
    with site_before(tmp_path, line_of("scoring-closed"), report) as site, site:
        page.goto(site.url(f"/ban-lam-viec/LCH/nam/{CYCLE}/van-ban#bao-cao-tong-ket"))
        paper = page.locator("#bao-cao-tong-ket")
        tick = paper.get_by_label("Cộng số liệu của các đơn vị")

        def has_total():
            with page.expect_download() as started:
                paper.get_by_role("button", name="Tải bản Word").click()
            return "Tổng cộng" in read_word(started.value.path().read_bytes()).text

        assert not has_total()
        tick.check()
        page.reload()
        expect(tick).to_be_checked()
        assert has_total()
        tick.uncheck()
        assert not has_total()
