"""The user edits values, and the planner finds the events: nothing invented, nothing beyond the signer's rights."""

import json
from http import HTTPStatus

import pytest

from services.portal.core.workspace.draft import Change
from tests.portal.features.workspace.office import (
    ANSWERS,
    CYCLE,
    LAST_YEAR,
    RANKED,
    SET_UP,
    THIS_YEAR,
    UNITS,
    cluster_events,
    day,
    mistyped,
    new_cluster,
    scores,
    scoring_table,
    text_of,
)
from tests.portal.features.workspace.year_end import MET, votes
from tests.portal.support.open_desk import AUTHORITY

LADDER = {"ladder": {"report": "yearly", "steps": [{"days": 0, "points": "10"}], "beyond": "0"}}
CLOSED_AGAIN = ("cycle-event-withdrawn", "scoring-closed")
PLEDGED = {
    key: value
    for unit in UNITS
    for key, value in (
        (f"dang-ky/{unit}/ngay", day("10/3")),
        (f"dang-ky/{unit}/danh-hieu", "bang-khen-bo"),
        (f"ky-giao-uoc/{unit}", day("12/3")),
    )
}


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path)


@pytest.fixture
async def ranked(office):
    await office.sign(RANKED)
    return office


async def test_one_signature_takes_a_past_year_from_nothing_to_its_ranking(office):
    draft = RANKED | scores("tu-cham", AA=(60, 40)) | {"cum-cham/DD/thuong-nhap-thay": "15,5"}
    draft["ngay-tu-cham/AA"] = day("14/11")
    review = text_of((await office.post("", draft)).text)
    assert "Đơn vị DD 70 15,5 0 85,5 3" in review

    events = await office.sign(draft)

    assert await office.ranking() == ["CC 96", "BB 90", "DD 85.5", "AA 80"]
    assert not {"cross-check-planned", "cross-check-recorded", "participation-registered"} & set(
        events
    )
    assert (
        await office.sign({key: text for key, text in draft.items() if key != "quy-che/bang-diem"})
        == []
    )


async def test_readers_see_the_editors_tables_without_scripts(ranked):
    for slug in ("quy-che", "bao-cao", "diem"):
        for prefix in ("", "/en"):
            page = (await ranked.client.get(f"{prefix}/nam/{CYCLE}/{slug}")).text
            assert "<script" not in page
            assert "data-recorded" not in page
    assert "Hạng 3 2 1 4" in text_of((await ranked.client.get(f"/nam/{CYCLE}/diem")).text)
    assert "Hạng tạm tính 1 3 2 4" in text_of(await ranked.tab("diem", scores(AA=(60, 40))))


async def test_a_score_is_corrected_after_the_closing_with_the_closings_own_date(ranked):
    review = (await ranked.post("", scores(DD=(60, None)))).text
    assert "Lý do sửa" in review
    assert "Số, ngày của văn bản gốc" not in review

    events, _ = await ranked.plan(scores(DD=(60, None)))
    ranked.send(events)

    assert [event["type"].split(".")[2] for event in events] == [
        CLOSED_AGAIN[0],
        "scores-agreed",
        CLOSED_AGAIN[1],
    ]
    assert {event["stated"] for event in events[1:]} == {f"{LAST_YEAR}-11-20"}
    assert await ranked.ranking() == ["CC 96", "BB 90", "DD 90", "AA 80"]


async def test_a_reports_date_or_an_extension_changes_the_points_for_punctuality(office):
    table = {"quy-che/bang-diem": scoring_table(("1", 90), ("2", 10, LADDER))}
    reports = {"bao-cao/yearly/AA/ngay": day("14/11"), "bao-cao/yearly/BB/ngay": day("18/11")}
    await office.sign(
        SET_UP | table | reports | scores(AA=(80,), BB=(85,)) | {"diem/ngay-chot": day("20/11")}
    )
    assert await office.ranking() == ["AA 90", "BB 85"]
    await office.sign({"gia-han/yearly_report": day("19/11")})
    assert await office.ranking() == ["BB 95", "AA 90"]
    await office.sign({"bao-cao/yearly/BB/ngay": day("20/11")})
    assert await office.ranking() == ["AA 90", "BB 85"]


@pytest.mark.parametrize("version", [10, 11])
async def test_an_earlier_deadline_applies_despite_a_cancelled_extension_or_the_review_names_the_cluster(
    tmp_path, version
):
    office, second = new_cluster(tmp_path, judge_version=version), CYCLE.replace("K1", "K2")
    office.send(json.loads(json.dumps(cluster_events(("EE", "FF"), "Cụm 2")).replace("K1", "K2")))
    await office.sign(SET_UP)
    own_rules = {key: text for key, text in SET_UP.items() if not key.startswith("han/")}
    await office.sign(own_rules | {"lanh-dao/0": "EE", "lanh-dao/1": "FF"}, second)
    for extension in (day("20/11"), ""):
        await office.sign({"gia-han/yearly_report": extension})
    earlier = {"han/yearly_report": day("5/11")}

    is_named = "Cụm số 1: hạn" in text_of((await office.post("", earlier, second)).text)
    await office.sign(earlier, second)

    assert is_named == bool((await office.api("board"))["extensions"]) == (version == 10)
    await office.sign({"gia-han/yearly_report": "" if is_named else day("6/11")})
    assert bool((await office.api("board"))["extensions"]) != is_named


async def test_a_self_assessment_has_its_own_date_which_can_be_corrected(office):
    draft = RANKED | scores("tu-cham", AA=(60, 40), BB=(60, 40)) | {"ngay-tu-cham/AA": day("14/11")}
    assert "Đơn vị BB: ngày nhận bảng tự chấm : Hãy ghi ngày thực tế" in await office.obstacles(
        draft
    )
    await office.sign(draft | {"ngay-tu-cham/BB": day("20/11")})
    await office.sign({"ngay-tu-cham/BB": day("12/11")})
    values = await office.values("diem")
    assert (values["ngay-tu-cham/AA"], values["ngay-tu-cham/BB"]) == (day("14/11"), day("12/11"))
    assert await office.ranking() == ["CC 96", "BB 90", "AA 80", "DD 70"]


async def test_a_unit_needs_no_registration_to_score_itself_where_scores_are_agreed(office):
    await office.sign(SET_UP)
    await office.sign({"lanh-dao/0": "AA"}, THIS_YEAR)
    unit, own = (
        office.unit("CC"),
        scores("tu-cham", CC=(60, 40)) | {"tu-cham/CC/thuong-nhap-thay": "5"},
    )
    await office.sign({"quy-che/diem-thong-nhat": "", "quy-che/can-dang-ky": "yes"}, THIS_YEAR)
    assert "chưa có đăng ký" in await unit.obstacles(own, THIS_YEAR)
    await office.sign({"quy-che/diem-thong-nhat": "yes"}, THIS_YEAR)
    assert await unit.sign(own, THIS_YEAR) == ["score-sheet-submitted", "bonus-claimed"]


async def test_a_members_last_day_is_corrected_and_the_ranking_follows(ranked):
    await ranked.sign({"thanh-vien/CC/den": day("30/6")})
    assert await ranked.ranking() == ["BB 90", "AA 80", "DD 70"]
    await ranked.sign({"thanh-vien/CC/den": ""})
    assert await ranked.ranking() == ["CC 96", "BB 90", "AA 80", "DD 70"]


async def test_two_officers_swap_and_the_former_chairs_records_can_still_be_corrected(ranked):
    await ranked.sign({"lanh-dao/0": "BB", "lanh-dao/1": "AA"} | mistyped(0, 1))
    officers = await ranked.api("officers")
    assert (officers["chair"]["unit"], officers["deputy"]["unit"]) == ("BB", "AA")
    await ranked.sign(scores(AA=(60, 40)))
    assert (await ranked.ranking())[0] == "AA 100"


async def test_a_closed_year_is_reopened_for_a_correction_and_closed_again(ranked):
    await ranked.sign({"nam/ket-thuc": "yes"})
    events = await ranked.sign(scores(AA=(60, 40)))
    assert events == [
        CLOSED_AGAIN[0],
        CLOSED_AGAIN[0],
        "scores-agreed",
        CLOSED_AGAIN[1],
        "cycle-closed",
    ]


async def test_a_new_criterion_needs_its_points_before_scoring_closes_again(ranked):
    criterion = {"tieu-chi/+0/ma": "3", "tieu-chi/+0/ten": "Sáng kiến", "tieu-chi/+0/diem": "10"}
    assert "Chốt điểm" in await ranked.obstacles(criterion)
    await ranked.sign(criterion | scores(**dict.fromkeys(UNITS, (None, None, 5))))
    assert await ranked.ranking() == ["CC 101", "BB 95", "AA 85", "DD 75"]


async def test_the_second_year_is_one_signature_without_typing(office):
    await office.sign(RANKED | {"danh-hieu/co-bo/so-luong": "2", "danh-hieu/co-bo/he-so": "8,5"})
    await office.sign(MET | votes("chair", DD=4))

    await office.sign({}, THIS_YEAR)

    values = await office.values("quy-che", cycle=THIS_YEAR)
    assert values["han/yearly_report"] == day("15/11", LAST_YEAR + 1)
    assert (values["danh-hieu/co-bo/so-luong"], values["danh-hieu/co-bo/he-so"]) == ("2", "8,5")
    assert values["tieu-chi/2/diem"] == "40"
    assert "Hạng tạm tính (năm trước) 1 (3)" in text_of(
        await office.tab("diem", scores(AA=(1, 1)), THIS_YEAR)
    )


async def test_a_pledges_text_is_corrected_and_the_recorded_signatures_keep_their_dates(office):
    await office.sign(SET_UP | PLEDGED | {"giao-uoc/ngay-gui": day("20/3")})
    target = {"name_vi": "Thu ngân sách", "sense": "at-least", "value": "100", "measure": "%"}

    await office.sign(
        {f"chi-tieu/+000/{name}": text for name, text in target.items()}
        | {"ket-qua/AA/ct-1": "104", "bao-cao/yearly/AA/ngay": day("14/11")}
    )

    values = await office.values("giao-uoc")
    assert (values["ky-giao-uoc/DD"], values["giao-uoc/ngay-gui"]) == (day("12/03"), day("20/03"))
    assert (await office.values("bao-cao"))["ket-qua/AA/ct-1"] == "104"


@pytest.mark.parametrize(
    ("draft", "message"),
    [
        (scores(AA=(61, 30)), "Đơn vị AA, 1: Cụm chấm"),
        (scores(AA=("ba mươi", 30)), "Hãy ghi một số"),
        (scores(AA=("1.000", 30)), "bỏ dấu ngăn hàng nghìn"),
        (scores(AA=(50, 30)), "hãy ghi ngày chấm điểm"),
        ({"cum-cham/AA/9": "5"}, "không còn ô để ghi Đơn vị AA, 9: 5"),
        ({"quyet-dinh/AA/co-bo/so": "15"}, "ghi Đơn vị AA, Cờ thi đua của Bộ: 15"),
        ({"bao-cao/yearly/AA/ngay": "31/2/2025"}, "Hãy ghi ngày/tháng/năm"),
    ],
)
async def test_what_cannot_be_recorded_is_shown_at_its_cell_before_the_review(
    office, draft, message
):
    assert message in await office.obstacles(SET_UP | draft)


async def test_nothing_is_signed_until_the_reviews_questions_are_answered(ranked):
    assert (await ranked.post("/ky", scores(DD=(60, None)))).json()["events"] is None


async def test_a_value_that_somebody_else_changed_is_not_overwritten(ranked):
    mine = {"cum-cham/DD/1": Change("45", "40"), "cum-cham/AA/1": Change("51", "50")}
    before = (await ranked.post("/ky", mine)).json()["fingerprint"]
    await ranked.sign(scores(DD=(42, 31)))

    assert "Người khác vừa sửa ô này thành: 42" in await ranked.obstacles(mine)
    assert (await ranked.post("/ky", mine)).json()["fingerprint"] != before
    await ranked.sign(mine | {"cum-cham/DD/1": Change("45", "42")})
    assert await ranked.ranking() == ["CC 96", "BB 90", "AA 81", "DD 76"]


async def test_a_signer_gets_no_right_that_it_lacks(ranked):
    chair, member = ranked.unit("AA"), ranked.unit("CC")
    assert "Cơ quan chủ trì phải mở lại trước" in await chair.obstacles(scores(DD=(60, None)))
    assert "Chỉ cơ quan chủ trì" in await chair.obstacles({"lanh-dao/1": "CC"})
    assert "bên được giao nhập thay mới sửa được" in await member.obstacles(scores(CC=(60, None)))
    assert "bên được giao nhập thay mới sửa được" in await member.obstacles(
        scores("tu-cham", DD=(1, 1))
    )


async def test_a_units_own_sheet_and_claim_are_locked_for_everybody_else(office):
    await office.sign(SET_UP | PLEDGED)
    own = scores("tu-cham", CC=(55, 35)) | {
        "tu-cham/CC/thuong-nhap-thay": "5",
        "ghi-chu/CC/thuong-nhap-thay": "Có sáng kiến cấp tỉnh",
    }

    assert await office.unit("CC").sign(own) == ["score-sheet-submitted", "bonus-claimed"]

    assert "đã tự ký nội dung này" in await office.obstacles(scores("tu-cham", CC=(50, None)))
    assert "Tổng 100 95" in text_of(await office.tab("diem"))


async def test_a_recorder_attaches_a_file_to_what_concerns_itself(office):
    await office.sign(SET_UP | {"quy-che/nhap-thay": "DD"})
    recorder = office.unit("DD")
    assert await recorder.sign({"bao-cao/yearly/CC/ngay": day("1/11")}) == ["report-submitted"]
    draft = scores(AA=(60, 40), DD=(55, 40)) | {
        "diem/ngay-cham": day("20/11"),
        "cum-cham/DD/thuong-nhap-thay": "8",
    }
    assert "cần có tệp văn bản gốc" in await recorder.obstacles(draft)
    assert (await recorder.post("/ky", ANSWERS | draft)).json()["events"] is None
    # The missing file hides neither the totals nor a mistake.
    assert "Tổng 100 100 103" in text_of(await recorder.tab("diem?don-vi=cum-cham", draft))
    assert "Đơn vị DD, 1: Cụm chấm" in await recorder.obstacles(draft | scores(DD=(61, 40)))


async def test_users_text_stays_text(office):
    name = '<b>"=1+1"</b>'
    page = await office.tab("quy-che", SET_UP | {"tieu-chi/1/ten": name})
    assert name not in page + await office.tab("diem", SET_UP | {"tieu-chi/1/ten": name})
    assert (await office.values("quy-che", SET_UP | {"tieu-chi/1/ten": name}))[
        "tieu-chi/1/ten"
    ] == name


@pytest.mark.parametrize(
    "data", ["[]", "5", '{"criteria": 1}', json.dumps({"total": "1", "step": "0", "criteria": []})]
)
async def test_an_imported_table_that_is_damaged_is_an_error_at_its_cell(office, data):
    assert "Bảng chấm điểm" in await office.obstacles(SET_UP | {"quy-che/bang-diem": data})


@pytest.mark.everyday("workspace")
async def test_a_document_that_is_no_draft_is_refused(office):
    response = await office.client.post(
        f"/ban-lam-viec/{AUTHORITY}/nam/{CYCLE}", data={"nhap": "[1"}
    )
    assert response.status_code == HTTPStatus.UNPROCESSABLE_ENTITY
