"""
Sentences about a rule or a reason, in the two invented years of a provincial block in ``an_son.jsonl``.

In 2024 the economic zone's board reports late, and a tied vote is repeated. In 2025 the planning department is merged,
and a score is corrected after scoring was closed.
"""

import pytest

from tests.rules.troubled.written_years import mails_between, site_on, text

YEARS = "/nam/UBND-AS/KTKT"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    return site_on("an_son", tmp_path_factory)


@pytest.fixture(scope="module")
def conference_mails(tmp_path_factory):
    """The mails about the conference of 2024, by recipient."""
    folder = tmp_path_factory.mktemp("conference")
    return mails_between("an_son", folder, "2024-12-10", "2024-12-11", "UBND-AS", "SXD")


async def reasons(site, route, unit):
    answer = await site.visitor().get(f"/v1/cycles/UBND-AS/KTKT/{route}")
    [row] = [row for row in answer.json()["data"]["rows"] if row["unit"] == unit]
    return [(one["kind"], one["points"], one["reason"]) for one in row["reasons"]]


async def test_a_mail_describes_each_round_of_a_vote_as_its_page_does(site, conference_mails):
    body = conference_mails["SXD"].body
    lines = [line for line in body.splitlines() if line.startswith("- Kết quả “Bằng khen")]
    for line, ballot in zip(lines, ("bk-1", "bk-2"), strict=True):
        outcome = line.partition("”: ")[2]
        page = await text(site, f"{YEARS}/2024/bo-phieu/{ballot}")
        # The page has the name that the department took in the following year.
        outcome = outcome.replace("Sở NN&PTNT", "Sở NN&MT")
        assert [one for one in outcome.split(". ") if one not in page] == []
    assert "Bỏ phiếu lại giữa: Sở Xây dựng" in lines[0]
    assert "không áp dụng tỷ lệ" in lines[1]


async def test_the_timeline_names_no_threshold_for_a_revote(site):
    answer = await site.visitor().get("/su-kien?subject=UBND-AS/KTKT/2024")
    assert "lần 2”: bỏ phiếu lại, không áp dụng tỷ lệ" in answer.text
    assert "lần 2”: cần" not in answer.text


def test_a_mail_asks_for_an_action_in_the_clusters_own_terms(conference_mails):
    mail = conference_mails["UBND-AS"]
    assert mail.subject.startswith("Đề nghị công nhận Khối trưởng, Khối phó")
    assert "Đề nghị quý cơ quan công nhận Khối trưởng, Khối phó tại:" in mail.body
    assert "Cụm" not in mail.subject + mail.body


async def test_the_ranking_explains_the_points_that_a_late_report_cost(site):
    reason = "Nộp báo cáo năm ngày 18/11/2024, muộn 3 ngày"
    assert await reasons(site, "2024/ranking", "BQL") == [("computed", "3.0", reason)]
    assert reason in await text(site, f"{YEARS}/2024/xep-hang")
    assert await reasons(site, "2024/ranking", "SKC") == []


async def test_each_version_of_a_ranking_keeps_its_own_reasons(site):
    assert await reasons(site, "2025/ranking?version=1", "SNN") == [
        ("cross-check", "12.0", "Chỉ số cải cách hành chính thấp")
    ]
    assert await reasons(site, "2025/ranking", "SNN") == [
        ("correction", "14.5", "Tính lại theo chỉ số năm 2025")
    ]


async def test_a_row_of_scores_is_labelled_only_with_a_reason_that_all_its_units_have(site):
    table = await text(site, f"{YEARS}/2024/diem")
    assert "Điểm thưởng (thuong-1)" in table
    assert "Thu ngân sách vượt dự toán" not in table
    assert "Không tham gia hoạt động an sinh của Khối" in table


async def test_a_recognition_has_the_number_and_date_of_its_one_decision(site):
    # The last line, which recognises the deputy of 2026, is not played.
    assert "80/QĐ-UBND" not in await text(site, f"{YEARS}/2026/van-ban/cong-nhan/ca-nam")
    recognised = await site.visitor().get("/v1/cycles/UBND-AS/KTKT/2025/officers")
    position = max(
        step["position"]
        for step in recognised.json()["data"]["history"]
        if step["basis"] == "95/QĐ-UBND"
    )
    paper = await text(site, f"{YEARS}/2025/van-ban/cong-nhan/ca-nam?as_of={position}")
    assert "Số: 95/QĐ-UBND" in paper
    assert "ngày 22 tháng 01 năm 2025" in paper
    # After the by-election, the paper is the decision on the new deputy alone.
    paper = await text(site, f"{YEARS}/2025/van-ban/cong-nhan/ca-nam")
    assert "95/QĐ-UBND" not in paper
    assert "Số: 410/QĐ-UBND" in paper
    assert "Công nhận Khối phó của" in paper


@pytest.mark.parametrize(("unit", "title"), [("TTR", "chánh thanh tra"), ("BQL", "trưởng ban")])
@pytest.mark.parametrize("paper", ["2024/van-ban/tu-cham-diem", "2025/van-ban/dang-ky"])
async def test_a_unit_signs_with_the_title_that_its_pledge_gives_its_head(site, paper, unit, title):
    printed = (await text(site, f"{YEARS}/{paper}/{unit}")).lower()
    assert title in printed
    assert "giám đốc" not in printed


async def test_a_merged_unit_has_nothing_to_come(site):
    sheet = await site.visitor().get(f"{YEARS}/2025/van-ban/tu-cham-diem/SKH")
    assert sheet.status_code == 404
    assert "Tổng cộng" in await text(site, f"{YEARS}/2024/van-ban/tu-cham-diem/SKH")
    years = await text(site, "/don-vi/SKH")
    assert "năm 2025" in years
    assert "năm 2026" not in years
    assert "Không xếp hạng: không còn là" in await text(site, f"{YEARS}/2025/don-vi/SKH")
    assert "Không xếp hạng: đơn vị không còn là" in await text(site, f"{YEARS}/2026/don-vi/SKH")
    assert "chưa được xếp hạng" in await text(site, f"{YEARS}/2026/don-vi/STC")
