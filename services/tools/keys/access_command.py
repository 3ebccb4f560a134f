"""``thidua log access`` shows or changes who may read the log."""

from pathlib import Path
from typing import Annotated

import typer

from services.common.access.mode import ACCESS, LABELS, Mode, read_mode, store_mode
from services.common.installation.founding_record import GenesisRecord
from services.tools.options import Home
from thidua.cli.answers import note
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.errors import SettingsError
from thidua.language import both


@command_help("Xem hoặc đổi quyền xem sổ.")
def access(
    mode: Annotated[
        Mode | None,
        typer.Argument(
            help=both(
                "Quyền xem mới. Không nêu thì in quyền xem đang lưu.",
                "The new mode. Without it, the stored one is shown.",
            )
        ),
    ] = None,
    *,
    home: Home = Path("thidua-home"),
    configured: Annotated[str, typer.Option(hidden=True, envvar=ACCESS)] = "",
) -> None:
    """Show or change who may read the log."""
    # A mode in a folder that holds no log would protect nothing.
    GenesisRecord.read(home)
    if mode == "public" and configured == "members":
        raise SettingsError(
            ACCESS,
            both(
                "đang là members nên sổ sẽ đóng lại; hãy để trống trước, hoặc chạy thidua serve --access public",
                "is members, which would close the log again; empty it first, or run thidua serve --access public",
            ),
        )
    if mode is not None:
        store_mode(home, mode)
        note(
            both(
                "Khởi động lại các tiến trình để áp dụng.",
                "Restart the processes to apply it.",
            )
        )
    stored = read_mode(home)
    echo(LABELS[stored] if stored else both("chưa lưu", "not stored"))
