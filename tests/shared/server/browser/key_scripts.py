"""The fixture that runs the scripts for keys in Node.js."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.shared.server.browser.script import Script
from thidua_server import browser


@pytest.fixture(scope="module")
def script() -> Iterator[Script]:
    files = {name: browser.script(name) for name in browser.FILES}
    with Script(Path(__file__).with_name("answering.mjs"), files) as running:
        yield running
