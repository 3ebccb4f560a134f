"""``thidua ballot challenge|check``: checks that a vote was encrypted as chosen and is in the ballot box."""

import json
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
    SecretFileError,
    Tracker,
    Where,
    ask_passphrase,
    at_desk,
    finish,
    publish,
    read_log,
)
from thidua.cli.help import command_help
from thidua.cli.private_files import write_new
from thidua.cli.receipts import token_in
from thidua.client.receipts import ReceiptClaims, check_receipt, door_key, parse_receipt
from thidua.contracts import secret_ballots as s
from thidua.custody.choices import WORDS, marks_in
from thidua.custody.recount import check_fixed, check_roll
from thidua.custody.voter import BallotCastError, NothingPreparedError
from thidua.errors import RejectError, RetryError
from thidua.given_files import read_file
from thidua.language import both, concat
from thidua.log.entry import read_entry
from thidua.refusals.fact_phrases import Shape
from thidua.text_files import as_utf8
from thidua.voting.ballots import check_ballot, read_ballot
from thidua.voting.canonical import hex_hash, integer, items, members, parse, string
from thidua.voting.challenge import check_challenge
from thidua.voting.faults import BallotFaultError
lazy from thidua.audit.verified_archive import HeldFolder
lazy from thidua.custody.election_state import ElectionEvents
lazy from thidua.voting.election import Election
lazy from thidua.voting.questions import Choice

MAX_CHALLENGE_BYTES = 500_000


class OthersVoteError(RejectError):
    """A unit tried to confirm another unit's vote."""

    def __init__(self, unit: str) -> None:
        super().__init__(
            both(
                f"phiếu của {unit}: chỉ đơn vị đó xác nhận",
                f"this is the vote of {unit}; only that unit can confirm it",
            )
        )


class ReceiptAheadError(RetryError):
    """The receipt refers to a position past the end of the local copy of the archive."""

    remedy = both(
        "Lấy bản kho lưu mới hơn rồi kiểm lại.", "Get a newer copy of the archive, and check again."
    )

    def __init__(self, receipt: ReceiptClaims, size: int) -> None:
        super().__init__(
            both(
                f"biên nhận ở vị trí {receipt.position}, bản kho lưu mới đến {size}",
                "the copy ends before the receipt",
                en_alone=f"the copy ends at {size}, before the receipt at {receipt.position}",
            )
        )


@command_help(
    """
    Mở phiếu đã lập để kiểm tra máy.

    Phiếu đã mở không bao giờ được gửi. Trên máy khác, chạy `thidua ballot check CYCLE BALLOT --challenge
    FILE`.
    """
)
def challenge(
    cycle: Cycle,
    ballot: BallotName,
    tracker: Tracker = None,
    *,
    to: Annotated[
        Path,
        typer.Option(
            help=both("Tệp mới để kiểm tra trên máy khác.", "New file for another device to check.")
        ),
    ],
    passphrase_file: PassphraseFile = None,
    key_store: KeyStore = None,
    archive: Archive = None,
    policy: PolicyFile = None,
    custody: Custody = None,
    source: Source = None,
    origin: Origin = None,
    as_json: AsJson = False,
) -> None:
    """
    Open a prepared vote to test the client.

    The opened vote is never cast. On another device, run `thidua ballot check CYCLE BALLOT --challenge FILE`.
    """
    settings = Where(
        source=source,
        origin=origin,
        archive=archive,
        policy=policy,
        custody=custody,
        key_store=key_store,
    ).settings()
    if to.exists():
        raise SecretFileError(to, both("đã có, không ghi đè", "exists and is not overwritten"))
    secret_ballot = read_log(settings, cycle).ballots.named(ballot)
    with at_desk(settings, secret_ballot) as desk:
        target_tracker = tracker or desk.record.tracker
        if target_tracker is None:
            raise NothingPreparedError
        if desk.record.tracker == target_tracker and desk.record.fate == "cast":
            raise BallotCastError(target_tracker)
        passphrase = ask_passphrase(settings, desk.folder, passphrase_file, new=False)
        opened = desk.open(target_tracker, passphrase)
    document = {
        "election": "" if secret_ballot.fixed is None else secret_ballot.fixed.election,
        "ballot": opened.ballot,
        "choices": [list(choice) for choice in opened.choices],
        "seed": opened.seed.hex(),
    }
    write_new(to, f"{json.dumps(document, ensure_ascii=False)}\n".encode())
    show(
        {"tracker": target_tracker, "file": str(to)},
        [
            concat(
                both("Đã mở, không gửi nữa", "opened, never to be cast"),
                f"\t{target_tracker}\t{to}",
            )
        ],
        as_json=as_json,
    )


@command_help(
    """
    Tìm phiếu trong hòm, hoặc kiểm phiếu thử của máy khác.

    Mã thoát 0: phiếu có trong hòm và hợp lệ (`counts` cho biết đã bị phiếu sau thay chưa); 5: không có; 4:
    kiểm tra không đạt. Với `--receipt`, lệnh kiểm phiếu ghi trong biên nhận và thoát với mã 4 nếu sổ không có
    phiếu ở vị trí đó. Với `--challenge`, lệnh in các lựa chọn trong phiếu để bạn đối chiếu.
    """
)
def check(
    cycle: Cycle,
    ballot: BallotName,
    tracker: Tracker = None,
    *,
    challenge: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Tệp phiếu thử từ máy khác.",
                "The file of a challenged ballot, from another device.",
            )
        ),
    ] = None,
    receipt: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Biên nhận đã ký của phiếu, để kiểm tra sổ có mục ghi trong đó.",
                "The vote's signed receipt, to check that the log has the entry it names.",
            )
        ),
    ] = None,
    confirm: Annotated[
        bool,
        typer.Option(
            "--confirm",
            help=both(
                "Sau đó công bố rằng đơn vị đã thấy phiếu của mình trong hòm.",
                "Then publish that your unit found its own vote in the box.",
            ),
        ),
    ] = False,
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
    Find a vote in the ballot box, or check a challenge.

    Exit 0: the vote is present and valid (`counts` shows whether a later vote replaced it); 5: it is not
    present; 4: verification failed. With `--receipt`, check the vote that the receipt names, and exit 4 if
    the log does not have it at the stated position. With `--challenge`, print the choices that the vote
    contains; compare them with yours.
    """
    settings = Where(
        key_file, kid, source, origin, url, outbox, archive, policy, custody
    ).settings()
    log = read_log(settings, cycle)
    secret_ballot = log.ballots.named(ballot)
    election, _ = check_fixed(secret_ballot, log.ballots.keys_for(secret_ballot))
    if challenge is not None:
        _check_challenge(secret_ballot, election, challenge, as_json=as_json)
        return
    if receipt is not None:
        tracker = _tracker_from_receipt(log.held, settings.values.get("origin"), receipt, tracker)
    if tracker is None:
        with at_desk(settings, secret_ballot) as desk:
            if not desk.record.cast:
                raise NothingPreparedError
            tracker = desk.record.cast[-1]
    stored_vote = next((vote for vote in secret_ballot.votes if vote.tracker == tracker), None)
    if stored_vote is None:
        show(
            {"tracker": tracker, "in_box": False},
            [concat(both("KHÔNG có trong hòm phiếu", "not in the box"), f"\t{tracker}")],
            as_json=as_json,
        )
        raise typer.Exit(Exit.NOT_FOUND)
    roll = check_roll(secret_ballot, election)
    parsed_vote = read_ballot(election, stored_vote.text)
    check_ballot(election, parsed_vote)
    if parsed_vote.tracker != tracker or roll.get(stored_vote.unit) != parsed_vote.credential:
        raise BallotFaultError("ballot", Shape.BALLOT_OF(stored_vote.unit), Shape.ANOTHER_VALUE)
    last = [vote for vote in secret_ballot.votes if vote.unit == stored_vote.unit][-1]
    counts = last.tracker == tracker and secret_ballot.void is None
    state = (
        both("được tính", "counts")
        if counts
        else both("đã thay bằng phiếu sau", "replaced by a later one")
    )
    document = {
        "tracker": tracker,
        "in_box": True,
        "unit": stored_vote.unit,
        "sequence": stored_vote.sequence,
        "counts": counts,
        "size": log.held.size,
    }
    lines = [
        concat(both("Có trong hòm phiếu", "in the box"), f"\t{tracker}"),
        concat(
            f"{stored_vote.unit}\t",
            both("lần", "vote"),
            f" {stored_vote.sequence}\t",
            state,
            f"\t{stored_vote.hash}",
        ),
    ]
    if not confirm:
        show({**document, "event": stored_vote.hash}, lines, as_json=as_json)
        return
    if stored_vote.unit != settings.need("source").removeprefix("/units/"):
        raise OthersVoteError(stored_vote.unit)
    event = s.TrackerChecked(ballot=ballot, tracker=tracker)
    name = f"checked:{secret_ballot.draft.uuid}:{hex_hash(tracker)[:16]}"
    item = publish(settings.client(wait=wait), cycle, event, name)
    finish(item, lines, as_json=as_json, **document, vote=stored_vote.hash)


def _tracker_from_receipt(
    archive: HeldFolder, origin: str | None, path: Path, tracker: str | None
) -> str:
    """
    Verify a receipt file against the log and return the hash (tracker) of the vote that it names.

    Raises SignatureError if the receipt was not signed by a key of the door. Raises
    BallotFaultError if the receipt is for another vote, or if the log has a different entry at its position.
    In the last case, the receipt is evidence against the log's operator.
    """
    token = token_in(path)
    entries = (read_entry(position, raw) for position, raw in archive.entries())
    key = door_key(entries, parse_receipt(token).jws.kid)
    claims = check_receipt(token, key, origin=origin or archive.policy.log.name)
    if claims.tracker is None or claims.tracker != (tracker or claims.tracker):
        actual = claims.tracker or Shape.NO_VOTE
        raise BallotFaultError("receipt/tracker", tracker or Shape.VOTES_TRACKER, actual)
    if claims.position > archive.size:
        raise ReceiptAheadError(claims, archive.size)
    [(position, raw)] = archive.entries(claims.position - 1, claims.position)
    if not claims.names(read_entry(position, raw)):
        raise BallotFaultError(
            f"position {position}", Shape.VOTE_THAT_THE_DOOR_SIGNED_FOR, Shape.ANOTHER_VALUE
        )
    return claims.tracker


def _check_challenge(
    secret_ballot: ElectionEvents, election: Election, path: Path, *, as_json: bool
) -> None:
    text, choices, seed = _read_challenge(path, election)
    marks = marks_in(secret_ballot.draft, choices)
    check_challenge(election, text, choices, seed)
    tracker = read_ballot(election, text).tracker
    cast = any(vote.tracker == tracker for vote in secret_ballot.votes)
    if cast:
        raise BallotCastError(tracker)
    show(
        {"tracker": tracker, "holds": True, "choices": marks},
        [
            concat(
                both(
                    "Phiếu thử chứa đúng các lựa chọn sau", "the ballot holds exactly these choices"
                ),
                f"\t{tracker}",
            ),
            *(concat(f"{nominee}\t", WORDS[mark]) for nominee, mark in marks.items()),
        ],
        as_json=as_json,
    )


def _read_challenge(path: Path, election: Election) -> tuple[str, tuple[Choice, ...], bytes]:
    """Read the encrypted vote, choices and seed from a challenge file written by this client or the voting page."""
    try:
        raw = as_utf8(read_file(path, MAX_CHALLENGE_BYTES)).decode()
    except OSError as error:
        raise SecretFileError(path, error.strerror or str(error)) from None
    except UnicodeDecodeError:
        raise SecretFileError(path, "UTF-8") from None
    fields = members(parse(raw, "challenge"), "challenge", "election", "ballot", "choices", "seed")
    if fields["election"] != election.text:
        raise BallotFaultError("challenge/election", election.fingerprint, Shape.OTHER_ELECTION)
    choices = tuple(
        tuple(
            integer(value, f"challenge/choices/{index}", 0, 1) for value in items(choice, "choices")
        )
        for index, choice in enumerate(items(fields["choices"], "challenge/choices"))
    )
    try:
        seed = bytes.fromhex(string(fields["seed"], "challenge/seed"))
    except ValueError:
        raise BallotFaultError(
            "challenge/seed", Shape.HEXADECIMAL_DIGITS, Shape.OTHER_TEXT
        ) from None
    return string(fields["ballot"], "challenge/ballot"), choices, seed
