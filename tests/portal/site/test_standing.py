"""Pages tell how things stand now: who holds a flag, what a dossier lacks, that a year is over."""

from datetime import date
from pathlib import Path

import pytest

from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.year.board import read_progress_board
from tests.portal.support.html import Page
from tests.portal.support.sites import Visit, followed, site_on
from tests.portal.support.story_sites import DAY, told
from tests.reporting.entries import CYCLE, MINISTRY, Entries, unit
from tests.reporting.year import (
    FLAG,
    NEXT,
    PRAISE,
    SHA,
    autumn,
    conference,
    founding,
    regulation,
    spring,
)
from tests.support.story import local
from tests.units import year_2020
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
lazy from thidua.contracts.base import EventData


def given(code: str, award: str = FLAG) -> b.AwardDecided:
    return b.AwardDecided(unit=code, award=award, decision="QĐ 1", decided_on=DAY, reward=0)


REVOKED = b.AwardRevoked(unit="LCH", award=FLAG, decision="QĐ 2", decided_on=DAY, reason="Khai sai")


@pytest.mark.parametrize(
    ("next_year", "holder", "year"),
    [
        ((given("LCH", PRAISE),), "Sở VHTTDL Lào Cai", 2020),
        ((given("LCH"),), "Sở VHTTDL Lai Châu", 2021),
        ((given("LCH"), REVOKED), "không có đơn vị nào", 2021),
    ],
)
async def test_a_flag_stays_with_its_holder_until_it_is_conferred_anew(
    tmp_path: Path, visit: Visit, next_year: tuple[EventData, ...], holder: str, year: int
) -> None:
    log = Entries()
    founding(log)
    spring(log)
    log.publish_event(MINISTRY, given("LCA"))
    log.publish_event(MINISTRY, regulation().model_copy(update={"year": 2021}))
    for data in (u.CycleOpened(), *next_year):
        log.publish_event(MINISTRY, data, NEXT)
    with followed(log, tmp_path) as engine:
        async with visit(site_on(engine)) as reader:
            text = Page.read((await reader.get("/cum/BVHTTDL/BGPB")).text).text
    assert f"{holder}, theo kết quả năm {year}" in text.replace(" ,", ",")
    assert text.count("theo kết quả") == 1


async def test_the_board_marks_a_winner_whose_flag_was_taken_back(
    tmp_path: Path, visit: Visit
) -> None:
    events = (MINISTRY, given("LCH")), (MINISTRY, REVOKED)
    [page] = await told(tmp_path, visit, *events, under=("",), after=(spring, autumn, conference))
    assert "; Đã thu hồi Sở VHTTDL Lai Châu" in page


@pytest.mark.parametrize("closed", [False, True])
async def test_a_closed_year_asks_nobody_for_a_step_that_was_missed(
    tmp_path: Path, visit: Visit, closed: bool
) -> None:
    # An unrelated event brings the open year to November too, when the reports are in season.
    events = [(MINISTRY, year_2020.unit("MOI", "Mới"))]
    if closed:
        events.append((MINISTRY, u.CycleClosed(reason="Giải thể")))
    year, own = await told(tmp_path, visit, *events, under=("", "/don-vi/LCA"))
    asks = ["Làm những việc còn lại" in own, "đang thực hiện" in year, "đến hết ngày" in year]
    assert asks == [not closed] * 3
    assert ("đã kết thúc ngày 21/11/2020" in year) == closed


async def test_what_a_dossier_lacks_is_said_before_it_is_returned(
    tmp_path: Path, visit: Visit
) -> None:
    asked = (u.RequiredPaper(kind="bien-ban", name_vi="Biên bản họp"),)
    sent = (b.Document(kind="to-trinh", name="Tờ trình", sha256=SHA),)
    for page in await told(
        tmp_path,
        visit,
        (MINISTRY, u.DossierRequirementsSet(year=2020, basis="QĐ 45", papers=asked)),
        (unit("LCA"), b.DossierSubmitted(unit="LCA", titles=(FLAG,), documents=sent)),
        under=("/ho-so", "/don-vi/LCA"),
    ):
        assert "còn thiếu Biên bản họp." in page
        assert "không hồ sơ nào" not in page


def test_who_joins_in_the_spring_of_a_school_year_is_on_its_board(tmp_path: Path) -> None:
    log = Entries()
    founding(log)
    school = Organisation(first_month=9)
    log.publish_event(
        MINISTRY, u.ClusterOrganised(cluster="BGPB", year=2020, basis="QĐ 1", organisation=school)
    )
    log.publish_event(MINISTRY, year_2020.unit("MOI", "Mới"))
    log.publish_event(
        MINISTRY,
        u.MembershipStarted(cluster="BGPB", unit="MOI", valid_from=date(2021, 2, 1), basis="QĐ 2"),
    )
    with followed(log, tmp_path) as engine, read_snapshot(engine) as read:
        assert "MOI" in [
            row.unit for row in read_progress_board(read, CYCLE, local("2021-03-01 08:00")).rows
        ]
