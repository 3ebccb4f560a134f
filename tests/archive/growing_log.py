"""A log with its archive and read models, to which a test adds entries."""

from contextlib import contextmanager

from services.archive.event_source import EventSource
from services.archive.store import SealedLog
from services.reporting.engine.database import open_engine
from tests.reporting.archives import archive_in
from tests.reporting.entries import MINISTRY, Entries, unit
from tests.reporting.year import founding, spring
from tests.support.empty_read_models import start_projector
from thidua.contracts import units as u
from thidua.log import read_entry

SECRET = "Bà Trần, số điện thoại 0912 345 678"


class GrowingLog:
    def __init__(self, folder, entries):
        self.entries = entries
        self.archive = archive_in(folder / "archive")
        self.engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
        self.source = EventSource(SealedLog(folder / "archive"), self.engine)
        self._projector = start_projector(self.engine)
        self.commit()

    @property
    def accepted(self):
        return [at for at, raw in self.entries.raw if read_entry(at, raw).is_recorded]

    def seal(self):
        self.archive.seal(self.entries.raw)

    def project(self):
        self._projector.apply(self.entries.raw[self._projector.position :])

    def commit(self):
        self.project()
        self.seal()

    def add(self, source, data, subject=None, **options):
        """Record, project and seal an event, and return its position."""
        self.entries.publish_event(source, data, subject, **options)
        self.commit()
        return len(self.entries.raw)

    def adjust(self, reason=SECRET, code="LCA", **options):
        """Add an event with free text."""
        return self.add(unit("LCH"), adjustment(reason, code), **options)

    def withhold(self, position):
        return self.add(MINISTRY, u.TextWithheld(position=position, reason="Dữ liệu cá nhân"))


def adjustment(reason=SECRET, code="LCA"):
    return u.PointsAdjusted.model_validate(
        {"unit": code, "adjustment": "muon", "kind": "minus", "points": "1.0", "reason": reason}
    )


@contextmanager
def growing_log(folder, entries=None):
    """Provide the given entries, or a year up to its pledge."""
    if entries is None:
        entries = Entries(judge=3)
        founding(entries)
        spring(entries)
    log = GrowingLog(folder, entries)
    try:
        yield log
    finally:
        log.archive.stop()
        log.engine.dispose()
