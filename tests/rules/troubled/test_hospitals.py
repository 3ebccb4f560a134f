"""
What the readers say after a setback, in the two invented years of a bloc of hospitals in ``hospitals.jsonl``.

In January 2025 the deputy is refused recognition, and another is elected without a meeting. In summer last year's flag
is downgraded, one hospital merges and another joins. After the conference, a deduction makes a second ranking.
"""

import csv
from io import StringIO

import pytest

from tests.rules.troubled.written_years import mails_between, site_on, text

YEARS = "/nam/UBVS/KBV"
EXEMPT = "là thành viên từ ngày 01/08/2025"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    return site_on("hospitals", tmp_path_factory)


async def test_no_unit_is_named_for_a_dossier_before_the_first_proposal(site):
    page = await text(site, f"{YEARS}/2025?as_of=2025-11-28")

    assert "20/12/2025 (các đơn vị được đề nghị khen thưởng)" in page
    assert "20/12/2025: các đơn vị được đề nghị khen thưởng" in page


async def test_a_replaced_ranking_keeps_its_exemption(site):
    page = await text(site, f"{YEARS}/2025/xep-hang?version=1")

    # The notice about the filed minutes could quote the sentence too, as a removed one.
    assert page.count(EXEMPT) == 1
    assert "đúng hạn. →" not in page


async def test_filed_minutes_do_not_lose_an_exemption_to_a_later_ranking(site):
    assert EXEMPT not in await text(site, f"{YEARS}/2025?as_of=2025-12-10")


@pytest.mark.parametrize("page", ["", "/bo-phieu"])
async def test_the_members_are_told_to_elect_again_until_they_have(site, page):
    refused = await text(site, f"{YEARS}/2025{page}?as_of=2025-01-11")

    assert "Đang khuyết Phó Trưởng khối" in refused
    assert "cơ quan chủ trì giao" not in refused
    assert "Đang khuyết" not in await text(site, f"{YEARS}/2025{page}")


async def test_a_new_election_is_no_further_round_of_the_conference(site):
    page = await text(site, f"{YEARS}/2024/hoi-nghi")

    assert "Phó Trưởng khối 2025, cuộc bỏ phiếu mới" in page
    assert "Biểu quyết không qua hội nghị: Phó Trưởng khối năm 2025, lần 2" in page


async def test_the_conference_page_has_the_votes_that_were_cast_in_the_hall(site):
    assert "BV Phổi Thông Xanh | 5 | 4 | ✓ Đạt" in await text(site, f"{YEARS}/2024/hoi-nghi")


async def test_a_download_of_the_board_has_each_state_alone(site):
    answer = await site.visitor().get(f"{YEARS}/2024?bang=tien-do.csv")
    head, *rows = csv.reader(StringIO(answer.text))
    steps = [place for place, name in enumerate(head) if name.startswith("Báo cáo năm")]

    assert {row[place] for row in rows for place in steps} == {"✓ Đã xong", "⚠ Hoàn thành quá hạn"}


@pytest.mark.parametrize(
    ("day", "next_day", "sentence"),
    [
        ("2025-01-10", "2025-01-11", "cần tổ chức bầu bổ sung"),
        ("2025-06-16", "2025-06-17", "Tiền thưởng mới là 7.020.000 đồng"),
    ],
)
def test_mail_says_what_follows_from_the_authoritys_decision(tmp_path, day, next_day, sentence):
    mails = mails_between("hospitals", tmp_path, day, next_day, "BDK")

    assert sentence in mails["BDK"].body
