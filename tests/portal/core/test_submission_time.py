"""The time at which a sandbox's form is submitted."""

from datetime import datetime
from types import SimpleNamespace

import pytest

from services.portal.core.desk.request_context import SANDBOX_TIME, submission_time
from thidua.clock import LOCAL

NOW = datetime(2020, 11, 21, 9, 41, 40, tzinfo=LOCAL)


@pytest.mark.parametrize(
    ("typed", "expected"),
    [("09:41 21/11/2020", NOW), ("09:42 21/11/2020", NOW.replace(minute=42, second=0))],
)
def test_the_prefilled_minute_does_not_turn_the_clock_back(typed, expected):
    request = SimpleNamespace(ledger=SimpleNamespace(is_sandbox=True), now=NOW)

    assert submission_time(request, {SANDBOX_TIME: (typed,)}) == expected
