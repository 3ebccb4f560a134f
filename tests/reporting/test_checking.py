"""What a verification rebuilds has the fingerprints of what is served, whoever opened its events, parked ones too."""

import pytest
from sqlalchemy import Engine, update

from services.archive.fingerprint_publishing import current_fingerprints_if_at_position
from services.reporting.engine.database import generations, write_transaction
from services.reporting.engine.projection import ProjectionPlan
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.projector.fingerprint import compute_fingerprints
from services.reporting.projector.live import Projector
from services.reporting.projector.temporary_rebuilds import (
    fingerprints_at_position,
    temporary_rebuild,
)
from services.reporting.read_models.log.parked import parked
from tests.reporting.entries import Entries, unit
from tests.reporting.year import founding
from thidua.contracts import units as u
from thidua.deciding.log_index import Opened, datetime_from_ms, open_jws
from thidua.errors import MalformedError
from thidua.log import Entry, read_entry
from thidua.signing import parse_jws
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows

pytestmark = pytest.mark.slow


def opened(entry: Entry) -> Opened | None:
    if entry.jws is None:
        return None
    try:
        return open_jws(parse_jws(entry.jws), datetime_from_ms(entry.rx_ms))
    except MalformedError:
        return None


def rebuilt(log: Entries, *, by_us: bool) -> dict[str, str]:
    with temporary_rebuild() as rebuild:
        for position, raw in log.raw:
            entry = read_entry(position, raw)
            rebuild.take(entry, opened(entry) if by_us else None)
        return rebuild.prints()


def test_the_rebuilt_read_models_equal_the_served_ones(told: Engine, year: Entries) -> None:
    served = compute_fingerprints(told)
    assert rebuilt(year, by_us=True) == served
    assert rebuilt(year, by_us=False) == served
    assert fingerprints_at_position(
        lambda after, most: year.raw[after : after + most], len(year.raw)
    ) == (served)


def test_figures_that_another_release_projected_are_not_published_as_of_this_one(
    told: Engine, year: Entries
) -> None:
    position = len(year.raw)
    assert current_fingerprints_if_at_position(told, position) == compute_fingerprints(told)
    assert current_fingerprints_if_at_position(told, position - 1) is None
    with write_transaction(told) as connection:
        connection.execute(update(generations).values(version="older"))
    assert current_fingerprints_if_at_position(told, position) is None


def test_an_entry_that_cannot_be_projected_is_left_out_as_it_is_where_it_is_served(
    engine: Engine, monkeypatch: pytest.MonkeyPatch
) -> None:
    log = Entries()
    founding(log)
    log.broken()
    log.publish_event(
        unit("LCA"), u.ParticipationRegistered(unit="LCA", aims=(u.Aim(title="co-bo"),))
    )
    log.publish_event("/authorities/BVHTTDL", u.CycleOpened())
    project = ProjectionPlan.project

    def fail(plan: ProjectionPlan, entry: ProjectedEntry, rows: BufferedRows) -> None:
        project(plan, entry, rows)
        if entry.type == u.ParticipationRegistered.TYPE:
            raise KeyError("LCA")

    monkeypatch.setattr(ProjectionPlan, "project", fail)
    projector = Projector(engine)
    projector.start()
    projector.apply(log.raw)
    with read_snapshot(engine) as read:
        assert read.count(parked) == 2
    served = compute_fingerprints(engine)
    assert rebuilt(log, by_us=True) == served
    assert rebuilt(log, by_us=False) == served
