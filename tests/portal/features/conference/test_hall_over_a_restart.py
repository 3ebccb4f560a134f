"""A phone and the projector follow a roll call and a secret ballot on the real services, over a restart of the pages."""

from contextlib import closing
from dataclasses import replace

import pytest
from playwright.sync_api import expect

from services.common.access.credentials import ACCESS_COOKIE
from services.tools.demo.format import read_scenario
from services.tools.demo.secret_ballots import with_secret_ballots
from tests.shared.server.browser.threads import browser_sandbox
from tests.support.paths import THREE
from tests.support.played import with_lines
from thidua.client.door_client import DoorClient

pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]
CYCLE = "BNV/KHOI-3/2023"


def roll_call_then_secret_ballot():
    year = read_scenario(THREE)
    first = next(at for at, line in enumerate(year.lines) if "ballot-opened" in line.type)
    flag, chair = (
        [line for line in year.lines if line.data.get("ballot") == name]
        for name in ("b-co", "b-chair")
    )
    minutes = next(line for line in year.lines if "minutes-issued" in line.type)
    secret = with_secret_ballots(with_lines(year, [*year.lines[:first], *chair, minutes]))
    return with_lines(year, [*year.lines[:first], *flag, *secret.lines[first:]])


def test_screens_follow_a_roll_call_and_after_a_restart_a_secret_ballot(
    new_page, tmp_path, monkeypatch
):
    monkeypatch.setenv("THIDUA_ACCESS", "members")
    year = roll_call_then_secret_ballot()
    unplayed = list(year.lines)
    with (
        browser_sandbox(year, tmp_path) as running,
        closing(DoorClient(running.system.url("door"))) as door,
    ):
        player = running.create_player(door)

        def play_through(name, count=1):
            end = [at for at, line in enumerate(unplayed) if f".{name}." in line.type][
                count - 1
            ] + 1
            replace(player, scenario=with_lines(year, unplayed[:end])).play()
            del unplayed[:end]

        def both_show(text):
            for page in (phone, projector):
                expect(page.locator("#stage")).to_contain_text(text)

        play_through("scores-accepted")
        phone = new_page()
        projector = new_page()
        for page, query in ((phone, ""), (projector, "?chieu=1")):
            session = player._publishers["SOC"].session()
            page.context.add_cookies(
                [{"name": ACCESS_COOKIE, "value": session, "url": running.site}]
            )
            page.goto(f"{running.site}/en/ban-lam-viec/SOC/hoi-nghi/{CYCLE}{query}")
            page.evaluate("window.isSamePage = true")

        play_through("ballot-opened")
        expect(phone.locator("#first")).to_be_visible()
        play_through("vote-cast", 2)
        both_show("Voted 2/3")
        play_through("vote-cast")
        expect(phone.locator("#own")).to_contain_text("You voted for")
        expect(phone.locator("#first")).to_be_hidden()

        running.system.kill("reporting")
        for page in (phone, projector):
            expect(page.locator("#lost")).to_be_visible()
        running.system.start("reporting")
        for page in (phone, projector):
            expect(page.locator("#lost")).to_be_hidden()

        play_through("ballot-opened")
        expect(phone.locator("[data-duty=voting]")).to_be_visible()
        play_through("secret-vote-cast", 2)
        both_show("Voted 2/3")
        play_through("minutes-issued")
        both_show("✓ SOB")
        expect(phone.locator("[data-duty=voting]")).to_be_hidden()
        for page in (phone, projector):
            assert page.evaluate("window.isSamePage")
            page.close()
