"""``thidua backups confirm-folder`` and ``withdraw-folder``: whether the scheduled backups go to other hardware."""

from __future__ import annotations

from typing import Annotated

import typer

from services.tools.caretaker.backup_folder import BackupFolder
from services.tools.caretaker.backup_settings import BackupScheduleSettings
from services.tools.caretaker.off_machine import (
    check_other_disk,
    confirm_mount,
    is_confirmed,
    withdraw_confirmation,
)
from services.tools.operations.founding.founding_record import GenesisRecord
from services.tools.operations.log.log_commands import HOME, Home, exit_on_error
from services.tools.operations.suggestions import PLACE_WORDINGS
from thidua._language import both, labelled
from thidua.cli._help import command_help
from thidua.cli._terminal import echo


def parse_place(place: str) -> str:
    """Return the text of the option ``--place``; raise ``typer.BadParameter`` unless it names a place."""
    if not place.strip():
        raise typer.BadParameter(
            both("không được để trống", "must not be empty"), param_hint="--place"
        )
    if place.strip() in PLACE_WORDINGS:
        raise typer.BadParameter(
            both(
                "hãy thay chữ mẫu bằng nơi cất bản chép",
                "replace the placeholder with the place where the copy is stored",
            ),
            param_hint="--place",
        )
    return place.strip()


@command_help(
    """
    Ghi nhận thư mục sao lưu tự động nằm trên thiết bị khác.

    Khi đó mỗi bản sao lưu tự động được tính là đã ở ngoài máy. Nếu ổ chưa được gắn, hệ thống không sao lưu và sẽ
    cảnh báo. Lệnh chỉ kiểm tra được rằng thư mục không cùng ổ đĩa với dữ liệu; còn lại là do bạn khai.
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
) -> None:
    """
    Record that the scheduled backups go to other hardware.

    Each then counts as a copy off the machine. While the mount is missing, backups fail and you are alerted. The
    command checks only that the folder is not on the disk of the data; the rest is your statement.
    """
    place = parse_place(place)
    with exit_on_error():
        settings = BackupScheduleSettings.from_environment()
        folder = settings.require_backup_dir()
        GenesisRecord.read(home)
        check_other_disk(folder, filter(None, (home, settings.archive_dir)))
        BackupFolder(folder).create()
        confirm_mount(home, folder, place)
    echo(both("ĐÃ GHI NHẬN", "RECORDED"))
    echo(labelled(both("sao lưu", "backup"), 18, f"{folder}: {place}"))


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
