"""The authority withholds an entry's text from its page, and shows it again."""

import pytest
from playwright.sync_api import expect

from tests.portal.support.open_desk import OpenDesk
from tests.shared.server.browser.actions import follow
from thidua.contracts import units as u

pytestmark = pytest.mark.page

TEXT = "QĐ khiển trách một viên chức"


def sign(page, action):
    page.get_by_role("link", name="ẩn nội dung, gỡ tệp").click()
    page.get_by_label(action).check()
    follow(page.get_by_role("button", name="Kiểm tra và xem lại"))
    expect(page.locator(".fault")).to_contain_text("Hãy ghi lý do")
    expect(page.locator("main")).to_contain_text("vẫn nằm trong kho lưu")
    page.get_by_label("Lý do").fill("Theo đề nghị của đơn vị")
    page.get_by_role("button", name="Kiểm tra và xem lại").click()
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text("Đã ghi tất cả")
    follow(page.get_by_role("link", name="Xem lại mục này"))


def test_text_is_withheld_shown_again_and_withheld_once_more(tmp_path, page, errors):
    with OpenDesk(tmp_path) as desk:
        fields = {
            "cluster": "TB",
            "name_vi": "Cụm Tây Bắc",
            "valid_from": "2015-01-01",
            "basis": TEXT,
        }
        desk.publish_event(u.ClusterFormed.model_validate_strings(fields))
        desk.sit_down(page)
        page.goto(desk.url(f"/su-kien/{desk._ledger.latest_snapshot().position}"))
        sign(page, "Ẩn phần chữ")
        assert TEXT not in page.content()
        expect(page.locator("main")).to_contain_text("Cụm Tây Bắc")
        sign(page, "Hiển thị lại")
        expect(page.locator("main")).to_contain_text(TEXT)
        sign(page, "Ẩn phần chữ")
        assert TEXT not in page.content()
    # Chromium logs each response to a form without a reason.
    assert all("422" in error for error in errors), errors
    errors.clear()
