"""Code shared by the voter and trustee commands: reading the log, obtaining passphrases and publishing events."""

import secrets
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from importlib.metadata import entry_points
from pathlib import Path
from typing import Annotated, Any, Final

import typer

from thidua.cli.answers import (
    Exit,
    document_of,
    identity,
    line_of,
    note,
    note_delivery,
    outcome_of,
    show,
)
from thidua.cli.ballot_trust import archive_address, policy_file
from thidua.cli.terminal import ask_secret
from thidua.client.outbox import Item, State
from thidua.custody.election_state import ElectionEvents, SecretBallots, told_of
from thidua.custody.key_store import passphrase_in_store
from thidua.custody.sealing import STRONG, Cost
from thidua.custody.verified_log import events_in, held_log
from thidua.custody.voter import VoterDesk
from thidua.errors import MalformedError, RejectError
from thidua.given_files import read_file
from thidua.journal import held
from thidua.language import both, concat
from thidua.network import Transport
from thidua.signing.strict_json import parse_payload
from thidua.text_files import as_utf8
lazy from thidua.audit.verified_archive import HeldFolder
lazy from thidua.client.identity import Identity
lazy from thidua.client.publisher_client import PublisherClient
lazy from thidua.contracts.base import EventData
lazy from thidua.voting.election import Election

MAX_PASSPHRASE_BYTES: Final = 1024
COST: Cost = STRONG
"""The key derivation cost, which sets how expensive each passphrase guess is."""

Cycle = Annotated[
    str,
    typer.Argument(
        help=both("Năm thi đua: BVHTTDL/BGPB/2021.", "The cycle: BVHTTDL/BGPB/2021."),
        show_default=False,
    ),
]
BallotName = Annotated[
    str,
    typer.Argument(
        metavar="BALLOT", help=both("Tên cuộc bỏ phiếu.", "The ballot's name."), show_default=False
    ),
]
Archive = Annotated[
    str | None,
    typer.Option(
        help=both("Kho lưu của sổ: thư mục hoặc địa chỉ.", "The log's archive: a folder or a URL."),
        envvar="THIDUA_ARCHIVE",
    ),
]
PolicyFile = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Tệp chính sách, nhận bằng đường khác.",
            "Policy file, obtained through a separate channel.",
        ),
        envvar="THIDUA_POLICY",
    ),
]
Custody = Annotated[
    Path | None,
    typer.Option(
        "--custody",
        help=both("Thư mục giữ bí mật và nhật ký.", "Folder for secrets and journals."),
        envvar="THIDUA_CUSTODY",
    ),
]
Tracker = Annotated[
    str | None,
    typer.Argument(
        help=both(
            "Mã tra cứu của phiếu. Mặc định: mã gần nhất.",
            "The vote's tracker. Default: the latest one.",
        )
    ),
]
PassphraseFile = Annotated[
    Path | None,
    typer.Option(
        help=both(
            "Tệp có câu mật khẩu ở dòng đầu. Không nêu thì lệnh sẽ hỏi.",
            "File whose first line is the passphrase. Omit it to be prompted.",
        ),
        envvar="THIDUA_PASSPHRASE_FILE",
    ),
]

KeyStore = Annotated[
    str | None,
    typer.Option(
        help=both(
            "os: giữ câu mật khẩu tự sinh trong kho khóa của hệ điều hành; none: không dùng kho đó.",
            "os: keep a generated passphrase in the system's key store; none: do not use it.",
        ),
        envvar="THIDUA_KEY_STORE",
    ),
]


class PassphraseFileError(RejectError):
    """The file with the passphrase cannot be read."""

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(
            concat(
                f"{path}: ",
                both("không đọc được câu mật khẩu", "cannot read the passphrase"),
                ": ",
                fault,
            )
        )


class SecretFileError(RejectError):
    """A file of choices or a challenge file cannot be read. The message never quotes its content."""

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(concat(f"{path}: ", both("không đọc được", "cannot be read"), ": ", fault))


_COMPARISON_SIGNS: Final = {"at-least": "≥", "more-than": ">"}
_BASE_LABELS: Final = {
    "members": both(
        "tổng số thành viên, vắng mặt tính như không đồng ý",
        "of all members: not voting counts like a no",
    ),
    "present": both("số có mặt", "of those present"),
    "ballots": both("số phiếu", "of the votes"),
    "valid": both("số phiếu hợp lệ", "of the valid votes"),
}


@dataclass(frozen=True, slots=True)
class Where:
    """The command-line options that identify the publisher and the log to read."""

    key_file: Path | None = None
    kid: str | None = None
    source: str | None = None
    origin: str | None = None
    url: str | None = None
    outbox: Path | None = None
    archive: str | None = None
    policy: Path | None = None
    custody: Path | None = None
    key_store: str | None = None

    def settings(self) -> Identity:
        """Resolve the command's settings from these options, the environment, the project file and the user's file."""
        return identity(
            key_file=self.key_file,
            kid=self.kid,
            source=self.source,
            origin=self.origin,
            url=self.url,
            outbox=self.outbox,
            archive=self.archive,
            policy=self.policy,
            custody=self.custody,
            key_store=self.key_store,
        )


@dataclass(frozen=True, slots=True)
class Read:
    """A copy of the log that was verified against a trust policy, with the secret ballots of one cluster's year."""

    held: HeldFolder
    ballots: SecretBallots
    judged: bool
    """Whether every decision was replayed with the rules of the installed application."""

    def warn(self) -> None:
        """Print a warning if the log's signatures were verified but its decisions to accept or refuse events were not."""
        if not self.judged:
            note(
                both(
                    "Chữ ký đã kiểm; quy tắc chưa xét lại (cần cài thidua-services).",
                    "Signatures were checked; the rules were not judged again (needs thidua-services).",
                )
            )


def read_log(settings: Identity, cycle: str, *, judged: bool = False) -> Read:
    """
    Verify the configured archive against its trust policy and read the secret ballots of one cycle (a cluster's year).

    If the argument *judged* is true and the services package is installed, also recheck every decision to
    accept or refuse an event.
    """
    archive = archive_address(settings)
    proof = settings.proof()
    points = entry_points(group="thidua.judges") if judged else ()
    judges: tuple[Any, ...] = tuple(point.load() for point in points)
    # Two trustees of one office can run under one account, and then share the copy of the log.
    with held(settings.custody_folder / "log.lock", wait=True):
        policy = policy_file(settings, archive)
        verified = held_log(
            archive,
            policy,
            settings.custody_folder,
            auth=proof.auth,
            transport=Transport(proof.verify),
        )
        return Read(verified, told_of(cycle, events_in(verified, judges)), bool(judges))


def store_name(settings: Identity, desk: Path) -> str:
    """Return the name under which the OS key store keeps the passphrase for a voter's or key holder's folder of secrets."""
    return f"{settings.need('origin')}{settings.need('source')}/{desk.parent.name}/{desk.name}"


def ask_passphrase(settings: Identity, desk: Path, file: Path | None, *, new: bool) -> str:
    """
    Return the passphrase for a voter's or key holder's folder of secrets.

    The passphrase is never accepted on the command line. It is read from *file* if that is given, otherwise
    from the OS key store if that is configured, and otherwise from a prompt. If the argument *new* is true,
    the key store generates a passphrase, or the prompt asks for it twice.
    """
    if file is None and settings.uses_key_store:
        return passphrase_in_store(store_name(settings, desk), secrets.token_bytes, new=new)
    if file is None:
        repeat = both("Gõ lại", "repeat") if new else ""
        return ask_secret(both("Câu mật khẩu", "passphrase"), repeat=repeat)
    try:
        raw = read_file(file)[:MAX_PASSPHRASE_BYTES]
        return as_utf8(raw).decode().splitlines()[0]
    except OSError as error:
        raise PassphraseFileError(file, error.strerror or str(error)) from None
    except UnicodeDecodeError, IndexError:
        raise PassphraseFileError(file, both("cần một dòng chữ", "a line of text")) from None


@contextmanager
def at_desk(settings: Identity, told: ElectionEvents) -> Iterator[VoterDesk]:
    """Open and lock the voter's local workspace for one ballot."""
    desk = VoterDesk(settings.custody_folder / told.draft.uuid / "voter", secrets.token_bytes, COST)
    with desk.alone():
        yield desk


def read_document(path: Path) -> dict[str, Any]:
    """Read a JSON object from a file with secret content; raise :class:`SecretFileError` on failure."""
    try:
        return parse_payload(as_utf8(read_file(path)).strip())
    except OSError as error:
        raise SecretFileError(path, error.strerror or str(error)) from None
    except MalformedError as error:
        raise SecretFileError(path, f"JSON; {error.expected}") from None


def publish(client: PublisherClient, subject: str, data: EventData, name: str) -> Item:
    """
    Publish an event with *data* and return its outbox item, which either has a receipt or is still queued.

    The event's id is derived from *name*, so repeating the call reuses the same event. If that event was
    refused or dropped, a new id is used.
    """
    attempts = [item for item in client.outbox.items if item.id.startswith(f"{name}:")]
    last_failed = attempts and attempts[-1].state in (State.REFUSED, State.DROPPED)
    number = len(attempts) + 1 if last_failed or not attempts else len(attempts)
    document = data.model_dump(mode="json")
    item = client.publish(data.TYPE, subject, document, event_id=f"{name}:{number}")
    if item.is_unsent:
        note_delivery(client)
    return item


def finish(item: Item, lines: Iterable[str] = (), *, as_json: bool, **more: Any) -> None:
    """Print the event's outcome and exit with the corresponding code."""
    show({**more, "event": document_of(item)}, [*lines, line_of(item)], as_json=as_json)
    code = outcome_of([item])
    if code is Exit.UNAVAILABLE:
        note(
            both(
                "Đã giữ trong hộp gửi; gửi tiếp: thidua outbox flush",
                "kept; send later with outbox flush",
            )
        )
    raise typer.Exit(code)


def election_words(told: ElectionEvents, election: Election) -> list[str]:
    """Return the summary lines that a user reads before confirming an election or voting in it."""
    draft, rule = told.draft, election.rule
    needed = f"{_COMPARISON_SIGNS[rule.threshold.op]} {rule.threshold.num}/{rule.threshold.den}"
    lines = [
        concat(
            both("Cuộc bỏ phiếu", "ballot"), f"\t{told.subject} · {draft.ballot} · {draft.about}"
        ),
        *(
            concat(
                both("Hỏi", "asks"),
                f"\t{question.text}: {' | '.join(question.answers)} ({question.least}–{question.most})",
            )
            for question in election.questions
        ),
        concat(both("Quy tắc", "rule"), f"\t{needed} ", _BASE_LABELS[rule.base]),
        concat(
            both("Cần ít nhất", "at least"),
            f"\t{rule.quorum.num}/{rule.quorum.den}; {draft.min_ballots} ",
            both("phiếu", "votes"),
        ),
    ]
    for number, group in enumerate(draft.trustees, 1):
        holders = ", ".join(f"{holder.source} ({holder.office})" for holder in group.holders)
        lines.append(
            concat(
                both("Giữ khóa, nhóm", "trustees, group"),
                f" {number}\t{group.threshold}/{len(group.holders)}: {holders}",
            )
        )
    return [*lines, concat(both("Mã băm", "fingerprint"), f"\t{election.fingerprint}")]
