"""``thidua access``: commands that create and delete the Redis users of direct publishers and of subscribers."""

import re
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Annotated, Any, Final
from urllib.parse import urlsplit

import typer

from services.archive.subscribers import (
    BUILT_IN_SUBSCRIBERS,
    SUBSCRIBER,
)
from services.common.installation.private_files import (
    new_password,
    password_digest,
    write_private_file,
)
from services.common.installation.redis_connection import run_with_redis
from services.tools.installation.provisioning.redis_users import (
    PUBLISHER,
)
from services.tools.keys.redis_grants import AccessNotGrantedError, RedisAccessManager
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.log import Names
from thidua_server.service.embedded_redis import LOOPBACK
from thidua_server.service.sentinel_client import PrimaryPool

_SUBSCRIBER_NAME: Final = re.compile(r"[a-z][a-z0-9-]{1,31}")


class SubscriberNameError(RejectError):
    """An error raised when a name is not allowed for a subscriber."""

    remedy = both(
        "Dùng 2 đến 32 chữ thường, chữ số hoặc dấu gạch ngang, như so-noi-vu.",
        "Use 2 to 32 lower-case letters, digits or hyphens, such as so-noi-vu.",
    )

    def __init__(self, name: str) -> None:
        super().__init__(
            concat(
                f"{name[:40]!r}: ",
                both("tên không hợp lệ hoặc dành cho hệ thống", "the name is invalid or reserved"),
            )
        )


def check_subscriber_name(name: str) -> None:
    """Raise :class:`SubscriberNameError` unless *name* is safe in a key pattern and not that of a built-in service."""
    if not _SUBSCRIBER_NAME.fullmatch(name) or name in BUILT_IN_SUBSCRIBERS:
        raise SubscriberNameError(name)


app = typer.Typer(
    no_args_is_help=True,
    help=both(
        "Quản lý quyền gửi và nhận thẳng qua Redis.",
        "Manage direct publishing to Redis, and subscribers.",
    ),
)

_Publisher = Annotated[
    str,
    typer.Argument(
        help=both("Mã đơn vị, như LCA.", "Code of the unit, such as LCA."), metavar="PUBLISHER"
    ),
]
_Subscriber = Annotated[
    str,
    typer.Argument(
        help=both(
            "Tên hệ thống nhận, như so-noi-vu.", "Name of the receiving system, such as so-noi-vu."
        ),
        metavar="NAME",
    ),
]
_UrlFile = Annotated[
    Path,
    typer.Option(
        "--redis-url-file",
        help=both(
            "Tệp chứa địa chỉ của người vận hành, redis://operator:…@host:6379/0.",
            "File with the operator's URL, redis://operator:…@host:6379/0.",
        ),
        envvar="THIDUA_OPERATOR_URL_FILE",
    ),
]
_AccessListFile = Annotated[
    Path | None,
    typer.Option(
        "--access-list",
        help=both(
            "Tệp ACL mà Redis đọc khi khởi động, nếu Redis không tự ghi được.",
            "The ACL file that Redis reads at startup, if Redis cannot write it.",
        ),
        envvar="THIDUA_ACCESS_LIST",
    ),
]


@app.command()
@command_help(
    """
    Mở quyền gửi thẳng sau khi sổ đã ghi access-granted.

    Mật khẩu được ghi vào tệp, không in ra.
    """
)
def grant(
    publisher: _Publisher,
    redis_url_file: _UrlFile,
    password_file: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Tệp mật khẩu, chỉ chủ tệp đọc được; tệp đã có được dùng lại. Mặc định: redis_password_<PUBLISHER>.",
                "Owner-only file for the password; an existing file is reused. Default: redis_password_<PUBLISHER>.",
            )
        ),
    ] = None,
    access_list: _AccessListFile = None,
) -> None:
    """
    Give Redis access to a unit that the log has granted it.

    The password is written to a file and never printed.
    """
    path = password_file or Path(f"redis_password_{publisher}")

    async def grant_access(access: RedisAccessManager) -> None:
        if publisher not in await access.granted_publishers():
            raise AccessNotGrantedError(publisher)
        if not path.exists():
            write_private_file(path, new_password())
        await access.grant(publisher, password_digest(path.read_text(encoding="utf-8").strip()))

    _run_with_access_manager(redis_url_file, access_list, grant_access)
    names = Names()
    echo(
        concat(
            f"{publisher}: ",
            both(
                f"được ghi vào {names.incoming(publisher)}, đọc {names.receipts(publisher)}",
                "may append to the first stream and read the second",
                en_alone=f"may append to {names.incoming(publisher)} and read {names.receipts(publisher)}",
            ),
            ". ",
            both("Người dùng", "user"),
            f": {PUBLISHER}{publisher}; ",
            both("mật khẩu", "password"),
            f": {path}",
        )
    )


@app.command()
@command_help("Cắt quyền gửi thẳng ngay lập tức.")
def revoke(
    publisher: _Publisher, redis_url_file: _UrlFile, access_list: _AccessListFile = None
) -> None:
    """Revoke a unit's Redis access now, regardless of the log."""

    async def revoke_access(access: RedisAccessManager) -> None:
        if await access.revoke(publisher):
            echo(
                concat(
                    f"{publisher}: ",
                    both(
                        "trong sổ quyền vẫn còn; cơ quan chủ trì cần gửi access-revoked",
                        "the log still grants it access: the authority must publish access-revoked",
                    ),
                ),
                err=True,
            )

    _run_with_access_manager(redis_url_file, access_list, revoke_access)
    echo(concat(f"{publisher}: ", both("đã cắt quyền", "access revoked")))


@app.command()
@command_help(
    """
    Cấp luồng sự kiện riêng cho một hệ thống tin cậy.

    Hệ thống đó nhận mọi sự kiện đã ghi, kể cả khi sổ chỉ dành cho thành viên. Mật khẩu được ghi vào tệp,
    không in ra.
    """
)
def subscribe(
    subscriber: _Subscriber,
    redis_url_file: _UrlFile,
    password_file: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Tệp mật khẩu, chỉ chủ tệp đọc được; tệp đã có được dùng lại. Mặc định: redis_password_subscriber-<NAME>.",
                "Owner-only file for the password; an existing file is reused. Default: redis_password_subscriber-<NAME>.",
            )
        ),
    ] = None,
    access_list: _AccessListFile = None,
) -> None:
    """
    Give a trusted system its own stream and consumer group.

    The system receives every accepted event, also in a members-only installation. The password is written to
    a file and never printed.
    """
    check_subscriber_name(subscriber)
    path = password_file or Path(f"redis_password_{SUBSCRIBER}{subscriber}")

    async def create_user(access: RedisAccessManager) -> None:
        if not path.exists():
            write_private_file(path, new_password())
        digest = password_digest(path.read_text(encoding="utf-8").strip())
        await access.subscribe(subscriber, digest)

    _run_with_access_manager(redis_url_file, access_list, create_user)
    echo(
        concat(
            both("Luồng", "stream"),
            f": {Names().events(subscriber)}; ",
            both("nhóm", "group"),
            f": {subscriber}; ",
            both("người dùng", "user"),
            f": {SUBSCRIBER}{subscriber}; ",
            both("mật khẩu", "password"),
            f": {path}",
        )
    )
    server = urlsplit(redis_url_file.read_text(encoding="utf-8").strip())
    if server.hostname == LOOPBACK:
        echo(f"REDIS_URL=redis://{SUBSCRIBER}{subscriber}:PASSWORD@{LOOPBACK}:{server.port}/0")


@app.command()
@command_help("Cắt quyền nhận và xóa luồng của một hệ thống.")
def unsubscribe(
    subscriber: _Subscriber, redis_url_file: _UrlFile, access_list: _AccessListFile = None
) -> None:
    """Delete a subscriber's Redis user and its stream."""
    check_subscriber_name(subscriber)
    _run_with_access_manager(
        redis_url_file, access_list, lambda access: access.unsubscribe(subscriber)
    )
    echo(concat(f"{subscriber}: ", both("đã cắt quyền", "access revoked")))


@app.command("list")
@command_help(
    """
    Ai có quyền trong sổ, ai vào được Redis.

    In kèm vị trí mà từng hệ thống nhận đã đọc đến.
    """
)
def list_access(redis_url_file: _UrlFile) -> None:
    """
    List who has access in the log and in Redis.

    Also shows how far subscribers have read.
    """

    async def print_access(access: RedisAccessManager) -> None:
        granted, let_in = (
            await access.granted_publishers(),
            await access.publishers_with_redis_user(),
        )
        for publisher in sorted(granted | let_in):
            by_log = both("có", "yes") if publisher in granted else both("không", "no")
            in_redis = both("có", "yes") if publisher in let_in else both("không", "no")
            echo(concat(f"{publisher}: ", both("sổ", "log"), " ", by_log, "; Redis ", in_redis))
        for subscriber, (read, written) in (await access.subscriber_positions()).items():
            echo(concat(f"{SUBSCRIBER}{subscriber}: ", _describe_progress(read, written)))

    _run_with_access_manager(redis_url_file, None, print_access)


def _describe_progress(read: int | None, written: int) -> str:
    label = both("đã đọc đến", "has read to")
    if read is not None:
        return concat(label, f" {read} / {written}")
    reason = both(
        "hiện không đọc luồng: đã dừng, hoặc đang đọc bù qua HTTP; hãy xem nhật ký của hệ thống đó",
        "not reading its stream: it has stopped, or is catching up from the feed; see its own log",
    )
    return concat(label, f" ? / {written}; ", reason)


def _run_with_access_manager(
    url_file: Path, access_list: Path | None, work: Callable[[RedisAccessManager], Awaitable[None]]
) -> None:
    async def run(client: Any) -> None:
        if access_list is not None and isinstance(client.connection_pool, PrimaryPool):
            echo(
                both(
                    "Mỗi máy có danh sách quyền riêng: chạy lệnh này trên từng máy, với cùng tệp mật khẩu.",
                    "Each host has its own access list: run this command on every host, with the same password file.",
                ),
                err=True,
            )
        await work(RedisAccessManager(client, access_list))

    run_with_redis(url_file, run)
