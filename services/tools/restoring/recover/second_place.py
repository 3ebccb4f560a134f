"""The commit point that a recovery reads, and the settings with which its place stays in use."""

import os
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from pathlib import Path
from typing import Final, Self

from services.common.installation.reaching import reach
from services.tools.installation.place_layout import COMMIT_POINTS, SCHEDULED, VAULT_BACKUPS
from thidua.clock import from_ms
from thidua.contracts.units import LogOpened
from thidua.deciding.log_index import recorded_event
from thidua.errors import RejectError
from thidua.file_presence import glob
from thidua.language import both, concat
from thidua.log import read_entry
from thidua_server.service.commit_point import IDENTITY, CommitPoint
from thidua_server.service.shared_folder import FolderAddress, SharedFolder
lazy from services.common.installation.founding_record import GenesisRecord
lazy from services.tools.installation.site_settings import SiteSettings

FOLDER_SETTING: Final = "THIDUA_COMMIT_POINT_FOLDER"
_BUCKET_SETTINGS: Final = ("THIDUA_COMMIT_POINT_URL", "THIDUA_COMMIT_POINT_URL_FILE")


class CommitPointMissingError(RejectError):
    """The settings name a commit point's folder, which is not there."""

    remedy = both(
        "Chưa ghi gì. Hãy gắn ổ NAS, và nêu thư mục của NAS ở cuối lệnh. Chỉ khi NAS cũng đã mất mới thêm --accept-loss.",
        "Nothing was written. Mount the NAS, and name its folder at the end of the command. Add --accept-loss only if the NAS is lost too.",
    )

    def __init__(self, folder: str) -> None:
        fault = both(
            "không thấy điểm chốt của sổ, nơi có các mục mới nhất",
            "the log's commit point, which has its latest entries, is not here",
        )
        super().__init__(concat(f"{folder}: ", fault))


@dataclass(frozen=True, slots=True)
class CommitPointEnd:
    """
    How the commit point at ``address`` ends.

    ``last_used`` is the latest time at which the log is known to have used it. It is ``None`` if the commit point was
    closed or has lost batches, and so cannot have everything whatever the operator says.
    """

    address: str
    position: int
    is_closed: bool
    last_used: datetime | None

    @classmethod
    def read(cls, commit_point: CommitPoint) -> Self:
        batch = commit_point.last_batch()
        heartbeat = commit_point.read_heartbeat()
        position = 0 if batch is None else batch.last
        is_closed = commit_point.is_closed()
        last_used = None
        if heartbeat is not None and heartbeat.position == position:
            last_used = heartbeat.time
        elif batch is not None and (heartbeat is None or heartbeat.position < position):
            arrival = from_ms(read_entry(position, batch.entries[-1]).rx_ms)
            last_used = arrival if heartbeat is None else max(arrival, heartbeat.time)
        return cls(
            str(commit_point.store.address), position, is_closed, None if is_closed else last_used
        )

    def was_left_before(self, position: int) -> bool:
        """Return whether a backup that ends at *position* shows that the log went on without this commit point."""
        return self.position < position or (self.is_closed and self.position == position)


def find_place_below(named: str | None, record: GenesisRecord) -> str | None:
    """Return the log's second place if it is a subfolder of the *named* one, which is then the share itself; or else *named*."""
    if named is None:
        return None
    share = Path(named).expanduser().absolute()

    def list_subfolders() -> list[Path]:
        # A share has others' folders too, which may be closed. If the log's own is, no backup is found.
        return [] if (share / COMMIT_POINTS).is_dir() else sorted(share.glob(f"*/{COMMIT_POINTS}/"))

    folder = find_commit_folder((path.parent for path in reach(share, list_subfolders)), record)
    return named if folder is None else str(folder.parent.parent)


def list_places(named: str | None, settings: SiteSettings) -> list[Path]:
    """Return the folders that may be the second place: the *named* one or that of a named backup, and that of the *settings*."""
    places = []
    if named is not None:
        path = Path(named).expanduser().absolute()
        places += [
            path,
            *(folder.parent for folder in (path, path.parent) if folder.name == SCHEDULED),
        ]
    if folder := settings.values.get(FOLDER_SETTING):
        places.append(Path(folder).parent.parent)
    return places


def find_commit_folder(places: Iterable[Path], record: GenesisRecord) -> Path | None:
    """Return the open commit point of the log of *record*, or else the longest. The clock that named it may have been wrong."""
    found = []
    for place in places:
        for identity in reach(place, partial(glob, place / COMMIT_POINTS, f"*/{IDENTITY}")):
            commit_point = CommitPoint(SharedFolder(FolderAddress(identity.parent)), record.origin)
            if _holds_log(commit_point, record):
                end = CommitPointEnd.read(commit_point)
                found.append((not end.is_closed, end.position, identity.parent))
        if found:
            return max(found)[-1]
    return None


def _holds_log(commit_point: CommitPoint, record: GenesisRecord) -> bool:
    # Several logs may share a NAS, and two may even have the same name.
    batch = commit_point.batch_at(1)
    opened = None if batch is None else recorded_event(read_entry(1, batch.entries[0])).data
    return isinstance(opened, LogOpened) and opened.root_spki == record.root_spki


def use_commit_folder(folder: Path | None) -> None:
    """Point this process at the commit point in *folder*, or at none in a folder."""
    environment = os.environ  # noqa: TID251 - the restore's steps read their settings there
    environment.pop(FOLDER_SETTING, None)
    if folder is not None:
        environment[FOLDER_SETTING] = str(folder)
        for name in _BUCKET_SETTINGS:
            environment.pop(name, None)


def with_commit_folder(
    settings: SiteSettings, folder: Path | None, *, is_compose: bool
) -> SiteSettings:
    """Return the *settings* with the commit point in *folder*, and the backups beside it. The NAS may now have another path."""
    if settings.values.get(FOLDER_SETTING) == (folder and str(folder)):
        return settings
    if folder is None:
        return settings.changed({FOLDER_SETTING: None})
    place = folder.parent.parent
    backups = {
        "THIDUA_BACKUP_DIR": place / SCHEDULED,
        "THIDUA_VAULT_BACKUP_DIR": place / VAULT_BACKUPS,
    }
    if is_compose:
        backups = {"THIDUA_BACKUPS": place, "THIDUA_VAULT_BACKUPS": place / VAULT_BACKUPS}
    paths = {name: str(path) for name, path in (backups | {FOLDER_SETTING: folder}).items()}
    return settings.changed(dict.fromkeys(_BUCKET_SETTINGS) | paths)
