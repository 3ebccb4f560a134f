"""A draft decision proposes only what the judge can still accept."""

import pytest

from services.portal.papers.legal_bases import decision_number
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.authority_work import count_pending_authority_tasks
from services.reporting.read_models.awards.award_queries import read_awards
from services.reporting.read_models.year.cycles import all_cycles
from tests.portal.features.papers.changed_year import (
    CYCLE,
    PAPERS,
    YEAR,
    event,
    line_of,
    site_before,
    text,
)

DRAFT = f"{PAPERS}/quyet-dinh/bang-khen-bo"
DECISION = line_of("award-decided")
NAMES = ("Sơn La", "Hà Giang", "Điện Biên", "Cao Bằng")


def council(votes, **fields):
    data = line_of("council-voted", title="bang-khen-bo").data | {
        "votes": votes,
        "chair_agrees": [],
    }
    return event("BVHTTDL", "ballots.council-voted.v1", data, **fields)


async def recipients(site, query=""):
    paper = await text(site, DRAFT + query, "//article")
    return [name for name in NAMES if name in paper]


async def test_a_draft_leaves_out_rejected_units_and_its_page_says_why(tmp_path):
    failed = {"unit": "CBG", "result": "not-qualified", "reason": "Không đủ thành tích"}
    appraisal = event("BVHTTDL", "ballots.dossier-appraised.v1", failed)
    with site_before(
        tmp_path, DECISION, appraisal, council({"DBN": 3}), council({"SLA": 19})
    ) as site:
        assert await recipients(site) == ["Sơn La", "Hà Giang"]
        assert "tổng cộng 5.960.000 đồng" in await text(site, DRAFT)
        for path in (DRAFT, PAPERS):
            page = await text(site, path)
            assert "Cao Bằng, vì hồ sơ được thẩm định là chưa đủ điều kiện" in page
            assert "Điện Biên, vì không đủ số phiếu" in page
        assert "không đủ số phiếu" in await text(site, f"/nam/{CYCLE}/khen-thuong")
        assert await recipients(site, f"?as_of={len(site.door.raw) - 3}") == [*NAMES]
        with read_snapshot(site.engine) as read:
            awards = read_awards(read, CYCLE)
            work = count_pending_authority_tasks(read, all_cycles(read))
    assert work[CYCLE]["decide"] == len(awards.rows) - 2
    sessions = [set(one["votes"]) for one in awards.council if one["title"] == "bang-khen-bo"]
    assert sessions == [{"HGI", "CBG"}, {"DBN"}, {"SLA"}]


async def test_a_unit_returns_to_the_draft_when_the_council_votes_again(tmp_path):
    with site_before(tmp_path, DECISION, council({"DBN": 3}), council({"DBN": 20})) as site:
        assert await recipients(site) == [*NAMES]


async def test_a_draft_leaves_out_a_suspended_unit_whose_award_the_judge_refuses(tmp_path):
    data = {"unit": "DBN", "reason": "Đang thanh tra", "basis": "Công văn số 5"}
    suspension = event("BVHTTDL", "units.unit-suspended.v1", data)
    refused = {"data": line_of("award-decided", unit="DBN").data, "expect": "NOT_ELIGIBLE"}
    issued = line_of("regulation-issued", year=2020)
    stricter = issued.model_copy(update={"data": issued.data | {"suspended": "not-considered"}})
    lines = list(YEAR.lines)
    lines[lines.index(issued)] = stricter
    with site_before(tmp_path, DECISION, suspension, refused, year=lines) as site:
        assert "Điện Biên" not in await text(site, DRAFT, "//article//table")
        assert "Điện Biên, vì đơn vị đang bị tạm dừng" in await text(site, DRAFT)


async def test_no_decision_is_drafted_if_every_unit_was_rejected(tmp_path):
    lost = council(dict.fromkeys(("SLA", "HGI", "DBN", "CBG"), 3))
    with site_before(tmp_path, DECISION, lost) as site:
        assert (await site.visitor().get(DRAFT)).status_code == 404
        assert (await text(site, PAPERS)).count("Không đưa vào dự thảo") == 4


@pytest.mark.parametrize(
    ("reference", "number"),
    [
        ("QĐ 77/QĐ-UBND ngày 20/01/2025", "77/QĐ-UBND"),
        ("Quyết định số: 77/QĐ - UBND, ngày 20/01/2025", "77/QĐ - UBND"),
        ("Số 77/QĐ-BYT của Bộ trưởng", "77/QĐ-BYT"),
        ("Quyết định khen thưởng 77/2025/QĐ-BYT", "77/2025/QĐ-BYT"),
        ("77a", "77a"),
        ("Quyết định của Bộ trưởng", ""),
        ("Quyết định ngày 20/01/2025", ""),
        ("Quyết định khen thưởng năm 2025", ""),
    ],
)
def test_only_a_number_is_printed_as_a_decisions_number(reference, number):
    assert decision_number(reference) == number
