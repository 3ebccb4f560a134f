"""Somebody without a mouse signs the pledge: Tab, Space, Enter and typing, with the focus in sight all the way."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

import pytest

from tests.portal.desk.open_desk import OpenDesk
from tests.portal.desk.test_bad_days import WORDS, pledge_is_open, said, sits_down
from thidua.contracts import pledges as p

if TYPE_CHECKING:
    from pathlib import Path

    from tests.shared.browser.chromium import Browser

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


def goes_to(browser: Browser, words: str) -> None:
    """Once it is seen, press Tab until the focus is on what is called so; each place on the way shows that it has the focus."""
    browser.until(f"document.body.innerText.includes({words!r})")
    passed = []
    for _ in range(MOST):
        browser.press("Tab")
        here = browser.run(HERE)
        passed.append(here["words"])
        assert here["seen"], (here, browser.run("document.activeElement.outerHTML"))
        if here["words"].startswith(words):
            return
    raise AssertionError((words, passed))


def leaves_by(browser: Browser, words: str) -> None:
    """Go to a link or a button, and press Enter for the page it leads to."""
    goes_to(browser, words)
    browser.run("window.stays = true")
    browser.press("Enter")
    browser.until("window.stays === undefined && document.readyState === 'complete'")


def opens_key(browser: Browser) -> None:
    """Type the passphrase; the focus stays by the key."""
    goes_to(browser, "Câu mật khẩu")
    browser.type(WORDS)
    browser.press("Enter")
    browser.until("!document.getElementById('sign').disabled")
    assert not browser.run(HERE)["lost"]


def test_the_pledge_is_signed_by_keyboard_alone(browser: Browser, tmp_path: Path) -> None:
    with OpenDesk(tmp_path, pledge_is_open) as desk:
        sits_down(browser, desk, "LCA")
        leaves_by(browser, "Ký giao ước")
        leaves_by(browser, "Kiểm tra và xem lại")
        assert browser.focus == "wrong"
        goes_to(browser, "Chức vụ")
        browser.press("Enter")
        browser.type("Giám đốc")
        leaves_by(browser, "Kiểm tra và xem lại")
        goes_to(browser, "Tệp khóa")
        # The dialog that Enter opens here is the browser's own.
        browser.choose_file("file-key", desk.keys / "LCA.pem")
        opens_key(browser)
        goes_to(browser, "Đóng khóa")
        browser.press("Space")
        browser.until("document.getElementById('sign').disabled")
        assert not browser.run(HERE)["lost"]
        opens_key(browser)
        goes_to(browser, "Ký và nộp")
        browser.press("Space")
        browser.until("document.getElementById('outcome').textContent.includes('Đã ghi')")
        assert browser.focus == "outcome"
        leaves_by(browser, "Về bàn làm việc")
        assert len(said(desk, p.PledgeSigned, "LCA")) == 1
