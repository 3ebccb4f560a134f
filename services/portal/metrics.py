"""Prometheus metrics of the portal."""

from typing import override

from services.reporting.metrics import ReadModelMetrics
from thidua_server.service.key_label import UNNAMED_KEY


class WebMetrics(ReadModelMetrics):
    """The metrics of the portal process, which has no access to Redis or the live log."""

    @override
    def _key_name(self, kid: str) -> str:
        # The site's own port serves these metrics, also to whoever an operator's proxy lets through.
        return UNNAMED_KEY
