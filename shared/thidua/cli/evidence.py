"""``thidua evidence put|status|get|delete``: commands that upload, look up, download and delete evidence files."""

import json
from pathlib import Path
from typing import Annotated

import typer

from thidua.cli.answers import Exit, KeyFile, Kid, Origin, Url, identity, note
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.client.evidence import EvidenceFileError
from thidua.client.neutral_names import neutral_name
from thidua.client.uploads import EvidenceClient, NotTakenError
from thidua.contracts.citations import FILE_HASH
from thidua.language import both, concat

app = typer.Typer(
    help=both("Gửi và xem tệp kiểm chứng.", "Upload evidence files and check their status."),
    no_args_is_help=True,
)

Files = Annotated[
    list[Path],
    typer.Argument(
        help=both(
            "Các tệp cần gửi. Tệp gửi dở sẽ được gửi tiếp.",
            "Files to upload. Interrupted uploads are resumed.",
        )
    ),
]
Hash = Annotated[
    str,
    typer.Argument(
        help=both(
            "Mã SHA-256 của tệp, 64 chữ số thập lục phân.", "The file's SHA-256, 64 hex digits."
        )
    ),
]


@app.command("put")
@command_help(
    """
    Gửi tệp và in mã băm của từng tệp.

    Chép `citation` của tệp vào `evidence` của sự kiện; tên trong đó là tên trung tính, vì sổ lưu vĩnh viễn.
    Nếu mất kết nối, chạy lại để gửi tiếp. Mã thoát 3: có tệp bị từ chối; 7: chưa vào sổ.
    """
)
def put(
    files: Files,
    unit: Annotated[
        str,
        typer.Option(
            help=both("Đơn vị có các tệp này: LCA.", "The unit that owns the files: LCA.")
        ),
    ],
    subject: Annotated[
        str,
        typer.Option(help=both("Năm thi đua: BVHTTDL/BGPB/2021.", "The cycle: BVHTTDL/BGPB/2021.")),
    ],
    key_file: KeyFile = None,
    kid: Kid = None,
    origin: Origin = None,
    url: Url = None,
    wait: Annotated[
        int,
        typer.Option(
            min=0,
            max=600,
            help=both(
                "Số giây chờ quét vi-rút và ghi sổ.",
                "Seconds to wait for the virus scan and the log.",
            ),
        ),
    ] = 30,
) -> None:
    """
    Upload files and print their hashes.

    Copy a file's `citation` into the event's `evidence`; its name is neutral, because the log is permanent. If the connection drops, run the command again to resume. Exit 3: a file was refused; 7: not in the log
    yet.
    """
    client = _create_client(key_file=key_file, kid=kid, origin=origin, url=url)
    exit_code = Exit.GOOD
    for path in files:

        def progress(uploaded: int, size: int, name: str = path.name) -> None:
            echo(f"{name}: {uploaded}/{size} byte", err=True)

        try:
            result = client.put(path, unit=unit, subject=subject, wait=wait, on_progress=progress)
        except NotTakenError as error:
            result = {"state": "refused", "problem": error.document}
        if result["state"] not in ("refused", "unrecorded"):
            name = neutral_name(result["hash"], path.name)
            result["citation"] = {
                "sha256": result["hash"],
                "bytes": path.stat().st_size,
                "name": name,
            }
        typer.echo(json.dumps({"file": str(path), **result}, ensure_ascii=False))
        if result["state"] in ("refused", "unrecorded"):
            exit_code = Exit.REFUSED
        elif result["state"] != "recorded":
            exit_code = exit_code or Exit.UNAVAILABLE
    if exit_code:
        raise typer.Exit(exit_code)


@app.command("status")
@command_help("Xem kho đã có đủ tệp này và đã quét sạch vi-rút chưa.")
def status(sha256: Hash, url: Url = None) -> None:
    """Check that the store has a file, whole and virus-free."""
    settings = identity(url=url)
    is_stored = EvidenceClient.has_at(settings.url, sha256, settings.proof())
    typer.echo(json.dumps({"hash": sha256, "stored": is_stored}))
    if not is_stored:
        raise typer.Exit(Exit.NOT_FOUND)


@app.command("get")
@command_help("Tải một tệp của cụm mình.")
def get(
    sha256: Hash,
    to: Annotated[
        Path,
        typer.Option(
            help=both(
                "Tệp mới cần ghi; không ghi đè tệp đã có.",
                "New file to write; an existing one is never overwritten.",
            )
        ),
    ],
    key_file: KeyFile = None,
    kid: Kid = None,
    origin: Origin = None,
    url: Url = None,
) -> None:
    """Download a file that belongs to your cluster."""
    if to.exists():
        raise EvidenceFileError(to, both("đã có, không ghi đè", "exists and is not overwritten"))
    _create_client(key_file=key_file, kid=kid, origin=origin, url=url).fetch(sha256, to)
    typer.echo(json.dumps({"hash": sha256, "file": str(to)}, ensure_ascii=False))


@app.command("delete")
@command_help("Xóa một tệp của đơn vị mình chưa nộp kèm nội dung nào.")
def delete(
    sha256: Hash,
    key_file: KeyFile = None,
    kid: Kid = None,
    origin: Origin = None,
    url: Url = None,
) -> None:
    """Delete an own file that no event cites yet."""
    if not FILE_HASH.fullmatch(sha256):
        msg = both("cần mã băm gồm 64 chữ số hệ 16", "expected 64 hexadecimal digits")
        raise typer.BadParameter(msg)
    _create_client(key_file=key_file, kid=kid, origin=origin, url=url).delete(sha256)
    typer.echo(json.dumps({"hash": sha256, "deleted": True}))


def _create_client(
    *, key_file: Path | None, kid: str | None, origin: str | None, url: str | None
) -> EvidenceClient:
    settings = identity(key_file=key_file, kid=kid, origin=origin, url=url)
    key = settings.key()
    client = EvidenceClient(
        settings.url, settings.need("origin"), settings.need("kid"), key, proof=settings.proof()
    )
    client.on_wait = lambda reason: note(
        concat(
            f"{settings.url}: ",
            reason,
            "; ",
            both(
                f"thử lại trong {client.patience:.0f} giây",
                f"retrying for {client.patience:.0f} seconds",
            ),
        )
    )
    return client
