"""``thidua vault restore``: the command that restores the vault without its erased rows."""

from pathlib import Path
from typing import Annotated

import typer

from services.vault.restore import restore_vault
from thidua.cli.help import command_help
from thidua.language import both


@command_help("Khôi phục vào kho trống; đã xóa thì không trở lại.")
def restore(
    folder: Annotated[
        Path,
        typer.Argument(
            help=both("Thư mục do vault backup tạo.", "Folder created by vault backup.")
        ),
    ],
    redis_url_file: Annotated[
        Path,
        typer.Option(
            help=both(
                "Tệp chứa địa chỉ Redis của người vận hành, để tìm các dòng đã xóa sau khi sao lưu.",
                "File with the operator's Redis URL, used to find rows erased since the backup.",
            ),
            envvar="THIDUA_OPERATOR_URL_FILE",
        ),
    ],
    vault: Annotated[
        str,
        typer.Option(
            "--vault", help=both("Một kho trống.", "An empty vault."), envvar="THIDUA_VAULT_URL"
        ),
    ],
) -> None:
    """Restore into an empty vault, except for erased rows."""
    restore_vault(folder, redis_url_file, vault)
