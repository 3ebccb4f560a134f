"""``thidua repair``, which ``thidua admin`` and ``deploy/repair`` run twice: before Redis starts, and after."""

import os
import shutil
from contextlib import ExitStack
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from services.caretaker.health.damage import damage_folders
from services.common.installation.exits import exit_on_error
from services.common.installation.reaching import reach
from services.common.installation.recovery_mark import RecoveryMark
from services.tools.backing_up.encrypted_keys import open_keys_copy
from services.tools.installation.redis_files import check_redis_files
from services.tools.installation.repairing import Check
from services.tools.installation.stores import Stores
from services.tools.restoring.repair.databases import check_vault
from services.tools.restoring.repair.lost_entries import REASON, check_log_length
from services.tools.restoring.repair.start import (
    CONFIGURATION,
    DATA,
    has_log,
    update_warnings,
)
from services.tools.restoring.steps.restore_log import validate_reason
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.file_presence import glob
from thidua.language import both, concat


@command_help(
    """
    Sửa các tệp hỏng khiến hệ thống không khởi động.

    Lúc khởi động, hệ thống đã báo việc sửa sẽ làm mất gì. Các tệp hỏng được giữ lại.
    """
)
def repair(
    *,
    keys: Annotated[
        Path | None,
        typer.Option(
            help=both("Một bản sao khóa.", "A copy of the keys."), exists=True, file_okay=False
        ),
    ] = None,
    backup: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Một bản sao lưu ngoài các bản tự động.", "A backup besides the scheduled ones."
            ),
            exists=True,
            file_okay=False,
        ),
    ] = None,
    reason: Annotated[
        str,
        typer.Option(
            help=both(
                "Lý do ghi vào sổ nếu Redis đã mất mục.",
                "The reason to record in the log if Redis has lost entries.",
            )
        ),
    ] = REASON,
    clear: Annotated[
        bool,
        typer.Option(
            "--clear",
            help=both(
                "Chỉ xóa các tệp hỏng đã giữ lại và cập nhật cảnh báo.",
                "Instead, delete the kept files and renew the warnings.",
            ),
        ),
    ] = False,
    before_redis: Annotated[bool, typer.Option("--before-redis", hidden=True)] = False,
) -> None:
    """
    Repair the damaged files that stopped a start.

    The start has said what this loses. The damaged files are kept.
    """
    environment = os.environ  # noqa: TID251 - this is the composition root
    if not {"THIDUA_INSIDE_COMPOSE", "THIDUA_VAULT_BACKUP_DIR"} & environment.keys():
        raise typer.BadParameter(
            concat(both("hãy chạy", "run"), ": thidua admin repair, deploy/admin repair (Compose)")
        )
    stores = replace(Stores.from_environment(environment), backup=backup)
    with exit_on_error(), ExitStack() as stack:
        if clear:
            _clear(stores)
            return
        if stores.is_running():
            raise typer.BadParameter(both("hãy dừng hệ thống trước", "stop the system first"))
        # Otherwise a repair would give up data that a backup has.
        for folder in (stores.backups_dir, stores.vault_backups_dir):
            reach(folder, partial(glob, folder, "*"))
        # Only the first run reads the keys, so a passphrase is asked for once.
        if keys is not None and before_redis:
            stores = replace(stores, keys_copy=stack.enter_context(open_keys_copy(keys)))
        log_length = partial(check_log_length, reason=validate_reason(reason))
        checks: list[Check] = [check_redis_files] if before_redis else []
        if has_log(stores):
            checks += CONFIGURATION if before_redis else [*DATA, log_length, check_vault]
        for check in checks:
            for damage in check(stores):
                echo(concat(both("Đang sửa", "repairing"), " ", damage))
                damage.repair()
                if damage.loss:
                    echo(concat("  ", both("Đã mất", "lost"), ": ", damage.loss))
    if before_redis:
        return
    if (mark := RecoveryMark.read(stores.archive.folder)) and mark.awaits_receipts:
        echo(
            both(
                "Hãy khởi động hệ thống để hiện thông báo.", "Start the system to show the notice."
            )
        )
    else:
        echo(both("Xong; hãy khởi động hệ thống.", "Done; start the system."))


def _clear(stores: Stores) -> None:
    for parent in damage_folders(stores.installation):
        for folder in filter(Path.is_dir, list(parent.glob("*"))):
            shutil.rmtree(folder)
            echo(concat(both("Đã xóa", "deleted"), f" {folder}"))
    for warning in update_warnings(stores):
        echo(warning)
