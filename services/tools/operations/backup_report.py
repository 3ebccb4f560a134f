"""The state of the scheduled backups, as the caretaker reports it to ``thidua status``."""

from __future__ import annotations

from pydantic import BaseModel, ConfigDict, InstanceOf

from services.tools.operations.backup_marker import BackupMarker


class BackupReport(BaseModel):
    """
    The latest scheduled backup, its age in hours, and what the operator must attend to.

    ``problems`` make the status check fail and ``warnings`` do not. Both map a stable key to a message.
    """

    model_config = ConfigDict(frozen=True)

    latest: BackupMarker | None = None
    hours: float | None = None
    # A plain "str" would copy a message, and drop its wording in each language.
    problems: dict[str, InstanceOf[str]] = {}
    warnings: dict[str, InstanceOf[str]] = {}
