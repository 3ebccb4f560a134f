"""The cluster's report compares a target only with the same target of the year before."""

import pytest

from services.portal.features.reports.figures import comparable_code
from services.reporting.projections.pledge.pledge_queries import PledgeTarget


def target(code, name, measure="%"):
    return PledgeTarget(code, name, measure, "at-least", [], "90", "90", [], [])


LAST_YEAR = [
    target("ct-1", "Hồ sơ đúng hạn"),
    target("ct-2", "Giải ngân"),
    target("gia-dinh", "Gia đình văn hóa"),
]


@pytest.mark.parametrize(
    ("this_year", "expected"),
    [
        pytest.param(target("ct-1", "Hồ sơ đúng hạn"), "ct-1", id="unchanged"),
        pytest.param(target("ct-1", "giải ngân"), "ct-2", id="moved up"),
        pytest.param(target("ct-1", "Mức hài lòng"), None, id="another in its row"),
        pytest.param(target("chi-tieu-1", "Giải ngân"), "ct-2", id="imported"),
        pytest.param(target("ct-2", "Giải ngân", "tỷ đồng"), None, id="another measure"),
        pytest.param(target("gia-dinh", "Hộ văn hóa"), "gia-dinh", id="a program's code, renamed"),
        pytest.param(target("gia-dinh", "Hộ văn hóa", "hộ"), None, id="with another measure"),
        pytest.param(target("du-khach", "Du khách"), "du-khach", id="formerly a report's figure"),
    ],
)
def test_a_target_is_compared_with_the_same_one(this_year, expected):
    assert comparable_code(this_year, {old.target: old for old in LAST_YEAR}) == expected
