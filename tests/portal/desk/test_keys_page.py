"""Keys for people, in a browser: the authority's from the root key, a unit's first, a second person's, a lost one's end."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Final

import pytest

from services.portal.desk.keys import TEMPLATES
from tests.portal.desk.open_desk import AUTHORITY, ORIGIN, OpenDesk
from tests.shared.browser.legible import legible
from thidua.client.key_request import KeyRequest
from thidua.contracts import units as u
from thidua.signing import SigningKey

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from tests.shared.browser.chromium import Browser

pytestmark = pytest.mark.page

WORDS: Final = "bốn từ dễ nhớ"
UNIT: Final = {
    "unit": "LCA",
    "name_vi": "Sở Văn hóa, Thể thao và Du lịch Lào Cai",
    "short_vi": "Sở VHTTDL Lào Cai",
    "kind": "culture-sports-tourism",
    "province": "LCA",
    "valid_from": "2015-01-01",
    "basis": "QĐ 1",
}


@pytest.fixture
def desk(tmp_path: Path) -> Iterator[OpenDesk]:
    with OpenDesk(tmp_path) as running:
        running.says(u.UnitRegistered.model_validate_json(json.dumps(UNIT)))
        yield running


def visit(browser: Browser, desk: OpenDesk, path: str = "") -> None:
    browser.open(desk.url(f"/ban-lam-viec/khoa{path}"))
    browser.until("document.getElementById('ready').hidden")


def fill(browser: Browser, id_: str, text: str) -> None:
    browser.click(id_)
    browser.type(text)


def makes(browser: Browser, desk: OpenDesk, owner: str, name: str, use: str = "sign") -> KeyRequest:
    """A person makes a key; what stands on its slip."""
    visit(browser, desk, "/moi")
    browser.run(f"document.getElementById('owner').value = {owner!r}")
    browser.run("document.getElementById('owner').dispatchEvent(new Event('change'))")
    fill(browser, "name", name)
    browser.run(f"document.querySelector('[value={use}]').click()")
    fill(browser, "first", WORDS)
    fill(browser, "second", WORDS)
    browser.click_submit("make")
    browser.shows("slip")
    line = str(browser.run("document.getElementById('slip-line').textContent"))
    request = KeyRequest.read(line, ORIGIN)
    assert browser.text("slip-code") == request.check_code
    return request


def opens(browser: Browser, desk: OpenDesk, kid: str) -> None:
    """A person opens the key that the browser keeps."""
    visit(browser, desk)
    if browser.sees("close"):
        browser.click("close")
    browser.shows("stored")
    browser.run(f"document.getElementById('stored-kid').value = {kid!r}")
    fill(browser, "stored-words", WORDS)
    browser.click_submit("stored")
    browser.until(f"document.getElementById('open-name').textContent.startsWith('{kid}')")


def registers(
    browser: Browser, desk: OpenDesk, request: KeyRequest, code: str = "", key: str = ""
) -> str:
    """Somebody registers another's key by its line and the code that was read out; their own *key* is opened there, or is open."""
    visit(browser, desk, "/dang-ky")
    fill(browser, "line", request.line)
    browser.click_submit("ask")
    browser.shows("confirm")
    fill(browser, "heard", code or request.check_code.lower().replace("-", " "))
    if key:
        browser.run(f"document.getElementById('stored-kid').value = {key!r}")
        fill(browser, "stored-words", WORDS)
        browser.click_submit("stored")
        browser.until(f"document.getElementById('own-key').textContent.includes({key!r})")
    browser.click_submit("confirm")
    browser.until("/[✓.]/.test(document.getElementById('outcome').textContent)")
    return browser.text("outcome")


def test_from_the_root_key_to_a_clerks_and_a_lost_key(clean: Browser, desk: OpenDesk) -> None:
    authority = makes(clean, desk, f"/authorities/{AUTHORITY}", "van-phong")
    assert "người vận hành máy chủ" in clean.text("slip-who")
    desk.says(authority.data_by(f"/authorities/{AUTHORITY}"))

    first = makes(clean, desk, "/units/LCA", "giam-doc")
    assert "Bộ Văn hóa" in clean.text("slip-who")
    opens(clean, desk, "BVHTTDL/van-phong")
    assert "Lào Cai" in clean.text("without")
    assert "✓ Đã đăng ký khóa LCA/giam-doc" in registers(clean, desk, first)

    clerk = makes(clean, desk, "/units/LCA", "van-thu", "prepare")
    assert "LCA/giam-doc" in clean.text("slip-who")
    opens(clean, desk, "LCA/giam-doc")
    assert clean.sees("alone")
    clean.click("close")
    told = registers(clean, desk, clerk, key="LCA/giam-doc")
    assert "✓ Đã đăng ký khóa LCA/van-thu" in told

    visit(clean, desk, "/thu-hoi")
    clean.shows("revoke")
    offered = clean.run("[...document.getElementById('kid').options].map((one) => one.value)")
    assert offered == ["", "LCA/van-thu"]
    clean.run("document.getElementById('kid').value = 'LCA/van-thu'")
    clean.click_submit("revoke")
    clean.until("document.getElementById('outcome').textContent.includes('✓')")
    keys = desk.door._drafting["units"].knowledge.fold.registry(AUTHORITY).keys
    assert {kid: (one.use, one.status) for kid, one in keys.items() if kid.startswith("LCA/")} == {
        "LCA/giam-doc": ("sign", "active"),
        "LCA/van-thu": ("prepare", "revoked"),
    }


def test_what_was_signed_before_a_cut_line_is_told_on_the_desk_and_the_key_closed_there(
    browser: Browser, desk: OpenDesk
) -> None:
    authority = makes(browser, desk, f"/authorities/{AUTHORITY}", "van-phong")
    desk.says(authority.data_by(f"/authorities/{AUTHORITY}"))
    opens(browser, desk, "BVHTTDL/van-phong")
    key = SigningKey.generate(desk.founding.root.alg)
    asked = KeyRequest.of(key, origin=ORIGIN, owner="/units/LCA", kid="LCA/a")
    desk.is_cut = True
    assert "Đừng nhập lại" in registers(browser, desk, asked)
    desk.is_cut = False

    browser.open(desk.url(f"/ban-lam-viec/{AUTHORITY}"))
    browser.until("document.getElementById('pending').textContent.includes('✓ đã ghi')")
    browser.until("document.querySelector('#key button')")
    browser.run("document.querySelector('#key button').click()")
    browser.until("document.getElementById('key').textContent.includes('Chưa mở khóa')")


def test_a_key_is_made_by_keyboard_alone(clean: Browser, desk: OpenDesk) -> None:
    visit(clean, desk, "/moi")
    clean.run("document.getElementById('owner').focus()")
    clean.press("ArrowDown")
    clean.press("Tab")
    assert clean.focus == "name"
    clean.type("van-phong")
    clean.press("Tab", times=2)
    assert clean.focus == "first"
    clean.type(WORDS)
    clean.press("Tab")
    clean.type("bốn từ khác hẳn")
    clean.press("Enter")
    clean.until("document.getElementById('outcome').textContent.includes('không giống nhau')")
    assert clean.focus == "second"
    clean.run("document.getElementById('second').value = ''")
    clean.type(WORDS)
    clean.press("Enter")
    clean.shows("slip")
    assert clean.focus == "slip-title"
    clean.press("Tab")
    assert clean.focus == "save"


@pytest.mark.parametrize("path", ["/khoa", "/khoa/moi", "/BVHTTDL"])
def test_without_https_it_is_said_why_nothing_can_be_signed(
    browser: Browser, desk: OpenDesk, path: str
) -> None:
    browser.open(desk.url(f"/ban-lam-viec{path}").replace("127.0.0.1", "so.example.vn"))
    browser.until("document.querySelector('main').innerText.includes('qua https')")


def test_a_line_whose_code_was_read_out_otherwise_is_not_registered(
    clean: Browser, desk: OpenDesk
) -> None:
    authority = makes(clean, desk, f"/authorities/{AUTHORITY}", "van-phong")
    desk.says(authority.data_by(f"/authorities/{AUTHORITY}"))
    opens(clean, desk, "BVHTTDL/van-phong")
    entries = len(desk.door.raw)
    asked = KeyRequest.of(
        SigningKey.generate(desk.founding.root.alg), origin=ORIGIN, owner="/units/LCA", kid="LCA/a"
    )
    assert "Mã không trùng" in registers(clean, desk, asked, "ABCD EFGH JKLM")
    assert len(desk.door.raw) == entries


def test_on_a_new_machine_the_saved_file_opens_the_key(
    clean: Browser, desk: OpenDesk, tmp_path: Path
) -> None:
    authority = makes(clean, desk, f"/authorities/{AUTHORITY}", "van-phong")
    saved = clean.download("save", tmp_path / "saved")
    assert saved.name == "khoa-BVHTTDL-van-phong.pem"
    ours = SigningKey.from_pem(saved.read_bytes(), passphrase=WORDS)
    assert ours.verifying_key.spki == authority.key.spki
    clean.run(
        "new Promise((done) => { indexedDB.deleteDatabase('thidua').onblocked = done; setTimeout(done, 500); }).then(() => 0)"
    )

    visit(clean, desk)
    clean.choose_file("file-key", saved)
    fill(clean, "file-words", WORDS)
    clean.click_submit("file")
    clean.until("document.getElementById('outcome').textContent.includes('chưa được đăng ký')")
    desk.says(authority.data_by(f"/authorities/{AUTHORITY}"))
    visit(clean, desk)
    clean.choose_file("file-key", saved)
    fill(clean, "file-words", "ba từ")
    clean.click_submit("file")
    clean.until("document.getElementById('outcome').textContent.includes('Sai câu mật khẩu')")
    clean.run("document.getElementById('file-words').value = ''")
    fill(clean, "file-words", WORDS)
    clean.click_submit("file")
    clean.shows("open")


def test_a_file_without_a_passphrase_gets_one_that_is_long_enough(
    clean: Browser, desk: OpenDesk
) -> None:
    visit(clean, desk)
    clean.choose_file("file-key", desk.keys / "root.pem")
    for too_short in ("", "1234"):
        fill(clean, "file-words", too_short)
        clean.click_submit("file")
        clean.until("document.getElementById('outcome').textContent.includes('ít nhất 12 ký tự')")
    fill(clean, "file-words", WORDS)
    clean.click_submit("file")
    clean.shows("open")


@pytest.mark.parametrize("prefix", ["", "/en"])
@pytest.mark.parametrize("path", TEMPLATES)
def test_every_page_of_keys_is_named_legible_and_fits_a_phone(
    clean: Browser, desk: OpenDesk, tmp_path: Path, path: str, prefix: str
) -> None:
    clean.call(
        "Emulation.setDeviceMetricsOverride",
        width=360, height=800, deviceScaleFactor=1, mobile=False,
    )  # fmt: skip
    try:
        clean.open(desk.url(f"{prefix}/ban-lam-viec/khoa{path}"))
        clean.until("document.getElementById('ready').hidden")
        legible(clean, tmp_path / "page.png")
    finally:
        clean.call("Emulation.clearDeviceMetricsOverride")
