"""Somebody without a mouse signs the pledge: Tab, Space, Enter and typing, with the focus in sight all the way."""

from pathlib import Path
from typing import Final

import pytest
from playwright.sync_api import Page, expect

from tests.portal.site.open_pledge import WORDS, pledge_is_open, said, sits_down
from tests.portal.support.open_desk import OpenDesk
from tests.support.waiting import wait_until
from thidua.contracts import pledges as p

pytestmark = pytest.mark.page

MOST: Final = 40
"""So many times somebody presses Tab on one page, and no more."""
HERE: Final = """(() => {
  const one = document.activeElement;
  const { top, bottom, width } = one.getBoundingClientRect();
  const { outlineStyle, outlineWidth } = getComputedStyle(one);
  const words = [one.labels?.[0]?.innerText, one.innerText].find(Boolean) ?? "";
  return { words: words.trim(), lost: one === document.body,
    seen: bottom > 0 && top < innerHeight && width > 0 && outlineStyle !== "none" && parseFloat(outlineWidth) >= 2 };
})()"""


def goes_to(page: Page, words: str) -> None:
    """Once it is seen, press Tab until the focus is on what is called so; each place on the way shows that it has the focus."""
    expect(page.locator("body")).to_contain_text(words, use_inner_text=True)
    passed = []
    for _ in range(MOST):
        page.keyboard.press("Tab")
        here = page.evaluate(HERE)
        passed.append(here["words"])
        assert here["seen"], (here, page.evaluate("document.activeElement.outerHTML"))
        if here["words"].startswith(words):
            return
    raise AssertionError((words, passed))


def leaves_by(page: Page, words: str) -> None:
    """Go to a link or a button, and press Enter for the page it leads to."""
    goes_to(page, words)
    with page.expect_event("load"):
        page.keyboard.press("Enter")


def opens_key(page: Page) -> None:
    """Type the passphrase; the focus stays by the key."""
    goes_to(page, "Câu mật khẩu")
    page.keyboard.insert_text(WORDS)
    page.keyboard.press("Enter")
    expect(page.locator("#sign")).to_be_enabled()
    wait_until(lambda: not page.evaluate(HERE)["lost"], "the focus")


@pytest.mark.usefixtures("allow_errors")
def test_the_pledge_is_signed_by_keyboard_alone(page: Page, tmp_path: Path) -> None:
    with OpenDesk(tmp_path, pledge_is_open) as desk:
        sits_down(page, desk, "LCA")
        goes_to(page, "Ký giao ước")
        leaves_by(page, "Thêm chi tiết")
        leaves_by(page, "Kiểm tra và xem lại")
        expect(page.locator("#wrong")).to_be_focused()
        goes_to(page, "Chức vụ")
        page.keyboard.press("Enter")
        page.keyboard.insert_text("Giám đốc")
        leaves_by(page, "Kiểm tra và xem lại")
        goes_to(page, "Đăng nhập bằng tệp đã lưu")
        page.keyboard.press("Enter")
        goes_to(page, "Tệp ma-dang-nhap")
        # The dialog that Enter opens here is the browser's own.
        page.locator("#file-key").set_input_files(desk.keys / "LCA.pem")
        opens_key(page)
        goes_to(page, "Đăng xuất")
        page.keyboard.press("Space")
        expect(page.locator("#sign")).to_be_disabled()
        wait_until(lambda: not page.evaluate(HERE)["lost"], "the focus")
        opens_key(page)
        goes_to(page, "Ký và nộp")
        page.keyboard.press("Space")
        expect(page.locator("#outcome")).to_contain_text("Đã ghi")
        expect(page.locator("#outcome")).to_be_focused()
        leaves_by(page, "Về bàn làm việc")
        assert len(said(desk, p.PledgeSigned, "LCA")) == 1
