"""``thidua recheck``: the command that has the door validate the signatures of all stored PDFs again."""

import time
from pathlib import Path
from typing import Annotated, Final

import typer

from services.door.evidence.recheck import PdfRecheckRequest
from thidua.cli.answers import Exit
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.language import both, labelled

_POLL_SECONDS: Final = 0.5


@command_help(
    """
    Kiểm tra lại chữ ký số trong các tệp đã lưu.

    Mã thoát 0: xong; 3: sổ cần phiên bản xét 3; 7: chưa xong hoặc có tệp bị bỏ qua.
    """
)
def recheck(
    evidence: Annotated[
        Path,
        typer.Option(
            help=both("Thư mục tệp kiểm chứng.", "The folder of evidence files."),
            envvar="THIDUA_EVIDENCE_FOLDER",
            exists=True,
            file_okay=False,
            writable=True,
        ),
    ],
    wait: Annotated[
        int,
        typer.Option(min=0, help=both("Số giây chờ kết quả.", "Seconds to wait for the result.")),
    ] = 600,
) -> None:
    """
    Validate the digital signatures of stored PDFs again.

    Exit 0: finished; 3: the log needs judge version 3; 7: not finished yet, or some files were skipped.
    """
    request, deadline = PdfRecheckRequest(evidence), time.monotonic() + wait
    request.submit()
    while request.is_pending():
        if time.monotonic() >= deadline:
            echo(
                both(
                    "Chưa xong; cổng tiếp nhận sẽ tự làm tiếp khi đang chạy.",
                    "Not finished yet; the door continues on its own while it is running.",
                )
            )
            raise typer.Exit(Exit.UNAVAILABLE)
        time.sleep(_POLL_SECONDS)
    result = request.result()
    if not result.recordable:
        echo(
            both(
                "Cơ quan chủ trì cần áp dụng bộ quy tắc xét phiên bản 3 thì mới ghi được kết quả mới.",
                "The authority must activate judge version 3 before new verdicts can be recorded.",
            ),
            err=True,
        )
        raise typer.Exit(Exit.REFUSED)
    echo(labelled(both("tệp đã kiểm tra", "files checked"), 34, f"{result.checked}"))
    echo(labelled(both("kết quả mới", "new verdicts"), 34, f"{result.changed}"))
    if result.skipped:
        echo(
            labelled(
                both("bỏ qua, hãy chạy lại sau", "skipped, run again later"),
                54,
                f"{result.skipped}",
            )
        )
        raise typer.Exit(Exit.UNAVAILABLE)
