"""One Chromium for the tests of a module."""

from tests.shared.browser.chromium import one_browser, without_faults

__all__ = ["one_browser", "without_faults"]
