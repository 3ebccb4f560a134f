"""``thidua key register``: registration of a new key from its request line, after two people compare its check code."""

import json
from contextlib import closing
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
    identity,
    note,
)
from thidua.cli.custody import finish, publish
from thidua.cli.help import command_help
from thidua.cli.terminal import localised
from thidua.client.key_request import KeyRequest
from thidua.given_files import read_file
from thidua.language import both, concat
from thidua.text_files import as_utf8

Line = Annotated[
    str,
    typer.Argument(
        help=both(
            "Dòng trên phiếu khóa, đặt trong ngoặc kép, hoặc tệp chứa kết quả của thidua keygen.",
            "The line from the key's slip, in quotes, or a file with the output of thidua keygen.",
        ),
        show_default=False,
    ),
]


@command_help(
    """
    Đăng ký khóa mới theo dòng trên phiếu khóa.

    Cơ quan chủ trì đăng ký khóa đầu tiên của đơn vị; sau đó đơn vị tự đăng ký được các khóa khác. Hãy gọi
    điện cho chủ khóa để đối chiếu mã kiểm tra: dòng bị tráo trên đường gửi sẽ có mã khác.

    --key-file, --kid và --source là của khóa đã đăng ký dùng để ký, không phải của khóa mới. Với sổ mới của
    `thidua serve`, hãy ký bằng khóa gốc như ở ví dụ thứ hai.
    """,
    examples=[
        "thidua key register lca.json --authority BVHTTDL",
        (
            "thidua admin --data thidua-data key register office.json \\\n"
            "    --authority BVHTTDL --source /authorities/BVHTTDL --kid BVHTTDL/root \\\n"
            "    --key-file thidua-data/secrets/founding/keys/root.pem \\\n"
            '    --outbox "$(mktemp -d)"'
        ),
    ],
)
def register(
    line: Line,
    *,
    authority: Annotated[
        str,
        typer.Option(
            help=both(
                "Mã cơ quan chủ trì có chủ khóa trong danh sách đơn vị.",
                "Code of the authority whose registry lists the key's owner.",
            )
        ),
    ],
    compared: Annotated[
        bool,
        typer.Option(
            "--compared",
            help=both(
                "Đã đối chiếu mã kiểm tra: ký và gửi.",
                "The check code was compared: sign and send.",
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
    Register a new key from the request line on its key slip.

    The authority registers a unit's first key; the unit can then register further keys itself. Call the key's
    owner and compare the check code that is shown: a line that was replaced in transit has a different code.

    --key-file, --kid and --source name the registered key that signs, not the new one. On a new log of
    `thidua serve`, sign with the root key, as in the second example.
    """
    settings = identity(
        key_file=key_file, kid=kid, source=source, origin=origin, url=url, outbox=outbox
    )
    request = KeyRequest.read(_read_request_line(line), settings.need("origin"))
    confirm(request, compared=compared)
    data = request.data_by(settings.need("source"))
    client = settings.client(wait=wait)
    with closing(client.door):
        item = publish(client, authority, data, f"register:{request.check_code}")
    finish(item, as_json=as_json)


def _read_request_line(argument: str) -> str:
    """Return the request line from a ``keygen`` output file, or the argument itself if it is not such a file."""
    try:
        return str(json.loads(as_utf8(read_file(Path(argument))))["line"])
    except OSError, ValueError, LookupError, TypeError:
        return argument


def confirm(*requests: KeyRequest, compared: bool) -> None:
    """Print each key's owner and check code, and exit unless the user confirms that the codes were compared."""
    for request in requests:
        key = request.key
        use = both("ký", "signs") if key.use == "sign" else both("soạn", "prepares")
        code = concat(both("mã kiểm tra", "check code"), " ", request.check_code)
        note(concat(f"{key.owner}\t{key.kid}\t", use, "\t", code))
    question = both(
        "Đã gọi điện và so mã: trùng khớp?",
        "Did you compare the codes by telephone, and do they match?",
    )
    if not compared and not typer.confirm(localised(question), err=True):
        note(both("Chưa gửi gì.", "Nothing was sent."))
        raise typer.Exit(Exit.GOOD)
