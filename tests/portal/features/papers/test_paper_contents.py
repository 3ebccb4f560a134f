"""Papers say what the log knows of inspections, officers, targets and scores, and leave the rest blank."""

from datetime import date
from decimal import Decimal
from pathlib import Path

import pytest
lazy import httpx

from tests.ballots.commendation_events import DECIDED, RESCUE
from tests.pledges.inspection_events import FOUND, MENDED, PLAN
from tests.pledges.movement_events import HOMESTAY
from tests.portal.support.sites import Visit, followed, site_on
from tests.portal.support.story_sites import DAY, told
from tests.reporting.entries import CYCLE, MINISTRY, Entries, unit
from tests.reporting.year import autumn, conference, founding, rulebook, spring
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts.commendations import CommendationRevoked

MINUTES = "/van-ban/bien-ban-kiem-tra-phong-trao"


async def test_an_inspection_has_a_plan_and_minutes_that_are_a_form_until_it_is_held(
    tmp_path: Path, visit: Visit
) -> None:
    ahead = PLAN.model_copy(update={"inspection": "sau"})
    events = (unit("LCH"), PLAN), (unit("SLA"), FOUND), (unit("LCH"), ahead)
    under = (
        "/van-ban",
        "/van-ban/ke-hoach-kiem-tra-phong-trao/sau",
        f"{MINUTES}/kiem-tra-1",
        f"{MINUTES}/sau",
    )
    listed, plan, held, form = await told(tmp_path, visit, *events, under=under)
    assert "Biên bản kiểm tra phong trào đợt 1; đợt 2" in listed
    assert "từ ngày 11 tháng 8 năm 2020. Địa điểm: Cao Bằng." in plan
    assert "Thời gian: ngày 12 tháng 8 năm 2020" in held
    assert "Hồ sơ chưa xếp theo tiêu chí. Xếp lại. 15/09/2020" in held
    assert "hạn chế và kiến nghị …" in form


async def test_the_clusters_report_gathers_movement_ranking_and_proposals(
    tmp_path: Path, visit: Visit
) -> None:
    figures = (p.ExampleFigure(name_vi="Số hộ", value=Decimal(64)),)
    example = HOMESTAY.model_copy(update={"figures": figures})
    events = (
        (unit("LCA"), example),
        (unit("LCH"), PLAN),
        (unit("SLA"), FOUND),
        (unit("CBG"), MENDED),
    )
    [report] = await told(
        tmp_path,
        visit,
        *events,
        under=("/van-ban/bao-cao-tong-ket/ca-nam",),
        after=(spring, autumn, conference),
    )
    assert "Mọi hộ đều có thu nhập. Số hộ: 64" in report
    assert "Cao Bằng: Hồ sơ chưa xếp theo tiêu chí. Đã khắc phục" in report
    assert "1 Sở Văn hóa, Thể thao và Du lịch Lào Cai 98,0 97,0 1,5 0,0 98,5" in report
    assert (
        "Cờ thi đua của Bộ: Sở Văn hóa, Thể thao và Du lịch Lào Cai; Sở Văn hóa, Thể thao và Du lịch Lai Châu; Sở Văn hóa, Thể thao và Du lịch Lạng Sơn"
        in report
    )


async def test_no_paper_is_drafted_for_what_the_authority_refused_or_revoked(
    tmp_path: Path, visit: Visit
) -> None:
    refused = b.RecognitionRefused(office="deputy", unit="LCA", reason="Bầu lại", decided_on=DAY)
    revoked = CommendationRevoked(
        unit="LCA",
        commendation=RESCUE.commendation,
        decision="QĐ 9",
        decided_on=DAY,
        reason="Khai sai",
    )
    events = (MINISTRY, refused), (unit("LCA"), RESCUE), (MINISTRY, DECIDED), (MINISTRY, revoked)
    listed, decision = await told(
        tmp_path, visit, *events, under=("/van-ban", "/van-ban/cong-nhan/ca-nam")
    )
    assert "đột xuất" not in listed
    assert "Cụm trưởng: Sở Văn hóa, Thể thao và Du lịch Lai Châu." in decision
    assert "Lào Cai" not in decision


async def test_a_half_year_report_has_no_result_of_the_autumn(tmp_path: Path, visit: Visit) -> None:
    events = (
        (
            unit(code),
            p.TargetResultReported(unit=code, target="du-khach", value=Decimal("87.5"), as_of=day),
        )
        for code, day in (("LCA", DAY), ("HGI", date(2020, 6, 30)))
    )
    under = [f"/van-ban/bao-cao-{one}" for one in ("6-thang/LCA", "6-thang/HGI", "nam/LCA")]
    reports = await told(tmp_path, visit, *events, under=under)
    assert ["87,5 nghìn lượt" in one for one in reports] == [False, True, True]


@pytest.mark.everyday("papers")
async def test_criteria_stand_in_the_order_of_the_scoring_table_and_not_of_the_alphabet(
    tmp_path: Path, visit: Visit
) -> None:
    rules = rulebook()
    scoring = rules.scoring.model_copy(update={"criteria": rules.scoring.criteria[::-1]})
    turned = rules.model_copy(update={"version": 2, "scoring": scoring})
    [page] = await told(
        tmp_path, visit, (unit("LCH"), turned), under=("/don-vi/LCA",), after=(spring, autumn)
    )
    first, *_, last = (page.index(f" {one.code} {one.name_vi}") for one in scoring.criteria)
    assert first < last


async def test_the_address_of_a_kind_opens_its_only_document_or_else_the_list(
    client: httpx.AsyncClient,
) -> None:
    documents = f"/nam/{CYCLE}/van-ban"
    only = await client.get(f"{documents}/bien-ban-hoi-nghi")
    several = await client.get(f"/en{documents}/bien-ban-kiem-phieu")
    assert (only.status_code, only.url.path) == (200, f"{documents}/bien-ban-hoi-nghi/hoi-nghi")
    assert (several.status_code, several.url.path) == (200, f"/en{documents}")


async def test_a_page_keeps_the_line_breaks_of_a_cell_and_opens_a_code_with_a_dot(
    tmp_path: Path, visit: Visit
) -> None:
    found = FOUND.shortcomings[0].model_copy(update={"found": "1. <b>\n2. Hai"})
    log = Entries()
    founding(log)
    spring(log)
    log.publish_event(unit("LCH"), PLAN.model_copy(update={"inspection": "dot.1"}))
    log.publish_event(
        unit("SLA"), FOUND.model_copy(update={"inspection": "dot.1", "shortcomings": (found,)})
    )
    with followed(log, tmp_path) as engine:
        async with visit(site_on(engine)) as reader:
            page = await reader.get(f"/nam/{CYCLE}{MINUTES}/dot.1")
    assert "1. &lt;b&gt;<br>2. Hai" in page.text
