"""``thidua ballot export``: export of a secret ballot as a Belenios ``.bel`` archive, for any verifier."""

from hashlib import sha256
from pathlib import Path
from typing import Annotated

import typer

from thidua.atomic_files import write_whole
from thidua.audit.secret_ballots import archives_in
from thidua.audit.verified_archive import hold
from thidua.audit.verifying import policy_in
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.log.entry import read_entry


class NoElectionError(RejectError):
    """The archive contains no opened secret ballot with this name."""

    remedy = concat(
        both("Ghi đủ năm thi đua và mã phiếu", "give cycle and ballot"),
        ": BVHTTDL/BGPB/2020/phieu-1",
    )

    def __init__(self, election: str, known: list[str]) -> None:
        available = ", ".join(known) or "–"
        super().__init__(
            concat(
                f"{election}: ",
                both("không có phiếu kín đã mở", "no opened secret ballot with this name"),
                "; ",
                both("có", "available"),
                f": {available}",
            )
        )


@command_help(
    """
    Xuất hòm phiếu kín để ai cũng kiểm lại được.

    Kiểm tra tệp bằng `belenios-tool election verify`. Mọi bản sao của sổ cho cùng một tệp; bản xuất trước là
    phần đầu của bản xuất sau.
    """
)
def export(
    election: Annotated[
        str,
        typer.Argument(
            help=both(
                "Năm thi đua và cuộc bỏ phiếu: BVHTTDL/BGPB/2020/phieu-1.",
                "Cycle and ballot: BVHTTDL/BGPB/2020/phieu-1.",
            ),
            show_default=False,
        ),
    ],
    folder: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Thư mục kho lưu đã chép hoặc đã xuất.",
                "The archive's folder, as copied or exported.",
            ),
            show_default=False,
        ),
    ],
    policy: Annotated[
        Path,
        typer.Option(
            help=both(
                "Tệp chính sách, nhận bằng đường khác.",
                "Policy file, obtained through a separate channel.",
            )
        ),
    ],
    out: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Tệp cần ghi. Mặc định: <ballot>.bel trong thư mục hiện tại.",
                "File to write. Default: <ballot>.bel in the current folder.",
            )
        ),
    ] = None,
) -> None:
    """
    Export a secret ballot for anybody to verify.

    Check the file with `belenios-tool election verify`. Every copy of the log produces the same bytes, and an
    earlier export is a prefix of a later one.
    """
    archive = hold(folder, policy_in(policy, folder))
    archives = archives_in(read_entry(position, raw) for position, raw in archive.entries())
    subject, _, name = election.rpartition("/")
    exported = archives.get(subject, name)
    if exported is None or not exported.bel:
        opened = [
            f"{candidate.subject}/{candidate.ballot}" for candidate in archives if candidate.bel
        ]
        raise NoElectionError(election, opened)
    path = out or Path(f"{name}.bel")
    write_whole(path.resolve(), exported.bel)
    digest = sha256(exported.bel).hexdigest()
    echo(f"{path}: {len(exported.bel)} byte / bytes, sha256 {digest}")
