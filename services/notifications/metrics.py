"""The Prometheus metrics of the notification service."""

from thidua_server.service.metrics import Figures
lazy from services.notifications.report import DeliveryReport


class NotificationMetrics(Figures):
    """The Prometheus metrics on delivery failures, for the mail server and for each webhook endpoint."""

    def __init__(self) -> None:
        super().__init__()
        self._smtp = self.gauge("smtp_failures", "consecutive failures to use the mail server")
        self._failures = self.gauge("webhook_failures", "consecutive failed deliveries", "endpoint")
        self._suspended = self.gauge(
            "webhook_suspended", "1 after the receiver answered 410", "endpoint"
        )

    def update(self, report: DeliveryReport) -> None:
        """Set the gauges from a report on the state of mail and webhook deliveries."""
        self._smtp.set(report.smtp_failures)
        for endpoint in report.endpoints:
            self._failures.labels(endpoint.name).set(endpoint.failures)
            self._suspended.labels(endpoint.name).set(endpoint.is_suspended)
