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
HOLD_KEY = """async ([pem]) => {
  const { root } = await import("/ban-lam-viec/tep/signed_in.js");
  const { openKeyFile } = await import("/ban-lam-viec/tep/keys.js");
  const lookUp = async (spki) => (await (await fetch(`/dang-nhap/khoa/${spki}`)).json()).keys;
  await openKeyFile(root, pem, "bốn từ dễ nhớ", lookUp);
}"""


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


@pytest.mark.usefixtures("allow_errors")
def test_a_button_is_disabled_until_its_script_has_loaded(page, tmp_path):
    chair = finish(ranked_cluster(tmp_path)).unit("AA")
    finish(take(chair))
    with chair.desk as desk:
        page.route("**/conference_step.js", lambda route: route.abort())
        page.goto(desk.url(f"/ban-lam-viec/AA/hoi-nghi/{CYCLE}"))
        button = page.locator("#roster button").first
        expect(button).to_be_disabled()
        page.unroute("**/conference_step.js")
        expect(button).to_be_enabled()
        expect(page.locator("#figures-as-of")).to_be_hidden()
        page.close()


def test_the_qr_code_takes_a_signed_in_phone_to_its_units_screen(page, tmp_path):
    member = finish(ranked_cluster(tmp_path)).unit("DD")
    with member.desk as desk:
        address = desk.url(f"/ban-lam-viec/hoi-nghi/{CYCLE}")
        page.goto(address)
        expect(page.locator(".tasks a")).to_have_count(5)
        page.evaluate(HOLD_KEY, [member.signer.key.to_pem().decode()])
        page.goto(address)
        page.wait_for_url(f"**/ban-lam-viec/DD/hoi-nghi/{CYCLE}")
        page.close()
