"""What the archive's writer keeps on disk of the entries it has sealed: a start reads no more than the rest, and forgets nothing."""

from collections.abc import Callable
from pathlib import Path
from typing import override

import pytest

from services.archive import sealed_state
from services.archive.sealed_state import FILE
from services.archive.store import Archive
from tests.audit.signed_log import ORIGIN, SignedLog, signed_log
from thidua.audit.authentic import Authenticity, NotAuthenticError
from thidua.log.entry import read_entry
from thidua.tlog.tiles import kept_path
lazy from thidua.deciding.log_index import Opened
lazy from thidua.log import Entry

ALL = 400
SEALED = 300


class Counting(Authenticity):
    """Counts the entries that it is given."""

    taken = 0

    @override
    def take(self, entry: Entry, *, signatures: bool = True) -> Opened | None:
        self.taken += 1
        return super().take(entry, signatures=signatures)


@pytest.fixture(scope="module")
def log(tmp_path_factory: pytest.TempPathFactory) -> SignedLog:
    log = signed_log(tmp_path_factory.mktemp("log"))
    list(log.grow(ALL - len(log.entries)))
    return log


def started(folder: Path, log: SignedLog) -> tuple[Archive, list[Counting]]:
    """A writer that has begun, and all that it has held entries to since."""
    made: list[Counting] = []

    def authenticity() -> Counting:
        made.append(Counting(ORIGIN))
        return made[-1]

    archive = Archive(folder, log.signer, authenticity)
    archive.start()
    return archive, made


def sealed(folder: Path, log: SignedLog, until: int = SEALED) -> None:
    archive, _ = started(folder, log)
    archive.seal(list(enumerate(log.entries[:until], 1)))
    archive.stop()


def known(log: SignedLog, until: int) -> dict[str, object]:
    """What reading all entries tells."""
    whole = Authenticity(ORIGIN)
    for position, raw in enumerate(log.entries[:until], 1):
        whole.take(read_entry(position, raw), signatures=False)
    return whole.document()


def test_a_start_reads_no_entry_again_and_knows_what_reading_all_of_them_tells(
    tmp_path: Path, log: SignedLog
) -> None:
    sealed(tmp_path, log)
    archive, made = started(tmp_path, log)
    assert [one.taken for one in made] == [0, 0]
    assert made[-1].document() == known(log, SEALED)

    archive.seal(list(enumerate(log.entries, 1)))
    assert made[-1].taken == ALL - SEALED
    assert made[-1].document() == known(log, ALL)
    archive.stop()


def test_an_id_that_was_used_before_the_start_is_still_used(tmp_path: Path, log: SignedLog) -> None:
    sealed(tmp_path, log)
    archive, made = started(tmp_path, log)
    again = Authenticity(ORIGIN)
    opened = [again.take(read_entry(at, raw)) for at, raw in enumerate(log.entries, 1)]
    used = [one is not None and made[-1].is_used(one) for one in opened]
    assert used == [True] * SEALED + [False] * (ALL - SEALED)
    archive.stop()


def test_a_writer_that_was_killed_has_the_next_one_read_the_last_entries_alone(
    tmp_path: Path, log: SignedLog, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sealed_state, "SAVE_INTERVAL", 170)
    killed, _ = started(tmp_path, log)
    for begins in range(0, SEALED, 50):
        killed.seal(list(enumerate(log.entries[begins : begins + 50], begins + 1)))
    # Its lock goes with it; nothing else of it is done any more.
    killed._writer = None
    killed.stop()

    archive, made = started(tmp_path, log)
    assert made[-1].taken == 100
    assert made[-1].document() == known(log, SEALED)
    archive.stop()


def no_file(folder: Path) -> None:
    (folder / FILE).unlink()


def no_database(folder: Path) -> None:
    (folder / FILE).write_bytes(b"nothing" * 1000)


def cut_short(folder: Path) -> None:
    held = (folder / FILE).read_bytes()
    (folder / FILE).write_bytes(held[: len(held) // 2])


@pytest.mark.parametrize("harm", [no_file, no_database, cut_short])
def test_without_a_sound_file_all_entries_are_read_again(
    tmp_path: Path, log: SignedLog, harm: Callable[[Path], None]
) -> None:
    sealed(tmp_path, log)
    harm(tmp_path)
    archive, made = started(tmp_path, log)
    assert made[-1].taken == SEALED
    assert made[-1].document() == known(log, SEALED)
    archive.stop()


def test_what_was_written_for_more_entries_than_are_sealed_is_not_believed(
    tmp_path: Path, log: SignedLog
) -> None:
    sealed(tmp_path / "older", log, 100)
    sealed(tmp_path / "newer", log)
    (tmp_path / "newer" / FILE).replace(tmp_path / "older" / FILE)
    archive, made = started(tmp_path / "older", log)
    assert made[-1].taken == 100
    archive.seal(list(enumerate(log.entries, 1)))
    assert archive.position == ALL
    archive.stop()


def test_an_entry_that_nobody_said_leaves_no_trace_in_what_is_known(
    tmp_path: Path, log: SignedLog
) -> None:
    archive, _ = started(tmp_path, log)
    forged = list(log.entries)
    signature = forged[SEALED][-20:-2]
    forged[SEALED] = forged[SEALED].replace(signature, signature[::-1])
    with pytest.raises(NotAuthenticError):
        archive.seal(list(enumerate(forged, 1)))
    archive.stop()
    archive, made = started(tmp_path, log)
    assert made[-1].document() == known(log, SEALED)
    archive.stop()


def test_sealing_resumes_after_a_disk_fault_that_also_prevented_the_reload(tmp_path, log):
    archive, made = started(tmp_path, log)
    entries = list(enumerate(log.entries, 1))
    archive.seal(entries[:SEALED])
    (tmp_path / FILE).unlink()
    # A folder in a file's place makes writing it fail, as a full disk does.
    obstacles = tmp_path / FILE, archive.public / kept_path(ALL)
    for path in obstacles:
        path.mkdir(parents=True)
    with pytest.raises(IsADirectoryError):
        archive.seal(entries)
    for path in obstacles:
        path.rmdir()

    archive.seal(entries)
    assert (archive.position, archive.read_alarm()) == (ALL, None)
    assert made[-1].document() == known(log, ALL)
    archive.stop()
