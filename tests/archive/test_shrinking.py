"""An archive gives back the room of what it needs no longer: an hour later, never anything else, and no address is lost."""

import os
import shutil
import tarfile
from collections.abc import Callable
from pathlib import Path
from typing import Any

import httpx
import pytest
from starlette.exceptions import HTTPException

from services.archive.compaction import AGE_SECONDS, ArchiveCompactor
from services.archive.snapshot import archive_paths
from services.backups.atomic_folder import AtomicFolderWriter
from services.backups.create import copy_archive_files
from services.backups.manifest import ARCHIVE
from services.portal.features.audit.archive_files import ArchiveFiles
from tests.reporting.archives import ORIGIN, archive_in, signer
from thidua.atomic_files import write_whole
from thidua.log.entry import write_recorded
from thidua.tlog.addresses import read_address
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.prints import FOLDER as PRINTS
from thidua.tlog.prints import PublishedPrints
from thidua.tlog.tiles import (
    CHECKPOINT,
    KEPT,
    TileFolder,
    bundle_path,
    check_levels,
    kept_path,
    tile_path,
)
lazy from services.archive.store import Archive

BEGINS = 1_577_836_800_000
HOUR = 3_600_000
SIZES = (100, 250, 256, 300, 510, 519, 520, 530)
"""An entry an hour: 250 and 256 stand on one day in Vietnam, 510, 519 and 520 on another."""
ENTRIES = [
    (at, write_recorded(BEGINS + at * HOUR, "units/1", b"%d" % at * 40)) for at in range(1, 600)
]


def grown(folder: Path, sizes: tuple[int, ...] = SIZES) -> Archive:
    archive = archive_in(folder)
    for size in sizes:
        archive.seal(ENTRIES[:size])
        prints = PublishedPrints(ORIGIN, size, {"units": f"{size:064x}"})
        write_whole(archive.public / prints.path, prints.signed(signer()).encode())
    return archive


def shrunk(archive: Archive) -> int:
    """Shrink *archive* as if an hour had passed since it was sealed."""
    passed = iter((0.0, AGE_SECONDS))
    shrinking = ArchiveCompactor(archive, lambda: next(passed))
    assert shrinking.compact_old_files() == 0, "not within the hour"
    return shrinking.compact_old_files()


def files_in(folder: Path) -> dict[str, bytes]:
    found = (path for path in folder.rglob("*") if path.is_file())
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in found}


def assert_nothing_lost(folder: Path, before: dict[str, bytes]) -> None:
    for address, raw in before.items():
        if address != CHECKPOINT:
            assert read_address(folder, address) == raw, address


def test_what_a_full_tile_holds_and_older_notes_go_after_an_hour_and_every_address_answers(
    tmp_path: Path,
) -> None:
    archive = grown(tmp_path)
    before = files_in(archive.public)
    assert shrunk(archive)
    after = files_in(archive.public)
    assert_nothing_lost(archive.public, before)
    assert {bundle_path(0), bundle_path(1), bundle_path(2, 18)} <= after.keys()
    gone = {bundle_path(0, 100), bundle_path(1, 44), tile_path(0, 1, 254), kept_path(519)}
    assert gone <= before.keys() - after.keys()
    assert bundle_path(2, 7) in after, "the open bundle is asked for by its checkpoints"
    assert shrunk(archive) == 0
    check_levels(archive.tile_folder())
    archive.stop()
    again = archive_in(tmp_path)
    again.seal(ENTRIES)
    assert [raw for _, raw in again.tile_folder().entries()] == [raw for _, raw in ENTRIES]


def test_the_last_checkpoint_of_a_day_keeps_its_file_and_any_tar_unpacks_the_others(
    tmp_path: Path,
) -> None:
    archive = grown(tmp_path)
    notes = {size: (archive.public / kept_path(size)).read_bytes() for size in SIZES}
    shrunk(archive)
    alone = KeptNotes(archive.public, KEPT).alone()
    assert alone == [100, 256, 300, 520, 530]
    with tarfile.open(archive.public / KEPT / "000000000000.tar.gz") as packed:
        members = [(member.name, packed.extractfile(member)) for member in packed]
        held = {int(name): file.read() for name, file in members if file}
    assert held == {size: raw for size, raw in notes.items() if size not in alone}


def test_time_that_stands_or_goes_back_gives_nothing_up(tmp_path: Path) -> None:
    archive = grown(tmp_path)
    for passed in ([0.0, 0.0, AGE_SECONDS - 1], [AGE_SECONDS * 9, 0.0, AGE_SECONDS - 1]):
        seconds = iter(passed)
        shrinking = ArchiveCompactor(archive, lambda seconds=seconds: next(seconds))
        assert [shrinking.compact_old_files() for _ in passed] == [0, 0, 0]


def test_nothing_is_given_up_for_a_full_tile_that_reads_as_another(tmp_path: Path) -> None:
    for damaged in (bundle_path(0), tile_path(0, 1)):
        archive = grown(tmp_path / damaged)
        path = archive.public / damaged
        whole = path.read_bytes()
        path.write_bytes(whole[:-1] + bytes([whole[-1] ^ 1]))
        before = files_in(archive.public)
        with pytest.raises(ArchiveFaultError):
            shrunk(archive)
        lost = before.keys() - files_in(archive.public).keys()
        assert not any(address.startswith(f"{damaged}.p/") for address in lost)


async def test_reporting_answers_every_old_address_as_before_and_others_with_404(
    tmp_path: Path,
) -> None:
    archive = grown(tmp_path)
    before = files_in(archive.public)
    shrunk(archive)
    transport = httpx.ASGITransport(ArchiveFiles(directory=archive.public))
    async with httpx.AsyncClient(transport=transport, base_url="http://reporting") as client:
        for address, raw in before.items():
            answer = await client.get(address)
            assert (answer.status_code, answer.content) == (200, raw), address
            is_tile = address.startswith("tile/")
            assert ("immutable" in answer.headers["cache-control"]) is is_tile
            assert answer.headers["content-type"].startswith("application" if is_tile else "text")
        [pack] = (archive.public / KEPT).glob("*.tar.gz")
        answer = await client.get(f"{KEPT}/{pack.name}")
        assert (answer.content, "content-encoding" in answer.headers) == (pack.read_bytes(), False)
        with pytest.raises(HTTPException, match="404"):
            await client.get(f"{KEPT}/000000000007")


@pytest.mark.parametrize("moment", ["before", "between listing and copying"])
@pytest.mark.parametrize("size", [300, 519, 530])
def test_a_backup_of_an_archive_that_shrinks_holds_all_up_to_its_checkpoint(
    tmp_path: Path, size: int, moment: str
) -> None:
    archive = grown(tmp_path)
    before = files_in(archive.public)
    if moment == "before":
        shrunk(archive)
    members = list(archive_paths(archive.public, size))
    if moment != "before":
        shrunk(archive)
    with AtomicFolderWriter(tmp_path / "backup") as draft:
        copy_archive_files(draft, archive.public, members)
        copy = draft.folder / ARCHIVE
        files = TileFolder(copy, size)
        assert [raw for _, raw in files.entries()] == [raw for _, raw in ENTRIES[:size]]
        assert files.root() == archive.tile_folder().root(size)
        for folder in (KEPT, PRINTS):
            held = {note.position: note.raw for note in KeptNotes(copy, folder).every()}
            assert held == {at: before[f"{folder}/{at:012d}"] for at in SIZES if at <= size}


class KilledError(BaseException):
    """The process ends here: nothing of ours runs any more."""


def dies_at(step: int, monkeypatch: pytest.MonkeyPatch) -> None:
    """End the process instead of its next change of the disk but *step*."""
    left = [step]

    def counted(change: Callable[..., Any]) -> Callable[..., Any]:
        def act(*given: Any, **more: Any) -> Any:
            left[0] -= 1
            if left[0] < 0:
                raise KilledError
            return change(*given, **more)

        return act

    for name in ("unlink", "rmdir", "replace", "fsync", "mkdir"):
        monkeypatch.setattr(os, name, counted(getattr(os, name)))


def test_whoever_is_killed_at_any_step_of_shrinking_loses_nothing_and_the_next_ends_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    first = grown(tmp_path / "first")
    before = files_in(first.public)
    first.stop()
    whole = tmp_path / "whole"
    shutil.copytree(tmp_path / "first", whole)
    ended = archive_in(whole)
    shrunk(ended)
    after = files_in(ended.public)
    step, was_killed = 0, True
    while was_killed:
        folder = tmp_path / f"killed-{step}"
        shutil.copytree(tmp_path / "first", folder)
        archive = archive_in(folder)
        with monkeypatch.context() as patched:
            dies_at(step, patched)
            try:
                shrunk(archive)
                was_killed = False
            except KilledError:
                step += 1
        archive.stop()
        assert_nothing_lost(archive.public, before)
        again = archive_in(folder)
        shrunk(again)
        left = files_in(again.public)
        assert {address: left[address] for address in left if not address.endswith(".tmp")} == after
        again.stop()
    assert step > 20


NOWHERE = "tile/0/000.p/256 tile/0/009.p/3 tile/entries/000.p/0 ../gate.json checkpoints/1 checkpoints/000000000007"


@pytest.mark.parametrize("address", [*NOWHERE.split(), "tile/0/000\0", "", "tile"])
def test_an_address_at_which_nothing_stood_answers_nothing(tmp_path: Path, address: str) -> None:
    archive = grown(tmp_path)
    shrunk(archive)
    with pytest.raises(ArchiveUnreadableError):
        read_address(archive.public, address)
