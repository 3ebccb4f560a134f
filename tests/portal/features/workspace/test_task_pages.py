"""A member does each of its tasks on a phone, on one short page."""

import json

import pytest
from playwright.sync_api import expect

from services.tools.demo.format import read_scenario
from tests.portal.features.workspace.phone import (
    CYCLE,
    assert_fits_and_is_accessible,
    member_on_phone,
    open_task,
)
from tests.portal.journeys.first_ballot import first_ballot, opens
from tests.portal.journeys.played_desk import PlayedDesk, Seated
from tests.shared.server.browser.actions import follow
from tests.support.paths import THREE
from thidua.contracts import ballots as b

pytestmark = pytest.mark.page


@pytest.fixture
def member(page, tmp_path):
    with member_on_phone(page, tmp_path) as (_, unit):
        yield unit


def sign(page, member):
    """Press the one button, and return the page of the receipt."""
    expect(page.locator("#sign")).to_be_enabled()
    assert_fits_and_is_accessible(page)
    page.locator("#sign").click()
    receipt = page.locator("#receipt li a").last
    receipt.wait_for()
    assert_fits_and_is_accessible(page)
    assert page.evaluate("Object.keys(localStorage).filter((key) => key.includes('/nam/'))") == []
    return page.request.get(member.desk.url(receipt.get_attribute("href"))).text()


def test_a_report_takes_three_taps_from_the_desk(page, member):
    stored = {"sha256": "ab" * 32, "bytes": 14, "name": "abababab.pdf"}
    # The test's server has no file store.
    uploading = f"export * from './uploading.js?real'; export const storeFile = async () => ({json.dumps(stored)});"
    page.route(
        "**/uploading.js", lambda x: x.fulfill(body=uploading, content_type="text/javascript")
    )
    page.reload()

    page.get_by_role("link", name="Nộp báo cáo: Báo cáo năm").first.click()
    page.locator("body.one-task.ready").wait_for(state="attached")
    file = {"name": "bao-cao.pdf", "mimeType": "application/pdf", "buffer": b"%PDF-1.7\n%%EOF"}
    page.locator("#tables [type=file]").set_input_files(file)

    assert "abababab" in sign(page, member)


def test_the_pledge_its_results_and_the_self_score_each_take_one_page(page, member):
    open_task(page, member, "pledge-signed")
    expect(page.locator("#tables")).to_contain_text("Cùng thi đua.")
    page.get_by_role("checkbox").check()
    expect(page.locator('[name="chuc-vu-ky/CC"]')).to_have_attribute("placeholder", "Giám đốc")
    assert "Giám đốc" in sign(page, member)

    open_task(page, member, "target-result-reported")
    page.get_by_label("Số buổi tập huấn").fill("7,25")
    assert "7,25" in sign(page, member)

    open_task(page, member, "score-sheet-submitted")
    page.locator('[name="tu-cham/CC/1"]').fill("57,5")
    page.locator('[name="tu-cham/CC/2"]').fill("38")
    expect(page.locator("tr.total")).to_contain_text("95,5")
    assert "57,5" in sign(page, member)


def test_a_draft_with_changes_elsewhere_is_signed_only_after_the_full_review(page, member):
    open_task(page, member, "pledge-signed")
    page.get_by_role("checkbox").check()
    expect(page.locator("#sign")).to_be_enabled()

    page.goto(member.desk.url(f"/ban-lam-viec/CC/nam/{CYCLE}/bao-cao?viec=nop-yearly"))
    page.locator("body.ready").wait_for(state="attached")
    page.get_by_label("Tóm tắt").fill("Hoàn thành kế hoạch")
    expect(page.locator("#draft-state")).to_contain_text("3 thay đổi")

    expect(page.locator("#sign")).to_be_hidden()
    page.locator("#to-review").click()
    expect(page.locator(".changes")).to_have_count(2)
    assert_fits_and_is_accessible(page)


def test_a_vote_takes_one_button_unless_it_is_blank(new_page, tmp_path):
    with PlayedDesk(tmp_path, read_scenario(THREE), first_ballot) as desk:
        chair, voter = (Seated(desk, new_page(), unit) for unit in ("SOA", "SOB"))
        chair.sit_down()
        opens(chair, "roll-call")
        voter.page.set_viewport_size({"width": 360, "height": 740})
        voter.sit_down()

        voter.click(voter.first)
        voter.click("Ký và nộp")
        expect(voter.page.locator("main")).to_contain_text("Đây là phiếu trắng")
        assert_fits_and_is_accessible(voter.page)
        follow(voter.page.get_by_role("button", name="Sửa lại"))
        assert desk.recorded_data(b.VoteCast) == []

        for nominee in ("SOB", "SOC"):
            voter.ticks(f"marks/{nominee}", "yes")
        sign(voter.page, voter)

        [vote] = desk.recorded_data(b.VoteCast)
        assert vote.marks == {"SOA": "none", "SOB": "yes", "SOC": "yes"}
        assert "vote-cast" not in voter.page.evaluate("Object.keys(localStorage).join()")
