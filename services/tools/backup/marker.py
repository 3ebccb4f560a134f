"""Updates of the marker file that records the latest backup and how it was verified."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.tools.operations.backup_marker import FILE, BackupMarker, Proof, read_marker
from thidua.clock import format_instant
from thidua.tlog.writing import write_whole

if TYPE_CHECKING:
    from datetime import datetime
    from pathlib import Path

    from services.tools.backup.manifest import Manifest


def record_backup(target: Path, manifest: Manifest, sha256: str) -> None:
    """Record *target* as the latest backup."""
    marker = BackupMarker(
        folder=target.name,
        made=manifest.made,
        position=manifest.log.position,
        sealed=manifest.log.sealed,
        sha256=sha256,
        proof="tree",
        proved=manifest.made,
    )
    _write_marker(target.parent / FILE, marker)


def record_verification(target: Path, proof: Proof, now: datetime) -> None:
    """Record the result of verifying *target*, if it is the latest backup."""
    path = target.parent / FILE
    last = read_marker(path)
    if last is not None and last.folder == target.name:
        proven = {"proof": proof, "proved": format_instant(now)}
        _write_marker(path, last.model_copy(update=proven))


def _write_marker(path: Path, marker: BackupMarker) -> None:
    write_whole(path, marker.model_dump_json(indent=1).encode())
