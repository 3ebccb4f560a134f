"""On a public site, the owner's notices follow its key."""

import pytest
from playwright.sync_api import expect

from tests.portal.features.home.watched_desk import ASKED, OVERDUE, WatchedDesk

pytestmark = pytest.mark.page


def test_the_notices_appear_with_the_owners_key_and_leave_with_it(page, tmp_path):
    with WatchedDesk(tmp_path) as desk:
        desk.report()
        desk.sit_down(page)
        page.reload()
        expect(page.get_by_text(OVERDUE)).to_be_visible()
        expect(page.get_by_text(ASKED)).to_be_visible()
        page.locator("#key button.plain").click()
        expect(page.get_by_text(OVERDUE)).to_have_count(0)
