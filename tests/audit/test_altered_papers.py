"""No paper passes after a figure or a name in it was changed, or a result was written into a blank."""

import pytest

pytestmark = [pytest.mark.slow, pytest.mark.search, pytest.mark.timeout(900)]
