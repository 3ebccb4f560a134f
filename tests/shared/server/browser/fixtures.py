"""Playwright fixtures for the system's Chromium. Playwright never downloads a browser here."""

import shutil
from collections.abc import Callable, Iterator
from typing import Final

import pytest
from playwright.sync_api import (
    Browser,
    BrowserContext,
    ConsoleMessage,
    Page,
    expect,
    sync_playwright,
)

from tests.support.waiting import PATIENCE

TIMEOUT_MS: Final = PATIENCE * 1000
# The headless shell opens a context with a quarter of the CPU time that the full browser needs.
PROGRAMS: Final = ("chromium-headless-shell", "chromium", "chromium-browser", "google-chrome")
# Pages on this name come from loopback, but unlike 127.0.0.1 it is not a secure context.
INSECURE_HOST: Final = "--host-resolver-rules=MAP so.example.vn 127.0.0.1"


NOT_THE_PAGE: Final = (
    "ERR_NETWORK_CHANGED",  # a network interface of the machine came or went
    "ERR_CONNECTION_REFUSED",  # the test stopped its server while the page was still open
)


@pytest.fixture(scope="module")
def browser() -> Iterator[Browser]:
    """
    Start Chromium for one module.

    Playwright's sync API occupies the thread's event loop until it stops. A wider scope would break
    the async tests that follow in the same worker, and a module cannot mix the two kinds.
    """
    program = next(filter(None, map(shutil.which, PROGRAMS)), None)
    if program is None:
        pytest.fail("Chromium is not on the PATH: apt-get install chromium", pytrace=False)
    expect.set_options(timeout=TIMEOUT_MS)
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(
            executable_path=program, args=[INSECURE_HOST, "--disable-gpu"], timeout=TIMEOUT_MS
        )


@pytest.fixture
def errors(request: pytest.FixtureRequest) -> Iterator[list[str]]:
    """Collect the pages' exceptions and console errors; any left at the end fail the test."""
    collected: list[str] = []
    yield collected
    assert collected == [] or "allow_errors" in request.fixturenames, collected


@pytest.fixture
def allow_errors() -> None:
    """Accept browser errors in a test that provokes failed requests."""


@pytest.fixture
def new_page(browser: Browser, errors: list[str]) -> Iterator[Callable[[], Page]]:
    """Provide a function that opens a page with its own storage, as on another person's machine."""
    contexts: list[BrowserContext] = []

    def collect(message: ConsoleMessage) -> None:
        if message.type == "error" and not any(name in message.text for name in NOT_THE_PAGE):
            errors.append(f"{message.text} {message.location['url']}")

    def open_page() -> Page:
        context = browser.new_context(viewport={"width": 900, "height": 1000})
        contexts.append(context)
        context.set_default_timeout(TIMEOUT_MS)
        context.on("console", collect)
        context.on("weberror", lambda thrown: errors.append(str(thrown.error)))
        return context.new_page()

    yield open_page
    for context in contexts:
        context.close()


@pytest.fixture
def page(new_page: Callable[[], Page]) -> Page:
    return new_page()
