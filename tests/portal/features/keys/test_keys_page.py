"""Keys for people, in a browser: the authority's from the root key, a unit's first, a second person's, a lost one's end."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Final

import pytest
from playwright.sync_api import Page, expect
from typer.testing import CliRunner

from services.portal.features.keys.key_pages import TEMPLATES
from tests.portal.support.open_desk import AUTHORITY, ORIGIN, OpenDesk
from tests.shared.server.browser.legible import legible
from thidua.cli.app import app
from thidua.client.key_request import KeyRequest
from thidua.contracts import units as u
from thidua.signing import SigningKey

pytestmark = pytest.mark.page

WORDS: Final = "bốn từ dễ nhớ"
NEW_WORDS: Final = "năm từ mới dễ nhớ"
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
        running.publish_event(u.UnitRegistered.model_validate_json(json.dumps(UNIT)))
        yield running


def visit(page: Page, desk: OpenDesk, path: str = "") -> None:
    page.goto(desk.url(f"/ban-lam-viec/khoa{path}"))
    expect(page.locator("#ready")).to_have_js_property("hidden", True)


def makes(page: Page, desk: OpenDesk, owner: str, name: str, use: str = "sign") -> KeyRequest:
    """A person makes a key; what stands on its slip."""
    visit(page, desk, "/moi")
    page.locator("#owner").select_option(owner)
    page.locator("#name").fill(name)
    page.locator(f"[value={use}]").check()
    page.locator("#first").fill(WORDS)
    page.locator("#second").fill(WORDS)
    page.locator("#make [type=submit]").first.click()
    expect(page.locator("#slip")).to_be_visible()
    line = str(page.evaluate("document.getElementById('slip-line').textContent"))
    request = KeyRequest.read(line, ORIGIN)
    assert page.locator("#slip-code").inner_text() == request.check_code
    return request


def opens(page: Page, desk: OpenDesk, kid: str) -> None:
    """A person opens the key that the browser keeps."""
    visit(page, desk)
    if page.locator("#close").is_visible():
        page.locator("#close").click()
    expect(page.locator("#stored")).to_be_visible()
    page.locator("#stored-kid").select_option(kid)
    page.locator("#stored-words").fill(WORDS)
    page.locator("#stored [type=submit]").first.click()
    expect(page.locator("#save")).to_have_attribute("download", f"khoa-{kid.replace('/', '-')}.pem")
    expect(page.locator("#open")).to_be_visible()


def registers(
    page: Page, desk: OpenDesk, request: KeyRequest, code: str = "", key: str = ""
) -> str:
    """Somebody registers another's key by its line and the code that was read out; their own *key* is opened there, or is open."""
    visit(page, desk, "/dang-ky")
    page.locator("#line").fill(request.line)
    page.locator("#ask [type=submit]").first.click()
    expect(page.locator("#confirm")).to_be_visible()
    page.locator("#heard").fill(code or request.check_code.lower().replace("-", " "))
    if key:
        page.locator("#stored-kid").select_option(key)
        page.locator("#stored-words").fill(WORDS)
        page.locator("#stored [type=submit]").first.click()
        expect(page.locator("#own-key")).to_contain_text("Đã đăng nhập")
    page.locator("#confirm [type=submit]").first.click()
    expect(page.locator("#outcome")).to_have_text(re.compile(r"[✓.]"))
    return page.locator("#outcome").inner_text()


@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
def test_the_file_that_keygen_prints_is_accepted(
    page: Page, desk: OpenDesk, tmp_path: Path, encoding: str
) -> None:
    names = ["--kid", f"{AUTHORITY}/app", "--owner", f"/authorities/{AUTHORITY}"]
    made = CliRunner().invoke(app, ["keygen", str(tmp_path / "a.pem"), "--origin", ORIGIN, *names])
    (tmp_path / "a.json").write_text(made.stdout, encoding=encoding)
    visit(page, desk, "/dang-ky")
    page.locator("#request-file").set_input_files(tmp_path / "a.json")
    expect(page.locator("#asked-kid")).to_have_text(f"{AUTHORITY}/app")
    page.locator("#ask button").click()
    expect(page.locator("#confirm")).to_be_visible()
    page.locator("#request-file").set_input_files(tmp_path / "a.pem")
    expect(page.locator("#confirm")).to_be_hidden()
    expect(page.locator("#line")).to_have_value("")


def test_from_the_root_key_to_a_clerks_and_a_lost_key(page: Page, desk: OpenDesk) -> None:
    authority = makes(page, desk, f"/authorities/{AUTHORITY}", "van-phong")
    assert "người vận hành máy chủ" in page.locator("#slip-who").inner_text()
    desk.publish_event(authority.data_by(f"/authorities/{AUTHORITY}"))

    first = makes(page, desk, "/units/LCA", "Giám đốc")
    assert "Bộ Văn hóa" in page.locator("#slip-who").inner_text()
    opens(page, desk, "BVHTTDL/van-phong")
    assert "✓ Đã đăng ký khóa LCA/giam-doc" in registers(page, desk, first)

    clerk = makes(page, desk, "/units/LCA", "van-thu", "prepare")
    assert "LCA/giam-doc" in page.locator("#slip-who").inner_text()
    opens(page, desk, "LCA/giam-doc")
    expect(page.locator("#alone")).to_be_visible()
    page.locator("#close").click()
    told = registers(page, desk, clerk, key="LCA/giam-doc")
    assert "✓ Đã đăng ký khóa LCA/van-thu" in told

    visit(page, desk, "/thu-hoi")
    expect(page.locator("#revoke")).to_be_visible()
    offered = page.locator("#revocable input").evaluate_all(
        "(boxes) => boxes.map((box) => box.value)"
    )
    assert offered == ["LCA/giam-doc", "LCA/van-thu"]
    page.get_by_label("Lào Cai – Văn thư").check()
    page.get_by_label("chuyển công tác").check()
    page.locator("#revoke [type=submit]").first.click()
    expect(page.locator("#outcome")).to_contain_text("✓")
    keys = desk.door._deciders["units"].state.fold.registry(AUTHORITY).keys
    assert {kid: (one.use, one.status) for kid, one in keys.items() if kid.startswith("LCA/")} == {
        "LCA/giam-doc": ("sign", "active"),
        "LCA/van-thu": ("prepare", "revoked"),
    }


@pytest.mark.usefixtures("allow_errors")
def test_what_was_signed_before_a_cut_line_is_told_on_the_desk_and_the_key_closed_there(
    page: Page, desk: OpenDesk
) -> None:
    authority = makes(page, desk, f"/authorities/{AUTHORITY}", "van-phong")
    desk.publish_event(authority.data_by(f"/authorities/{AUTHORITY}"))
    opens(page, desk, "BVHTTDL/van-phong")
    key = SigningKey.generate(desk.founding.root.alg)
    asked = KeyRequest.of(key, origin=ORIGIN, owner="/units/LCA", kid="LCA/a")
    desk.is_cut = True
    assert "Đừng nhập lại" in registers(page, desk, asked)
    desk.is_cut = False

    page.goto(desk.url(f"/ban-lam-viec/{AUTHORITY}"))
    expect(page.locator("#pending")).to_contain_text("đã ghi nhận")
    expect(page.locator("#key button").first).to_be_attached()
    page.locator("#key button").first.click()
    expect(page.locator("#key")).to_contain_text("Chưa đăng nhập")


def test_a_key_is_made_by_keyboard_alone(page: Page, desk: OpenDesk) -> None:
    visit(page, desk, "/moi")
    page.locator("#owner").focus()
    page.keyboard.press("ArrowDown")
    page.keyboard.press("Tab")
    expect(page.locator("#name")).to_be_focused()
    page.keyboard.insert_text("van-phong")
    page.keyboard.press("Tab")
    page.keyboard.press("Tab")
    expect(page.locator("#first")).to_be_focused()
    page.keyboard.insert_text(WORDS)
    page.keyboard.press("Tab")
    page.keyboard.insert_text("bốn từ khác hẳn")
    page.keyboard.press("Enter")
    expect(page.locator("#outcome")).to_contain_text("không giống nhau")
    expect(page.locator("#second")).to_be_focused()
    page.locator("#second").clear()
    page.keyboard.insert_text(WORDS)
    page.keyboard.press("Enter")
    expect(page.locator("#slip")).to_be_visible()
    expect(page.locator("#slip-title")).to_be_focused()
    page.keyboard.press("Tab")
    expect(page.locator("#save")).to_be_focused()


@pytest.mark.parametrize("path", ["/khoa", "/khoa/moi", "/BVHTTDL"])
@pytest.mark.usefixtures("allow_errors")
def test_without_https_it_is_said_why_nothing_can_be_signed(
    page: Page, desk: OpenDesk, path: str
) -> None:
    page.goto(desk.url(f"/ban-lam-viec{path}").replace("127.0.0.1", "so.example.vn"))
    expect(page.locator("main").first).to_contain_text("qua https", use_inner_text=True)


def test_a_line_whose_code_was_read_out_otherwise_is_not_registered(
    page: Page, desk: OpenDesk
) -> None:
    authority = makes(page, desk, f"/authorities/{AUTHORITY}", "van-phong")
    desk.publish_event(authority.data_by(f"/authorities/{AUTHORITY}"))
    opens(page, desk, "BVHTTDL/van-phong")
    entries = len(desk.door.raw)
    asked = KeyRequest.of(
        SigningKey.generate(desk.founding.root.alg), origin=ORIGIN, owner="/units/LCA", kid="LCA/a"
    )
    assert "Mã không trùng" in registers(page, desk, asked, "ABCD EFGH JKLM")
    assert len(desk.door.raw) == entries


def test_on_a_new_machine_the_saved_file_opens_the_key(
    page: Page, desk: OpenDesk, tmp_path: Path
) -> None:
    authority = makes(page, desk, f"/authorities/{AUTHORITY}", "van-phong")
    with page.expect_download() as download:
        page.locator("#save").click()
    assert download.value.suggested_filename == "khoa-BVHTTDL-van-phong.pem"
    saved = tmp_path / "saved.pem"
    download.value.save_as(saved)
    ours = SigningKey.from_pem(saved.read_bytes(), passphrase=WORDS)
    assert ours.verifying_key.spki == authority.key.spki
    page.evaluate(
        "new Promise((done) => { indexedDB.deleteDatabase('thidua').onblocked = done; setTimeout(done, 500); }).then(() => 0)"
    )

    visit(page, desk)
    page.locator("#file-key").set_input_files(saved)
    page.locator("#file-words").fill(WORDS)
    page.locator("#file [type=submit]").first.click()
    expect(page.locator("#outcome")).to_contain_text("chưa được đăng ký")
    desk.publish_event(authority.data_by(f"/authorities/{AUTHORITY}"))
    visit(page, desk)
    page.locator("#file-key").set_input_files(saved)
    page.locator("#file-words").fill("ba từ")
    page.locator("#file [type=submit]").first.click()
    expect(page.locator("#outcome")).to_contain_text("Sai câu mật khẩu")
    page.locator("#file-words").clear()
    page.locator("#file-words").fill(WORDS)
    page.locator("#file [type=submit]").first.click()
    expect(page.locator("#open")).to_be_visible()


def test_a_changed_passphrase_opens_the_saved_file_and_unlocking_returns_to_the_form(
    page: Page, desk: OpenDesk
) -> None:
    authority = makes(page, desk, f"/authorities/{AUTHORITY}", "Văn phòng")
    desk.publish_event(authority.data_by(f"/authorities/{AUTHORITY}"))
    opens(page, desk, "BVHTTDL/van-phong")
    page.get_by_text("Đặt hoặc đổi câu mật khẩu", exact=True).click()
    for current, outcome in (("câu sai", "không đúng"), (WORDS, "Đã đổi")):
        for field, text in (("current", current), ("first", NEW_WORDS), ("second", NEW_WORDS)):
            page.locator(f"#{field}").fill(text)
        page.locator("#change [type=submit]").click()
        expect(page.locator("#outcome")).to_contain_text(outcome)
    with page.expect_download() as download:
        page.locator("#save").click()
    saved = SigningKey.from_pem(download.value.path().read_bytes(), passphrase=NEW_WORDS)
    assert saved.verifying_key.spki == authority.key.spki

    page.locator("#close").click()
    expect(page.locator("#stored")).to_be_visible()
    visit(page, desk, "?ve=/ban-lam-viec/chu-ky")
    page.locator("#stored-words").fill(NEW_WORDS)
    page.locator("#stored [type=submit]").click()
    expect(page).to_have_url(desk.url("/ban-lam-viec/chu-ky"))


def test_a_file_without_a_passphrase_gets_one_that_is_long_enough(
    page: Page, desk: OpenDesk
) -> None:
    visit(page, desk)
    page.locator("#file-key").set_input_files(desk.keys / "root.pem")
    for too_short in ("", "1234"):
        page.locator("#file-words").fill(too_short)
        page.locator("#file [type=submit]").first.click()
        expect(page.locator("#outcome")).to_contain_text("ít nhất 12 ký tự")
    page.locator("#file-words").fill(WORDS)
    page.locator("#file [type=submit]").first.click()
    expect(page.locator("#open")).to_be_visible()


@pytest.mark.parametrize("prefix", ["", "/en"])
@pytest.mark.parametrize("path", TEMPLATES)
def test_every_page_of_keys_is_named_legible_and_fits_a_phone(
    page: Page, desk: OpenDesk, tmp_path: Path, path: str, prefix: str
) -> None:
    page.set_viewport_size({"width": 360, "height": 800})
    page.goto(desk.url(f"{prefix}/ban-lam-viec/khoa{path}"))
    expect(page.locator("#ready")).to_have_js_property("hidden", True)
    legible(page, tmp_path / "page.png")
