"""A server that writes its log without the judges gets no decryption from a browser trustee."""

import pytest
from playwright.sync_api import expect

from tests.portal.features.secret_ballots.ceremony import (
    PATH,
    press,
    reaches,
)
from tests.portal.features.secret_ballots.forgeries import FORGERIES, DishonestSite, Forgery
from tests.shared.browser.fixtures import TIMEOUT_MS

pytestmark = pytest.mark.page

STORE = """async () => {
  const { everything, keep, kept, remove } = await import("/ban-lam-viec/tep/store.js");
  const record = (await everything("ballots")).find(({ party }) => party);
  const copy = await kept("ballots", "copy");
  for (const { id } of await everything("outbox")) await remove("outbox", id);
  await keep("ballots", %s);
}"""


def change_journal(page, site, record):
    page.goto(site.url("/empty"))
    page.evaluate(STORE % record)


@pytest.fixture(scope="module")
def drilled(browser, tmp_path_factory):
    with DishonestSite(tmp_path_factory.mktemp("site")) as site, browser.new_context() as context:
        context.set_default_timeout(TIMEOUT_MS)
        page = context.new_page()
        site.sign_in(page)
        press(page, "agree")
        for name in ("committed", "published", "sealed", "confirmed"):
            site.take_round(name)
        site.confirm(page)
        change_journal(page, site, '{ id: "copy", record }')
        yield page, site


@pytest.fixture
def device(drilled):
    """Return the page and the site as they were after the drill."""
    page, site = drilled
    change_journal(page, site, "copy.record")
    site.decryptions = []
    return page, site


def offer(page, site, log):
    """Show the device a log, and press its button if it has one."""
    site.shown = log.raw
    page.goto(site.url(PATH))
    if page.locator("[data-stage]").get_attribute("data-stage") == "decrypt":
        press(page, "decrypt")


def is_refused(page, fault):
    reaches(page, "unsafe")
    expect(page.locator("[data-fill=fault]")).to_contain_text(fault)


@pytest.mark.parametrize("fault", FORGERIES)
def test_a_forged_ballot_is_not_decrypted(device, fault):
    page, site = device
    log = Forgery(site)
    FORGERIES[fault](log)

    offer(page, site, log)

    is_refused(page, fault)
    assert site.decryptions == []


def test_one_sum_is_decrypted_with_one_text_and_no_second_sum(device):
    page, site = device
    first = Forgery(site).open().finish()
    second = Forgery(site).open().vote(["SLA"]).finish()

    for _ in range(2):
        offer(page, site, first)
        reaches(page, "decrypted")
        change_journal(page, site, "record")
    offer(page, site, second)
    is_refused(page, "history")
    # The stored sum also protects a device that does not notice the other history.
    change_journal(page, site, "{ ...record, seen: copy.record.seen }")
    offer(page, site, second)
    is_refused(page, "second sum")
    page.get_by_text("đã hủy hoặc đã có kết quả").click()
    page.locator("[data-abandon]").click()
    reaches(page, "abandoned")
    page.reload()
    reaches(page, "abandoned")

    assert len(site.decryptions) >= 2
    assert len(set(site.decryptions)) == 1
