"""The documents and pages of a year that a bloc's secretary entered from paper, with little more than its scores."""

import asyncio
import csv
import html
import io
import json
import re
from datetime import date

import pytest

from tests.portal.features.papers.office_year import RULES, VOTED, document, publish
from tests.portal.features.workspace.office import (
    CYCLE,
    LAST_YEAR,
    RANKED,
    SET_UP,
    Office,
    day,
    new_cluster,
    scores,
    text_of,
)
from tests.portal.staff_honours.example import Clerk, to_xlsx
from tests.portal.support.open_desk import AUTHORITY
from tests.portal.support.word_files import read_word
from thidua.client.door_client import Publisher
from thidua.contracts import units as u
from thidua.deciding.log_index import service_key_id, service_source
from thidua.text import display_number
from thidua_server.law.in_force import salary
from thidua_server.rules.body_names import issuing_body

PROVINCE = "Ủy ban nhân dân tỉnh Hải Vân"
OFFICE = u.RecordingOfficeNamed(name_vi="Đơn vị AA", place="Hải Vân", symbol="KTĐ")
SCAN = {"sha256": "ab" * 32, "bytes": 9, "name": "abababab.pdf"}
FILE = {"ky/tep": json.dumps(SCAN)}
PLEDGED = {f"ky-giao-uoc/{unit}": day("12/3") for unit in ("AA", "BB", "CC", "DD")}
STAFF = {"Cán bộ": [["Họ và tên", f"Xếp loại {LAST_YEAR}"], ["Zxq Thị A", "HTXSNV"]]}


async def enter_year(folder):
    office = new_cluster(folder)
    publish(
        office, u.AuthorityEstablished(authority=AUTHORITY, name_vi=PROVINCE), correction="Đổi tên"
    )
    publish(office, OFFICE)
    assert "tệp văn bản gốc" in await office.obstacles(RULES | RANKED)
    founding = office.desk.founding
    door = Publisher(
        founding.origin, service_source("door"), service_key_id("door"), founding.services["door"]
    )
    stored = u.EvidenceStoredV2(unit=AUTHORITY, evidence=SCAN)
    publish(Office(office.desk, door), stored, subject=CYCLE)
    await office.sign(RULES | RANKED | PLEDGED | FILE)
    await office.sign(scores(AA=(51, 30)) | VOTED | FILE)
    return office


@pytest.fixture(scope="module")
def office(tmp_path_factory):
    return asyncio.run(enter_year(tmp_path_factory.mktemp("office")))


async def test_the_authoritys_own_decision_names_its_province_and_the_amount(office):
    text = await document(office, "quyet-dinh/co-tinh")
    for part in (
        "ỦY BAN NHÂN DÂN TỈNH\xa0HẢI\xa0VÂN",
        "/QĐ-UBND",
        "Hải Vân, ngày",
        "CHỦ TỊCH ỦY BAN NHÂN DÂN TỈNH HẢI VÂN",
        "Theo đề nghị của Cụm số 1",
        f"là {display_number(8 * salary(date(LAST_YEAR, 11, 25)).amount)} đồng",
    ):
        assert part in text
    assert "BẢN NHÁP" not in text


async def test_a_missing_amount_is_a_gap_that_keeps_the_draft_notice(office):
    text = await document(office, "quyet-dinh/bang-khen-tinh")
    assert "kèm theo là ……………… đồng" in text
    assert "BẢN NHÁP" in text


async def test_a_cluster_decides_its_own_title_and_does_not_submit_it(office):
    decision = await document(office, "quyet-dinh/co-luan-luu")
    assert ("/QĐ-KTĐ" in decision, "TM. CỤM THI ĐUA" in decision) == (True, True)
    assert "GIÁM ĐỐC ĐƠN VỊ AA" in decision.replace("\N{NO-BREAK SPACE}", " ").upper()
    assert (
        f"Theo đề nghị của Hội nghị tại Biên bản số ……/BB-KTĐ ngày 25 tháng 11 năm {LAST_YEAR}."
        in decision
    )
    assert "luân lưu" not in await document(office, "to-trinh")


async def test_the_submission_cites_the_law_and_says_how_the_conference_voted(office):
    text = await document(office, "to-trinh")
    assert "Căn cứ Luật Thi đua, khen thưởng số 06/2022/QH15" in text
    assert "/TTr-KTĐ" in text
    assert f"đã họp ngày 25 tháng 11 năm {LAST_YEAR} để bình xét" in text
    assert "tỉnh: biểu quyết đối với 01 đơn vị, đề nghị tặng cho 01 đơn vị;" in text
    assert "tỉnh: thống nhất đề nghị tặng cho 01 đơn vị, không bỏ phiếu." in text
    assert "khen thưởng, biên bản hội nghị và báo cáo thành tích của" in text


async def test_a_units_own_report_names_that_unit_as_the_one_recorded_for(tmp_path):
    office = await enter_year(tmp_path)
    own = {key.replace("cum-cham", "tu-cham"): text for key, text in scores(CC=(58, 38)).items()}
    await office.sign(own | {"ngay-tu-cham/CC": day("16/11")} | FILE)
    answer = await office.client.get(f"/nam/{CYCLE}/van-ban/bao-cao-thanh-tich/CC.docx")
    assert "Nội dung của Đơn vị CC do Đơn vị AA nhập thay." in read_word(answer.content).foot[0]


async def test_an_achievement_report_gives_the_share_of_the_votes(office):
    assert "với 4/4 phiếu tán thành (100%)." in await document(office, "bao-cao-thanh-tich/CC")


@pytest.mark.parametrize(
    "kind", ["giao-uoc", "xep-hang", "to-trinh", "bien-ban-hoi-nghi", "bao-cao-tong-ket"]
)
async def test_a_document_names_the_office_as_the_recorder_once(office, kind):
    url = f"/nam/{CYCLE}/van-ban/{kind}.docx"
    file = read_word((await office.client.get(url, follow_redirects=True)).content)
    assert re.findall(r"do ([^,.;]*?) nhập", file.foot[0]) == [OFFICE.name_vi]
    assert "nhập thay" not in file.text


async def test_documents_leave_out_the_steps_that_the_year_did_not_have(office):
    ranking, report = await document(office, "xep-hang"), await document(office, "bao-cao-tong-ket")
    assert ("Tự chấm" in ranking, "Gõ nhầm" in ranking, "thay cho" in ranking) == (False,) * 3
    assert report.count("81,0") == ranking.count("81,0")
    assert "Chưa gửi" not in report
    assert "chỉ tiêu" not in (report + await document(office, "giao-uoc")).lower()


async def test_records_about_the_office_are_flagged_and_keep_its_name_after_a_handover(tmp_path):
    office = await enter_year(tmp_path)
    publish(office, u.RecordingOfficeNamed(name_vi="Đơn vị B"))
    publish(office, u.RecordingOfficeNamed(name_vi="Đơn vị BB"), correction="Gõ thiếu")
    target = {"name_vi": "Thu ngân sách", "sense": "at-least", "value": "100", "measure": "%"}
    cells = {f"chi-tieu/+000/{name}": text for name, text in target.items()}
    cells |= {f"bao-cao/yearly/{unit}/ngay": day("14/11") for unit in ("AA", "BB")}
    await office.sign(cells | {"ket-qua/AA/ct-1": "104", "ket-qua/BB/ct-1": "94"} | FILE)

    page = (await office.client.get(f"/nam/{CYCLE}/don-vi/AA")).text
    assert '<abbr class="recorded" title="Đơn vị AA nhập thay, về chính mình">**</abbr>' in page
    assert '<abbr class="recorded" title="Đơn vị BB nhập thay">*</abbr>' in page
    assert text_of(page).count("không phải chữ ký của đơn vị") == 1
    report = await document(office, "bao-cao-tong-ket")
    assert "Đơn vị BB: đạt 0/1 chỉ tiêu đã báo cáo (chưa đạt: Thu ngân sách)." in report
    assert "Có 01 đơn vị đạt tất cả chỉ tiêu đã báo cáo: Đơn vị AA." in report
    assert "Mức phấn đấu của mỗi đơn vị" in report

    await office.sign(scores(CC=(59, 38)))
    assert "thay cho bảng đã trình Hội nghị ngày 25 tháng 11" in await document(office, "xep-hang")


async def downloaded(office, path, name):
    response = (await office.client.get(path, params={"bang": f"{name}.csv"})).raise_for_status()
    return list(csv.DictReader(io.StringIO(response.content.decode("utf-8-sig"))))


async def test_a_download_has_a_records_mark_in_words(office):
    path = f"/nam/{CYCLE}/don-vi/BB"
    marks = re.findall(
        r'<abbr class="recorded" title="([^"]+)"', (await office.client.get(path)).text
    )

    assert (await downloaded(office, path, "diem"))[0]["Ghi chú: Theo"] == marks[0]


async def test_a_unit_with_only_imported_awards_can_download_the_table_that_it_shows(tmp_path):
    office = new_cluster(tmp_path)
    publish(office, u.AwardImported(unit="AA", year=2015, reference="a", title_vi="Cờ", basis="Sổ"))
    offered = re.findall(r"bang=([\w-]+)\.csv", (await office.client.get("/don-vi/AA")).text)

    [row] = await downloaded(office, "/don-vi/AA", offered[0])
    assert row["Khen thưởng"] == "Cờ nhập từ hồ sơ"


async def test_the_list_of_units_says_which_is_the_office_and_offers_to_change_it(office):
    page = (await office.client.get(f"/ban-lam-viec/{AUTHORITY}/danh-muc/don-vi")).text
    assert "Cơ quan giữ sổ: Đơn vị AA (là đơn vị Đơn vị AA )" in text_of(page)
    [link] = re.findall(r'href="([^"]*recording-office-named[^"]*)"', page)
    form = (await office.client.get(html.unescape(link))).text
    assert ('value="KTĐ"' in form, "Ký hiệu văn bản của cơ quan chủ trì" in form) == (True, True)


async def test_the_report_form_points_to_the_results_for_the_targets(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)
    office.unit("CC")
    home = "/ban-lam-viec/CC"
    page = (await office.client.get(home)).text
    link = re.findall(r'href="([^"]*/report-submitted[^"]*)"', page)[0]
    assert (
        f'href="{home}/nam/{CYCLE}/bao-cao#' in (await office.client.get(html.unescape(link))).text
    )


async def test_a_unit_has_one_table_of_results_and_the_ranking_shows_last_years(tmp_path):
    office, later = new_cluster(tmp_path), f"{AUTHORITY}/K1/{LAST_YEAR + 1}"
    await office.sign(RANKED)
    opening = {key: day("1/1", LAST_YEAR + 1) for key in ("quy-che/ngay", "diem/ngay-chot")}
    points = scores(AA=(60, 40), BB=(50, 30), CC=(40, 30), DD=(30, 30))
    await office.sign(
        opening | points | {"quy-che/can-cu": "QĐ 2", "lanh-dao/0": "AA", "lanh-dao/1": "BB"}, later
    )
    for year in (LAST_YEAR, LAST_YEAR - 1):
        publish(
            office,
            u.AwardImported(
                unit="AA", year=year, reference="a", title_vi=f"Cờ {year}", basis="Sổ cũ"
            ),
        )

    results = await downloaded(office, "/don-vi/AA", "ket-qua")
    assert [(row["Hạng"], row["Khen thưởng"]) for row in results] == [
        ("1", ""), ("3", f"Cờ {LAST_YEAR} nhập từ hồ sơ"), ("", f"Cờ {LAST_YEAR - 1} nhập từ hồ sơ")
    ]  # fmt: skip
    page = (await office.client.get("/don-vi/AA")).text
    assert re.findall(r"bang=([\w-]+)\.csv", page)[:2] == ["ket-qua", "ten"]
    path = f"/nam/{later}/xep-hang"
    assert "Hạng năm trước" in (await office.client.get(path)).text
    assert [int(row["Hạng năm trước"]) for row in await downloaded(office, path, "xep-hang")] == [
        3,
        2,
        1,
        4,
    ]


@pytest.mark.parametrize(
    ("decider", "own", "body"),
    [
        ("Chủ tịch UBND tỉnh", "Sở Nội vụ tỉnh Lào Cai", "Ủy ban nhân dân tỉnh Lào Cai"),
        ("Chủ tịch Ủy ban nhân dân tỉnh", "UBND thành phố Huế", "Ủy ban nhân dân thành phố Huế"),
        ("Chủ tịch Ủy ban nhân dân tỉnh", "Sở Nội vụ", "Ủy ban nhân dân tỉnh ………………"),
        ("Bộ trưởng Bộ Nội vụ", PROVINCE, "Bộ Nội vụ"),
        ("Bộ trưởng", "Bộ Y tế", "Bộ Y tế"),
        ("Bộ trưởng", "Sở Y tế", "Bộ ………………"),
        ("Giám đốc Sở", "Sở Y tế tỉnh Hải Vân", "Sở Y tế tỉnh Hải Vân"),
        ("Giám đốc Sở Y tế", "Sở Y tế tỉnh Hải Vân", "Sở Y tế tỉnh Hải Vân"),
        ("Giám đốc Sở Nội vụ", "Sở Y tế tỉnh Hải Vân", "Sở Nội vụ"),
        ("Thủ tướng Chính phủ", PROVINCE, "Thủ tướng Chính phủ"),
    ],
)
def test_a_decision_is_headed_by_the_body_of_its_signer(decider, own, body):
    assert issuing_body(decider, own) == body


@pytest.mark.parametrize(
    ("keeper", "is_shared"),
    [
        ({}, False),
        ({"name_vi": "Tổ thư ký", "unit": "AA"}, False),
        ({"name_vi": "Văn phòng Bộ"}, True),
    ],
)
async def test_the_authoritys_papers_do_not_take_a_units_place(tmp_path, keeper, is_shared):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)
    publish(office, OFFICE.model_copy(update=keeper))

    assert ("Hải Vân, ngày" in await document(office, "cong-nhan/ca-nam")) == is_shared
    clerk = await Clerk(office).open(to_xlsx(STAFF), {"qd/unit": AUTHORITY})
    assert ("Hải Vân" in clerk.page) == is_shared


async def test_staff_papers_get_vietnamese_names_on_an_english_page(tmp_path):
    office = new_cluster(tmp_path)
    named = u.AuthorityEstablished(authority=AUTHORITY, name_vi=PROVINCE, name_en="The Committee")
    publish(office, named, correction="Đổi tên")

    for signer in (office, office.unit("CC")):
        clerk = Clerk(signer)
        clerk._url = f"/en{clerk._url}"
        await clerk.open(to_xlsx(STAFF))
        filled = re.findall(r'(?:value|placeholder)="([^"]*)"', clerk.page)
        assert (PROVINCE in filled, "The Committee" in filled) == (True, False)


async def test_one_day_is_singular_in_english(tmp_path):
    office = new_cluster(tmp_path)
    late = {"bao-cao/yearly/AA/ngay": day("16/11"), "bao-cao/yearly/BB/ngay": day("17/11")}
    await office.sign(SET_UP | late)

    page = await office.client.get(f"/en/ban-lam-viec/{AUTHORITY}/nam/{CYCLE}/bao-cao")

    assert re.findall(r"\d+ days? late", page.text) == ["1 day late", "2 days late"]
