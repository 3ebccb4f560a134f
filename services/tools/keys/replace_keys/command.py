"""``thidua replace-keys``: the command that replaces every key and password that somebody could have taken from the server."""

import os
from contextlib import ExitStack
from pathlib import Path
from typing import Annotated

import typer

from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backups.create import check_folders_separate
from services.backups.destination import require_folder
from services.common.installation.exits import exit_on_error
from services.common.installation.founding_record import GenesisRecord
from services.tools.backing_up.recorded_copies import check_copy_place
from services.tools.installation.choosing import choose_installation
from services.tools.installation.key_files.encrypted_copy import (
    ENCRYPTED_KEYS,
    PassphraseError,
    choose_passphrase,
    configured_passphrase,
    read_passphrase,
)
from services.tools.installation.key_files.root_key import (
    ROOT_KEY_FILE,
    RootKey,
    RootKeyInactiveError,
    open_root_key,
    require_root_key,
)
from services.tools.installation.protocol import Installation
from services.tools.installation.served.children import interrupt_on_signals
from services.tools.installation.served.data_folder import FolderInUseError
from services.tools.keys.key_replacement import describe_last_replacement
from services.tools.keys.replace_keys import steps
from services.tools.keys.replace_keys.progress import Progress, Stage
from services.tools.keys.replace_keys.signing_keys import fetch_root_keys
from services.tools.keys.replace_keys.wording import describe_plan, describe_result
from services.tools.options import DEFAULT_DATA, Data, SameDisk, parse_place
from services.tools.restoring.steps.unfinished_restore import check_finished
from thidua.cli.answers import note
from thidua.cli.help import command_help
from thidua.cli.terminal import echo, localised
from thidua.errors import RejectError
from thidua.file_presence import exists
from thidua.language import both, concat, join


class UnusableFolderError(RejectError):
    """The new copy of the keys cannot be written to the given folder."""

    remedy = both(
        "Chưa đổi gì. Muốn thay khóa, hãy nêu một thư mục chưa có, trên ổ đĩa ngoài đã gắn.",
        "Nothing was changed. To replace the keys, name a folder that does not exist yet, on a mounted external disk.",
    )

    def __init__(self, folder: Path) -> None:
        fault = both("đã có, hoặc không tạo được", "exists already, or cannot be created")
        super().__init__(concat(f"{folder}: ", fault))


@command_help(
    """
    Thay mọi khóa và mật khẩu khi có người nghỉ việc.

    Lệnh cho xem kế hoạch và hỏi một lần, rồi thay khóa của sổ, khóa gốc, khóa của cổng tiếp nhận và các mật khẩu,
    ghi bản sao khóa mới và sao lưu. Nếu bị gián đoạn, hãy chạy lại. Với thidua serve, hãy dừng hệ thống trước.
    """,
    examples=['thidua replace-keys /mnt/usb/khoa-moi --place "…" --root-key /mnt/usb/khoa-cu'],
)
def replace_keys(
    folder: Annotated[
        Path,
        typer.Argument(
            help=both("Thư mục mới cho bản sao khóa.", "A new folder for the copy of the keys."),
            show_default=False,
        ),
    ],
    *,
    place: Annotated[
        str, typer.Option(help=both("Nơi sẽ cất bản sao.", "Where the copy will be stored."))
    ],
    root_key: RootKey = None,
    same_disk: SameDisk = False,
    yes: Annotated[
        bool,
        typer.Option("--yes", help=both("Không hỏi xác nhận.", "Do not ask for confirmation.")),
    ] = False,
    data: Data = DEFAULT_DATA,
    exchange: Annotated[Path | None, typer.Option(hidden=True)] = None,
) -> None:
    """
    Replace all keys and passwords after somebody left.

    The command shows its plan and asks once. It replaces the log's, the root's and the door's keys and the passwords,
    writes a new copy of the keys, and makes a backup. After an interruption, run it again. Stop thidua serve first.
    """
    interrupt_on_signals()
    place = parse_place(place)
    folder = folder.expanduser().absolute()
    system = choose_installation(data, exchange)
    with exit_on_error():
        GenesisRecord.read(system.home)
        progress = Progress.read(system.home)
        if progress is not None:
            echo(
                both("Làm tiếp lần thay khóa còn dở.", "Going on with the unfinished replacement.")
            )
        elif earlier := describe_last_replacement(system.home):
            echo(earlier)
            if exists(folder / ENCRYPTED_KEYS):
                _repeat_result(system)
                return
        try:
            with system.locked():
                os.environ.update(system.environment())  # noqa: TID251 - points this process at the installation
                # This starts the services, which must not run before the lost entries are back.
                check_finished(system.archive, system.stores.installation)
                check_copy_place(folder, system.home, same_disk=same_disk)
                _replace(system, folder, place, root_key, yes=yes)
        except FolderInUseError:
            raise system.ask_to_stop() from None


def _repeat_result(system: Installation) -> None:
    with steps.verified(system) as replacement:
        echo(join("\n", describe_result(system, replacement.log)))
    echo(
        both(
            "Lần này không thay khóa nào. Muốn thay lần nữa, hãy nêu một thư mục mới.",
            "This run has replaced no key. To replace them once more, name a new folder.",
        )
    )


def _replace(
    system: Installation, folder: Path, place: str, root_key: Path | None, *, yes: bool
) -> None:
    progress = Progress.read(system.home)
    if progress is None or progress.stage < Stage.SIGNING_KEYS_REPLACED:
        _check_folder(system, folder)
    passphrase = None
    if progress is None or progress.stage < Stage.ROOT_KEYS_FETCHED:
        progress, passphrase = _begin(system, progress, folder, root_key, yes=yes)
    elif progress.stage < Stage.COPIED and not _pauses(system, progress):
        passphrase = _ask_new_passphrase(folder, None)
    if progress.stage < Stage.LOG_KEY_REPLACED:
        progress = steps.replace_log_key(system, progress)
        if system.needs_operator:
            raise system.ask_to_start()
    steps.finish(system, progress, steps.NewCopy(folder, place, passphrase or ""))


def _pauses(system: Installation, progress: Progress) -> bool:
    """Return whether this run will end before the copy, so that the operator can start the system."""
    return system.needs_operator and progress.stage < Stage.LOG_KEY_REPLACED


def _check_folder(system: Installation, folder: Path) -> None:
    """Refuse, before anything changes, what would keep the copy from being written or recorded."""
    if exists(folder, follow_symlinks=False) or not os.access(folder.parent, os.W_OK):
        raise UnusableFolderError(folder)
    backups = BackupScheduleSettings.from_environment().require_backup_dir()
    for other in (backups, system.home.parent):
        check_folders_separate(other, folder)
    require_folder(system.home, backups)


def _begin(
    system: Installation, begun: Progress | None, folder: Path, root_key: Path | None, *, yes: bool
) -> tuple[Progress, str | None]:
    """Ask for all that the run needs, and bring the root keys here. Return the progress and any new passphrase."""
    home = system.home
    if system.needs_operator:
        with steps.stopped(system):
            note(both("Hệ thống đã dừng.", "The system is stopped."))
    with ExitStack() as stack:
        old_passphrase = None
        if root_key is not None and (
            root_key.name == ENCRYPTED_KEYS or exists(root_key / ENCRYPTED_KEYS)
        ):
            old_passphrase = read_passphrase(root_key)
        source = stack.enter_context(open_root_key(home, root_key, old_passphrase))
        require_root_key(source)
        with steps.verified(system) as replacement:
            if replacement.log.load_root_key(source) is None:
                raise RootKeyInactiveError(root_key or source, replacement.record.authority)
        progress = begun or Progress(
            log_keys=len(replacement.log_keys),
            keeps_root_key=exists(home / "keys" / ROOT_KEY_FILE),
        )
        echo(
            join("\n", ("", *describe_plan(system, folder, keeps_root_key=progress.keeps_root_key)))
        )
        question = both("Thay khóa theo kế hoạch này?", "Replace the keys by this plan?")
        prompt = localised(concat(question, " (y: ", both("có", "yes"), ")"))
        if not (yes or typer.confirm(prompt, err=True)):
            echo(both("Chưa đổi gì.", "Nothing was changed."))
            raise typer.Exit(1)
        passphrase = (
            None if _pauses(system, progress) else _ask_new_passphrase(folder, old_passphrase)
        )
        progress = progress.reach(Stage.AGREED, home)
        fetch_root_keys(source, home / "keys")
    return progress.reach(Stage.ROOT_KEYS_FETCHED, home), passphrase


def _ask_new_passphrase(folder: Path, old: str | None) -> str:
    # A file with the passphrase was there for the leaver to read, so it cannot supply the new one.
    note(
        both(
            "Hãy đặt câu mật khẩu MỚI cho bản sao khóa.",
            "Choose a NEW passphrase for the copy of the keys.",
        )
    )
    passphrase = choose_passphrase(folder, None)
    if passphrase in {old, configured_passphrase()}:
        raise PassphraseError(
            both(
                "câu mật khẩu mới phải khác câu cũ",
                "the new passphrase must differ from the old one",
            )
        )
    return passphrase
