"""The newest page of the list of events in a browser: what it updates, and what it leaves alone."""

import pytest
from playwright.sync_api import expect

from services.door.log_reader import FOLLOWERS
from tests.portal.support.open_desk import OpenDesk
from tests.support.waiting import wait_until
from thidua.contracts.units import ReportSubmitted

# The diagram's requests for its status fail unless a test answers them.
pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]
LIVE = "**/truc-tiep/**"
HIDE = """(hidden) => {
  Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
  document.dispatchEvent(new Event("visibilitychange"));
}"""


@pytest.fixture
def desk(tmp_path, page):
    page.route("**/v1/status", lambda route: route.fulfill(status=404))
    with OpenDesk(tmp_path, until=lambda line: ReportSubmitted.word() in line.type) as desk:
        yield desk


def is_poll(request):
    return "/truc-tiep/" in request.url


def open_list(page, desk, query=""):
    with page.expect_request(lambda request: is_poll(request) and request.headers["if-none-match"]):
        page.goto(desk.url(f"/en/su-kien{query}"))


def play_line(desk):
    """Record the scenario's next line, and return the selector of the newest row."""
    line = desk.next_line
    desk.play_on(lambda other: other is not line)
    return f'tr[data-position="{len(desk.door.raw)}"]'


def play_line_until_received(page, desk):
    with page.expect_request(is_poll):
        return play_line(desk)


def test_an_updated_list_equals_a_reloaded_one_and_keeps_the_focus(page, desk):
    open_list(page, desk, "?most=5")
    link = page.locator("#events tbody a").first
    link.focus()
    focused = page.evaluate_handle("document.activeElement")
    expect(page.locator(play_line(desk))).to_be_visible()
    assert page.evaluate("(link) => document.activeElement === link", focused)
    parts = page.locator("#latest, #events tbody tr, #earlier")
    updated = parts.evaluate_all("(parts) => parts.map((part) => part.innerHTML)")
    permanent = page.locator("#link-then").input_value()
    page.reload()
    assert parts.evaluate_all("(parts) => parts.map((part) => part.innerHTML)") == updated
    assert page.locator("#link-then").input_value() == permanent


def test_a_row_in_focus_stays_although_it_is_no_longer_among_the_newest(page, desk):
    open_list(page, desk, "?most=1")
    page.locator("#events tbody a").first.focus()
    row = page.locator(play_line_until_received(page, desk))
    expect(page.get_by_text("Updates are held back")).to_be_visible()
    expect(row).to_have_count(0)
    page.locator("#pause").focus()
    expect(row).to_be_visible()


def test_rows_that_the_reader_has_scrolled_to_do_not_move(page, desk):
    page.set_viewport_size({"width": 390, "height": 844})
    open_list(page, desk)
    read = page.locator('tr[data-position="20"]')
    read.scroll_into_view_if_needed()
    expect(page.locator('[data-state="no-status"]')).to_be_visible()
    place = read.bounding_box()
    row = page.locator(play_line_until_received(page, desk))
    assert read.bounding_box() == place
    assert page.evaluate("document.documentElement.scrollWidth") == 390
    expect(page.get_by_text("Updates are held back")).to_be_in_viewport()
    page.get_by_role("button", name="Show them").click()
    expect(row).to_be_in_viewport()


def test_a_paused_list_shows_what_it_missed_when_it_is_resumed(page, desk):
    open_list(page, desk, "?type=report-submitted")
    expect(page.locator("#no-events")).to_be_visible()
    page.get_by_role("switch", name="Live", checked=True).click()
    row = page.locator(play_line_until_received(page, desk))
    expect(row).to_have_count(0)
    page.get_by_role("switch", name="Live", checked=False).click()
    expect(row).to_be_visible()
    expect(page.locator("#no-events")).to_be_hidden()


def test_a_hidden_tab_gives_up_its_request_and_asks_again_when_it_is_shown(page, desk):
    open_list(page, desk)
    with page.expect_event("requestfailed", is_poll):
        page.evaluate(HIDE, True)
    asked = []
    page.on("request", lambda request: asked.append(request.url))
    row = page.locator(play_line(desk))
    expect(page.locator('[data-state="no-status"]')).to_be_visible()
    assert [url for url in asked if "/truc-tiep/" in url] == []
    page.evaluate(HIDE, False)
    expect(row).to_be_visible()


def test_after_an_unanswered_request_the_page_says_that_it_is_out_of_date_and_asks_again(
    page, desk
):
    page.clock.install()
    page.route(LIVE, lambda route: None, times=1)
    with page.expect_request(is_poll):
        page.goto(desk.url("/en/su-kien"))
    page.clock.fast_forward(30_000)
    expect(page.get_by_text("the list may be out of date")).to_be_visible()
    expect(page.locator(play_line(desk))).to_be_visible()
    expect(page.get_by_text("the list may be out of date")).to_be_hidden()


def test_an_error_is_not_blamed_on_the_connection_and_reporting_is_not_called_up_to_date(
    page, desk
):
    position = len(desk.door.raw)
    status = {"position": position, "gate": "open", "inboxes": {}}
    status["followed"] = dict.fromkeys(FOLLOWERS, position)
    page.route("**/v1/status", lambda route: route.fulfill(json=status))
    page.route(LIVE, lambda route: route.fulfill(status=503))
    page.goto(desk.url("/en/su-kien"))
    expect(page.get_by_text("The server cannot give the list")).to_be_visible()
    states = page.locator("#flow .state")
    expect(states).to_have_text(["up to date"] * 3 + ["unknown", "up to date"])
    page.unroute(LIVE)
    expect(page.get_by_text("New events appear")).to_be_visible()
    expect(states).to_have_text(["up to date"] * 5)


def test_a_poll_that_is_answered_at_once_without_news_pauses_before_the_next(page, desk):
    # Such a proxy makes the server repeat its answer.
    page.route(LIVE, lambda route: route.continue_(headers={"if-none-match": "altered"}))
    page.goto(desk.url("/en/su-kien"))
    polls = (
        "performance.getEntriesByType('resource').filter(({ name }) => name.includes('truc-tiep'))"
    )
    wait_until(lambda: page.evaluate(f"{polls}.length") >= 3, "three polls")
    _, second, third, *_ = page.evaluate(f"{polls}.map((poll) => poll.startTime)")
    assert third - second > 1000


@pytest.mark.parametrize(("width", "height", "rows"), [(1280, 800, 6), (390, 844, 2)])
@pytest.mark.parametrize("language", ["", "/en"])
def test_the_first_screen_has_the_diagram_and_several_rows(
    page, desk, language, width, height, rows
):
    page.set_viewport_size({"width": width, "height": height})
    page.goto(desk.url(f"{language}/su-kien"))
    expect(page.locator("#pause")).to_be_visible()
    expect(page.locator("#flow")).to_be_in_viewport(ratio=1)
    expect(page.locator("#events tbody tr").nth(rows - 1)).to_be_in_viewport(ratio=1)


@pytest.mark.parametrize(("motion", "animations"), [("no-preference", 2), ("reduce", 0)])
def test_a_new_entry_marks_its_row_and_its_service_unless_motion_is_unwanted(
    page, desk, motion, animations
):
    page.emulate_media(reduced_motion=motion)
    open_list(page, desk)
    page.evaluate("""() => {
      window.marks = 0;
      addEventListener("animationstart", () => { window.marks += 1; });
    }""")
    expect(page.locator(play_line(desk))).to_be_visible()
    page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
    assert page.evaluate("window.marks") == animations
