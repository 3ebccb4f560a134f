"""Runs every test that asks for ``release`` once for each recorded release."""

import pytest

from tests.released.opened import RELEASED


@pytest.fixture(scope="module", params=RELEASED)
def release(request: pytest.FixtureRequest) -> str:
    return request.param
