"""``thidua outbox list|flush|drop|receipts``: commands that manage the local queue of outgoing events."""

from contextlib import closing
from functools import partial
from typing import Annotated, Final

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
    delivery_outcome,
    document_of,
    identity,
    line_of,
    note,
    note_blockers,
    note_delivery,
    note_lost,
    show,
)
from thidua.cli.help import command_help
from thidua.client.holds import is_signer_fault
from thidua.client.outbox import Outbox
from thidua.client.results import time_waited
from thidua.language import both, concat
lazy from thidua.cli.lost_files import note_lost_files
lazy from thidua.cli.resending import review_resending

app = typer.Typer(
    help=both(
        "Quản lý các sự kiện trong hộp gửi trên máy này.",
        "Manage the outgoing events queued on this machine.",
    ),
    epilog="thidua outbox list\nthidua outbox flush",
    no_args_is_help=True,
)

_MISSING_FILE: Final = both(
    "sự kiện đã được gửi lại, nhưng máy chủ thiếu tệp này. Hãy tải lên lại bằng thidua evidence put, trừ khi tệp đã bị gỡ.",
    "the event was resent, but the server lacks this file. Upload it again with thidua evidence put, unless it was taken down.",
)
_KEY_REJECTED: Final = both(
    "trang không nhận khóa này, nên chưa đối chiếu được hộp gửi với sổ. Hãy kiểm tra origin, kid và key_file trong thidua.toml. "
    "Nếu khóa đã bị thu hồi, hoặc bị mất khi khôi phục sổ, hãy xin cơ quan chủ trì lời mời mới, chạy thidua key join, "
    "rồi chạy lại lệnh này với --outbox và thư mục hộp gửi cũ: lệnh sẽ nêu các sự kiện bị mất.",
    "the site rejects this key, so the outbox was not compared with the log. Check origin, kid and key_file in thidua.toml. "
    "If the key was revoked, or lost in a restore, ask the authority for a new invitation, run thidua key join, "
    "and flush again with --outbox and the old outbox's folder: that names any lost events.",
)


def _describe_outbox(outbox: Outbox, *, as_json: bool) -> dict[str, object]:
    """Name the outbox and warn if there is none, because another account may have its own. Return the same as JSON fields."""
    folder = outbox.folder.absolute()
    exists = outbox.exists()
    if not exists:
        note(
            both(
                f"Cảnh báo: chưa có hộp gửi ở {folder}. Nếu phần mềm đã gửi sự kiện, hãy ghi thư mục hộp gửi của phần mềm vào outbox trong thidua.toml.",
                f"Warning: there is no outbox at {folder}. If your program has published events, set outbox in thidua.toml to the folder that it uses.",
            )
        )
    elif not as_json:
        note(concat(both("Hộp gửi", "Outbox"), f": {folder}"))
    return {"outbox": str(folder), "outbox_existed": exists}


def _describe_wait(seconds: int) -> str:
    minutes, seconds = divmod(seconds, 60)
    hours, minutes = divmod(minutes, 60)
    days, hours = divmod(hours, 24)
    if days:
        return both(f"đã chờ {days} ngày {hours} giờ", f"had waited {days} d {hours} h")
    if hours:
        return both(f"đã chờ {hours} giờ {minutes} phút", f"had waited {hours} h {minutes} min")
    return both(f"đã chờ {minutes} phút {seconds} giây", f"had waited {minutes} min {seconds} s")


@app.command("list")
@command_help("Liệt kê sự kiện chưa gửi xong hoặc bị mất.", examples=["thidua outbox list --all"])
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
    """List unsent and lost events, one per line, tab-separated."""
    box = identity(source=source, origin=origin, outbox=outbox).outbox()
    described = _describe_outbox(box, as_json=as_json)
    items = box.items if everything else sorted([*box.unsent, *box.lost], key=lambda item: item.n)
    show(
        {
            "unsent": len(box.unsent),
            "lost": len(box.lost),
            "events": [document_of(item) for item in items],
            **described,
        },
        [line_of(item) for item in items],
        as_json=as_json,
    )
    if not as_json:
        note_blockers(box, items)
        note_lost(box)
        note(f"{len(box.unsent)} " + both("chưa gửi xong", "unsent"))


@app.command("flush")
@command_help(
    """
    Gửi những gì chưa gửi.

    Mã thoát 0: đã gửi hết; 3 hoặc 8: tất cả hoặc một số bị từ chối, bị mất, cần sửa hay thiếu tệp; 7: còn sự kiện chưa gửi, hoặc chưa đối chiếu được với sổ.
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
                "Số giây tiếp tục thử lại, hoặc chờ tiến trình khác gửi xong.",
                "Seconds to keep retrying, or to wait for another process that is sending.",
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
    resend: Annotated[
        list[str] | None,
        typer.Option(
            metavar="ID",
            help=both(
                "Gửi lại sự kiện bị mất khi khôi phục sổ; sự kiện tính là đến hôm nay. Có thể nêu nhiều lần.",
                "Resend this event, which a restore has lost; it counts as arriving today. Can be repeated.",
            ),
        ),
    ] = None,
    give_up: Annotated[
        list[str] | None,
        typer.Option(
            metavar="ID",
            help=both(
                "Bỏ sự kiện bị mất này, không gửi lại. Có thể nêu nhiều lần.",
                "Drop this lost event without sending it. Can be repeated.",
            ),
        ),
    ] = None,
    wait: Wait = 10,
    as_json: AsJson = False,
) -> None:
    """
    Send all unsent events, in order.

    Exit 0: all were sent; 3 or 8: all or some were refused, are lost, need correction or have lost a file; 7: some are
    still unsent, or the outbox could not be compared with the log.
    """
    client = identity(
        key_file=key_file, kid=kid, source=source, origin=origin, url=url, outbox=outbox
    ).client(wait=wait)
    described = _describe_outbox(client.outbox, as_json=as_json)
    with closing(client.door):
        flushed = client.flush(
            patience=patience,
            adopt=adopt,
            resend=resend or (),
            give_up=give_up or (),
            review=partial(review_resending, client),
        )
        if not (flushed.uncompared or flushed.missing_files):
            note_lost_files(client)
    items = sorted(
        {item.n: item for item in (*flushed.settled, *flushed.unsent, *flushed.lost)}.values(),
        key=lambda i: i.n,
    )
    waits = {
        item.n: round(time_waited(item, client.now()).total_seconds()) for item in flushed.settled
    }
    show(
        {
            "recorded": len(flushed.recorded),
            "refused": len(flushed.refused),
            "unsent": len(flushed.unsent),
            "lost": len(flushed.lost),
            "held": flushed.held,
            "uncompared": flushed.uncompared,
            **described,
            "events": [
                {
                    **document_of(item),
                    "waited_seconds": waits.get(item.n),
                    "missing_files": list(flushed.missing_files.get(item.n, ())),
                }
                for item in items
            ],
        },
        [line_of(item) for item in items],
        as_json=as_json,
    )
    if not as_json:
        for item in flushed.settled:
            note(concat(f"{item.id}: ", _describe_wait(waits[item.n])))
    note_delivery(client)
    if any(not is_signer_fault(item.answer) for item in flushed.stuck):
        note(
            both(
                "Sửa rồi bỏ sự kiện bị trả lại: thidua outbox drop N",
                "correct the rejected event, then drop the original",
                en_alone="Correct the rejected event, then drop the original: thidua outbox drop N",
            )
        )
    code = delivery_outcome(client, items)
    if adopt and flushed.held and code is Exit.GOOD:
        note(
            both(
                "Chưa nối lại xong; hãy chạy lại với --adopt.",
                "The repair is not finished; run it again with --adopt.",
            )
        )
        code = Exit.UNAVAILABLE
    if flushed.signer_fault is not None and code is Exit.GOOD:
        note(concat(f"{flushed.signer_fault}: ", _KEY_REJECTED))
        code = Exit.REFUSED
    if flushed.uncompared and code is Exit.GOOD:
        for reason in dict.fromkeys(flushed.uncompared.values()):
            note(reason)
        note(
            both(
                "Chưa đối chiếu được hộp gửi với sổ, nên chưa biết sổ có thiếu sự kiện nào không. Hãy khắc phục rồi chạy lại.",
                "The outbox could not be compared with the log, which may lack some of its events. Fix the cause, and flush again.",
            )
        )
        code = Exit.UNAVAILABLE
    for item in flushed.settled:
        for sha256 in flushed.missing_files.get(item.n, ()):
            note(concat(f"{item.id}: {sha256}: ", _MISSING_FILE))
    if flushed.missing_files and code is Exit.GOOD:
        code = Exit.PARTLY
    raise typer.Exit(code)


@app.command("receipts")
@command_help(
    """
    Xuất biên nhận để kiểm tra hoặc khôi phục sổ.

    Dùng cho `thidua verify --receipts` và `recover --receipts`. Kết quả có nội dung các sự kiện, kể cả sự kiện bị từ chối.
    """,
    examples=["thidua outbox receipts > receipts.txt"],
)
def export_receipts(
    source: Source = None, origin: Origin = None, outbox: OutboxFolder = None
) -> None:
    """
    Print the signed receipts and events, for an audit or a recovery.

    Give them to `thidua verify --receipts` or `recover --receipts`. The output contains the events' content, including that of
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
    show({"event": document_of(item)}, [line_of(item)], as_json=as_json)
