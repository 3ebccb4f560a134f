"""The check of a start that the checkpoint keys in the home folder and in the archive are the same, and the newest."""

from collections.abc import Iterator
from contextlib import suppress
from functools import partial

from services.caretaker.health.damage import Damage
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.suggestions import Installation, with_commands
from services.tools.installation.key_files.checkpoint_key_file import load_held_keys
from services.tools.installation.key_files.log_key_trust import OutdatedKeysError, find_signing_key
from services.tools.installation.stores import Stores, read_or_empty
from thidua.errors import StopError, ThiduaError
from thidua.file_presence import exists
from thidua.language import both
from thidua.tlog.log_keys import LOG_KEYS, is_superseded, read_log_keys, write_log_keys


class ReplacementUnfinishedError(StopError):
    """The newest checkpoint key is not on this machine, or has not signed this archive yet."""

    def __init__(self, installation: Installation) -> None:
        super().__init__(
            both(
                "việc thay khóa của sổ chưa xong", "the replacement of the log's key is unfinished"
            )
        )
        command = installation.replace_keys_command()
        self.remedy = with_commands(both("Hãy chạy:", "Run:"), command)


def check_log_keys(stores: Stores) -> Iterator[Damage]:
    """Raise an error that names the way on, where the other checks would see damage. Yield the damage of the archive's list."""
    if not stores.is_same_log(stores.home):
        return
    public = stores.archive.public
    if not (read_log_keys(stores.home) or read_log_keys(public)):
        return
    log_keys = GenesisRecord.read(stores.home).log_keys
    if log_keys and is_superseded(log_keys[-1], read_log_keys(public)):
        raise OutdatedKeysError(public)
    if len(log_keys) <= 1:
        return
    in_use = set()
    # The other checks report a damaged checkpoint or key file.
    with suppress(ThiduaError):
        in_use.add(find_signing_key(public, log_keys))
    with suppress(ThiduaError):
        if held := load_held_keys(stores.home / "keys", log_keys):
            in_use.add(held.public)
    if in_use - {log_keys[-1]}:
        raise ReplacementUnfinishedError(stores.installation)
    listed = write_log_keys(log_keys)
    if exists(stores.archive.public) and read_or_empty(public / LOG_KEYS) != listed:
        yield Damage(public / LOG_KEYS, partial(stores.replace, public / LOG_KEYS, listed))
