"""The Documents tab in a browser: what a paper asks for, and what a saved file brings to another year."""

import json

import pytest
from playwright.sync_api import expect

from services.tools.auditing.papers import read_details
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.portal.support.word_files import read_word
from tests.shared.server.browser.axe import barriers

CYCLE = f"{AUTHORITY}/BGPB/2020"
SIGNER = "Bà Zxq Thị A"


def download(page, button):
    with page.expect_download() as started:
        button.click()
    return started.value.path()


def load(page, path, told):
    with page.expect_file_chooser() as chooser:
        page.get_by_role("button", name="Nạp từ tệp").click()
    chooser.value.set_files(path)
    expect(page.locator("#details-status")).to_contain_text(told)


@pytest.mark.page
def test_a_paper_asks_once_and_another_year_takes_only_lasting_details(page, tmp_path):
    with OpenDesk(tmp_path, lambda line: ".ballot-opened." in line.type) as desk:
        page.goto(desk.url(f"/ban-lam-viec/LCH/nam/{CYCLE}/van-ban"))
        ranking, invitation = page.locator("#xep-hang"), page.locator("#giay-moi")
        word = ranking.get_by_role("button", name="Tải bản Word")
        signer, number = '[name="ghi/thu-truong/LCH"]', ranking.get_by_label("Số văn bản")
        expect(page.locator("#papers input:visible")).to_have_count(0)
        expect(ranking.locator("summary")).to_contain_text("Còn thiếu 5 ô")

        word.click()
        needed = ranking.locator("[data-needed]")
        expect(needed.first).to_be_focused()
        for field in needed.all():
            field.fill("Đã ghi")
        number.fill("07")
        ranking.get_by_label("Ngày ký").fill("20/11/2020")
        ranking.locator(signer).fill(SIGNER)
        expect(ranking.locator("summary")).to_contain_text("Đủ")
        assert barriers(page) == []

        # A complete paper still shows its assumed values before its first file.
        page.reload()
        word.click()
        expect(ranking.get_by_text("Điền sẵn", exact=True).first).to_be_visible()
        assert "Zxq Thị A" in read_word(download(page, word).read_bytes()).lines
        invitation.locator("summary").click()
        expect(invitation.locator(signer)).to_be_hidden()
        invitation.get_by_role("button", name="Sửa").click()
        expect(invitation.locator(signer)).to_have_value(SIGNER)
        expect(number).to_be_hidden()
        assert "Số: 07" in read_word(download(page, word).read_bytes()).text

        saved = download(page, page.get_by_role("button", name="Lưu ra tệp"))
        assert read_details(saved, CYCLE).typed["thu-truong/LCH"] == SIGNER
        page.once("dialog", lambda question: question.accept())
        page.get_by_role("button", name="Xóa khỏi trình duyệt").click()
        other, content = tmp_path / "other.json", json.loads(saved.read_bytes())
        for given, told in (
            ([], "Không đọc được"),
            (content | {"authority": "SYT"}, "cơ quan chủ trì khác"),
            (content | {"year": "2019"}, "(3 ô)"),
        ):
            other.write_text(json.dumps(given))
            load(page, other, told)
        word.click()
        expect(number).to_have_value("")
        expect(ranking.locator(signer)).to_have_value(SIGNER)
        expect(ranking.locator("[data-carried]:visible")).to_have_count(3)

        load(page, saved, "đã nạp từ tệp: 5")
        expect(number).to_have_value("07")
        expect(ranking.locator("[data-carried]:visible")).to_have_count(0)
