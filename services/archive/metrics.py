"""Prometheus metrics of the archive service."""

from thidua_server.service.metrics import Metrics


class ArchiveMetrics(Metrics):
    """The metrics of the archive service."""

    def __init__(self) -> None:
        super().__init__()
        self.seal = self.seconds("seal", "sealing one batch: tiles and signed checkpoint on disk")
        self.sealed = self.gauge("sealed_position", "last position under a signed checkpoint")
        self.failed_checks = self.gauge(
            "self_check_failures", "checks that the latest self-check failed"
        )
        self.differing_tables = self.gauge(
            "differing_read_models", "served read models that differ from the log"
        )
        self.unannounced_restores = self.gauge(
            "unannounced_restores", "restores that await log-restored"
        )
