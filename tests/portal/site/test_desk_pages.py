"""The desk without a browser: what is asked, what is answered, what is ready to be signed."""

import re
from collections.abc import AsyncIterator

import httpx
import pytest

from tests.portal.support.forms import DESK, form_of, to_be_signed
from tests.portal.support.html import Page
from tests.portal.support.moments import sla_scores, sla_signs
from tests.portal.support.open_desk import OpenDesk, stopped_before


@pytest.fixture(scope="module")
def morning(tmp_path_factory: pytest.TempPathFactory) -> OpenDesk:
    """The morning on which Sơn La is about to sign the pledge."""
    return stopped_before(tmp_path_factory.mktemp("morning"), sla_signs)


@pytest.fixture
async def visitor(morning: OpenDesk) -> AsyncIterator[httpx.AsyncClient]:
    async with morning.visitor() as client:
        yield client


async def test_a_unit_sees_its_own_duties_and_only_what_the_judges_would_take(
    visitor: httpx.AsyncClient,
) -> None:
    mine = (await visitor.get(DESK)).text
    assert "Ký giao ước" in mine
    assert "đến hết ngày 29/03/2020" in Page.read(mine).text
    assert "participation-registered" not in mine  # SLA registered three days before
    assert "pledge-signed" not in (await visitor.get("/ban-lam-viec/LCA")).text  # LCA has signed


async def test_a_step_that_waits_for_others_is_named_and_has_no_form(
    visitor: httpx.AsyncClient,
) -> None:
    page = (await visitor.get(DESK)).text
    assert "Hồ sơ Chưa đến lượt" in Page.read(page).text
    assert "dossier-submitted" not in page


async def test_done_is_what_an_office_signed_itself_and_not_what_others_said_of_it(
    visitor: httpx.AsyncClient,
) -> None:
    registered = "đăng ký khóa"
    done = [
        (await visitor.get(f"/ban-lam-viec/{code}")).text.partition("<h2>Đã xong")[2].casefold()
        for code in ("SLA", "BVHTTDL")
    ]
    assert registered not in done[0]
    assert registered in done[1]


async def test_an_empty_field_is_named_in_the_summary_and_at_the_field(
    visitor: httpx.AsyncClient,
) -> None:
    answer = await visitor.post(await form_of(visitor, "pledge-signed"), data={"signer_role": " "})
    assert answer.status_code == 422
    assert '<a href="#o-signer_role">Chức vụ người ký: Cần điền mục này.</a>' in answer.text
    assert 'aria-invalid="true"' in answer.text


async def test_what_is_signed_is_what_was_filled_in_and_the_log_already_knows(
    visitor: httpx.AsyncClient,
) -> None:
    filled = {"signer_role": "Giám đốc <b>", "unit": "LCA", "gio-cua-so": "09:06 20/3/2020"}
    answer = await visitor.post(await form_of(visitor, "pledge-signed"), data=filled)
    assert answer.status_code == 200
    assert "sổ sẽ nhận" in answer.text
    assert to_be_signed(answer.text) == {
        "type": "thidua.pledges.pledge-signed.v1",
        "subject": "BVHTTDL/BGPB/2020",
        "data": {"unit": "SLA", "version": 1, "signer_role": "Giám đốc <b>"},
        "time": "2020-03-20T02:06:00.000Z",
    }
    assert "<b>" not in answer.text


async def test_a_report_without_text_or_file_needs_a_tick(
    visitor: httpx.AsyncClient,
) -> None:
    path = await form_of(visitor, "report-submitted")
    empty = (await visitor.post(path, data={"summary": " "})).text
    assert "sổ sẽ nhận" in empty
    assert "Nộp báo cáo không có nội dung" in empty
    told = (await visitor.post(path, data={"summary": "Hoàn thành các chỉ tiêu"})).text
    assert "Nộp báo cáo không có nội dung" not in told


async def test_what_looks_like_a_persons_data_is_asked_about_before_anything_is_signed(
    visitor: httpx.AsyncClient,
) -> None:
    path = await form_of(visitor, "pledge-signed")
    clean = await visitor.post(path, data={"signer_role": "Giám đốc"})
    assert 'id="nobodys"' not in clean.text
    asked = await visitor.post(path, data={"signer_role": "Giám đốc, ĐT 0212 3852 100"})
    assert 'id="nobodys"' in asked.text
    assert "Chức vụ người ký: <strong>0212 3852 100</strong>" in asked.text


async def test_scripts_run_on_the_desk_alone_and_only_from_this_site(
    visitor: httpx.AsyncClient,
) -> None:
    desk = (await visitor.get(DESK)).headers["content-security-policy"]
    assert "default-src 'none'; script-src 'self'" in desk
    assert "script-src 'none'" in (await visitor.get("/")).headers["content-security-policy"]


async def test_a_page_says_how_the_signature_relates_to_the_signed_paper(
    visitor: httpx.AsyncClient,
) -> None:
    page = (await visitor.get("/ban-lam-viec/chu-ky")).text
    assert "không phải con dấu" in page
    assert Page.read(page).faults == []


async def test_a_code_that_nobody_has_and_a_task_that_is_over_are_answered_in_words(
    visitor: httpx.AsyncClient,
) -> None:
    assert (await visitor.get("/ban-lam-viec/XYZ")).status_code == 404
    over = await visitor.get(f"{DESK}/pledge-signed.00000000")
    assert over.status_code == 404
    assert "Xem những việc đang cần làm" in over.text
    written = {"summary": "Hoàn thành <b>mọi</b> chỉ tiêu năm", "unit": "SLA"}
    late = await visitor.post(f"{DESK}/pledge-signed.00000000", data=written)
    assert "Hoàn thành &lt;b&gt;mọi&lt;/b&gt; chỉ tiêu năm" in late.text


@pytest.mark.system
@pytest.mark.parametrize("language", ["vi", "en"])
async def test_every_form_of_everybody_is_a_whole_page(
    visitor: httpx.AsyncClient, language: str
) -> None:
    waiting, seen = ["/en/ban-lam-viec" if language == "en" else "/ban-lam-viec"], set()
    while waiting:
        path = waiting.pop()
        answer = await visitor.get(path)
        assert answer.status_code == 200, path
        page = Page.read(answer.text)
        assert (path, page.faults) == (path, [])
        assert page.language == language
        assert page.headings.count("h1") == 1
        seen.add(path)
        below = (link for link in page.links if link.startswith(path) and link != path)
        waiting += {link for link in below if not re.search(r"#|/tep/|bang=|\.xlsx$", link)} - seen
    assert len(seen) > 60


async def test_what_the_judge_refuses_is_said_at_its_line_and_being_late_by_its_points(
    tmp_path_factory: pytest.TempPathFactory,
) -> None:
    year = stopped_before(tmp_path_factory.mktemp("scores"), sla_scores)
    async with year.visitor() as visitor:
        path = await form_of(visitor, "score-sheet-submitted")
        form = (await visitor.get(path)).text
        marks = {
            f"marks/{place}/{name}": text
            for place, code in enumerate(
                re.findall(r'name="marks/\d+/criterion" value="([^"]+)"', form)
            )
            for name, text in (("criterion", code), ("points", "3"), ("note", "Theo báo cáo"))
        }
        late = re.search(r'name="marks/8/points"[^>]* value="([^"]+)"', form)
        assert late
        assert late[1] == "4,5"
        filled = {**marks, "marks/8/points": late[1]}
        wrong = await visitor.post(path, data={**filled, "marks/2/points": "13"})
        assert wrong.status_code == 422
        assert (
            '<a href="#o-marks-2-points">I.3 Thể dục thể thao (tối đa 12,0), Điểm: ' in wrong.text
        )
        right = await visitor.post(path, data=filled)
        assert right.status_code == 200
        assert to_be_signed(right.text)["data"]["marks"][2]["points"] == "3.0"
        assert "<dt>Tổng điểm</dt><dd><strong>37,5</strong>" in right.text
