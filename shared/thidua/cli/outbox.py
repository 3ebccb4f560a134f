"""``thidua outbox list|flush|drop|receipts``: commands that manage the local queue of outgoing events."""

from __future__ import annotations

from contextlib import closing
from typing import Annotated

import typer

from thidua._language import both
from thidua.cli._help import command_help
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
    _line_of,
    _note_delivery,
    document_of,
    identity,
    note,
    outcome_of,
    show,
)

app = typer.Typer(
    help=both(
        "Quản lý các sự kiện trong hộp gửi trên máy này.",
        "Manage the outgoing events queued on this machine.",
    ),
    epilog="thidua outbox list\nthidua outbox flush",
    no_args_is_help=True,
)


@app.command("list")
@command_help("Liệt kê sự kiện chưa gửi xong.", examples=["thidua outbox list --all"])
def list_outbox(
    source: Source = None,
    origin: Origin = None,
    outbox: OutboxFolder = None,
    everything: Annotated[
        bool,
        typer.Option(
            "--all",
            help=both(
                "Kể cả sự kiện đã ghi, bị từ chối và đã bỏ.",
                "Include recorded, refused and dropped events.",
            ),
        ),
    ] = False,
    as_json: AsJson = False,
) -> None:
    """List unsent events, one per line, tab-separated."""
    box = identity(source=source, origin=origin, outbox=outbox).outbox()
    items = box.items if everything else box.unsent
    show(
        {"unsent": len(box.unsent), "events": [document_of(item) for item in items]},
        [_line_of(item) for item in items],
        as_json=as_json,
    )
    if not as_json:
        note(f"{len(box.unsent)} " + both("chưa gửi xong", "unsent"))


@app.command("flush")
@command_help(
    """
    Gửi những gì chưa gửi.

    Mã thoát 0: đã gửi hết; 3 hoặc 8: tất cả hoặc một số bị từ chối hay cần sửa; 7: còn sự kiện chưa gửi.
    """,
    examples=["thidua outbox flush --patience 60"],
)
def flush_outbox(
    *,
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
    url: Url = None,
    outbox: OutboxFolder = None,
    patience: Annotated[
        float,
        typer.Option(
            min=0,
            help=both(
                "Số giây tiếp tục thử lại, với khoảng chờ tăng dần.",
                "Seconds to keep retrying, with increasing delays.",
            ),
        ),
    ] = 0.0,
    adopt: Annotated[
        bool,
        typer.Option(
            "--adopt",
            help=both(
                "Đây là hộp gửi duy nhất của khóa: gửi tiếp từ sự kiện cuối của khóa trong sổ.",
                "This is the key's only outbox: continue from the key's last event in the log.",
            ),
        ),
    ] = False,
    wait: Wait = 10,
    as_json: AsJson = False,
) -> None:
    """
    Send all unsent events, in order.

    Exit 0: all were sent; 3 or 8: all or some were refused or need correction; 7: some are still unsent.
    """
    client = identity(
        key_file=key_file, kid=kid, source=source, origin=origin, url=url, outbox=outbox
    ).client(wait=wait)
    with closing(client.door):
        flushed = client.flush(patience=patience, adopt=adopt)
    items = sorted(
        {item.n: item for item in (*flushed.settled, *flushed.unsent)}.values(), key=lambda i: i.n
    )
    show(
        {
            "recorded": len(flushed.recorded),
            "refused": len(flushed.refused),
            "unsent": len(flushed.unsent),
            "held": flushed.held,
            "events": [document_of(item) for item in items],
        },
        [_line_of(item) for item in items],
        as_json=as_json,
    )
    _note_delivery(client.door, flushed._reasons)
    if flushed.stuck:
        note(
            both(
                "Sửa rồi bỏ sự kiện bị trả lại: thidua outbox drop N",
                "correct the rejected event, then drop the original",
                en_alone="Correct the rejected event, then drop the original: thidua outbox drop N",
            )
        )
    raise typer.Exit(outcome_of(items))


@app.command("receipts")
@command_help(
    """
    Xuất biên nhận để kiểm tra sổ.

    Dùng cho `thidua verify --receipts`. Kết quả có nội dung các sự kiện, kể cả sự kiện bị từ chối.
    """,
    examples=["thidua outbox receipts > receipts.txt"],
)
def export_receipts(
    source: Source = None, origin: Origin = None, outbox: OutboxFolder = None
) -> None:
    """
    Print the signed receipts and events, for an audit.

    Give them to `thidua verify --receipts`. The output contains the events' content, including that of
    refused ones.
    """
    lines = identity(source=source, origin=origin, outbox=outbox).outbox().evidence()
    if not lines:
        note(both("Hộp gửi chưa ký sự kiện nào.", "This outbox has not signed any event."))
        raise typer.Exit(Exit.NOT_FOUND)
    typer.echo("\n".join(lines))


@app.command("drop")
@command_help(
    """
    Bỏ một sự kiện chưa vào sổ.

    Các sự kiện sau đó được ký lại rồi gửi.
    """,
    examples=["thidua outbox drop 1 --confirm report-1"],
)
def drop_event(
    number: Annotated[
        int,
        typer.Argument(
            help=both("Số của sự kiện trong `outbox list`.", "The event's number in `outbox list`.")
        ),
    ],
    confirm: Annotated[
        str, typer.Option(help=both("Gõ lại mã (id) của sự kiện.", "The event's id, typed again."))
    ] = "",
    source: Source = None,
    origin: Origin = None,
    outbox: OutboxFolder = None,
    as_json: AsJson = False,
) -> None:
    """
    Drop an event that is not in the log.

    Later events are signed again and sent without it.
    """
    box = identity(source=source, origin=origin, outbox=outbox).outbox()
    item = box.item(number)
    if confirm != item.id:
        note(both("Xác nhận bằng", "confirm with") + f": --confirm {item.id}")
        raise typer.Exit(Exit.USAGE)
    item = box.drop(number)
    show({"event": document_of(item)}, [_line_of(item)], as_json=as_json)
