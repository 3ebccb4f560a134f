"""A file fills a year's draft, as far as the signer may change it, and signs nothing."""

import html
import json
import re
from base64 import urlsafe_b64decode
from dataclasses import replace
from http import HTTPStatus

import pytest

from services.portal.core.desk.tasks import available_tasks
from services.portal.core.workspace.draft import Change, format_draft
from services.tools.demo.format import read_scenario
from tests.portal.features.workspace.office import (
    CYCLE,
    LAST_YEAR,
    SET_UP,
    WITHOUT_TABLE,
    day,
    new_cluster,
    scores,
    scoring_table,
    text_of,
)
from tests.portal.support.html import Page
from tests.portal.support.open_desk import OpenDesk
from tests.portal.support.table_files import docx, rows_of, workbook_of, xlsx
from tests.shared.excel.workbooks import edited, score_sheet, sheet_of
from tests.support.clock import real_now
from tests.support.paths import SEED

CONSOLIDATED = f"""
UBND TỈNH A | < | CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM
BẢNG TỔNG HỢP ĐIỂM THI ĐUA NĂM {LAST_YEAR} | < | <
TT | Nội dung tiêu chí | Điểm chuẩn | Đơn vị AA | < | Đơn vị BB | <
 | | | Tự chấm | Khối chấm | Tự chấm | Khối chấm
I | NHIỆM VỤ | 90 | 88 | 85,5 | 90 | 90
1 | Kế hoạch | 60 | 58 | 55,5 | 60 | 60
2 | Báo cáo | 30 | 30 | 30 | 30 | 30
II | ĐIỂM THƯỞNG | 10 | 7 | 5 | 0 | 0
1 | Mô hình mới | 10 | 7 | 5 | 0 | 0
 | TỔNG CỘNG | 100 | 95 | 90,5 | 90 | 90
 | Xếp hạng | | | 1 | | 2
 | NGƯỜI TỔNG HỢP | | | KHỐI TRƯỞNG"""


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path, ("AA", "BB"))


async def upload(client, path, content, draft=None, answers=None):
    """Return the preview's text and the changes that its button would make, or ``None`` while something is undecided."""
    fields = {
        "nhap": format_draft({key: Change(text) for key, text in (draft or {}).items()}),
        "tra-loi": json.dumps(answers or {}),
    }
    response = await client.post(
        path, data=fields, files={"tep": ("tep", content)}, follow_redirects=True
    )
    assert response.status_code == HTTPStatus.OK
    assert Page.read(response.text).faults == []
    drafts = re.search(r'data-drafts="([^"]*)"', response.text)
    [changes] = json.loads(html.unescape(drafts[1])).values() if drafts else [None]
    return text_of(response.text), changes and {
        key: next(iter(text), None) for key, *text in changes
    }


def import_into(office, slug, content, draft=None, answers=None):
    path = f"/ban-lam-viec/{office.code}/nhap/{slug}/{CYCLE}"
    return upload(office.client, path, content, draft, answers)


async def test_a_consolidated_sheet_gives_a_new_year_its_table_and_its_own_ranking(office):
    recorded = len(office.desk.door.raw)
    _, changes = await import_into(office, "diem", xlsx(rows_of(CONSOLIDATED)))
    assert len(office.desk.door.raw) == recorded
    assert changes["tu-cham/AA/muc-thuong-1"] == "7"
    await office.sign(WITHOUT_TABLE | changes | {"diem/ngay-chot": day("14/11")})
    assert await office.ranking() == ["AA 90.5", "BB 90"]
    payloads = (json.loads(raw)["jws"].split(".")[1] for raw in office.desk.door.raw)
    events = (json.loads(urlsafe_b64decode(f"{payload}==")) for payload in payloads)
    [bonus] = (event["data"] for event in events if "points-adjusted" in event["type"])
    assert bonus["reason"] == "Mô hình mới"


@pytest.mark.parametrize(("total", "answer"), [("0", "0"), ("", None)])
async def test_a_written_zero_in_a_bonus_column_turns_the_claim_down(office, total, answer):
    sheet = f"""
    TT | Nội dung | Điểm chuẩn | Đơn vị AA | < | < | <
     | | | Tự chấm | Điểm thưởng tự chấm | Cụm chấm | Điểm thưởng cụm chấm
    1 | Kế hoạch | 60 | 58 | 2 | 55 |
    2 | Báo cáo | 30 | 30 | | 30 |
     | Tổng cộng | 90 | 88 | 2 | 85 | {total}"""
    _, changes = await import_into(office, "diem", xlsx(rows_of(sheet)))
    assert changes["tu-cham/AA/thuong-nhap-thay"] == "2"
    assert changes.get("cum-cham/AA/thuong-nhap-thay") == answer


async def test_a_scoring_table_is_read_from_the_clusters_own_sheet(office):
    def sheet(first, second, points):
        return rows_of(
            f"TT | Nội dung | Điểm chuẩn | {first} | {second}\n"
            f"1 | Kế hoạch | {points}\n2 | Báo cáo | 30"
        )

    sheets = {"A": sheet("Xã Phú Lý", "Xã Trị An", 70), "B": sheet("Đơn vị AA", "Đơn vị BB", 60)}
    _, changes = await import_into(office, "bang-diem", workbook_of(sheets))
    assert float(json.loads(changes["quy-che/bang-diem"])["total"]) == 90


async def test_the_authority_approves_the_zero_bonus_that_it_enters_for_the_chair(office):
    table = json.loads(SET_UP["quy-che/bang-diem"]) | {"own_bonus_approval": True}
    draft = SET_UP | {"quy-che/bang-diem": json.dumps(table), "diem/ngay-chot": day("20/11")}
    draft |= scores(AA=(50, 30), BB=(55, 35)) | {"cum-cham/AA/thuong-nhap-thay": "0"}
    draft |= scores("tu-cham", AA=(50, 30)) | {"tu-cham/AA/thuong-nhap-thay": "3"}
    assert "bonus-approved" in await office.sign(draft | {"ngay-tu-cham/AA": day("10/11")})
    assert await office.ranking() == ["BB 90", "AA 80"]


async def test_scores_for_a_year_without_members_name_that_cause(office):
    path = f"/ban-lam-viec/{office.code}/nhap/diem/{CYCLE.rpartition('/')[0]}/2001"
    text, changes = await upload(office.client, path, xlsx(rows_of(CONSOLIDATED)))
    assert (changes, "không có thành viên nào" in text) == (None, True)
    assert "Chưa rõ cột" not in text


async def test_scores_follow_a_table_that_is_only_in_the_draft(office):
    table = docx(rows_of("TT | Nội dung | Điểm\n1 | Kế hoạch | 60\n2 | Báo cáo | 30"))
    _, changes = await import_into(office, "bang-diem", table, {"tieu-chi/1/ten": "Cũ"})
    assert changes.pop("tieu-chi/1/ten") is None
    _, scores = await import_into(office, "diem", xlsx(rows_of(CONSOLIDATED)), changes)
    assert (scores["cum-cham/AA/1"], "quy-che/bang-diem" in scores) == ("55,5", False)
    text, scores = await import_into(office, "diem", xlsx(rows_of(CONSOLIDATED)), SET_UP)
    assert scores is None
    assert "khác với bảng chấm điểm của năm" in text


async def test_a_signed_scoring_table_can_be_replaced(office):
    await office.sign(SET_UP)
    table = xlsx(rows_of("TT | Nội dung | Điểm\n1 | Kế hoạch | 70\n2 | Báo cáo | 20"))
    _, changes = await import_into(office, "bang-diem", table)
    assert float(json.loads(changes["quy-che/bang-diem"])["total"]) == 90


async def test_a_tie_is_compared_with_the_rank_that_the_rulebook_gives(office):
    sheet = CONSOLIDATED.replace("55,5", "55").replace("85,5", "85").replace("90,5", "90")
    text, _ = await import_into(office, "diem", xlsx(rows_of(sheet)), WITHOUT_TABLE | {"diem/ngay-chot": day("20/11")})  # fmt: skip
    assert "Tệp ghi hạng" in text


async def test_a_unit_fills_only_its_own_cells_and_is_told_about_the_others(office):
    criteria = [row[:3] for row in rows_of(CONSOLIDATED)[:-2]]
    _, changes = await import_into(office, "bang-diem", xlsx(criteria))
    await office.sign(
        {key: text for key, text in WITHOUT_TABLE.items() if key != "lanh-dao/1"} | changes
    )
    unit = office.unit("BB")
    text, changes = await import_into(unit, "diem", xlsx(rows_of(CONSOLIDATED)))
    assert changes == {"tu-cham/BB/I.1": "60", "tu-cham/BB/I.2": "30"}
    assert "Có ô không được nhập" in text
    text, changes = await import_into(unit, "bang-diem", xlsx(rows_of(CONSOLIDATED)))
    assert (changes, "mới sửa được" in text) == (None, True)

    # The upload of the unit's form passes a workbook in another layout on to this import.
    title = re.search(
        r'dang-ky/BB/danh-hieu.*?<option value="([^"]+)"', await office.tab("giao-uoc"), re.DOTALL
    )[1]
    await office.sign({"dang-ky/BB/ngay": day("1/3"), "dang-ky/BB/danh-hieu": title})
    tasks = available_tasks(office.desk._ledger.latest_snapshot(), "/units/BB", real_now())
    [form] = [f"/ban-lam-viec/BB/{task.name}" for task in tasks if "score-sheet" in task.name]
    own = xlsx(rows_of(f"TỰ CHẤM NĂM {LAST_YEAR - 1}\nNội dung | Tự chấm\nKế hoạch | 50"))
    text, changes = await upload(unit.client, f"{form}/excel", own)
    assert (changes, f"ghi năm {LAST_YEAR - 1}" in text) == (None, True)


async def test_imported_targets_are_signed_with_the_draft(office):
    _, changes = await import_into(
        office, "chi-tieu", "Chỉ tiêu\tMức phấn đấu\nHồ sơ đúng hạn\t98%".encode()
    )
    await office.sign(SET_UP | changes | {"ky-giao-uoc/AA": day("20/3")})
    assert "Hồ sơ đúng hạn" in (await office.client.get(f"/nam/{CYCLE}/giao-uoc")).text


async def test_a_units_targets_are_signed_as_its_own(office):
    content = "Chỉ tiêu\tĐơn vị AA\tĐơn vị BB\nHồ sơ đúng hạn\t98%\t95%".encode()
    _, changes = await import_into(office, "chi-tieu", content)
    [targets] = map(json.loads, changes.values())
    assert [target["of"] for target in targets] == [["AA"], ["BB"]]
    await office.sign(SET_UP | changes | {"ky-giao-uoc/AA": day("20/3")})
    page = text_of((await office.client.get(f"/nam/{CYCLE}/giao-uoc")).text)
    assert page.count("đối với") == len(targets)


async def test_an_import_says_that_it_replaces_unsigned_scores(office):
    content = xlsx(rows_of(CONSOLIDATED))
    for typed, is_said in (("58", False), ("57", True)):
        text, _ = await import_into(office, "diem", content, {"tu-cham/AA/I.1": typed})
        assert ("Tệp sẽ thay 1 ô" in text) == is_said


def before_scores(line):
    return line.type.startswith("thidua.units.score-sheet-submitted")


async def test_a_log_under_older_rules_says_that_its_year_is_read_only(tmp_path):
    seed = read_scenario(SEED)
    older = replace(seed, setup=seed.setup.model_copy(update={"judge_version": 3}))
    async with OpenDesk(tmp_path, before_scores, older).visitor() as client:
        text, changes = await upload(
            client, "/en/ban-lam-viec/LCA/nhap/diem/BVHTTDL/BGPB/2020", score_sheet()
        )
    assert (changes, "read-only" in text) == (None, True)


async def test_the_released_template_is_read_and_computed_points_are_compared(office):
    draft = SET_UP | {"quy-che/bang-diem": scoring_table(("1", 60), ("2", 40, {"target": "200"}))}
    await office.sign(draft)
    blank = (await office.client.get(f"/nop-excel/mau/tu-cham/{CYCLE}")).content

    def filled(points):
        def fill(book):
            values = {"G4": 55, "I4": "Đủ hồ sơ", "G5": points, "H5": 150, "G6": 60}
            for address, value in values.items():
                sheet_of(book, "tu-cham")[address] = value

        return edited(blank, fill)

    _, changes = await import_into(office, "diem", filled(30))
    assert changes == {
        "tu-cham/AA/1": "55",
        "ghi-chu/AA/1": "Đủ hồ sơ",
        "tu-cham/AA/2": "150",
        "tu-cham/BB/1": "60",
    }
    text, same = await import_into(office, "diem", filled(31))
    assert (same, "tính theo số liệu thực hiện. Hiện sổ tính ra: 30" in text) == (changes, True)


async def test_the_totals_after_an_import_are_the_previews(office):
    _, first = await import_into(office, "diem", xlsx(rows_of(CONSOLIDATED)))
    plain = "Đơn vị\tKế hoạch\tBáo cáo\nĐơn vị AA\t50\t30\nĐơn vị BB\t40\t30".encode()
    text, changes = await import_into(office, "diem", plain, WITHOUT_TABLE | first)
    assert [key for key in changes if changes[key] is None] == ["cum-cham/AA/muc-thuong-1"]
    assert "không ghi rõ ai chấm" in text
    await office.sign(WITHOUT_TABLE | first | {"diem/ngay-chot": day("14/11")})
    text, changes = await import_into(office, "diem", plain)
    assert "tổng sẽ là 85, còn theo tệp là 80" in text
    await office.sign(changes)
    assert await office.ranking() == ["AA 85", "BB 70"]


async def test_a_target_that_says_pass_is_imported_as_pass_fail(office):
    await office.sign(SET_UP)
    rows = "TT | Chỉ tiêu | Đơn vị tính | Mức phấn đấu\n1 | Tốt nghiệp | % | 98\n2 | Trường an toàn | | Đạt"
    _, changes = await import_into(office, "chi-tieu", xlsx(rows_of(rows)))
    assert [x["measure"] for x in json.loads(changes["giao-uoc/chi-tieu"])] == [
        "%",
        "đạt/không đạt",
    ]


async def test_the_officers_of_a_first_list_without_a_year_are_those_of_this_year(office):
    rows = "TT | Tên đơn vị | Cụm | Ghi chú\n1 | Đơn vị AA | Cụm số 1 | Cụm trưởng\n2 | Đơn vị BB | Cụm số 1 | Cụm phó"
    path = f"/ban-lam-viec/{office.code}/nhap/don-vi"
    text, _ = await upload(office.client, path, xlsx(rows_of(rows)))
    assert f"khi bạn mở năm {LAST_YEAR + 1}" in text


@pytest.mark.parametrize("draft", [WITHOUT_TABLE, SET_UP], ids=["first table", "second table"])
@pytest.mark.parametrize(
    "own", ["", "\nII | Điểm thưởng | 3\n1 | Mô hình mới | 3"], ids=["", "items"]
)
async def test_an_imported_table_keeps_the_items_that_were_typed(office, draft, own):
    name = "Sáng kiến được công nhận"
    row = {"ten": name, "loai": "bonus", "moi-lan": "0,5", "toi-da": "2"}
    typed = draft | {f"muc-diem/+0/{key}": text for key, text in row.items()}
    table = "TT | Nội dung | Điểm\nI | Nhiệm vụ | 100\n1 | Kế hoạch | 60\n2 | Báo cáo | 40"
    _, changes = await import_into(office, "bang-diem", xlsx(rows_of(table + own)), typed)

    events, _ = await office.plan({k: v for k, v in (typed | changes).items() if v is not None})

    assert str(events).count(name) == 1
    assert ("Mô hình mới" in str(events)) == bool(own)
