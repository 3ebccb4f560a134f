"""Pages state the rule that was applied to a tie, and list outdated results."""

from tests.ballots import conference_2020 as conf
from tests.ballots import year_2020 as year
from tests.ballots.conference_2020 import book, question
from tests.ballots.remedies.awarded_flag import award_flag, one_flag
from tests.ballots.remedies.stories import CYCLE, publish, rank_again, vote, withdraw
from tests.ballots.voting import ties
from tests.ballots.year_2020 import CHAIR
from tests.portal.support.story_pages import fetch
from thidua.contracts.registry import upcast
from thidua.contracts.rulebook import TieRule, TieRuleV2

YEAR = f"/nam/{CYCLE}"


async def test_a_revote_is_described_without_a_threshold(tmp_path):
    story = conf.ready(rulebook=book(question("co-bo", form="agree", places=1)))
    vote(story, "co-bo", {"LCA": 7, "LSN": 7})
    vote(story, "co-bo", {"LCA": 3, "LSN": 2}, "co-2", previous="co-bo")
    for text in await fetch(
        story, tmp_path, f"{YEAR}/bo-phieu/co-2", f"{YEAR}/bo-phieu/co-2/bien-ban"
    ):
        assert "vòng này không áp dụng tỷ lệ" in text
        assert "Tỷ lệ cần đạt" not in text
        assert "đủ tỷ lệ nhưng" not in text


async def test_drawn_lots_are_not_called_a_choice_of_the_conference(tmp_path):
    story = ties.voted(ties=(TieRule(by="base"), TieRuleV2(by="lots")))
    publish(story, ties.decision("SLA"), CHAIR)
    (page,) = await fetch(story, tmp_path, f"{YEAR}/bo-phieu/co-bo")
    assert "bốc thăm tại hội nghị, chọn được" in page


async def test_the_ranking_names_all_equal_leaders_and_claims_no_lots(tmp_path):
    story = conf.ready()
    ranking = upcast(year.ranking())
    rows = tuple(
        row.model_copy(update={"rank": 1, "tie": "lots"}) if row.rank <= 2 else row
        for row in ranking.rows
    )
    story.given(
        story.events[-1].rx,
        "/services/units",
        ranking.model_copy(update={"version": 2, "rows": rows}),
    )
    (page,) = await fetch(story, tmp_path, f"{YEAR}/xep-hang")
    assert "Lai Châu cùng đứng đầu với 98,5 điểm" in page
    assert "phân định theo bốc thăm" not in page


async def test_pages_and_the_api_list_outdated_results(tmp_path):
    story = one_flag()
    opening = vote(story, "co-bo", {"LCA": 7})
    award_flag(story)
    rank_again(story)
    withdraw(story, opening)
    paths = ("", "/xep-hang", "/bo-phieu", "/khen-thuong", "/bo-phieu/co-bo")
    *pages, minutes, listed = await fetch(
        story,
        tmp_path,
        *(YEAR + path for path in paths),
        f"{YEAR}/bo-phieu/co-bo/bien-ban",
        f"/v1/cycles/{CYCLE}/outdated",
    )
    for page in pages:
        assert "Kết quả cần xem lại" in page
        assert "Quyết định tặng Cờ thi đua" in page
    assert "Cơ quan chủ trì đã hủy cuộc bỏ phiếu: Nhập nhầm" in pages[-1]
    assert "(cơ quan chủ trì đã hủy): Nhập nhầm" in minutes
    assert [item["kind"] for item in listed] == [
        "ballot",
        "proposal",
        "approval",
        "award",
    ]
