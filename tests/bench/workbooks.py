"""The benchmark of reading the largest Excel form that is accepted."""

from tests.shared.excel.largest_form import read_largest
lazy from tests.bench.figures import Report


def workbook_read(report: Report, runs: int) -> None:
    """Measure the CPU time and memory needed to read the largest form."""
    samples = [read_largest() for _ in range(runs)]
    report.add("largest Excel form read, CPU", "s", [one[1] for one in samples], at_most=5)
    report.add("… its peak memory", "MB", [one[2] for one in samples], at_most=300)
