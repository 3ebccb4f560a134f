"""Whatever somebody waits for is named on her desk, and is a visible task of the office that can do it."""

from datetime import UTC, datetime, timedelta

import pytest
import time_machine
from lxml import html

from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    SET_UP,
    UNITS,
    day,
    new_cluster,
    scores,
    text_of,
)
from tests.portal.features.workspace.year_end import DECIDED, FILE, YEAR
from tests.portal.following.clerk import links_to_follow, words
from tests.support.clock import LAST_YEAR

CROSS_CHECKS = {"quy-che/diem-thong-nhat": ""}


async def desk(office, code, year=LAST_YEAR):
    response = await office.client.get(f"/ban-lam-viec/{code}?nam={year}")
    return html.fromstring(response.text, base_url=str(response.url))


def tasks(page):
    return " | ".join(link.text for link in links_to_follow(page))


def blocked(page):
    return [words(item) for item in page.xpath("//ul[@class='blocked']/li")]


@pytest.mark.parametrize(("version", "required"), [(8, ""), (9, "yes")])
async def test_a_needed_registration_is_the_first_task_and_the_sheet_links_to_it(
    tmp_path, version, required
):
    office = new_cluster(tmp_path, judge_version=version)
    await office.sign(SET_UP | CROSS_CHECKS | {"quy-che/can-dang-ky": required})
    page = await desk(office, "CC")
    assert tasks(page).startswith("Đăng ký thi đua")
    assert blocked(page) == ["Tự chấm điểm cần có trước: Đăng ký thi đua – việc của Đơn vị CC"]
    assert page.xpath("//ul[@class='blocked']//a/@href") == [
        f"/ban-lam-viec/CC/nam/{CYCLE}/giao-uoc?viec=dang-ky"
    ]
    everybody = ", ".join(f"Đơn vị {unit}" for unit in UNITS)
    assert f"Chốt chấm điểm cần có trước: Đăng ký thi đua – việc của {everybody}" in blocked(
        await desk(office, "AA")
    )


async def test_another_offices_step_is_named_without_a_link_and_is_on_its_desk(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign({key: text for key, text in SET_UP.items() if key != "quy-che/bang-diem"})
    page = await desk(office, "CC")
    assert blocked(page) == ["Tự chấm điểm cần có trước: Quy chế và bảng điểm – việc của Đơn vị AA"]
    assert not page.xpath("//ul[@class='blocked']//a")
    assert "Quy chế và bảng điểm" in tasks(await desk(office, "AA"))


@pytest.mark.parametrize("required", ["yes", ""])
async def test_the_authority_is_shown_a_deadline_only_if_it_keeps_a_unit_out(tmp_path, required):
    office = new_cluster(tmp_path)
    late = {
        "han/registration": day("1/3"),
        "quy-dinh/late": "refuse",
        "quy-che/can-dang-ky": required,
    }
    await office.sign(SET_UP | late)
    assert ("việc của Bộ" in "".join(blocked(await desk(office, "CC")))) == bool(required)
    links = links_to_follow(await desk(office, office.code))
    assert any(link.address.endswith("#gia-han/registration") for link in links) == bool(required)


async def test_only_the_dossier_that_a_unit_sent_waits_to_be_received(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR | DECIDED)
    await office.sign({"to-trinh/tep": FILE, "to-trinh/ngay": day("30/11"), "ho-so/BB/da-gui": ""})
    await office.unit("BB").sign({"ho-so/BB/da-gui": "yes"})
    shown = tasks(await desk(office, office.code))
    assert "1 hồ sơ chờ tiếp nhận" in shown
    assert "1 đề nghị chờ quyết định" in shown


@pytest.mark.parametrize("is_held_by_chair", [True, False])
async def test_recognition_is_asked_for_unless_the_authority_entered_the_conference(
    tmp_path, is_held_by_chair
):
    office = new_cluster(tmp_path)
    await office.sign(YEAR)
    if is_held_by_chair:
        await office.sign({"quy-che/nhap-thay": "AA"})
        await office.unit("AA").sign(DECIDED)
    else:
        await office.sign(DECIDED)
    assert (
        "chờ công nhận" in tasks(await desk(office, office.code, LAST_YEAR + 1))
    ) == is_held_by_chair


async def test_the_review_of_the_closing_gives_each_unranked_member_a_reason_and_a_remedy(tmp_path):
    office = new_cluster(tmp_path)
    draft = {key: text for key, text in RANKED.items() if key not in scores(DD=(0, 0))}
    review = text_of((await office.post("", draft)).text)
    assert (
        "Không xếp hạng: Đơn vị DD (chưa được chấm điểm). Để được xếp hạng, trước khi chốt điểm"
        in review
    )


async def test_a_dossier_before_the_clusters_submission_leads_to_a_form_of_its_own(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR | DECIDED)
    [link] = [
        link for link in links_to_follow(await desk(office, "CC")) if "Nộp hồ sơ" in link.text
    ]
    assert "/CC/dossier-submitted." in link.address


async def test_a_school_year_asks_for_no_sheet_before_it_begins(tmp_path):
    with time_machine.travel(datetime(LAST_YEAR, 6, 1, tzinfo=UTC).timestamp()) as clock:
        office = new_cluster(tmp_path)
        await office.sign(SET_UP | {"to-chuc/loai-nam": "school"})
        assert "Tự chấm" not in tasks(await desk(office, "CC"))
        clock.shift(timedelta(days=125))
        assert "Tự chấm" in tasks(await desk(office, "CC"))


async def test_a_year_that_was_ranked_without_quarterly_reports_asks_for_none(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP | {"quy-che/mau": "khoi-xa"})
    assert "Báo cáo theo kỳ" in tasks(await desk(office, "CC"))
    await office.sign({key: text for key, text in RANKED.items() if key not in SET_UP})
    assert "Báo cáo theo kỳ" not in tasks(await desk(office, "CC"))


async def test_the_closing_is_not_said_to_wait_for_a_silent_member(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP | CROSS_CHECKS)
    for unit in ("AA", "BB"):
        await office.unit(unit).sign(scores("tu-cham", **{unit: (50, 30)}))
    assert blocked(await desk(office, "AA")) == [
        "Chốt chấm điểm cần có trước: Kế hoạch chấm điểm chéo – việc của Đơn vị AA"
    ]


async def test_nobody_is_reminded_of_a_report_that_closed_scoring_refuses(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP | {"bao-cao/yearly/BB/ngay": day("1/11")})
    assert "Nhắc Đơn vị DD" in words(await desk(office, "AA"))
    await office.sign({key: text for key, text in RANKED.items() if key not in SET_UP})
    assert "Nhắc Đơn vị DD" not in words(await desk(office, "AA"))


async def test_the_hand_over_follows_the_first_task_and_ends_when_scoring_begins(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR | DECIDED)
    following = CYCLE.replace(str(LAST_YEAR), str(LAST_YEAR + 1))
    await office.sign({"quy-che/can-cu": "Quyết định số 13"}, following)
    text = words(await desk(office, "DD"))
    assert text.index("Cần làm") < text.index("Bàn giao")
    await office.unit("BB").sign(scores("tu-cham", BB=(50, 30)), following)
    assert "Bàn giao" not in words(await desk(office, "DD"))


async def test_a_unit_gives_its_result_after_the_years_end_without_a_yearly_report(tmp_path):
    office = new_cluster(tmp_path)
    target = {"name_vi": "Số buổi tập huấn", "value": "4", "measure": "buổi", "sense": "at-least"}
    pledge = {"giao-uoc/noi-dung": "Cùng thi đua.", "giao-uoc/chu-de": "Đoàn kết"}
    pledge |= {f"chi-tieu/+000/{name}": text for name, text in target.items()}
    await office.sign(SET_UP | pledge | {f"ky-giao-uoc/{unit}": day("1/2") for unit in UNITS})
    result = {"ket-qua/CC/ct-1": "7"}
    assert "Hãy ghi ngày nhận báo cáo năm" in await office.obstacles(result)
    assert await office.unit("CC").sign(result) == ["target-result-reported"]
