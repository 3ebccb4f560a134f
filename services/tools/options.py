"""The options that several commands take."""

from pathlib import Path
from typing import Annotated, Final

import typer

from services.common.installation.suggestions import PLACE_WORDINGS
from thidua.cli.archive_source import TrustAnchor
from thidua.language import both

Archive = Annotated[
    Path, typer.Argument(help=both("Thư mục kho lưu.", "The archive's folder."), show_default=False)
]
RedisUrl = Annotated[
    str | None,
    typer.Option(
        help=both(
            "Địa chỉ Redis. Mặc định: THIDUA_REDIS_URL hoặc biến _FILE tương ứng.",
            "URL of Redis. Default: THIDUA_REDIS_URL or its _FILE.",
        )
    ),
]
PolicyFile = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Tệp chính sách: khóa của sổ, nhân chứng, số nhân chứng cần có và khóa gốc.",
            "Policy with log key, witnesses and quorum, and root key.",
        )
    ),
]
Home = Annotated[
    Path,
    typer.Option(
        help=both(
            "Thư mục của sổ, chứa founded.json và các khóa.",
            "The log's home folder, with founded.json and the keys.",
        ),
        envvar="THIDUA_HOME",
    ),
]
Fingerprint = Annotated[
    str | None,
    typer.Option(
        help=both(
            "Mã nhận dạng sổ trong biên bản mới nhất; dùng khi bản sao khóa đã mất hoặc đã cũ.",
            "The key fingerprint in the latest minutes; use it if the copy of the keys is lost or outdated.",
        )
    ),
]
HOME = Path("thidua-home")


def parse_fingerprint_option(text: str | None) -> str | None:
    """Parse ``--fingerprint``; raise a usage error if it is mistyped."""
    return None if text is None else TrustAnchor.from_options(None, text).fingerprint


Target = Annotated[
    Path,
    typer.Argument(
        help=both("Thư mục của bản sao lưu.", "Folder of the backup."), show_default=False
    ),
]
ArchiveDir = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Thư mục kho lưu. Mặc định: THIDUA_ARCHIVE_DIR.",
            "The archive's folder. Default: THIDUA_ARCHIVE_DIR.",
        )
    ),
]
DatabaseUrl = Annotated[
    str | None,
    typer.Option(
        help=both(
            "Địa chỉ cơ sở dữ liệu. Mặc định: THIDUA_DATABASE_URL hoặc biến _FILE tương ứng.",
            "URL of the read-model database. Default: THIDUA_DATABASE_URL or its _FILE.",
        )
    ),
]
EvidenceDir = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Thư mục tệp kiểm chứng. Mặc định: THIDUA_EVIDENCE_FOLDER.",
            "The folder of evidence files. Default: THIDUA_EVIDENCE_FOLDER.",
        )
    ),
]
PlainKeys = Annotated[
    bool,
    typer.Option(
        "--plain-keys",
        help=both(
            "Không mã hóa bản sao khóa. Ai đọc được bản sao đều chiếm được sổ.",
            "Do not encrypt the copy of the keys. Whoever reads it can take over the log.",
        ),
    ),
]
SameDisk = Annotated[
    bool,
    typer.Option(
        "--same-disk",
        help=both(
            "Chấp nhận thư mục trên cùng ổ đĩa với sổ, vì bạn tự chuyển nội dung ra khỏi máy.",
            "Accept a folder on the log's own disk, because you take its contents off the machine yourself.",
        ),
    ),
]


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


DEFAULT_DATA: Final = Path("thidua-data")
Data = Annotated[
    Path, typer.Option(help=both("Thư mục dữ liệu.", "The data folder."), envvar="THIDUA_DATA")
]
