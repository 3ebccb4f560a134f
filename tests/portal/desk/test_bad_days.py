"""Days on which something goes wrong at a desk: nothing is lost, said twice or said by another office, and the page says what to do."""

from __future__ import annotations

from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, Final

import pytest

from tests.portal.desk.open_desk import OpenDesk
from tests.portal.desk.test_browser import click_on
from tests.shared.browser.axe import barriers
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.tools.scenarios.format import Line
    from tests.shared.browser.chromium import Browser

pytestmark = pytest.mark.page

WORDS: Final = "mot cum tu du dai"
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
LATER: Final = (
    "const now = Date.now; Date.now = () => now() + 3 * 86_400_000;"
    "const Real = Date; Date = class extends Real { constructor(...a) { super(...(a.length ? a : [Real.now()])); } };"
)
"""A machine whose clock is three days ahead."""


def pledge_is_open(line: Line) -> bool:
    return line.type.endswith("pledge-signed.v1")


@pytest.fixture(scope="module")
def desk(tmp_path_factory: pytest.TempPathFactory) -> Iterator[OpenDesk]:
    """The morning on which every unit may sign the pledge, or report early."""
    with OpenDesk(tmp_path_factory.mktemp("days"), pledge_is_open) as running:
        yield running


def said(desk: OpenDesk, kind: type[Any], unit: str) -> list[Any]:
    """What *unit* has recorded of a kind."""
    entries = (read_entry(number, raw) for number, raw in enumerate(desk.door.raw, 1))
    events = (recorded_event(one) for one in entries if one.is_recorded)
    return [one.data for one in events if isinstance(one.data, kind) and one.unit == unit]


def sits_down(browser: Browser, desk: OpenDesk, unit: str, *scripts: str) -> None:
    """Somebody of *unit* opens its desk, in a browser of their own; one that *scripts* change is nobody else's."""
    browser.profile("".join((unit, *scripts)))
    for script in scripts:
        browser.call("Page.addScriptToEvaluateOnNewDocument", source=script)
    browser.open(desk.url(f"/ban-lam-viec/{unit}"))


def fills_in(browser: Browser, role: str = "Giám đốc") -> None:
    """The pledge's form, up to the page on which it is signed."""
    click_on(browser, "Ký giao ước")
    browser.click("o-signer_role")
    browser.type(role)
    click_on(browser, "Kiểm tra và xem lại")


def opens_key(browser: Browser, desk: OpenDesk, unit: str) -> None:
    """Open the unit's key on the page where something is to be signed."""
    browser.shows("file-key")
    browser.choose_file("file-key", desk.keys / f"{unit}.pem")
    browser.click("file-words")
    browser.type(WORDS)
    browser.click_submit("file")
    browser.until("!document.getElementById('sign').disabled")


def signs(browser: Browser, answer: str = "Đã ghi") -> None:
    browser.until("document.getElementById('sign')?.disabled === false")
    browser.click("sign")
    browser.until(f"document.getElementById('outcome').textContent.includes({answer!r})")


def test_a_duty_stays_in_its_place_when_the_key_is_known(browser: Browser, desk: OpenDesk) -> None:
    sits_down(browser, desk, "CBG", HELD)
    height = "document.querySelector('.tasks a').getBoundingClientRect().y"
    before = browser.run(height)
    assert browser.text("key") == ""
    browser.run("window.goesOn = true")
    browser.until("document.getElementById('key').textContent")
    assert browser.run(height) == before


@pytest.mark.parametrize(("unit", "trouble"), [("LCA", "is_cut"), ("LCH", "is_busy")])
def test_a_lost_answer_or_a_busy_door_is_waited_for_on_the_same_page(
    browser: Browser, desk: OpenDesk, unit: str, trouble: str
) -> None:
    sits_down(browser, desk, unit, SOON)
    fills_in(browser)
    opens_key(browser, desk, unit)
    setattr(desk, trouble, True)
    signs(browser, "Đừng nhập lại")
    setattr(desk, trouble, False)
    browser.until("document.getElementById('outcome').textContent.includes('Đã ghi')")
    assert len(said(desk, p.PledgeSigned, unit)) == 1


def test_what_was_signed_before_the_lid_closed_is_told_by_its_name_on_the_next_day(
    browser: Browser, desk: OpenDesk
) -> None:
    sits_down(browser, desk, "LSN")
    fills_in(browser)
    opens_key(browser, desk, "LSN")
    desk.is_cut = True
    signs(browser, "Đừng nhập lại")
    browser.run("document.querySelector('#key button').click()")
    browser.open("about:blank")
    desk.is_cut = False
    browser.open(desk.url("/ban-lam-viec/LSN"))
    browser.until("document.getElementById('pending').textContent.includes('✓ đã ghi')")
    assert "Ký giao ước, Sở VHTTDL Lạng Sơn" in browser.text("pending")
    assert len(said(desk, p.PledgeSigned, "LSN")) == 1
    assert browser.run("Object.keys(localStorage).filter((one) => one.includes('pledge'))") == []


def test_a_form_in_two_tabs_is_one_event(browser: Browser, desk: OpenDesk) -> None:
    for tab in (0, 1):
        browser.tab(tab)
        browser.open(desk.url("/ban-lam-viec/SLA"))
        fills_in(browser, "" if tab else "Giám đốc")
    browser.tab(0)
    opens_key(browser, desk, "SLA")
    signs(browser)
    told = browser.text("outcome")
    browser.tab(1)
    signs(browser)
    assert browser.text("outcome") == told
    assert len(said(desk, p.PledgeSigned, "SLA")) == 1


def test_two_machines_with_one_key_say_a_thing_once_and_the_second_is_told(
    browser: Browser, desk: OpenDesk
) -> None:
    for machine in ("one", "other"):
        browser.profile(machine)
        browser.open(desk.url("/ban-lam-viec/HGI"))
        fills_in(browser)
        opens_key(browser, desk, "HGI")
    browser.profile("one")
    signs(browser)
    browser.profile("other")
    browser.click("sign")
    browser.until("document.getElementById('outcome').className === 'wrong'")
    assert "đã ký" in browser.text("outcome")
    assert len(said(desk, p.PledgeSigned, "HGI")) == 1


def test_after_its_storage_was_cleared_a_page_asks_for_the_key_file_and_goes_on(
    browser: Browser, desk: OpenDesk
) -> None:
    sits_down(browser, desk, "DBN")
    fills_in(browser)
    opens_key(browser, desk, "DBN")
    browser.call("Storage.clearDataForOrigin", origin=desk.url(""), storageTypes="all")
    browser.run("dispatchEvent(new Event('focus')); 0")
    opens_key(browser, desk, "DBN")
    signs(browser)
    assert len(said(desk, p.PledgeSigned, "DBN")) == 1


def test_a_colleagues_open_key_signs_nothing_for_another_office(
    browser: Browser, desk: OpenDesk
) -> None:
    sits_down(browser, desk, "CBG")
    fills_in(browser)
    opens_key(browser, desk, "CBG")
    browser.open(desk.url("/ban-lam-viec/HGI"))
    click_on(browser, "Nộp báo cáo: Báo cáo năm")
    browser.click("o-summary")
    browser.type("Hoàn thành kế hoạch năm")
    click_on(browser, "Kiểm tra và xem lại")
    browser.until("document.getElementById('key').textContent.includes('của cơ quan khác')")
    assert browser.run("document.getElementById('sign').disabled")
    opens_key(browser, desk, "HGI")
    signs(browser)
    assert len(said(desk, u.ReportSubmittedV2, "HGI")) == 1
    assert said(desk, u.ReportSubmittedV2, "CBG") == []


def test_a_wrong_clock_is_named_and_a_limit_that_passes_meanwhile_loses_nothing(
    browser: Browser, desk: OpenDesk
) -> None:
    sits_down(browser, desk, "CBG", LATER)
    browser.until("document.getElementById('key-told').textContent.includes('Đồng hồ máy này sai')")
    click_on(browser, "Ký giao ước")
    browser.click("o-signer_role")
    browser.type("Giám đốc")
    browser.run("document.getElementById('o-gio-cua-so').value = '00:01 30/03/2020'")
    click_on(browser, "Kiểm tra và xem lại")
    assert "30/03/2020" in browser.text()


def test_a_text_with_markup_emoji_and_5000_letters_is_recorded_as_it_was_typed(
    browser: Browser, desk: OpenDesk
) -> None:
    text = "<b>Đậm</b> & “trích” {{ 7*7 }} 👩‍🌾🏞️\n" + "Chữ " * 1250
    sits_down(browser, desk, "LCA")
    click_on(browser, "Nộp báo cáo: Báo cáo năm")
    browser.click("o-summary")
    browser.type(text)
    click_on(browser, "Kiểm tra và xem lại")
    assert "<b>Đậm</b> & “trích” {{ 7*7 }} 👩‍🌾🏞️" in browser.text("review")
    opens_key(browser, desk, "LCA")
    signs(browser)
    [report] = said(desk, u.ReportSubmittedV2, "LCA")
    assert report.summary == text.strip()


@contextmanager
def losing(browser: Browser, name: str) -> Iterator[None]:
    """The line is cut whenever a file of this name is on its way."""
    browser.call("Network.enable")
    browser.call("Network.setBlockedURLs", urls=[f"*/{name}*"])
    try:
        yield
    finally:
        browser.call("Network.setBlockedURLs", urls=[])


def test_a_page_that_lost_a_script_says_so_and_goes_on_by_itself_when_the_line_is_back(
    browser: Browser, desk: OpenDesk
) -> None:
    browser.profile("a machine on a bad line")
    browser.open(desk.url("/ban-lam-viec/DBN"))
    with losing(browser, "drafts.js"):
        click_on(browser, "Nộp báo cáo: Báo cáo năm")
        browser.shows("unloaded")
        browser.click("o-summary")
        browser.type("Hoàn thành kế hoạch năm")
    browser.until("document.getElementById('told').textContent.includes('Đã lưu nháp')")
    assert not browser.sees("unloaded")

    with losing(browser, "signing.js"):
        click_on(browser, "Kiểm tra và xem lại")
        browser.shows("unloaded")
        assert "Khi có mạng, trang tự chạy tiếp" in browser.text("unloaded")
        assert browser.run("document.getElementById('sign').disabled")
    opens_key(browser, desk, "DBN")
    signs(browser)
    [report] = said(desk, u.ReportSubmittedV2, "DBN")
    assert report.summary == "Hoàn thành kế hoạch năm"


@pytest.mark.parametrize("path", ["", "/moi", "/dang-ky", "/thu-hoi"])
def test_a_page_of_keys_waits_for_what_it_must_know(
    browser: Browser, desk: OpenDesk, path: str
) -> None:
    browser.profile("keys")
    with losing(browser, "da-dang-ky.json"):
        browser.open(desk.url(f"/ban-lam-viec/khoa{path}"))
        browser.until("document.getElementById('outcome').textContent.includes('tự thử lại')")
    browser.until("['ready', 'outcome'].every((id) => document.getElementById(id).hidden)")


def test_a_key_is_opened_as_soon_as_the_line_is_back(browser: Browser, desk: OpenDesk) -> None:
    browser.profile("a machine that never opened the key")
    browser.open(desk.url("/ban-lam-viec/LSN"))
    click_on(browser, "Nộp báo cáo: Báo cáo năm")
    browser.click("o-summary")
    browser.type("Hoàn thành kế hoạch năm")
    click_on(browser, "Kiểm tra và xem lại")
    browser.until("document.getElementById('key').textContent")
    browser.run("document.querySelector('#key button')?.click(); 0")
    browser.shows("file-key")
    with losing(browser, "da-dang-ky.json"):
        browser.choose_file("file-key", desk.keys / "LSN.pem")
        browser.click("file-words")
        browser.type(WORDS)
        browser.click_submit("file")
        browser.until("document.getElementById('key-told').textContent.includes('tự thử lại')")
    browser.until("!document.getElementById('sign').disabled")


PAGES: Final = ("", "/HGI", "/HGI/{task}", "/chu-ky", "/giua-nam", "/khoa")


@pytest.mark.parametrize("path", PAGES)
def test_nothing_on_a_page_of_the_desk_keeps_a_screen_reader_or_a_keyboard_out(
    browser: Browser, desk: OpenDesk, path: str
) -> None:
    browser.open(desk.url("/ban-lam-viec/HGI"))
    link = "document.querySelector('.tasks a').getAttribute('href').split('/').pop()"
    browser.open(desk.url(f"/ban-lam-viec{path.format(task=browser.run(link))}"))
    assert barriers(browser) == []
