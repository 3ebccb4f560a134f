"""The cluster's mean of a rate, beside its target."""

from decimal import Decimal

import pytest

from services.portal.features.reports.figures import ReportedFigure
from services.reporting.read_models.pledge.pledge_queries import PledgeTarget


@pytest.mark.parametrize(
    ("sense", "limit", "results", "shown"),
    [
        ("at-least", "100", ("99.99", "100", "100"), "99.99"),
        ("at-most", "2", ("2.01", "2", "2"), "2.01"),
        ("at-least", "90", ("90.01", "90", "90"), "90"),
        ("at-least", "90", ("99.99", "100", "100"), "100"),
    ],
)
def test_no_rounded_mean_meets_a_target_that_it_misses(sense, limit, results, shown):
    target = PledgeTarget("ct", "Tỷ lệ", "%", sense, [], limit, limit, [], [])
    values = {str(place): Decimal(result) for place, result in enumerate(results)}
    assert ReportedFigure("Tỷ lệ", target, values, {}, {}).overall == Decimal(shown)
