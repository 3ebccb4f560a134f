"""The checks of a start, which repairs what loses nothing and otherwise stops."""

from collections.abc import Callable
from contextlib import suppress
from typing import Final

from services.backups.destination import WrongFolderError, require_folder
from services.caretaker.health.damage import DAMAGED, WARNINGS_FILE
from services.common.installation.home_folder import RECORD
from services.common.installation.reaching import FolderSilentError
from services.tools.installation.redis_files import check_redis_files
from services.tools.installation.repairing import Check, repair_or_stop
from services.tools.restoring.repair import archive_files, configuration, databases
from services.tools.restoring.repair.inessential import check_usage_records, find_warnings
from services.tools.restoring.repair.log_keys import check_log_keys
from thidua.atomic_files import write_whole
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua.tlog.tiles import CHECKPOINT
lazy from services.tools.installation.stores import Stores

CONFIGURATION: Final = (
    configuration.check_record,
    check_log_keys,
    configuration.check_secrets,
    configuration.check_access_mode,
    configuration.check_settings,
)
DATA: Final = (
    archive_files.check_archive_state,
    archive_files.check_archive,
    databases.check_derived_databases,
    databases.check_subscriptions,
    check_usage_records,
)


def check_files(stores: Stores, report: Callable[[str], None]) -> None:
    """Check every kind of file, which needs no Redis. Raise :class:`DamagedDataError` naming all that need the operator."""
    # This comes first, because it explains why the checks find no backup.
    try:
        require_folder(stores.home, stores.backups_dir)
    except (FolderSilentError, WrongFolderError, OSError) as error:
        report(concat(both("Lưu ý", "warning"), ": ", error))
    checks: list[Check] = [check_redis_files]
    if has_log(stores):
        checks += CONFIGURATION
        # A machine that awaits a restore has only the keys.
        if exists(stores.archive.public):
            checks += [*DATA, databases.check_vault]
    repair_or_stop(stores, checks, report)
    for warning in update_warnings(stores):
        report(warning)


def has_log(stores: Stores) -> bool:
    return exists(stores.home / RECORD) or exists(stores.archive.public / CHECKPOINT)


def update_warnings(stores: Stores) -> list[str]:
    """Return the warnings about inessential files, and store them for the status."""
    warnings = list(find_warnings(stores))
    path = stores.root / DAMAGED / WARNINGS_FILE
    # The system must start on a full disk too.
    with suppress(OSError):
        path.unlink(missing_ok=True)
        if warnings:
            write_whole(path, "\n".join(warnings).encode())
    return warnings
