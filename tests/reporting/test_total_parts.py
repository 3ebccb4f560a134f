"""The parts that nobody entered lead from the listed points to a unit's total."""

from decimal import Decimal

import pytest

from services.reporting.read_models.scoring.total_parts import Line, unlisted_parts

CAP = Decimal(5)


def line(*figures):
    return Line(*map(Decimal, figures))


@pytest.mark.parametrize(
    ("listed", "counted", "deducted", "parts"),
    [
        ((90, 2, 1), (90, 2, 1), 0, []),
        ((72, 0, 0), (90, 0, 0), 0, [("base", "scaling", 18)]),
        ((90, 7, 0), (90, 5, 0), 0, [("bonus", "cap", -2)]),
        ((90, 3, 2), (90, 4, 1), 0, [("bonus", "change", 1), ("minus", "change", -1)]),
        ((90, 0, 1), (90, 0, 6), 5, [("minus", "deduction", 5)]),
        ((3, 1, 10), (3, 1, 10), 0, [("total", "floor", 6)]),
    ],
)
def test_each_difference_has_its_reason(listed, counted, deducted, parts):
    assert unlisted_parts(line(*counted), line(*listed), CAP, deducted=Decimal(deducted)) == parts
