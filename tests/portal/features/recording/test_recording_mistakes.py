"""What the recording steps do with a secretary's slips, and with files that name their unit or column unclearly."""

from __future__ import annotations

import html
import re
from decimal import Decimal
from http import HTTPStatus

import pytest

from tests.portal.features.recording.test_recording import (
    FILE,
    PAPER,
    UNITS,
    Clerk,
    empty_year,
    every_unit,
)
from tests.portal.support.table_files import xlsx
from tests.rules.recorded_year import AUTHORITY, CYCLE
from tests.units import year_2020 as year
from thidua.clock import parse_instant
from thidua.contracts import pledges as p
from thidua.contracts import units as u

SOURCE = {"stated": "20/3/2020", "source_reference": PAPER}
PLEDGE = {
    **SOURCE,
    **every_unit("registered"),
    **every_unit("signed"),
    "title": "co-bo",
    "signer_role": "Giám đốc",
    "pledge/theme": "Đoàn kết",
    "pledge/text": "Cùng thi đua",
    "pledge/targets/2/name_vi": "Lượt khách",
    "pledge/targets/2/measure": "%",
    "pledge/targets/2/value": "8",
}


@pytest.fixture
def clerk(tmp_path):
    return Clerk(empty_year(tmp_path), AUTHORITY)


def text_of(page):
    return " ".join(html.unescape(re.sub("<[^>]+>", " ", page)).split())


def inputs_of(page):
    """Return the values of a page's hidden and text fields, as a browser would submit them."""
    tags = (dict(re.findall(r'(\w+)="([^"]*)"', tag)) for tag in re.findall("<input[^>]+>", page))
    return {
        tag["name"]: html.unescape(tag.get("value", ""))
        for tag in tags
        if tag["type"] in {"hidden", "text"}
    }


def wrong_fields(summary):
    return set(re.findall(r'href="#o-([^"]+)"', summary))


def workbook(unit, *, title="BẢNG TỰ CHẤM", columns=("Điểm tự chấm",), bonus=""):
    rows = [
        [code, year.NAMES_OF_CRITERIA[code], year.MAXIMA[code], *["0"] * (len(columns) - 1), points]
        for code, points in zip(year.CODES, year.SELF[unit], strict=True)
    ]
    extra = [["IX", "ĐIỂM THƯỞNG", "5", bonus]] if bonus else []
    return xlsx([[title], ["STT", "Nội dung", "Điểm chuẩn", *columns], *rows, *extra])


async def test_a_step_reports_all_errors_at_once_and_each_on_its_own_cell(clerk):
    path = f"{clerk.overview}/giao-uoc"
    assert not re.search(r"văn bản gốc ?<small>", await clerk.get(path))
    blank = (
        "source_reference",
        "pledge/theme",
        "pledge/targets/2/measure",
        "pledge/targets/2/value",
    )
    summary = await clerk.errors(path, {**PLEDGE, **dict.fromkeys(blank, "")})
    assert wrong_fields(summary) == {name.replace("/", "-") for name in blank}
    assert "Lai Châu" not in summary
    [draft] = [
        event for event in await clerk.sign(path, PLEDGE) if event["type"] == p.PledgeDraftedV2.TYPE
    ]
    assert draft["data"]["targets"][0]["sense"] == "at-least"


async def test_the_review_of_reports_names_files_missing_units_and_a_file_in_the_wrong_row(clerk):
    await clerk.sign(f"{clerk.overview}/giao-uoc", PLEDGE)
    path, fields = f"{clerk.overview}/bao-cao-nam", {"stated": "29/10/2020"}
    fields["units/CBG/evidence"] = FILE.replace("bao-cao", "BC Son La")
    fields["units/LCA/evidence"] = FILE.replace("bao-cao", "BC Lao Cai").replace("ab", "cd")
    review = text_of((await clerk.client.post(path, data=fields)).text)
    assert "Sở VHTTDL Lào Cai Báo cáo năm BC Lao Cai.pdf 29/10/2020" in review
    assert re.findall(r"“(.*?)” mang tên (.*?) nhưng", review) == [
        ("BC Son La.pdf", "Sở VHTTDL Sơn La")
    ]
    assert "Còn thiếu 5 đơn vị: Sở VHTTDL Điện Biên," in review
    assert "Tiếp theo: Nhập các đơn vị còn thiếu" in review
    await clerk.sign(path, fields)
    assert f"sua-sai?muc={len(clerk.desk.door.raw)}" in await clerk.get(path)


async def test_unclear_workbooks_are_kept_and_their_bonus_reaches_the_close_of_scoring(clerk):
    await clerk.sign(f"{clerk.overview}/giao-uoc", PLEDGE)
    reports = {**SOURCE, "stated": "29/10/2020", **every_unit("received")}
    await clerk.sign(f"{clerk.overview}/bao-cao-nam", reports)
    path = f"{clerk.overview}/tu-cham"
    files = {
        "1.xlsx": workbook("CBG"),
        "DBN.xlsx": workbook("DBN", columns=("Năm trước", "Năm nay")),
        "HGI.xlsx": b"PK\3\4",
        "LCA.xlsx": workbook("LCA", title="Sở VHTTDL Sơn La", bonus="1,5"),
        "thua.xlsx": workbook("LCH"),
        "LCH.xlsx": workbook("LCH", bonus="2"),
        "LSN.xlsx": workbook("LSN", columns=("Kết quả",)),
        "SLA.xlsx": workbook("SLA", title="Kính gửi: Sở VHTTDL Lai Châu"),
    }
    response = await clerk.client.post(path, files=[("tep", item) for item in files.items()])
    assert response.status_code == HTTPStatus.UNPROCESSABLE_ENTITY
    assert wrong_fields(response.text) == {"stated", *(f"da-chon-{n}-unit" for n in range(5))}
    assert "E: Năm nay" in response.text

    answers = {"da-chon/0/unit": "CBG", "da-chon/1/column": "4", "da-chon/3/unit": "LCA"}
    fields = inputs_of(response.text) | answers | {"stated": "30/10/2020", "da-chon/4/unit": "-"}
    corrected = [("tep", ("HGI.xlsx", workbook("HGI")))]
    review = (await clerk.client.post(path, data=fields, files=corrected)).text
    again = await clerk.client.post(path, data=inputs_of(review) | {"sua": "1"})
    assert again.text.count("đã đọc được") == len(UNITS)
    events = await clerk.sign(path, fields, corrected)
    assert {
        event["onbehalfof"]: [Decimal(mark["points"]) for mark in event["data"]["marks"]]
        for event in events
    } == {unit: list(map(Decimal, year.SELF[unit])) for unit in UNITS}

    path = f"{clerk.overview}/chot-diem"
    form = await clerk.get(html.unescape(re.search(rf'href="({path}[^"]+)"', review)[1]))
    assert "Lào Cai tự chấm 98,0" in text_of(form)
    fields = inputs_of(form) | SOURCE | every_unit("checked")
    fields |= {"stated": "10/11/2020", "checker": "LCA", "close": "yes"}
    assert [fields[f"units/{unit}/bonus"] for unit in ("LCA", "LCH", "SLA")] == ["1,5", "2", ""]
    summary = await clerk.errors(path, fields | {"units/LCA/reason": ""})
    assert (wrong_fields(summary), summary.count("Lào Cai")) == ({"units-LCA-reason"}, 1)
    events = await clerk.sign(path, fields)
    closed = await clerk.get(path)
    assert ("Đã chốt điểm" in closed, 'id="form"' in closed) == (True, False)

    reopening = u.CycleEventWithdrawn(event="scoring-closed", reason="Ghi nhầm điểm thưởng")
    clerk.desk.decides(reopening, CYCLE, parse_instant(events[-1]["time"]))
    fields = inputs_of(await clerk.get(path)) | SOURCE | {"stated": "11/11/2020", "close": "yes"}
    assert (fields["units/LCA/bonus"], fields["units/LCH/bonus"]) == ("1,5", "2")
    events = await clerk.sign(path, fields | {"units/LCA/bonus": ""})
    assert [event["type"] for event in events] == [u.CycleEventWithdrawn.TYPE, u.ScoringClosed.TYPE]
    rows = clerk.desk.recorded_data(u.RankingConsolidated)[-1].rows
    assert {row.unit: row.bonus for row in rows if row.bonus} == {"LCH": 2}

    meeting = {"day": "21/11/2020", "place": "Lai Châu", "closed": "yes"}
    events = await clerk.sign(f"/ban-lam-viec/{AUTHORITY}/ghi-hoi-nghi/{CYCLE}", meeting)
    minutes = f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi/hoi-nghi-1"
    assert "PHỤ LỤC" not in await clerk.get(minutes)
    later = reopening.model_copy(update={"reason": "Sửa sau hội nghị"})
    clerk.desk.decides(later, CYCLE, parse_instant(events[-1]["time"]))
    annex = (await clerk.get(minutes)).partition("PHỤ LỤC")[2]
    assert (later.reason in annex, reopening.reason in annex) == (True, False)


async def test_the_checklist_stays_on_its_year_when_the_next_is_only_opened(clerk):
    following = CYCLE.replace("2020", "2021")
    clerk.desk.decides(u.CycleOpened(), following, clerk.desk._ledger.latest_snapshot().clock)
    checklist = f"/ban-lam-viec/{AUTHORITY}/thiet-lap"
    assert "<option selected>2020" in await clerk.get(f"{checklist}?cum=BGPB")
    assert "Hoàn tất thiết lập năm 2021" in await clerk.get(f"{checklist}?cum=BGPB&nam=2021")
