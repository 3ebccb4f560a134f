"""Recording on a unit's behalf in a browser."""

import pytest
from playwright.sync_api import expect

from tests.portal.features.recording.paper_year import PAPER, empty_year
from tests.portal.journeys.played_desk import Seated
from tests.rules.recorded_year import AUTHORITY, CYCLE
from tests.shared.server.browser.actions import follow


@pytest.mark.page
def test_the_source_is_shown_signed_and_remembered(page, tmp_path):
    overview = f"/ban-lam-viec/{AUTHORITY}/nhap-thay/{CYCLE}"
    with empty_year(tmp_path) as desk:
        Seated(desk, page, AUTHORITY).sits_at(f"{overview}?don-vi=CBG")
        follow(page.locator('a[href*="/participation-registered."]'))
        page.get_by_label("Ngày nhận văn bản").fill("23/3/2020")
        page.get_by_label("Số và ngày của văn bản gốc").fill(PAPER)
        page.locator('[name="aims/0/title"]').select_option("co-bo")
        page.get_by_role("button", name="Kiểm tra và xem lại").click()
        for text in ("Cao Bằng", "3/2020", PAPER):
            expect(page.locator("#review")).to_contain_text(text)
        page.locator("#sign").click()
        expect(page.locator("#after")).to_be_visible()
        for unit, source in (("CBG", PAPER), ("SLA", "")):
            page.goto(desk.url(f"{overview}?don-vi={unit}"))
            page.locator('a[href*="/report-submitted."]').first.click()
            expect(page.get_by_label("Ngày nhận văn bản")).to_have_value("23/3/2020")
            expect(page.get_by_label("Số và ngày của văn bản gốc")).to_have_value(source)

        assert "Ngày nhận theo lời bên nhập: 23/03/2020" in " ".join(
            page.request.get(desk.url(f"/su-kien/{len(desk.door.raw)}")).text().split()
        )
