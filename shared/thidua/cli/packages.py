"""``thidua package make|import``: commands that deliver events in a signed file when there is no connection."""

from contextlib import closing
from pathlib import Path
from typing import Annotated

import typer

from thidua.cli.answers import (
    AsJson,
    Exit,
    KeyFile,
    Kid,
    Origin,
    OutboxFolder,
    Source,
    Url,
    Wait,
    fail,
    identity,
    note,
    show,
)
from thidua.cli.help import command_help
from thidua.client.packages import import_package, make_package, read_package, told_of
from thidua.clock import WallClock
from thidua.language import both, concat
from thidua.signing.keys import VerifyingKey

app = typer.Typer(
    help=both(
        "Chuyển sự kiện đã ký bằng tệp khi mất đường truyền.",
        "Deliver signed events as a file, without a network.",
    ),
    no_args_is_help=True,
)


@app.command("make")
@command_help(
    """
    Ký và gói những gì chưa gửi.

    Sự kiện vẫn ở trong hộp gửi. Khi có kết nối trở lại, `outbox flush` lấy biên nhận của chúng.
    """
)
def make(
    file: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Tệp .zip mới; không ghi đè tệp đã có.",
                "New .zip file; an existing one is never overwritten.",
            )
        ),
    ],
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
    outbox: OutboxFolder = None,
    as_json: AsJson = False,
) -> None:
    """
    Sign the unsent events and write them to one file.

    The events stay in the outbox. When the connection returns, `outbox flush` fetches their receipts.
    """
    settings = identity(key_file=key_file, kid=kid, source=source, origin=origin, outbox=outbox)
    try:
        manifest = make_package(
            file, settings.outbox(), settings.publisher(), now=WallClock().now()
        )
    except OSError as error:
        note(
            concat(
                both(f"không ghi được {file}", "cannot write", en_alone=f"cannot write {file}"),
                f": {error.strerror}",
            )
        )
        raise typer.Exit(Exit.USAGE) from None
    show(
        {"file": str(file), **manifest.model_dump()},
        [
            concat(
                f"{file}\t{len(manifest.events)} ", both("sự kiện", "events"), f"\t{manifest.kid}"
            )
        ],
        as_json=as_json,
    )


@app.command("import")
@command_help(
    """
    Gửi các sự kiện của một gói qua cổng, theo thứ tự.

    Mỗi sự kiện giữ thời điểm lập (`time`) và được ghi thời điểm nhận (`rx`). Gửi lại cùng một gói không làm
    thay đổi gì. Mã thoát 8: một số bị từ chối; 7: còn sự kiện chưa gửi.
    """
)
def import_(
    file: Annotated[Path, typer.Argument(help=both("Gói sự kiện.", "The package."))],
    url: Url = None,
    publisher_key: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Thuật toán và khóa công khai (SPKI) của bên gửi, ES256:MFkw…, để kiểm tra gói.",
                "The publisher's public key (SPKI) and algorithm, ES256:MFkw…, to verify the package.",
            )
        ),
    ] = None,
    wait: Wait = 10,
    dry_run: Annotated[
        bool,
        typer.Option(
            "--dry-run",
            help=both("Chỉ kiểm tra tệp, không gửi gì.", "Check the file, send nothing."),
        ),
    ] = False,
    as_json: AsJson = False,
) -> None:
    """
    Submit a package's events to the server, in order.

    Each event keeps its creation time (`time`) and gets an arrival time (`rx`). Importing the same package
    again changes nothing. Exit 8: some were refused; 7: some are still unsent.
    """
    alg, _, spki = (publisher_key or "").partition(":")
    key = VerifyingKey.from_spki(spki, alg) if publisher_key else None
    try:
        package = read_package(file, key)
    except FileNotFoundError:
        note(both(f"không có tệp {file}", "no such file", en_alone=f"no such file: {file}"))
        raise typer.Exit(Exit.NOT_FOUND) from None
    if key is None:
        note(
            both(
                "Chưa kiểm niêm phong (--publisher-key); cổng kiểm chữ ký từng sự kiện.",
                "The seal was not checked; the door checks each event's signature.",
            )
        )
    manifest = package.manifest
    header = {"origin": manifest.origin, "source": manifest.source, "kid": manifest.kid}
    header |= {"sealed": "checked" if key is not None else "not checked"}
    if dry_run:
        show(
            {**header, "events": [event.model_dump() for event in manifest.events]},
            [f"{event.id}\t{event.type}\t{event.time}" for event in manifest.events],
            as_json=as_json,
        )
        return
    with closing(identity(url=url).door()) as door:
        imported = import_package(package, door, wait=wait, on_error=fail)
    results = [told_of(result) for result in imported]
    show(
        {**header, "events": results},
        [
            "\t".join(
                str(result.get(name) or "-")
                for name in ("id", "type", "outcome", "position", "time", "rx", "code", "detail_vi")
            )
            for result in results
        ],
        as_json=as_json,
    )
    outcomes = {result["outcome"] for result in results}
    if outcomes <= {"recorded"}:
        return
    if outcomes & {"unsent", "pending"}:
        raise typer.Exit(Exit.UNAVAILABLE)
    raise typer.Exit(Exit.PARTLY if "recorded" in outcomes else Exit.REFUSED)
