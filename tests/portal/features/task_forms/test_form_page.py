"""A form in Chromium: what was typed stands there again."""

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.shared.server.browser.actions import follow

pytestmark = pytest.mark.page


def test_lines_that_were_added_to_a_table_stand_there_when_the_form_is_opened_again(
    page: Page, tmp_path: Path
) -> None:
    with OpenDesk(tmp_path) as desk:
        page.goto(desk.url(f"/ban-lam-viec/{AUTHORITY}/danh-muc/quy-dinh"))
        form = page.locator("a[href*='/regulation-issued.']").first.get_attribute("href")
        page.goto(desk.url(form))
        names = page.locator("[name$=name_vi]")
        before = names.count()
        follow(page.locator("button[name=sua][value=titles]"))
        added = names.count() - 1
        assert added >= before
        names.nth(added).fill("Giấy khen")
        expect(page.locator("#told")).to_contain_text("Đã lưu nháp")

        page.goto(desk.url(form))

        expect(names.nth(added)).to_have_value("Giấy khen")
        expect(page.locator("#told")).to_contain_text("Đã lấy lại bản nháp")
