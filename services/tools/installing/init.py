"""``thidua init``: the command that creates a new log's keys on disk and its genesis entries in Redis."""

from pathlib import Path
from typing import Annotated

import typer

from services.tools.installing.initialising import initialise
from thidua.cli.help import command_help
from thidua.language import both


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
    initialise(
        origin,
        authority,
        name,
        home,
        redis_url=redis_url,
        name_en=name_en,
        founded_at=founded_at,
        once=once,
    )
