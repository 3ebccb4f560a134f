"""``thidua backups confirm-folder`` and ``withdraw-folder``: whether the scheduled backups go to other hardware."""

from pathlib import Path
from typing import Annotated, Final

import typer

from services.backup_schedule.backup_folder import BackupFolder
from services.backup_schedule.backup_settings import BackupScheduleSettings
from services.backup_schedule.off_machine import (
    check_other_disk,
    confirm_mount,
    withdraw_confirmation,
)
from services.backups.destination import check_owner, is_confirmed
from services.backups.mounts import Mount, find_mount
from services.common.installation.exits import exit_on_error
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.reaching import reach
from services.common.installation.suggestions import operator_command
from services.tools.backing_up.folder_trial import TRIAL_SECONDS, try_folder
from services.tools.options import HOME, Home, SameDisk, parse_place
from thidua.cli.answers import note
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.language import both, concat, labelled

_HostFolder = Annotated[Path | None, typer.Option(hidden=True)]
"""The backup folder as the operator has named it, which a container has under another path."""
_EARLIER_BACKUPS_ELSEWHERE: Final = both(
    "Lưu ý: thư mục này chưa có bản sao lưu nào; hãy chạy backups run. Các bản trước ở nơi khác, nếu còn, sẽ không tự hết hạn; hãy xóa sau 30 ngày.",
    "Warning: this folder has no backup; run backups run. Earlier ones that remain elsewhere will not expire, so delete them after 30 days.",
)


@command_help(
    """
    Ghi nhận thư mục sao lưu tự động nằm trên thiết bị khác.

    Khi đó mỗi bản sao lưu tự động được tính là đã ở ngoài máy. Nếu ổ chưa được gắn, hệ thống không sao lưu và sẽ
    cảnh báo. Lệnh ghi thử hai bản sao lưu nhỏ, cho biết thư mục nằm trên ổ nào, và từ chối ổ đĩa chứa dữ liệu.
    """
)
def confirm_folder(
    place: Annotated[
        str,
        typer.Option(
            help=both(
                "Thiết bị chứa thư mục, để người cần có thể tìm thấy.",
                "The device that holds the folder, for whoever must find it.",
            )
        ),
    ],
    home: Home = HOME,
    *,
    same_disk: SameDisk = False,
    host_folder: _HostFolder = None,
) -> None:
    """
    Record that the scheduled backups go to other hardware.

    Each then counts as a copy off the machine. While the mount is missing, backups fail and you are alerted. The
    command first tries two small backups, says which mount it found, and refuses the disk of the data.
    """
    place = parse_place(place)
    with exit_on_error():
        settings = BackupScheduleSettings.from_environment()
        folder = settings.require_backup_dir()
        GenesisRecord.read(home)

        def confirm() -> tuple[bool, Mount | None]:
            can_share = _try_mount(settings, home, host_folder, same_disk=same_disk)
            if is_confirmed(home) and not BackupFolder(folder).names():
                note(_EARLIER_BACKUPS_ELSEWHERE)
            confirm_mount(home, folder, place)
            return can_share, find_mount(folder)

        can_share, mount = reach(folder, confirm, TRIAL_SECONDS)
    echo(both("ĐÃ GHI NHẬN", "RECORDED"))
    echo(labelled(both("sao lưu", "backup"), 18, f"{host_folder or folder}: {place}"))
    found = "?" if mount is None else f"{mount.source} ({mount.kind})"
    echo(labelled(both("ổ", "mount"), 18, found))
    if mount is None or not mount.is_network_share:
        withdraw = operator_command("backups withdraw-folder")
        note(
            both(
                f"Lưu ý: ổ này không được nhận là ổ mạng, nên có thể mất cùng máy này. Nếu bạn định dùng NAS, hãy chạy {withdraw}, gắn NAS rồi ghi nhận lại.",
                f"Warning: this is not recognised as a network share, so it may be lost with this machine. If you meant a NAS, run {withdraw}, mount the NAS, and confirm again.",
            )
        )
    if not can_share:
        note(
            concat(
                both("Lưu ý", "Warning"),
                ": ",
                both(
                    "ổ này không có liên kết cứng, nên mỗi bản sao lưu chiếm đủ dung lượng.",
                    "this mount has no hard links, so each backup takes its full size.",
                ),
            )
        )


# Under Compose, the caretaker is another user than the operator, so it tries the folder too.
@command_help("Ghi thử vào thư mục sao lưu, không ghi nhận gì.")
def try_as_caretaker(
    home: Home = HOME, *, same_disk: SameDisk = False, host_folder: _HostFolder = None
) -> None:
    """Try the backup folder without confirming it."""
    with exit_on_error():
        settings = BackupScheduleSettings.from_environment()
        reach(
            settings.require_backup_dir(),
            lambda: _try_mount(settings, home, host_folder, same_disk=same_disk),
            TRIAL_SECONDS,
        )


def _try_mount(
    settings: BackupScheduleSettings, home: Path, host_folder: Path | None, *, same_disk: bool
) -> bool:
    """Raise an error unless the backup folder may be confirmed; return whether its backups can share files."""
    folder = settings.require_backup_dir()
    check_other_disk(
        folder, (home, settings.archive_dir), same_disk=same_disk, shown_as=host_folder
    )
    can_share = try_folder(folder, settings.backup_reserve)
    check_owner(home, folder)
    return can_share


@command_help("Thôi coi thư mục sao lưu tự động là ở trên thiết bị khác.")
def withdraw_folder(home: Home = HOME) -> None:
    """Treat the scheduled backups' folder as a local one again."""
    with exit_on_error():
        GenesisRecord.read(home)
        was_confirmed = is_confirmed(home)
        withdraw_confirmation(home)
    if not was_confirmed:
        echo(both("Chưa có thư mục nào được ghi nhận.", "No folder was confirmed."))
        return
    echo(
        both(
            "Thư mục sao lưu không còn được tính là ở ngoài máy. Nếu ổ đó không còn dùng, hãy bỏ thiết lập THIDUA_BACKUPS (Compose) hoặc THIDUA_BACKUP_DIR, khởi động lại, rồi ghi nhận lại bản sao khóa.",
            "The backup folder no longer counts as off this machine. If its mount is gone, remove the setting THIDUA_BACKUPS (Compose) or THIDUA_BACKUP_DIR, restart, and confirm the copy of the keys again.",
        )
    )
