"""Watching an event pass through the real services on the list of events."""

from contextlib import closing, contextmanager

import pytest
from playwright.sync_api import expect
from sqlalchemy import create_engine, make_url, text

from services.common.access.credentials import ACCESS_COOKIE
from services.tools.demo.format import read_scenario
from tests.shared.server.browser.axe import barriers
from tests.shared.server.browser.threads import browser_sandbox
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
        waiting = page.locator('[data-part="units"] .state')
        expect(waiting).to_have_text("up to date")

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
        expect(waiting).to_have_text("up to date")
        assert page.evaluate("window.isSamePage")
        assert barriers(page, every_impact=True) == []
        rows.get_by_role("link").first.click()
        expect(page.get_by_text('"specversion"').first).to_be_in_viewport()
        assert barriers(page, every_impact=True) == []
        page.close()


@contextmanager
def database_away(url):
    """Have PostgreSQL end and refuse all connections to one database."""
    address = make_url(url)
    engine = create_engine(address.set(database="postgres"), isolation_level="AUTOCOMMIT")
    with engine.connect() as server:
        server.execute(text(f'ALTER DATABASE "{address.database}" ALLOW_CONNECTIONS false'))
        ending = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = :name"
        server.execute(text(ending), {"name": address.database})
        yield
        server.execute(text(f'ALTER DATABASE "{address.database}" ALLOW_CONNECTIONS true'))
    engine.dispose()


@pytest.mark.postgres
@pytest.mark.usefixtures("allow_errors")
def test_the_open_page_names_the_part_that_has_stopped(page, tmp_path, postgres_url):
    year = read_scenario(THREE)
    scenario = with_lines(year, year.lines[:15])
    with (
        browser_sandbox(scenario, tmp_path, database_url=postgres_url) as running,
        closing(DoorClient(running.system.url("door"))) as door,
    ):
        system = running.system
        system.kill("reporting")
        del system.running["reporting"]
        system.ports["web"] = system.ports["reporting"]
        system.start("projector", "archive", "web")
        player = running.create_player(door)
        player.play()
        page.goto(f"{running.site}/en/su-kien")
        said = page.locator("#following [role=status] > :visible")
        states = page.locator("#flow .state")

        def expect_health():
            expect(states).to_have_text(["up to date"] * 5)
            expect(said).to_have_text("New events appear at the top of the list.")

        for process, name, state in [
            ("units", "units", "1 waiting"),
            ("projector", "reporting", "1 behind"),
        ]:
            expect_health()
            system.kill(process)
            unit = player._publishers["SOA"]
            unit.heads["units"] = door.head(unit.kid, "units")
            report = {"unit": "SOA", "kind": "half-year"}
            door.send(
                unit.sign(ReportSubmitted.TYPE, CYCLE, report, time=year.lines[15].time), wait=0
            )
            expect(said).to_contain_text(f"Not moving although work waits: {name}.")
            expect(page.locator("#flow .is-stalled .state")).to_have_text(state)
            system.start(process)

        expect_health()
        with database_away(postgres_url):
            expect(said).to_contain_text("The server cannot give the list")
            expect(page.locator('[data-part="projector"] .state')).to_have_text("unknown")
        expect_health()
        page.close()
