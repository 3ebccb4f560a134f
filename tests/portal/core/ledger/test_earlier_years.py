"""A desk that skips to where the read models are knows what one knows that has read every entry."""

import pytest

from services.archive.store import SealedLog
from services.portal.core.ledger import earlier_years, ledger
from services.portal.core.ledger.ledger import LiveLedger
from services.reporting.engine.database import create_bookkeeping_tables
from tests.reporting.archives import archive_in
from tests.support.empty_read_models import start_projector
from tests.support.paths import SEED
from tests.support.played import played
from thidua.deciding.log_index import recorded_event


@pytest.fixture(scope="module")
def log(tmp_path_factory):
    return played(SEED, tmp_path_factory.mktemp("seed"))[1]


@pytest.fixture(scope="module")
def archive(tmp_path_factory, log):
    return sealed(tmp_path_factory.mktemp("sealed"), log)


def sealed(folder, entries):
    writer = archive_in(folder)
    writer.seal(entries)
    writer.stop()
    return SealedLog(folder)


def project(engine, entries):
    projector = start_projector(engine)
    projector.apply(entries)


def all_known(live):
    known = live.latest_snapshot()
    states = {
        service: (
            {subject: fold.cycle(subject) for subject in fold.subjects()},
            [fold.registry(authority) for authority in known.authorities()],
        )
        for service, fold in known.folds.items()
    }
    return known.position, known.clock, states


def test_the_states_are_the_same_wherever_the_read_models_are(engine, archive, log):
    whole = all_known(LiveLedger(archive))
    for until in (*range(1, len(log), 40), len(log)):
        project(engine, log[:until])

        assert all_known(LiveLedger(archive, engine=engine, far=1)) == whole, until


def test_what_is_projected_and_not_sealed_is_not_known(engine, log, tmp_path):
    project(engine, log)
    half = sealed(tmp_path / "half", log[: len(log) // 2])

    assert all_known(LiveLedger(half, engine=engine, far=1)) == all_known(LiveLedger(half))


def test_a_year_is_read_when_it_is_asked_for_and_once(engine, archive, log, monkeypatch):
    project(engine, log)
    reports = []

    def counted(entry):
        event = recorded_event(entry)
        if ".report-submitted." in event.type:
            reports.append(entry.position)
        return event

    for module in (earlier_years, ledger):
        monkeypatch.setattr(module, "recorded_event", counted)

    known = LiveLedger(archive, engine=engine, far=1).latest_snapshot()
    assert known.frame("BVHTTDL/BGPB/2021").opened
    assert not reports

    for fold in known.folds.values():
        fold.cycle("BVHTTDL/BGPB/2020")
    assert len(reports) == len(set(reports)) > 0


@pytest.mark.parametrize("fault", ["none yet", "an entry is parked", "of another log"])
def test_read_models_that_cannot_tell_are_not_gone_by(fault, engine, archive, log, year):
    create_bookkeeping_tables(engine)
    if fault == "an entry is parked":
        project(engine, [(at, b"unreadable" if at == 10 else raw) for at, raw in log[:20]])
    elif fault == "of another log":
        project(engine, year.raw[:100])

    assert all_known(LiveLedger(archive, engine=engine, far=1)) == all_known(LiveLedger(archive))
