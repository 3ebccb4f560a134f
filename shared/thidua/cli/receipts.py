"""``thidua receipt show|check``: commands that fetch and verify event receipts."""

from __future__ import annotations

import re
from contextlib import closing
from pathlib import Path
from typing import Annotated

import typer

from thidua.cli.answers import AsJson, Exit, Origin, Url, identity, note, show
from thidua.client.receipts import check_receipt
from thidua.errors import RejectError
from thidua.signing import MAX_TOKEN_BYTES, VerifyingKey
from thidua.text_files import as_utf8

_HASH = re.compile(r"[A-Za-z0-9_-]{43}")
_ALLOW_LEADING_HYPHEN = {"ignore_unknown_options": True}
"""Parser settings that accept a hash starting with a hyphen (one in 64 do) as an argument."""

app = typer.Typer(help="Biên nhận. / Receipts.", no_args_is_help=True)


class ReceiptFileError(RejectError):
    """The file cannot be read as a receipt."""

    remedy = "Lấy lại: thidua receipt show HASH --signed > receipt.jws / fetch it again with this command."

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(f"{path}: không đọc được / cannot be read: {fault}")


def token_in(path: Path) -> bytes:
    """Read a signed receipt from a file without parsing it; raise :class:`ReceiptFileError` on failure."""
    try:
        with path.open("rb") as file:
            return as_utf8(file.read(2 * MAX_TOKEN_BYTES + 4)).strip()
    except OSError as error:
        raise ReceiptFileError(path, error.strerror or str(error)) from None


@app.command("show", context_settings=_ALLOW_LEADING_HYPHEN)
def show_receipt(
    event_hash: Annotated[str, typer.Argument(help="The event's hash.")],
    url: Url = None,
    signed: Annotated[
        bool, typer.Option("--signed", help="Print the signed receipt (JWS).")
    ] = False,
    as_json: AsJson = False,
) -> None:
    """Xem biên nhận của một sự kiện. / Show an event's receipt; exit 5 if the event is unknown."""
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
def check(
    receipt: Annotated[
        str, typer.Argument(metavar="FILE|HASH", help="A signed receipt, or an event's hash.")
    ],
    door_key: Annotated[
        str | None,
        typer.Option(
            help="The door's public key (SPKI), as published by the authority.",
            envvar="THIDUA_DOOR_KEY",
        ),
    ] = None,
    origin: Origin = None,
    url: Url = None,
    as_json: AsJson = False,
) -> None:
    """
    Kiểm tra chữ ký trên biên nhận. / Verify the server's signature on a receipt.

    Exit 0 only if the signature is valid, and 4 if it is invalid. A receipt that could not be checked never
    exits 0.
    """
    settings = identity(origin=origin, url=url, door_key=door_key)
    key = VerifyingKey.from_spki(settings.need("door_key"), "EdDSA")
    path = Path(receipt)
    if path.exists():
        token = token_in(path)
    elif not _HASH.fullmatch(receipt):
        note(f"không có tệp {path} / no such file, and not an event hash")
        raise typer.Exit(Exit.NOT_FOUND)
    else:
        with closing(settings.door()) as door:
            token = door.signed_receipt(receipt).encode()
    claims = check_receipt(token, key, origin=settings.values.get("origin"))
    if not path.exists() and claims.hash != receipt:
        note(f"biên nhận của sự kiện khác / the receipt of another event: {claims.hash}")
        raise typer.Exit(Exit.UNPROVEN)
    document = claims.document()
    show(
        {"valid": True, **document},
        [
            "Chữ ký hợp lệ / the signature is valid",
            *(f"{key}\t{value}" for key, value in document.items()),
        ],
        as_json=as_json,
    )
