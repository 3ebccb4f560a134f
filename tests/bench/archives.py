"""
Benchmarks of the archive's writer: disk usage, and how costs grow with the archive.

Sealing one event at a time, as on a quiet log, uses the most space. The large archive of ten million entries
is sealed in batches of a thousand.
"""

import os
import sys
import time
from collections.abc import Sequence
from itertools import cycle, islice
from pathlib import Path
from typing import Final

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
lazy from tests.bench.figures import Report

ALONE: Final = 10 * WIDTH
"""The number of final entries that are really sealed one by one; the files of earlier ones are generated directly."""
LONG: Final = 100_000
MOST_TIMES: Final = 1.3
ROOM: Final = 30e6
PARTS: Final = 4
SAID: Final = 10_000
"""The number of distinct entries, which a longer archive repeats."""


def archives_written(report: Report, folder: Path, one_by_one: int, many: int) -> None:
    """Measure two archives: one of *one_by_one* entries with a checkpoint each, and one of *many* entries sealed in batches."""
    with bench(folder / "said", SAID) as on:
        entries = [
            write_recorded(event.rx_ms, "units/1", event.jws) for event in on.cluster.reports(SAID)
        ]
    each_alone(report, folder / "alone", [*islice(cycle(entries), one_by_one)])
    many_at_once(report, folder / "many", entries, many)


def many_at_once(report: Report, folder: Path, entries: Sequence[bytes], count: int) -> None:
    """Measure the rate of sealing in batches of a thousand, and the writer's resource use after each quarter."""
    growth, process = Growth("the archive's writer alone"), psutil.Process()
    signer = NoteSigner(ORIGIN, SigningKey.generate(Algorithm.EDDSA))
    archive, seconds = Archive(folder, signer, lambda: Unchecked(ORIGIN)), 0.0
    shrinking, source = ArchiveCompactor(archive, lambda: seconds), cycle(entries)
    for part in range(1, PARTS + 1):
        began = time.perf_counter()
        archive.start()
        started = time.perf_counter() - began
        before, until = archive.position, count * part // PARTS
        began = time.perf_counter()
        while archive.position < until:
            after = archive.position
            page = islice(source, min(BATCH, until - after))
            archive.seal([*enumerate(page, after + 1)])
        rate = (until - before) / (time.perf_counter() - began)
        resident_mb = process.memory_info().rss / 1e6
        began = time.perf_counter()
        shrinking.compact_old_files()
        seconds += AGE_SECONDS
        shrinking.compact_old_files()
        shrunk = time.perf_counter() - began
        archive.stop()
        figures = [
            Taken("sealed by the thousand", "entries/s", rate),
            Taken("start of the writer", "s", started),
            Taken("memory of the writer", "MB", resident_mb),
            Taken("shrinking", "s", shrunk),
            Taken("archive on the disk", "MB", blocks(archive.public) / 1e6),
        ]
        growth.take(until, figures)
    growth.add_to(report)


def each_alone(report: Report, folder: Path, entries: Sequence[bytes]) -> None:
    """
    Measure an archive's disk usage as a multiple of the size of *entries*.

    Every entry has its own checkpoint and the archive is fully compacted, as after a long quiet period.
    """
    size, singly_sealed = sum(map(len, entries)), min(ALONE, len(entries) // 2)
    signer = NoteSigner(ORIGIN, SigningKey.generate(Algorithm.EDDSA))
    archive = Archive(folder, signer, lambda: Unchecked(ORIGIN))
    began, seconds = time.perf_counter(), 0.0
    # This measures space, not disk latency, so skip fsync.
    with pytest.MonkeyPatch.context() as patched:
        patched.setattr(os, "fsync", lambda _: None)
        _sealed_before(archive, entries[:-singly_sealed])
        archive.start()
        shrinking = ArchiveCompactor(archive, lambda: seconds)
        shrinking.compact_old_files()
        before = blocks(archive.public)
        for position, raw in enumerate(entries[-singly_sealed:], len(entries) - singly_sealed + 1):
            archive.seal([(position, raw)])
        grown = (blocks(archive.public) - before) / sum(map(len, entries[-singly_sealed:]))
        shrinking.compact_old_files()
        seconds += AGE_SECONDS
        removed = shrinking.compact_old_files()
    archive.stop()
    disk_bytes = blocks(archive.public)
    passed = time.perf_counter() - began
    print(
        f"· one by one: sealed, {removed:,} files given up, {passed:.0f} s",
        file=sys.stderr,
        flush=True,
    )
    # The last, partial bundle is stored once for each of its checkpoints: up to 36 MB, however short the log
    # is.
    most = MOST_TIMES + ROOM / size if len(entries) >= LONG else None
    report.add("archive while it grows, one event a checkpoint", "× entries", [grown])
    report.add(
        f"archive of {len(entries):,} entries", "× entries", [disk_bytes / size], at_most=most
    )
    report.add("… for each entry", "bytes", [disk_bytes / len(entries)])


def blocks(folder: Path) -> int:
    """Return the bytes of disk space allocated to a folder and its contents."""
    return sum(path.lstat().st_blocks * 512 for path in (folder, *folder.rglob("*")))


def _sealed_before(archive: Archive, entries: Sequence[bytes]) -> None:
    """Write an archive of *entries* with a checkpoint for each, omitting the partial tiles that compaction would delete."""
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
