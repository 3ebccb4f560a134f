"""Agreed scores, claims and computed points in the generated forms, on pages, in JSON and in documents."""

import re

from tests.portal.features.scoring.story_desk import YEAR, form_path, page, visitor_of
from tests.portal.support.html import Page
from tests.portal.support.open_desk import stopped_before
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.scenarios import accept
from tests.units.scoring import years
from tests.units.scoring.agreed_year import EXTENDED, ITEM, agreed_year, claim, protest
from tests.units.scoring.years import AT, CHAIR, UNIT, WHY, agreed
from thidua.contracts.units import ScoringClosed


def visitor(story, home):
    return visitor_of(story, home, years.log_of(story))


async def test_the_chair_enters_agreed_scores_and_answers_a_claim_in_generated_forms(tmp_path):
    story = years.ruled(
        years.rulebook(bonus_items=(ITEM,)), agreed_scores=True, outside_scorers=True
    )
    accept(story, AT, CHAIR, agreed("SLA", scorer="Sở Tài chính"))
    accept(story, AT, UNIT, claim(4))
    typed = {f"scores/{n}/criterion": code for n, code in enumerate("134")}
    async with visitor(story, tmp_path) as client:
        path = await form_path(client, "LCH", "scores-agreed")
        form = await page(client, path)
        review = await page(
            client, path, typed | {"scores/0/points": "31,5", "scores/1/value": "75"}
        )
        answer = await page(client, await form_path(client, "LCH", "points-adjusted"))
        claims = await page(client, "/ban-lam-viec/LCH")
        unit = Page.read(await page(client, f"{YEAR}/don-vi/SLA")).text
        board = (await client.get(f"/v1/cycles/{year.CYCLE}/board")).json()["data"]

    assert 'name="scores/2/value"' in form
    assert 'value="0,0"' not in form
    assert "thidua.units.scores-agreed.v1" in review
    assert WHY in answer
    assert ITEM.name_vi in claims
    for text in ("cụm thống nhất (Sở Tài chính)", "20,0 (50/100)", "15,0 (95)", "chờ trả lời"):
        assert text in unit
    cells = next(row["cells"] for row in board["rows"] if row["unit"] == "SLA")
    assert {cell["step"] for cell in cells if cell["state"] == "not-needed"} >= {
        "self-score",
        "cross-check",
    }


async def test_every_view_shows_the_points_that_the_extended_deadline_gives(tmp_path):
    story = years.checked()
    accept(story, AT, year.MINISTRY, EXTENDED)
    accept(story, AT, UNIT, protest("kn", "3"))
    async with visitor(story, tmp_path) as client:
        scores = (await client.get(f"/v1/cycles/{year.CYCLE}/scores/SLA")).json()["data"]
        minutes = Page.read(await page(client, f"{YEAR}/van-ban/bien-ban-kiem-tra/SLA")).text
        answer = await page(client, await form_path(client, "LCH", "protest-resolved"))

    assert [(one["points"], one["ground"]) for one in scores["criteria"]][1] == ("5.0", "computed")
    assert "Tổng cộng 70,0 70,0" in minutes
    assert 'name="value"' in answer


async def test_an_outside_scorer_is_chosen_in_the_plan_and_finds_its_task_on_its_desk(tmp_path):
    story = years.ruled(outside_scorers=True)
    accept(story, AT, year.MINISTRY, year.unit("NGOAI", "Ngoài cụm"))
    accept(story, AT, CHAIR, years.plan(SLA="NGOAI", LCH="SLA"))
    async with visitor(story, tmp_path) as client:
        plan = await page(client, await form_path(client, "LCH", "cross-check-planned"))
        check = await page(client, await form_path(client, "NGOAI", "cross-check-recorded"))

    assert plan.count('value="NGOAI"') > plan.count('/checks" value="NGOAI') == 0
    assert 'name="findings/0/points"' in check


async def test_a_ranking_of_agreed_scores_claims_no_cross_check(tmp_path):
    story = agreed_year()
    accept(story, AT, CHAIR, ScoringClosed())
    async with visitor(story, tmp_path) as client:
        for path, before in (("xep-hang", "Tự chấm"), ("van-ban/xep-hang/ca-nam", "Đơn vị")):
            assert f"{before} Điểm chấm" in Page.read(await page(client, f"{YEAR}/{path}")).text


async def test_under_judge_3_the_forms_publish_the_versions_that_it_accepts(tmp_path):
    story = scenarios.under(3, years.ruled())
    position = next(n for n, event in enumerate(story.events, 1) if "rulebook" in event.type)
    async with visitor(story, tmp_path) as client:
        for path in (
            f"/ban-lam-viec/LCH/dinh-chinh.{position:08}",
            await form_path(client, "LCH", "rulebook-adopted"),
        ):
            form = await page(client, path)
            assert 'name="scoring/rounding"' in form
            assert "scoring/capped" not in form


async def test_before_a_ranking_a_cross_checked_score_is_locked_and_names_its_correction(tmp_path):
    desk = stopped_before(tmp_path, lambda line: "scoring-closed" in line.type)
    async with desk.visitor() as client:
        tab = await page(client, f"/ban-lam-viec/LCH/nam/{year.CYCLE}/diem")

    assert "Điểm này lấy từ biên bản chấm chéo" in tab
    assert not re.search(r'<input name="cum-cham/SLA/(?!thuong|tru)', tab)
