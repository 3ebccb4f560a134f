"""``thidua log restore``, and the command that clears the archive's alarm."""

import asyncio
import os
from pathlib import Path
from typing import Annotated, Any

import typer

from services.archive.store import SealedLog
from services.backups.verified_log import (
    load_trust_policy,
)
from services.common.installation.exits import exit_on_error
from services.tools.installation.key_files.root_key import RootKey
from services.tools.installation.stores import Stores
from services.tools.log_access import print_result, run_with_log
from services.tools.options import HOME, Archive, Home, PolicyFile, RedisUrl
from services.tools.restoring.options import WithoutReceipts
from services.tools.restoring.repair.archived_log import restore_archived_log
from services.tools.restoring.repair.loss import Loss
from services.tools.restoring.steps.clear_alarm import clear_archive_alarm
from services.tools.restoring.steps.restore_log import validate_reason
from thidua.cli.help import command_help
from thidua.clock import WallClock, format_ms
from thidua.file_presence import exists
from thidua.language import both
from thidua_server.redis_log.redis_log import RedisLog


@command_help(
    """
    Khôi phục sổ từ kho lưu vào Redis trống.

    Toàn bộ kho lưu được kiểm tra trước. Nếu có điểm chốt, các mục sau đó được đọc từ điểm chốt và không mất
    gì. Nếu không, sổ chính thức sẽ chờ biên nhận của các cơ quan, như sau lệnh recover.
    """
)
def restore_log(
    archive: Archive,
    reason: Annotated[
        str,
        typer.Option(
            help=both(
                "Lý do mất sổ; được ghi vào sổ.", "Why the log was lost; it is recorded in the log."
            )
        ),
    ],
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
    root_key: RootKey = None,
    *,
    without_receipts: WithoutReceipts = False,
) -> None:
    """
    Restore the log from its archive into an empty Redis.

    The whole archive is verified first. With a commit point, the later entries are read from there, and
    nothing is lost. Without one, a real log then awaits the offices' receipts, as after recover.
    """
    stores = Stores.from_environment(os.environ)  # noqa: TID251 - this is the composition root
    with exit_on_error():
        # The installation's read models and its start do not follow another Redis.
        is_own = exists(stores.redis_url_file) and redis_url in {None, stores.redis_url}
        loss = Loss(stores if is_own else None, validate_reason(reason), without_receipts)
    restore_archived_log(archive, redis_url, home, loss, policy=policy, root_key=root_key)


@command_help(
    """
    Gỡ cảnh báo của kho lưu sau khi đã xem xét.

    Không gỡ được nếu lỗi vẫn còn hoặc có tiến trình đang ghi kho lưu. Sổ mở lại sau lần so kế tiếp với kho
    lưu.
    """
)
def lift_alarm(
    archive: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Thư mục gốc của kho lưu, THIDUA_ARCHIVE_DIR.",
                "The archive's own folder, THIDUA_ARCHIVE_DIR.",
            ),
            show_default=False,
        ),
    ],
    reason: Annotated[
        str,
        typer.Option(
            help=both(
                "Điều đã phát hiện và khắc phục; được giữ vĩnh viễn cùng kho lưu.",
                "What was found and fixed; stored permanently with the archive.",
            )
        ),
    ],
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
) -> None:
    """
    Lift the archive's alarm after investigating it.

    Fails if the fault persists or a process is writing to the archive. The log reopens after its next
    comparison with the archive.
    """
    with exit_on_error():
        trust_policy = load_trust_policy(policy, home, archive)
        moment = format_ms(WallClock().now_ms())

        async def clear_alarm_and_report(log: RedisLog) -> dict[str, Any]:
            return await clear_archive_alarm(
                SealedLog(archive), log, trust_policy, reason=reason, moment=moment
            )

        result = asyncio.run(run_with_log(redis_url, trust_policy.log.name, clear_alarm_and_report))
    print_result(
        result,
        both(
            f"Đã gỡ báo động; kho lưu có {result['sealed']} mục. Hãy khởi động hệ thống.",
            f"The alarm is lifted; the archive has {result['sealed']} entries. Start the system.",
        ),
    )
