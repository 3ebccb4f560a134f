"""``thidua log authority-keys``: the command that uses the root key to register the browser keys of the authority's staff."""

import json
from contextlib import closing
from datetime import datetime
from pathlib import Path
from typing import Annotated, Any

import typer

from services.tools.installation.key_files.root_key import (
    RootKey,
    find_pages_url,
    publisher_with_root_key,
)
from services.tools.refusals import describe_refusal
from thidua.cli.help import command_help
from thidua.cli.key_registering import confirm
from thidua.client.door_client import DoorClient, Publisher, Reply
from thidua.client.identity import DEFAULT_URL
from thidua.client.key_request import KeyRequest
from thidua.clock import parse_instant
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.refusals import Code


class KeyNotRegisteredError(RejectError):
    """The key registration was refused."""

    def __init__(self, kid: str, reply: Reply) -> None:
        super().__init__(concat(f"{kid}: ", describe_refusal(reply)))


class WrongKeyOwnerError(RejectError):
    """A key request names an owner other than the authority."""

    remedy = both(
        "Khóa của đơn vị do cơ quan chủ trì đăng ký trên bàn làm việc, hoặc bằng thidua key register.",
        "The authority registers units' keys on the desk, or with thidua key register.",
    )

    def __init__(self, owner: str, authority: str) -> None:
        super().__init__(
            concat(
                f"{owner}: ",
                both("không phải khóa của", "is not a key of"),
                f" {authority}; ",
                both("chưa gửi gì", "nothing was sent"),
            )
        )


@command_help(
    """
    Dùng khóa gốc đăng ký khóa cho cơ quan chủ trì.

    Cán bộ tạo khóa trong trình duyệt rồi gửi dòng đề nghị cho bạn; khóa gốc không rời máy này. Hãy đăng ký
    hai khóa để khóa này thu hồi được khóa kia. Khóa đã đăng ký được bỏ qua, nên có thể chạy lại lệnh.
    """
)
def authority_keys(
    lines: Annotated[
        list[str],
        typer.Argument(
            help=both(
                "Dòng đề nghị trên từng phiếu khóa, đặt trong ngoặc kép. Đăng ký ít nhất hai khóa.",
                "The request line from each key slip, in quotes. Register at least two.",
            )
        ),
    ],
    *,
    compared: Annotated[
        bool,
        typer.Option(
            "--compared",
            help=both(
                "Xác nhận đã đối chiếu mã kiểm tra và gửi.",
                "Confirm that the check codes were compared, and submit.",
            ),
        ),
    ] = False,
    home: Annotated[
        Path,
        typer.Option(
            help=both(
                "Thư mục của sổ, chứa founded.json và các khóa.",
                "The log's home folder, with founded.json and the keys.",
            ),
            envvar="THIDUA_HOME",
        ),
    ] = Path("thidua-home"),
    root_key: RootKey = None,
    url: Annotated[
        str,
        typer.Option(
            help=both("Địa chỉ cổng tiếp nhận.", "The door's address."), envvar="THIDUA_URL"
        ),
    ] = DEFAULT_URL,
) -> None:
    """
    Register the authority's staff keys with the root key.

    Staff create their keys in the browser and send you the request lines; the root key stays on this machine.
    Register two keys, so that one can revoke the other. Keys that are already registered are skipped, so the
    command can be repeated.
    """
    publisher = publisher_with_root_key(home, root_key, find_pages_url(url))
    requests = [KeyRequest.read(line, publisher.origin) for line in lines]
    for request in requests:
        if request.key.owner != publisher.source:
            raise WrongKeyOwnerError(request.key.owner, publisher.source)
    confirm(*requests, compared=compared)
    with closing(DoorClient(url)) as door:
        door.sign_in(publisher)
        publisher.heads["units"] = door.head(publisher.kid, "units")
        status = door.status()
        now = parse_instant(status["clock"]) if status.get("sandbox") else None
        done = [_register_keys(door, publisher, request, now) for request in requests]
    typer.echo(json.dumps({"registered": done}))


def _register_keys(
    door: DoorClient, publisher: Publisher, request: KeyRequest, now: datetime | None
) -> dict[str, Any]:
    data = request.data_by(publisher.source)
    jws = publisher.sign(
        data.TYPE,
        publisher.source.rpartition("/")[2],
        data.model_dump(mode="json"),
        time=now,
        event_id=f"register:{request.check_code}",
    )
    if door.rehearse(jws).document.get("code") == Code.DUPLICATE_ID:
        return {"kid": request.key.kid, "position": None}
    reply = door.send(jws)
    if reply.in_log:
        publisher.entered(data.TYPE, jws)
    if reply.outcome != "recorded":
        raise KeyNotRegisteredError(request.key.kid, reply)
    return {"kid": request.key.kid, "position": reply.document["position"]}
