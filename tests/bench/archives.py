"""
The archive's writer alone: what an archive takes on the disk, and what grows with it.

Sealed one event at a time, as a quiet log is, it takes the most room; ten million entries are sealed a thousand at a time.
"""

from __future__ import annotations

import os
import sys
import time
from itertools import cycle, islice
from typing import TYPE_CHECKING, Final

import psutil
import pytest

from services.archive.compaction import AGE_SECONDS, ArchiveCompactor
from services.archive.store import Archive
from tests.bench.growing import Growth, Taken
from tests.bench.load import ORIGIN
from tests.bench.measures import bench
from tests.bench.sealing import BATCH, Unchecked
from thidua.log.entry import write_recorded
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import NoteSigner, unsigned
from thidua.tlog.tiles import CHECKPOINT, WIDTH, kept_path
from thidua.tlog.writing import TileWriter

if TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path

    from tests.bench.figures import Report

ALONE: Final = 10 * WIDTH
"""So many of the last entries are sealed one by one, each with all of its files: each before them left the same."""
LONG: Final = 100_000
MOST_TIMES: Final = 1.3
ROOM: Final = 30e6
PARTS: Final = 4
SAID: Final = 10_000
"""Different entries; a longer archive has them again and again."""


def archives_written(report: Report, folder: Path, one_by_one: int, many: int) -> None:
    """Add to *report* what two archives cost: of *one_by_one* entries, each with a checkpoint of its own, and of *many*."""
    with bench(folder / "said", SAID) as on:
        entries = [
            write_recorded(one.rx_ms, "units/1", one.jws) for one in on.cluster.reports(SAID)
        ]
    each_alone(report, folder / "alone", [*islice(cycle(entries), one_by_one)])
    many_at_once(report, folder / "many", entries, many)


def many_at_once(report: Report, folder: Path, entries: Sequence[bytes], count: int) -> None:
    """Add to *report* how fast entries are sealed that come by the thousand, and what the writer needs at each quarter."""
    growth, process = Growth("the archive's writer alone"), psutil.Process()
    signer = NoteSigner(ORIGIN, SigningKey.generate(Algorithm.EDDSA))
    archive, seconds = Archive(folder, signer, lambda: Unchecked(ORIGIN)), 0.0
    shrinking, said = ArchiveCompactor(archive, lambda: seconds), cycle(entries)
    for part in range(1, PARTS + 1):
        began = time.perf_counter()
        archive.start()
        started = time.perf_counter() - began
        before, until = archive.position, count * part // PARTS
        began = time.perf_counter()
        while archive.position < until:
            after = archive.position
            page = islice(said, min(BATCH, until - after))
            archive.seal([*enumerate(page, after + 1)])
        rate = (until - before) / (time.perf_counter() - began)
        held = process.memory_info().rss / 1e6
        began = time.perf_counter()
        shrinking.shrink()
        seconds += AGE_SECONDS
        shrinking.shrink()
        shrunk = time.perf_counter() - began
        archive.stop()
        figures = [
            Taken("sealed by the thousand", "entries/s", rate),
            Taken("start of the writer", "s", started),
            Taken("memory of the writer", "MB", held),
            Taken("shrinking", "s", shrunk),
            Taken("archive on the disk", "MB", blocks(archive.public) / 1e6),
        ]
        growth.take(until, figures)
    growth.add_to(report)


def each_alone(report: Report, folder: Path, entries: Sequence[bytes]) -> None:
    """
    Add to *report* how many times the size of *entries* their archive takes in blocks of the disk.

    It is as after any number of quiet hours: every entry has its checkpoint, and nothing is left to give up.
    """
    size, alone = sum(map(len, entries)), min(ALONE, len(entries) // 2)
    signer = NoteSigner(ORIGIN, SigningKey.generate(Algorithm.EDDSA))
    archive = Archive(folder, signer, lambda: Unchecked(ORIGIN))
    began, seconds = time.perf_counter(), 0.0
    # What is measured is room, not how long a disk takes to say that it has written.
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(os, "fsync", lambda _: None)
        _sealed_before(archive, entries[:-alone])
        archive.start()
        shrinking = ArchiveCompactor(archive, lambda: seconds)
        shrinking.shrink()
        before = blocks(archive.public)
        for position, raw in enumerate(entries[-alone:], len(entries) - alone + 1):
            archive.seal([(position, raw)])
        grown = (blocks(archive.public) - before) / sum(map(len, entries[-alone:]))
        shrinking.shrink()
        seconds += AGE_SECONDS
        went = shrinking.shrink()
    archive.stop()
    took = blocks(archive.public)
    passed = time.perf_counter() - began
    print(
        f"· one by one: sealed, {went:,} files given up, {passed:.0f} s",
        file=sys.stderr,
        flush=True,
    )
    # The open bundle is there once for each of its checkpoints: up to 36 MB, however short the log is.
    most = MOST_TIMES + ROOM / size if len(entries) >= LONG else None
    report.add("archive while it grows, one event a checkpoint", "× entries", [grown])
    report.add(f"archive of {len(entries):,} entries", "× entries", [took / size], at_most=most)
    report.add("… for each entry", "bytes", [took / len(entries)])


def blocks(folder: Path) -> int:
    """Bytes that the disk has given to a folder and all in it."""
    return sum(path.lstat().st_blocks * 512 for path in (folder, *folder.rglob("*")))


def _sealed_before(archive: Archive, entries: Sequence[bytes]) -> None:
    """The archive of *entries* with a checkpoint for each, but without the partial tiles, which would go again."""
    signer, writer = archive.signer, TileWriter(archive.public)
    (archive.public / kept_path(1)).parent.mkdir(parents=True)
    note = ""
    for number, raw in enumerate(entries, 1):
        writer.add([raw])
        checkpoint = unsigned(signer.name, number, writer.root())
        note = checkpoint.signed(signer.line(checkpoint.text)).note
        (archive.public / kept_path(number)).write_text(note, encoding="utf-8")
        if number % (16 * WIDTH) == 0:
            writer.write()
    writer.write()
    (archive.public / CHECKPOINT).write_text(note, encoding="utf-8")
