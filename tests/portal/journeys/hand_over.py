"""
From a closed conference until the new chair has recorded a paper report in her year, using only links on the pages.

Each function takes the pages of people who are signed in, and returns each person's clicks and signatures.
"""

import os
import re
from pathlib import Path
from typing import Final

from playwright.sync_api import Locator, Page, expect

from tests.portal.support.review_questions import confirm_all
from tests.shared.server.browser.actions import follow, screenshot
from tests.support.waiting import wait_until

MOST_CLICKS: Final = 8


class Clerk:
    """A person at one browser, whose clicks and signatures are counted."""

    def __init__(self, page: Page) -> None:
        self.page = page
        self.main = page.locator("main")
        self.clicks = 0
        self.signatures = 0

    def press(self, control: Locator) -> None:
        control.click()
        self.clicks += 1

    def go(self, name: str | re.Pattern[str]) -> None:
        links = self.page.get_by_role("link", name=name)
        follow(links.or_(self.page.get_by_role("button", name=name)).first)
        self.clicks += 1

    def go_to_desk(self, text: str) -> None:
        """Open the desk that this browser used last, and wait until it has *text*."""
        self.go(re.compile("bàn làm việc", re.IGNORECASE))
        self.page.wait_for_url(re.compile(r"/ban-lam-viec/[^/]+$"))
        self.await_text(text)

    def await_text(self, text: str) -> None:
        def is_shown() -> bool:
            if text in self.main.inner_text():
                return True
            self.page.reload()
            return False

        wait_until(is_shown, f"the page to say {text}")

    def review_and_sign(self, screen: str) -> None:
        self.look(screen)
        self.go("Xem lại và ký")
        expect(self.page.locator("#sign")).to_be_enabled()
        for question in self.page.locator(".question input").all():
            question.fill("Báo cáo số 12/BC")
        self.clicks += confirm_all(self.page)
        self.look(f"{screen}-review")
        self.press(self.page.locator("#sign"))
        self.signatures += 1
        expect(self.page.locator("#after")).to_be_visible()

    def look(self, screen: str) -> None:
        if folder := os.environ.get("THIDUA_SCREENSHOTS"):
            screenshot(self.page, Path(folder) / f"{screen}.png")

    def checked_effort(self) -> tuple[int, int]:
        assert self.clicks <= MOST_CLICKS
        assert self.signatures <= 1
        return self.clicks, self.signatures


def _begin(authority: Clerk, chair: Clerk) -> None:
    chair.go_to_desk("được bầu làm")
    expect(chair.main).to_contain_text("Bước tiếp theo")
    chair.look("elected-chair")
    authority.go_to_desk("Mở trang bàn giao")
    authority.go("Mở trang bàn giao")
    lets_record = authority.main.get_by_label("nhập thay các đơn vị nộp bản giấy")
    expect(lets_record).not_to_be_checked()
    authority.press(lets_record)
    basis = authority.main.get_by_label("Văn bản căn cứ")
    expect(basis).to_have_value("Kế hoạch số 3/KH-UBND")


def hand_over_by_authority(authority_page: Page, chair_page: Page) -> dict[str, tuple[int, int]]:
    """Hand over where the authority keeps its own records. The chair ends in her new year."""
    authority = Clerk(authority_page)
    chair = Clerk(chair_page)
    _begin(authority, chair)
    expect(authority.main).not_to_contain_text("vai trò thư ký")
    authority.review_and_sign("hand-over-by-authority")
    chair.await_text("được nhập thay các đơn vị nộp bản giấy")
    chair.go("Vào năm thi đua mới")
    return {"authority": authority.checked_effort(), "chair": chair.checked_effort()}


def hand_over_by_secretary(
    secretary_page: Page, chair_page: Page, sign_in_code: str | None = None
) -> dict[str, tuple[int, int]]:
    """
    Hand over and pass the secretary's role on. The chair ends in her new year, at the authority's desk.

    *sign_in_code* is the chair's, unless she signed in with a key file.
    """
    secretary = Clerk(secretary_page)
    chair = Clerk(chair_page)
    _begin(secretary, chair)
    role = secretary.main.get_by_label("Chuyển vai trò thư ký")
    expect(role).not_to_be_checked()
    expect(secretary.main).to_contain_text("tạo khóa cho bất kỳ đơn vị thành viên nào")
    secretary.press(role)
    secretary.review_and_sign("hand-over-by-secretary")
    secretary.press(secretary.main.get_by_role("button", name="Chép đường dẫn"))
    secretary.look("hand-over-invitation")

    chair_page.goto(secretary_page.locator(".invitation code").inner_text())
    chair.clicks += 1
    chair.press(chair.main.get_by_label("Cho tôi"))
    if sign_in_code is None:
        chair.press(chair_page.locator("#save-code"))
    else:
        chair_page.locator("#own-code-text").fill(sign_in_code)
    chair.press(chair_page.locator("#join [type=submit]"))
    chair.signatures += 1
    expect(chair_page.locator("#waiting")).to_be_visible()

    uncounted = Clerk(secretary_page)
    uncounted.go("Xác nhận mã kiểm tra")
    uncounted.await_text("Đây là khóa của thư ký mới")
    expect(secretary_page.locator("#ready")).to_be_hidden()
    secretary_page.locator("[name=heard]").fill(chair_page.locator("#check-code").inner_text())
    secretary_page.get_by_role("button", name="Ký xác nhận").click()
    expect(chair_page.locator("#joined")).to_be_visible()
    chair.go("Tiếp tục")
    chair.look("new-secretary")
    return {"secretary": secretary.checked_effort(), "chair": chair.checked_effort()}


def record_paper_report(chair_page: Page, unit: str, day: str, credited_to: str) -> tuple[int, int]:
    """
    Record the yearly report of the *unit* with this code, and check which office's name it is *credited_to*.

    *day* is typed as d/m/yyyy. It must be in the new year and not in the future, so that year must have begun.
    """
    chair = Clerk(chair_page)
    chair.go(re.compile("^Báo cáo$"))
    expect(chair_page.locator("body.workspace.ready")).to_be_attached()
    field = chair_page.locator(f'[name="bao-cao/yearly/{unit}/ngay"]')
    field.fill(day)
    field.blur()
    chair.review_and_sign("paper-report")
    effort = chair.checked_effort()
    chair.go("Về năm thi đua")
    cycle = chair_page.url.partition("/nam/")[2].rpartition("/")[0]
    recorded = chair_page.evaluate(
        "async (address) => (await fetch(address)).text()", f"/nam/{cycle}/nhap-thay"
    )
    assert re.search(f"{re.escape(credited_to)}\\s+nhập từ văn bản giấy", recorded)
    return effort
