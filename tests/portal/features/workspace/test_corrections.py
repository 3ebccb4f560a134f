"""What the sweep in ``correcting`` cannot see: other ways in, other offices' drafts, and the desk's own words."""

import re

import pytest
from lxml import html

from services.portal.core.workspace.draft import Change
from services.tools.demo.format import read_scenario
from tests.portal.features.workspace.office import (
    ANSWERS,
    CYCLE,
    LAST_YEAR,
    SET_UP,
    THIS_YEAR,
    Office,
    day,
    mistyped,
    new_cluster,
    scores,
    text_of,
)
from tests.portal.features.workspace.year_end import DECIDED, FILE, YEAR
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.support.paths import SEED
from thidua.client.door_client import Publisher
from thidua_server.law import in_force as law

SENT = {"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")}


@pytest.fixture
async def office(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR | DECIDED | SENT)
    return office


async def test_a_draft_with_no_edits_plans_nothing_on_a_year_that_programs_entered(tmp_path):
    played = read_scenario(SEED)
    desk = OpenDesk(tmp_path, lambda line: line is played.lines[-1], played)
    founding, cycle = desk.founding, f"{AUTHORITY}/BGPB/2020"
    for source in (f"/authorities/{AUTHORITY}", "/units/LCA", "/units/LSN"):
        office = Office(desk, Publisher(founding.origin, source, founding.root_kid, founding.root))

        assert (await office.plan({}, cycle))[0] == []


async def test_the_review_says_that_the_date_of_a_missing_paper_is_not_recorded(office):
    draft = {"to-trinh/ngay-bien-ban": day("29/11"), "to-trinh/ngay": day("29/11")}
    notice = "Ngày ký biên bản hội nghị: không được ghi"

    assert notice in text_of((await office.post("", draft)).text)
    assert notice not in text_of((await office.post("", draft | {"to-trinh/bien-ban": FILE})).text)


async def test_a_removal_that_only_the_draft_brings_into_view_is_not_dropped(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR | DECIDED)
    await office.sign({"diem/ngay-chot": ""})
    closing, removal = {"diem/ngay-chot": YEAR["diem/ngay-chot"]}, {"hoi-nghi/thong-qua": ""}

    assert "ký các thay đổi khác trước" in await office.obstacles(closing | removal)

    await office.sign(closing)
    await office.sign(removal)
    assert not (await office.api("ranking"))["approved"]


async def test_the_review_lists_the_copies_that_change_along(office):
    review = text_of((await office.post("", {"to-trinh/ngay": day("29/11")})).text)

    assert f"Đơn vị CC: ngày gửi hồ sơ {day('28/11')} {day('29/11')}" in review


async def test_a_value_that_is_set_apart_has_its_own_cell_until_it_is_emptied(office):
    own = {"quy-che-cum/can-cu": "Biên bản số 1/BB"}
    assert "Giá trị ghi riêng" not in await office.tab("quy-che")
    await office.sign(own)

    assert "rulebook-adopted" not in await office.sign({"quy-che/can-cu": "Quyết định số 21"})

    assert own.items() <= (await office.values("quy-che")).items()
    await office.sign({"quy-che-cum/can-cu": ""})
    assert (await office.api("rulebook"))["rules"]["basis"] == "Quyết định số 21"
    assert "Giá trị ghi riêng" not in await office.tab("quy-che")


async def test_a_cell_that_a_colleague_emptied_is_a_conflict(office):
    mine = {"han/yearly_report": Change(day("16/11"), day("15/11"))}
    await office.sign({"han/yearly_report": ""})

    assert "Người khác vừa sửa ô này thành: để trống" in await office.obstacles(mine)


async def test_the_file_of_an_outdated_submission_is_not_accepted_as_the_new_one(office):
    await office.sign(scores(CC=(60, 40)) | {"hoi-nghi/thong-qua": "yes"})
    message = "Đây là tệp đã gửi trước khi nội dung thay đổi"
    assert message in await office.obstacles({"to-trinh/tep": FILE})

    await office.sign({"to-trinh/tep": FILE.replace("ab", "cd")})

    assert message in await office.obstacles({"to-trinh/tep": FILE})


async def test_an_edit_that_version_4_could_not_mark_is_refused_with_the_offer_to_activate(
    tmp_path,
):
    office = new_cluster(tmp_path, judge_version=4)
    await office.sign(YEAR | DECIDED)

    for draft in ({"quy-che/tan-thanh": "4/5"}, {"hoi-nghi/ngay": day("26/11")}):
        assert "Chuyển sang bộ quy tắc mới" in await office.obstacles(ANSWERS | draft)
    assert await office.sign({"hoi-nghi/dia-diem": "Nhà khách"}) == ["conference-convened"]


async def test_the_review_names_the_results_that_will_be_marked(office):
    review = text_of((await office.post("", {"quy-che/tan-thanh": "4/5"})).text)

    assert "Sẽ được đánh dấu cần xem lại" in review
    assert "Cờ thi đua của Bộ, Đơn vị CC" in review
    assert "Sẽ được đánh dấu" not in (await office.post("", scores(DD=(41, 30)))).text


async def test_a_corrected_election_and_multiple_reach_the_second_year(office):
    await office.sign(
        {"phieu/chair/0/co/DD": "1", "phieu/chair/0/co/BB": "3", "danh-hieu/co-bo/he-so": "12"}
    )
    following = f"{AUTHORITY}/K1/{LAST_YEAR + 1}"

    await office.sign({}, following)

    assert (await office.api("officers", following))["chair"]["unit"] == "BB"
    assert (await office.values("quy-che", cycle=following))["danh-hieu/co-bo/he-so"] == "12"


async def test_only_the_authority_changes_a_closed_year(office):
    await office.sign({"nam/ket-thuc": "yes"})

    refusal = await office.unit("AA").obstacles({"hoi-nghi/dia-diem": "Nhà khách"})

    assert "Cơ quan chủ trì phải mở lại trước" in refusal


async def test_a_bonus_keeps_its_reason_when_the_claims_removal_is_interrupted(tmp_path):
    office, reason = new_cluster(tmp_path), {"ghi-chu/BB/thuong-nhap-thay": "Mô hình mới"}
    points = {f"{side}/BB/thuong-nhap-thay": "2" for side in ("tu-cham", "cum-cham")}
    await office.sign(YEAR | points | reason)

    events, draft = await office.plan({"tu-cham/BB/thuong-nhap-thay": ""})
    office.send(events[:-1])

    assert await office.sign(draft) == ["scoring-closed"]


async def _minutes(office):
    [held] = await office.api("conferences")
    page = await office.client.get(f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi/{held['conference']}")
    return text_of(page.text)


async def test_the_minutes_give_only_the_reason_that_was_entered_for_a_deputy_presiding(office):
    await office.sign({"hoi-nghi/chu-tri": "BB"})
    assert "(thay Cụm trưởng: không nêu lý do)" in await _minutes(office)

    await office.sign({"hoi-nghi/ly-do-chu-tri": "Đến muộn"})
    assert "(thay Cụm trưởng: Đến muộn)" in await _minutes(office)

    await office.sign({"hoi-nghi/chu-tri": "AA"})
    assert "thay Cụm trưởng:" not in await _minutes(office)


async def _note(office):
    page = await office.client.get(f"/nam/{CYCLE}/van-ban/dinh-chinh-bien-ban/hoi-nghi-1")
    return text_of(page.text) if page.is_success else None


async def test_a_correction_that_the_minutes_do_not_print_leaves_them_unmarked(office):
    await office.sign({"han/yearly_report": day("5/11")})

    assert "đính chính" not in await _minutes(office)
    assert await _note(office) is None


async def test_the_note_gives_each_correction_with_its_values_author_and_reason(office):
    await office.sign({"hoi-nghi/dia-diem": "Nhà khách", "ky/ly-do": "Ghi nhầm nơi họp"})
    await office.sign({"quy-che/can-cu": "Quyết định số 21", "ky/ly-do": "Gõ sai số"})

    minutes, note = await _minutes(office), await _note(office)

    assert "Địa điểm: Nhà khách." in minutes
    assert "Hội trường" not in minutes
    assert "Biên bản này đã được đính chính" in minutes
    assert re.search(
        r"1 Địa điểm Hội trường Nhà khách 2 Căn cứ Quyết định số 12\S* Quyết định số 21 "
        r"Nội dung do Bộ [^.]+ đính chính ngày \d\d tháng \d+ năm \d{4}\. "
        r"Lý do: Ghi nhầm nơi họp \(dòng 1\); Gõ sai số \(dòng 2\)\.",
        note,
    )


async def test_a_corrected_score_keeps_its_reason_when_the_new_ranking_is_approved(office):
    await office.sign({"cum-cham/DD/1": "1", "ky/ly-do": "Cộng nhầm điểm"})
    assert await _note(office) is None

    await office.sign({"hoi-nghi/thong-qua": "yes", "ky/ly-do": "Thông qua lại"})

    note = await _note(office)
    assert re.search("Đơn vị DD.*tổng điểm 31,0.*Cộng nhầm điểm.*Thông qua lại", note), note


@pytest.mark.parametrize(
    ("draft", "event"),
    [
        ({"bao-cao/yearly/CC/tom-tat": "Hoàn thành kế hoạch"}, "report-submitted"),
        ({"dang-ky/CC/danh-hieu": "co-bo"}, "participation-registered"),
    ],
)
async def test_filling_in_ones_own_row_ticks_its_box(tmp_path, draft, event):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)
    await office.sign({}, THIS_YEAR)

    assert await office.unit("CC").sign(draft, THIS_YEAR) == [event]


async def test_the_notice_asks_only_for_the_steps_that_remain(office):
    await office.sign(scores(CC=(60, 40)))
    assert "Thông qua bảng xếp hạng mới" in text_of(await office.tab("khen-thuong"))

    await office.sign({"hoi-nghi/thong-qua": "yes"})

    notice = text_of(await office.tab("khen-thuong"))
    assert "Nộp bản mới của văn bản được nêu" in notice
    assert "Thông qua bảng xếp hạng mới" not in notice


@pytest.mark.parametrize(
    ("draft", "is_marked"),
    [
        ({"cum-cham/DD/1": "41", "hoi-nghi/thong-qua": "yes"}, False),
        ({"cum-cham/CC/1": "60", "hoi-nghi/thong-qua": "yes"}, True),
        ({"lanh-dao/0": "DD"} | mistyped(0), True),
        ({"hoi-nghi/dia-diem": "Nhà khách"}, False),
    ],
)
async def test_the_review_says_whether_the_sent_submission_will_be_marked(office, draft, is_marked):
    review = text_of((await office.post("", draft)).text)
    await office.sign(draft)

    assert ("đã gửi của cụm sẽ được đánh dấu" in review) == is_marked
    assert ("Kết quả cần xem lại" in await office.tab("khen-thuong")) == is_marked


@pytest.mark.parametrize("points", ["-3", "61", "1,2"])
async def test_points_that_do_not_fit_are_marked_before_the_sheet_is_complete(tmp_path, points):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)

    assert "tối đa là 60" in await office.tab("diem", {"tu-cham/BB/1": points})


@pytest.mark.parametrize(("time", "is_assumed"), [({}, True), ({"hoi-nghi/gio": "14:00"}, False)])
async def test_the_review_names_the_starting_time_that_it_assumes(tmp_path, time, is_assumed):
    office = new_cluster(tmp_path)
    await office.sign(YEAR)

    review = text_of((await office.post("", DECIDED | time)).text)

    assert ("Giờ bắt đầu : 08:00" in review) == is_assumed


@pytest.mark.parametrize("typed", [{}, {"to-chuc/chair_vi": "Cụm trưởng"}])
async def test_the_minutes_call_a_blocks_chair_what_its_cell_says(tmp_path, typed):
    office = new_cluster(tmp_path, name="Khối số 1")

    await office.sign(YEAR | DECIDED | {"quy-che/mau": law.USUAL} | typed)

    called = (await office.values("quy-che"))["to-chuc/chair_vi"]
    assert called == typed.get("to-chuc/chair_vi", "Trưởng khối")
    assert f"Đơn vị AA, {called}." in await _minutes(office)


async def test_an_outdated_vote_is_marked_wherever_its_result_stands(office):
    names = {one["about"]: one["ballot"] for one in await office.api("ballots")}
    pages = (
        f"/nam/{CYCLE}/bo-phieu",
        f"/nam/{CYCLE}/bo-phieu/{names['co-bo']}",
        f"/nam/{CYCLE}/bo-phieu/{names['chair']}",
        f"/ban-lam-viec/{AUTHORITY}/hoi-nghi/{CYCLE}",
    )

    async def marks():
        shown = [(await office.client.get(url)).raise_for_status().text for url in pages]
        return [
            text_of(page).count("Cần xem lại: ") for page in (await office.tab("hoi-nghi"), *shown)
        ]

    await office.sign({"quy-che/tan-thanh": "4/5"})
    tab = text_of(await office.tab("hoi-nghi"))
    assert "Đơn vị CC 1 ⚠ Đạt, cần xem lại" in tab
    assert tab.count("✓ Đạt") == len(names) - 1
    assert await marks() == [1, 2, 1, 0, 2]

    await office.sign({"quy-che/tan-thanh": "2/3"})
    assert text_of(await office.tab("hoi-nghi")).count("✓ Đạt") == len(names)
    assert await marks() == [0] * 5


async def test_the_first_page_marks_an_officer_whose_election_is_outdated(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR | DECIDED | {"phieu/chair/0/co/DD": "3"})

    async def chair():
        page = html.fromstring((await office.client.get(f"/?nam={LAST_YEAR}")).text)
        [line] = page.xpath("//dl[contains(@class, 'story')]//dd[contains(., 'Cụm trưởng')]")
        return text_of(line.text_content())

    assert await chair() == "Cụm trưởng: Đơn vị DD, được bầu"
    await office.sign({"quy-che/tan-thanh": "4/5"})
    assert (await chair()).startswith("Cụm trưởng: Đơn vị DD, được bầu Cần xem lại: ")


@pytest.mark.parametrize(
    ("key", "texts"),
    [
        ("thanh-vien/AA/tu", (day("2/1", LAST_YEAR - 5), day("3/1", LAST_YEAR - 5))),
        ("thanh-vien/BB/den", (day("30/12"), day("29/12"), "")),
    ],
    ids=["first day", "last day"],
)
async def test_a_unit_keeps_its_place_when_its_membership_is_corrected(tmp_path, key, texts):
    listed = ["BB", "AA", "DD", "CC"]
    office = new_cluster(tmp_path, listed)
    await office.sign(YEAR)
    for text in texts:
        await office.sign({key: text})
        assert [row["unit"] for row in (await office.api("board"))["rows"]] == listed
        grid = await office.values("diem")
        assert [key.split("/")[1] for key in grid if re.fullmatch(r"cum-cham/.*/1", key)] == listed


async def test_a_date_that_is_set_apart_survives_an_interrupted_signing(tmp_path):
    office, key = new_cluster(tmp_path), "giao-uoc/ngay-lap"
    await office.sign(SET_UP | {"ky-giao-uoc/AA": day("20/2"), key: day("12/2")})
    events, resumed = await office.plan({"giao-uoc/chu-de": "Kỷ cương"})
    office.send(events[:1])

    await office.sign(resumed)

    assert (await office.values("giao-uoc"))[key] == day("12/02")
