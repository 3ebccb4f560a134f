"""The extra backups of a province that records events steadily: their lag, their CPU time and their disk space."""

import os
import shutil
import statistics
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, closing, contextmanager
from datetime import datetime, timedelta
from pathlib import Path
from typing import Final, NamedTuple

from services.archive.store import Archive
from services.backup_schedule.backup_settings import BUCKET_URL
from services.backup_schedule.extra_rules import last_duration
from services.backups.bucket_copy import BackupBucket
from services.backups.manifest import ARCHIVE
from services.backups.retention import BackupName
from services.backups.rotation import KEPT_EXTRAS
from services.common.installation.home_folder import CHECKPOINT_KEY, load_or_create_key
from services.tools.installation.new_log import write_genesis_record
from services.tools.installation.served.data_folder import DataFolder
from tests.bench.caretakers import Installation, run_as_operator, serving_with_backup
from tests.bench.province import AUTHORITY, UNITS, play_province, province_scenario, unit_code
from tests.bench.serving import let_run, site_url, tree_cpu_seconds
from tests.bench.stored_evidence import store_evidence
from tests.support.waiting import wait_until
from thidua.audit.authentic import Authenticity
from thidua.client.door_client import DoorClient, Publisher
from thidua.contracts.units import UnitRegisteredV2
from thidua.deciding.genesis import first_entries
from thidua.signing import Algorithm
from thidua.tlog.notes import NoteSigner
from thidua_server.service.bucket import BucketAddress
lazy from services.tools.demo.format import Scenario
lazy from tests.bench.figures import Report

EVENT_SECONDS: Final = 60
MOST_LAG_SECONDS: Final = 300
MOST_CPU_PERCENT: Final = 20
MOST_LATE_GROWTH: Final = 0.1
"""The limit of the folder's growth after rotation has begun, relative to what one backup added before."""
EARLIER_DAYS: Final = (1, 2, 3, 4, 5, 6, 10, 17, 21)
"""The ages of the nightly backups beside the newest. With three extra ones, 13 backups are kept."""
_TIMEOUT_SECONDS: Final = 3_600
_POLL_SECONDS: Final = 1
_BLOCK_BYTES: Final = 512


class Receipt(NamedTuple):
    position: int
    at: float


class Space(NamedTuple):
    """The megabytes that the backup folder takes: in all, and without the copies of the archive, which grows with the log."""

    total: float
    without_archive: float


class Copy(NamedTuple):
    """An extra backup up to ``position`` that was seen in the bucket ``at`` a moment, and the folder after it."""

    position: int
    at: float
    backup_seconds: float
    total_seconds: float
    cpu_seconds: float
    space: Space
    backups: int


class _Registrar:
    """The authority, which registers a new unit with each event."""

    def __init__(self, publisher: Publisher, door: DoorClient, after: datetime) -> None:
        self.receipts: list[Receipt] = []
        self._publisher = publisher
        self._door = door
        self._time = after
        door.sign_in(publisher)
        publisher.heads["units"] = door.head(publisher.kid, "units")

    def record_event(self) -> None:
        unit = f"NEW{len(self.receipts)}"
        data = {"unit": unit, "name_vi": f"Trường {unit}", "short_vi": unit, "kind": "other"}
        data |= {"province": unit, "valid_from": "2010-01-01", "basis": "QĐ 1"}
        self._time += timedelta(seconds=EVENT_SECONDS)
        jws = self._publisher.sign(UnitRegisteredV2.TYPE, AUTHORITY, data, time=self._time)
        reply = self._door.send(jws, wait=30, arrival=self._time)
        assert reply.outcome == "recorded", reply.document
        self._publisher.entered(UnitRegisteredV2.TYPE, jws)
        self.receipts.append(Receipt(reply.document["position"], time.monotonic()))


def measure_province(
    report: Report,
    data: Path,
    bucket_url: str,
    clusters: int,
    files: int,
    backups: int,
    *,
    with_busy_cores: bool = False,
) -> float:
    """
    Record an event a minute until the bucket has received some extra *backups*, and wait for the last event.

    Return the median CPU time of an extra backup with its upload. *with_busy_cores* adds one event under full load.
    """
    scenario = province_scenario(clusters)
    publisher = _install(DataFolder(data), scenario, bucket_url)
    end = scenario.lines[-1].arrival_time
    owners = [
        (f"{AUTHORITY}/C{cluster:03}/2024", unit_code(cluster, number))
        for cluster in range(clusters)
        for number in range(1, UNITS + 1)
    ]
    store_evidence(data, owners, files, end)
    with (
        serving_with_backup(data, files) as installation,
        closing(DoorClient(site_url(data))) as door,
        closing(BackupBucket(BucketAddress.parse(bucket_url, BUCKET_URL))) as bucket,
    ):
        # While a large log starts, the caretaker makes a backup of its own.
        regular = bucket.names()[-1]
        manifest = bucket.read_manifest(regular)
        report.add("backups of a province", "entries", [manifest.log.position])
        report.add("… size of one", "MB", [manifest.total_bytes / 1e6])
        _add_earlier_backups(installation, bucket, regular)
        registrar = _Registrar(publisher, door, end)
        # The caretaker's rest after its start would lower its share of the CPU.
        let_run(installation.root, max(0, installation.awake_at - time.monotonic()))
        before = _measure_space(installation.backups.path)
        cpu = tree_cpu_seconds(installation.caretaker)
        began = time.monotonic()
        copies = _record_steadily(installation, registrar, bucket, backups)
        share = (tree_cpu_seconds(installation.caretaker) - cpu) / (time.monotonic() - began)
        receipts = [*registrar.receipts]
        if with_busy_cores:
            with _busy_cores():
                [*_, copy] = _record_steadily(installation, registrar, bucket, 0)
            lag = copy.at - registrar.receipts[-1].at
            report.add("receipt to bucket with every core busy", "s", [lag])
    _report_times(report, receipts, copies)
    report.add("CPU of the caretaker", "% of a core", [100 * share], at_most=MOST_CPU_PERCENT)
    _report_folder(report, before, copies)
    return statistics.median(copy.cpu_seconds for copy in copies)


def _add_earlier_backups(
    installation: Installation, bucket: BackupBucket, newest: BackupName
) -> None:
    """Fill the folder and the bucket as three weeks without a change would."""
    folder = installation.backups.path
    for days in EARLIER_DAYS:
        name = BackupName(newest.made - timedelta(days=days), newest.series)
        shutil.copytree(folder / str(newest), folder / str(name), copy_function=os.link)
        bucket.upload(folder / str(name), name)


@contextmanager
def _busy_cores() -> Iterator[None]:
    """Keep every core busy with a process of normal priority."""
    with ExitStack() as stack:
        for _ in range(os.cpu_count() or 1):
            process = stack.enter_context(subprocess.Popen([sys.executable, "-c", "while 1: pass"]))
            stack.callback(process.kill)
        yield


def _install(folder: DataFolder, scenario: Scenario, bucket_url: str) -> Publisher:
    """Create a data folder with the scenario's log, and return the authority's publisher."""
    home = folder.keys_dir
    home.mkdir(parents=True)
    founding, entries = play_province(scenario, home)
    origin = founding.origin
    genesis, _ = first_entries(founding)
    spki = founding.root.verifying_key.spki
    write_genesis_record(home, origin, len(genesis), founding.root_kid, spki)
    signer = NoteSigner(origin, load_or_create_key(home / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA))
    archive = Archive(folder.archive_dir, signer, lambda: Authenticity(origin))
    archive.start()
    archive.seal(entries)
    archive.stop()
    run_as_operator(
        folder.path,
        "log",
        "restore",
        str(folder.archive_dir),
        "--without-receipts",
        "--reason",
        "benchmark",
    )
    (folder.secrets_dir / "backup_bucket_url").write_text(bucket_url, encoding="utf-8")
    return Publisher(origin, f"/authorities/{AUTHORITY}", founding.root_kid, founding.root)


def _record_steadily(
    installation: Installation, registrar: _Registrar, bucket: BackupBucket, backups: int
) -> list[Copy]:
    began = time.monotonic()
    seen = set(bucket.names())
    receipts = registrar.receipts
    copies: list[Copy] = []
    registrar.record_event()
    while len(copies) < max(1, backups) or copies[-1].position < receipts[-1].position:
        elapsed = time.monotonic() - began
        assert elapsed < _TIMEOUT_SECONDS, installation.read_schedule()
        if len(copies) < backups and elapsed >= EVENT_SECONDS * len(receipts):
            registrar.record_event()
        let_run(installation.root, _POLL_SECONDS)
        for name in sorted(set(bucket.names()) - seen):
            seen.add(name)
            copies.append(_observe_copy(installation, bucket, name))
            print(f"· {name}: {copies[-1].total_seconds:.0f} s", file=sys.stderr, flush=True)
    return copies


def _observe_copy(installation: Installation, bucket: BackupBucket, name: BackupName) -> Copy:
    at = time.monotonic()
    position = bucket.read_manifest(name).log.position
    assert name in bucket.extra_names(), "the nightly backup fell into the run; repeat it"
    wait_until(
        lambda: installation.read_schedule().extra_tasks["extra-bucket"].saved == name.made,
        "the end of the upload",
    )
    schedule = installation.read_schedule()
    return Copy(
        position,
        at,
        schedule.extra_tasks["extra-backup"].seconds,
        last_duration(schedule).total_seconds(),
        sum(state.cpu_seconds for state in schedule.extra_tasks.values()),
        _measure_space(installation.backups.path),
        len(installation.backups.names()),
    )


def _measure_space(folder: Path) -> Space:
    total = _megabytes_on_disk(folder.rglob("*"))
    return Space(total, total - _megabytes_on_disk(folder.glob(f"*/{ARCHIVE}/**/*")))


def _megabytes_on_disk(paths: Iterable[Path]) -> float:
    """Return the space that files and folders take, in which a file with several hard links counts once."""
    statuses = (path.lstat() for path in paths)
    blocks = {status.st_ino: status.st_blocks for status in statuses}
    return sum(blocks.values()) * _BLOCK_BYTES / 1e6


def _report_times(report: Report, receipts: list[Receipt], copies: list[Copy]) -> None:
    lags = [
        min(copy.at for copy in copies if copy.position >= receipt.position) - receipt.at
        for receipt in receipts
    ]
    report.add(f"receipt to bucket, {len(lags)} events", "s", lags)
    report.add("… the worst", "s", [max(lags)], at_most=MOST_LAG_SECONDS)
    report.add("an extra backup", "s", [copy.backup_seconds for copy in copies])
    report.add("… with its upload", "s", [copy.total_seconds for copy in copies])
    report.add("… CPU time of both", "s", [copy.cpu_seconds for copy in copies])


def _report_folder(report: Report, before: Space, copies: list[Copy]) -> None:
    report.add("folder with the regular backup", "MB", [before.total])
    for number, copy in enumerate(copies, 1):
        report.add(f"… after extra {number}, {copy.backups} backups", "MB", [copy.space.total])
    if len(copies) > KEPT_EXTRAS:
        sizes = [copy.space.without_archive for copy in copies]
        ratio = (sizes[-1] - sizes[KEPT_EXTRAS - 1]) / (sizes[0] - before.without_archive)
        name = f"… growth after extra {KEPT_EXTRAS} to extra 1, no archive"
        report.add(name, "×", [ratio], at_most=MOST_LATE_GROWTH)
