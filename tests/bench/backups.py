"""The caretaker's extra backups with the default settings: in a province, and during a full hall."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Final, NamedTuple

from services.tools.backup.rotation import KEPT_EXTRAS
from tests.bench.hall_backups import measure_hall_with_backup, waiting_halls
from tests.bench.province_backups import measure_province
from tests.support.s3_server import S3Server

if TYPE_CHECKING:
    from pathlib import Path

    from tests.bench.figures import Report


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


def measure_backups(report: Report, folder: Path, sizes: Sizes) -> None:
    """Measure the province while the halls wait for their caretakers, and then the halls."""
    with waiting_halls(folder / "hall", sizes.units, sizes.files, sizes.runs) as rounds:
        with S3Server(folder / "store") as store:
            data = folder / "province"
            measure_province(report, data, store.url(), sizes.clusters, sizes.files, sizes.backups)
        # Backups give way to every other process, so a busy machine lengthens them and their pauses.
        report.add("load average, five minutes", "", [os.getloadavg()[1]])
        measure_hall_with_backup(report, rounds)
        report.add("load average, five minutes", "", [os.getloadavg()[1]])
