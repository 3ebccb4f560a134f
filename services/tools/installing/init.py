"""``thidua init``: the command that creates a new log's keys on disk and its genesis entries in Redis."""

from __future__ import annotations

import asyncio
from pathlib import Path
from typing import Annotated

import typer
from pydantic import ValidationError

from services.common.installation.redis_connection import describe_store_error
from services.tools.installing.new_log import (
    RECORD,
    check_commit_point_unused,
    existing_log_name,
    genesis_time_ms,
    is_log_initialised,
    plan_new_log,
    recreate_genesis_record,
    write_genesis_entries,
    write_genesis_record,
)
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.errors import ThiduaError
from thidua.language import both, concat
from thidua_server.service.settings import Settings
from thidua_server.service.store_faults import StoreRefusedError


@command_help(
    """
    Khởi tạo sổ: tạo khóa và ghi các mục đầu tiên.

    Khóa công khai được lưu trong founded.json và policy.txt. Hãy chép key_fingerprint được in ra vào biên bản
    lập sổ.
    """
)
def init(
    origin: Annotated[
        str,
        typer.Option(
            help=both(
                "Tên sổ, nơi nhận các sự kiện; sổ sandbox/… có thể phát lại một năm đã qua.",
                "Name of the log, the audience of its events; a sandbox/… log can replay a past year.",
            ),
            envvar="THIDUA_ORIGIN",
        ),
    ],
    authority: Annotated[
        str,
        typer.Option(
            help=both(
                "Mã cơ quan chủ trì các cụm.", "Code of the authority that runs the clusters."
            ),
            envvar="THIDUA_AUTHORITY",
        ),
    ],
    name: Annotated[
        str,
        typer.Option(
            help=both("Tên tiếng Việt của cơ quan chủ trì.", "The authority's name in Vietnamese."),
            envvar="THIDUA_AUTHORITY_NAME",
        ),
    ],
    home: Annotated[
        Path,
        typer.Option(
            help=both(
                "Thư mục khóa; khóa đã có được giữ nguyên.",
                "Folder for keys; existing keys are kept.",
            )
        ),
    ] = Path("thidua-home"),
    redis_url: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Địa chỉ Redis. Mặc định: THIDUA_REDIS_URL hoặc biến _FILE tương ứng.",
                "URL of Redis. Default: THIDUA_REDIS_URL or its _FILE.",
            )
        ),
    ] = None,
    name_en: Annotated[
        str | None,
        typer.Option(
            help=both("Tên tiếng Anh của cơ quan chủ trì.", "The authority's name in English."),
            envvar="THIDUA_AUTHORITY_NAME_EN",
        ),
    ] = None,
    founded_at: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Chỉ cho sổ thử: thời điểm của các mục đầu tiên, như 2020-01-01T00:00:00+07:00.",
                "Sandbox only: the time of the first entries, such as 2020-01-01T00:00:00+07:00.",
            ),
            envvar="THIDUA_FOUNDED_AT",
        ),
    ] = None,
    once: Annotated[
        bool,
        typer.Option(
            "--once",
            help=both(
                "Không báo lỗi và không đổi gì nếu sổ này đã được khởi tạo.",
                "Succeed without changes if this log is already initialised.",
            ),
        ),
    ] = False,
) -> None:
    """
    Initialise a log: create its keys and first entries.

    The public keys are saved in founded.json and policy.txt. Copy the printed key_fingerprint into the paper
    record.
    """
    try:
        options = {"origin": origin, "redis_url": redis_url}
        settings = Settings.model_validate({key: value for key, value in options.items() if value})
        rx_ms = genesis_time_ms(founded_at, settings)
        url = settings.redis_url.get_secret_value()
        if once and is_log_initialised(origin, url, home / RECORD):
            if not (home / RECORD).exists():
                asyncio.run(recreate_genesis_record(home, url))
            echo(
                concat(
                    f"{origin}: ",
                    both("đã khởi tạo từ trước", "already initialised, nothing was written"),
                )
            )
            return
        if settings.commit_point_address and not asyncio.run(existing_log_name(url)):
            check_commit_point_unused(settings.commit_point_address)
        founding = plan_new_log(
            home, origin=origin, authority=authority, name_vi=name, name_en=name_en, rx_ms=rx_ms
        )
        count = asyncio.run(write_genesis_entries(founding, url))
    except ValidationError as error:
        details = "; ".join(
            f"{'.'.join(map(str, detail['loc']))}: {detail['msg']}" for detail in error.errors()
        )
        echo(concat(both("không dùng được", "not usable"), f": {details}"), err=True)
        raise typer.Exit(1) from None
    except TimeoutError as error:
        echo(describe_store_error("Redis", error), err=True)
        raise typer.Exit(1) from None
    except StoreRefusedError as error:
        echo(concat(error, "\n", error._printed_advice()), err=True)
        raise typer.Exit(1) from None
    except (ThiduaError, ValueError) as error:
        echo(error, err=True)
        raise typer.Exit(1) from None
    root = founding.root.verifying_key.spki
    echo(write_genesis_record(home, origin, count, founding.root_kid, root))
