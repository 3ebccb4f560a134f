"""The conference form in a browser."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.portal.features.conference.test_conference_form import FLAGS, before_the_conference
from tests.portal.journeys.played_desk import Seated
from tests.rules.recorded_year import CYCLE
from thidua.contracts import ballots as b


@pytest.mark.page
def test_the_chair_sees_the_outcome_keeps_a_draft_and_signs_once(page, tmp_path):
    with before_the_conference(tmp_path) as desk:
        Seated(desk, page, "LCH").sits_at(f"/ban-lam-viec/LCH/ghi-hoi-nghi/{CYCLE}")
        page.get_by_label("Ngày họp").fill("13/11/2020")
        page.get_by_label("Địa điểm").fill("Lai Châu")
        page.locator('[name="vote/co-bo/0/method"][value="hands"]').check()
        for unit, yes in FLAGS.items():
            page.locator(f"#o-vote-co-bo-0-yes-{unit}").fill(yes)
        page.get_by_role("button", name="Xem kết quả").first.click()
        expect(page.locator("#o-vote-co-bo-0")).to_contain_text("Bỏ phiếu lại")
        # The draft is saved by a script, which may load after the page is visible.
        page.wait_for_load_state()
        page.locator("#o-vote-co-bo-1-yes-LSN").fill("5")
        expect(page.locator("#told")).to_contain_text("Đã lưu nháp")
        page.goto(desk.url(f"/ban-lam-viec/LCH/ghi-hoi-nghi/{CYCLE}"))
        expect(page.locator("#o-vote-co-bo-1-yes-LSN")).to_have_value("5")
        page.wait_for_load_state()
        page.locator("#o-vote-co-bo-1-yes-SLA").fill("2")
        page.get_by_role("button", name="Kiểm tra và xem lại").click()
        page.locator("#sign").click()
        expect(page.locator("#outcome")).to_contain_text("Đã ghi tất cả")
        page.get_by_role("link", name="Biên bản hội nghị").click()
        expect(page.locator("main")).to_contain_text("Lạng Sơn")
        assert [item.unit for item in desk.recorded_data(b.ProposalRecorded)] == [
            "LCA",
            "LCH",
            "LSN",
        ]
