"""``thidua key invite``: an invitation for a unit's program or clerk to register a key."""

from contextlib import closing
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
    document_of,
    identity,
    line_of,
    note,
    note_delivery,
    outcome_of,
    show,
)
from thidua.cli.help import command_help
from thidua.client.identity import SettingValueError, of_form
from thidua.client.invitation_link import InvitationLink
from thidua.language import both


@command_help(
    """
    Mời một đơn vị: in đường dẫn dùng cho `thidua key join`.

    Hãy ký bằng khóa của cơ quan chủ trì. Đường dẫn là bí mật, dùng được một lần trong 7 ngày, và cũng mở được bằng
    trình duyệt.

    Mã thoát 0: đã mời; 3: bị từ chối; 7: giấy mời còn trong hộp gửi, chỉ dùng được sau khi gửi xong.
    """,
    examples=["thidua key invite LCA > link.txt"],
)
def invite(
    unit: Annotated[
        str, typer.Argument(help=both("Mã đơn vị, như LCA.", "The unit's code, such as LCA."))
    ],
    *,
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
    Invite a unit: print a link for `thidua key join`.

    Sign with a key of the authority. The link is secret, works once within 7 days, and also opens in a browser.

    Exit 0: invited; 3: refused; 7: the invitation waits in the outbox, and works once it is delivered.
    """
    settings = identity(
        key_file=key_file, kid=kid, source=source, origin=origin, url=url, outbox=outbox
    )
    signer = settings.need("source")
    if not signer.startswith("/authorities/"):
        raise SettingValueError("source", "/authorities/…", signer)
    owner = f"/units/{unit}"
    of_form("source", owner)
    link = InvitationLink()
    data = link.to_invitation_for(settings.need("origin"), owner)
    client = settings.client(wait=wait)
    with closing(client.door):
        item = client.publish(data.TYPE, signer.rpartition("/")[2], data)
    code = outcome_of([item])
    address = link.url(settings.url) if code in (Exit.GOOD, Exit.UNAVAILABLE) else None
    if not as_json:
        note(line_of(item))
    note_delivery(client)
    show(
        {"link": address, "event": document_of(item)}, [address] if address else [], as_json=as_json
    )
    raise typer.Exit(code)
