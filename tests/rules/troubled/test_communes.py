"""
Statements about setbacks that the generated years do not have, in the invented year of ``communes.jsonl``.

Its conference is adjourned, and the chair that it elects is refused. Nam Hà declines the pledge and merges with a shortcoming
unmended, and Long Điền joins and signs later. The pledge continues into the next year.
"""

import pytest

from tests.rules.troubled.written_years import site_on, text

YEAR = "/nam/UBSL/K7/2025"
NEXT = "/nam/UBSL/K7/2026"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    return site_on("communes", tmp_path_factory)


async def api(site, route):
    return (await site.visitor().get(f"/v1/cycles/UBSL/K7/{route}")).json()["data"]


async def test_an_adjourned_conference_has_both_its_dates(site):
    minutes = await text(site, f"{YEAR}/van-ban/bien-ban-hoi-nghi/tk")
    assert "09 tháng 12 năm 2025; sau khi tạm hoãn, họp lại vào 08 giờ 00, ngày 11" in minutes
    first, resumed = minutes.partition("4. Chủ trì")[0].split("Khi họp lại vào 08 giờ 00, ngày 11")
    assert "An Phú" not in first.partition("Vắng mặt:")[2]
    assert "An Phú" in resumed.partition("Vắng mặt:")[2]
    assert "hội nghị ngày 11 tháng 12" in await text(site, f"{YEAR}/van-ban/phieu-bau/co")
    assert "họp lại 11/12/2025" in await text(site, f"{YEAR}/bo-phieu")
    assert "họp lại ngày 11/12/2025" in await text(site, f"{YEAR}/hoi-nghi")


async def test_a_refused_chair_is_replaced_by_a_new_election(site):
    assert "Xã An Phú tổ chức bầu lại Cụm trưởng" in await text(site, "/ban-lam-viec/UBSL")
    assert "Cụm trưởng 2026, vòng 2" not in await text(site, f"{YEAR}/hoi-nghi")
    assert (await api(site, "2026/pledge"))["chair"] is None


@pytest.mark.parametrize("year", [YEAR, NEXT])
async def test_a_pledge_has_the_same_parties_and_dates_in_each_of_its_years(site, year):
    paper = await text(site, f"{year}/van-ban/giao-uoc/ca-nam")
    original, _, later = paper.partition("Đơn vị tham gia giao ước sau")
    assert "Kim Bôi" in original
    assert "Nam Hà, lý do" in original
    assert "Long Điền" not in original
    assert "Long Điền" in later
    page = await text(site, f"{year}/giao-uoc")
    assert "Ký kết 14/03/2025" in page
    assert "12/03/2025 *" in page


async def test_nothing_is_asked_that_the_judges_would_refuse(site):
    assert (await api(site, "2025/board"))["next"] == []


async def test_the_clusters_report_keeps_a_former_members_shortcoming(site):
    report = await text(site, f"{YEAR}/van-ban/bao-cao-tong-ket/ca-nam")
    assert "Nam Hà" in report.partition("Qua kiểm tra phong trào thi đua")[2]


async def test_no_decision_is_due_after_a_lost_council_vote(site):
    steps = {
        one["unit"]: [limit["step"] for limit in one["limits"]]
        for one in await api(site, "2025/dossiers")
    }
    assert "decide" in steps["CA"]
    assert "decide" not in steps["AN"]
    for address in (YEAR, f"{YEAR}/don-vi/AN"):
        assert "không đủ số phiếu tán thành" in await text(site, address)


async def test_a_renaming_names_the_unit_by_its_old_name(site):
    answer = await site.visitor().get("/v1/timeline?type=unit-renamed")
    assert "Đơn vị Xã Cát Sơn đổi tên thành" in answer.text
