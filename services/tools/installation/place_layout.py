"""The subfolders of a second place, which holds the commit point and the scheduled backups."""

import re
import secrets
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import PurePosixPath
from typing import Final

from thidua_server.service.bucket import BucketAddress
from thidua_server.service.object_store import StoreAddress
from thidua_server.service.shared_folder import FolderAddress

SCHEDULED: Final = "scheduled"
VAULT_BACKUPS: Final = "vault-backups"
BUCKET_BACKUPS: Final = "backups"
COMMIT_POINTS: Final = "commit-point"
"""The folder with one subfolder for each set-up, so that a late write to an earlier one harms nothing."""
_SUBFOLDER: Final = re.compile(rf"(^|/){COMMIT_POINTS}/\d{{8}}T\d{{6}}Z-[0-9a-f]{{8}}$")


def new_subfolder(now: datetime) -> str:
    """Return the path of a new commit point within its place."""
    return f"{COMMIT_POINTS}/{now.astimezone(UTC):%Y%m%dT%H%M%SZ}-{secrets.token_hex(4)}"


def place_of(commit_point: StoreAddress | None) -> StoreAddress | None:
    """Return the place around a *commit_point*, or ``None`` if ``second-place`` has not set that up."""
    match commit_point:
        case FolderAddress(path) if _SUBFOLDER.search(str(path)):
            return FolderAddress(path.parent.parent)
        case BucketAddress(folder=folder) if _SUBFOLDER.search(folder):
            return replace(commit_point, folder="/".join(PurePosixPath(folder).parts[:-2]))
        case _:
            return None
