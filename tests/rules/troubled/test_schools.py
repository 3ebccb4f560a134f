"""
Statements about what changes after a conference, in the invented school year of ``schools.jsonl``.

A score is corrected, an award downgraded and a commendation revoked. Võ Thị Sáu is recognised as next year's deputy and merges
before that year begins, and Lê Quý Đôn is renamed.
"""

import pytest

from tests.portal.support.open_desk import OpenDesk
from tests.rules.troubled.written_years import read_year, site_on, text

YEAR = "/nam/SGD/C3/2025"
NEXT = "/nam/SGD/C3/2026"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    return site_on("schools", tmp_path_factory)


async def test_a_downgrade_names_the_award_that_it_replaces_and_no_proposer(site):
    paper = await text(site, f"{YEAR}/van-ban/quyet-dinh/giay-khen-lan-2")
    assert "900/QĐ-UBND" in paper.partition("này thay cho")[2]
    assert "Theo đề nghị của Cụm" not in paper


async def test_a_year_does_not_count_the_signatories_that_left_before_it_began(site):
    assert "5/5 đơn vị đã ký" in await text(site, f"{NEXT}/giao-uoc")
    board = await site.visitor().get("/v1/cycles/SGD/C3/2026/board")
    assert len(board.json()["data"]["rows"]) == 5


async def test_a_continued_pledge_alone_does_not_end_the_first_stage(site):
    assert "Giao ước: đang thực hiện" in (await text(site, NEXT)).replace(" :", ":")


async def test_an_approval_without_a_conference_names_none(site):
    assert "Được thông qua ngày 18/06/2026" in await text(site, f"{YEAR}/xep-hang")


async def test_a_later_merger_changes_neither_the_recognition_nor_the_slip(site):
    assert "Võ Thị Sáu" in await text(site, f"{NEXT}/van-ban/cong-nhan/ca-nam")
    slip = await text(site, f"{YEAR}/van-ban/phieu-bau/deputy")
    assert "Võ Thị Sáu" in slip
    assert "nhiều nhất 2 đơn vị" in slip


async def test_a_ranking_that_the_conference_never_saw_does_not_correct_its_minutes(site):
    note = await site.visitor().get(f"{YEAR}/van-ban/dinh-chinh-bien-ban/tk")
    assert note.status_code == 404


async def test_the_reward_of_a_revoked_commendation_is_marked(site):
    assert "1.410.000 đồng (đã bị thu hồi)" in await text(site, f"{YEAR}/khen-thuong")


async def test_a_unit_that_declined_the_pledge_has_no_targets(site):
    assert "ít nhất 98%" in await text(site, f"{YEAR}/van-ban/bao-cao-6-thang/LQ")
    assert "ít nhất 98%" not in await text(site, f"{YEAR}/van-ban/bao-cao-6-thang/TP")


async def test_the_minutes_list_a_consent_by_their_own_ranking_and_not_by_a_later_one(site):
    ranking = await text(site, f"{YEAR}/van-ban/xep-hang/ca-nam")
    minutes = await text(site, f"{YEAR}/van-ban/bien-ban-hoi-nghi/tk")
    consent = minutes.partition("thống nhất đề nghị tặng cho")[2]
    assert ranking.index("Hùng Vương") < ranking.index("Võ Thị Sáu")
    assert consent.index("Võ Thị Sáu") < consent.index("Hùng Vương")


async def test_a_later_ranking_that_breaks_a_tie_does_not_change_the_minutes(tmp_path):
    year = read_year("schools")
    [rulebook] = [line for line in year.lines if ".rulebook-adopted." in line.type]
    rulebook.data["ties"] = [{"by": "conference"}]
    penalty, correction = (line for line in year.lines if ".points-adjusted." in line.type)
    penalty.data["points"] = "2"
    correction.data["points"] = "1"
    site = OpenDesk(tmp_path, lambda line: ".dossier-submitted." in line.type, year)
    ranking = await text(site, f"{YEAR}/van-ban/xep-hang/ca-nam")
    minutes = await text(site, f"{YEAR}/van-ban/bien-ban-hoi-nghi/tk")
    consent = minutes.partition("thống nhất đề nghị tặng cho")[2]
    assert ranking.index("Võ Thị Sáu") < ranking.index("Hùng Vương")
    assert consent.index("Hùng Vương") < consent.index("Võ Thị Sáu")
