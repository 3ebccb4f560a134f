"""
The record of the operator's copies, which is kept twice.

The one in the log's home folder outlasts a change of the backup folder, and the one in that folder outlasts the machine.
"""

from pathlib import Path

from services.backup_schedule.backup_state import (
    COPIES_FILE,
    Copies,
    read_record,
    write_record,
)
from services.backups.atomic_folder import set_mode
from services.backups.destination import log_identifier
from services.common.installation.founding_record import RECORDED_COPIES


def read_copies(home: Path, folder: Path | None = None) -> Copies:
    """Return the copies that were recorded on this machine, and of any other kind those that the backup *folder* lists."""
    log = log_identifier(home) or ""
    own = read_record(Copies, home / RECORDED_COPIES, log) or Copies(log=log)
    if folder is None or (stored := read_record(Copies, folder / COPIES_FILE, log)) is None:
        return own
    return Copies(
        log=log,
        backup=own.backup or stored.backup,
        keys=own.keys or stored.keys,
        vault=own.vault or stored.vault,
        by_hand=own.by_hand,
    )


def write_copies(copies: Copies, home: Path, folder: Path | None = None) -> None:
    """Store the record in *home*, and in the backup *folder* if one is given."""
    paths = [home / RECORDED_COPIES]
    if folder is not None:
        paths.insert(0, folder / COPIES_FILE)
    for path in paths:
        write_record(path, copies)
        # The caretaker runs as another user than the operator's container.
        set_mode(path, 0o644)
