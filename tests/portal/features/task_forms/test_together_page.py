"""The decision about all units in a browser: one review, and every award is signed."""

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.portal.features.task_forms.award_decision import ALL, DECIDED, decides
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.portal.support.review_questions import confirm_all


@pytest.mark.page
def test_all_awards_are_signed_after_one_review(page: Page, tmp_path: Path) -> None:
    with OpenDesk(tmp_path, decides) as desk:
        desk.sit_down(page)
        page.goto(desk.url(ALL))
        page.locator("#o-decision").fill(DECIDED["decision"])
        page.keyboard.press("Enter")
        expect(page.locator("#sign")).to_be_enabled()
        assert "47" not in page.locator("#outcome").inner_text()
        confirm_all(page)
        page.locator("#sign").click()
        expect(page.locator("#outcome")).to_contain_text("tất cả")
        expect(page.locator("#review tbody tr")).to_have_count(7)
        expect(page.locator("#outcome")).to_contain_text("(7)")
        page.goto(desk.url(f"/ban-lam-viec/{AUTHORITY}/dieu-hanh/{AUTHORITY}/BGPB/2020"))
        assert "Tặng khen thưởng: làm một lần" not in page.locator("#noi-dung").inner_text()
