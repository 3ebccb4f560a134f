"""``thidua vault backup``: the command that backs up the vault."""

from pathlib import Path
from typing import Annotated

import typer

from services.vault.backup import write_vault_backup
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.language import both, concat


@command_help(
    """
    Sao lưu kho dữ liệu cá nhân.

    Giữ bản sao lưu trên ổ đĩa có mã hóa, không quá 30 ngày.
    """
)
def backup(
    folder: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Thư mục mới, cất tách khỏi mọi bản sao lưu khác.",
                "New folder, stored separately from all other backups.",
            )
        ),
    ],
    vault: Annotated[
        str,
        typer.Option(
            "--vault",
            help=both(
                "Địa chỉ kho: sqlite:///FILE hoặc postgresql://…",
                "The vault: sqlite:///FILE or postgresql://…",
            ),
            envvar="THIDUA_VAULT_URL",
        ),
    ],
) -> None:
    """
    Back up the vault.

    Keep the backup on an encrypted disk for at most 30 days.
    """
    copy = write_vault_backup(vault, folder)
    echo(
        concat(
            f"{folder}: {len(copy.rows)} ",
            both("giữ", "kept"),
            f", {len(copy.erased)} ",
            both("đã xóa", "erased"),
        )
    )
