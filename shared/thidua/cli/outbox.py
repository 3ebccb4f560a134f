"""``thidua outbox list|flush|drop|receipts``: commands that manage the local queue of outgoing events."""

from __future__ import annotations

from contextlib import closing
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
    document_of,
    held_line,
    identity,
    line_of,
    note,
    outcome_of,
    show,
)

app = typer.Typer(
    help="Hộp gửi trên máy này. / Manage the outgoing events queued on this machine.",
    no_args_is_help=True,
)


@app.command("list")
def list_outbox(
    source: Source = None,
    origin: Origin = None,
    outbox: OutboxFolder = None,
    everything: Annotated[
        bool, typer.Option("--all", help="Include recorded, refused and dropped events.")
    ] = False,
    as_json: AsJson = False,
) -> None:
    """Liệt kê sự kiện chưa gửi xong. / List unsent events, one per line, tab-separated."""
    box = identity(source=source, origin=origin, outbox=outbox).outbox()
    items = box.items if everything else box.unsent
    show(
        {"unsent": len(box.unsent), "events": [document_of(item) for item in items]},
        [line_of(item) for item in items],
        as_json=as_json,
    )
    if not as_json:
        note(f"{len(box.unsent)} chưa gửi xong / unsent")


@app.command("flush")
def flush_outbox(
    *,
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
    url: Url = None,
    outbox: OutboxFolder = None,
    patience: Annotated[
        float, typer.Option(min=0, help="Seconds to keep retrying, with increasing delays.")
    ] = 0.0,
    adopt: Annotated[
        bool,
        typer.Option(
            "--adopt",
            help="This is the key's only outbox: continue from the key's last event in the log.",
        ),
    ] = False,
    wait: Wait = 10,
    as_json: AsJson = False,
) -> None:
    """
    Gửi những gì chưa gửi. / Send all unsent events, in order.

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
        [line_of(item) for item in items],
        as_json=as_json,
    )
    for service, reason in flushed.held.items():
        note(held_line(service, reason))
    if flushed.stuck:
        note(
            "Sửa rồi bỏ sự kiện bị trả lại: thidua outbox drop N / correct the rejected event, then drop the original"
        )
    raise typer.Exit(outcome_of(items))


@app.command("receipts")
def export_receipts(
    source: Source = None, origin: Origin = None, outbox: OutboxFolder = None
) -> None:
    """
    Xuất biên nhận để kiểm tra sổ. / Print the signed receipts and events, for ``thidua verify --receipts``.

    The output contains the events' content, including that of refused ones.
    """
    lines = identity(source=source, origin=origin, outbox=outbox).outbox().evidence()
    if not lines:
        note("Hộp gửi chưa ký sự kiện nào. / This outbox has not signed any event.")
        raise typer.Exit(Exit.NOT_FOUND)
    typer.echo("\n".join(lines))


@app.command("drop")
def drop_event(
    number: Annotated[int, typer.Argument(help="The event's number in ``outbox list``.")],
    confirm: Annotated[str, typer.Option(help="The event's id, typed again.")] = "",
    source: Source = None,
    origin: Origin = None,
    outbox: OutboxFolder = None,
    as_json: AsJson = False,
) -> None:
    """
    Bỏ một sự kiện chưa vào sổ. / Drop an event that is not in the log.

    Later events are signed again and sent without it.
    """
    box = identity(source=source, origin=origin, outbox=outbox).outbox()
    item = box.item(number)
    if confirm != item.id:
        note(f"Xác nhận bằng / confirm with: --confirm {item.id}")
        raise typer.Exit(Exit.USAGE)
    item = box.drop(number)
    show({"event": document_of(item)}, [line_of(item)], as_json=as_json)
