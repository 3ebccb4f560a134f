"""A trustee's phone drops requests, suspends tabs, turns its screen off and loses its storage."""

import re
from typing import override

import pytest
from playwright.sync_api import expect

from tests.ballots.secret_ballots.phieu_kin import NAME, draft
from tests.portal.features.secret_ballots.ceremony import CYCLE, PATH, press, reaches
from tests.portal.features.secret_ballots.forgeries import DishonestSite, Forgery
from tests.shared.server.browser.actions import screenshot
from thidua.log.entry import read_entry

pytestmark = pytest.mark.page

FIRST_BUNDLE = "/archive/tile/entries/000"
STORED_LOGS = """async () => {
  const { everything } = await import("/ban-lam-viec/tep/store.js");
  return (await everything("logs")).map(({ snapshot: { leaves, entries } }) => ({
    size: leaves.length / 32,
    entries: entries.map(({ raw }) => new TextDecoder().decode(raw.buffer)),
  }));
}"""
MOVE_STORED_ENTRY = """async () => {
  const { everything, keep } = await import("/ban-lam-viec/tep/store.js");
  const [record] = await everything("logs");
  record.snapshot.entries[0].position -= 1;
  await keep("logs", record);
}"""
CLEAR_SECRETS = """async () => {
  const { everything, remove } = await import("/ban-lam-viec/tep/store.js");
  for (const { id } of await everything("ballots")) await remove("ballots", id);
}"""
KEEP_CREDENTIAL = """async (credential) => {
  const { keep } = await import("/ban-lam-viec/tep/store.js");
  await keep("ballots", { id: `credential ${credential}` });
}"""
WAKE_LOCK = """navigator.wakeLock.request = async () => {
  document.documentElement.dataset.screen = "awake";
  return {
    released: false,
    release() {
      this.released = true;
      document.documentElement.dataset.screen = "free";
    },
  };
};"""
ONLY_AFTER_A_TAP = """{
  const grant = navigator.wakeLock.request;
  navigator.wakeLock.request = () => Promise.reject(new DOMException("", "NotAllowedError"));
  addEventListener("pointerup", () => { navigator.wakeLock.request = grant; });
}"""
PAUSE_BEFORE_STORING = """() => {
  const encrypt = crypto.subtle.encrypt.bind(crypto.subtle);
  const resumed = new Promise((resolve) => { window.resume = resolve; });
  crypto.subtle.encrypt = async (...given) => {
    document.body.dataset.paused = "";
    await resumed;
    return encrypt(...given);
  };
}"""


class Site(DishonestSite):
    voting_page = "/"
    downloads = 0
    """How often the log was read from its start."""

    @override
    async def app(self, scope, receive, send):
        if scope["path"] == FIRST_BUNDLE:
            self.downloads += 1
        await super().app(scope, receive, send)


@pytest.fixture
def site(page, tmp_path):
    with Site(tmp_path).pad(800) as site:
        site.sign_in(page)
        reaches(page, "agree")
        site.downloads = 0
        yield site
        page.close()


def agree(page):
    press(page, "agree")
    reaches(page, "keys")


def visit(page, site, stage, path=PATH):
    page.goto(site.url(path))
    reaches(page, stage)


@pytest.mark.usefixtures("allow_errors")
def test_a_dropped_request_a_second_visit_and_a_second_ballot_need_one_download(page, site):
    assert page.evaluate(STORED_LOGS) == []
    page.route("**/tile/entries/002", lambda route: route.abort(), times=1)
    visit(page, site, "agree")
    agree(page)
    visit(page, site, "keys")
    site.say(
        "LCH",
        draft("deputy", "LCA", "HGI", conference=None, form="each", ballot="pho", uuid="2" * 14),
    )
    second = PATH.replace(NAME, "pho")
    visit(page, site, "agree", second)
    agree(page)
    visit(page, site, "keys", second)

    assert site.downloads == 1
    [stored] = page.evaluate(STORED_LOGS)
    assert stored["entries"] == [raw.decode() for raw in site.door.raw[site.start :]]


def test_a_restore_stops_the_device_only_if_it_lost_what_she_acted_on(page, site):
    agree(page)
    lost = Forgery(site)
    lost.say("LCA", lost.voters.register("LCA"))
    site.shown = lost.raw
    visit(page, site, "keys")
    assert page.evaluate(STORED_LOGS)[0]["size"] == len(lost.raw)

    regrown = Forgery(site)
    for unit in ("LCH", "LSN"):
        regrown.say(unit, regrown.voters.register(unit))
    for downloads, restored in enumerate((regrown.raw, site.door.raw), 1):
        site.shown = restored
        visit(page, site, "keys")
        assert site.downloads == downloads
        assert page.evaluate(STORED_LOGS)[0]["entries"][-1] == restored[-1].decode()

    site.shown = site.door.raw[: site.start]
    visit(page, site, "unsafe")
    assert page.evaluate(STORED_LOGS) == []


def test_stored_entries_that_the_checkpoint_does_not_cover_are_not_used(page, site):
    agree(page)
    page.goto(site.url("/empty"))
    page.evaluate(MOVE_STORED_ENTRY)

    visit(page, site, "keys")

    assert site.downloads == 1


def test_a_suspended_tab_neither_blocks_another_nor_overwrites_its_share(page, site):
    page.evaluate(PAUSE_BEFORE_STORING)
    press(page, "agree")
    page.locator("[data-paused]").wait_for()
    with page.context.new_page() as other:
        visit(other, site, "agree")
        agree(other)

        page.evaluate("resume()")
        for name in ("committed", "published", "sealed", "confirmed"):
            site.take_round(name)

        reaches(page, "confirm")
        reaches(other, "confirm")
    assert all(read_entry(1, raw).is_recorded for raw in site.door.raw[site.start :])


def test_a_refused_wake_lock_asks_for_a_tap(page, site, tmp_path):
    page.set_viewport_size({"width": 390, "height": 844})
    agree(page)
    page.add_init_script(WAKE_LOCK + ONLY_AFTER_A_TAP)
    page.reload()
    request = page.locator("[data-wake-refused]:visible button")
    expect(request).to_be_visible()
    screenshot(page, tmp_path / "tap.png")

    request.click()

    expect(page.locator("html")).to_have_attribute("data-screen", "awake")
    expect(request).to_have_count(0)


def test_the_screen_stays_on_for_the_rounds_and_the_hall_tells_of_lost_secrets(
    page, site, tmp_path
):
    page.set_viewport_size({"width": 390, "height": 844})
    agree(page)
    page.add_init_script(WAKE_LOCK)
    page.reload()
    expect(page.locator("html")).to_have_attribute("data-screen", "awake")
    for name in ("committed", "published", "sealed", "confirmed"):
        site.take_round(name)
    expect(page.locator("html")).to_have_attribute("data-screen", "free")
    expect(page.locator("[data-fill=fingerprint]")).to_be_hidden()
    assert not re.search("chair|LCA", page.locator("#trustee").inner_text())
    screenshot(page, tmp_path / "trustee.png")

    page.goto(site.url(f"/ban-lam-viec/DBN/hoi-nghi/{CYCLE}"))
    registration = site.voters.register("DBN")
    site.say("DBN", registration)
    warnings = page.locator("[data-missing]:visible")
    expect(warnings).to_have_attribute("data-missing", "credential")
    page.evaluate(KEEP_CREDENTIAL, registration.credential)
    page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
    expect(warnings).to_have_count(0)

    page.evaluate(CLEAR_SECRETS)
    page.reload()
    expect(warnings).to_have_count(2)
    screenshot(page, tmp_path / "hall.png")
