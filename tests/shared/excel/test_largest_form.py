"""The largest form that is taken is read and marked within bounds of memory; its seconds stand in ``make bench``."""

import pytest

from tests.shared.excel.largest_form import ROWS, measure_in_subprocess, read_largest

pytestmark = pytest.mark.system


def test_the_largest_form_is_read_within_300_megabytes() -> None:
    events, _, megabytes = read_largest()
    assert events == ROWS
    assert megabytes < 300


def test_the_largest_form_with_a_fault_on_every_line_is_marked_within_a_bound() -> None:
    faults, megabytes = measure_in_subprocess("""
report = check(filled(rules, [{**line, "as_of": None} for line in lines]))
assert marked(report)
print(len(report.faults), peak())
""")
    assert faults == ROWS
    assert megabytes < 700
