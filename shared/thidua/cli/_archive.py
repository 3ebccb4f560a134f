"""``thidua archive copy|policy``: an auditor's own copy of a site's archive, and its policy file."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from thidua.cli._archive_source import (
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
from thidua.tlog.policy import write_policy

app = typer.Typer(
    help="Lấy bản sao kho lưu để kiểm tra. / Get a copy of the archive for an audit.",
    no_args_is_help=True,
)


@app.command()
def copy(
    url: Annotated[str, typer.Argument(help="The site's address, or that of its /archive/.")],
    folder: Annotated[Path, typer.Argument(help="The folder of the copy.")],
    *,
    fingerprint: FingerprintOption = None,
    policy: PolicyOption = None,
    read_token_file: ReadTokenOption = None,
) -> None:
    """
    Tải kho lưu, hoặc cập nhật bản sao. / Download the archive, or update a copy.

    Run it again to resume an interrupted download. Exit 4 if the served log has other keys or does not extend
    the copy, and 9 if the download is incomplete.
    """
    if not is_url(url):
        raise typer.BadParameter(f"{url}: cần địa chỉ / must be an address such as https://…")
    trust = TrustAnchor.from_options(policy, fingerprint)
    with exit_on_archive_error():
        _, size = copy_archive(url, folder, trust, read_token_file)
    typer.echo(f"{folder}: đã chép {size} mục / copied {size} entries")
    typer.echo("Chưa kiểm tra; hãy chạy thidua verify. / Not verified yet; run thidua verify.")


@app.command("policy")
def print_policy(
    source: Annotated[str, typer.Argument(help="The archive: a folder, a ZIP file or a URL.")],
    *,
    fingerprint: Annotated[str, typer.Option(help="The key fingerprint from the paper record.")],
    read_token_file: ReadTokenOption = None,
) -> None:
    """
    In tệp chính sách, nếu khóa khớp mã nhận dạng sổ. / Print the policy file, if the keys match the fingerprint.

    The policy names no witnesses: get their keys from the witnesses themselves.
    """
    trust = TrustAnchor.from_options(None, fingerprint)
    with exit_on_archive_error():
        if is_url(source):
            with connect_to_site(source, read_token_file) as remote:
                typer.echo(write_policy(trust.policy(Path(), remote.claimed_policy)), nl=False)
        else:
            with open_archive(source, trust, None) as (_, policy):
                typer.echo(write_policy(policy), nl=False)
