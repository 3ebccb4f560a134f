"""The key of a browser: opened once a session, never taken out, closed by a click, by time and with the last tab."""

import pytest
lazy from playwright.sync_api import Page

from tests.shared.server.browser.sending import KID, ROOT, WORDS, door, open_key, page, script
from tests.support.waiting import wait_until
lazy from tests.shared.server.browser.door import Door

__all__ = ["door", "page"]

pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]

STATE = "const { open, kept } = await keys.keyState(root); return [open?.kid ?? null, kept.length];"


def state(page: Page) -> tuple[str | None, int]:
    """Which key is open, and how many copies are kept."""
    kid, kept = script(page, STATE, root=ROOT)
    return kid, kept


def opened_with(page: Page, words: str) -> str | None:
    """What comes of opening the kept copy with a passphrase."""
    body = "try { return (await keys.openStoredKey(root, { kid, passphrase }))?.kid ?? null; } catch (error) { return error.path; }"
    kid: str | None = script(page, body, root=ROOT, kid=KID, passphrase=words)
    return kid


def test_a_key_stays_open_from_page_to_page_and_no_script_takes_it_out(
    page: Page, door: Door
) -> None:
    page.goto(door.url)
    assert state(page) == (KID, 1)
    body = "const { key } = await keys.openStoredKey(root); return crypto.subtle.exportKey('pkcs8', key).catch((error) => error.name);"
    assert script(page, body, root=ROOT) == "InvalidAccessError"


def test_a_closed_key_is_opened_by_its_passphrase_alone(page: Page) -> None:
    script(page, "await keys.closeKey(root); return 0;", root=ROOT)
    assert state(page) == (None, 1)
    assert opened_with(page, "ba từ") == "passphrase"
    assert state(page) == (None, 1)
    assert opened_with(page, WORDS) == KID
    assert state(page) == (KID, 1)


def test_a_key_that_nobody_uses_closes_by_itself(page: Page) -> None:
    body = "const open = await store.kept('open', root); await store.keep('open', { ...open, used: Date.now() - keys.IDLE_MS - 1000 }); return 0;"
    script(page, body, root=ROOT)
    assert state(page) == (None, 1)


def test_a_key_closes_with_the_last_tab(page: Page, door: Door) -> None:
    other = page.context.new_page()
    other.goto(door.url)
    assert state(other) == (KID, 1)
    other.close()
    page.evaluate("sessionStorage.clear()")
    page.goto("about:blank")
    # A page without scripts: it sees when the browser has let the old ones go.
    page.goto(door.url)
    held = "navigator.locks.query().then(({ held }) => held.length)"
    wait_until(lambda: page.evaluate(held) == 0, "the pages before are gone")
    assert state(page) == (None, 1)


def test_after_the_storage_was_cleared_the_file_opens_the_key_again(page: Page, door: Door) -> None:
    script(
        page,
        "for (const name of ['keys', 'open']) for (const one of await store.everything(name)) await store.remove(name, name === 'open' ? one.root : [one.root, one.kid]); return 0;",
    )
    assert state(page) == (None, 0)
    assert opened_with(page, WORDS) is None
    assert open_key(page, door) == KID


def test_a_forgotten_key_leaves_nothing_in_the_browser(page: Page) -> None:
    script(page, "await keys.forgetKey(root, kid); return 0;", root=ROOT, kid=KID)
    assert state(page) == (None, 0)


def test_every_tab_hears_that_a_key_was_closed(page: Page, door: Door) -> None:
    script(
        page,
        "keys.watchKey(root, ({ open }) => { window.seen = open?.kid ?? 'closed'; }); return 0;",
        root=ROOT,
    )
    page.wait_for_function(f"() => window.seen === '{KID}'")
    other = page.context.new_page()
    other.goto(door.url)
    script(other, "await keys.closeKey(root); return 0;", root=ROOT)
    page.wait_for_function("() => window.seen === 'closed'")


ATTEND = """
const own = await keys.openStoredKey(root);
await keys.holdKeys(root, [own, { ...own, kid: "other", spki: "other", source: "/authorities/X" }]);
let now = Date.now();
Date.now = () => now;
const counts = [];
for (const [minutes, doing] of periods) {
  for (let minute = 0; minute < minutes; minute += 1) {
    now += 60_000;
    Object.defineProperty(navigator, "userActivation", { value: { isActive: doing === "signs" }, configurable: true });
    if (doing !== "away") await keys.noteAttending(root, own.source, { hasActed: doing === "taps" });
    if (doing === "signs" || doing === "polls") await keys.openStoredKey(root);
  }
  if (doing !== "away") counts.push((await keys.keyState(root)).held.length);
}
return counts;
"""


@pytest.mark.parametrize(
    ("periods", "unlocked"),
    [
        ([(29, "watches"), (2, "watches"), (88, "polls"), (2, "watches")], [2, 1, 1, 0]),
        ([(31, "taps"), (119, "watches"), (2, "watches")], [1, 1, 0]),
        ([(40, "watches"), (1, "signs"), (119, "watches")], [1, 1, 1]),
        ([(40, "watches"), (3, "away"), (1, "watches"), (6, "away"), (1, "taps")], [1, 1, 0]),
    ],
)
def test_attending_keeps_one_units_key_for_two_hours_and_revives_none(page, periods, unlocked):
    assert script(page, ATTEND, root=ROOT, periods=[*map(list, periods)]) == unlocked
