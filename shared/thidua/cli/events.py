"""``thidua event sign|validate|send|follow``: commands that validate, sign and send events, or print the feed."""

import json
import sys
from contextlib import closing
from dataclasses import replace
from pathlib import Path
from typing import Annotated, NoReturn

import typer

from thidua.cli.answers import (
    AsJson,
    Exit,
    KeyFile,
    Kid,
    LostLettersError,
    Origin,
    OutboxFolder,
    Source,
    Url,
    Wait,
    delivery_outcome,
    document_of,
    fail,
    identity,
    line_of,
    note,
    note_blockers,
    note_delivery,
    show,
)
from thidua.cli.dry_run import try_events
from thidua.cli.event_file import ATTRIBUTES, FileEvent, UnreadableError, find_faults, parse_events
from thidua.cli.follow import follow_events
from thidua.cli.help import command_help
from thidua.cli.ordered_sending import note_unsent, rehearse_or_exit, send_in_order
from thidua.client.rehearsal import MAX_EVENTS, find_undoing
from thidua.client.results import undone_reason
from thidua.client.sandbox_events import is_sandbox
from thidua.client.validation import FormFaultsError
from thidua.contracts import service_of
from thidua.errors import RejectError, RetryError
from thidua.example_units import require_no_example_unit
from thidua.given_files import LARGE_FILE, read_file, read_stream
from thidua.language import both, concat, english, join, message_of
from thidua.os_errors import os_reason
from thidua.refusals import Code
from thidua.signing.chain_head import ChainHead
from thidua.text_files import as_utf8, has_lost_letters
lazy from thidua.client.outbox import Item
lazy from thidua.client.outgoing import Outgoing
lazy from thidua.client.publisher_client import PublisherClient

app = typer.Typer(
    help=both("Ký, gửi và theo dõi sự kiện.", "Sign, send and follow events."),
    epilog="thidua event validate report.json\nthidua event send report.json",
    no_args_is_help=True,
)
app.command("follow")(follow_events)

File = Annotated[
    Path,
    typer.Argument(
        help=both(
            'Tệp JSON có "type", "subject", "data" và có thể thêm "id", "correction", "replaces", "onbehalfof", "document", "stated", hoặc nhiều sự kiện như vậy (mảng JSON, danh sách "events", hoặc mỗi dòng một sự kiện); - là đầu vào chuẩn.',
            'JSON file with "type", "subject", "data" and optionally "id", "correction", "replaces", "onbehalfof", "document" and "stated", or several of these (a JSON array, an "events" list, or one on each line); - for standard input.',
        )
    ),
]


class NoEventFileError(RejectError):
    """The event file does not exist or cannot be read."""

    remedy = both(
        "Kiểm tra đường dẫn và quyền đọc tệp.", "Check the file's path and that it may be read."
    )

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(concat(f"{path}: ", both("không đọc được", "cannot be read"), ": ", fault))


class EventFileError(RejectError):
    """The file does not contain a valid event or list of events."""

    remedy = (
        both("Ví dụ", "example")
        + ': {"type": "thidua.pledges.pledge-signed.v1", "subject": "BVHTTDL/BGPB/2021", "data": {…}}\n'
        + both(
            'Nhiều sự kiện: một mảng […], {"events": […]}, hoặc mỗi dòng một sự kiện.',
            'For several events, write an array […], {"events": […]}, or one on each line.',
        )
    )

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(concat(f"{path}: ", both("không đọc được", "cannot be read"), ": ", fault))


def _read_events(path: Path) -> list[FileEvent]:
    """Read the events in a file; raise :class:`NoEventFileError` or :class:`EventFileError` on failure."""
    is_pipe = str(path) == "-"
    try:
        raw = read_stream(sys.stdin.buffer, LARGE_FILE) if is_pipe else read_file(path, LARGE_FILE)
    except OSError as error:
        raise NoEventFileError(path, os_reason(error)) from None
    try:
        events = parse_events(as_utf8(raw), path.name, MAX_EVENTS)
    except UnreadableError as error:
        raise EventFileError(path, message_of(error)) from None
    written = [event.fields for event in events]
    if is_pipe and has_lost_letters(json.dumps(written, ensure_ascii=False)):
        raise LostLettersError
    return events


def _read_valid_events(path: Path) -> list[FileEvent]:
    events = _read_events(path)
    faults = find_faults(events)
    if faults:
        raise FormFaultsError(faults)
    return events


@app.command("validate")
@command_help(
    """
    Kiểm tra sự kiện có đúng mẫu không, không cần mạng.

    Mã thoát 0: đúng mẫu; 3: có lỗi. Chỉ máy chủ mới xét được sự kiện có đúng quy định của năm thi đua không.
    """,
    examples=["thidua event validate report.json"],
)
def validate_event(file: File, as_json: AsJson = False) -> None:
    """
    Validate events offline and list every error.

    Exit 0: valid; 3: there are errors. Only the service can decide whether the cycle's rules allow an event.
    """
    try:
        events = _read_events(file)
    except (NoEventFileError, EventFileError) as error:
        raise typer.Exit(fail(error)) from None
    faults = find_faults(events)
    lines = [fault.message() for fault in faults] or [
        both("Đúng mẫu", "valid events") + f": {len(events)}"
    ]
    show(
        {
            "valid": not faults,
            "events": len(events),
            "faults": [problem.document() for problem in faults],
        },
        lines,
        as_json=as_json,
    )
    raise typer.Exit(Exit.REFUSED if faults else Exit.GOOD)


@app.command("sign")
@command_help(
    """
    Ký một sự kiện, in JWS.

    Lệnh không gửi và không lưu gì, dành cho hệ thống tự theo dõi chuỗi của mình. Muốn dùng hộp gửi, chạy
    `event send`.
    """,
    examples=["thidua event sign report.json --seq 1"],
)
def sign_event(
    file: File,
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
    seq: Annotated[
        int,
        typer.Option(
            min=1,
            help=both(
                "Số tiếp theo trong chuỗi của khóa với dịch vụ này.",
                "The next number of the key's chain with this service.",
            ),
        ),
    ] = 1,
    prev: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Mã băm của sự kiện trước; bắt buộc khi --seq từ 2 trở lên.",
                "Hash of the previous event; required if --seq is 2 or more.",
            )
        ),
    ] = None,
) -> None:
    """
    Sign one event and print the JWS.

    Nothing is sent or stored. This is for systems that track their own chain. To use the outbox, run `event
    send`.
    """
    if seq > 1 and prev is None:
        raise typer.BadParameter(
            english(
                "--prev is needed from --seq 2 on", vi_alone="cần --prev khi --seq từ 2 trở lên"
            )
        )
    [event, *more] = (written.fields for written in _read_valid_events(file))
    if more:
        raise EventFileError(file, english("1 event", vi_alone="cần đúng một sự kiện"))
    publisher = identity(key_file=key_file, kid=kid, source=source, origin=origin).publisher()
    if prev is not None:
        publisher.heads[service_of(event["type"]) or ""] = ChainHead(seq - 1, prev)
    typer.echo(
        publisher.sign(
            event["type"],
            event["subject"],
            event["data"],
            event_id=event.get("id"),
            **{name: event[name] for name in ATTRIBUTES if name in event},
        )
    )


@app.command("send")
@command_help(
    """
    Xếp vào hộp gửi, ký, gửi và in kết quả.

    Bạn cần một khóa đã đăng ký: xem `thidua key join --help`. Trang /tro-giup/su-kien có
    ví dụ cho mọi loại sự kiện. Có thể ghi các tùy chọn vào thidua.toml trong thư mục làm việc, như key_file =
    "lca.pem".

    Sự kiện đã gửi nằm vĩnh viễn trong sổ, nên hãy thử trước bằng --dry-run. Tệp có nhiều sự kiện được xét thử
    toàn bộ trước: nếu có một sự kiện sẽ bị từ chối thì không gửi gì. Sau đó lệnh gửi lần lượt, và dừng ở sự kiện
    đầu tiên chưa được ghi.

    Mã thoát 0: đã ghi; 3: bị từ chối hoặc sai mẫu; 7: chưa gửi được, hãy chạy lại lệnh.
    """,
    examples=[
        'echo \'{"id": "report-1", "type": "report-submitted",',
        '  "subject": "BVHTTDL/BGPB/2021",',
        '  "data": {"unit": "LCA", "kind": "half-year", "summary": "…"}}\' > report.json',
        "thidua event send report.json --dry-run",
        "thidua event send report.json",
    ],
)
def send_event(
    file: File,
    *,
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
    url: Url = None,
    outbox: OutboxFolder = None,
    wait: Wait = 10,
    dry_run: Annotated[
        bool,
        typer.Option(
            "--dry-run",
            help=both(
                "Chỉ hỏi máy chủ kết quả xét; không ghi vào sổ hay hộp gửi.",
                "Only ask the server for its decision; change neither the log nor the outbox.",
            ),
        ),
    ] = False,
    keep_going: Annotated[
        bool,
        typer.Option(
            "--keep-going",
            help=both(
                "Không xét thử: xếp cả tệp vào hộp gửi, kể cả khi mất mạng, và gửi tiếp sau sự kiện bị từ chối.",
                "Do not rehearse: queue the whole file, also in an outage, and go on after a refusal.",
            ),
        ),
    ] = False,
    as_json: AsJson = False,
) -> None:
    """
    Queue, sign and send events, and print the results.

    You need a registered key: see `thidua key join --help`. The site's page
    /en/tro-giup/su-kien has an example of every event type. The options can also be kept in thidua.toml in
    the working folder, such as key_file = "lca.pem".

    A sent event stays in the log permanently, so try it with --dry-run first. Several events are rehearsed
    first, and nothing is sent if one would be refused. They are then sent in order, up to the first that is not
    recorded.

    Exit 0: recorded; 3: refused or invalid; 7: not delivered yet, so run the command again.
    """
    events = [event.outgoing() for event in _read_valid_events(file)]
    settings = identity(
        key_file=key_file, kid=kid, source=source, origin=origin, url=url, outbox=outbox
    )
    client = settings.client(wait=wait)
    with closing(client.door):
        if not is_sandbox(client.publisher.origin):
            require_no_example_unit(events)
        if dry_run:
            raise typer.Exit(try_events(client, events, as_json=as_json))
        if len(events) == 1 or keep_going:
            items = _send_all(client, events)
            undone = _find_undone(client, events, items)
        else:
            items = _rehearse_and_send(client, events, as_json=as_json)
            undone = {}
    _report(client, items, undone, len(events) - len(items), as_json=as_json)


def _send_all(client: PublisherClient, events: list[Outgoing]) -> list[Item]:
    queued = client.queue_all(events)
    if _flush(client, queued):
        note_delivery(client)
    return [replace(client.outbox.item(item.n), is_repeat=item.is_repeat) for item in queued]


def _rehearse_and_send(
    client: PublisherClient, events: list[Outgoing], *, as_json: bool
) -> list[Item]:
    planned = client.outbox.preview(events, client.now(), origin=client.publisher.origin)
    if client.outbox.unsent:
        # Unlike a flush, queueing refuses an address that is not the outbox's own log.
        client.queue_all([])
        # What waits goes first, so the rehearsal must see its effect.
        _flush(client, [item for item in planned if item.is_repeat])
    rehearse_or_exit(client, events, as_json=as_json)
    items = list(send_in_order(client, events))
    note_delivery(client)
    return items


def _flush(client: PublisherClient, own: list[Item]) -> bool:
    """Send the outbox, name the refusals of other events than the file's *own*, and return whether it could try."""
    try:
        flushed = client.flush()
    except RetryError as error:
        note(error)
        return False
    # Nothing else would tell of an earlier event that this command has delivered.
    for refused in flushed.refused:
        if all(refused.n != item.n for item in own):
            note(line_of(refused))
    return True


def _find_undone(
    client: PublisherClient, events: list[Outgoing], items: list[Item]
) -> dict[int, int]:
    """Return the position that has undone each repeat without an ID, by the item's number."""
    undone = {}
    for event, item in zip(events, items, strict=True):
        if event.is_known_by_content and item.is_repeat:
            latest = client.outbox.latest_about(event)
            if latest and latest.n == item.n and (position := find_undoing(client, item)):
                undone[item.n] = position
    return undone


def _report(
    client: PublisherClient,
    items: list[Item],
    undone: dict[int, int],
    unsent: int,
    *,
    as_json: bool,
) -> NoReturn:
    """Print the results, and exit. *unsent* counts the file's later events, which were not even queued."""
    documents = list(map(document_of, items))
    lines = list(map(line_of, items))
    for index, item in enumerate(items):
        if position := undone.get(item.n):
            documents[index] |= {"state": "undone", "undone_by": position}
            label = both("không còn hiệu lực", "no longer in force")
            line = join("\t", [label, str(item.n), item.id, item.type, item.subject])
            lines[index] = concat(line, "\n\t", undone_reason(position))
    show({"events": documents, "unsent": unsent}, lines, as_json=as_json)
    note_blockers(client.outbox, items)
    code = delivery_outcome(client, items)
    if undone:
        code = Exit.REFUSED if len(undone) == len(items) else Exit.PARTLY
    if any(hold.summary == Code.KEY_UNKNOWN for hold in client.held_back.values()):
        note(
            both(
                "Hãy kiểm tra tên khóa, hoặc đề nghị cơ quan chủ trì đăng ký khóa trước: thidua keygen --help",
                "Check the key's name, or have the authority register the key first: thidua keygen --help",
            )
        )
    if unsent:
        note_unsent(unsent)
    elif code is Exit.UNAVAILABLE:
        note(
            both(
                "Đã giữ trong hộp gửi; gửi tiếp: thidua outbox flush",
                "kept; send later with outbox flush",
                en_alone="Kept in the outbox; send it later with: thidua outbox flush",
            )
        )
    raise typer.Exit(code)
