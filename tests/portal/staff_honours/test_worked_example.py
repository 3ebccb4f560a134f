"""A department's year from its workbook to the signed decision, its audit, and the next year."""

import html
import io
import json
import re
import zipfile
from datetime import UTC, datetime

import openpyxl
import pytest

from services.portal.core.ledger.ledger import Ledger
from services.portal.staff_honours.documents import DOCUMENTS
from services.portal.staff_honours.sitting import MAX_PERSONS
from tests.portal.features.importing.review_page import Form
from tests.portal.features.workspace.office import text_of
from tests.portal.staff_honours.example import (
    DETAILS,
    NAMES,
    STAFF,
    YEAR,
    Clerk,
    edited,
    publish,
    rules,
    to_xlsx,
    words_of,
    workbook,
)
from thidua.contracts import units as u

GRANTED, ELIGIBLE, UNKNOWN = "Tặng", "Đủ tiêu chuẩn", "Chưa rõ"
WORKER = {"LĐTT": GRANTED, "đồng": 760_000}
FIGHTER = {"LĐTT": GRANTED, "CSTĐCS": GRANTED, "đồng": 2_530_000}
RESULTS = {
    "S01": FIGHTER | dict.fromkeys(("CSTĐ tỉnh", "BK", "KNC"), ELIGIBLE),
    "S02": FIGHTER,
    "S03": FIGHTER | {"BK": ELIGIBLE},
    "S04": WORKER | {"CSTĐCS": "Hết chỉ tiêu"},
    "S05": {"KNC": ELIGIBLE},
    "S06": FIGHTER | {"CSTĐ tỉnh": UNKNOWN, "BK": UNKNOWN},
    "S07": WORKER | {"CSTĐCS": "Không đủ phiếu"},
    "S08": {"LĐTT": GRANTED, "GK": GRANTED, "KNC": ELIGIBLE, "đồng": 1_520_000},
    "S09": WORKER,
    "S10": dict.fromkeys(("LĐTT", "CSTĐCS", "GK", "CSTĐ tỉnh", "BK", "KNC"), "Tạm dừng xét"),
    "S11": {},
    "S12": {},
    "Phòng A": {"TTLĐTT": GRANTED, "TTLĐXS": ELIGIBLE, "đồng": 2_030_000},
    "Phòng B": {},
}


async def test_the_example_gives_its_titles_rewards_and_certificates(clerk, audit):
    await clerk.open(workbook(), DETAILS)
    assert clerk.table == RESULTS
    assert clerk.total == 15_950_000
    assert "5/6, trừ Zxq Thị E" in clerk.reasons("Phòng A", "TTLĐTT")
    assert "✗ 70% thành viên đạt LĐTT (3/5" in clerk.reasons("Phòng B", "TTLĐTT")
    assert f"Đã được tặng năm {YEAR - 1}" in clerk.reasons("S02", "BK")
    assert (await clerk.post("in")).headers["content-type"].startswith("text/html")

    frozen, [event] = await clerk.sign()
    assert event["data"]["reward"] == 15_950_000
    assert [(c["granted"], c["paid"]) for c in event["data"]["counts"]] == [
        (8, 4),
        (4, 4),
        (1, 1),
        (1, 1),
    ]
    assert "Zxq Th" not in json.dumps(event)
    assert audit(frozen) == ("HOLDS", [])
    certificates = words_of(await clerk.download("in"))
    assert [certificates.count(text) for text in ("Độc lập", "Zxq", "thi đua cơ sở")] == [5, 5, 4]
    assert "15.950.000" in words_of(await clerk.download("quyet-dinh.docx"))
    assert b"thai s" not in zipfile.ZipFile(io.BytesIO(frozen)).read("xl/sharedStrings.xml")


async def test_a_higher_award_is_conditional_until_the_council_has_voted(clerk):
    await clerk.open(workbook({code: (*row[:-1], "") for code, row in STAFF.items()}), DETAILS)
    assert [clerk.table[code]["BK"] for code in ("S03", "S04")] == ["Đạt nếu được CSTĐCS"] * 2
    assert "Cần làm xong trước khi ký" in (await clerk.post("ky")).text


async def test_only_those_who_were_chosen_are_proposed(clerk, audit):
    await clerk.open(workbook(), DETAILS)
    await clerk.answer({clerk.key("S03", "choice/BK"): "yes"})
    assert [clerk.table[code]["BK"] for code in ("S01", "S03")] == [ELIGIBLE, "Đề nghị"]
    proposal = words_of(await clerk.download("to-trinh.docx"))
    assert re.findall(r"Zxq Thị \w", proposal) == [NAMES["S03"]]
    assert "Kỷ niệm chương" not in proposal + words_of(await clerk.download("bien-ban.docx"))
    assert audit((await clerk.sign())[0]) == ("HOLDS", [])


async def test_a_candidate_whom_the_council_turns_down_is_not_proposed(authority, audit):
    clerk = await Clerk(authority).open(workbook(), DETAILS)
    await clerk.answer({clerk.key("S01", "choice/CSTĐ tỉnh"): "yes"})
    assert clerk.table["S01"]["CSTĐ tỉnh"] == "Đủ tiêu chuẩn, chờ phiếu"
    await clerk.answer({clerk.key("S01", "votes/CSTĐ tỉnh"): "8"})
    assert clerk.table["S01"]["CSTĐ tỉnh"] != "Không đủ phiếu"
    await clerk.answer({clerk.key("S01", "votes/CSTĐ tỉnh"): "4"})
    assert clerk.table["S01"]["CSTĐ tỉnh"] == "Không đủ phiếu"
    assert audit((await clerk.sign())[0]) == ("HOLDS", [])


@pytest.mark.parametrize(
    ("post", "signer", "is_warned"),
    [
        ("Giám đốc", "", True),
        ("Chuyên viên", "Ông lê văn an", True),
        ("Phó Giám đốc", "Lê Văn Ba", False),
    ],
)
async def test_a_head_who_would_award_himself_is_pointed_out(clerk, post, signer, is_warned):
    rows = [["Họ và tên", "Chức vụ", f"Xếp loại {YEAR}"], ["Lê Văn An", post, "Tốt"]]
    await clerk.open(to_xlsx({"DS": rows}), DETAILS | {"qd/office": "Sở Y tế"})
    for action in ("", "ky"):
        page = (await clerk.post(action, **{"ghi/thu-truong/SVH": signer})).text
        assert ("Lê Văn An có thể là người đứng đầu" in text_of(page)) == is_warned


async def test_with_every_detail_entered_no_paper_has_a_gap(clerk):
    await clerk.open(workbook(), DETAILS)
    assert "Chưa có ai để trình" in (await clerk.post("to-trinh.docx")).text
    await clerk.answer({clerk.key("S01", f"choice/{short}"): "yes" for short in ("BK", "KNC")})
    await clerk.sign()
    assert "Trình ………" in words_of(await clerk.download("to-trinh.docx"))
    fields = re.findall(r'name="(ghi/[^"]+)"', clerk.page)
    typed = {name: f"20/12/{YEAR}" if name.endswith("/ngay") else "7" for name in fields} | {
        "ghi/cap-tren/SVH": "UBND tỉnh Lào Cai",
        "ghi/cap-tang/SVH-BK": "Chủ tịch UBND tỉnh",
        "ghi/cap-tang/SVH-KNC": "Bộ Y tế",
        "ghi/ten-khen-thuong/SVH-BK": "",
        "ghi/ten-khen-thuong/SVH-KNC": "Kỷ niệm chương “Vì sức khỏe nhân dân”",
    }
    assert typed.keys() == set(fields)
    papers = {
        action: words_of(await clerk.download(action, **typed))
        for action in ("in", *(f"{name}.docx" for name in DOCUMENTS))
    }
    assert [action for action, words in papers.items() if "…" in words or "NHÁP" in words] == []
    for action, text in (
        ("to-trinh", "Kính gửi: Chủ tịch Ủy ban nhân dân tỉnh Lào Cai"),
        ("to-trinh", f"ngày 20 tháng 12 năm {YEAR} (Biên bản số 7/BB-7)"),
        ("to-trinh", "Quyết định tặng Bằng khen cho 01 cá nhân"),
        ("to-trinh", "Hồ sơ kèm theo gồm:"),
        ("phieu-bau", "mỗi dòng. Chiến sĩ thi đua cơ sở"),
        (
            "bien-ban",
            "Chưa đủ số liệu để xét Bằng khen của Chủ tịch Ủy ban nhân dân tỉnh Lào Cai đối với: Bà",
        ),
        ("bien-ban", "Bà Zxq Thị K (mã cán bộ S08)"),
        ("to-trinh", "Trình Bộ trưởng Bộ Y tế tặng Kỷ niệm chương “Vì sức khỏe nhân dân” cho 01"),
        ("to-trinh", "xem xét, quyết định và trình cấp có thẩm quyền khen thưởng"),
        ("chi-thuong", "Bằng chữ: Mười lăm triệu chín trăm năm mươi nghìn đồng."),
    ):
        assert text in papers[f"{action}.docx"]
    wrong = await clerk.post("bien-ban.docx", **{"ghi/ca-nhan-SVH-1/bien-ban/ngay": "hôm qua"})
    assert "Ngày: Hãy ghi ngày/tháng/năm" in wrong.text
    assert 'name="du-lieu"' in wrong.text


async def test_the_details_in_a_workbook_of_release_0_4_0_still_fill_the_papers(clerk):
    rows = [
        ["Thông tin của lần xét"],
        ["Họ tên người ký", "Lê Văn An"],
        ["Nơi ban hành văn bản", "Sa Pa"],
    ]
    await clerk.open(workbook(**{"Thông tin": rows}), DETAILS)
    await clerk.open(await clerk.download("luu"))
    assert 'value="Lê Văn An"' in clerk.page
    assert re.search("Sa Pa, ngày 18.*Lê Văn An", words_of(await clerk.download("quyet-dinh.docx")))


async def test_a_quota_of_ten_percent_has_no_place(clerk):
    publish(clerk.office, rules("SVH", percent=10))
    await clerk.open(workbook(), DETAILS)
    assert clerk.table["S03"] == WORKER | {"CSTĐCS": "Hết chỉ tiêu"}
    assert clerk.total == 14_180_000


async def test_a_cleared_person_is_added_by_a_correction(clerk, audit):
    first, _ = await (await clerk.open(workbook(), DETAILS)).sign()
    await clerk.open(first)
    assert clerk.table == RESULTS
    assert 'data-events="[]"' in (await clerk.post("ky")).text

    await clerk.answer({clerk.key("S10", "hold"): "no", clerk.key("S10", "votes/CSTĐCS"): "9"})
    assert clerk.table == RESULTS | {
        "S10": FIGHTER | {"BK": ELIGIBLE, "KNC": ELIGIBLE},
        "Phòng B": {"TTLĐTT": "Chưa rõ"},
    }
    assert "✓ 70% thành viên đạt LĐTT (4/5" in clerk.reasons("Phòng B", "TTLĐTT")
    second, [event] = await clerk.sign()
    assert (event["data"]["reward"], bool(event["correction"])) == (18_480_000, True)
    assert audit(second) == ("HOLDS", [f"Chốt {YEAR} (2): its decision was corrected since"])
    # S10 precedes S08's certificate in the list, but gets the next free running number.
    for each in (clerk, await Clerk(clerk.office).open(second)):
        serials = re.findall(r"Số sổ vàng: (\d+)", words_of(await each.download("in")))
        assert serials == ["01", "02", "03", "04", "06", "05"]


async def test_a_completed_history_settles_what_was_unknown(clerk):
    await clerk.open(workbook(STAFF | {"S06": ("Nữ", 9, "GGGGE", f"CS {YEAR - 1}", 8)}), DETAILS)
    assert clerk.table["S06"] == FIGHTER | {"BK": ELIGIBLE}


async def test_a_name_that_two_persons_have_is_a_question(clerk):
    rows = [["Họ tên", "Năm", "Danh hiệu"], [NAMES["S08"], YEAR - 1, "Kỷ niệm chương"]]
    await clerk.open(workbook(**{"Khen thưởng": rows}), DETAILS)
    [question] = clerk.questions
    assert "có 2 người tên Zxq Thị K" in question
    options = clerk.page.partition('id="hoi-1"')[2].partition("</select>")[0]
    assert "S08" in options
    assert "S09" in options
    await clerk.answer({options.partition('data-answer="')[2].partition('"')[0]: "0.9"})
    assert "KNC" not in clerk.table["S08"]


async def test_an_erased_person_leaves_the_others_verifiable(clerk, audit):
    frozen, _ = await (await clerk.open(workbook(), DETAILS)).sign()

    def erase(book):
        book["Cá nhân"].delete_rows(10)
        for cell in book[f"Chốt {YEAR}"][10][1:6]:
            cell.value = None

    erased = edited(frozen, erase)
    assert audit(erased) == (
        "NOT_CHECKED",
        [
            f"Chốt {YEAR}: row 9 was erased; it and its share of the totals are not checked",
            f"Chốt {YEAR}: the quota of CSTĐCS is not checked",
            f"Chốt {YEAR}: Phòng B is not checked: a member is missing",
        ],
    )
    await clerk.open(erased)
    assert words_of(await clerk.download("in")).count("Zxq") == 5
    assert audit(await clerk.download("luu")) == audit(erased)
    await clerk.open(b"")
    assert "15.950.000" in clerk.page


@pytest.mark.parametrize("column", "BCDEFG")
async def test_a_changed_row_fails_verification(clerk, audit, column):
    frozen, _ = await (await clerk.open(workbook(), DETAILS)).sign()

    def change(book):
        cell = book[f"Chốt {YEAR}"][f"{column}5"]
        cell.value = f"{'B' if cell.value[0] == 'A' else 'A'}{cell.value[1:]}"

    assert audit(edited(frozen, change))[0] == "FAILS"
    assert "đã bị sửa" in (await clerk.open(edited(frozen, change))).page


async def test_the_audit_finds_counts_that_the_rows_do_not_give(clerk, audit):
    frozen, [event] = await (await clerk.open(workbook(), DETAILS)).sign()
    event["data"]["counts"][0]["granted"] += 1
    clerk.office.send([event | {"id": None, "correction": "Sửa số lượng"}])
    assert audit(frozen) == ("FAILS", [f"Chốt {YEAR}: the counts differ from the log's"])


async def test_an_exception_needs_a_reason_which_only_the_workbook_keeps(clerk, audit):
    await clerk.open(workbook(), DETAILS)
    await clerk.answer({clerk.key("S05", "choice/LĐTT"): "yes"})
    assert clerk.table["S05"]["LĐTT"] == "Cần ghi lý do"
    await clerk.answer({clerk.key("S05", "reason/LĐTT"): "Biệt  phái\tsáu tháng"})
    frozen, events = await clerk.sign()
    assert "phái" not in json.dumps(events, ensure_ascii=False)
    assert audit(frozen) == ("HOLDS", [f"Chốt {YEAR}: row 5: LĐTT is an exception with a reason"])
    assert 'data-events="[]"' in (await (await clerk.open(frozen)).post("ky")).text


async def test_the_head_settles_a_tie_that_the_rules_do_not(clerk):
    await clerk.open(workbook(STAFF | {"S03": ("Nam", *STAFF["S03"][1:])}), DETAILS)
    assert {clerk.table[code]["CSTĐCS"] for code in ("S03", "S04")} == {
        "Bằng phiếu: chọn “Vẫn tặng” cho người được lấy"
    }
    await clerk.answer({clerk.key("S04", "choice/CSTĐCS"): "yes"})
    assert [clerk.table[code]["CSTĐCS"] for code in ("S03", "S04")] == ["Hết chỉ tiêu", GRANTED]


async def test_the_frozen_workbook_is_the_next_years_input(clerk, audit):
    await clerk.open(workbook(), DETAILS)
    chosen = (("S01", "CSTĐ tỉnh"), ("S01", "BK"), ("S01", "KNC"), ("S08", "KNC"))
    await clerk.answer({clerk.key(code, f"choice/{short}"): "yes" for code, short in chosen})
    frozen, _ = await clerk.sign()

    def next_year(book):
        for sheet in (book["Cá nhân"], book["Tập thể"]):
            column = [cell.value for cell in sheet[1]].index(f"Xếp loại {YEAR + 1}")
            for row in sheet.iter_rows(min_row=2):
                row[column].value = (
                    "Hoàn thành xuất sắc"
                    if row[0].value in {"S01", "S02", "S06"}
                    else "Hoàn thành tốt"
                )
        book["Cá nhân"].delete_rows(6)

    await clerk.open(edited(frozen, next_year))
    await clerk.answer(
        {clerk.key(code, "votes/CSTĐCS", YEAR + 1): "9" for code in ("S01", "S02", "S06")}
    )
    assert "S05" not in clerk.table
    assert clerk.table["S01"] == FIGHTER | dict.fromkeys(("CSTĐ tỉnh", "BK", "KNC"), UNKNOWN)
    assert clerk.table["S02"] == FIGHTER | {"CSTĐ tỉnh": ELIGIBLE, "BK": ELIGIBLE}
    assert clerk.table["S04"] == WORKER | {"KNC": ELIGIBLE}
    assert clerk.table["S06"] == FIGHTER | {"CSTĐ tỉnh": UNKNOWN, "BK": ELIGIBLE}
    assert clerk.table["S08"] == WORKER | {"KNC": UNKNOWN}

    person = clerk.key("S01", "").split("/")[2]
    await clerk.answer({f"ket-qua/{YEAR}/{person}/BK": "yes", f"ket-qua/{YEAR}/{person}/KNC": "no"})
    assert clerk.table["S01"] == FIGHTER | {"CSTĐ tỉnh": UNKNOWN, "KNC": ELIGIBLE}
    await clerk.answer({"qd/number": "1/QĐ-SVH", "qd/day": f"1/1/{YEAR + 1}"})
    second, events = await clerk.sign()
    assert [event["type"] for event in events] == [u.HonourRulesSetV2.TYPE, u.HonoursDecidedV2.TYPE]
    assert events[0]["data"]["quotas"][0]["percent"] == 25
    assert audit(second) == ("HOLDS", [])
    assert len(openpyxl.load_workbook(io.BytesIO(second)).sheetnames) == 6


async def test_the_authority_records_for_a_unit_with_the_template(authority, audit):
    clerk = await Clerk(authority).open(workbook(), DETAILS | {"qd/unit": "SVH"})
    frozen, events = await clerk.sign()
    assert [event["data"]["unit"] for event in events] == ["SVH", "SVH"]
    assert audit(frozen) == ("HOLDS", [])
    own = await Clerk(authority.unit("SVH")).open(frozen)
    assert 'data-events="[]"' in (await own.post("ky")).text


async def test_a_sheet_that_was_never_signed_fails_and_is_replaced(clerk, audit):
    unsigned = await (await clerk.open(workbook(), DETAILS)).download("chot")
    reason = "matches no decision: a hash was changed, a row was removed, or it was never signed"
    assert audit(unsigned) == ("FAILS", [f"Chốt {YEAR}: {reason}"])
    await clerk.open(unsigned)
    await clerk.answer({clerk.key("S08", "attested/GK"): "no"})
    assert audit((await clerk.sign())[0]) == ("HOLDS", [])


async def test_a_name_stays_text_in_every_output(clerk):
    names = NAMES | {"S01": "=1+1", "S02": "<b>&amp;"}
    await clerk.open(workbook(names=names), DETAILS | {"hoi/ho-ten-0": "co"})
    frozen, _ = await (await clerk.answer({clerk.key("S01", "choice/BK"): "yes"})).sign()
    assert "<b>" not in clerk.page
    assert "&lt;b&gt;&amp;amp;" in clerk.page
    for action in ("phieu-bau", "bien-ban", "quyet-dinh", "chi-thuong"):
        words = words_of(await clerk.download(f"{action}.docx"))
        assert all(name in words for name in ("=1+1", "<b>&amp;"))
    assert "=1+1" in words_of(await clerk.download("to-trinh.docx"))
    assert "<b>&amp;" in words_of(await clerk.download("in"))
    for content in (frozen, await clerk.download("chi-thuong.xlsx")):
        cells = [
            cell
            for sheet in openpyxl.load_workbook(io.BytesIO(content))
            for row in sheet
            for cell in row
        ]
        assert {cell.data_type for cell in cells if "=1+1" in str(cell.value)} == {"s"}


async def test_the_sample_and_the_empty_workbook_open(clerk):
    address = "/ban-lam-viec/SVH/ca-nhan"
    await clerk.open((await clerk.office.client.get(f"{address}/so-mau.xlsx")).content)
    assert clerk.table["M01"]["BK"] == "Đạt nếu được CSTĐCS"
    await clerk.open((await clerk.office.client.get(f"{address}/so-trong.xlsx")).content)
    assert clerk.questions == ["Tệp chưa có ai."]


async def test_a_workbook_beyond_the_limit_is_refused(clerk):
    rows = [["Mã", "Họ tên"], *([f"M{number}", "Lê A"] for number in range(MAX_PERSONS + 1))]
    assert f"nhiều nhất {MAX_PERSONS} người" in (await clerk.open(to_xlsx({"DS": rows}))).page


async def test_a_disciplined_person_gets_nothing_and_excess_votes_are_pointed_out(clerk):
    await clerk.open(workbook(), DETAILS)
    await clerk.answer(
        {clerk.key("S01", "disciplined"): "yes", clerk.key("S02", "votes/CSTĐCS"): "10"}
    )
    assert clerk.table["S01"] == {}
    assert clerk.table["S02"]["CSTĐCS"] == "Số phiếu nhiều hơn số thành viên"


@pytest.mark.parametrize("is_unit", [False, True])
async def test_the_form_of_the_rules_starts_from_the_template_and_changes_it(
    authority, is_unit, monkeypatch
):
    # The form is offered only in the staff list's year and the next.
    at = datetime(YEAR + 1, 1, 10, tzinfo=UTC)
    monkeypatch.setattr(Ledger, "now", lambda _ledger, _now: at)
    office = authority.unit("SVH") if is_unit else authority
    clerk = await Clerk(office).open(workbook(), DETAILS)
    [address] = re.findall(r'href="([^"]*honour-rules-set[^"]*)"', clerk.page)
    typed = Form((await office.client.get(address)).text).values | {"quotas/0/percent": "25"}
    review = (await office.client.post(address, data=typed)).text
    event = json.loads(html.unescape(re.search(r'data-event="([^"]*)"', review)[1]))
    office.send([event])
    assert (await clerk.answer({})).table["S03"]["CSTĐCS"] == GRANTED
    assert [each["type"] for each in (await clerk.sign())[1]] == [u.HonoursDecidedV2.TYPE]
