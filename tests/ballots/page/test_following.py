"""Every screen of the voting page follows its ballot, and survives a dropped request."""

import pytest
from playwright.sync_api import expect

from services.ballots.page.setup import OtherBallot
from tests.ballots.page.desk import desk
from tests.ballots.page.voter import QUESTIONS, sign_in

pytestmark = pytest.mark.page
MATTER = ("Cờ thi đua của Bộ", "Ministry's emulation flag")
REVOTE = OtherBallot("vong-2", MATTER, 2, "registering", is_secret=True)


@pytest.fixture
def house():
    with desk(QUESTIONS, state="registering") as house:
        house.setup["roll"][0]["credential"] = None
        yield house


def register(page, house):
    sign_in(page, house)
    page.locator("#enrol-send").click()
    expect(page.locator("#registered")).to_be_visible()


def choose(page, house):
    house.setup["state"] = "open"
    page.locator("#q0-1").click()


def cast(page):
    page.locator("#questions [type=submit]").click()
    page.locator("#send").click()
    expect(page.locator("#done")).to_be_visible()


@pytest.mark.parametrize("screen", ["choose", "done"])
def test_a_closing_and_a_new_round_are_said_first_and_the_screen_stays(page, house, screen):
    register(page, house)
    choose(page, house)
    if screen == "done":
        cast(page)
    house.setup["state"] = "closed"
    news = page.locator("#news")
    expect(news).to_contain_text("Hòm phiếu vòng 1 của nội dung này đã đóng")
    expect(news.get_by_role("link")).to_have_text("Về hội nghị")

    house.others = [REVOTE]

    expect(news).to_contain_text("Đang đăng ký bỏ phiếu: Cờ thi đua của Bộ, vòng 2")
    expect(news).to_be_in_viewport()
    assert "phieu=vong-2" in news.get_by_role("link").get_attribute("href")
    expect(page.locator(f"#{screen}")).to_be_visible()
    assert page.locator("#q0-1").is_checked() == (screen == "choose")
    assert len({request for request in house.requests if "dien-bien" in request}) == 1


@pytest.mark.usefixtures("allow_errors")
def test_a_closed_round_is_named_and_still_warns_of_a_silent_line(page, house):
    register(page, house)
    house.setup["state"] = "closed"
    expect(page.locator("#name")).to_have_text("Cờ thi đua của Bộ, vòng 1")

    page.context.route(lambda url: "dien-bien" in url, lambda _: None)

    news = page.locator("#news")
    expect(news).to_contain_text("Mất kết nối", timeout=20_000)
    expect(news).to_contain_text("Hòm phiếu vòng 1 của nội dung này đã đóng")


def test_a_shown_code_stays_until_she_continues_to_the_open_ballot(page, house):
    register(page, house)
    page.locator("#made-title").click()
    house.setup["state"] = "open"
    expect(page.locator("#news")).to_contain_text("Hòm phiếu đã mở")
    expect(page.locator("#made-code")).to_be_visible()

    page.locator("#news button").click()

    expect(page.locator("#choose")).to_be_visible()
    expect(page.locator("#news")).to_be_empty()


def test_a_registration_on_another_device_is_noticed(page, house):
    with page.expect_response(lambda one: "dien-bien" in one.url and len(house.events) == 1):
        register(page, house)
    page.wait_for_event("response", lambda one: "dien-bien" in one.url)
    house.setup["roll"][0]["credential"] = str(house.held.credentials[0].public)
    expect(page.locator("#replaced")).to_be_visible()


def test_a_trustee_is_told_on_her_receipt_that_she_is_awaited(page, house):
    register(page, house)
    choose(page, house)
    cast(page)
    house.awaited_trustees = ["HGI"]
    house.setup["state"] = "closed"
    news = page.locator("#news")
    expect(news).to_contain_text("đã đóng")
    expect(news).not_to_contain_text("người giữ khóa")

    house.awaited_trustees = ["HGI", "LCA"]

    expect(news).to_contain_text("Đang chờ người giữ khóa của đơn vị mình")
    expect(news.get_by_role("link")).to_have_text("Về hội nghị")


@pytest.mark.usefixtures("allow_errors")
def test_a_vote_whose_answer_was_lost_is_not_blamed_on_another_device(page, house):
    register(page, house)
    choose(page, house)
    house.lose_the_next_answer()
    page.locator("#questions [type=submit]").click()
    page.locator("#send").click()
    expect(page.locator("#refused")).to_be_visible()

    page.locator("#back").click()

    expect(page.locator("#news")).to_have_text("Phiếu vừa gửi từ máy này đã vào hòm.")
    house.box.clear()
    house.setup["roll"][0]["votes"] += 1
    expect(page.locator("#news")).to_have_text("Đơn vị vừa bỏ phiếu trên một máy khác.")


@pytest.mark.usefixtures("allow_errors")
def test_an_error_in_one_update_does_not_end_the_updates(page, house):
    register(page, house)
    page.context.route(lambda url: "dien-bien" in url, lambda route: route.fulfill(json={}))
    expect(page.locator("#news")).to_contain_text("Trang gặp lỗi khi cập nhật")

    page.context.unroute_all()
    house.setup["state"] = "open"

    expect(page.locator("#choose")).to_be_visible()
    expect(page.locator("#news")).to_be_empty()


def test_a_later_round_is_named_in_the_heading(page):
    with desk(QUESTIONS, bound={"x_round": 2}) as house:
        sign_in(page, house)
        expect(page.locator("#name")).to_have_text("Cờ thi đua của Bộ, vòng 2")


@pytest.mark.usefixtures("allow_errors")
@pytest.mark.parametrize(
    "name",
    ["page.js", "casting.js", "page.css", "worker.js", "ballot.js", "cuoc.json", "dien-bien.json"],
)
def test_a_vote_is_cast_without_a_reload_although_one_request_is_dropped(page, house, name):
    sign_in(page, house)
    expect(page.locator("#register")).to_be_visible()
    dropped = []

    def drop_once(route):
        if dropped:
            route.continue_()
        else:
            dropped.append(route.request.url)
            route.abort("internetdisconnected")

    page.context.route(lambda url: f"/bo-phieu/{name}" in url, drop_once)
    page.goto(house.url)
    page.evaluate("window.isSamePage = true")
    page.locator("#enrol-send").click()
    expect(page.locator("#registered")).to_be_visible()
    choose(page, house)
    cast(page)

    assert len(dropped) == 1
    assert page.evaluate("window.isSamePage")
    expect(page.locator("#news")).to_be_empty()
    expect(page.locator("#done")).to_have_css("border-left-width", "4px")
