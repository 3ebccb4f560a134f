"""The signer, number and assumed values of staff papers."""

import io
import re

import pytest
from docx import Document
from openpyxl import load_workbook

from tests.portal.staff_honours.example import DETAILS, YEAR, to_xlsx, words_of, workbook

ONE_PERSON = {"DS": [["Họ và tên", f"Xếp loại {YEAR}"], ["Zxq Văn A", "Tốt"]]}


async def test_neither_a_deputy_nor_an_acting_head_replaces_the_issuer(clerk):
    await clerk.open(workbook(), DETAILS | {"qd/office": "Sở Y tế"})
    await clerk.sign()
    for position, lines in (
        ("Phó Giám đốc", "KT. GIÁM ĐỐC PHÓ GIÁM ĐỐC"),
        ("Quyền Giám đốc", "Q. GIÁM ĐỐC"),
    ):
        for paper in ("quyet-dinh.docx", "chi-thuong.docx", "in"):
            text = words_of(await clerk.download(paper, **{"ghi/chuc-vu/SVH": position})).upper()
            assert lines in text
            assert "GIÁM ĐỐC SỞ Y TẾ" in text
            assert f"{position.upper()} SỞ" not in text


async def test_a_bare_number_is_completed_on_the_papers_and_in_the_log(clerk):
    await clerk.open(to_xlsx(ONE_PERSON), DETAILS | {"qd/number": "45"})
    assert "Hãy ghi cả số và ký hiệu" in clerk.page
    symbol = {"ghi/ky-hieu/SVH": "SYT"}
    for paper in ("quyet-dinh.docx", "chi-thuong.docx"):
        assert "45/QĐ-SYT" in words_of(await clerk.download(paper, **symbol))
    assert re.search('data-events="[^"]*45/Q[^"]+-SYT', (await clerk.post("ky", **symbol)).text)


async def test_an_assumed_value_fills_its_field_and_is_marked(clerk):
    await clerk.open(to_xlsx(ONE_PERSON), DETAILS | {"qd/office": "Sở Y tế"})
    marked = dict(
        re.findall(
            r'Điền sẵn(?:(?!<input|</label)[\s\S])*<input name="ghi/([^"]+)"[^>]*value="([^"]+)"',
            clerk.page,
        )
    )
    assert (marked["chuc-vu/SVH"], marked["ky-hieu/SVH"]) == ("Giám đốc", "SVH")


async def test_no_certificate_is_promised_for_titles_that_have_none(clerk):
    await clerk.open(to_xlsx(ONE_PERSON), DETAILS)
    assert "sẽ không có bằng, giấy để in" in clerk.page
    assert "In giấy khen" not in (await clerk.post("ky")).text
    await clerk.sign()
    assert "không có bằng, giấy để in" in clerk.page


async def test_the_reprint_of_a_corrected_decision_says_so(clerk):
    await clerk.open(to_xlsx(ONE_PERSON), DETAILS)
    await clerk.sign()
    assert "đính chính" not in words_of(await clerk.download("quyet-dinh.docx"))
    await clerk.answer({"qd/day": f"17/12/{YEAR}"})
    assert "đính chính chưa được ký" in words_of(await clerk.download("quyet-dinh.docx"))
    await clerk.sign()
    assert "đã được đính chính ngày" in words_of(await clerk.download("quyet-dinh.docx"))


@pytest.mark.everyday("staff_honours")
async def test_a_decision_speaks_only_of_the_awards_and_recipients_that_it_has(clerk):
    await clerk.open(to_xlsx(ONE_PERSON), DETAILS)
    text = words_of(await clerk.download("quyet-dinh.docx"))
    assert f"Về việc tặng danh hiệu “Lao động tiên tiến” năm {YEAR}" in text
    assert "cho 01 cá nhân đã có thành tích" in text
    assert not re.search("tập thể|nhiều danh hiệu", text, re.IGNORECASE)


async def test_the_payment_list_has_room_to_sign_and_its_signers_in_one_row(clerk):
    await clerk.open(to_xlsx(ONE_PERSON), DETAILS | {"qd/office": "Sở Y tế"})
    _, table, _ = Document(io.BytesIO(await clerk.download("chi-thuong.docx"))).tables
    assert table.rows[1].height.mm > 10
    sheet = load_workbook(io.BytesIO(await clerk.download("chi-thuong.xlsx"))).active
    assert ["NGƯỜI LẬP", "KẾ TOÁN", "GIÁM ĐỐC"] in [[*filter(None, row)] for row in sheet.values]


async def test_the_typed_word_for_a_division_precedes_the_names_that_lack_one(clerk):
    rows = [["Zxq Văn A", "Toán", "Tốt"], ["Zxq Văn B", "Ban Giám hiệu", "Tốt"]]
    await clerk.open(to_xlsx({"DS": [["Họ và tên", "Phòng", f"Xếp loại {YEAR}"], *rows]}), DETAILS)
    for paper in ("quyet-dinh.docx", "chi-thuong.docx"):
        assert "Tổ Toán" not in words_of(await clerk.download(paper))
        text = words_of(await clerk.download(paper, **{"ghi/bo-phan/SVH": "Tổ"}))
        assert "Tổ Toán" in text
        assert "Tổ Ban" not in text
