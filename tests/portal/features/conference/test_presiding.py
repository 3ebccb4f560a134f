"""What the conference's page and its forms tell who presides and who counts: whom all wait for, what is left, and what is missing."""

import re
from collections.abc import Callable

import httpx
import pytest

from tests.portal.features.conference.stages import CONFERENCE, first, stage
from tests.portal.support.moments import chair_opens
from tests.portal.support.open_desk import stopped_before
lazy from services.tools.demo.format import Line

type Coming = Callable[[Callable[[Line], bool]], httpx.AsyncClient]


def second_count(line: Line) -> bool:
    return line.publisher == "DBN" and line.type.endswith("count-recorded.v1")


def late_vote(line: Line) -> bool:
    """All have voted on the chair; one comes again when the time is over."""
    return line.expect == "BALLOT_CLOSED"


def first_pledge(line: Line) -> bool:
    return line.type.endswith("pledge-signed.v1")


def next_report(line: Line) -> bool:
    return line.type.endswith("cluster-report-submitted.v1")


@pytest.fixture(scope="module")
def visiting(tmp_path_factory: pytest.TempPathFactory) -> Coming:
    def come(before: Callable[[Line], bool]) -> httpx.AsyncClient:
        year = stopped_before(tmp_path_factory.getbasetemp() / before.__name__, before)
        return year.visitor("http://site/ban-lam-viec")

    return come


def form_of(page: str, event: str) -> str:
    found = re.search(rf'(?:href="/ban-lam-viec/|data-draft=")(\w+/{event}\.[0-9a-f]+)"', page)
    assert found, page
    return f"/{found[1]}"


async def test_in_a_sandbox_who_opens_too_early_is_told_what_time_it_is(visiting: Coming) -> None:
    async with visiting(chair_opens) as visitor:
        page = words((await visitor.get(f"/LCH/{CONFERENCE}")).text)
        assert "Giờ của sổ thử là 16/11/2020 10:00, trước giờ mời họp" in page


async def test_after_one_count_all_see_who_has_to_count_again(visiting: Coming) -> None:
    async with visiting(second_count) as visitor:
        page = (await visitor.get(f"/LCH/{CONFERENCE}")).text
        assert "Cần lần kiểm thứ hai, do ủy viên khác: Điện Biên, Cao Bằng" in stage(page)
        assert "Đang chờ: ban kiểm phiếu (Điện Biên, Cao Bằng)" in words(page)
        assert first(page) == ""


async def test_a_number_left_out_of_a_count_is_asked_for_in_its_line(visiting: Coming) -> None:
    async with visiting(second_count) as visitor:
        form = form_of((await visitor.get(f"/DBN/{CONFERENCE}")).text, "count-recorded")
        marks = {f"marks/{unit}/yes": "7" for unit in ("LCA", "LCH", "LSN")}
        filled = {"returned": "7", "valid": "7", "counters": "uy-vien-1", **marks}
        answer = await visitor.post(form, data={**filled, "marks/SLA/yes": ""})
        assert answer.status_code == 422
        assert re.search(r'href="#o-marks-SLA-yes">[^<]*Sơn La[^<]*Cần điền mục này', answer.text)
        assert "danh sách đề cử" not in answer.text


async def test_when_all_have_voted_the_hour_is_told_and_how_a_sandbox_gets_there(
    visiting: Coming,
) -> None:
    async with visiting(late_vote) as visitor:
        chair = (await visitor.get(f"/LCH/{CONFERENCE}")).text
        assert "đóng lúc 21/11/2020 09:48" in stage(chair)
        assert first(chair) == "Ký và công bố kết quả"
        # What was decided before stays in view.
        assert "Bằng khen của Bộ trưởng: ✓ Sơn La 7/7" in words(chair)
        ministry = (await visitor.get(f"/BVHTTDL/{CONFERENCE}")).text
        clock = form_of(ministry, "clock-advanced")
        filled = {"to": "09:48 21/11/2020"}
        assert "sổ sẽ nhận" in (await visitor.post(clock, data=filled)).text


async def test_who_may_close_reads_what_is_left_and_finds_the_draft_of_the_minutes(
    visiting: Coming,
) -> None:
    async with visiting(second_count) as visitor:
        page = words((await visitor.get(f"/LCH/{CONFERENCE}")).text)
        assert "Cụm phó 2021: chưa bỏ phiếu" in page
        assert "Bản thảo biên bản" in page


async def test_nobody_is_suggested_to_who_names_somebody(visiting: Coming) -> None:
    async with visiting(second_count) as visitor:
        address = form_of((await visitor.get("/LCH")).text, "nomination-submitted")
        form = (await visitor.get(address)).text
        asked = form.partition('name="nominee"')[2].partition("</select>")[0]
        assert "– chọn –" in asked
        assert " selected" not in asked


async def test_once_it_is_closed_all_that_was_decided_is_shown(visiting: Coming) -> None:
    async with visiting(next_report) as visitor:
        shown = stage((await visitor.get(f"/LCH/{CONFERENCE}")).text)
        assert "đã bế mạc" in shown
        assert "Cụm trưởng 2021: ✓ Lào Cai" in shown
        assert "Cụm phó 2021: ✓ Hà Giang" in shown


async def test_a_year_that_is_not_open_yet_is_named_and_has_no_link(visiting: Coming) -> None:
    async with visiting(first_pledge) as visitor:
        desk = (await visitor.get("/BVHTTDL/dieu-hanh/BVHTTDL/BGPB/2021")).text
        assert "Mở năm thi đua" in words(desk)
        review = (await visitor.get(form_of(desk, "cycle-opened"))).text
        assert "năm 2021" in review
        assert 'href="/nam/BVHTTDL/BGPB/2021"' not in review


def words(page: str) -> str:
    """What the page says, without its marks."""
    return " ".join(re.sub(r"<[^>]+>", " ", page).split()).replace(" ,", ",").replace(" )", ")")
