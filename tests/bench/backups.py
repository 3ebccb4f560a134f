"""The caretaker's extra backups with the default settings: in a province, in one ten times as large, and during a full hall."""

import os
from pathlib import Path
from typing import Final, NamedTuple

import pytest

from services.backups.rotation import KEPT_EXTRAS
from tests.bench.hall_backups import measure_hall_with_backup, waiting_halls
from tests.bench.province_backups import measure_province
from tests.support import waiting
from tests.support.s3_server import S3Server
lazy from tests.bench.figures import Report


class Sizes(NamedTuple):
    """
    The province's clusters, the hall's units and pairs of rounds, and the evidence files of each.

    After its first event, the province records more until the bucket has received ``backups`` extra backups.
    """

    clusters: int
    backups: int
    units: int
    runs: int
    files: int


FULL_BACKUPS: Final = Sizes(clusters=100, backups=KEPT_EXTRAS + 1, units=64, runs=3, files=1_000)
SHORT_BACKUPS: Final = Sizes(clusters=2, backups=0, units=8, runs=1, files=100)
LARGER: Final = 10
MOST_CPU_GROWTH: Final = 2.0


def measure_backups(report: Report, folder: Path, sizes: Sizes) -> None:
    """Measure the provinces, and then the halls."""
    measure_provinces(report, folder, sizes)
    with waiting_halls(folder / "hall", sizes.units, sizes.files, sizes.runs) as rounds:
        measure_hall_with_backup(report, rounds)
        report.add("load average, five minutes", "", [os.getloadavg()[1]])


def measure_provinces(report: Report, folder: Path, sizes: Sizes) -> None:
    """Compare two logs with the same evidence, of which one is ten times as long."""
    cpu_seconds = []
    for factor in (1, LARGER):
        data = folder / f"province-{factor}"
        with pytest.MonkeyPatch.context() as patch, S3Server(folder / f"store-{factor}") as store:
            # The first start on the larger log builds its read models for several minutes.
            patch.setattr(waiting, "PATIENCE", factor * waiting.PATIENCE)
            cpu_seconds.append(
                measure_province(
                    report,
                    data,
                    store.url(),
                    factor * sizes.clusters,
                    sizes.files,
                    sizes.backups,
                    with_busy_cores=factor == 1,
                )
            )
        # Backups give way to every other process, so a busy machine lengthens them.
        report.add("load average, five minutes", "", [os.getloadavg()[1]])
    usual, larger = cpu_seconds
    name = f"CPU time of an extra backup, {LARGER} times the log"
    report.add(name, "×", [larger / usual], at_most=MOST_CPU_GROWTH)
