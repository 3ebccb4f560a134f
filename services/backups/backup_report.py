"""The state of the scheduled backups, as the caretaker reports it to ``thidua status``."""

from dataclasses import dataclass
from typing import Final

from pydantic import BaseModel, ConfigDict, InstanceOf

from services.backups.backup_marker import BackupMarker

STATE_UNKNOWN: Final = "backup-state"
"""The key of the problem that the backup folder cannot be read, so that nothing is known about the backups."""
LATEST_GONE: Final = "latest-backup-gone"
"""The key of the warning that the latest backup has disappeared, while earlier ones remain."""
BACKUP_NOT_COPIED: Final = "backup-not-copied"
KEYS_NOT_COPIED: Final = "keys-not-copied"
VAULT_NOT_COPIED: Final = "vault-not-copied"
"""The keys of the warnings that no current backup, or copy of the keys or the vault, would survive the machine."""
NOT_COPIED: Final = frozenset({BACKUP_NOT_COPIED, KEYS_NOT_COPIED, VAULT_NOT_COPIED})
NO_SECOND_PLACE: Final = "no-second-place"
"""The key of the warning that nobody has decided how entries leave the machine. ``deploy/up`` looks for it."""


@dataclass(frozen=True, slots=True)
class Uncopied:
    """The number of entries that exist only on this machine, and the arrival time of the first."""

    entries: int
    since: str | None


@dataclass(frozen=True, slots=True)
class ExtraBackups:
    """
    The pace of the extra backups, and the name of the newest one unless a regular backup has replaced it.

    One is made ``delay_seconds`` after a change, but no sooner than ``pause_seconds`` after the last one, which
    took ``duration_seconds``.
    """

    latest: str | None
    delay_seconds: int
    duration_seconds: int
    pause_seconds: int


class BackupReport(BaseModel):
    """
    The latest scheduled backup, its age in hours, and what the operator must attend to.

    ``problems`` make the status check fail and ``warnings`` do not. Both map a stable key to a message.
    """

    model_config = ConfigDict(frozen=True)

    latest: BackupMarker | None = None
    is_abandoned: bool = False
    """Whether the log does not continue ``latest``, as after a restore of an older backup."""
    hours: float | None = None
    extra: ExtraBackups | None = None
    # A plain "str" would copy a message, and drop its wording in each language.
    problems: dict[str, InstanceOf[str]] = {}
    warnings: dict[str, InstanceOf[str]] = {}
