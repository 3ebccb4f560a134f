"""A new user in a browser, whose effort is counted."""

import os
import re
from collections import Counter
from pathlib import Path

from playwright.sync_api import expect

from tests.portal.journeys import office_files as office
from tests.portal.screenshots import capture
from tests.portal.support.review_questions import confirm_all
from tests.shared.server.browser.axe import barriers
from tests.support.waiting import wait_until

CODES = re.compile(r"co-bo|bang-khen|truong-hoc|[0-9a-f]{64}|thidua\.\w+\.")
POLLING = re.compile(r"status of 503|status of 404 .*/tham-gia/\w+\.json")
"""The failed requests of pages that wait for the site to start, or for a new invitation to appear."""


class User:
    """A person at one browser. ``effort`` counts what they do."""

    def __init__(self, page):
        self.page, self.main, self.effort = page, page.locator("main"), Counter()

    def click(self, name):
        controls = self.page.locator("main, nav.year").get_by_role("link", name=name)
        controls.or_(self.main.get_by_role("button", name=name)).first.click()
        self.page.wait_for_load_state()
        self.effort["clicks"] += 1

    def fill(self, field, text):
        self._field(field).fill(text)
        self._field(field).blur()
        self.effort["typed fields"] += 1

    def choose(self, field, label):
        self._field(field).select_option(label=label)
        self.effort["clicks"] += 1

    def tick(self, field):
        self._field(field).check()
        self.effort["clicks"] += 1

    def attach(self, field, files):
        self._field(field).set_input_files(files)
        self.effort["clicks"] += 1

    def _field(self, field):
        return self.main.get_by_label(field).first if isinstance(field, str) else field

    def make_key(self):
        expect(self.page.locator("#code-text")).to_be_visible()
        self.look("first-key", audit=True)
        self.click("Lưu mã")
        self.click("Tham gia")
        expect(self.page.locator("#joined")).to_be_visible()
        self.click("Tiếp tục")

    def sign(self, screen, answer=None):
        expect(self.page.locator("#sign")).to_be_enabled()
        for question in self.page.locator(".question input").all():
            if not question.input_value():
                self.fill(question, answer)
        self.effort["clicks"] += confirm_all(self.page)
        self.look(f"{screen}-review")
        self.click("Ký và nộp")
        self.effort["signatures"] += 1
        expect(self.page.locator("#after")).to_be_visible()

    def submit(self, screen, answer=None):
        expect(self.page.locator("#tables[aria-busy]")).to_have_count(0)
        self.look(screen, audit=True)
        self.click("Xem lại và ký")
        self.sign(screen, answer)
        self.click("Về năm thi đua")

    def import_file(self, screen, file):
        self.attach(self.page.locator("#tep"), file)
        expect(self.page.locator("#tiep")).to_be_enabled()
        expect(self.page.locator("#can-xem")).to_have_count(0)
        self.look(screen, audit=True)

    def fill_draft_from(self, screen, file):
        self.click("Nhập từ tệp")
        self.import_file(screen, file)
        self.page.locator("#tiep").click()
        self.effort["clicks"] += 1
        expect(self.page.locator("body.workspace.ready")).to_be_attached()

    def spent(self):
        """Return the clicks and signatures since the last call."""
        effort, self.effort = self.effort, Counter()
        return effort["clicks"], effort["signatures"]

    def look(self, screen, *, audit=False):
        """Check that the screen shows no codes and, if *audit* is set, that it is accessible."""
        if folder := os.environ.get("THIDUA_SCREENSHOTS"):
            capture(self.page, Path(folder), screen)
        assert not audit or barriers(self.page) == [], screen
        assert CODES.findall(self.main.inner_text()) == [], screen

    def wait_for_text(self, text):
        """Reload until the page has *text*: the read models follow the log with a delay."""
        wait_until(lambda: text in self.main.inner_text() or (self.page.reload() and False), text)


def set_up(user, link):
    user.page.goto(link)
    user.fill(user.page.get_by_label("Tên cơ quan chủ trì"), office.AUTHORITY)
    user.fill(user.page.get_by_label("Cơ quan giữ sổ"), "Sở Nội vụ")
    user.click("Tiếp tục")
    user.make_key()
    user.look("home-empty", audit=True)
