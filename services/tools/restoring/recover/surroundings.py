"""The copies off the machine and the vault of a recovered installation."""

from contextlib import suppress
from pathlib import Path
from typing import Final

from services.backup_schedule.backup_rules import keys_copy_warning
from services.backup_schedule.backup_state import Copies
from services.backup_schedule.copy_records import read_copies
from services.backup_schedule.off_machine import (
    SameDiskError,
    check_other_disk,
    resume_confirmation,
)
from services.backups.destination import is_confirmed, log_identifier
from services.common.access.mode import read_mode
from services.common.installation.key_digests import key_digests
from services.common.installation.reaching import FolderSilentError, reach
from services.tools.installation.key_files.root_key import ROOT_KEY_FILE
from services.tools.installation.place_layout import SCHEDULED
from services.tools.restoring.recover.next_steps import Surroundings
from thidua.file_presence import exists
lazy from services.tools.installation.protocol import Installation
lazy from services.tools.installation.site_settings import SiteSettings
lazy from services.tools.restoring.recover.keys_copy import KeysCopy

_BACKUP_FOLDERS: Final = ("THIDUA_BACKUPS", "THIDUA_BACKUP_DIR")


def survey(
    site: Installation,
    settings: SiteSettings,
    keys: KeysCopy,
    copy: Path | None,
    commit_folder: Path | None,
) -> Surroundings:
    """
    Return what the closing list depends on. *copy* is the copy of the keys that the operator has named.

    A backup folder that was confirmed for this log, and is on another disk here too, is confirmed again.
    """
    stores = site.stores
    scheduled = site.backup_folders(settings).scheduled
    if commit_folder is not None:
        # Under Compose, the installation knows only the settings with which the recovery began.
        scheduled = commit_folder.parent.parent / SCHEDULED
    identifier = log_identifier(stores.home) or ""

    def read_folder(folder: Path) -> Copies | None:
        with suppress(SameDiskError):
            check_other_disk(folder, (stores.home, site.archive))
            resume_confirmation(stores.home, folder)
        return read_copies(stores.home, folder)

    copies = None
    if scheduled is not None:
        with suppress(OSError, FolderSilentError):
            copies = reach(scheduled, lambda: read_folder(scheduled))
    is_asked = keys_copy_warning(
        copies or Copies(log=identifier), key_digests(stores.home), stores.installation
    )
    named = (settings.values.get(name, "") for name in _BACKUP_FOLDERS)
    outside = next((folder for folder in named if folder.startswith("/")), None)
    has_bucket = (
        keys.read_secret("backup_bucket_url") or "THIDUA_BACKUP_BUCKET_URL" in settings.values
    )
    return Surroundings(
        is_members_only=read_mode(site.stores.home) != "public",
        has_root_key=exists(stores.home / "keys" / ROOT_KEY_FILE),
        has_vault=exists(stores.vault),
        keeps_backups_elsewhere=bool(has_bucket) or is_confirmed(stores.home),
        unconfirmed_folder=None if is_confirmed(stores.home) else outside,
        unconfirmed_keys=str(copy) if copy and is_asked else None,
        copy_with_root_key=str(copy) if copy and exists(keys.root_key) else None,
    )
