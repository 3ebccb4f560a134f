"""A value that nobody entered is signed only with a tick, and never makes a step late."""

import pytest
from lxml import html

from services.portal.core.desk.task_cells import KEEPS_RULEBOOK_KEY
from tests.portal.features.conference import hall
from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    SET_UP,
    THIS_YEAR,
    day,
    new_cluster,
    scores,
)
from tests.portal.features.workspace.year_end import DECIDED, FILE, MET, YEAR
from tests.portal.following.clerk import words

pytestmark = pytest.mark.slow
SELF_SCORE = scores("tu-cham", CC=(58, 38))
ENTER_IT = "Hãy ghi ngày thực tế"


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path)


async def ticks(office, draft, cycle=CYCLE):
    page = html.fromstring((await office.post("", draft, cycle)).raise_for_status().text)
    assert not page.xpath("//*[@data-question][@checked]")
    return [words(label) for label in page.xpath("//label[input[@data-question]]")]


async def late_steps(office):
    rows = (await office.api("board"))["rows"]
    return [
        (row["unit"], one["step"]) for row in rows for one in row["cells"] if one["state"] == "late"
    ]


async def test_the_shares_of_a_vote_are_confirmed_apart_from_the_templates_other_rules(office):
    draft = {key: text for key, text in RANKED.items() if not key.startswith(("cum-cham", "diem"))}

    assert await ticks(office, draft) == [
        "Các tỷ lệ này đúng với quy chế của Cụm",
        "Các giá trị trên đều đúng",
    ]


async def test_copies_and_stock_texts_need_no_tick(office):
    await office.sign(SET_UP)
    pledge = {"chi-tieu/+000/name_vi": "Đúng hạn", "chi-tieu/+000/sense": "at-least"}
    pledge |= {
        "chi-tieu/+000/value": "95",
        "chi-tieu/+000/measure": "%",
        "ky-giao-uoc/CC": day("20/2"),
    }
    reports = {f"bao-cao/yearly/{unit}/ngay": day("10/11") for unit in ("AA", "BB")}
    points = {key: text for key, text in RANKED.items() if key not in SET_UP}

    for draft in (pledge, reports, points):
        assert 'id="repeated"' in (await office.post("", draft)).text
        assert await ticks(office, draft) == []
        await office.sign(draft)


async def test_last_years_unchanged_rules_need_no_tick(office):
    await office.sign(SET_UP)
    opening = {"quy-che/can-cu": "Quyết định số 2", "lanh-dao/0": "AA", "lanh-dao/1": "BB"}
    opening[KEEPS_RULEBOOK_KEY] = ""

    assert "Các giá trị trên đều đúng" not in await ticks(office, opening, THIS_YEAR)
    await office.sign(opening, THIS_YEAR)
    assert await ticks(office.unit("AA"), {KEEPS_RULEBOOK_KEY: "yes"}, THIS_YEAR) == []


async def test_attendance_and_returned_slips_have_their_own_ticks_unless_they_are_typed(office):
    await office.sign(YEAR)
    on_paper = DECIDED | {
        "phieu/co-bo/0/hinh-thuc": "paper",
        "phieu/co-bo/0/bien-ban": "Số 3/BB-KP",
    }
    own = {"Tôi đã đối chiếu với danh sách điểm danh", "Mọi phiếu phát ra đều đã thu về"}
    assert own <= set(await ticks(office, on_paper))

    typed = {f"du-hop/{unit}": "present" for unit in ("AA", "BB", "CC", "DD")}
    typed |= {
        key.replace("hinh-thuc", "thu-ve"): "4" for key, text in on_paper.items() if text == "paper"
    }
    assert not own & set(await ticks(office, on_paper | typed))


async def test_a_self_score_is_late_only_by_a_date_that_was_entered(office):
    assert ENTER_IT in await office.obstacles(RANKED | SELF_SCORE)

    await office.sign(RANKED | SELF_SCORE | {"ngay-tu-cham/CC": day("20/11")})
    assert await late_steps(office) == [("CC", "self-score")]


async def test_a_corrected_closing_date_makes_no_self_score_late(office):
    await office.sign(RANKED | SELF_SCORE | {"diem/ngay-chot": day("14/11")})
    later = {"diem/ngay-chot": day("20/11")}
    assert ENTER_IT in await office.obstacles(later)

    await office.sign(later | {"ngay-tu-cham/CC": day("14/11")})
    assert await late_steps(office) == []


async def test_a_dossier_does_not_take_the_late_date_of_the_submission(office):
    await office.sign(YEAR | {"han/dossier": day("27/11")})
    sent = DECIDED | {"to-trinh/tep": FILE, "to-trinh/ngay": day("28/11")}

    assert f"ngày gửi hồ sơ : {ENTER_IT}" in await office.obstacles(sent)


async def test_the_screen_asks_for_the_place_the_roll_and_the_returned_slips(tmp_path):
    chair = (await hall.ranked_cluster(tmp_path)).unit("AA")
    assert (await hall.form(chair))["place"] == ""
    [(present, _)] = (await hall.plan(chair, {"attends/DD": "absent"}))["review"]["questions"]
    assert present.startswith("Có mặt (4/5)")

    await hall.take(chair)
    await hall.take(chair)
    count = {"yes/CC": "4", "no/CC": "1", "record": "Số 3/BB-KP"}
    assert (await hall.form(chair, "co-bo&cach=giay"))["returned"] == ""
    assert (await hall.plan(chair, count | {"returned": ""}, "co-bo&cach=giay"))[
        "field"
    ] == "returned"


async def test_an_agreement_without_a_vote_is_confirmed_once(office):
    await office.sign(YEAR | {"khong-bo-phieu/bang-khen-bo": "yes"})
    agreed = MET | {"thong-nhat/bang-khen-bo/BB": "yes"}
    assert "Hội nghị không bỏ phiếu về" in " ".join(await ticks(office, agreed))
    assert "Nếu có bỏ phiếu" in await office.tab("hoi-nghi", MET)
    await office.sign(agreed)
    added = {"thong-nhat/bang-khen-bo/AA": "yes"}
    assert "không bỏ phiếu" not in " ".join(await ticks(office, added))


async def test_closing_names_no_step_that_a_unit_need_not_do(office):
    await office.sign(YEAR | DECIDED)
    review = await office.post("", {"nam/ket-thuc": "yes"})
    [work] = html.fromstring(review.text).xpath("//div[label/input[@data-question]][.//li]")
    assert "Quyết định khen thưởng" in words(work)
    assert "Đăng ký" not in words(work)
    assert "giao ước" not in words(work)
