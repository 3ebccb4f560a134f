"""What the judge and the readers agree on about a unit's report."""

from collections.abc import Mapping


def has_content(report: Mapping[str, object]) -> bool:
    """Return whether a report's row or event data has a summary, figures or files."""
    return any(report.get(name) for name in ("summary", "figures", "evidence"))
