"""Each task has one place, and a cluster is asked only for what it does."""

from urllib.parse import unquote

import pytest
from lxml import html

from tests.portal.features.home.screens import progress, texts, to_do
from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    SET_UP,
    day,
    new_cluster,
    scores,
)
from tests.portal.features.workspace.year_end import DECIDED, FILE, YEAR
from tests.support.clock import LAST_YEAR

OPTIONAL = {"quy-che/can-dang-ky": "", "quy-che/can-giao-uoc": ""}
REQUIRED = dict.fromkeys(OPTIONAL, "yes")


@pytest.fixture
def office(tmp_path):
    office = new_cluster(tmp_path)
    with office.desk:
        yield office


async def test_each_task_that_leads_to_a_tab_finds_its_cell(office):
    await office.sign(SET_UP | REQUIRED | {"giao-uoc/noi-dung": "Cùng thi đua.", "giao-uoc/chu-de": "Đoàn kết", "ky-giao-uoc/DD": day("20/2")})  # fmt: skip
    keys = set()
    for code in (office.code, "AA", "CC"):
        links = (await progress(office, code)).xpath("//ul[@class='tasks']//a/@href")
        for address, key in {tuple(link.split("#")) for link in links if "#" in link}:
            tab = html.fromstring((await office.client.get(address)).text)
            # The chair cannot edit what the authority has recorded.
            attribute = "data-slot" if code == "AA" else "name"
            assert tab.xpath(f"//*[@{attribute}=$key]", key=unquote(key)), (code, key)
            keys.add(key)
        for address in {link for link in links if "?viec=" in link}:
            page = html.fromstring((await office.client.get(address)).text)
            names = page.xpath("//body[contains(@class, 'one-task')]//*[@data-recorded]/@name")
            assert {name for name in names if code in name.split("/")} == set(names) != set()
            keys.update(names)
    assert keys >= {"tu-cham/CC/1", "tu-cham/CC/thuong-nhap-thay", "bao-cao/yearly/CC/tep"}


async def test_a_members_task_page_in_the_second_school_year_holds_only_that_year(office):
    year = LAST_YEAR - 1
    first = CYCLE.replace(str(LAST_YEAR), str(year))
    dates = {
        "quy-che/ngay": day("15/9", year),
        "han/yearly_report": day("15/5"),
        "diem/ngay-chot": day("20/5"),
        "ngay-tu-cham/CC": day("14/5"),
    }
    school = RANKED | dates | {"to-chuc/loai-nam": "school"}
    await office.sign(school | scores("tu-cham", CC=(41, 31)), first)
    await office.sign({"quy-che/ngay": day("5/9"), "lanh-dao/0": "AA"})
    member = office.unit("CC")
    link = f"/ban-lam-viec/CC/den-viec/{CYCLE}/score-sheet-submitted"

    response = await member.client.get(link, follow_redirects=True)
    page = html.fromstring(response.text)

    assert str(response.url).endswith(f"/nam/{CYCLE}/diem?viec=tu-cham")
    [title] = texts(page, "//p[contains(@class, 'year-title')]")
    assert title.endswith(f"năm học {LAST_YEAR}–{LAST_YEAR + 1}")
    assert page.xpath("//input[@name='tu-cham/CC/1']")[0].get("value", "") == ""
    await member.sign(scores("tu-cham", CC=(57, 38)))
    for cycle, points in ((first, "41"), (CYCLE, "57")):
        values = await member.values("diem?viec=tu-cham", cycle=cycle)
        assert values["tu-cham/CC/1"] == points


async def test_the_secretary_sees_self_score_columns_once_one_is_filled_or_on_request(office):
    await office.sign(SET_UP)
    column = 'name="tu-cham/BB/1"'
    assert column not in await office.tab("diem")
    assert column in await office.tab("diem?don-vi=tat-ca")
    assert column in await office.tab("diem", {"tu-cham/CC/1": "50"})


async def test_a_ranked_year_asks_for_no_registration(office):
    await office.sign(SET_UP | REQUIRED)
    assert "Đăng ký" in to_do(await progress(office, "CC"))
    await office.sign({key: text for key, text in RANKED.items() if key not in SET_UP})
    assert "Đăng ký" not in to_do(await progress(office, "CC"))


async def test_progress_omits_unused_steps_but_no_missing_report(office):
    reports = {"bao-cao/half-year/AA/ngay": day("1/7"), "bao-cao/yearly/BB/ngay": day("1/11")}
    await office.sign(RANKED | OPTIONAL | reports)
    page = await progress(office)
    assert texts(page, "//thead//th")[1:4] == ["Báo cáo sáu tháng", "Báo cáo năm", "Tự chấm điểm"]
    assert len(page.xpath("//ol[@class='stages']/li")) == 4
    # No deadline asked for the half-year report.
    assert texts(page, "//tr[contains(th, 'BB')]/td")[0] == "–"
    assert texts(page, "//tr[contains(th, 'AA')]/td")[1] == "Không nộp"
    download = await office.client.get(f"/ban-lam-viec/{office.code}/nam/{CYCLE}?bang=tien-do.csv")
    assert "Đơn vị,Đăng ký,Ký giao ước,Báo cáo sáu tháng" in download.text


async def test_a_clusters_own_office_is_not_asked_for_a_superiors_chores(office):
    await office.sign(YEAR | DECIDED | {"to-trinh/tep": FILE, "to-trinh/ngay": day("30/11")})
    page = await progress(office)
    assert page.xpath("//details//a[contains(@href, '/dossier-received.')]")
    assert "hồ sơ" not in to_do(page)
    home = await office.client.get(f"/ban-lam-viec/{office.code}?nam={CYCLE[-4:]}")
    assert "chờ tiếp nhận" not in home.text
    assert 'id="loc"' not in home.text
