"""Pages, reviews and papers say what a new member does not owe."""

import io

import docx
import lxml.html
import pytest

from services.portal.core.desk.tasks import task_name
from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    SET_UP,
    day,
    new_cluster,
    scoring_table,
    text_of,
)
from thidua.contracts import units as u

LADDER = {"report": "half-year", "steps": [{"days": 0, "points": "5"}], "beyond": "0"}
RULES = SET_UP | {
    "han/half_year_report": day("15/7"),
    "quy-che/bang-diem": scoring_table(("1", 60), ("2", 40), ("3", 5, {"ladder": LADDER})),
}
JOINED = {"thanh-vien/DD/tu": day("1/8")}
EXEMPT = f"Đơn vị DD là thành viên từ ngày {day('01/08')}, sau hạn nộp báo cáo sáu tháng"


@pytest.fixture
async def office(tmp_path):
    authority = new_cluster(tmp_path)
    await authority.sign(RULES)
    return authority


async def test_the_review_says_when_a_corrected_day_grants_or_ends_an_exemption(office):
    assert EXEMPT in text_of((await office.post("", JOINED)).text)
    await office.sign(JOINED)
    review = await office.post("", {"thanh-vien/DD/tu": day("15/7")})
    assert f"không còn áp dụng: {EXEMPT}" in text_of(review.text)


async def test_the_ranking_and_its_paper_state_the_exemption(office):
    await office.sign(JOINED)
    await office.sign({key: text for key, text in RANKED.items() if key not in RULES})
    assert await office.ranking() == ["CC 96", "BB 90", "AA 80", "DD 75"]
    assert EXEMPT in text_of((await office.client.get(f"/nam/{CYCLE}/xep-hang")).text)
    paper = await office.client.get(f"/nam/{CYCLE}/van-ban/xep-hang.docx", follow_redirects=True)
    assert any(EXEMPT in one.text for one in docx.Document(io.BytesIO(paper.content)).paragraphs)


async def test_the_board_shows_the_report_as_not_needed_and_keeps_the_deadline_of_the_others(
    office,
):
    await office.sign(JOINED)
    page = lxml.html.fromstring((await office.client.get(f"/nam/{CYCLE}")).text)
    [cell] = page.xpath("//td[contains(., 'hết hạn trước khi tham gia')]")
    assert "Không phải nộp" in cell.text_content()
    assert "Đơn vị DD" in cell.getparent().text_content()
    assert page.xpath(f"//th[contains(., '{day('15/07')}')]")


async def test_the_form_suggests_no_joining_day_and_its_review_names_the_exemption(office):
    unit = {
        "unit": "EE",
        "name_vi": "Đơn vị EE",
        "short_vi": "Đơn vị EE",
        "kind": "other",
        "province": "EE",
        "valid_from": "2020-01-01",
        "basis": "QĐ 7",
    }
    office.send([{"type": u.UnitRegistered.TYPE, "subject": office.code, "data": unit}])
    form = await office.client.get(
        f"/ban-lam-viec/{office.code}/{task_name('membership-started', office.code, {})}",
        follow_redirects=True,
    )
    [field] = lxml.html.fromstring(form.text).xpath("//input[@name='valid_from']")
    assert not field.value
    typed = {"cluster": "K1", "unit": "EE", "valid_from": day("01/08"), "basis": "QĐ 7"}
    review = await office.client.post(form.url, data=typed)
    assert EXEMPT.replace("DD", "EE") in text_of(review.text)
