"""The log of a story, and the contents of its read models."""

from services.reporting.engine.snapshot import read_snapshot
from services.reporting.projector.fingerprint import fingerprints_of_snapshot
from services.reporting.read_models.catalogue import ALL
from tests.reporting.entries import Entries
from tests.support.empty_read_models import follow

AT = "2020-11-02 08:00"
STATE = [
    projection
    for projection in ALL
    if projection.withdrawal_handlers
    and projection.name not in {"timeline", "corrections", "name_versions"}
]


def log_of(story, *more):
    """Return the entries of *story* followed by *more*: source, data and optionally the reason of a correction."""
    log = Entries(judge=3)
    for event in story.events:
        log.publish_event(event.source, event.data, event.subject)
    for source, data, *reason in more:
        log.publish_event(source, data, at=AT, correction=reason[0] if reason else None)
    return log


def contents(engine, log):
    """Return the fingerprints of the read models of *log*, without positions and hashes."""
    follow(engine, log)
    with read_snapshot(engine) as read:
        return fingerprints_of_snapshot(read, projections=STATE, bound_to_log=False)
