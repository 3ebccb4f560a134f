"""A value that the user did not enter is shown as assumed before it is signed."""

from datetime import datetime

import pytest
import time_machine
from lxml import html

from services.portal.features.rulebook.default_rules import default_regulation
from services.portal.features.rulebook.further_rules import OF_REGULATION, OF_RULEBOOK
from tests.portal.features.workspace.office import (
    CYCLE,
    LAST_YEAR,
    RANKED,
    SET_UP,
    day,
    new_cluster,
    scores,
)
from tests.portal.features.workspace.year_end import DECIDED, MET, YEAR, votes
from thidua.clock import LOCAL
from thidua.law import in_force as law


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path)


async def assumed(office, draft, cycle=CYCLE):
    page = html.fromstring((await office.post("", draft, cycle)).text)
    return {
        item.find("a").get("href").partition("#")[2]: item.find("strong").text
        for item in page.xpath("//*[@id='assumed']//li")
    }


async def test_the_review_lists_the_values_that_the_user_did_not_enter_and_no_others(office):
    draft = YEAR | DECIDED | {"bao-cao/yearly/AA/ngay": day("1/11"), "ky-giao-uoc/AA": day("1/2")}

    shown = await assumed(office, draft)

    assert not shown.keys() & draft.keys()
    assert shown.items() >= {
        ("phieu/co-bo/0/hinh-thuc", "Giơ tay"),
        ("phieu/co-bo/0/phat-ra", "4"),
        ("hoi-nghi/gio", "08:00"),
        ("du-hop/DD", "Có mặt"),
        ("quy-che/tuc-so", "≥ 2/3"),
        ("chuc-vu-ky/AA", "Giám đốc"),
        ("ngay-cham/AA", day("20/11")),
    }
    assert shown.keys() >= {
        "quy-che/mau",
        "bang-diem-nhau/1",
        "giao-uoc/chu-de",
        "bao-cao/yearly/AA/tom-tat",
    }
    assert shown.keys() >= {f"quy-dinh/{rule.path}" for rule in (*OF_REGULATION, *OF_RULEBOOK)}
    await office.sign(draft)
    assert await assumed(office, {"hoi-nghi/dia-diem": "Nhà khách"}) == {}


@pytest.mark.parametrize("template", law.templates())
def test_every_default_of_a_regulation_has_a_cell(template):
    paths = set()
    for name, value in default_regulation(template).items():
        if name not in {"titles", "deadlines", "agreed_scores"}:
            paths |= {f"{name}.{inner}" for inner in value} if isinstance(value, dict) else {name}

    assert paths == {rule.path for rule in OF_REGULATION}


async def test_an_assumed_rule_or_copy_can_be_changed_before_it_is_signed(office):
    assert 'name="ngay-cham/AA"' in await office.tab("diem", YEAR | {"ngay-cham/AA": ""})

    await office.sign(YEAR | {"quy-dinh/voting.self_vote": "", "bang-diem-nhau/1": "bonus"})

    rules = (await office.api("rulebook"))["rules"]
    assert (rules["voting"]["self_vote"], rules["ties"][0]["by"]) == (False, "bonus")


async def test_the_units_that_voted_follow_the_attendance(office):
    await office.sign(YEAR | MET | votes("chair", DD=4))
    absent = {"du-hop/BB": "absent"}
    assert "Đơn vị DD, tán thành : Chỉ có 3 phiếu hợp lệ" in await office.obstacles(absent)
    too_many = absent | {"phieu/chair/0/phat-ra": "4"}
    assert "Số đơn vị biểu quyết : Chỉ có 3 đơn vị dự họp" in await office.obstacles(too_many)

    events, _ = await office.plan(absent | votes("chair", DD=3))

    assert [x["data"]["issued"] for x in events if "vote-recorded" in x["type"]] == [3]


async def test_a_ranked_year_that_was_entered_without_its_reports_shows_nobody_as_overdue(office):
    async def missed():
        rows = (await office.api("board"))["rows"]
        return {row["unit"] for row in rows for cell in row["cells"] if cell["state"] == "missed"}

    await office.sign(YEAR)
    assert await missed() == set()

    await office.sign({"bao-cao/yearly/AA/ngay": day("1/11")})
    assert await missed() == {"BB", "CC", "DD"}


@pytest.mark.parametrize(("chair", "is_signed"), [("", False), ("BB", True)])
async def test_a_suggested_value_is_listed_only_if_it_is_signed(office, chair, is_signed):
    current, following = (f"{CYCLE[:-4]}{LAST_YEAR + n}" for n in (1, 2))
    dates = {key: day("15/1", LAST_YEAR + 1) for key in ("quy-che/ngay", "han/yearly_report")}
    await office.sign(SET_UP | dates | {"to-chuc/leadership": "vote"}, current)
    # The election is still to come, so the next year needs neither a chair nor a rulebook.
    draft = {"lanh-dao/0": chair}

    shown = await assumed(office, draft, following)
    await office.sign(draft, following)

    assert "han/yearly_report" in shown
    assert ("quy-che/ngay" in shown) == is_signed
    assert ("quy-che/ngay" in await office.values("quy-che", cycle=following)) == is_signed


@pytest.mark.parametrize("is_on_behalf", [False, True])
async def test_a_conference_is_assumed_to_be_held_only_once_its_time_is_past(
    tmp_path, is_on_behalf
):
    with time_machine.travel(datetime(LAST_YEAR, 12, 5, 10, 25, tzinfo=LOCAL).timestamp()):
        office = new_cluster(tmp_path)
        await office.sign(RANKED)
        if not is_on_behalf:
            office = office.unit("AA")

        async def planned(date, time):
            events, _ = await office.plan(MET | {"hoi-nghi/ngay": day(date), "hoi-nghi/gio": time})
            return [event["type"].split(".")[2] for event in events]

        for coming in (("5/12", "14:00"), ("5/12", "10:15"), ("5/12", ""), ("6/12", "08:00")):
            assert await planned(*coming) == ["conference-convened"], coming
        for past in (("5/12", "08:00"), ("4/12", "14:00"), ("4/12", "")):
            assert "conference-closed" in await planned(*past), past


@pytest.mark.parametrize(
    ("key", "label", "suggested"),
    [
        ("quy-che/diem-thong-nhat", "Ghi thẳng điểm", "✓"),
        ("han/yearly_report", "Hạn: Báo cáo năm", day("15/11", LAST_YEAR + 1)),
    ],
)
async def test_a_suggested_value_that_the_user_clears_is_listed_as_a_change(
    office, key, label, suggested
):
    await office.sign(SET_UP)

    async def listed(draft):
        review = await office.post("", draft, f"{CYCLE[:-4]}{LAST_YEAR + 1}")
        assert review.is_success
        cells = html.fromstring(review.text).xpath(f"//tr[contains(., '{label}')]/*")
        return [cell.text_content().strip() for cell in cells[1:]]

    opening = {"quy-che/can-cu": "Quyết định số 1", "lanh-dao/0": "BB", "lanh-dao/1": "CC"}
    assert await listed(opening) == []
    assert await listed(opening | {key: ""}) == [suggested, "–"]


async def test_the_review_warns_if_an_assumed_date_makes_a_step_late(office):
    async def warnings(draft):
        page = html.fromstring((await office.post("", draft)).raise_for_status().text)
        return page.xpath("//p[not(ancestor::details)]/text()[contains(., 'Ngày điền sẵn')]")

    draft = RANKED | scores("tu-cham", AA=(50, 30), BB=(55, 35))
    [warning] = await warnings(draft | {"ngay-tu-cham/BB": day("18/11")})
    assert f"{day('20/11')} đã quá hạn {day('15/11')}" in warning
    assert "Đơn vị AA" in warning
    assert "Đơn vị BB" not in warning
    assert await warnings(draft | {"han/yearly_report": day("20/11")}) == []
