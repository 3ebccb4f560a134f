"""``thidua trustee init|confirm|drill|decrypt|destroy``: commands for the holder of a key share, who trusts no server."""

import secrets
import time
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
    election_words,
    finish,
    publish,
    store_name,
)
from thidua.cli.help import command_help
from thidua.cli.seats import Office, seated
from thidua.cli.terminal import echo, localised
from thidua.client.outbox import State
from thidua.contracts import secret_ballots as s
from thidua.custody.key_ceremony import OtherKeysError, drilled, next_step
from thidua.custody.key_store import forget_in_store
from thidua.custody.record import OtherElectionError
from thidua.custody.recount import Counted, check_fixed, recount
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.voting.canonical import hex_hash
from thidua.voting.spoken_code import is_spoken_code, spoken_code
from thidua.voting.tally import read_partial_decryption

PAUSE = 3.0
"""Seconds between polls of the log while waiting for the other trustees."""
MIN_FINGERPRINT_LENGTH = 16
"""The minimum number of fingerprint characters to compare by telephone (96 bits)."""
STATEMENT = both(
    "Đã hủy phần khóa và mọi bản sao của nó.", "The share and every copy of it are destroyed."
)

app = typer.Typer(
    help=both("Giữ một phần khóa của cuộc bỏ phiếu kín.", "Hold a share of a secret ballot's key."),
    no_args_is_help=True,
)


class StillNeededError(RejectError):
    """The key share cannot be destroyed yet, because a ballot that uses it still has to be counted or voided."""

    remedy = both(
        "Chỉ hủy sau khi có kết quả hoặc cuộc bỏ phiếu đã hủy.",
        "Destroy it after the result, or once the ballot is void.",
    )

    def __init__(self, ballots: list[str]) -> None:
        super().__init__(
            concat(
                both("còn cần phần khóa cho", "the share is still needed for"),
                f": {', '.join(ballots)}",
            )
        )


@app.command("init")
@command_help(
    """
    Tạo phần khóa cùng các người giữ khóa khác, bốn lượt.

    Chạy lại lệnh đến khi báo xong; mỗi lần chạy công bố thông điệp tiếp theo mà những người khác cần. Mã
    thoát 7: chờ những người được nêu tên; 4: thông điệp của người được nêu tên không hợp lệ.
    """
)
def init(
    cycle: Cycle,
    ballot: BallotName,
    *,
    office: Office = None,
    patience: Annotated[
        float,
        typer.Option(
            min=0,
            help=both(
                "Số giây chờ những người giữ khóa khác.",
                "Seconds to keep waiting for the other trustees.",
            ),
        ),
    ] = 0.0,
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
    Generate a key share with the other trustees.

    It takes four rounds. Run the command repeatedly until it reports completion; each run publishes the next
    message that the others need. Exit 7: wait for the listed trustees; 4: a trustee's message is invalid, and
    the error names that trustee.
    """
    options = Where(key_file, kid, source, origin, url, outbox, archive, policy, custody, key_store)
    passphrase: str | None = None
    deadline = time.monotonic() + patience
    while True:
        with seated(options, cycle, ballot, office) as seat:
            if passphrase is None:
                is_new = not seat.desk.record.is_made
                passphrase = ask_passphrase(
                    seat.settings, seat.desk.folder, passphrase_file, new=is_new
                )
            step = next_step(seat.keys, seat.place, seat.desk, passphrase, secrets.randbelow)
            seat.note()
            if step.says is None and not step.waits:
                message = both(
                    "Đã xong phần khóa. Tiếp theo: thidua trustee confirm",
                    "The key share is ready; next: confirm.",
                )
                show({"owner": seat.place.owner, "done": True}, [message], as_json=as_json)
                return
            if step.says is not None:
                name = seat.event_name(step.says.TYPE.split(".")[2])
                client = seat.settings.client(wait=wait)
                item = publish(client, seat.told.subject, step.says, name)
                if item.state is not State.RECORDED or time.monotonic() + PAUSE > deadline:
                    finish(item, as_json=as_json, owner=seat.place.owner, done=False)
            elif time.monotonic() + PAUSE > deadline:
                show(
                    {"owner": seat.place.owner, "done": False, "waits_for": list(step.waits)},
                    [
                        concat(
                            both("Chờ người giữ khóa số", "waiting for trustees"),
                            f": {_format_trustee_numbers(step.waits)}",
                        )
                    ],
                    as_json=as_json,
                )
                raise typer.Exit(Exit.UNAVAILABLE)
        time.sleep(PAUSE)


@app.command("confirm")
@command_help(
    """
    Đọc cuộc bầu, so mã băm qua điện thoại rồi xác nhận.

    Cuộc bầu được tính lại từ sổ và phải khớp với mã băm do người giữ khóa khác đọc. Mã thoát 4: mã băm khác
    nhau, chưa xác nhận gì.
    """
)
def confirm(
    cycle: Cycle,
    ballot: BallotName,
    *,
    fingerprint: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Mã 20 ký tự do người giữ khóa khác đọc, hoặc ít nhất 16 ký tự đầu của mã băm.",
                "The code of 20 characters that another trustee reads out, or at least 16 of the fingerprint.",
            )
        ),
    ] = None,
    office: Office = None,
    archive: Archive = None,
    policy: PolicyFile = None,
    custody: Custody = None,
    source: Source = None,
    origin: Origin = None,
    as_json: AsJson = False,
) -> None:
    """
    Review the election, compare its fingerprint, confirm it.

    The election is recomputed from the log, and the fingerprint that another trustee reads out must match.
    Exit 4: the fingerprints differ, and nothing was confirmed.
    """
    options = Where(source=source, origin=origin, archive=archive, policy=policy, custody=custody)
    with seated(options, cycle, ballot, office) as seat:
        election, _ = check_fixed(seat.told, seat.keys)
        seat.note()
        code = spoken_code(election.fingerprint)
        if not as_json:
            for line in election_words(seat.told, election):
                echo(line)
            echo(concat(both("Mã để đọc", "code to read out"), f"\t{code}"))
        heard = fingerprint or typer.prompt(
            localised(
                both(
                    "Mã nghe được từ người giữ khóa khác",
                    "the code another trustee reads out",
                )
            ),
            err=True,
        )
        heard = "".join(heard.split())
        is_start = len(heard) >= MIN_FINGERPRINT_LENGTH and election.fingerprint.startswith(heard)
        if not (is_start or is_spoken_code(heard, election.fingerprint)):
            raise OtherElectionError(heard, f"{code} ({election.fingerprint})")
        seat.desk.confirm(election)
        message = concat(both("Đã xác nhận", "confirmed"), f": {election.fingerprint}")
        show(
            {"owner": seat.place.owner, "fingerprint": election.fingerprint, "code": code},
            [message],
            as_json=as_json,
        )


@app.command("drill")
@command_help(
    """
    Diễn tập: dùng thử phần khóa trước khi mở bỏ phiếu.

    Lệnh cũng công bố mã băm cuộc bầu mà bạn đã xác nhận.
    """
)
def drill(
    cycle: Cycle,
    ballot: BallotName,
    *,
    office: Office = None,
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
    Test the key share on a dummy value before the ballot.

    Also publishes the election fingerprint that you confirmed.
    """
    options = Where(key_file, kid, source, origin, url, outbox, archive, policy, custody, key_store)
    with seated(options, cycle, ballot, office) as seat:
        election, trustees = check_fixed(seat.told, seat.keys)
        seat.desk.confirmed(election)
        seat.note()
        passphrase = ask_passphrase(seat.settings, seat.desk.folder, passphrase_file, new=False)
        event = drilled(seat.told, trustees, seat.place, seat.desk, passphrase, secrets.randbelow)
        client = seat.settings.client(wait=wait)
        item = publish(client, seat.told.subject, event, seat.event_name("drill"))
        finish(item, as_json=as_json, owner=seat.place.owner)


@app.command("decrypt")
@command_help(
    """
    Đếm lại từ sổ rồi góp phần mở kết quả.

    Mỗi cuộc bầu chỉ được mở một kết quả: lần thứ hai bị từ chối (mã thoát 3), cuộc bầu chưa xác nhận trên máy
    này cũng vậy. Mã thoát 4: mã băm, một phiếu hoặc kết quả đã công bố không hợp lệ.
    """
)
def decrypt(
    cycle: Cycle,
    ballot: BallotName,
    *,
    office: Office = None,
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
    Recount from the log and publish a partial decryption.

    Only one tally per election is ever decrypted: a second is refused (exit 3), as is an election that was
    not confirmed on this machine. Exit 4: the fingerprint, a vote or the published tally is invalid.
    """
    options = Where(key_file, kid, source, origin, url, outbox, archive, policy, custody, key_store)
    with seated(options, cycle, ballot, office) as seat:
        if seat.told.result is not None:
            message = both(
                "Kết quả đã mở, không cần thêm phần nào.",
                "The result is decrypted; no share is needed.",
            )
            show({"owner": seat.place.owner, "needed": False}, [message], as_json=as_json)
            return
        seat.told.check_not_interrupted()
        counted = recount(seat.told, seat.keys)
        seat.note()
        _note_box(counted)
        passphrase = ask_passphrase(seat.settings, seat.desk.folder, passphrase_file, new=False)
        text = seat.desk.decrypt(counted.election, counted.tally, passphrase, secrets.randbelow)
        owner, published = seat.place.owner, seat.told.decryptions
        read_partial_decryption(counted.election, counted.trustees, counted.tally, owner, text)
        if published.get(owner, text) != text:
            raise OtherKeysError(owner, s.PartiallyDecrypted.TYPE)
        event = s.PartiallyDecrypted(ballot=ballot, owner=owner, decryption=text)
        client = seat.settings.client(wait=wait)
        item = publish(client, seat.told.subject, event, seat.event_name("decrypt"))
        digest = hex_hash(counted.tally.sized_text)
        lines = [
            both(
                f"Đã đếm lại {counted.tally.counted} phiếu",
                "ballots counted again",
                en_alone=f"{counted.tally.counted} ballots counted again",
            ),
            concat(both("Tổng đã mã hóa", "encrypted sum"), f"\t{digest}"),
        ]
        finish(
            item, lines, as_json=as_json, owner=owner, counted=counted.tally.counted, tally=digest
        )


@app.command("destroy")
@command_help(
    """
    Hủy phần khóa sau thời hạn khiếu nại.

    Máy chủ xét đã hết thời hạn chưa; tệp bị xóa khi lời cam đoan đã vào sổ. Hãy hủy cả các bản giấy.
    """
)
def destroy(
    cycle: Cycle,
    ballot: BallotName,
    *,
    confirm: Annotated[
        str, typer.Option(help=both("Gõ lại tên cuộc bỏ phiếu.", "The ballot's name, typed again."))
    ] = "",
    statement: Annotated[
        str,
        typer.Option(help=both("Lời cam đoan ghi vào sổ.", "The statement to record in the log.")),
    ] = STATEMENT,
    office: Office = None,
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
    Destroy the key share after the complaint period.

    The service decides whether the period has ended, and the files are deleted once the statement is
    recorded. Destroy any paper copies too.
    """
    options = Where(key_file, kid, source, origin, url, outbox, archive, policy, custody, key_store)
    if confirm != ballot:
        note(concat(both("Xác nhận bằng", "confirm with"), f": --confirm {ballot}"))
        raise typer.Exit(Exit.USAGE)
    with seated(options, cycle, ballot, office) as seat:
        needed = seat.read.ballots.open_with(seat.keys)
        if needed:
            raise StillNeededError(needed)
        event = s.KeyShareDestroyed(ballot=ballot, owner=seat.place.owner, statement=statement)
        client = seat.settings.client(wait=wait)
        item = publish(client, seat.told.subject, event, seat.event_name("destroy"))
        if item.state is State.RECORDED:
            seat.desk.destroy()
            if seat.settings.uses_key_store:
                forget_in_store(store_name(seat.settings, seat.desk.folder))
        finish(item, as_json=as_json, owner=seat.place.owner)


def _note_box(counted: Counted) -> None:
    """Print what the trustees compare before they decrypt, as their page shows it."""
    voters = ", ".join(counted.ballots)
    code = hex_hash(counted.tally.text)[:MIN_FINGERPRINT_LENGTH]
    note(concat(both("Các đơn vị đã bỏ phiếu", "units that voted"), f"\t{voters}"))
    note(concat(both("Mã của hòm phiếu", "the box's code"), f"\t{code}"))


def _format_trustee_numbers(owners: tuple[int, ...]) -> str:
    return ", ".join(map(str, owners))
