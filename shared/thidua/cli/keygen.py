"""``thidua keygen``: generation of a publisher's key pair."""

import json
import sys
from pathlib import Path
from typing import Annotated

import typer

from thidua.cli.answers import note
from thidua.cli.help import command_help
from thidua.cli.keys import write_key
from thidua.client.identity import of_form
from thidua.client.key_request import KeyRequest
from thidua.client.receipts import DOOR
from thidua.deciding.log_index import service_source
from thidua.language import both, concat
from thidua.signing import Algorithm, SigningKey, possession_proof


@command_help(
    """
    Tạo khóa ký.

    Nếu có giấy mời, hãy dùng `thidua key join` thay cho lệnh này.

    Lệnh in khóa công khai và bằng chứng giữ khóa. Hãy gửi kết quả đó cho cơ quan chủ trì để đăng ký bằng
    `thidua key register`, và giữ kín tệp khóa. Sau đó gửi sự kiện bằng `thidua event send`.
    """,
    examples=[
        "thidua keygen lca.pem --kid LCA/2026-1 --owner /units/LCA \\",
        "  --origin so.example.vn/p0 > lca.json",
    ],
)
def keygen(
    path: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Tệp mới cho khóa riêng; không ghi đè tệp đã có.",
                "New file for the private key; an existing one is never overwritten.",
            )
        ),
    ],
    kid: Annotated[
        str,
        typer.Option(
            help=both(
                "Tên khóa, như LCA/2021-1; mỗi tên chỉ dùng một lần.",
                "The key's name, such as LCA/2021-1; it can never be reused.",
            )
        ),
    ],
    origin: Annotated[
        str,
        typer.Option(
            help=both(
                "Tên sổ sẽ dùng khóa; hỏi cơ quan chủ trì.",
                "The name of the log that the key is for; ask the authority.",
            )
        ),
    ],
    alg: Annotated[
        Algorithm | None,
        typer.Option(
            help=both(
                "Mặc định: ES256, dùng được trên mọi nền tảng; EdDSA cho cổng tiếp nhận.",
                "Default: ES256, which works on every platform; EdDSA for the door.",
            )
        ),
    ] = None,
    owner: Annotated[
        str | None,
        typer.Option(
            help=both(
                "Chủ khóa, như /units/LCA. In thêm dòng dùng cho thidua key register.",
                "The key's owner, such as /units/LCA. Also prints the line for thidua key register.",
            )
        ),
    ] = None,
) -> None:
    """
    Generate a signing key.

    If you have an invitation, use `thidua key join` instead.

    Prints the public key and the proof of possession. Send that output to the authority, which registers it
    with `thidua key register`, and keep the key's file private. Then publish with `thidua event send`.
    """
    of_form("kid", kid)
    of_form("origin", origin)
    is_for_door = owner == service_source(DOOR)
    if is_for_door and alg not in (None, Algorithm.EDDSA):
        note(
            both(
                "Các chương trình mẫu chỉ kiểm được biên nhận của khóa EdDSA.",
                "The sample programs can check only the receipts of an EdDSA key.",
            )
        )
    key = SigningKey.generate(alg or (Algorithm.EDDSA if is_for_door else Algorithm.ES256))
    request_fields = {}
    if owner is not None:
        of_form("source", owner)
        request = KeyRequest.of(key, origin=origin, owner=owner, kid=kid)
        request_fields = {"line": request.line, "check_code": request.check_code}
    write_key(path, key)
    output = {
        "kid": kid,
        "alg": key.verifying_key.alg.value,
        "spki": key.verifying_key.spki,
        "proof": possession_proof(key, origin, kid),
        **request_fields,
    }
    typer.echo(json.dumps(output, indent=1))
    if request_fields and not sys.stdout.isatty():
        note(concat(both("Mã kiểm tra", "Check code"), ": ", request_fields["check_code"]))
        note(
            both(
                f"Giữ kín {path}. Gửi kết quả của lệnh cho cơ quan chủ trì và đọc mã kiểm tra qua điện thoại. Khóa chỉ dùng được sau khi đăng ký.",
                f"Keep {path} private. Send this command's output to the authority, and read out the check code by telephone. The key works only once it is registered.",
            )
        )
