"""Evidence files for a benchmark, put straight into the store of a data folder. The door announces them when it next starts."""

import hashlib
import os
import random
from collections.abc import Sequence
from datetime import datetime
from pathlib import Path
from typing import Final

from services.archive.store import SealedLog
from services.backups.evidence_copy import evidence_recorded_as_stored
from services.door.evidence.store import FileUsageRecord, FolderStore, store_upload
from tests.support.waiting import wait_until
from thidua.clock import to_ms

MEAN_BYTES: Final = 1_000_000


def store_evidence(data: Path, owners: Sequence[tuple[str, str]], count: int, at: datetime) -> None:
    """Store *count* distinct photographs of unequal sizes. The *owners*, each a cycle and a unit, take turns."""
    store = FolderStore(data / "evidence")
    sizes = random.Random(count)
    weights = [sizes.lognormvariate(0, 1) for _ in range(count)]
    scale = count * MEAN_BYTES / sum(weights)
    upload = data.with_name(f"{data.name}.upload")
    for number, weight in enumerate(weights):
        content = os.urandom(round(weight * scale))
        upload.write_bytes(content)
        cycle, unit = owners[number % len(owners)]
        sha256 = hashlib.sha256(content).hexdigest()
        use = FileUsageRecord(to_ms(at), sha256, cycle, unit, len(content), "jpg", f"{number}.jpg")
        store_upload(store, use, upload)
    upload.unlink()


def wait_until_recorded(data: Path, count: int) -> None:
    """Wait until the running door has announced *count* files, and the archive has sealed those entries."""
    archive = SealedLog(data / "archive")
    entries: list[tuple[int, bytes]] = []
    recorded: set[str] = set()

    def is_complete() -> bool:
        new = list(archive.tile_folder().entries(len(entries)))
        entries.extend(new)
        recorded.update(file.sha256 for file in evidence_recorded_as_stored(new))
        return len(recorded) >= count

    wait_until(is_complete, lambda: f"{count} files in the log, which has {len(recorded)}")
