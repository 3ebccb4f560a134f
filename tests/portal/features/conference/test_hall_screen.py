"""The conference's screen in a browser, while the log moves on."""

import pytest
from playwright.sync_api import expect

from tests.portal.features.conference.hall import (
    half_a_minute_later,
    hands,
    open_first_vote,
    plan,
    ranked_cluster,
    take,
)
from tests.portal.features.workspace.grid_page import finish
from tests.portal.features.workspace.office import CYCLE

pytestmark = pytest.mark.page


def test_the_roll_call_follows_the_log_except_where_the_chair_has_edited_it(page, tmp_path):
    chair = finish(ranked_cluster(tmp_path)).unit("AA")
    absent = {"attends/DD": "absent", "attends/EE": "absent"}
    *opening, attendance = finish(plan(chair, absent))["events"]
    chair.send(opening)
    with chair.desk as desk:
        page.goto(desk.url(f"/ban-lam-viec/AA/hoi-nghi/{CYCLE}"))
        edited = page.locator("[name='attends/CC']")
        edited.select_option("remote")
        chair.send([attendance])
        for name in absent:
            expect(page.locator(f"[name='{name}']")).to_have_value("absent")
        expect(edited).to_have_value("remote")
        # The screen would report that its server has stopped.
        page.close()


def test_a_winners_long_name_does_not_widen_a_phones_page(page, tmp_path):
    chair = finish(ranked_cluster(tmp_path)).unit("AA")
    finish(open_first_vote(chair))
    finish(take(chair, hands("CC")))
    with half_a_minute_later():
        finish(take(chair))
    page.set_viewport_size({"width": 390, "height": 740})
    with chair.desk as desk:
        page.goto(desk.url(f"/ban-lam-viec/AA/hoi-nghi/{CYCLE}"))
        winners = page.locator(".voters .done:visible, .decided strong:visible")
        assert winners.count()
        name = "Sở Nông nghiệp và Môi trường tỉnh Sông Lam "
        winners.evaluate_all("(all, name) => all.forEach((one) => one.prepend(name))", name)
        assert page.evaluate("document.documentElement.scrollWidth") <= 390
        page.close()
