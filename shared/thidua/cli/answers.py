"""Conventions shared by all commands: exit codes, common options, ``--json``, results on stdout and messages on stderr."""

import json
import os
from collections.abc import Iterable, Mapping
from dataclasses import replace
from enum import IntEnum
from pathlib import Path
from typing import Annotated, Any, Final

import typer

from thidua.cli.terminal import ask_secret, echo
from thidua.client.outbox_state import IN_LOG, State
from thidua.errors import MalformedError, RejectError, RetryError, SignatureError, ThiduaError
from thidua.language import Message, both, concat, join
from thidua.os_errors import os_reason
from thidua.refusals import CATALOGUE
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.policy import PolicyFileError
lazy from thidua.audit.authentic import NotAuthenticError
lazy from thidua.audit.rejudging import NotFollowingError
lazy from thidua.client.client_proof import ProofFileError
lazy from thidua.client.door_client import NoReceiptError
lazy from thidua.client.holds import STAYS_QUEUED
lazy from thidua.client.identity import (
    Identity,
    KeyFileError,
    SettingsFileError,
    SettingValueError,
    UnsetError,
    find_identity,
)
lazy from thidua.client.lost_events import NotLostError, loss_reason
lazy from thidua.client.outbox import Item, NotInOutboxError, Outbox
lazy from thidua.client.publisher_client import PublisherClient
lazy from thidua.client.results import blocked_reason
lazy from thidua.custody.key_ceremony import OtherKeysError
lazy from thidua.custody.record import OtherElectionError, OtherHistoryError
lazy from thidua.refusals.fact_words import expectation
lazy from thidua.voting.faults import BallotFaultError

SCHEMA_VERSION: Final = 1
_FAILED_STATES: Final = frozenset({State.REFUSED, State.STUCK, State.LOST, State.DROPPED})


class Exit(IntEnum):
    """The exit codes of all commands. ``make golden`` writes their docstrings into the manual."""

    GOOD = 0
    """Success."""
    FAILED = 1
    """The command failed. For ``status``, the system needs attention. After an audit, it says nothing about the log."""
    USAGE = 2
    """The usage is wrong, or a setting is missing."""
    REFUSED = 3
    """
    The event was refused or is invalid: correct it, and send it as a new event. If its key or origin was
    rejected, repair that and flush the outbox instead. If a restore has lost it, resend it or give it up.
    """
    UNPROVEN = 4
    """A signature, a proof or a backup failed verification. Do not rely on the data."""
    NOT_FOUND = 5
    """The object was not found."""
    UNAVAILABLE = 7
    """A server is unavailable, or the event is not decided yet. Running the command again is safe."""
    PARTLY = 8
    """Some events were recorded, and some were refused, are lost or have lost a file."""
    NOT_CHECKED = 9
    """Something could not be checked, or a paper differs from the log."""
    BROKEN_PIPE = 141
    """The program that read the output of ``event follow`` has stopped."""


KeyFile = Annotated[
    Path | None,
    typer.Option(
        help=both("Tệp khóa riêng (PEM).", "File with the private key (PEM)."),
        envvar="THIDUA_KEY_FILE",
    ),
]
Kid = Annotated[
    str | None,
    typer.Option(
        help=both("Tên khóa đã đăng ký.", "The key's registered name."), envvar="THIDUA_KID"
    ),
]
Source = Annotated[
    str | None,
    typer.Option(
        help=both(
            "Bên gửi: /units/LCA hoặc /authorities/BVHTTDL.",
            "The publisher: /units/LCA or /authorities/BVHTTDL.",
        ),
        envvar="THIDUA_SOURCE",
    ),
]
Origin = Annotated[
    str | None, typer.Option(help=both("Tên sổ.", "The log's name."), envvar="THIDUA_ORIGIN")
]
Url = Annotated[
    str | None,
    typer.Option(
        help=both(
            "Địa chỉ trang web hoặc cổng tiếp nhận.", "The address of the site, or of its door."
        ),
        envvar="THIDUA_URL",
    ),
]
OutboxFolder = Annotated[
    Path | None,
    typer.Option(
        "--outbox", help=both("Thư mục hộp gửi.", "The outbox's folder."), envvar="THIDUA_OUTBOX"
    ),
]
AsJson = Annotated[
    bool,
    typer.Option(
        "--json",
        help=both("In kết quả thành một đối tượng JSON.", "Print the result as one JSON object."),
    ),
]
Wait = Annotated[
    int,
    typer.Option(
        min=0, max=30, help=both("Số giây chờ kết quả xét.", "Seconds to wait for the decision.")
    ),
]


def identity(
    *,
    origin: str | None = None,
    source: str | None = None,
    kid: str | None = None,
    key_file: Path | None = None,
    url: str | None = None,
    outbox: Path | None = None,
    door_key: str | None = None,
    archive: str | None = None,
    policy: Path | None = None,
    custody: Path | None = None,
    key_store: str | None = None,
    read_token_file: Path | None = None,
    ca_file: Path | None = None,
) -> Identity:
    """Resolve a command's settings from flags, the environment, the project file and the user's file."""
    given: dict[str, str | None] = {
        "origin": origin,
        "source": source,
        "kid": kid,
        "key_file": None if key_file is None else str(key_file),
        "url": url,
        "outbox": None if outbox is None else str(outbox),
        "door_key": door_key,
        "read_token_file": None if read_token_file is None else str(read_token_file),
        "archive": archive,
        "policy": None if policy is None else str(policy),
        "custody": None if custody is None else str(custody),
        "key_store": key_store,
    }
    if ca_file is not None:
        given["ca_file"] = str(ca_file)
    settings = find_identity(given, os.environ, Path.cwd())  # noqa: TID251 - a command is a composition root
    return replace(settings, ask=typed_passphrase)


def typed_passphrase(path: Path) -> str:
    """Prompt for a key file's passphrase, which is never accepted on the command line."""
    return ask_secret(f"{path.name}: " + both("câu mật khẩu", "passphrase"))


def show(document: Mapping[str, Any], lines: Iterable[str], *, as_json: bool) -> None:
    """Print a command's result: *document* as JSON if *as_json* is true, otherwise *lines* as text."""
    if as_json:
        output = {"schema_version": SCHEMA_VERSION, **document}
        typer.echo(json.dumps(output, ensure_ascii=False, indent=1))
        return
    for line in lines:
        echo(line)


def note(text: object) -> None:
    """Print a message or an error to stderr."""
    echo(text, err=True)


class MachineFaultError(ThiduaError):
    """A local file could not be read or written."""

    remedy = both(
        "Kiểm tra đường dẫn, quyền và chỗ trống trên đĩa.",
        "Check the path, the permissions and the free disk space.",
    )

    def __init__(self, error: OSError) -> None:
        filename, ca_file = error.filename, os.environ.get("SSL_CERT_FILE", "")  # noqa: TID251 - a command is a composition root
        # OpenSSL does not report which file is missing.
        if not filename and isinstance(error, FileNotFoundError) and not Path(ca_file).exists():
            filename = f"SSL_CERT_FILE={ca_file}"
        super().__init__(join(": ", filter(None, (filename, os_reason(error)))))


class LostLettersError(RejectError):
    """Text on standard input lost its Vietnamese letters because of the pipe's encoding."""

    remedy = both(
        "Ghi vào tệp UTF-8 rồi đưa tệp, hoặc trong PowerShell gõ trước: $OutputEncoding = [Text.UTF8Encoding]::new().",
        "Give a file in UTF-8, or set $OutputEncoding in PowerShell first; nothing was written.",
    )

    def __init__(self) -> None:
        super().__init__(
            both(
                "đầu vào chuẩn: chữ có dấu đã bị mất trên đường ống",
                "standard input: letters were lost in the pipe",
            )
        )


def exit_of(error: ThiduaError) -> Exit:
    """Return the exit code for an error."""
    match error:
        case UnsetError() | SettingsFileError() | SettingValueError() | KeyFileError():
            return Exit.USAGE
        case PolicyFileError() | ProofFileError():
            return Exit.USAGE
        case NotInOutboxError() | NoReceiptError() | NotLostError():
            return Exit.NOT_FOUND
        case SignatureError() | ArchiveFaultError() | NotAuthenticError() | NotFollowingError():
            return Exit.UNPROVEN
        case BallotFaultError() | OtherElectionError() | OtherHistoryError() | OtherKeysError():
            return Exit.UNPROVEN
        case RejectError():
            return Exit.REFUSED
        case RetryError():
            return Exit.UNAVAILABLE
        case _:
            return Exit.FAILED


def fail(error: ThiduaError) -> Exit:
    """Print an error and its suggested fix to stderr, and return the exit code."""
    if isinstance(error, (MalformedError, SignatureError)):
        note(concat(f"{error.path or '/'}: ", expectation(error.expected, error.given)))
    else:
        note(error)
    note(error.printed_advice())
    return exit_of(error)


def _held_line(service: str, reason: str) -> str:
    refusal = next((row for code, row in CATALOGUE.items() if code == reason), None)
    if refusal is None:
        return concat(f"{service}: ", reason)
    return concat(f"{service}: ", both(refusal.title_vi, refusal.title_en), " (", reason, ")")


def note_delivery(client: PublisherClient) -> None:
    """Print why events are still queued, name the lost ones, and warn if this machine's clock is wrong."""
    note_lost(client.outbox)
    for service, hold in client.held_back.items():
        if hold.summary not in CATALOGUE:
            note(_held_line(service, hold.reason))
            continue
        note(_held_line(service, hold.summary))
        if hold.signer_fault is not None:
            note(hold.reason)
    if _is_signer_rejected(client):
        note(STAYS_QUEUED)
    if client.door.clock_warning is not None:
        note(client.door.clock_warning)


def note_lost(outbox: Outbox) -> None:
    """Say what to do about each event that a restore has lost."""
    for item in outbox.lost:
        note(loss_reason(item))


def _is_signer_rejected(client: PublisherClient) -> bool:
    """Return whether the server has finally refused the publisher's key or origin."""
    return any(
        hold.summary == hold.signer_fault and not hold.retry for hold in client.held_back.values()
    )


def delivery_outcome(client: PublisherClient, items: list[Item]) -> Exit:
    """Return the exit code for sent events. A members-only site rejects a key before it has seen any event."""
    if not _is_signer_rejected(client) or not any(item.is_unsent for item in items):
        return outcome_of(items)
    if any(item.state is State.RECORDED for item in items):
        return Exit.PARTLY
    return Exit.REFUSED


def note_blockers(outbox: Outbox, items: Iterable[Item]) -> None:
    """Name each rejected event behind which some of *items* wait."""
    last_waiting = {
        item.service: item for item in items if item.state in (State.QUEUED, State.SIGNED)
    }
    for item in last_waiting.values():
        if (blocker := outbox.blocker_of(item)) is not None:
            note(concat(f"{item.id}: ", blocked_reason(blocker)))


def outcome_of(items: Iterable[Item]) -> Exit:
    """Return the exit code that summarises the states of outbox events."""
    states = [item.state for item in items]
    failed = [state for state in states if state in _FAILED_STATES]
    if failed:
        return Exit.REFUSED if len(failed) == len(states) else Exit.PARTLY
    if any(state in (State.QUEUED, State.SIGNED) for state in states):
        return Exit.UNAVAILABLE
    return Exit.GOOD


_STATE_LABELS: Final = {
    State.QUEUED: both("chờ gửi", "queued"),
    State.SIGNED: both("đã ký, chờ kết quả", "signed, awaiting the result"),
    State.STUCK: both("bị trả lại, cần sửa", "rejected, needs correction"),
    State.RECORDED: both("đã ghi", "recorded"),
    State.REFUSED: both("bị từ chối", "refused"),
    State.LOST: both("bị mất khi khôi phục sổ", "lost in a restore"),
    State.DROPPED: both("đã bỏ", "dropped"),
}


def document_of(item: Item) -> dict[str, Any]:
    """Return an outbox event as a dict for JSON output."""
    return {
        "n": item.n,
        "id": item.id,
        "type": item.type,
        "subject": item.subject,
        "state": str(item.state),
        "hash": item.event_hash,
        "answer": item.answer,
        **({} if item.correction is None else {"correction": item.correction}),
        **({"repeat": True} if item.is_repeat else {}),
        **item.paper,
    }


def line_of(item: Item) -> str:
    answer = item.answer or {}
    event = [f"{item.n}", item.id, item.type, item.subject]
    outcome = [_STATE_LABELS[item.state]]
    if item.state in IN_LOG and answer.get("position") is not None:
        outcome.append(both("vị trí", "position") + f" {answer['position']}")
    # Scripts read the columns of the form with both languages. A person wants the answer first.
    first = join("\t", [*outcome, *event])
    line: str = Message("\t".join([*event, *outcome]), first, first)
    if answer.get("already_recorded"):
        line += "\n\t" + both(
            "Đã được ghi từ trước; không cần làm gì thêm.",
            "Already recorded earlier; nothing more to do.",
        )
    elif item.is_repeat:
        line += "\n\t" + both(
            'Trùng với một sự kiện đã xếp trước đó; đây là kết quả của sự kiện ấy. Muốn gửi thành sự kiện mới, hãy đặt "id" mới.',
            'This is a repeat of an event queued before, and that event\'s result. To send a new event, give it a new "id".',
        )
    if item.state in (State.REFUSED, State.STUCK):
        line += f"\n\t{answer.get('code')}: " + both(
            f"{answer.get('detail_vi', '')}", f"{answer.get('detail_en', '')}"
        )
        line += "\n\t" + both(f"{answer.get('fix_vi', '')}", f"{answer.get('fix_en', '')}")
    return line
