"""``thidua report``: a whole audit, with a report to print and file."""

from pathlib import Path
from typing import Annotated

import typer

from thidua.cli.archive_source import (
    PolicyOption,
    ReadTokenOption,
    TrustAnchor,
    exit_on_archive_error,
)
from thidua.cli.audit_log import audit_log
from thidua.cli.help import command_help
from thidua.cli.terminal import chosen_language, echo
from thidua.language import Language, both


@command_help(
    """
    Chép sổ, kiểm tra đầy đủ và lập báo cáo để in.

    Báo cáo viết bằng tiếng Việt, trừ khi chọn --language en. Mã thoát 0: đạt; 4: không đạt; 9: có điều chưa
    kiểm được, hoặc có văn bản khác sổ.
    """,
    examples=["thidua report https://thidua.example.vn --fingerprint FINGERPRINT --evidence ho-so"],
)
def report(
    source: Annotated[
        str,
        typer.Argument(
            metavar="ARCHIVE",
            help=both(
                "Địa chỉ trang web, hoặc thư mục hay tệp ZIP của kho lưu.",
                "The address of the site, or the archive's folder or ZIP file.",
            ),
            show_default=False,
        ),
    ],
    *,
    fingerprint: Annotated[
        str,
        typer.Option(
            help=both(
                "Mã nhận dạng sổ ghi trong biên bản lập sổ.",
                "The key fingerprint from the paper record.",
            )
        ),
    ],
    evidence: Annotated[
        list[str] | None,
        typer.Option(
            help=both(
                "Thư mục chứa văn bản và biên nhận, một tệp như vậy, hoặc nội dung mã QR trên văn bản.",
                "Folder of papers and receipts, one such file, or the text of a paper's QR code.",
            )
        ),
    ] = None,
    into: Annotated[
        Path,
        typer.Option(
            help=both(
                "Thư mục để ghi báo cáo và bản sao của sổ.",
                "Folder for the report and the copy of the log.",
            )
        ),
    ] = Path("kiem-tra"),
    read_token_file: ReadTokenOption = None,
    policy: PolicyOption = None,
) -> None:
    """
    Copy and verify the log, and write a report to print.

    The report is in Vietnamese unless you choose --language en. Exit 0 if the log passed, 4 if it failed, and 9
    if something could not be checked, or a paper differs from the log or contradicts its awards.
    """
    trust = TrustAnchor.from_options(policy, fingerprint)
    language = chosen_language() or Language.VI
    with exit_on_archive_error():
        result = audit_log(
            source,
            fingerprint,
            into,
            evidence=evidence or (),
            read_token_file=read_token_file,
            policy=trust.policy_file,
            language=language,
            jobs=0,
        )
    echo(result.conclusion)
    advice = both("Mở báo cáo bằng trình duyệt để in", "Open the report in a browser to print it")
    echo(advice + f": {result.path}")
    raise typer.Exit(result.exit_code)
