"""
``thidua personal commit``: replacement of a person's name with a salted hash (commitment) for the log.

The name itself is written to a signed file for the vault, the store of personal data.
"""

import json
import secrets
import sys
import unicodedata
from datetime import date, datetime
from pathlib import Path
from typing import Annotated, Any

import typer
from pydantic import ValidationError

from thidua.cli.answers import KeyFile, Kid, LostLettersError, Origin, identity
from thidua.cli.help import command_help
from thidua.cli.private_files import write_new
from thidua.client.personal_data import (
    REF_BYTES,
    SALT_BYTES,
    DisclosedRow,
    Disclosure,
    DisclosureError,
    commit,
    misformed,
)
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.signing.base64url import encode_base64url
from thidua.text_files import as_utf8, has_lost_letters

app = typer.Typer(
    help=both(
        "Lập cam kết để sổ không phải giữ dữ liệu cá nhân.",
        "Make commitments that keep personal data out of the log.",
    ),
    no_args_is_help=True,
)


@app.callback()
def _group() -> None:
    """Keep ``commit`` as a subcommand; Typer would otherwise collapse a group with one command."""


class NoValueError(RejectError):
    """Standard input does not contain a usable value."""

    remedy = both(
        "Đưa giá trị vào đầu vào chuẩn, một dòng UTF-8.",
        "Give the value on standard input, one line in UTF-8.",
    )

    def __init__(self, fault: str) -> None:
        super().__init__(concat(both("đầu vào chuẩn", "standard input"), ": ", fault))


class _NotAUnitError(RejectError):
    """The publisher is not a unit. The log accepts an erasure only under the unit that the name belongs to."""

    remedy = both(
        "Đơn vị của người đó chạy lệnh này bằng khóa của mình, ví dụ với --source /units/LCA.",
        "Ask the person's unit to run this command with its own key, for example with --source /units/LCA.",
    )

    def __init__(self, source: str) -> None:
        fault = both("chỉ đơn vị mới lập được cam kết", "only a unit can make a commitment")
        super().__init__(concat(f"--source {source}: ", fault))


def _read_value() -> str:
    try:
        # Read bytes: Python would decode text with the machine's code page, which rarely matches the pipe's
        # encoding.
        raw = as_utf8(sys.stdin.buffer.readline())
        value = unicodedata.normalize("NFC", raw.decode().strip())
    except UnicodeDecodeError:
        raise NoValueError(both("không phải UTF-8", "it is not UTF-8")) from None
    if not value:
        raise NoValueError(both("trống", "is empty"))
    if "?" in value or has_lost_letters(value):
        raise LostLettersError
    return value


@app.command("commit")
@command_help(
    """
    Đọc một giá trị từ đầu vào chuẩn và in cam kết.

    In `ref` và cam kết để đưa vào sự kiện. Giá trị và chuỗi ngẫu nhiên đi kèm chỉ được ghi vào tệp.
    """
)
def commit_person(
    out: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Tệp mới, đã ký, để giao cho người giữ kho.",
                "New signed file for the vault's keeper.",
            )
        ),
    ],
    subject: Annotated[
        str,
        typer.Option(
            help=both(
                "Trường subject của sự kiện sẽ chứa cam kết: BVHTTDL hoặc BVHTTDL/BGPB/2021.",
                "Subject of the event that will contain the commitment: BVHTTDL or BVHTTDL/BGPB/2021.",
            )
        ),
    ],
    keep_until: Annotated[
        datetime,
        typer.Option(
            formats=["%Y-%m-%d"],
            help=both(
                "Ngày cuối cùng được lưu giá trị.", "Last day on which the value may be stored."
            ),
        ),
    ],
    basis: Annotated[
        str,
        typer.Option(
            help=both("Căn cứ pháp lý để lưu giá trị.", "Legal basis for storing the value.")
        ),
    ],
    *,
    field: Annotated[str, typer.Option(help=both("Loại giá trị.", "The kind of value."))] = "name",
    to: Annotated[
        str, typer.Option(help=both("Người nhận tệp.", "Recipient of the file."))
    ] = "kho dữ liệu cá nhân",
    key_file: KeyFile = None,
    kid: Kid = None,
    source: Annotated[
        str | None,
        typer.Option(
            help=both("Đơn vị của người đó: /units/LCA.", "The person's unit: /units/LCA."),
            envvar="THIDUA_SOURCE",
        ),
    ] = None,
    origin: Origin = None,
) -> None:
    """
    Read a value from stdin and print its commitment.

    Prints `ref` and the commitment to put in the event. The value and its salt are written only to the file.
    """
    settings = identity(key_file=key_file, kid=kid, source=source, origin=origin)
    key = settings.key()
    publisher = settings.need("source")
    if not publisher.startswith("/units/"):
        raise _NotAUnitError(publisher)
    value = _read_value()
    if "\0" in value:
        raise DisclosureError("rows/0/value", "NUL")
    salt, ref = secrets.token_bytes(SALT_BYTES), encode_base64url(secrets.token_bytes(REF_BYTES))
    day: date = keep_until.date()
    row: dict[str, Any] = {
        "ref": ref,
        "unit": publisher.removeprefix("/units/"),
        "subject": subject,
        "field": field,
        "salt": encode_base64url(salt),
        "value": value,
        "commitment": commit(salt, ref, value),
        "basis": basis,
        "keep_until": day,
    }
    try:
        disclosure = Disclosure(
            v=1,
            aud=settings.need("origin"),
            by=publisher,
            to=to,
            basis=basis,
            rows=(DisclosedRow.model_validate(row),),
        )
    except ValidationError as error:
        raise misformed(error) from None
    write_new(out, f"{disclosure.signed(key, settings.need('kid'))}\n".encode())
    typer.echo(json.dumps({"ref": ref, "commitment": row["commitment"]}, indent=1))
