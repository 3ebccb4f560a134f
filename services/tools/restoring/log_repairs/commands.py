"""``thidua log``: the commands that remove archived entries and stray entries from Redis."""

import asyncio
from pathlib import Path
from typing import Annotated, Any

import typer

from services.archive.trimming import NotTrimmedError, trim_log_to
from services.backups.verified_log import (
    load_trust_policy,
)
from services.common.installation.exits import exit_on_error
from services.tools.log_access import print_result, run_with_log
from services.tools.options import HOME, Archive, Home, PolicyFile, RedisUrl
from services.tools.restoring.log_repairs.stray_entries import find_strays, remove_strays
from services.tools.restoring.log_repairs.trim_log import verify_and_get_trim_limits
from thidua.cli.help import command_help
from thidua.contracts import SERVICES
from thidua.language import both
from thidua_server.redis_log.redis_log import RedisLog


@command_help(
    """
    Cắt khỏi Redis phần đã niêm phong và sao lưu.

    Dịch vụ khởi động sau đó cần THIDUA_ARCHIVE_URL hoặc THIDUA_ARCHIVE_DIR để đọc phần đã cắt.
    """
)
def trim_log(
    archive: Archive,
    to: Annotated[
        int | None,
        typer.Option(
            min=1,
            help=both("Vị trí cuối cùng cần cắt.", "Last position to trim."),
            show_default=False,
        ),
    ] = None,
    sealed: Annotated[
        bool,
        typer.Option(
            "--sealed", help=both("Cắt hết phần được phép cắt.", "Trim all that may be trimmed.")
        ),
    ] = False,
    backup: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Một bản sao kho lưu; bản này sẽ được kiểm tra.",
                "A copy of the archive; it is verified.",
            )
        ),
    ] = None,
    backup_position: Annotated[
        int | None,
        typer.Option(
            min=1,
            help=both(
                "Khai rằng sổ đã được sao lưu ở nơi khác đến vị trí này.",
                "Declare that the log is backed up elsewhere up to this position.",
            ),
        ),
    ] = None,
    redis_url: RedisUrl = None,
    policy: PolicyFile = None,
    home: Home = HOME,
) -> None:
    """
    Trim from Redis what is sealed and backed up.

    Services started later need THIDUA_ARCHIVE_URL or THIDUA_ARCHIVE_DIR to read the trimmed part.
    """
    with exit_on_error():
        if (to is None) != sealed:
            raise NotTrimmedError("cần --to hoặc --sealed", "give either --to or --sealed")
        trust_policy = load_trust_policy(policy, home, archive)

        async def trim_and_report(log: RedisLog) -> dict[str, Any]:
            files, limits = await verify_and_get_trim_limits(
                log, archive, trust_policy, copy=backup, backup_position=backup_position
            )
            strictest = min(limits, key=lambda bound: bound.position)
            if to is not None and to > strictest.position:
                raise NotTrimmedError(
                    f"chỉ cắt được đến {strictest.position}: {strictest.vi}",
                    f"at most to {strictest.position}: {strictest.en}",
                )
            end = strictest.position if to is None else to
            return {"trimmed": await trim_log_to(log, files, end), "to": end}

        result = asyncio.run(run_with_log(redis_url, trust_policy.log.name, trim_and_report))
    print_result(
        result,
        both(
            f"Đã cắt {result['trimmed']} mục, đến vị trí {result['to']}.",
            f"Trimmed {result['trimmed']} entries, up to position {result['to']}.",
        ),
    )


@command_help(
    """
    Xóa các mục lạc khỏi hàng chờ xét.

    Mục lạc là mục không do hệ thống ghi, như khi gõ nhầm lệnh XADD. Các sự kiện đã tiếp nhận được giữ nguyên, đúng
    thứ tự.
    """
)
def remove_stray_entries(
    *,
    yes: Annotated[
        bool,
        typer.Option(
            "--yes",
            help=both("Xóa; nếu không có, chỉ liệt kê.", "Remove them; otherwise only list them."),
        ),
    ] = False,
    redis_url: RedisUrl = None,
) -> None:
    """
    Remove stray entries from the inboxes.

    A stray entry is one that the system did not write, such as after a mistaken XADD. Admitted events are kept,
    in their order.
    """

    async def search(event_log: RedisLog) -> dict[str, Any]:
        if yes:
            return {name: await remove_strays(event_log, name) for name in SERVICES}
        return {name: list(await find_strays(event_log, name)) for name in SERVICES}

    with exit_on_error():
        found = asyncio.run(run_with_log(redis_url, "unknown", search))
    strays = {service: stream_ids for service, stream_ids in found.items() if stream_ids}
    print_result({"strays": strays, "removed": yes}, _describe_strays(strays, are_removed=yes))


def _describe_strays(strays: dict[str, list[str]], *, are_removed: bool) -> str:
    if not strays:
        return both("Không có mục lạc nào.", "No inbox has a stray entry.")
    listed = "".join(f"{service}: {' '.join(ids)}\n" for service, ids in strays.items())
    if not are_removed:
        return listed + both(
            "Chưa xóa gì; muốn xóa các mục lạc này, thêm --yes.",
            "Nothing was changed; to remove these stray entries, add --yes.",
        )
    names = ", ".join(strays)
    return listed + both(
        f"Đã xóa các mục lạc này. Hãy khởi động lại {names}; với thidua serve, khởi động lại cả hệ thống.",
        f"These stray entries are removed. Now restart {names}; with thidua serve, restart all of it.",
    )
