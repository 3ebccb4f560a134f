"""How long a trustee waits for her device, with Chromium slowed to the speed of a cheap phone."""

import shutil
import time
from itertools import cycle, islice

from playwright.sync_api import expect, sync_playwright

from tests.portal.features.secret_ballots.ceremony import UNITS, Ceremony, press, reaches
from tests.shared.server.browser.fixtures import PROGRAMS, TIMEOUT_MS

SLOWDOWN = 4
LONG_LOG = 30_000
SHORT_LOG = 1000


def trustee_timed(report, folder, *, short):
    """Time the keys of five trustees, and the decryption of votes with an answer for each of three nominees."""
    # The seven units vote repeatedly to reach 64, because a replaced vote is verified like any other.
    limits = {7: 60, 64: None}
    entries = LONG_LOG
    if short:
        entries = SHORT_LOG
        del limits[64]
    keys = []
    expect.set_options(timeout=TIMEOUT_MS)
    with sync_playwright() as playwright:
        program = next(filter(None, map(shutil.which, PROGRAMS)))
        browser = playwright.chromium.launch(executable_path=program)
        for votes, limit in limits.items():
            with Ceremony(folder / f"{votes}") as site, browser.new_context() as context:
                page = _slow_phone(site, context)
                keys.append(_time_keys(site, page))
                site.confirm(page)
                site.vote(islice(cycle(UNITS), votes))
                took = _time_decryption(page)
            report.add(f"a trustee's device decrypts {votes} votes", "s", [took], at_most=limit)
        _time_visits(report, browser, folder / "visits", entries)
    report.add("a trustee's device makes the keys", "s", keys, at_most=30)


def _slow_phone(site, context):
    context.set_default_timeout(TIMEOUT_MS)
    page = context.new_page()
    site.sign_in(page)
    session = context.new_cdp_session(page)
    session.send("Emulation.setCPUThrottlingRate", {"rate": SLOWDOWN})
    return page


def _time_visits(report, browser, folder, entries):
    """Time the page until it shows her step, before and after the device has taken a share."""
    with Ceremony(folder).pad(entries) as site, browser.new_context() as context:
        page = _slow_phone(site, context)
        first = _time_visit(page, "agree")
        press(page, "agree")
        reaches(page, "keys")
        site.take_round("committed")
        second = _time_visit(page, "keys")
    report.add(f"a trustee's first visit with {entries:,} entries", "s", [first])
    report.add(f"a trustee's second visit with {entries:,} entries", "s", [second], at_most=30)


def _time_visit(page, stage):
    began = time.perf_counter()
    page.reload()
    page.locator(f"[data-stage={stage}]").wait_for(timeout=SLOWDOWN * TIMEOUT_MS)
    return time.perf_counter() - began


def _time_keys(site, page):
    began = time.perf_counter()
    page.reload()
    press(page, "agree")
    for name in ("committed", "published", "sealed", "confirmed"):
        site.take_round(name)
    reaches(page, "confirm")
    return time.perf_counter() - began


def _time_decryption(page):
    began = time.perf_counter()
    page.reload()
    press(page, "decrypt")
    reaches(page, "decrypted")
    return time.perf_counter() - began
