"""``thidua archive copy|policy``: an auditor's own copy of a site's archive, and its policy file."""

from pathlib import Path
from typing import Annotated

import typer

from thidua.cli.archive_source import (
    FingerprintOption,
    PolicyOption,
    ReadTokenOption,
    TrustAnchor,
    connect_to_site,
    copy_archive,
    exit_on_archive_error,
    is_url,
    open_archive,
)
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.language import both, concat
from thidua.tlog.policy import write_policy

app = typer.Typer(
    help=both(
        "Lấy bản sao kho lưu của sổ để kiểm tra.", "Get a copy of the log's archive for an audit."
    ),
    no_args_is_help=True,
)


@app.command()
@command_help(
    """
    Tải kho lưu, hoặc cập nhật bản sao.

    Nếu bị gián đoạn, chạy lại để tải tiếp. Mã thoát 4: sổ trên máy chủ có khóa khác hoặc không nối tiếp bản
    sao; 9: chưa tải đủ.
    """,
    examples=["thidua archive copy https://thidua.example.vn copy --fingerprint FINGERPRINT"],
)
def copy(
    url: Annotated[
        str,
        typer.Argument(
            help=both(
                "Địa chỉ trang web, hoặc địa chỉ /archive/ của trang.",
                "The site's address, or that of its /archive/.",
            )
        ),
    ],
    folder: Annotated[
        Path, typer.Argument(help=both("Thư mục của bản sao.", "The folder of the copy."))
    ],
    *,
    fingerprint: FingerprintOption = None,
    policy: PolicyOption = None,
    read_token_file: ReadTokenOption = None,
) -> None:
    """
    Download the archive, or update a copy.

    Run it again to resume an interrupted download. Exit 4 if the served log has other keys or does not extend
    the copy, and 9 if the download is incomplete.
    """
    if not is_url(url):
        raise typer.BadParameter(
            concat(f"{url}: ", both("cần địa chỉ", "must be an address such as"), " https://…")
        )
    trust = TrustAnchor.from_options(policy, fingerprint)
    with exit_on_archive_error():
        _, size = copy_archive(url, folder, trust, read_token_file)
    echo(f"{folder}: " + both(f"đã chép {size} mục", f"copied {size} entries"))
    echo(both("Chưa kiểm tra; hãy chạy thidua verify.", "Not verified yet; run thidua verify."))


@app.command("policy")
@command_help(
    """
    In tệp chính sách, nếu khóa khớp mã nhận dạng sổ.

    Chính sách này không nêu nhân chứng: hãy lấy khóa từ chính các nhân chứng.
    """,
    examples=["thidua archive policy copy --fingerprint FINGERPRINT > policy.txt"],
)
def print_policy(
    source: Annotated[
        str,
        typer.Argument(
            help=both(
                "Kho lưu: thư mục, tệp ZIP hoặc địa chỉ.",
                "The archive: a folder, a ZIP file or a URL.",
            )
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
    read_token_file: ReadTokenOption = None,
) -> None:
    """
    Print the policy file, if the keys match the fingerprint.

    The policy names no witnesses: get their keys from the witnesses themselves.
    """
    trust = TrustAnchor.from_options(None, fingerprint)
    with exit_on_archive_error():
        if is_url(source):
            with connect_to_site(source, read_token_file) as remote:
                typer.echo(write_policy(trust.policy(Path(), remote.find_policy)), nl=False)
        else:
            with open_archive(source, trust, None) as (_, policy):
                typer.echo(write_policy(policy), nl=False)
