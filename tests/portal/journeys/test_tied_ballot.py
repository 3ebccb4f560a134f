"""Through a tied secret ballot and its re-vote, each phone on the voting page says what the projector says."""

import re
from typing import NamedTuple

import pytest
from playwright.sync_api import expect

from tests.portal.journeys.small_hall import hall_in_session
from tests.portal.journeys.weak_line import WeakLine
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.desk, pytest.mark.timeout(900), pytest.mark.usefixtures("allow_errors")]


class Statement(NamedTuple):
    """What a screen tells one unit first."""

    round: int
    phase: str
    is_awaited: bool = False


def round_in(text):
    found = re.search(r"vòng (\d)", text)
    if found is None:
        return 1
    return int(found[1])


def read_projector(page, unit):
    text = page.locator(".floor").inner_text()
    headline = page.locator("#stage .big").inner_text()
    awaited = re.search(r"(?:chưa đăng ký|Đang chờ bỏ phiếu): ([^.]*)", text)
    is_awaited = awaited is not None and unit in awaited[1]
    if "Thời gian còn lại" in text:
        return Statement(round_in(headline), "voting", is_awaited)
    if "Đã đăng ký:" in text:
        return Statement(round_in(headline), "registering", is_awaited)
    return Statement(round_in(headline), "closed")


def read_phone(page):
    news = page.locator("#news").inner_text()
    for words, phase in (("Đang đăng ký bỏ phiếu", "registering"), ("Đang nhận phiếu", "voting")):
        if words in news:
            return Statement(round_in(news.partition(words)[2]), phase, is_awaited=True)
    if "đã đóng" in news:
        return Statement(round_in(news), "closed")
    if news:
        return None
    number = round_in(page.locator("#name").inner_text())
    screens = {
        "register": Statement(number, "registering", is_awaited=True),
        "registered": Statement(number, "registering"),
        "choose": Statement(number, "voting", is_awaited=True),
        "confirm": Statement(number, "voting", is_awaited=True),
        "done": Statement(number, "voting"),
    }
    return next(
        (said for name, said in screens.items() if page.locator(f"#{name}").is_visible()), None
    )


def compare(hall, number, phase):
    """Wait until the projector shows that phase, and then until each phone on the voting page agrees with it."""
    projector = hall.projector.page
    wait_until(
        lambda: read_projector(projector, "DD")[:2] == (number, phase), f"the projector: {phase}"
    )
    voters = [phone for phone in hall.phones.values() if "/bo-phieu" in phone.page.url]
    assert voters
    for phone in voters:
        wait_until(
            lambda phone=phone: read_phone(phone.page) == read_projector(projector, phone.code),
            f"the phone of {phone.code} in round {number}: {phase}",
        )


def open_box_during_an_outage(hall):
    for phone in hall.phones.values():
        phone.page.context.set_offline(True)
    hall.open_box()
    for phone in hall.phones.values():
        expect(phone.page.locator("#news")).to_contain_text("Mất kết nối")
    for phone in hall.phones.values():
        phone.page.context.set_offline(False)


def hold_round(hall, number, votes):
    for phone in hall.phones.values():
        link = phone.page.get_by_role("link", name="Sang cuộc bỏ phiếu đó")
        if link.is_visible():
            link.click()
        else:
            phone.take_duty("registering")
        expect(phone.page.locator("#register")).to_be_visible()
        compare(hall, number, "registering")
        phone.register()
        compare(hall, number, "registering")
    open_box_during_an_outage(hall)
    compare(hall, number, "voting")
    for unit, nominee in votes.items():
        hall.phones[unit].choose(nominee)
        compare(hall, number, "voting")
        hall.phones[unit].cast()
        compare(hall, number, "voting")
    hall.close_box()
    compare(hall, number, "closed")
    hall.decrypt()
    expect(hall.projector.page.locator("#stage .what")).to_have_text("Kết quả")
    compare(hall, number, "closed")


def test_a_phone_agrees_with_the_projector_at_every_step_of_a_tie_and_its_re_vote(
    new_page, tmp_path
):
    with hall_in_session(tmp_path, new_page, WeakLine()) as hall:
        hall.draft()
        hall.make_key()
        hall.confirm()
        hold_round(hall, 1, {"AA": "CC", "BB": "DD", "CC": "CC", "DD": "DD"})
        expect(hall.projector.page.locator("#stage")).to_contain_text("Bỏ phiếu lại giữa")

        hall.laptop.sign_step("Ký", "[data-secret-stage=confirming]")
        compare(hall, 2, "registering")
        expect(hall.phones["DD"].page.locator("#done")).to_be_visible()
        for phone in hall.trustees:
            phone.take_duty("confirming")
            expect(phone.page.locator("h1")).to_contain_text("vòng 2")
        hall.confirm()
        compare(hall, 2, "registering")
        hold_round(hall, 2, {"AA": "DD", "BB": "DD", "CC": "CC", "DD": "DD"})
        expect(hall.projector.page.locator("#stage")).to_contain_text("✓ DD 3/4")


def test_an_ended_session_is_renewed_or_announced_without_a_reload(new_page, tmp_path):
    with hall_in_session(tmp_path, new_page, WeakLine()) as hall:
        projector = hall.projector.page
        locked = hall.phones["DD"]
        locked.open_conference()
        locked.page.evaluate(
            "async () => (await import('/ban-lam-viec/tep/signed_in.js')).signOut()"
        )
        projector.context.clear_cookies()
        for page in (projector, locked.page):
            page.evaluate("window.isSamePage = true")

        hall.draft()

        expect(projector.locator("[data-secret-stage=keys]")).to_be_visible()
        expect(projector.locator("#lost")).to_have_count(0)
        expect(locked.page.locator("#lost")).to_contain_text("Phiên đăng nhập đã hết")
        assert all(page.evaluate("window.isSamePage") for page in (projector, locked.page))
