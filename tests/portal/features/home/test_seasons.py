"""A desk asks for a step in its season, and January's new year does not get in the way of the old one."""

from datetime import UTC, datetime

import pytest
import time_machine
from lxml import html

from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    SET_UP,
    THIS_YEAR,
    day,
    new_cluster,
    scores,
    scoring_table,
)
from tests.portal.features.workspace.year_end import DECIDED, FILE, MET, YEAR
from tests.portal.following.clerk import links_to_follow, words
from tests.support.clock import LAST_YEAR
from thidua.contracts import ballots as b

pytestmark = pytest.mark.slow

NEW_YEAR = LAST_YEAR + 1
OPENED = {"quy-che/can-cu": "Quyết định số 1"}
WARNING = "thay cho cuộc bầu"


def on(month, number, year=LAST_YEAR):
    return time_machine.travel(datetime(year, month, number, 3, tzinfo=UTC).timestamp())


async def page(office, path):
    response = await office.client.get(path)
    assert response.status_code == 200
    return html.fromstring(response.text, base_url=str(response.url))


async def links(office, code):
    return [
        one for one in links_to_follow(await page(office, f"/ban-lam-viec/{code}")) if one.is_task
    ]


async def tasks(office, code):
    return " | ".join(link.text for link in await links(office, code))


@pytest.fixture
def office(tmp_path):
    with on(2, 1):
        yield new_cluster(tmp_path)


@pytest.mark.parametrize(
    ("rules", "code", "task", "before", "first"),
    [
        ({}, "CC", "Báo cáo năm", (9, 30), (10, 1)),
        ({"gia-han/yearly_report": day("31/12")}, "CC", "Tự chấm", (9, 30), (10, 1)),
        ({"han/yearly_report": ""}, "CC", "Báo cáo năm", (11, 15), (11, 16)),
        ({"han/half_year_report": day("20/6")}, "CC", "sáu tháng", (5, 5), (5, 6)),
        (
            {"quy-che/diem-thong-nhat": "", "quy-che/can-dang-ky": ""}
            | scores("tu-cham", CC=(50, 30), DD=(40, 30)),
            "AA",
            "Kế hoạch chấm",
            (9, 30),
            (10, 1),
        ),
    ],
)
async def test_a_step_is_a_task_45_days_before_its_original_deadline(
    office, rules, code, task, before, first
):
    await office.sign(SET_UP)
    await office.sign(rules)
    with on(*before):
        assert task not in await tasks(office, code)
        [later] = (await page(office, f"/ban-lam-viec/{code}")).find_class("later")
        assert task in words(later)
        offered = (await office.client.get(f"/v1/units/{code}/tasks")).json()["data"]
        assert any(one["required"] for one in offered if task in one["title"])
    with on(*first):
        assert task in await tasks(office, code)


async def test_the_years_end_begins_with_an_officers_step_and_not_with_a_members(office):
    await office.sign(SET_UP | {"quy-che/can-giao-uoc": "yes"})
    await office.unit("DD").sign({"bao-cao/yearly/DD/tep": FILE} | scores("tu-cham", DD=(40, 30)))
    assert "Báo cáo năm" not in await tasks(office, "CC")
    assert "thống nhất" not in await tasks(office, "AA")
    for path in (f"/nam/{CYCLE}", "/ban-lam-viec/CC"):
        [stage] = (await page(office, path)).xpath("//ol[@class='stages']/li[@aria-current]")
        assert "Giao ước" in words(stage)

    await office.unit("AA").sign(scores(DD=(40, 30)))
    assert "Báo cáo năm" in await tasks(office, "CC")


@pytest.mark.parametrize(("beyond", "is_marked"), [(None, False), ("40", False), ("0", True)])
async def test_a_year_without_reports_marks_units_only_if_that_cost_points(
    office, beyond, is_marked
):
    draft = RANKED
    if beyond:
        ladder = {"report": "yearly", "steps": [{"days": 0, "points": "40"}], "beyond": beyond}
        draft = {key: text for key, text in RANKED.items() if not key.endswith("/2")}
        draft["quy-che/bang-diem"] = scoring_table(("1", 60), ("2", 40, {"ladder": ladder}))
    with on(12, 1):
        await office.sign(draft)
        for path in (f"/nam/{CYCLE}", "/ban-lam-viec/AA", "/ban-lam-viec/CC"):
            assert ("Không nộp" in words(await page(office, path))) == is_marked, path


async def test_opening_the_new_year_leaves_the_election_to_the_acting_chair(office):
    with on(1, 4, NEW_YEAR):
        await office.sign(YEAR)
        assert "officer-carried-over" not in await office.sign(OPENED, THIS_YEAR)
        assert f"Triệu tập hội nghị và bầu Cụm trưởng năm {NEW_YEAR}" in await tasks(office, "AA")
        assert "Đơn vị AA tổ chức bầu" in words(await page(office, f"/ban-lam-viec/{office.code}"))

        await office.unit("AA").sign(MET | {"hoi-nghi/ngay": day("8/1", NEW_YEAR)})
        [opening] = [link for link in await links(office, "AA") if "Khai mạc" in link.text]
        assert opening.address.endswith(f"/AA/hoi-nghi/{CYCLE}")


async def test_naming_an_officer_is_possible_but_warns_while_last_year_can_elect(office):
    named = OPENED | {"lanh-dao/1": "CC"}
    with on(1, 4, NEW_YEAR):
        await office.sign(YEAR)
        assert WARNING not in (await office.post("", OPENED, THIS_YEAR)).text
        assert WARNING in (await office.post("", named, THIS_YEAR)).text
        handed = await office.client.post(
            f"/ban-lam-viec/{office.code}/ban-giao/{THIS_YEAR}", data=named
        )
        assert WARNING in handed.text
        events, _ = await office.plan(named, THIS_YEAR)
        assert b.OfficerCarriedOver.TYPE in [event["type"] for event in events]

        await office.sign(DECIDED)
        review = await office.post("", named, THIS_YEAR)
        assert review.status_code == 200
        assert WARNING not in review.text


async def test_a_refused_chairs_seat_is_not_offered_to_the_authority(office):
    with on(1, 4, NEW_YEAR):
        await office.sign(YEAR | DECIDED)
        await office.sign(OPENED, THIS_YEAR)
        refusal = {
            "office": "chair",
            "unit": "DD",
            "reason": "Chưa đủ điều kiện",
            "decided_on": f"{NEW_YEAR}-01-04",
        }
        office.send([{"type": b.RecognitionRefused.TYPE, "subject": THIS_YEAR, "data": refusal}])
        form = await page(office, f"/ban-lam-viec/{office.code}/ban-giao/{THIS_YEAR}")
        assert form.xpath("//form[@id='hand-over']")
        assert not form.xpath("//select[@name='lanh-dao/0']")


async def test_in_january_a_dated_task_comes_first_and_an_early_form_points_to_last_year(office):
    with on(1, 4, NEW_YEAR):
        await office.sign(YEAR | DECIDED | {"han/dossier": day("20/1", NEW_YEAR)})
        await office.sign(OPENED | {"quy-che/can-dang-ky": "yes"}, THIS_YEAR)
        listed = await tasks(office, "CC")
        assert listed.index("Nộp hồ sơ") < listed.index("Đăng ký")

        addresses = (await page(office, "/ban-lam-viec/CC")).xpath(
            "//details[@class='later']//a/@href"
        )
        assert len(addresses) == 4, "a short page and a form, for the report and for the sheet"
        for address in addresses:
            [notice] = (await page(office, address)).xpath("//*[@id='early']")
            assert f"thuộc Cụm số 1, năm {NEW_YEAR}" in words(notice)
            assert "không nhận thêm báo cáo" in words(notice)
            assert notice.xpath(".//a/@href") == [f"/ban-lam-viec/CC/nam/{CYCLE}"]


async def test_two_deputies_stay_in_the_cells_that_named_them(office):
    await office.sign(SET_UP | {"to-chuc/deputies": "2", "lanh-dao/2": "CC"})
    tab = html.fromstring(await office.tab("quy-che"))
    assert [tab.xpath(f"//*[@name='lanh-dao/{at}']")[0].value for at in range(3)] == [
        "AA",
        "BB",
        "CC",
    ]


async def test_an_annulled_election_is_the_chairs_to_enter_again(office):
    with on(1, 4, NEW_YEAR):
        await office.sign(YEAR | DECIDED)
        await office.sign(OPENED | {"quy-che/nhu-nam-truoc": ""}, THIS_YEAR)
        [ballot] = (one["ballot"] for one in await office.api("ballots") if one["about"] == "chair")
        data = {"event": "ballot-opened", "item": {"ballot": ballot}, "reason": "Gõ nhầm"}
        office.send([{"type": b.BallotEventWithdrawn.TYPE, "subject": CYCLE, "data": data}])
        assert "Ghi lại kết quả bầu" in words(await page(office, "/ban-lam-viec/AA"))
        assert "cử Cụm trưởng" not in words(await page(office, f"/ban-lam-viec/{office.code}"))


@pytest.mark.parametrize(("number", "warns"), [(15, True), (16, False)])
async def test_closing_the_scores_warns_of_a_report_that_still_has_time(office, number, warns):
    with on(11, number):
        review = await office.post("", RANKED | {"diem/ngay-chot": day("14/11")})
        assert review.status_code == 200
        assert ("không nộp được nữa" in review.text) == warns
