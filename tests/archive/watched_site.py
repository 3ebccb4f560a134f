"""A desk whose archive a test can damage and verify."""

from dataclasses import replace

import httpx
from sqlalchemy import update

from services.archive.check_results import VerificationRecord, store_check
from services.archive.fingerprint_publishing import publish_fingerprints
from services.caretaker.health.assessment import assess_health
from services.reporting.engine.database import (
    live_generation,
    open_engine,
    table_in_generation,
    write_transaction,
)
from services.reporting.projector.fingerprint import compute_fingerprints
from services.reporting.read_models.registry.units import authorities
from tests.deploy.healthy_system import HOST, WELL
from tests.portal.support.open_desk import AUTHORITY, OpenDesk

HOME = f"/en/ban-lam-viec/{AUTHORITY}"
REASON = "Hỏng ổ đĩa <b>máy chủ</b>"


class Site(OpenDesk):
    def __init__(self, folder):
        super().__init__(folder)
        self.archive, self.http = self._archive, httpx.Client(base_url=self.url(""), timeout=60)
        self.engine = open_engine(f"sqlite:///{folder}/read.sqlite3")

    def page(self, path):
        return self.http.get(path).raise_for_status().text

    def status_problems(self):
        snapshot = replace(WELL, archive={**self.http.get("/v1/archive").json(), "is_open": True})
        return " ".join(assess_health(snapshot, snapshot, HOST).needs)

    def sign_fingerprints(self):
        publish_fingerprints(self.archive, self.archive.position, compute_fingerprints(self.engine))

    def update_row(self, name_en):
        with write_transaction(self.engine) as connection:
            table = table_in_generation(live_generation(connection).number, authorities)
            connection.execute(update(table).values(name_en=name_en))

    def store_verification(self, **verdicts):
        results = tuple({"check": check, "verdict": verdict} for check, verdict in verdicts.items())
        record = VerificationRecord(
            "2026-01-02T00:00:00.000Z", self.archive.position, "", "", (), results
        )
        store_check(self.archive.folder, record)
