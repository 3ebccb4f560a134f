"""Prometheus metrics of the portal."""

from __future__ import annotations

from services.reporting.metrics import ReadModelMetrics


class WebMetrics(ReadModelMetrics):
    """The metrics of the portal process, which has no access to Redis or the live log."""
