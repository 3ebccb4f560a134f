"""A clerk takes her office's workbook to two signed decisions and certificates, on a real ``thidua serve`` that keeps no name."""

import gzip
import json
import re
import zipfile
from base64 import urlsafe_b64decode
from contextlib import suppress

import httpx
import pytest
from playwright.sync_api import expect

from tests.portal.journeys.user import POLLING, User, set_up
from tests.portal.staff_honours import example
from tests.portal.support.review_questions import confirm_all
from tests.support.waiting import PATIENCE, wait_until
from tests.tools.running.running import Served, succeeded, thidua

pytestmark = pytest.mark.page

PLANTED, SIGNER, NUMBER = "Zxq Th", "Qwv Van Ky", "215/QD-SNV"
STORAGE = """async () => {
  const stores = [{ ...localStorage }, { ...sessionStorage }, document.cookie, history.state, await caches.keys()];
  for (const { name } of await indexedDB.databases()) {
    const result = (request) => new Promise((resolve) => { request.onsuccess = () => resolve(request.result); });
    const database = await result(indexedDB.open(name));
    for (const store of database.objectStoreNames) stores.push(await result(database.transaction(store).objectStore(store).getAll()));
  }
  return JSON.stringify(stores);
}"""


def has_text(content, text):
    """Look for *text* in bytes, and in the payloads of the signed events among them."""
    payloads = (
        urlsafe_b64decode(found + b"===") for found in re.findall(rb"\.(eyJ[\w-]+)\.", content)
    )
    return any(text.encode() in each for each in (content, *payloads))


def files_with(folder, text):
    found = []
    for path in (path for path in folder.rglob("*") if path.is_file()):
        with suppress(FileNotFoundError):
            content = path.read_bytes()
            if has_text(gzip.decompress(content) if path.suffix == ".gz" else content, text):
                found.append(str(path.relative_to(folder)))
    return found


def download(user, name, folder):
    with user.page.expect_download() as started:
        user.click(name)
    started.value.save_as(path := folder / started.value.suggested_filename)
    return path


def words_of(path):
    return zipfile.ZipFile(path).read("word/document.xml").decode()


def decide(user, own):
    """Work from the workbook to the certificates; return the start of the page's packed cells."""
    page = user.page
    user.click("Khen thưởng cá nhân")
    user.look("titles-start", audit=True)
    unvoted = {code: (*row[:-1], "") for code, row in example.STAFF.items()}
    (own / "can-bo.xlsx").write_bytes(example.workbook(unvoted))
    user.attach(page.locator("#tep"), own / "can-bo.xlsx")
    expect(page.locator("#tiep")).to_be_enabled()
    user.look("titles-file", audit=True)
    expect(page.locator(".unread")).to_contain_text("Nghỉ thai sản 6 tháng")
    page.get_by_role("checkbox", name="Tôi đã xem").check()
    user.click("Đọc lại theo chỗ đã sửa")
    user.click("Tiếp tục: xét danh hiệu")
    expect(user.main.get_by_text("Đạt nếu được CSTĐCS")).to_have_count(3)
    user.fill("Số thành viên Hội đồng", "9")
    user.fill("Số phiếu CSTĐCS: Zxq Thị H", "3")
    user.click("Điền đủ phiếu")
    expect(user.main.get_by_text("Không đủ phiếu")).to_have_count(1)
    user.main.get_by_text("Hết chỉ tiêu").first.click()
    expect(
        user.main.get_by_text("✓ Có 1 sáng kiến cấp cơ sở trong năm").locator("visible=true")
    ).to_have_count(1)
    user.look("titles-table", audit=True)

    position = user.main.locator("label", has_text="Chức vụ người ký")
    field, mark = position.locator("input"), position.get_by_text("Điền sẵn")
    assumed = field.input_value()
    field.fill("Phó Giám đốc")
    expect(mark).to_be_hidden()
    field.clear()
    field.blur()
    expect(mark).to_be_visible()
    assert field.input_value() == assumed != ""

    page.once("dialog", lambda dialog: dialog.dismiss())
    with page.expect_event("dialog"):
        user.main.get_by_role("link", name="Chọn tệp khác").click(no_wait_after=True)
    user.click("Chốt và ký")
    expect(user.main.get_by_role("alert")).to_contain_text("Số quyết định")
    user.fill("Số quyết định", NUMBER)
    user.fill("Ngày quyết định", f"18/12/{example.YEAR}")
    user.fill("Họ tên người ký", SIGNER)
    assert SIGNER in words_of(download(user, re.compile("^Quyết định"), own))
    packed = page.locator('[name="du-lieu"]').input_value()[:60]
    user.click("Chốt và ký")

    expect(page.locator("#sign")).to_be_enabled()
    confirm_all(page)
    user.click("Ký và nộp")
    expect(page.locator("#chot-xong")).to_contain_text("Hãy tải sổ đã chốt")
    download(user, "Tải sổ đã chốt", own)
    user.look("titles-review", audit=True)
    user.sign("titles")
    user.click("In giấy khen")
    assert serials(user, own) == ["01", "02", "03", "04"]
    return packed


def serials(user, own):
    text = re.sub("<[^>]+>", "", words_of(download(user, "Tải tệp Word", own)))
    assert SIGNER in text
    return re.findall(r"Số sổ vàng: (\d+)", text)


def turn_to(user, label):
    with user.page.expect_navigation():
        user.main.get_by_label("Đang làm việc với").select_option(label=label)
    expect(user.page.locator("#tiep")).to_be_enabled()


def attest_and_sign(user, own, code):
    """Give one more person a certificate of merit, sign, and return the frozen workbook."""
    user.main.get_by_role("row").filter(has_text=code).get_by_label("Xác nhận").check()
    user.click("Chốt và ký")
    expect(user.page.locator("#sign")).to_be_enabled()
    frozen = download(user, "Tải sổ đã chốt", own)
    user.sign(f"titles-{code}")
    user.click("In giấy khen")
    expect(user.page.locator("#tiep")).to_be_enabled()
    return frozen


def add_and_correct(user, own):
    """Issue a second decision and correct the first; return the last frozen workbook."""
    turn_to(user, "Quyết định mới")
    user.fill("Số quyết định", "230/QD-SNV")
    user.fill("Ngày quyết định", f"28/12/{example.YEAR}")
    attest_and_sign(user, own, "S09")
    user.look("titles-signed", audit=True)
    assert serials(user, own) == ["05"]

    turn_to(user, f"Đã ký: {NUMBER}, 18/12/{example.YEAR}")
    frozen = attest_and_sign(user, own, "S07")
    assert serials(user, own) == ["01", "02", "03", "06", "04"]
    return frozen


@pytest.mark.usefixtures("allow_errors")
def test_a_clerk_issues_two_decisions_corrects_the_first_and_the_server_keeps_no_name(
    new_page, errors, tmp_path
):
    own, server = tmp_path / "clerk", tmp_path / "server"
    (server / "tmp").mkdir(parents=True)
    own.mkdir()
    with Served(server) as served:
        served.start(TMPDIR=str(server / "tmp"))
        user = User(new_page())
        set_up(user, served.setup_link())
        packed = decide(user, own)
        frozen = add_and_correct(user, own)
        assert [error for error in errors if not POLLING.search(error)] == []

        archive, policy = served.data / "archive" / "archive", own / "policy.txt"
        position = httpx.get(f"{served.url}/v1/status", timeout=PATIENCE).json()["position"]
        wait_until(
            lambda: int((archive / "checkpoint").read_text().split("\n")[1]) >= position, "the seal"
        )
        succeeded(served.admin("backup", server / "backup"))
        stored = user.page.evaluate(STORAGE).encode()
        served.kill_all()

    # The search finds what the log should have in each kind of store, so it would find a name too.
    assert has_text(stored, NUMBER)
    holders = " ".join(files_with(server, NUMBER))
    assert all(part in holders for part in ("data/redis", "data/archive", "sqlite", "backup/")), (
        holders
    )
    for text in (PLANTED, packed):
        assert (files_with(server, text), has_text(stored, text)) == ([], False)
    # Only the browser keeps the signer's name, for the next paper.
    assert (files_with(server, SIGNER), has_text(stored, SIGNER)) == ([], True)

    keys = json.loads((served.data / "secrets" / "founding" / "founded.json").read_bytes())
    policy.write_text(f"#root {keys['root_spki']}\nlog {keys['archive_vkey']}\nquorum none\n")
    report = succeeded(thidua("verify", archive, "--policy", policy, "--honours", frozen))
    assert "V19 ✓ đúng / passed (42)" in report
