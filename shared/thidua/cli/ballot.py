"""``thidua ballot credential|cast|challenge|check|export``: the voter's commands for a secret ballot."""

import secrets
from pathlib import Path
from typing import Annotated

import typer

from thidua.cli import ballot_checks, ballot_export
from thidua.cli.answers import (
    AsJson,
    KeyFile,
    Kid,
    Origin,
    OutboxFolder,
    Source,
    Url,
    Wait,
    note,
    show,
)
from thidua.cli.custody import (
    Archive,
    BallotName,
    Custody,
    Cycle,
    KeyStore,
    PassphraseFile,
    PolicyFile,
    Where,
    ask_passphrase,
    at_desk,
    election_words,
    finish,
    publish,
    read_document,
    read_log,
)
from thidua.cli.help import command_help
from thidua.cli.private_files import write_new
from thidua.cli.terminal import localised
from thidua.client.outbox import State
from thidua.contracts import event_of
from thidua.contracts import secret_ballots as s
from thidua.custody.choices import MarksError, choices_of, secrecy_of
from thidua.custody.recount import check_fixed, check_roll
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.voting.canonical import hex_hash
from thidua.voting.group import BELENIOS_2048 as GROUP
lazy from thidua.client.publisher_client import PublisherClient
lazy from thidua.custody.election_state import ElectionEvents
lazy from thidua.voting.election import Election

app = typer.Typer(
    help=both(
        "Bỏ phiếu kín và kiểm tra phiếu của mình.", "Vote in a secret ballot, and check your vote."
    ),
    no_args_is_help=True,
)
app.command("challenge")(ballot_checks.challenge)
app.command("check")(ballot_checks.check)
app.command("export")(ballot_export.export)


class NotOpenError(RejectError):
    """The ballot is not in a phase that allows this action."""

    remedy = both(
        "Nếu sổ vừa thay đổi, lấy bản kho lưu mới hơn.",
        "If the log has just changed, read a newer copy.",
    )

    def __init__(self, vi: str, en: str) -> None:
        super().__init__(both(vi, en))


@app.command("credential")
@command_help(
    """
    Tạo mã bỏ phiếu và đăng ký phần công khai.

    Chạy lệnh trước khi mở bỏ phiếu. Phần bí mật chỉ nằm trên máy này, được mã hóa bằng câu mật khẩu.
    `--paper` ghi một bản để in và cất trong phong bì niêm phong.
    """
)
def credential(
    cycle: Cycle,
    ballot: BallotName,
    *,
    paper: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Tệp mới chứa mã bỏ phiếu bí mật: in ra, niêm phong rồi xóa tệp.",
                "New file with the secret credential: print it, seal it, delete it.",
            )
        ),
    ] = None,
    passphrase_file: PassphraseFile = None,
    key_store: KeyStore = None,
    archive: Archive = None,
    policy: PolicyFile = None,
    custody: Custody = None,
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
    url: Url = None,
    outbox: OutboxFolder = None,
    wait: Wait = 10,
    as_json: AsJson = False,
) -> None:
    """
    Create a voting credential and register its public part.

    Run this before the ballot opens. The secret part stays on this machine, encrypted with a passphrase, and
    nobody else has it. `--paper` writes a copy to print and keep in a sealed envelope.
    """
    settings = Where(
        key_file, kid, source, origin, url, outbox, archive, policy, custody, key_store
    ).settings()
    unit = settings.need("source").removeprefix("/units/")
    log = read_log(settings, cycle)
    secret_ballot = log.ballots.named(ballot)
    if secret_ballot.opened is not None:
        raise NotOpenError(
            "đã mở bỏ phiếu, danh sách không thay đổi được",
            "the ballot is open and its voter roll is frozen",
        )
    if secret_ballot.fixed is not None:
        check_fixed(secret_ballot, log.ballots.keys_for(secret_ballot))
    with at_desk(settings, secret_ballot) as desk:
        is_new = desk.record.registration is None
        passphrase = ask_passphrase(settings, desk.folder, passphrase_file, new=is_new)
        registration = desk.make(
            GROUP, secret_ballot.draft.uuid, unit, passphrase, secrets.randbelow
        )
        if paper is not None:
            write_new(paper, f"{desk.credential_text(passphrase)}\n".encode())
    event = s.CredentialRegistered(
        ballot=ballot,
        credential=registration["credential"],
        proof=s.Proof(challenge=registration["challenge"], response=registration["response"]),
    )
    name = f"credential:{secret_ballot.draft.uuid}:{hex_hash(registration['credential'])[:16]}"
    item = publish(settings.client(wait=wait), cycle, event, name)
    finish(item, as_json=as_json, uuid=secret_ballot.draft.uuid)


@app.command("cast")
@command_help(
    """
    Lập phiếu, in mã tra cứu, rồi gửi hoặc mở ra kiểm tra.

    Nếu nêu TRACKER, lệnh gửi phiếu đã lập có mã tra cứu đó. Hãy ghi mã ra giấy trước khi chọn: việc kiểm tra
    chỉ có giá trị khi máy không biết trước phiếu nào sẽ bị mở.
    """
)
def cast(
    cycle: Cycle,
    ballot: BallotName,
    tracker: Annotated[
        str | None,
        typer.Argument(
            help=both(
                "Mã tra cứu của phiếu đã lập cần gửi. Không nêu thì lập phiếu mới.",
                "Tracker of a prepared vote to cast. Omit it to prepare a new vote.",
            )
        ),
    ] = None,
    *,
    choices: Annotated[
        Path | None,
        typer.Option(
            help=both(
                'Tệp dạng {"LCA": "yes", "HGI": "none"}. Không nêu thì lệnh sẽ hỏi.',
                'File such as {"LCA": "yes", "HGI": "none"}. Omit it to be prompted.',
            )
        ),
    ] = None,
    prepare: Annotated[
        bool,
        typer.Option(
            "--prepare",
            help=both("Chỉ lập phiếu và in mã tra cứu.", "Only prepare it and show the tracker."),
        ),
    ] = False,
    yes: Annotated[
        bool,
        typer.Option(
            "--yes",
            help=both(
                "Gửi ngay, không hỏi có mở ra kiểm tra trước không.",
                "Cast without asking whether to test it first.",
            ),
        ),
    ] = False,
    passphrase_file: PassphraseFile = None,
    key_store: KeyStore = None,
    archive: Archive = None,
    policy: PolicyFile = None,
    custody: Custody = None,
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
    url: Url = None,
    outbox: OutboxFolder = None,
    wait: Wait = 10,
    as_json: AsJson = False,
) -> None:
    """
    Prepare a vote, show its tracker, then cast or test it.

    With a TRACKER, cast the vote that was prepared with that tracker. Write the tracker down before you
    decide: a test shows that the client is honest only if the client cannot know which votes will be tested.
    """
    settings = Where(
        key_file, kid, source, origin, url, outbox, archive, policy, custody, key_store
    ).settings()
    log = read_log(settings, cycle)
    secret_ballot = log.ballots.named(ballot)
    keys = log.ballots.keys_for(secret_ballot)
    election, _ = check_fixed(secret_ballot, keys)
    roll = check_roll(secret_ballot, election)
    if secret_ballot.closed or secret_ballot.void is not None:
        raise NotOpenError("đã đóng bỏ phiếu", "the ballot is closed")
    unit = settings.need("source").removeprefix("/units/")
    with at_desk(settings, secret_ballot) as desk:
        desk.of_roll(roll.get(unit))
        if tracker is None:
            for line in (*election_words(secret_ballot, election), secrecy_of(election)):
                note(line)
            marks = (
                _prompt_marks(secret_ballot, election) if choices is None else _read_marks(choices)
            )
            chosen = choices_of(secret_ballot.draft, election, marks)
            passphrase = ask_passphrase(settings, desk.folder, passphrase_file, new=False)
            tracker = desk.prepare(election, chosen, passphrase, secrets.randbelow)
            note(concat(both("Mã tra cứu", "tracker"), f"\t{tracker}"))
            if prepare or not (yes or _confirm_cast()):
                show(
                    {"tracker": tracker, "cast": False},
                    [
                        concat(both("Đã lập, chưa gửi", "prepared, not cast"), f"\t{tracker}"),
                        both(
                            "Gửi: thidua ballot cast … MÃ; kiểm tra: thidua ballot challenge … MÃ",
                            "cast it, or challenge it",
                            en_alone="To cast it: thidua ballot cast … TRACKER; to challenge it: thidua ballot challenge … TRACKER",
                        ),
                    ],
                    as_json=as_json,
                )
                return
        text = desk.cast(tracker)
        sequence = _next_vote_sequence_number(settings.client(), secret_ballot, unit, tracker)
        event = s.SecretVoteCast(ballot=ballot, vote=text, tracker=tracker, sequence=sequence)
        name = f"vote:{secret_ballot.draft.uuid}:{hex_hash(text)[:16]}"
        item = publish(settings.client(wait=wait), cycle, event, name)
    finish(
        item,
        [concat(both("Mã tra cứu", "tracker"), f"\t{tracker}")],
        as_json=as_json,
        tracker=tracker,
        sequence=sequence,
    )


def _read_marks(path: Path) -> dict[str, str]:
    return {name: str(mark) for name, mark in read_document(path).items()}


def _prompt_marks(secret_ballot: ElectionEvents, election: Election) -> dict[str, str]:
    """Prompt for the voter's choice on each nominee, so that no choice ends up in the shell history."""
    draft = secret_ballot.draft
    if draft.form == "each":
        names = [question.text for question in election.questions]
        prompt = both("đồng ý (d), không (k), không ý kiến (Enter)", "yes (d), no (k), none")
    else:
        names = list(election.questions[0].answers)
        prompt = both("chọn (d), không chọn (Enter)", "mark (d), or not")
    mark_by_key = {"d": "yes", "đ": "yes", "k": "no", "": "none"}
    marks = {}
    for nominee, name in zip(draft.nominees, names, strict=True):
        answer = typer.prompt(
            f"{name}: {localised(prompt)}", default="", show_default=False, err=True
        )
        if answer.strip().lower() not in mark_by_key:
            raise MarksError("d | k | Enter")
        marks[nominee] = mark_by_key[answer.strip().lower()]
    return marks


def _confirm_cast() -> bool:
    """Ask the voter whether to cast the encrypted vote whose hash (tracker) was just shown."""
    prompt = both(
        "Gửi phiếu này? (không: có thể mở ra kiểm tra)", "cast it? (no: it can be challenged)"
    )
    return typer.confirm(localised(prompt), default=False, err=True)


def _next_vote_sequence_number(
    client: PublisherClient, secret_ballot: ElectionEvents, unit: str, tracker: str
) -> int:
    """
    Return the sequence number for the unit's next vote on this ballot.

    Earlier votes are counted in the local copy of the log, and in the outbox if they were accepted since that
    copy was made.
    """
    in_log = {vote.tracker for vote in secret_ballot.votes if vote.unit == unit}
    sent = {
        item.data["tracker"]
        for item in client.outbox.items
        if event_of(item.type) is s.SecretVoteCast
        and item.state is State.RECORDED
        and item.subject == secret_ballot.subject
        and item.data["ballot"] == secret_ballot.draft.ballot
    }
    return len((in_log | sent) - {tracker}) + 1
