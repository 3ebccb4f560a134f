"""
A chair resigns in June, its deputy is elected at a meeting that was once adjourned, and the year ends as usual.

The site is for members only. Set ``THIDUA_SCREENSHOTS`` to a folder to save a picture of each screen.
"""

import asyncio
import re
from concurrent.futures import ThreadPoolExecutor
from datetime import date

import pytest
import time_machine
from playwright.sync_api import expect

from tests.portal.features.conference.hall import signed_in
from tests.portal.features.officers.vacancies import NAMED_ON, UNITS, Year, morning
from tests.portal.features.workspace import office as offices
from tests.portal.features.workspace.office import CYCLE, day, scores
from tests.portal.journeys.hand_over import Clerk
from tests.portal.journeys.members_site import Site, sign_in
from tests.portal.journeys.person import wait_for_outcome
from tests.portal.journeys.user import POLLING
from tests.portal.support.open_desk import AUTHORITY
from tests.portal.support.review_questions import confirm_all, confirm_step, name_the_place
from tests.support.clock import LAST_YEAR
from thidua.contracts import ballots as b
from thidua.contracts.recording import RecordingGranted

pytestmark = pytest.mark.page

LAPTOP = {"width": 1280, "height": 800}
PHONE = {"width": 360, "height": 740}


class Official(Clerk):
    """Somebody who signs in on the day, and starts at the desk or from a mail."""

    def __init__(self, new_page, year, code, size=LAPTOP):
        super().__init__(new_page())
        self.new_page = new_page
        self.size = size
        self.year = year
        self.code = code

    def leaves(self):
        """Close the page, which would go on asking for news after its sign-in has expired."""
        self.page.goto("about:blank")

    def arrives(self, path=None):
        self.leaves()
        self.page = self.new_page()
        self.main = self.page.locator("main")
        self.page.set_viewport_size(self.size)
        self.page.set_default_timeout(20_000)
        sign_in(self.page, self.year.offices[self.code])
        self.page.goto(self.year.desk.url(path or f"/ban-lam-viec/{self.code}"))

    def follows_mail(self, mails, words):
        self.arrives(re.search(rf"{words}(?s:.*?)https?://[^/]+(\S+)", mails[self.code])[1])
        self.clicks += 1

    def fills(self, **texts):
        for name, text in texts.items():
            self.main.locator(f'[name="{name}"]').fill(text)

    def unfolds(self, name):
        """Follow a link that lies in closed folds."""
        link = self.main.locator("a").filter(has_text=name).first
        folds = link.locator("xpath=ancestor::details[not(@open)]/summary")
        while folds.count():
            self.press(folds.first)
        self.go(name)

    def signs_form(self, picture):
        self.look(f"{picture}-form")
        self.go("Kiểm tra và xem lại")
        self.clicks += confirm_all(self.page)
        self.look(f"{picture}-review")
        self.press(self.page.locator("#sign"))
        self.signatures += 1
        wait_for_outcome(self.page)
        expect(self.page.locator("#outcome")).to_contain_text("Đã ghi")

    def signs_step(self, button):
        name_the_place(self.page)
        self.look(button)
        self.press(self.page.locator("#step").get_by_role("button", name=button))
        self.signatures += 1
        expect(self.page.locator("#live[aria-busy]")).to_have_count(0)
        self.clicks += confirm_step(self.page)
        expect(self.page.locator("#step").get_by_role("button", name=button)).to_have_count(0)

    def signs_table(self, picture):
        expect(self.page.locator("#tables[aria-busy]")).to_have_count(0)
        self.look(picture)
        self.go("Xem lại và ký")
        self.clicks += confirm_all(self.page)
        self.look(f"{picture}-review")
        self.press(self.page.locator("#sign"))
        self.signatures += 1
        expect(self.page.locator("#after")).to_be_visible()

    def agenda(self):
        return self.page.locator("#programme li").all_inner_texts()


def go_to(year, month, number):
    year.wait((date(LAST_YEAR, month, number) - year.today).days)


def resign(year, authority):
    go_to(year, 6, 10)
    authority.arrives(f"/ban-lam-viec/{AUTHORITY}/dieu-hanh/{CYCLE}")
    authority.unfolds(re.compile("Cho thôi.*Đơn vị AA"))
    authority.fills(decision="210/QĐ-B", reason="Đơn vị xin thôi")
    authority.signs_form("end-term")
    authority.arrives(f"/ban-lam-viec/{AUTHORITY}/dieu-hanh/{CYCLE}")
    authority.look("grant")
    authority.go("Chấm dứt quyền nhập thay")
    authority.signs_form("end-grant")


def convene_and_adjourn(year, deputy):
    deputy.arrives()
    deputy.look("deputy-desk")
    deputy.follows_mail(year.mails(), "Đang khuyết Cụm trưởng")
    deputy.look("by-election")
    deputy.go("Triệu tập hội nghị để bầu")
    deputy.fills(starts=f"{day('20/06')} 08:00", place="Hội trường Đơn vị BB")
    deputy.signs_form("convene")
    go_to(year, 6, 20)
    deputy.arrives()
    deputy.look("meeting-desk")
    deputy.go("Khai mạc hội nghị")
    assert deputy.agenda() == ["Khai mạc, điểm danh", f"Bầu Cụm trưởng {LAST_YEAR}", "Bế mạc"]
    for unit in UNITS[3:]:
        deputy.main.get_by_label(f"Đơn vị {unit}").select_option("absent")
    deputy.signs_step("Ký và khai mạc")
    deputy.go("Hoãn hội nghị")
    deputy.fills(reason="Chưa đủ số đơn vị", resumes=f"{day('27/06')} 08:00")
    deputy.signs_form("adjourn")


def elect(year, deputy, voter):
    mails = year.mails()
    assert day("27/06") in mails[voter.code]
    go_to(year, 6, 27)
    deputy.arrives()
    deputy.go("Khai mạc hội nghị")
    deputy.signs_step("Ký và khai mạc")
    expect(deputy.main.get_by_role("checkbox", name="Đơn vị AA")).not_to_be_checked()
    for unit in UNITS[2:]:
        deputy.press(deputy.main.get_by_role("checkbox", name=f"Đơn vị {unit}"))
    deputy.signs_step("Ký và mở biểu quyết")
    voter.follows_mail(year.mails(), "Hạn bỏ phiếu")
    voter.look("phone-vote")
    voter.go(re.compile("^Biểu quyết"))
    voter.press(voter.page.locator('[name="marks/BB"][value=yes]'))
    voter.press(voter.page.locator("#sign"))
    voter.signatures += 1
    expect(voter.page.locator("#receipt .own-vote")).to_be_visible()
    voter.leaves()
    deputy.leaves()
    for unit in set(UNITS) - {voter.code}:
        year.send(b.VoteCast(ballot="phieu-1", marks={"BB": "yes"}), unit)
    year.clock.shift(3600)
    year.desk.close_expired_ballots()
    deputy.arrives()
    deputy.go("Điều hành hội nghị")
    deputy.signs_step("Ký và bế mạc")
    deputy.look("closed")
    deputy.leaves()


def recognise_and_name_deputy(year, authority):
    mails = year.mails()
    go_to(year, 7, 4)
    authority.follows_mail(mails, "được bầu làm Cụm trưởng")
    authority.fills(decision="240/QĐ-B")
    authority.signs_form("recognise")
    assert "Đang khuyết Cụm phó" in year.mails()["BB"]
    authority.arrives(f"/nam/{CYCLE}")
    authority.look("board")
    authority.arrives(f"/ban-lam-viec/{AUTHORITY}/dieu-hanh/{CYCLE}")
    authority.look("vacant-deputy")
    authority.go("Cử đơn vị thay")
    authority.main.locator('[name="lanh-dao/1"]').select_option("CC")
    authority.fills(**{"lanh-dao/1/quyet-dinh": "241/QĐ-B"})
    authority.page.keyboard.press("Tab")
    authority.signs_table("deputy")


def open_year_end(year, chair, voter):
    chair.arrives()
    chair.look("december-desk")
    chair.go("Triệu tập hội nghị")
    chair.look("december-tab")
    chair.go("Màn hình hội nghị")
    expect(chair.page.locator("#stage")).to_have_text("Hội nghị chưa họp")
    assert f"Bầu Cụm trưởng {LAST_YEAR + 1}" in chair.agenda()
    assert f"Bầu Cụm trưởng {LAST_YEAR}" not in chair.agenda()
    chair.signs_step("Ký và khai mạc")
    chair.signs_step("Ký thông qua điểm và xếp hạng")
    voter.arrives()
    voter.go("Vào hội nghị")
    voter.look("december-phone")
    expect(voter.page.locator("#own")).not_to_contain_text("Tán thành")
    chair.go("Bế mạc")
    chair.signs_step("Ký và bế mạc")
    chair.arrives(f"/nam/{CYCLE}")
    chair.look("december-board")


def test_the_deputy_succeeds_a_chair_that_resigns_in_june(
    new_page, errors, tmp_path, monkeypatch, record_property
):
    def run(coroutine):
        # Playwright has this thread's event loop.
        with ThreadPoolExecutor() as pool:
            return pool.submit(asyncio.run, coroutine).result()

    monkeypatch.setattr(offices, "OpenDesk", Site)
    with time_machine.travel(morning(NAMED_ON)) as clock:
        year = Year(tmp_path, clock)
        signed_in(year.authority)
        run(year.set_up())
        year.send(RecordingGranted(recorder="AA", units=UNITS))
        with year.desk:
            authority = Official(new_page, year, AUTHORITY)
            deputy = Official(new_page, year, "BB")
            voter = Official(new_page, year, "DD", PHONE)

            resign(year, authority)
            convene_and_adjourn(year, deputy)
            elect(year, deputy, voter)
            recognise_and_name_deputy(year, authority)
            go_to(year, 12, 1)
            points = scores(**{unit: (50 + place, 30) for place, unit in enumerate(UNITS)})
            signed_in(year.authority)
            run(year.authority.sign(points | {"diem/ngay-chot": day("20/11")}))
            open_year_end(year, deputy, voter)

            for person in (authority, deputy, voter):
                record_property(person.code, (person.clicks, person.signatures))
                person.leaves()
        officers = run(year.authority.api("officers"))
        year.mail.close()
    assert (officers["chair"]["unit"], officers["deputy"]["unit"]) == ("BB", "CC")
    assert officers["deputy"]["on"] == f"{LAST_YEAR}-07-04"
    errors[:] = [error for error in errors if not POLLING.search(error)]
