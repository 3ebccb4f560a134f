"""
The cost of a commit point in a folder: a single event's time to its receipt, and a start on a long log.

The folder is in the benchmark's own, unless the variable ``THIDUA_BENCH_SHARE`` names a mounted share.
"""

import os
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Final, NamedTuple

from services.archive.store import SealedLog
from tests.bench.baseline import LAST_RELEASE, Baseline
from tests.bench.commit_point import PROCESSES, publish_and_wait, system_on_copy
from tests.bench.door import by_publisher, publish, requests
from tests.bench.load import ORIGIN
from thidua.client.publisher_client import BATCH
from thidua_server.service.commit_point import Batch, CommitPoint
from thidua_server.service.shared_folder import FolderAddress, SharedFolder
lazy from tests.bench.figures import Report

MOST_ADDED_MS: Final = 50
SETTING: Final = "THIDUA_COMMIT_POINT_FOLDER"


class PlaceSizes(NamedTuple):
    """The number of runs, of single events in each, and of batches in the long log."""

    runs: int
    single: int
    batches: int


def measure_second_place(report: Report, folder: Path, sizes: PlaceSizes) -> None:
    baseline = Baseline(folder / "baseline", LAST_RELEASE)
    _measure_receipts(report, folder, baseline, sizes)
    _measure_start(report, folder, baseline, sizes)


@contextmanager
def _new_commit_point(folder: Path) -> Iterator[SharedFolder]:
    with TemporaryDirectory(dir=os.environ.get("THIDUA_BENCH_SHARE", folder)) as name:
        store = SharedFolder(FolderAddress(Path(name)))
        store.prepare()
        yield store


def _measure_receipts(report: Report, folder: Path, baseline: Baseline, sizes: PlaceSizes) -> None:
    log = baseline.prepare_log(folder / "short", sizes.single)
    medians: dict[bool, list[float]] = {False: [], True: []}
    for run in range(sizes.runs):
        # Reversing the order cancels a steady change in the machine's speed.
        for has_folder in reversed(medians) if run % 2 else medians:
            with _new_commit_point(folder) as store, system_on_copy(log, folder / "run") as system:
                system.environment[SETTING] = str(store.address) if has_folder else ""
                system.start(*PROCESSES)
                times = []
                for request in requests(log.load, 1):
                    began = time.perf_counter()
                    publish(system, [request])
                    times.append(1000 * (time.perf_counter() - began))
                assert bool(list(store.names("log/"))) == has_folder
            medians[has_folder].append(median(times))
    report.add("one event, sent to receipt, p50", "ms", medians[False])
    report.add("… with a commit point in a folder", "ms", medians[True])
    added = [on - off for on, off in zip(medians[True], medians[False], strict=True)]
    report.add("… added by the folder", "ms", added, at_most=MOST_ADDED_MS)


def _measure_start(report: Report, folder: Path, baseline: Baseline, sizes: PlaceSizes) -> None:
    log = baseline.prepare_log(folder / "long", sizes.batches)
    with _new_commit_point(folder) as store, system_on_copy(log, folder / "run") as system:

        def restart() -> float:
            system.stop_services()
            began = time.perf_counter()
            system.start(*PROCESSES)
            return time.perf_counter() - began

        system.start(*PROCESSES)
        publish_and_wait(system, [list(requests(own, BATCH)) for own in by_publisher(log.load)])
        plain = [restart() for _ in range(sizes.runs)]
        batches = _commit_each_entry(SealedLog(system.folder / "archive"), store)
        system.environment[SETTING] = str(store.address)
        # This start binds the log to the commit point.
        restart()
        committing = [restart() for _ in range(sizes.runs)]
    report.add(f"a start with {batches:,} entries", "s", plain)
    report.add("… with as many batches in a folder", "s", committing)
    report.add("… with the folder to without", "×", [median(committing) / median(plain)])


def _commit_each_entry(archive: SealedLog, store: SharedFolder) -> int:
    """Fill the commit point as if every event had come alone. Syncing each file would take minutes."""
    commit_point = CommitPoint(store, ORIGIN)
    commit_point.set_up()
    for position, raw in archive.tile_folder().entries():
        path = store.address.path / commit_point._name(position)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(Batch(position, (raw,)).to_bytes())
    return archive.position
