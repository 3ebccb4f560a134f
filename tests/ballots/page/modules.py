"""The voting page's modules in Node.js."""

from pathlib import Path

from services.ballots.page.site import static_files
from tests.shared.server.browser.script import Script


def page_modules() -> Script:
    """Start a Node.js process with all the modules that the page loads."""
    return Script(Path(__file__).with_name("answering.mjs"), static_files())
