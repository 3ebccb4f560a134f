"""A corrected date does not pass a step that depends on it."""

from datetime import date

import pytest

from tests.pledges.scenarios import MINISTRY, UNITS, at_version, opened, signed
from thidua.contracts import pledges as p
from thidua.contracts.recording import RecordingGranted
from thidua.deciding import Recorded

AT = "2020-06-01 08:00"


@pytest.mark.parametrize(
    ("version", "day", "is_recorded"), [(7, 25, True), (7, 26, False), (6, 26, True)]
)
def test_a_signature_is_not_moved_past_the_sending_from_version_7(version, day, is_recorded):
    story = at_version(opened(), version)
    story.given(AT, MINISTRY, RecordingGranted(recorder="BVHTTDL", units=UNITS))

    def record(unit, data, day, correction=None):
        judgement = story.when(
            AT,
            MINISTRY,
            data,
            correction=correction,
            onbehalfof=unit,
            document="Giao ước",
            stated=date(2020, 3, day),
        )
        return isinstance(judgement, Recorded)

    assert all(record(unit, signed(unit), 21) for unit in UNITS)
    assert record("LCH", p.PledgeSent(version=1), 25)

    assert record("LCA", signed("LCA"), day, "Nhập nhầm ngày") is is_recorded
