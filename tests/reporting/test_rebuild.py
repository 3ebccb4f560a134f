"""Rebuilding beside the live read models: equal, never seen half-done, and one step back."""

import threading
from collections.abc import Callable, Sequence

import pytest
lazy from sqlalchemy import Engine

from services.reporting.engine.database import FencedError, all_generations, read_transaction
from services.reporting.engine.snapshot import NoReadModelsError, read_snapshot
from services.reporting.projector.as_of import read_models_as_of, replay_excerpt
from services.reporting.projector.fingerprint import compute_fingerprints
from services.reporting.projector.live import Projector
from services.reporting.projector.rebuild import (
    NoPreviousGenerationError,
    rebuild,
    roll_back_generation,
)
from services.reporting.read_models.catalogue import ALL
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.log.timeline import log_position_at_time
from services.reporting.read_models.officers.seats import read_officers
from services.reporting.read_models.scoring.ranking import find_ranking
from tests.reporting.entries import CYCLE, NEXT, Entries
from tests.support.story import local
from thidua.errors import LogCorruptError

pytestmark = pytest.mark.slow


def pages_of(entries: list[tuple[int, bytes]]) -> Callable[[int, int], Sequence[tuple[int, bytes]]]:
    return lambda after, most: entries[after : after + min(most, 37)]


def states(engine: Engine) -> list[tuple[int, str]]:
    with read_transaction(engine) as connection:
        return [(one.number, one.state) for one in all_generations(connection)]


def test_a_rebuild_beside_gives_the_fingerprints_of_the_live_read_models(
    told: Engine, year: Entries
) -> None:
    before = compute_fingerprints(told)
    rebuilt = rebuild(told, pages_of(year.raw))
    assert rebuilt.position == len(year.raw)
    assert states(told) == [(1, "kept"), (2, "live")]
    assert compute_fingerprints(told) == before


def test_a_second_rebuild_drops_the_oldest_generation(told: Engine, year: Entries) -> None:
    rebuild(told, pages_of(year.raw))
    rebuild(told, pages_of(year.raw))
    assert states(told) == [(2, "kept"), (3, "live")]


def test_a_reader_during_the_switch_sees_one_whole_generation(told: Engine, year: Entries) -> None:
    whole = len(year.raw)
    with read_snapshot(told) as read:
        assert read.generation == 1
        rebuild(told, pages_of(year.raw))
        assert read.count(timeline) == whole
    with read_snapshot(told) as read:
        assert read.generation == 2
        assert read.count(timeline) == whole


def test_readers_never_see_an_empty_or_shorter_table_while_it_is_rebuilt(
    told: Engine, year: Entries
) -> None:
    seen: set[tuple[int, int]] = set()
    failures: list[BaseException] = []
    done = threading.Event()

    def look() -> None:
        try:
            while not done.is_set():
                with read_snapshot(told) as read:
                    seen.add((read.position, read.count(timeline)))
        except BaseException as error:  # noqa: BLE001 - it is asserted on below
            failures.append(error)

    reader = threading.Thread(target=look)
    reader.start()
    rebuild(told, pages_of(year.raw))
    done.set()
    reader.join()
    assert failures == []
    assert seen == {(len(year.raw), len(year.raw))}


def test_the_projector_goes_on_in_the_new_generation_after_a_switch(
    engine: Engine, new_engine: Callable[[], Engine], year: Entries
) -> None:
    projector = Projector(engine)
    projector.start()
    projector.apply(year.raw[:100])
    rebuild(engine, pages_of(year.raw[:100]))
    with pytest.raises(FencedError):
        projector.apply(year.raw[100:])
    projector.apply(year.raw[100:])
    other = Projector(new_engine())
    other.start()
    other.apply(year.raw)
    assert compute_fingerprints(engine) == compute_fingerprints(other.engine)


def test_a_rebuild_that_would_end_behind_the_live_read_models_leaves_them_alone(
    told: Engine, year: Entries
) -> None:
    with pytest.raises(LogCorruptError):
        rebuild(told, pages_of(year.raw[:50]))
    assert states(told) == [(1, "live")]


def test_changed_projections_are_built_beside_while_the_old_ones_serve(
    told: Engine, year: Entries, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ALL[0], "version", ALL[0].version + 1)
    projector = Projector(told)
    assert projector.start() == 0
    projector.apply(year.raw[:150])
    with read_snapshot(told) as read:
        assert (read.generation, read.position) == (1, len(year.raw))
    restarted = Projector(told)
    assert restarted.start() == 150
    restarted.apply(year.raw[150:])
    with read_snapshot(told) as read:
        assert (read.generation, read.position) == (2, len(year.raw))
    assert states(told) == [(1, "kept"), (2, "live")]
    assert restarted.start() == len(year.raw)


def test_going_back_makes_the_kept_generation_live_again(told: Engine, year: Entries) -> None:
    with pytest.raises(NoPreviousGenerationError):
        roll_back_generation(told)
    rebuild(told, pages_of(year.raw))
    assert roll_back_generation(told) == 1
    assert states(told) == [(1, "live"), (2, "kept")]


def test_the_past_is_what_stood_up_to_a_position_or_a_time(told: Engine, year: Entries) -> None:
    with read_snapshot(told) as read:
        position = log_position_at_time(read, local("2020-11-20 23:59"))
        assert log_position_at_time(read, local("2030-01-01 00:00")) == read.position
    past = read_models_as_of(pages_of(year.raw), position)
    with read_snapshot(past) as read:
        assert read.position == position
        assert find_ranking(read, CYCLE) is not None
        assert read_officers(read, NEXT).chair is None
    past.dispose()


def test_a_rebuild_follows_a_live_generation_that_moves_on(engine: Engine, year: Entries) -> None:
    projector = Projector(engine)
    projector.start()
    projector.apply(year.raw[:100])
    served = pages_of(year.raw)

    def pages(after: int, most: int) -> Sequence[tuple[int, bytes]]:
        if after == 100 and projector.position == 100:
            projector.apply(year.raw[100:])
            return []
        return served(after, min(most, 100 - after) if after < 100 else most)

    assert rebuild(engine, pages).position == len(year.raw)
    assert states(engine) == [(1, "kept"), (2, "live")]


def test_a_parked_entry_is_no_hindrance_to_a_rebuild_but_a_new_fault_is(
    engine: Engine, monkeypatch: pytest.MonkeyPatch, year: Entries
) -> None:
    entries = [*year.raw[:50], (51, b"no entry")]
    projector = Projector(engine)
    projector.start()
    projector.apply(entries)
    before = compute_fingerprints(engine)
    rebuild(engine, pages_of(entries))
    assert compute_fingerprints(engine) == before
    worse = [*year.raw[:20], (21, b"no entry"), *entries[21:]]
    with pytest.raises(Exception, match="position 21"):
        rebuild(engine, pages_of(worse))
    assert states(engine) == [(1, "kept"), (2, "live")]


def test_a_replay_sees_no_row_of_an_earlier_or_simultaneous_one(year):
    def count(stop):
        return [read.count(timeline) for read in replay_excerpt(year.raw, [stop])]

    assert count(30) == [30]
    for read in replay_excerpt(year.raw, [20]):
        assert count(10) == [10]
        assert read.count(timeline) == 20
    assert count(5) == [5]


def test_the_first_read_models_are_not_read_before_they_reach_the_logs_end(engine, year):
    for batch in (year.raw[:50], year.raw[50:100]):
        # Each batch has a new projector, as after a crash.
        projector = Projector(engine)
        projector.start(log_end=120)
        projector.apply(batch)
        with pytest.raises(NoReadModelsError), read_snapshot(engine):
            pass

    projector.apply(year.raw[100:120])

    with read_snapshot(engine) as read:
        assert read.position == 120
