"""``thidua receipt show|check|countersign``: commands that fetch, verify and confirm event receipts."""

import json
import re
from contextlib import closing, suppress
from importlib.metadata import entry_points
from pathlib import Path
from typing import Annotated, Any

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
    identity,
    note,
    show,
)
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.client.receipt_files import (
    KeptReceipts,
    ReceiptFileError,
    countersign,
    read_receipt_files,
)
from thidua.client.receipts import parse_receipt
from thidua.errors import MalformedError, SignatureError
from thidua.given_files import read_file
from thidua.language import both, concat
from thidua.os_errors import os_reason
from thidua.refusals.fact_phrases import Shape
from thidua.signing import Algorithm, VerifyingKey
from thidua.text_files import as_utf8
lazy from thidua.audit.checks import Verdict
lazy from thidua.audit.review import PublisherEvidence

# Lazy, so that the other commands do not load the verifier.
lazy from thidua.audit.verifying import Task, policy_in, verify
lazy from thidua.cli.archive_source import exit_on_archive_error
lazy from thidua.cli.verify import EXIT_NOT_CHECKED
lazy from thidua.client.identity import Identity

_HASH = re.compile(r"[A-Za-z0-9_-]{43}")
_ALLOW_LEADING_HYPHEN = {"ignore_unknown_options": True}
"""Parser settings that accept a hash starting with a hyphen (one in 64 do) as an argument."""
_INCLUSION_CHECKS = ("V01", "V02", "V03", "V06", "V18")
"""The checks that tie a receipt to a signed entry, and that entry to the log's signed checkpoint."""
_ONLY_SIGNATURE = both(
    "Chỉ kiểm chữ ký, chưa đối chiếu với sổ; muốn đối chiếu, thêm --archive và --policy.",
    "Only the signature was checked, not inclusion in the log; add --archive and --policy for that.",
)

app = typer.Typer(
    help=both("Xem, kiểm tra và xác nhận biên nhận.", "Show, check and countersign receipts."),
    no_args_is_help=True,
)


def token_in(path: Path) -> bytes:
    """Read a signed receipt from a file without parsing it; raise :class:`ReceiptFileError` on failure."""
    try:
        return as_utf8(read_file(path)).strip()
    except OSError as error:
        raise ReceiptFileError(path, os_reason(error)) from None


@app.command("show", context_settings=_ALLOW_LEADING_HYPHEN)
@command_help(
    """
    Xem biên nhận của một sự kiện.

    Mã thoát 5 nếu không có sự kiện đó.
    """
)
def show_receipt(
    event_hash: Annotated[
        str, typer.Argument(help=both("Mã băm của sự kiện.", "The event's hash."))
    ],
    url: Url = None,
    signed: Annotated[
        bool,
        typer.Option(
            "--signed", help=both("In biên nhận đã ký (JWS).", "Print the signed receipt (JWS).")
        ),
    ] = False,
    as_json: AsJson = False,
) -> None:
    """Show an event's receipt; exit 5 if the event is unknown."""
    with closing(identity(url=url).door()) as door:
        if signed:
            token = door.signed_receipt(event_hash)
            show({"receipt": token}, [token], as_json=as_json)
            return
        reply = door.receipt(event_hash)
    document = reply.document
    lines = [f"{key}\t{value}" for key, value in document.items()]
    if "detail_vi" in document:
        lines = [
            f"{document[f'{part}_vi']} / {document[f'{part}_en']}" for part in ("detail", "fix")
        ]
    show(document, lines, as_json=as_json)
    if reply.status == 404:  # noqa: PLR2004 - Not Found
        raise typer.Exit(Exit.NOT_FOUND)
    if reply.outcome not in ("recorded", "pending"):
        raise typer.Exit(Exit.REFUSED)


@app.command("check", context_settings=_ALLOW_LEADING_HYPHEN)
@command_help(
    """
    Kiểm tra chữ ký của cổng tiếp nhận trên biên nhận.

    Với --archive, kiểm tra thêm rằng sự kiện có trong sổ. Mã thoát 0: mọi điều đã kiểm đều đúng; 4: có điều
    sai. Biên nhận chưa kiểm được không bao giờ cho mã 0.
    """
)
def check(
    receipt: Annotated[
        str,
        typer.Argument(
            metavar="FILE|HASH",
            help=both(
                "Tệp biên nhận đã ký, hoặc mã băm của một sự kiện.",
                "A file of signed receipts, or an event's hash.",
            ),
        ),
    ],
    door_key: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Khóa công khai (SPKI) của cổng tiếp nhận, do cơ quan chủ trì công bố.",
                "The door's public key (SPKI), as published by the authority.",
            ),
            envvar="THIDUA_DOOR_KEY",
        ),
    ] = None,
    origin: Origin = None,
    url: Url = None,
    as_json: AsJson = False,
    *,
    archive: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Thư mục kho lưu, để kiểm tra thêm rằng sự kiện có trong sổ.",
                "Archive folder in which to check inclusion too.",
            )
        ),
    ] = None,
    policy: Annotated[
        Path | None,
        typer.Option(
            help=both("Tệp chính sách, dùng với --archive.", "Policy file, for --archive.")
        ),
    ] = None,
) -> None:
    """
    Verify the door's signature on receipts.

    With --archive, also verify their inclusion in the log. Exit 0 only if everything that was checked is
    valid, and 4 if it is not. A receipt that could not be checked never exits 0.
    """
    if (archive is None) != (policy is None):
        note(both("--archive và --policy phải đi cùng nhau", "--archive and --policy go together"))
        raise typer.Exit(Exit.USAGE)
    settings = identity(origin=origin, url=url, door_key=door_key)
    if archive is not None and policy is not None:
        _check_inclusion(_load_receipts(receipt, settings), archive, policy, as_json=as_json)
        return
    key = _load_door_key(settings.need("door_key"))
    kept, expected_origin = _load_receipts(receipt, settings), settings.values.get("origin")
    signed = [(claims.origin, jws) for claims, jws in kept.receipts]
    signed += [(claims.origin, jws) for claims, jws in kept.arrivals]
    if not signed:
        raise ReceiptFileError(
            Path(receipt), both("không có biên nhận nào", "it contains no receipt")
        )
    for log_name, jws in signed:
        try:
            jws.verify(key)
        except SignatureError as error:
            raise _DoorSignatureError(error, jws.kid) from None
        if expected_origin not in (None, log_name):
            raise SignatureError(
                given=Shape.RECEIPT_OF(log_name), expected=Shape.ONE_OF(expected_origin)
            )
    document: dict[str, Any] = {"receipts": len(signed)}
    if len(signed) == 1:
        document = json.loads(signed[0][1].payload)
    show(
        {"valid": True, "checked": "signature", **document},
        [
            both("Chữ ký hợp lệ", "the signature is valid"),
            *(f"{name}\t{value}" for name, value in document.items()),
            _ONLY_SIGNATURE,
        ],
        as_json=as_json,
    )


@app.command("countersign", context_settings=_ALLOW_LEADING_HYPHEN)
@command_help(
    """
    Xác nhận thời điểm nhận trên biên nhận.

    Dùng khi đồng hồ máy này sai lúc ký sự kiện. Hãy đưa kết quả cho người kiểm tra.
    """
)
def countersign_receipt(
    event_hash: Annotated[
        str,
        typer.Argument(
            help=both(
                "Mã băm của một sự kiện do khóa này ký.",
                "The hash of an event that this key signed.",
            )
        ),
    ],
    *,
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Source = None,
    origin: Origin = None,
    outbox: OutboxFolder = None,
) -> None:
    """
    Confirm the arrival time on a receipt in this outbox.

    Use it if this machine's clock was wrong when it signed the event. Give the output to the auditor.
    """
    settings = identity(key_file=key_file, kid=kid, source=source, origin=origin, outbox=outbox)
    kept = KeptReceipts()
    for line in settings.outbox().evidence():
        kept.add(line.encode())
    # The time comes from the publisher's own records, never from the server that is being audited.
    times = [claims.rx for claims, _ in kept.arrivals if event_hash in claims.hashes]
    times = times or [claims.rx for claims, _ in kept.receipts if claims.hash == event_hash]
    event, publisher = kept.events.get(event_hash), settings.publisher()
    if not times or event is None or event.kid != publisher.kid:
        note(
            both(
                f"hộp gửi không giữ biên nhận cho sự kiện này của khóa {publisher.kid}",
                "the outbox has no receipt for such an event of this key",
            )
        )
        raise typer.Exit(Exit.NOT_FOUND)
    rx = min(times)
    note(concat(both("Xác nhận sự kiện đến lúc", "confirming that the event arrived at"), f" {rx}"))
    echo(countersign(publisher.origin, event_hash, rx, publisher.key, publisher.kid))


class _DoorSignatureError(SignatureError):
    """A receipt does not match the given key. Its holder cannot sign it again, and the door may have had several keys."""

    def __init__(self, error: SignatureError, kid: str) -> None:
        super().__init__(error.given, error.expected)
        self._kid = kid

    def _advice(self) -> str:
        return both(
            f"Biên nhận ghi tên khóa {self._kid}. Nếu cổng tiếp nhận đã thay khóa, hãy dùng đúng khóa này, "
            "hoặc dùng --archive và --policy. Nếu đã dùng đúng khóa thì biên nhận bị sửa hoặc giả mạo.",
            f"The receipt names the key {self._kid}. If the door's key has been replaced, give the named key, "
            "or use --archive and --policy. If you gave that key, the receipt is altered or forged.",
        )


def _load_door_key(spki: str) -> VerifyingKey:
    """Load the door's public key. It is Ed25519, unless an operator has registered another kind."""
    for alg in (Algorithm.ES256, Algorithm.RS256):
        with suppress(MalformedError):
            return VerifyingKey.from_spki(spki, alg)
    return VerifyingKey.from_spki(spki, Algorithm.EDDSA)


def _load_receipts(receipt: str, settings: Identity) -> KeptReceipts:
    """Read a receipts file, or fetch the receipt of the event with this hash."""
    path = Path(receipt)
    if path.exists():
        kept = read_receipt_files([path])
        # This command calls everything that it was given valid, so it cannot leave a file out.
        if kept.unused:
            raise ReceiptFileError(*min(kept.unused.items()))
        return kept
    if not _HASH.fullmatch(receipt):
        note(
            both(
                f"không có tệp {path}",
                "no such file, and not an event hash",
                en_alone=f"{path}: no such file, and not an event hash",
            )
        )
        raise typer.Exit(Exit.NOT_FOUND)
    with closing(settings.door()) as door:
        fetched = parse_receipt(door.signed_receipt(receipt))
    if fetched.receipt.hash != receipt:
        note(
            concat(
                both("biên nhận của sự kiện khác", "the receipt of another event"),
                f": {fetched.receipt.hash}",
            )
        )
        raise typer.Exit(Exit.UNPROVEN)
    return KeptReceipts([fetched])


def _check_inclusion(kept: KeptReceipts, archive: Path, policy: Path, *, as_json: bool) -> None:
    """Verify the log's archive, which also authenticates the door's key, and report whether it agrees with the receipts."""
    judges = tuple(point.load() for point in entry_points(group="thidua.judges"))
    evidence = PublisherEvidence(kept, is_of_one_office=True)
    task = Task(archive, policy_in(policy, archive), judges, evidence=evidence)
    with exit_on_archive_error():
        verified = verify(task)
    result = next(result for result in verified.results if result.check == "V18")
    caveats = [caveat for caveat in verified.caveats if caveat.check == "V18"]
    unproven = [
        required
        for required in verified.results
        if required.check in _INCLUSION_CHECKS and required.verdict is not Verdict.HOLDS
    ]
    is_included = not unproven and not verified.fails
    verdict = result.verdict
    if verdict is Verdict.HOLDS and not is_included:
        verdict = Verdict.NOT_CHECKED
    if is_included:
        conclusion = concat(
            both(
                "Đã kiểm chữ ký và đối chiếu với sổ, khớp",
                "signature and inclusion checked, matching",
            ),
            f": {result.count}",
        )
    elif result.verdict is Verdict.FAILS:
        conclusion = both("SAI: sổ trái với biên nhận.", "The log contradicts the receipts.")
    elif verified.fails:
        conclusion = both(
            "SAI: kho lưu không đúng; chạy thidua verify.", "The archive fails; run thidua verify."
        )
    else:
        reason = f"{unproven[0].check}: {unproven[0].en}"
        conclusion = concat(
            both("CHƯA đối chiếu được với sổ", "inclusion could not be checked"), ": ", reason
        )
    show(
        {
            "valid": is_included,
            "checked": "inclusion",
            "verdict": str(verdict),
            "caveats": [caveat.document() for caveat in caveats],
        },
        [*(caveat.format() for caveat in caveats), conclusion],
        as_json=as_json,
    )
    if not is_included:
        raise typer.Exit(Exit.UNPROVEN if verified.fails else EXIT_NOT_CHECKED)
