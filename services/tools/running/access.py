"""The access mode of a data folder."""

import shlex
from collections.abc import Callable, Mapping

from dotenv import set_key

from services.common.access.mode import (
    ACCESS,
    Mode,
    decide_mode,
    read_mode,
    store_mode,
)
from services.common.access.settings import configured_mode
from services.tools.installation.served.settings import read_settings
from services.tools.installing.setup.identity import ORIGIN
lazy from services.tools.installation.served.data_folder import DataFolder


def choose_mode(folder: DataFolder, mode: Mode) -> None:
    """Store the mode that the operator has chosen."""
    store_mode(folder.keys_dir, mode)
    # Release 0.3.0 reads only this setting, and going back to it must not open the log.
    set_key(folder.settings_file, ACCESS, mode)


def settle_mode(
    folder: DataFolder, environment: Mapping[str, str], notify: Callable[[str], None]
) -> Mode:
    """Store and return the mode of the folder's log. *notify* is told if the log is closed unexpectedly."""
    settings = read_settings(folder)
    saved, given = configured_mode(settings), configured_mode(environment)
    stated = "members" if "members" in (saved, given) else saved or given
    # Only a release that knew no modes, and so was public, wrote the log's name without one.
    default: Mode | None = "public" if ORIGIN in settings else None
    stored = read_mode(folder.keys_dir)
    decision = decide_mode(stored, stated, default)
    if decision.reason:
        command = f"thidua serve --data {shlex.quote(str(folder.path))} --access public"
        notify(decision.notice(command))
    if (stored, saved) != (decision.mode, decision.mode):
        choose_mode(folder, decision.mode)
    return decision.mode
