"""Prometheus metrics of the portal."""

from __future__ import annotations

from services.reporting.metrics import ReadModelMetrics


class WebMetrics(ReadModelMetrics):
    """The figures of the pages, which see neither Redis nor the log."""
