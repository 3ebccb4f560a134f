"""
What the readers say after a setback, in the two invented years of a cluster of communes in ``song_lam.jsonl``.

In 2024 a returned dossier is never completed. In 2025 a deputy is refused recognition, and another is elected without a
meeting. The vote on the flag is annulled, and repeated at a second conference.
"""

import pytest

from services.reporting.read_models.outcome import read_cycle_outcome
from tests.rules.troubled.written_years import mails_between, site_on, text

YEARS = "/nam/SONGLAM/C3"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    return site_on("song_lam", tmp_path_factory)


@pytest.mark.parametrize(
    ("day", "next_day", "sentence"),
    [
        ("2025-01-10", "2025-01-11", "không công nhận Gia Hội"),
        (
            "2025-12-10",
            "2025-12-11",
            "không còn hiệu lực, kể cả đề nghị khen thưởng đối với Long Vĩ",
        ),
    ],
)
def test_members_are_mailed_when_a_mailed_result_is_undone(tmp_path, day, next_day, sentence):
    mails = mails_between("song_lam", tmp_path, day, next_day, "BI", "LO")

    assert sentence in mails["BI"].body
    assert sentence in mails["LO"].body


async def test_a_dossier_that_was_never_completed_still_lacks_its_paper(site):
    page = await text(site, f"{YEARS}/2024/ho-so")

    assert "Cát Sơn còn thiếu" in page
    assert "Không hồ sơ nào còn thiếu" not in page


def test_the_outcome_says_that_a_barred_proposal_is_rejected(site):
    awards = read_cycle_outcome(site.engine, "SONGLAM/C3/2024")["awards"]

    assert [one["progress"] for one in awards if one["state"] == "proposed"] == ["rejected"]


async def test_a_vote_without_a_meeting_is_not_placed_at_a_conference(site):
    page = await text(site, f"{YEARS}/2025/bo-phieu/cp2")

    assert "An Phú | Tán thành | đơn vị biểu quyết" in page


async def test_the_page_of_a_second_conference_says_what_the_first_one_voted_on(site):
    page = await text(site, f"{YEARS}/2025/hoi-nghi")

    assert "Hội nghị ngày 05/12/2025 đã biểu quyết" in page


async def test_a_refusal_does_not_date_the_milestone_of_the_awards(site):
    assert "Quyết định khen thưởng | 20/01/2026 | 20/01/2026" in await text(site, f"{YEARS}/2025")
