"""Watching an event pass through the real services on the list of events."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from services.access.credentials import ACCESS_COOKIE
from services.tools.scenarios.format import read_scenario
from tests.shared.browser.threads import browser_sandbox
from tests.support.paths import THREE
from tests.support.played import with_lines
from thidua.client.door_client import DoorClient
from thidua.events import ReportSubmitted

pytestmark = pytest.mark.page
CYCLE = "BNV/KHOI-3/2023"


@pytest.mark.parametrize("access", ["public", "members"])
def test_a_report_waits_for_a_stopped_service_and_then_appears_without_a_reload(
    page, tmp_path, monkeypatch, access
):
    monkeypatch.setenv("THIDUA_ACCESS", access)
    year = read_scenario(THREE)
    scenario = with_lines(year, year.lines[:15])
    with (
        browser_sandbox(scenario, tmp_path) as running,
        closing(DoorClient(running.system.url("door"))) as door,
    ):
        player = running.create_player(door)
        player.play()
        unit = player._publishers["SOA"]
        if access == "members":
            page.context.add_cookies(
                [{"name": ACCESS_COOKIE, "value": unit.session(), "url": running.site}]
            )
        page.goto(f"{running.site}/en/")
        page.get_by_role("navigation", name="Site").get_by_role("link", name="Events").click()
        page.evaluate("window.isSamePage = true")
        waiting = page.locator('[data-waiting="units"]')
        expect(waiting).to_have_text("0 waiting")

        running.system.kill("units")
        time = year.lines[15].time
        report = unit.sign(
            ReportSubmitted.TYPE, CYCLE, {"unit": "SOA", "kind": "half-year"}, time=time
        )
        assert door.send(report, wait=0).outcome == "pending"
        expect(waiting).to_have_text("1 waiting")
        rows = page.locator("#events tbody tr", has_text="report-submitted")
        expect(rows).to_have_count(0)

        running.system.start("units")
        expect(rows).to_have_count(1)
        expect(rows).to_contain_text("units")
        expect(waiting).to_have_text("0 waiting")
        assert page.evaluate("window.isSamePage")
        page.close()
