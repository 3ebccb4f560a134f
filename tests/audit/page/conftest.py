"""The browser fixtures."""

from tests.shared.browser.fixtures import allow_errors, browser, errors, new_page, page

__all__ = ["allow_errors", "browser", "errors", "new_page", "page"]
