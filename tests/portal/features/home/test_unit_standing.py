"""A unit's desk says, outside any fold, what its points are, why they differ from its claim, and what followed."""

import re

import lxml.html
import pytest

from tests.portal.features.workspace.office import (
    CYCLE,
    SET_UP,
    THIS_YEAR,
    day,
    new_cluster,
    scores,
)
from tests.portal.features.workspace.year_end import DECIDED, YEAR
from tests.portal.support.html import Page
from tests.support.clock import LAST_YEAR
from thidua.contracts import scoring as s
from thidua.contracts import units as u

CLOSED = {"diem/ngay-chot": day("20/11")}


async def tree(office, path="", language=""):
    page = (await office.client.get(f"{language}/ban-lam-viec/{office.code}{path}")).text
    assert Page.read(page).faults == []
    return lxml.html.fromstring(page)


async def standing(office, language=""):
    """Return the text of the desk's unfolded standings."""
    found = (await tree(office, language=language)).xpath("//main/section[@class='card standing']")
    assert not any(section.xpath(".//details") for section in found)
    return " ".join(" ".join(section.text_content() for section in found).split())


async def protest_buttons(office, path=""):
    return (await tree(office, path)).xpath("//a[@class='button'][contains(@href, '-protested.')]")


def send(office, event, **data):
    office.send([{"type": event.TYPE, "subject": CYCLE, "data": data}])


def agree(chair, unit, *points, reason="Thiếu minh chứng", **envelope):
    marks = [{"criterion": f"{code}", "points": f"{one}"} for code, one in enumerate(points, 1)]
    data = {"unit": unit, "scores": [marks[0] | {"reason": reason}, *marks[1:]]}
    chair.send([{"type": s.ScoresAgreed.TYPE, "subject": CYCLE, "data": data, **envelope}])


@pytest.fixture
async def offices(tmp_path):
    """Return the authority, the chair AA and the member DD, which has given itself 97 points."""
    authority = new_cluster(tmp_path)
    await authority.sign(SET_UP | {"quy-che/thuong-toi-da": "3"})
    member = authority.unit("DD")
    assert await standing(member) == ""
    await member.sign(scores("tu-cham", DD=(58, 39)))
    return authority, authority.unit("AA"), member


async def test_a_claim_is_not_presented_as_a_result(offices):
    *_, member = offices
    text = await standing(member)
    assert "Cụm chưa chấm Đơn vị tự chấm 97,0 điểm. Xem" in text
    assert await protest_buttons(member) == []


async def test_a_lowered_score_has_its_author_its_reason_and_one_button(offices):
    _, chair, member = offices
    agree(chair, "DD", 51, 39)

    text = await standing(member)
    assert "Tạm tính 90,0 điểm Đơn vị tự chấm 97,0 điểm." in text
    assert "1. Tiêu chí 1: tự chấm 58,0, được 51,0 Đơn vị AA ghi 51,0 điểm" in text
    assert "Lý do: Thiếu minh chứng" in text
    assert "Tiêu chí 2" not in text
    assert "Provisional 90.0 points You claimed 97.0 points." in await standing(member, "/en")
    [on_desk] = await protest_buttons(member)
    [on_tab] = await protest_buttons(member, f"/nam/{CYCLE}/diem")
    assert on_tab.get("href") == on_desk.get("href")
    assert on_tab.xpath("ancestor::td/@data-slot") == ["cum-cham/DD/1"]
    assert await protest_buttons(chair, f"/nam/{CYCLE}/diem") == []


@pytest.mark.parametrize(
    ("answer", "total", "words"),
    [
        (
            {"outcome": "upheld", "points": "55"},
            "94,0",
            "chấp nhận một phần, 55,0 điểm. Đã xem lại",
        ),
        ({"outcome": "upheld", "points": "58"}, "97,0", "chấp nhận, 58,0 điểm. Đã xem lại"),
        ({"outcome": "rejected"}, "90,0", "không chấp nhận. Đã xem lại"),
    ],
)
async def test_a_protest_and_its_answer_follow_the_first_reason(offices, answer, total, words):
    _, chair, member = offices
    agree(chair, "DD", 51, 39)
    protest = {"unit": "DD", "protest": "kn"}
    send(member, u.ScoreProtestedV3, **protest, criterion="1", claimed="58", reason="Đã gửi đủ")
    assert "đề nghị 58,0 điểm. Đang chờ trả lời" in await standing(member)
    assert await protest_buttons(member) == []

    send(chair, u.ProtestResolvedV2, **protest, **answer, reason="Đã xem lại")

    text = await standing(member)
    assert f"Tạm tính {total} điểm" in text
    assert re.search(f"ghi 51,0 điểm.*Thiếu minh chứng.*AA trả lời ngày [\\d/]+: {words}", text)
    page = (await member.client.get(f"/nam/{CYCLE}/don-vi/DD")).text
    assert ("một phần" in page) == ("một phần" in words)


async def test_a_signed_protest_leads_to_no_task_that_the_desk_does_not_ask_for(offices):
    _, chair, member = offices
    agree(chair, "DD", 51, 39)
    [button] = await protest_buttons(member)
    typed = {"criterion": "1", "claimed": "58", "reason": "Đã gửi đủ"}

    review = lxml.html.fromstring((await member.client.post(button.get("href"), data=typed)).text)

    offered = set(review.xpath("//section[@id='after']//li//a/@href"))
    assert review.xpath("//button[@id='sign']")
    assert not [path for path in offered if "participation-registered" in path]


async def test_upholding_a_protest_asks_for_the_points_at_their_field(offices):
    _, chair, member = offices
    agree(chair, "DD", 51, 39)
    send(
        member,
        u.ScoreProtestedV3,
        unit="DD",
        protest="kn",
        criterion="1",
        claimed="58",
        reason="Đã gửi đủ",
    )
    path, *_ = (await tree(chair)).xpath("//a[contains(@href, '/protest-resolved.')]/@href")
    page = await chair.client.post(path, data={"outcome": "upheld", "reason": "Đã xem lại"})
    fault = lxml.html.fromstring(page.text).get_element_by_id("o-points-f")
    assert "phải ghi số điểm" in fault.text_content()


async def test_a_correction_replaces_the_points_and_the_reason(offices):
    _, chair, member = offices
    agree(chair, "DD", 51, 39)
    agree(chair, "DD", 56, 39, reason="Thiếu một phụ lục", correction="Gõ nhầm điểm")
    text = await standing(member)
    assert "95,0 điểm" in text
    assert "ghi 56,0 điểm (cụm thống nhất). Lý do: Thiếu một phụ lục" in text
    assert "51,0" not in text


async def test_points_from_paper_are_credited_to_the_chair_and_not_to_their_recorder(offices):
    authority, _, member = offices
    await authority.sign(scores(DD=(51, 39)) | {"diem/ngay-cham": day("18/11")})
    assert "Đơn vị AA* ghi 51,0 điểm (cụm thống nhất). Không ghi lý do." in await standing(member)


async def test_bonuses_and_penalties_explain_the_total(offices):
    _, chair, member = offices
    agree(chair, "DD", 58, 39)
    send(
        chair,
        u.PointsAdjusted,
        unit="DD",
        adjustment="a",
        kind="bonus",
        points="4",
        reason="Sáng kiến",
    )
    send(
        chair,
        u.PointsAdjusted,
        unit="DD",
        adjustment="b",
        kind="minus",
        points="2",
        reason="Vắng họp",
    )
    text = await standing(member)
    assert "Tạm tính 98,0 điểm" in text
    assert "Điểm thưởng: được 4,0 Đơn vị AA ghi 4,0 điểm. Lý do: Sáng kiến" in text
    assert "Điểm trừ: −2,0 Đơn vị AA ghi 2,0 điểm. Lý do: Vắng họp" in text
    assert "Phần vượt mức tối đa 3,0 điểm: -1,0" in text


async def test_a_rank_names_the_tie_and_is_provisional_again_when_scoring_reopens(tmp_path):
    authority = new_cluster(tmp_path)
    tied = scores(AA=(50, 30), BB=(55, 35), CC=(58, 38), DD=(50, 30))
    await authority.sign(SET_UP | tied | CLOSED)
    member = authority.unit("DD")
    text = await standing(member)
    assert "Đã chốt điểm, chưa thông qua 80,0 điểm Hạng 3 trong 4 đơn vị." in text
    assert "Bằng điểm với Đơn vị AA, đồng hạng" in text
    assert "Bằng điểm với Đơn vị DD, đồng hạng" in await standing(authority.unit("AA"))
    assert "Bằng điểm" not in await standing(authority.unit("BB"))
    assert "Bằng điểm với Đơn vị AA" in (await member.client.get(f"/nam/{CYCLE}/don-vi/DD")).text
    assert await protest_buttons(member) == []

    await authority.sign(
        {"diem/ngay-chot": ""} | scores(DD=(59, 30)) | {"diem/ngay-cham": day("20/11")}
    )

    text = await standing(member)
    assert "Tạm tính, đang xem lại 89,0 điểm" in text
    assert "theo bảng xếp hạng đã chốt trước đây, với 80,0 điểm" in text


async def test_an_award_says_who_is_next_and_stays_while_the_next_year_is_open(tmp_path):
    authority = new_cluster(tmp_path)
    await authority.sign(YEAR | DECIDED)
    opened = {"quy-che/can-cu": "Quyết định số 1", "han/registration": day("28/2", LAST_YEAR + 1)}
    await authority.sign(opened, THIS_YEAR)

    text = await standing(authority.unit("CC"))

    assert text.count("Kết quả của đơn vị") == 1
    assert f"năm {LAST_YEAR} Đã thông qua 96,0 điểm Hạng 1 trong 4 đơn vị." in text
    assert "Cờ thi đua của Bộ: Đề nghị, chờ quyết định Bước tiếp theo: đơn vị nộp hồ sơ" in text
