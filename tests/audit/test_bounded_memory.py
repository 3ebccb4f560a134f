"""What a verification moves out of memory must come back unchanged."""

from datetime import date
from tempfile import TemporaryFile

import pytest

from services.reporting.projector import fingerprint
from services.reporting.read_models.log.entries import timeline
from services.tools.demo.sandbox import JUDGES
from services.units.domain.evidence import EventWithDocumentToSign
from tests.support.paths import SEED
from tests.support.played import played
from thidua.audit import rejudging, spilling_fold
from thidua.audit.compact_ids import CompactIds
from thidua.deciding.steps import Step
from thidua.log import read_entry
from thidua.temporary import TemporaryFileError, temporary_folder
from thidua.tlog.tiles import TileFolder


def replay(founding, entries):
    replayer = rejudging.Rejudging(JUDGES, origin=founding.origin, signatures=False)
    replayer.run(read_entry(position, raw) for position, raw in entries)
    return replayer


def spill_at_once(monkeypatch):
    monkeypatch.setattr(rejudging, "SWEEP_INTERVAL", 1)
    monkeypatch.setattr(spilling_fold, "OPEN_CYCLE_SWEEPS", 0)
    monkeypatch.setattr(spilling_fold, "CACHE_BYTES", 0)


@pytest.mark.parametrize("scenario", [SEED, SEED.with_name("cum-tinh.jsonl")], ids=["seed", "tinh"])
def test_cycles_read_back_from_disk_give_the_same_decisions_and_states(
    scenario, tmp_path, monkeypatch
):
    founding, entries = played(scenario, tmp_path)
    in_memory = replay(founding, entries)
    spill_at_once(monkeypatch)
    spilled = replay(founding, entries)
    assert spilled.counts == in_memory.counts
    for service, expected in in_memory.folds.items():
        fold = spilled.folds[service]
        assert set(fold.subjects()) == set(expected.subjects())
        for subject in expected.subjects():
            state = expected.cycle(subject)
            assert fold.cycle(subject) == state
            assert fold.judge.is_finished(state) or subject in fold.active()


@pytest.mark.parametrize(
    ("new_node", "link"),
    [
        (lambda event, rest: EventWithDocumentToSign(event, None, rest), "before"),
        (lambda event, rest: Step(date(2020, 1, 1), event, None, False, replaced=rest), "replaced"),
    ],
    ids=["dataclass", "named tuple"],
)
def test_a_linked_list_longer_than_the_recursion_limit_is_spilled_whole(new_node, link):
    events = None
    for number in range(5000):
        events = new_node(str(number), events)
    states = spilling_fold._SpilledStates()
    states.store("cycle", events)
    node, numbers = states["cycle"], []
    while node is not None:
        numbers.append(int(node.event))
        node = getattr(node, link)
    assert numbers == list(reversed(range(5000)))


def test_a_temporary_folder_that_cannot_be_written_is_named(sealed_year, tmp_path, monkeypatch):
    monkeypatch.setenv("TMPDIR", str(tmp_path / "missing"))
    spill_at_once(monkeypatch)
    assert temporary_folder() == str(tmp_path / "missing")
    replayer = rejudging.Rejudging(JUDGES, origin=sealed_year.policy.log.name, signatures=False)
    files = TileFolder(sealed_year.folder, 100)
    with pytest.raises(TemporaryFileError, match="missing"):
        replayer.run(read_entry(position, raw) for position, raw in files.entries())


def test_an_id_is_not_found_in_the_halves_of_two_others():
    ids, straddling = CompactIds(), 0xABC_22222222_33333333
    ids.add(0xABC_11111111_22222222)
    ids.add(0xABC_33333333_44444444)
    assert straddling not in ids
    assert 0xABD_11111111_22222222 not in ids
    ids.add(straddling)
    assert straddling in ids
    assert 0xABC_11111111_22222222 in ids


def test_row_digests_that_overflow_to_a_shared_file_keep_their_order(monkeypatch):
    monkeypatch.setattr(fingerprint, "MAX_DIGEST_BYTES", 3200)
    in_memory = fingerprint.RowDigests(timeline)
    with TemporaryFile() as file:
        first, second = (fingerprint.RowDigests(timeline, overflow=file) for _ in range(2))
        for start in range(0, 900, 60):
            for digests in (in_memory, first):
                digests.add_values([number] for number in range(start, start + 60))
            second.add_values([-number] for number in range(start, start + 60))
        assert file.tell() > 0
        assert list(first.sorted_digests()) == list(in_memory.sorted_digests())
