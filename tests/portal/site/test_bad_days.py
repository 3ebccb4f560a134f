"""Days on which something goes wrong at a desk: nothing is lost, said twice or said by another office, and the page says what to do."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Final

import pytest
from playwright.sync_api import Page, expect

from tests.portal.site.open_pledge import WORDS, pledge_is_open, said, sits_down
from tests.portal.support.clicking import click_on, follow, open_form
from tests.portal.support.open_desk import OpenDesk
from tests.shared.server.browser.axe import barriers
from thidua.contracts import pledges as p
from thidua.contracts import units as u

pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]

SOON: Final = "const every = setInterval; window.setInterval = (work, ms) => every(work, ms / 20);"
"""Pages look again after one second in place of twenty."""
HELD: Final = """(() => {
  const plain = Object.getOwnPropertyDescriptor(IDBRequest.prototype, "onsuccess");
  const late = (then) => (event) => {
    const go = () => window.goesOn ? then.call(event.target, event) : setTimeout(go, 20);
    go();
  };
  Object.defineProperty(IDBRequest.prototype, "onsuccess", { get: plain.get, set(then) { plain.set.call(this, late(then)); } });
})()"""
"""A browser that does not say what it keeps until it is told to go on."""
UNANSWERED_READ: Final = """async () => {
  const loaded = performance.getEntriesByType("resource").map(({ name }) => name);
  const store = await import(loaded.find((name) => name.includes("/store.js")));
  await store.everything("keys");
  for (const name of ["oncomplete", "onabort"]) Object.defineProperty(IDBTransaction.prototype, name, { set() {} });
  store.everything("keys").catch((error) => { document.body.dataset.read = error.message; });
}"""
"""A transaction whose end the browser never reports."""
LATER: Final = (
    "const now = Date.now; Date.now = () => now() + 3 * 86_400_000;"
    "const Real = Date; Date = class extends Real { constructor(...a) { super(...(a.length ? a : [Real.now()])); } };"
)
"""A machine whose clock is three days ahead."""


@pytest.fixture(scope="module")
def desk(tmp_path_factory: pytest.TempPathFactory) -> Iterator[OpenDesk]:
    """The morning on which every unit may sign the pledge, or report early."""
    with OpenDesk(tmp_path_factory.mktemp("days"), pledge_is_open) as running:
        yield running


def fills_in(page: Page) -> None:
    """The pledge's form, up to the page on which it is signed."""
    open_form(page, "Ký giao ước")
    page.locator("#o-signer_role").fill("Giám đốc")
    click_on(page, "Kiểm tra và xem lại")


def opens_key(page: Page, desk: OpenDesk, unit: str) -> None:
    """Open the unit's key on the page where something is to be signed."""
    expect(page.locator("#by-file")).to_be_visible()
    page.locator("#file-key").set_input_files(desk.keys / f"{unit}.pem")
    page.locator("#file-words").fill(WORDS)
    page.locator("#file [type=submit]").first.click()
    expect(page.locator("#sign")).to_be_enabled()
    # The form is cleared last, which would also clear what a test types next.
    expect(page.locator("#file [type=submit]").first).to_be_enabled()


def signs(page: Page, answer: str = "Đã ghi") -> None:
    expect(page.locator("#sign")).to_be_enabled()
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text(answer)


def test_a_duty_stays_in_its_place_when_the_key_is_known(page: Page, desk: OpenDesk) -> None:
    sits_down(page, desk, "CBG", HELD)
    height = "document.querySelector('.tasks a').getBoundingClientRect().y"
    before = page.evaluate(height)
    assert page.locator("#key").inner_text() == ""
    page.evaluate("window.goesOn = true")
    expect(page.locator("#key")).not_to_be_empty()
    assert page.evaluate(height) == before


@pytest.mark.parametrize(("unit", "trouble"), [("LCA", "is_cut"), ("LCH", "is_busy")])
def test_a_lost_answer_or_a_busy_door_is_waited_for_on_the_same_page(
    page: Page, desk: OpenDesk, unit: str, trouble: str
) -> None:
    sits_down(page, desk, unit, SOON)
    fills_in(page)
    opens_key(page, desk, unit)
    setattr(desk, trouble, True)
    signs(page, "Đừng nhập lại")
    setattr(desk, trouble, False)
    expect(page.locator("#outcome")).to_contain_text("Đã ghi")
    assert len(said(desk, p.PledgeSigned, unit)) == 1


def test_what_was_signed_before_the_lid_closed_is_told_by_its_name_on_the_next_day(
    page: Page, desk: OpenDesk
) -> None:
    sits_down(page, desk, "LSN")
    fills_in(page)
    opens_key(page, desk, "LSN")
    desk.is_cut = True
    signs(page, "Đừng nhập lại")
    page.locator("#key button").first.click()
    page.goto("about:blank")
    desk.is_cut = False
    page.goto(desk.url("/ban-lam-viec/LSN"))
    expect(page.locator("#pending .result")).to_contain_text("đã ghi nhận")
    assert "Ký giao ước, Sở VHTTDL Lạng Sơn" in page.locator("#pending").inner_text()
    assert len(said(desk, p.PledgeSigned, "LSN")) == 1
    assert page.evaluate("Object.keys(localStorage).filter((one) => one.includes('pledge'))") == []
    tasks = page.locator(".tasks li", has_text="Ký giao ước")
    before = tasks.count()
    follow(page.get_by_role("link", name="Tải lại trang"))
    assert tasks.count() < before


KEEP_LOST_EVENT = """
async () => {
  const { keep } = await import(document.querySelector("script[src*='desk.js']").src.replace("desk.js", "store.js"));
  const { origin } = document.getElementById("pending").dataset;
  const event = { id: "lost", type: "thidua.ballots.award-decided.v2", time: "2020-12-01T02:00:00Z" };
  const answer = { title_vi: "Quyết định chưa có căn cứ" };
  const outcome = { state: "refused", answer, wasLost: true, told: false, at: Date.now() };
  await keep("outbox", { id: `${origin} lost`, origin, event, called: "Tặng thưởng", ...outcome });
}
"""


def test_what_a_restore_lost_stays_on_the_desk_until_it_is_dismissed(page, desk):
    page.goto(desk.url("/ban-lam-viec/LSN"))
    page.evaluate(KEEP_LOST_EVENT)
    for _ in range(2):
        page.reload()
        expect(page.locator("#pending")).to_contain_text("cần nhập lại: Tặng thưởng")
    page.get_by_role("button", name="Đã xử lý").click()
    expect(page.locator("#pending")).to_be_empty()


def test_a_form_in_two_tabs_is_one_event(page: Page, desk: OpenDesk) -> None:
    page.goto(desk.url("/ban-lam-viec/SLA"))
    fills_in(page)
    other_tab = page.context.new_page()
    other_tab.goto(desk.url("/ban-lam-viec/SLA"))
    open_form(other_tab, "Ký giao ước")
    expect(other_tab.locator("#o-signer_role")).to_have_value("Giám đốc")
    click_on(other_tab, "Kiểm tra và xem lại")
    opens_key(page, desk, "SLA")
    signs(page)
    signs(other_tab)
    assert other_tab.locator("#outcome").inner_text() == page.locator("#outcome").inner_text()
    assert len(said(desk, p.PledgeSigned, "SLA")) == 1


def test_two_machines_with_one_key_say_a_thing_once_and_the_second_is_told(
    new_page: Callable[[], Page], desk: OpenDesk
) -> None:
    first, second = new_page(), new_page()
    for machine in (first, second):
        machine.goto(desk.url("/ban-lam-viec/HGI"))
        fills_in(machine)
        opens_key(machine, desk, "HGI")
    signs(first)
    second.locator("#sign").click()
    expect(second.locator("#outcome")).to_have_class("wrong")
    assert "đã ký" in second.locator("#outcome").inner_text()
    assert len(said(desk, p.PledgeSigned, "HGI")) == 1


def test_after_its_storage_was_cleared_a_page_asks_for_the_key_file_and_goes_on(
    page: Page, desk: OpenDesk
) -> None:
    sits_down(page, desk, "DBN")
    fills_in(page)
    opens_key(page, desk, "DBN")
    page.context.new_cdp_session(page).send(
        "Storage.clearDataForOrigin", {"origin": desk.url(""), "storageTypes": "all"}
    )
    page.evaluate("dispatchEvent(new Event('focus')); 0")
    opens_key(page, desk, "DBN")
    signs(page)
    assert len(said(desk, p.PledgeSigned, "DBN")) == 1


def test_a_read_that_the_clearing_of_storage_interrupts_is_refused_and_does_not_hang(
    page: Page, desk: OpenDesk
) -> None:
    sits_down(page, desk, "DBN")
    expect(page.locator("#key")).not_to_be_empty()
    page.evaluate(UNANSWERED_READ)
    page.context.new_cdp_session(page).send(
        "Storage.clearDataForOrigin", {"origin": desk.url(""), "storageTypes": "all"}
    )
    expect(page.locator("body")).to_have_attribute("data-read", "BROWSER_KEEPS_NOTHING")


def test_a_colleagues_open_key_signs_nothing_for_another_office(page: Page, desk: OpenDesk) -> None:
    sits_down(page, desk, "CBG")
    fills_in(page)
    opens_key(page, desk, "CBG")
    page.goto(desk.url("/ban-lam-viec/HGI"))
    open_form(page, "Nộp báo cáo: Báo cáo năm")
    page.locator("#o-summary").fill("Hoàn thành kế hoạch năm")
    click_on(page, "Kiểm tra và xem lại")
    expect(page.locator("#key")).to_contain_text("cho cơ quan khác")
    assert page.locator("#sign").is_disabled()
    opens_key(page, desk, "HGI")
    signs(page)
    assert len(said(desk, u.ReportSubmittedV2, "HGI")) == 1
    assert said(desk, u.ReportSubmittedV2, "CBG") == []


def test_a_wrong_clock_is_named_and_a_limit_that_passes_meanwhile_loses_nothing(
    page: Page, desk: OpenDesk
) -> None:
    sits_down(page, desk, "CBG", LATER)
    expect(page.locator("#key-told")).to_contain_text("Đồng hồ máy này sai")
    open_form(page, "Ký giao ước")
    page.locator("#o-signer_role").fill("Giám đốc")
    page.locator("#o-gio-cua-so").fill("00:01 30/03/2020")
    click_on(page, "Kiểm tra và xem lại")
    assert "30/03/2020" in page.locator("#noi-dung").inner_text()


def test_a_text_with_markup_emoji_and_5000_letters_is_recorded_as_it_was_typed(
    page: Page, desk: OpenDesk
) -> None:
    text = "<b>Đậm</b> & “trích” {{ 7*7 }} 👩‍🌾🏞️\n" + "Chữ " * 1250
    sits_down(page, desk, "LCA")
    open_form(page, "Nộp báo cáo: Báo cáo năm")
    page.locator("#o-summary").fill(text)
    click_on(page, "Kiểm tra và xem lại")
    assert "<b>Đậm</b> & “trích” {{ 7*7 }} 👩‍🌾🏞️" in page.locator("#review").inner_text()
    opens_key(page, desk, "LCA")
    signs(page)
    [report] = said(desk, u.ReportSubmittedV2, "LCA")
    assert report.summary == text.strip()


@contextmanager
def losing(page: Page, name: str) -> Iterator[None]:
    """The line is cut whenever a file of this name is on its way."""
    page.route(f"**/{name}*", lambda route: route.abort())
    try:
        yield
    finally:
        page.unroute(f"**/{name}*")


def test_a_page_that_lost_a_script_says_so_and_goes_on_by_itself_when_the_line_is_back(
    page: Page, desk: OpenDesk
) -> None:
    page.goto(desk.url("/ban-lam-viec/DBN"))
    with losing(page, "drafts.js"):
        open_form(page, "Nộp báo cáo: Báo cáo năm")
        expect(page.locator("#unloaded")).to_be_visible()
        page.locator("#o-summary").fill("Hoàn thành kế hoạch năm")
    expect(page.locator("#told")).to_contain_text("Đã lưu nháp")
    expect(page.locator("#unloaded")).to_be_hidden()

    with losing(page, "signing.js"):
        click_on(page, "Kiểm tra và xem lại")
        expect(page.locator("#unloaded")).to_be_visible()
        assert "Khi có mạng, trang tự chạy tiếp" in page.locator("#unloaded").inner_text()
        assert page.locator("#sign").is_disabled()
    opens_key(page, desk, "DBN")
    signs(page)
    [report] = said(desk, u.ReportSubmittedV2, "DBN")
    assert report.summary == "Hoàn thành kế hoạch năm"


@pytest.mark.parametrize("path", ["", "/moi", "/dang-ky", "/thu-hoi"])
def test_a_page_of_keys_waits_for_what_it_must_know(page: Page, desk: OpenDesk, path: str) -> None:
    with losing(page, "da-dang-ky.json"):
        page.goto(desk.url(f"/ban-lam-viec/khoa{path}"))
        expect(page.locator("#outcome")).to_contain_text("tự thử lại")
    expect(page.locator("#ready")).to_have_js_property("hidden", True)
    expect(page.locator("#outcome")).to_have_js_property("hidden", True)


def test_a_key_is_opened_as_soon_as_the_line_is_back(page: Page, desk: OpenDesk) -> None:
    page.goto(desk.url("/ban-lam-viec/LSN"))
    open_form(page, "Nộp báo cáo: Báo cáo năm")
    page.locator("#o-summary").fill("Hoàn thành kế hoạch năm")
    click_on(page, "Kiểm tra và xem lại")
    expect(page.locator("#key")).not_to_be_empty()

    expect(page.locator("#by-file")).to_be_visible()
    with losing(page, "dang-nhap/khoa/"):
        page.locator("#file-key").set_input_files(desk.keys / "LSN.pem")
        page.locator("#file-words").fill(WORDS)
        page.locator("#file [type=submit]").first.click()
        expect(page.locator("#key-told")).to_contain_text("tự thử lại")
    expect(page.locator("#sign")).to_be_enabled()


PAGES: Final = ("", "/HGI", "/HGI/{task}", "/chu-ky", "/khoa")


@pytest.mark.parametrize("path", PAGES)
def test_nothing_on_a_page_of_the_desk_keeps_a_screen_reader_or_a_keyboard_out(
    page: Page, desk: OpenDesk, path: str
) -> None:
    page.goto(desk.url("/ban-lam-viec/HGI"))
    task = page.locator(".tasks a.more").first.get_attribute("href").rpartition("/")[2]
    page.goto(desk.url(f"/ban-lam-viec{path.format(task=task)}"))
    assert barriers(page) == []
