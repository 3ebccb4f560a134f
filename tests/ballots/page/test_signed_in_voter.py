"""A signed-in voter copies no code, and the page tells her where she stands."""

import re

import pytest
from playwright.sync_api import expect

from tests.ballots.page.desk import desk
from tests.ballots.page.voter import QUESTIONS, sign_in
from tests.shared.server.browser.legible import legible

pytestmark = pytest.mark.page

STORED = """async () => {
  const { everything } = await import("/bo-phieu/store.js");
  const records = await Promise.all(["ballots", "outbox", "receipts"].map(everything));
  return JSON.stringify([records, localStorage, sessionStorage], (_, value) => {
    if (value instanceof ArrayBuffer) return new TextDecoder().decode(value);
    return value;
  });
}"""
HELD_WORKER = """() => {
  const post = Worker.prototype.postMessage;
  Worker.prototype.postMessage = function (message) { window.encrypt = () => post.call(this, message); };
}"""


def test_one_press_registers_and_a_press_during_encryption_casts_the_vote(page, tmp_path):
    page.set_viewport_size({"width": 390, "height": 800})
    with desk(QUESTIONS, state="registering") as house:
        house.setup["roll"][0]["credential"] = None
        sign_in(page, house)
        page.locator("#enrol-send").click()
        expect(page.locator("#registered")).to_be_visible()
        code = page.locator("#made-code").text_content()
        page.evaluate("import('/bo-phieu/keys.js').then((keys) => keys.closeKey('goc'))")
        sign_in(page, house)
        expect(page.locator("#registered")).to_be_visible()
        legible(page, tmp_path / "1.png")

        house.setup["state"] = "open"
        page.locator("#q0-1").click()
        expect(page.locator("#status")).to_have_text("Đơn vị chưa bỏ phiếu.")
        legible(page, tmp_path / "2.png")
        expect(page.locator("#elsewhere")).to_be_hidden()
        page.locator("#made-title").click()
        expect(page.get_by_text(code)).to_be_visible()
        page.evaluate(HELD_WORKER)
        page.locator("#questions [type=submit]").click()
        expect(page.locator("#confirm :is(input, code, .result):visible")).to_have_count(0)
        expect(page.locator(".main:visible")).to_have_text("Bỏ phiếu")
        legible(page, tmp_path / "3.png")
        page.locator("#send").click()
        page.evaluate("encrypt()")
        expect(page.locator("#done")).to_be_visible()
        page.reload()
        expect(page.locator("#has-voted")).to_be_visible()
        expect(page.locator(".main:visible")).to_have_text("Về hội nghị")
        expect(page.locator("#afterwards")).to_be_visible()
        legible(page, tmp_path / "4.png")

        stored = page.evaluate(STORED)
        assert house.events[1].tracker in stored
        for secret in (code, code.replace("-", ""), "[0,1]"):
            assert secret not in stored + "".join(house.requests)


@pytest.mark.usefixtures("allow_errors")
def test_a_registration_whose_answer_was_lost_keeps_its_code(page):
    with desk(QUESTIONS, state="registering") as house:
        sign_in(page, house)
        expect(page.locator("#replaced")).to_be_visible()
        house.lose_the_next_answer()
        page.locator("#enrol-send").click()
        expect(page.locator("#refused")).to_be_visible()

        page.reload()

        expect(page.locator("#registered")).to_be_visible()
        assert len(house.events) == 1


def test_a_unit_that_did_not_register_is_told_why_it_gets_no_slip(page):
    with desk(QUESTIONS) as house:
        house.setup["roll"][0]["credential"] = None
        sign_in(page, house)

        expect(page.locator("#refused")).to_contain_text("chưa đăng ký trước khi mở hòm")
        expect(page.locator("#choose")).to_be_hidden()

        house.setup["state"] = "closed"
        page.reload()

        expect(page.locator(".main:visible")).to_have_text("Về hội nghị")


def test_another_device_takes_the_written_code_and_shows_only_the_chosen_language(page):
    with desk(QUESTIONS, authority="Ministry", cluster="North") as house:
        house.setup["roll"][0]["name"] = "Lao Cai"
        sign_in(page, house, "&lang=en")
        expect(page.locator("#elsewhere")).to_be_visible()
        page.locator("#questions [type=submit]").click()
        page.locator("#code").fill(house.held.texts[0])
        expect(page.locator("#key")).to_be_hidden()
        page.locator("#send").click()
        expect(page.locator("#done")).to_be_visible()

        texts = page.locator("main > :not(noscript), footer").all_text_contents()
        assert re.findall(r"\S*[À-ỹ]\S*", " ".join(texts)) == []
        page.locator("#language").click()
        expect(page.locator("#has-voted-title")).to_have_text("Đơn vị đã bỏ phiếu")
