"""The steps of a replacement that follow its plan. They are those of ``log replace-keys`` and ``backups copy-keys``."""

import os
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path

from services.archive.store import ArchiveLockedError, SealedLog
from services.common.installation.founding_record import UNFINISHED_REPLACEMENT, GenesisRecord
from services.tools.backing_up.encrypted_keys import open_keys_copy, write_encrypted
from services.tools.backing_up.recorded_copies import record_copy
from services.tools.keys.key_replacement import KeyReplacement
from services.tools.keys.replace_keys.progress import Progress, Stage
from services.tools.keys.replace_keys.signing_keys import SigningKeys, delete_root_keys
from services.tools.keys.replace_keys.wording import describe_result
from services.tools.restoring.repair.lost_entries import check_log_length
from services.tools.restoring.steps.committed_log import configured_commit_point
from thidua.cli.answers import note
from thidua.cli.progress import progress_bar
from thidua.cli.terminal import echo
from thidua.file_presence import exists
from thidua.language import both, join
lazy from services.tools.installation.protocol import Installation


@dataclass(frozen=True, slots=True)
class NewCopy:
    """The copy of the keys to write to ``folder``, which will be stored at ``place``."""

    folder: Path
    place: str
    passphrase: str


@contextmanager
def verified(system: Installation) -> Iterator[KeyReplacement]:
    """Verify the installation's archive. Nothing is written."""
    record = GenesisRecord.read(system.home)
    public = SealedLog(system.archive).public
    with configured_commit_point(record.policy().log.name) as commit_point:
        with progress_bar(both("Kiểm tra", "verifying")) as progress:
            replacement = KeyReplacement.verify(
                system.home, public, record, None, commit_point, progress
            )
        yield replacement


@contextmanager
def stopped(system: Installation) -> Iterator[None]:
    """Stop the system and keep it so, or ask the operator to stop it."""
    system.stop()
    with ExitStack() as stack:
        try:
            stack.enter_context(SealedLog(system.archive).lock_out_writers())
        except ArchiveLockedError:
            raise system.ask_to_stop() from None
        yield


def replace_log_key(system: Installation, progress: Progress) -> Progress:
    """Replace the log's key and the stores' passwords, or finish doing so."""
    with stopped(system), verified(system) as replacement:
        if replacement.is_unfinished or len(replacement.log_keys) <= progress.log_keys:
            replacement.run(system.home.parent)
        system.replace_passwords()
    return progress.reach(Stage.LOG_KEY_REPLACED, system.home)


def finish(system: Installation, progress: Progress, copy: NewCopy) -> None:
    """Replace the keys that the log registers, copy all keys, make a backup, and print what remains."""
    home = system.home
    with verified(system) as replacement:
        log = replacement.log
    with system.running([check_log_length]) as (door_url, redis_url):
        keys = SigningKeys(home, replacement.record, log, door_url, redis_url)
        if progress.stage < Stage.SIGNING_KEYS_REPLACED:
            keys.replace()
            system.reload()
            progress = progress.reach(Stage.SIGNING_KEYS_REPLACED, home)
        if progress.stage < Stage.COPIED:
            _copy_keys(home, replacement.record.origin, copy)
            progress = progress.reach(Stage.COPIED, home)
        if not progress.keeps_root_key:
            delete_root_keys(home / "keys")
        note(both("Đang sao lưu…", "Making a backup…"))
        has_backup = system.back_up()
        keys.read_keys()
    (home / UNFINISHED_REPLACEMENT).unlink()
    heading = both("ĐÃ THAY KHÓA", "THE KEYS ARE REPLACED")
    echo(join("\n", ("", heading, *describe_result(system, log, has_backup=has_backup))))


def _copy_keys(home: Path, origin: str, copy: NewCopy) -> None:
    # An interrupted run may have written it.
    if not exists(copy.folder):
        settings = os.environ.get("THIDUA_CONFIGURATION")  # noqa: TID251 - describes this process
        write_encrypted(
            home.parent, copy.folder, origin, Path(settings) if settings else None, copy.passphrase
        )
    with open_keys_copy(copy.folder, copy.passphrase) as plain:
        # The command has checked the disk before it changed anything.
        record_copy(plain, home, copy.place, shown_as=copy.folder, same_disk=True)
