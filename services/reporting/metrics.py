"""Prometheus metrics of the read models and the projector."""

from collections import Counter
from operator import itemgetter

from sqlalchemy.exc import SQLAlchemyError
lazy from sqlalchemy import Engine

from services.reporting.engine.snapshot import NoReadModelsError, read_snapshot
from services.reporting.read_models.keys.keys import (
    lacks_staff_key,
    list_authority_key_changes,
    list_server_side_keys,
)
from services.reporting.read_models.log.parked import parked
from thidua.clock import parse_instant
from thidua_server.service.key_label import key_label
from thidua_server.service.metrics import Figures, Metrics


class ReadModelMetrics(Figures):
    """The read-model metrics that any process with database access can report."""

    def __init__(self) -> None:
        super().__init__()
        self._parked = self.gauge("parked_entries", "entries left out of the read models")
        self._database_up = self.gauge("database_up", "1 while the read models can be read")
        self._read_model_position = self.gauge(
            "read_model_position", "position of the read models that are served"
        )
        self._key_changes = self.gauge(
            "authority_key_change_timestamp_seconds",
            "when a key of an authority was added, replaced or revoked",
            "authority",
            "kid",
            "change",
        )
        self._signing_keys = self.gauge(
            "signing_key", "1 for each active key of an authority or a service", "digest"
        )
        self._single_keys = self.gauge(
            "authorities_with_one_key", "authorities for which only one key can sign"
        )
        self._no_staff_key = self.gauge(
            "authority_without_staff_key", "1 while no person at the log's authority can sign"
        )

    def refresh_from_database(self, engine: Engine) -> None:
        """
        Update the gauges for the read models' log position, the entries that they had to skip, and the authorities' keys.

        This call blocks while it queries the database.
        """
        try:
            with read_snapshot(engine) as read:
                self._read_model_position.set(read.position)
                self._parked.set(read.count(parked))
                changes = list_authority_key_changes(read)
                for authority, kid, change, time in sorted(changes, key=itemgetter(3)):
                    gauge = self._key_changes.labels(authority, self._key_name(kid), change)
                    gauge.set(parse_instant(time).timestamp())
                active = list(list_server_side_keys(read))
                self._no_staff_key.set(lacks_staff_key(read))
            self._signing_keys.clear()
            for _, _, spki in active:
                self._signing_keys.labels(key_label(spki)).set(1)
            owners = Counter(owner for _, owner, _ in active if owner.startswith("/authorities/"))
            self._single_keys.set([*owners.values()].count(1))
        except SQLAlchemyError, NoReadModelsError:
            self._database_up.set(0)
        else:
            self._database_up.set(1)

    def _key_name(self, kid: str) -> str:
        return kid


class ProjectorMetrics(ReadModelMetrics, Metrics):
    """The metrics of the projector process."""

    def __init__(self) -> None:
        super().__init__()
        self.project = self.seconds("project", "projecting one batch, its transaction included")
