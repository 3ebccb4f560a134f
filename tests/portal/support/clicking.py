"""Following a desk's links in the browser."""

import re

from playwright.sync_api import Page

from tests.shared.server.browser.actions import follow


def open_form(page: Page, title: str) -> None:
    """Open the form behind the task with this title, whose own link leads to a tab."""
    link = page.locator(".tasks li", has_text=title).locator("a.more").first
    link.wait_for(state="attached")
    # Before its season, a task is in a fold.
    for fold in link.locator("xpath=ancestor::details").all():
        if fold.get_attribute("open") is None:
            fold.locator("summary").first.click()
    follow(link)


def click_on(page: Page, words: str) -> None:
    """Click the link or button with these words, and wait for the page it leads to."""
    name = re.compile(rf"^\s*{re.escape(words)}\s*$")
    follow(page.locator("main a, main button").filter(has_text=name, visible=True).first)
