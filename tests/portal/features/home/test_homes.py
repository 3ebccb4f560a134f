"""The home screens of the authority, the chair, a checker and a member."""

import json
from dataclasses import replace
from datetime import date, datetime

import httpx
import pytest

from services.portal.core.desk import tasks as task_module
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.authority_work import count_pending_authority_tasks
from services.reporting.read_models.year.cycles import all_cycles
from services.tools.demo.format import read_scenario
from tests.bench.province import AUTHORITY as DEPARTMENT
from tests.bench.province import province_scenario
from tests.portal.features.home.screens import DESK, Screen, screen
from tests.portal.journeys.played_desk import PlayedDesk
from tests.portal.support.moments import cbg_registers, chair_answers, chair_closes
from tests.portal.support.open_desk import AUTHORITY, OpenDesk, seed_lines, stopped_before
from tests.support.clock import this_year
from tests.support.paths import SEED
from thidua.clock import LOCAL
from thidua.contracts import units as u
from thidua.deciding.judge_versions import CHANGES

CYCLE = "BVHTTDL/BGPB/2020"
ALL_DONE = "không còn việc nào chờ các đơn vị"


def before(event):
    return lambda line: f".{event}." in line.type and not line.expect


async def seed_screen(factory, is_next, path):
    year = stopped_before(factory.mktemp("seed"), is_next)
    async with year.visitor() as visitor:
        return Screen(await visitor.get(path))


async def test_the_chair_has_a_reminder_for_each_unit_and_one_for_all(tmp_path_factory):
    home = await seed_screen(tmp_path_factory, cbg_registers, f"{DESK}/LCH")
    assert "Sở VHTTDL Điện Biên, Sở VHTTDL Cao Bằng." in home.text
    [anchor] = home.links("Nhắc", "//tr[contains(th, 'Cao Bằng')]")
    letter = home.tree.get_element_by_id(anchor[1:]).text_content()
    assert "Đăng ký, đến hết ngày 24/03/2020" in letter
    assert "Báo cáo năm" not in letter
    assert "Điện Biên" not in letter
    assert "chưa gửi được thư điện tử" in home.text
    await seed_screen(tmp_path_factory, cbg_registers, f"/en{DESK}/LCH/dieu-hanh/{CYCLE}")


async def test_without_a_mail_server_the_page_of_addresses_explains_why_it_is_empty(
    tmp_path_factory,
):
    page = await seed_screen(tmp_path_factory, cbg_registers, f"{DESK}/CBG/thu-bao")
    assert "Máy chủ chưa được nối với hệ thống thư" in page.text
    assert "Thêm địa chỉ" not in page.text


async def test_a_link_in_a_mail_leads_to_the_cell_or_else_to_the_year(tmp_path_factory):
    async with stopped_before(tmp_path_factory.mktemp("seed"), cbg_registers).visitor() as visitor:
        for name, target in (
            ("registration", f"nam/{CYCLE}/giao-uoc?viec=dang-ky"),
            ("participation-registered", f"nam/{CYCLE}/giao-uoc?viec=dang-ky"),
            ("dossier-completed", f"dieu-hanh/{CYCLE}"),
        ):
            response = await visitor.get(f"{DESK}/CBG/den-viec/{CYCLE}/{name}")
            assert response.headers["location"].startswith(f"{DESK}/CBG/{target}")


async def test_the_chair_sees_that_closing_waits_for_cross_checks(tmp_path_factory):
    home = await seed_screen(tmp_path_factory, before("cross-check-recorded"), f"{DESK}/LCH")
    waiting = home.text.partition("Chốt chấm điểm cần có trước:")[2]
    assert "chéo: Sở VHTTDL Cao Bằng – việc của Sở VHTTDL" in waiting


async def test_a_protest_waits_for_the_chair_and_holds_up_the_closing(tmp_path_factory):
    home = await seed_screen(tmp_path_factory, chair_answers, f"{DESK}/LCH")
    assert "/protest-resolved." in home.links("Trả lời")[0]
    assert "Chốt chấm điểm cần có trước: Trả lời" in home.text
    member = await seed_screen(tmp_path_factory, chair_answers, f"{DESK}/CBG")
    assert "Chốt chấm điểm" not in member.text


async def test_the_chair_opens_a_report_from_its_cell_and_previews_the_ranking(tmp_path_factory):
    home = await seed_screen(tmp_path_factory, chair_closes, f"{DESK}/LCH")
    ranking = home.text.partition("Nếu khóa chấm điểm lúc này")[2]
    assert ranking.index("Lào Cai") < ranking.index("Lai Châu") < ranking.index("Lạng Sơn")
    # The reports have a figure for only one of the four targets.
    assert "Đang chờ Kết quả chỉ tiêu giao ước" in home.text
    _, yearly = home.links(
        "✓ Mở", "//table[contains(@class, 'progress')]//tr[contains(th, 'Sơn La')]"
    )
    report = await seed_screen(tmp_path_factory, chair_closes, yearly)
    assert "Báo cáo năm" in report.text
    assert "Sơn La" in report.text


async def test_a_unit_reaches_the_correction_of_its_score_and_the_units_that_it_checks(
    tmp_path_factory,
):
    checks = [line for line in seed_lines() if ".cross-check-recorded." in line.type]

    def checking(line):
        return line == checks[1]

    year = stopped_before(tmp_path_factory.mktemp("seed"), checking)
    home = await seed_screen(tmp_path_factory, checking, f"{DESK}/{year.next_line.publisher}")
    assert f"/nam/{CYCLE}/diem?viec=tu-cham" in home.links("Sửa Tự chấm điểm")[0]
    position = home.links("Xem Tự chấm điểm")[0].rpartition("/")[2]
    address = f"{DESK}/{year.next_line.publisher}/sua-sai?muc={position}"
    choices = await seed_screen(tmp_path_factory, checking, address)
    assert f"/diem?don-vi={year.next_line.publisher}#tu-cham/" in choices.links("Sửa trong bảng")[0]
    [correction] = choices.links("Đính chính")
    assert "bản số" not in (await seed_screen(tmp_path_factory, checking, correction)).text
    forms = home.links("Chấm chéo")
    assert forms
    assert all("/cross-check-recorded." in form for form in forms)


def test_the_chair_is_not_told_that_all_is_done_while_something_is_due_or_empty(tmp_path):
    seed = read_scenario(SEED)
    lines = [
        line
        for line in seed.lines
        if "participation-reg" not in line.type or line.publisher != "DBN"
    ]
    with PlayedDesk(
        tmp_path, replace(seed, lines=tuple(lines)), before("report-submitted")
    ) as desk:
        july = datetime(2020, 7, 1, 9, tzinfo=LOCAL)
        desk.comes(july)
        desk.decides(u.ReportSubmittedV3(unit="SLA", kind="yearly"), CYCLE, july, by="SLA")
        # Without a deadline, the first half-year report makes it everybody's.
        first = u.ReportSubmittedV3(unit="HGI", kind="half-year", summary="Sơ kết")
        desk.decides(first, CYCLE, july, by="HGI")
        chair = screen(desk, f"{DESK}/LCH")
        assert ALL_DONE not in chair.text
        assert "Quá hạn 99 ngày" in chair.row("Điện Biên")
        assert "Chưa nộp" in chair.row("Cao Bằng")
        assert "01/07/2020" in chair.row("Sơn La")
        assert "chưa có nội dung" in chair.row("Sơn La")
        assert "1 đơn vị quá hạn 1/7" in screen(
            desk, f"{DESK}/{AUTHORITY}?loc=qua-han"
        ).text.replace("Báo cáo ", "")
        [urgent] = screen(desk, f"{DESK}/CBG").tree.xpath("//section[@class='to-do']")
        assert "sáu tháng" in urgent.text_content()
        assert "không có nội dung" in screen(desk, f"{DESK}/SLA").row("Báo cáo năm")


@pytest.mark.parametrize(
    ("event", "work"),
    [
        ("dossier-received", "receive"),
        ("dossier-appraised", "appraise"),
        ("award-decided", "decide"),
        ("result-notified", "notify"),
    ],
)
def test_the_work_that_waits_for_the_authority_follows_the_dossiers(tmp_path, event, work):
    year = stopped_before(tmp_path, before(event))
    with read_snapshot(year.engine) as read:
        assert count_pending_authority_tasks(read, all_cycles(read))[CYCLE][work] > 0


@pytest.fixture(scope="module")
def two_clusters(tmp_path_factory):
    """Two clusters in two years; the first has submitted its dossiers, and one of its schools joins the second."""
    scenario = province_scenario(2)

    def second_submits(line):
        return ".dossier-submitted." in line.type and "/C001/" in line.subject

    with PlayedDesk(tmp_path_factory.mktemp("province"), scenario, second_submits) as desk:
        at = datetime(2025, 6, 11, 9, tzinfo=LOCAL)
        joined = u.MembershipStarted(
            cluster="C001", unit="T000-04", valid_from=at.date(), basis="QĐ 1"
        )
        desk.decides(joined, DEPARTMENT, at)
        yield desk


def test_the_authority_sees_one_row_per_cluster_and_filters_those_that_wait(two_clusters):
    home = f"{DESK}/{DEPARTMENT}"
    assert len(screen(two_clusters, f"{home}?nam=2024").tree.xpath("//tbody/tr")) == 2
    waiting = screen(two_clusters, f"{home}?nam=2024&loc=can-xu-ly")
    assert len(waiting.tree.xpath("//tbody/tr")) == 1
    assert waiting.links("1 hồ sơ chờ tiếp nhận") == [f"{home}/ho-so/{DEPARTMENT}/C000/2024"]
    assert "Không có cụm nào" in screen(two_clusters, f"{home}?nam=2024&loc=da-ket-thuc").text


def test_the_authority_starts_at_the_latest_year_that_has_begun_and_is_led_to_earlier_work(
    tmp_path,
):
    home = f"{DESK}/{DEPARTMENT}"
    with PlayedDesk(tmp_path, province_scenario(1), before("recording-granted")) as desk:
        assert "Năm học 2024–2025: 1 cụm" in screen(desk, home).text
        desk.comes(datetime(2025, 9, 5, 9, tzinfo=LOCAL))
        page = screen(desk, home)
        assert page.tree.xpath("//select[@id='nam']/option[@selected]/@value") == ["2025"]
        assert page.links("Năm học 2024–2025: 1 cụm cần xử lý") == ["?nam=2024&loc=can-xu-ly"]
        assert page.links("Hồ sơ chờ xử lý")


def test_the_overdue_filter_follows_events_of_the_cluster_and_of_the_registry(tmp_path):
    path, at = f"{DESK}/{AUTHORITY}?loc=qua-han", datetime(2020, 4, 1, 9, tzinfo=LOCAL)
    seed = read_scenario(SEED)
    lines = tuple(line for line in seed.lines if not cbg_registers(line))
    with PlayedDesk(tmp_path, replace(seed, lines=lines), lambda line: line.time > at) as desk:
        desk.comes(at)

        def is_listed():
            return "Không có cụm nào" not in screen(desk, path).text

        assert is_listed()
        desk.decides(
            u.ExceptionGranted(unit="CBG", rule="registration", reason="Mưa lũ kéo dài"), CYCLE, at
        )
        registered = u.ParticipationRegistered(unit="CBG", aims=(u.Aim(title="co-bo"),))
        desk.decides(registered, CYCLE, at, by="CBG")
        assert not is_listed()
        since = {"valid_from": date(2020, 1, 1), "basis": "QĐ 1"}
        names = {"name_vi": "Sở A", "short_vi": "Sở A", "kind": "other", "province": "AA"}
        desk.decides(u.UnitRegisteredV2(unit="AA", **names, **since), AUTHORITY, at)
        desk.decides(u.MembershipStarted(cluster="BGPB", unit="AA", **since), AUTHORITY, at)
        assert is_listed()


def test_every_task_names_its_cluster_and_year(two_clusters):
    page = screen(two_clusters, f"{DESK}/{DEPARTMENT}/dieu-hanh/{DEPARTMENT}/C001/2024")
    items = [item.text_content() for item in page.tree.xpath("//ul[@class='tasks']/li")]
    assert items
    assert all("xã Bình An, năm học 202" in item for item in items)
    assert screen(two_clusters, page.links("Biên bản hội nghị")[0]).text.count("BIÊN BẢN")


def test_a_unit_sees_each_of_its_clusters_and_years(two_clusters):
    headings = screen(two_clusters, f"{DESK}/T000-04").tree.xpath("//h2[starts-with(@id, 'nam-')]")
    assert len({" ".join(heading.text_content().split()) for heading in headings}) == 4


def test_the_authoritys_home_and_forms_ask_the_judges_about_one_subject(two_clusters, monkeypatch):
    page = screen(two_clusters, f"{DESK}/{DEPARTMENT}/dieu-hanh/{DEPARTMENT}/C000/2024")
    [form] = set(page.tree.xpath("//a[contains(@href, '/dossier-received.')]/@href"))
    asked, offers = set(), task_module.offers

    def noting(judge, view, subject, source, at):
        asked.add(subject)
        return offers(judge, view, subject, source, at)

    monkeypatch.setattr(task_module, "offers", noting)
    screen(two_clusters, f"{DESK}/{DEPARTMENT}")
    assert asked == {DEPARTMENT}
    asked.clear()
    screen(two_clusters, form)
    assert asked == {f"{DEPARTMENT}/C000/2024"}


def test_the_registry_is_searched_without_diacritics_and_its_rows_preselect_their_unit(
    two_clusters,
):
    sections = f"{DESK}/{DEPARTMENT}/danh-muc"
    units = screen(two_clusters, f"{sections}/don-vi?tim=so+10+binh")
    assert len(units.tree.xpath("//tbody/tr")) == 1
    [rename] = units.tree.xpath("//a[contains(@href, '/unit-renamed.')]/@href")
    assert screen(two_clusters, rename).tree.get_element_by_id("form").fields["unit"] == "T001-10"
    for section in ("cum", "khoa", "quy-dinh"):
        assert screen(two_clusters, f"/en{sections}/{section}").tree.xpath("//tbody/tr")
    assert screen(two_clusters, f"{DESK}?tim=so+10+binh").links("Trường") == [f"{DESK}/T001-10"]
    assert httpx.get(two_clusters.url(f"{DESK}/T000-01/danh-muc/cum")).status_code == 404


def test_a_new_installation_is_led_from_units_to_members_without_a_guessed_cluster(tmp_path):
    home, since = f"{DESK}/{AUTHORITY}", {"valid_from": date(2020, 1, 1), "basis": "QĐ 1"}
    with OpenDesk(tmp_path) as desk:
        assert "nhập danh sách đơn vị" in screen(desk, home).text
        assert "quy tắc mới" not in screen(desk, home).text
        names = {"name_vi": "Sở A", "short_vi": "Sở A", "kind": "other", "province": "AA"}
        desk.publish_event(u.UnitRegisteredV2(unit="AA", **names, **since))
        assert "lập cụm thi đua" in screen(desk, home).text
        for code in ("MOT", "HAI"):
            desk.publish_event(u.ClusterFormed(cluster=code, name_vi=f"Cụm {code}", **since))
        assert "Mở năm" not in screen(desk, home).row("Cụm MOT")
        [cluster] = screen(desk, home).links("Thêm thành viên", "//tr[contains(th, 'Cụm MOT')]")
        [form] = screen(desk, cluster).links("Thêm thành viên")
        assert screen(desk, form).tree.get_element_by_id("form").fields["cluster"] == "MOT"
        assert (
            not screen(desk, form.partition("?")[0])
            .tree.get_element_by_id("form")
            .fields["cluster"]
        )
        desk.publish_event(u.MembershipStarted(cluster="MOT", unit="AA", **since))
        assert f"Mở năm thi đua {this_year()} hoặc năm học {this_year()}–" in screen(
            desk, home
        ).row("Cụm MOT")


def test_an_authority_on_an_older_judge_version_is_shown_the_changes_and_activates_them(tmp_path):
    year = read_scenario(SEED)
    year = replace(year, setup=year.setup.model_copy(update={"judge_version": 1}))
    with PlayedDesk(tmp_path, year, before("cycle-opened")) as desk:
        home = screen(desk, f"{DESK}/{AUTHORITY}")
        assert next(changes for changes in reversed(CHANGES.values()) if changes)[0].vi in home.text
        [page] = home.links("Xem cả")
        assert CHANGES[2][0].vi in screen(desk, page).text
        review = Screen(httpx.post(desk.url(page), timeout=60))
        for event in json.loads(review.tree.xpath("//@data-events")[0]):
            data = u.JudgeActivatedV2(**event.get("envelope", event)["data"])
            desk.decides(data, AUTHORITY, desk._waiting[0].time)
        assert "quy tắc mới" not in screen(desk, f"{DESK}/{AUTHORITY}").text
