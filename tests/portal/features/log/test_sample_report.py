"""The demo's control on the events page."""

import re

import pytest
from playwright.sync_api import expect

from tests.system.running_demo import run, running_demo

pytestmark = pytest.mark.page


def test_two_presses_send_a_report_that_arrives_in_the_list(tmp_path, page):
    with running_demo(tmp_path, "--until", "2020-03-10") as demo:
        page.goto(f"{demo.after('for programs')}/en/su-kien")
        page.get_by_text("Send a sample report").click()
        page.get_by_role("button", name="Sign and send").click()
        receipt = page.get_by_text("was recorded as entry")
        position = re.search(r"\d+", receipt.inner_text())[0]
        expect(page.locator(f'tr[data-position="{position}"]')).to_contain_text("report-submitted")
        page.close()
        # The terminal's command has another key, whose outbox the browser has not disturbed.
        run(demo.after("try one event"))
