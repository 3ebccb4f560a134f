"""``thidua log authority-keys``: the root key registers the keys with which the authority's people sign in the browser."""

from __future__ import annotations

import json
from contextlib import closing
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any

import typer

from services.tools.operations.judge_version import speaker_of
from thidua.cli.key_registering import confirm
from thidua.client.door_client import DoorClient
from thidua.client.identity import DEFAULT_URL
from thidua.client.key_request import KeyRequest
from thidua.clock import parse_instant
from thidua.errors import RejectError
from thidua.refusals import Code

if TYPE_CHECKING:
    from datetime import datetime

    from thidua.client.door_client import Publisher, Reply


class NotRegisteredError(RejectError):
    """The log did not take a key, and why."""

    def __init__(self, kid: str, reply: Reply) -> None:
        told = reply.document
        super().__init__(
            f"{kid}: {told.get('detail_vi') or reply.outcome} / {told.get('detail_en') or reply.outcome}"
        )


class OtherOwnerError(RejectError):
    """A line asks for a key that is not the authority's."""

    remedy = (
        "Khóa của đơn vị do cơ quan chủ trì đăng ký trên bàn làm việc, hoặc bằng thidua key register. / "
        "The authority registers units' keys on the desk, or with thidua key register."
    )

    def __init__(self, given: str, authority: str) -> None:
        super().__init__(
            f"{given}: không phải khóa của / is no key of {authority}; chưa gửi gì / nothing was sent"
        )


def authority_keys(
    lines: Annotated[
        list[str],
        typer.Argument(
            help="The lines from the keys' slips, each in quotes: two of them at least."
        ),
    ],
    *,
    compared: Annotated[
        bool, typer.Option("--compared", help="The check codes were compared: sign and send.")
    ] = False,
    home: Annotated[
        Path,
        typer.Option(
            help="Folder that the log was founded from: founded.json and keys.",
            envvar="THIDUA_HOME",
        ),
    ] = Path("thidua-home"),
    root_key: Annotated[
        Path | None, typer.Option(help="The authority's root key; else HOME/keys/root.pem.")
    ] = None,
    url: Annotated[
        str, typer.Option(help="The door's address.", envvar="THIDUA_URL")
    ] = DEFAULT_URL,
) -> None:
    """
    Đăng ký khóa cho người của cơ quan chủ trì, bằng khóa gốc. / Register keys of the authority's people by the root key.

    They make their keys in the browser and send their lines; the root key stays on this machine. Register two, so that
    one can revoke the other. A key that is registered already is left out, so the command may be repeated.
    """
    speaker = speaker_of(home, root_key)
    requests = [KeyRequest.read(line, speaker.origin) for line in lines]
    for request in requests:
        if request.key.owner != speaker.source:
            raise OtherOwnerError(request.key.owner, speaker.source)
    confirm(*requests, compared=compared)
    with closing(DoorClient(url)) as door:
        speaker.heads["units"] = door.head(speaker.kid, "units")
        status = door.status()
        now = parse_instant(status["clock"]) if status.get("sandbox") else None
        done = [_register(door, speaker, request, now) for request in requests]
    typer.echo(json.dumps({"registered": done}))


def _register(
    door: DoorClient, speaker: Publisher, request: KeyRequest, now: datetime | None
) -> dict[str, Any]:
    data = request.data_by(speaker.source)
    jws = speaker.sign(
        data.TYPE,
        speaker.source.rpartition("/")[2],
        data.model_dump(mode="json"),
        time=now,
        event_id=f"register:{request.check_code}",
    )
    if door.rehearse(jws).document.get("code") == Code.DUPLICATE_ID:
        return {"kid": request.key.kid, "position": None}
    reply = door.send(jws)
    if reply.in_log:
        speaker.entered(data.TYPE, jws)
    if reply.outcome != "recorded":
        raise NotRegisteredError(request.key.kid, reply)
    return {"kid": request.key.kid, "position": reply.document["position"]}
