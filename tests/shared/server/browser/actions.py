"""Steps that many browser tests share."""

from pathlib import Path

lazy from playwright.sync_api import Locator, Page


def follow(control: Locator) -> None:
    """Click a link or button and wait until the page it leads to has loaded."""
    with control.page.expect_event("load"):
        control.click()


def screenshot(page: Page, path: Path) -> None:
    """Save the whole page for a person to look at."""
    # Hiding the caret would inject a style, which the pages' content security policy forbids.
    page.screenshot(path=path, full_page=True, caret="initial")
