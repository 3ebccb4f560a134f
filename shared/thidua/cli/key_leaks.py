"""``thidua key leaked``: the report of a leaked key, and the revocation of what came from it."""

from contextlib import closing
from datetime import date, datetime
from hashlib import sha256
from http import HTTPStatus
from typing import Annotated, Final

import typer
from pydantic import TypeAdapter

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
    document_of,
    identity,
    line_of,
    note,
    outcome_of,
    show,
)
from thidua.cli.custody import publish
from thidua.cli.help import command_help
from thidua.client.answers import has_fields
from thidua.client.door_client import DoorBusyError, DoorClient
from thidua.client.key_leak import Credential, KeyLeak
from thidua.contracts.units import KeyRevoked
from thidua.language import both, concat

_NOTES: Final = {
    "recorded": both("Sổ đã ghi nhận việc lộ khóa này.", "The log already has this leak."),
    "needs-judge-version": (
        both(
            "Khóa đã hết hiệu lực; để đánh dấu những gì khóa đã ký, hãy chạy thidua log judge-version trước.",
            "The key has already ended; to mark what it signed, first run thidua log judge-version.",
        )
    ),
}


@command_help(
    """
    Báo lộ khóa và xem những gì sinh ra từ khóa đó.

    Danh sách gồm các khóa, giấy mời và mã xem được tạo bằng khóa đó kể từ ngày đã nêu. Một số có thể do chính
    chủ khóa tạo, nên ngoài giấy mời chưa dùng, lệnh chỉ thu hồi những gì nêu bằng --revoke.
    """
)
def leaked(
    leaked_kid: Annotated[
        str,
        typer.Argument(
            help=both(
                "Tên khóa bị lộ, kể cả khi đã thay hoặc đã thu hồi.",
                "The leaked key's name, even if it was rotated or revoked.",
            )
        ),
    ],
    *,
    since: Annotated[
        datetime,
        typer.Option(
            formats=["%Y-%m-%d"],
            help=both(
                "Ngày mà từ đó người khác có thể đã dùng khóa.",
                "The day from which others may have used it.",
            ),
        ),
    ],
    revoke: Annotated[
        list[str] | None,
        typer.Option(
            help=both(
                "Khóa, giấy mời hoặc mã xem trong danh sách cần thu hồi cùng; có thể nêu nhiều lần.",
                "A listed key, invitation or read token to revoke too; can be repeated.",
            )
        ),
    ] = None,
    yes: Annotated[
        bool,
        typer.Option(
            "--yes",
            help=both(
                "Ký và gửi; nếu không thì chỉ liệt kê.", "Sign and send; otherwise only list."
            ),
        ),
    ] = False,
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
    Report a leaked key and list what came from it.

    The list has the keys, invitations and read tokens that were made with it since that day. The rightful
    holder may have made some of them, so only those given with --revoke are revoked, besides its unused
    invitations.
    """
    settings = identity(
        key_file=key_file, kid=kid, source=source, origin=origin, url=url, outbox=outbox
    )
    chosen = set(revoke or ())
    client = settings.client(wait=wait)
    items = []
    with closing(client.door):
        leak = _fetch_leak(client.door, leaked_kid, since.date())
        if unknown := chosen - {credential.id for credential in leak.credentials}:
            raise typer.BadParameter(
                concat(
                    f"{min(unknown)}: ",
                    both(
                        "không có trong danh sách, hãy chạy lại mà không có --revoke để xem",
                        "is not in the list; run without --revoke to see it",
                    ),
                ),
                param_hint="--revoke",
            )
        events = leak.revocations(chosen) if yes else []
        # The signing key can sign nothing after its own revocation.
        events.sort(
            key=lambda event: (
                isinstance(event[1], KeyRevoked) and event[1].kid == settings.need("kid")
            )
        )
        for subject, data in events:
            digest = sha256(data.model_dump_json().encode()).hexdigest()
            items.append(publish(client, subject, data, f"leak:{digest[:24]}"))
    document = TypeAdapter(KeyLeak).dump_python(leak, mode="json")
    lines = [_describe(credential) for credential in leak.credentials]
    show(
        document | {"events": [document_of(item) for item in items]},
        [*lines, *map(line_of, items)],
        as_json=as_json,
    )
    if not lines:
        note(
            both(
                "Không có gì sinh ra từ khóa này từ ngày đó.",
                "Nothing came from this key since that day.",
            )
        )
    if leak.report in _NOTES:
        note(_NOTES[leak.report])
    if not yes:
        note(both("Chưa gửi gì; thêm --yes để ký.", "Nothing was sent; add --yes to sign."))
    elif leak.report == "needs-judge-version":
        raise typer.Exit(Exit.REFUSED)
    raise typer.Exit(outcome_of(items))


def _fetch_leak(door: DoorClient, kid: str, since: date) -> KeyLeak:
    reply = door.request(
        "GET", "/v1/key-leak", has_fields("data"), params={"kid": kid, "since": since.isoformat()}
    )
    if reply.status == HTTPStatus.NOT_FOUND:
        raise typer.BadParameter(
            concat(
                f"{kid}: ",
                both("không có khóa này, xem", "no such key, see"),
                f" {door.url}/v1/keys",
            )
        )
    if reply.status != HTTPStatus.OK:
        raise DoorBusyError(
            door.url, str(reply.document.get("code", reply.status)), reply.retry_after
        )
    return TypeAdapter(KeyLeak).validate_python(reply.document["data"])


def _describe(credential: Credential) -> str:
    state = (
        both("thu hồi được", "revocable")
        if credential.is_revocable
        else both("đã hết hiệu lực", "ended")
    )
    return concat(
        f"{credential.kind}\t{credential.id}\t{credential.holder}\t{credential.created}\t", state
    )
