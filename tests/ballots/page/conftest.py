"""The browser fixtures."""

from tests.shared.server.browser.fixtures import allow_errors, browser, errors, new_page, page

__all__ = ["allow_errors", "browser", "errors", "new_page", "page"]
