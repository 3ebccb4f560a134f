"""``thidua key rotate``: replacement of a signing key. The old key stays in use until the log records the change."""

from contextlib import closing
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
    Wait,
    document_of,
    identity,
    line_of,
    note,
    note_delivery,
    outcome_of,
    show,
    typed_passphrase,
)
from thidua.cli.help import command_help
from thidua.cli.invite import invite
from thidua.cli.join import join
from thidua.cli.key_leaks import leaked
from thidua.cli.key_registering import register
from thidua.cli.private_files import write_new
from thidua.client.identity import Identity, change_settings, of_form, read_key
from thidua.client.outbox import State
from thidua.contracts import SERVICES
from thidua.contracts.units import KeyRotated
from thidua.language import both, concat
from thidua.ownership import copy_owner
from thidua.signing import Algorithm, SigningKey, possession_proof
lazy from thidua.client.door_client import DoorClient

app = typer.Typer(
    help=both(
        "Mời, tham gia theo giấy mời; đăng ký, thay khóa, báo lộ khóa.",
        "Invite or join; register, replace or report a key.",
    ),
    no_args_is_help=True,
)


def write_key(path: Path, key: SigningKey) -> None:
    """Write a private key to a new owner-only file; exit with code 2 if the file exists or cannot be written."""
    write_new(path, key.to_pem())


app.command("invite")(invite)
app.command("join")(join)
app.command("register")(register)
app.command("leaked")(leaked)


@app.command("rotate")
@command_help(
    """
    Thay khóa: khóa cũ ký bàn giao cho khóa mới.

    Khóa cũ vẫn được dùng đến khi sổ ghi nhận việc thay, và cả hai tệp được giữ lại. Nếu mất kết nối, chạy lại
    để làm tiếp.
    """
)
def rotate(
    new_key_file: Annotated[
        Path,
        typer.Argument(
            help=both(
                "Khóa riêng mới; được tạo nếu chưa có tệp.",
                "The new private key; generated if the file does not exist.",
            )
        ),
    ],
    *,
    new_kid: Annotated[
        str,
        typer.Option(
            help=both(
                "Tên khóa mới; mỗi tên chỉ dùng một lần.",
                "The new key's name; it can never be reused.",
            )
        ),
    ],
    authority: Annotated[
        str,
        typer.Option(
            help=both(
                "Mã cơ quan chủ trì đã đăng ký khóa.",
                "Code of the authority whose registry holds the key.",
            )
        ),
    ],
    alg: Annotated[
        Algorithm,
        typer.Option(help=both("Thuật toán của khóa được tạo.", "Algorithm for a generated key.")),
    ] = Algorithm.ES256,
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
    Replace the signing key; the old key signs the change.

    The old key stays in use until the log has recorded the change, and both files are kept. If the connection
    drops, run the command again to resume.
    """
    settings = identity(
        key_file=key_file, kid=kid, source=source, origin=origin, url=url, outbox=outbox
    )
    of_form("kid", new_kid)
    client = settings.client(wait=wait)
    event_id = f"rotate:{new_kid}"[:64]
    rotation = next((item for item in client.outbox.items if item.id == event_id), None)
    with closing(client.door):
        if rotation is not None:
            rotation = client.confirmed(rotation)
        if rotation is None:
            if not new_key_file.exists():
                write_key(new_key_file, SigningKey.generate(alg))
                copy_owner(Path(settings.need("key_file")).expanduser(), new_key_file)
            flushed = client.flush()
            if flushed.unsent:
                note_delivery(client)
                note(
                    both(
                        "Hãy gửi hết hộp gửi bằng khóa cũ trước",
                        "send the unsent events with the old key first",
                    )
                )
                raise typer.Exit(Exit.UNAVAILABLE)
            new_key = read_key(new_key_file, typed_passphrase)
            public = new_key.verifying_key
            data = {
                "kid": settings.need("kid"),
                "new_kid": new_kid,
                "alg": public.alg.value,
                "spki": public.spki,
                "proof": possession_proof(new_key, settings.need("origin"), new_kid),
                "heads": _fetch_last_event_per_service(client.door, settings.need("kid")),
            }
            rotation = client.publish(KeyRotated.TYPE, authority, data, event_id=event_id)
        elif rotation.is_unsent:
            client.flush()
            rotation = client.outbox.item(rotation.n)
    if rotation.is_unsent:
        note_delivery(client)
    show({"event": document_of(rotation)}, [line_of(rotation)], as_json=as_json)
    if rotation.state is State.RECORDED:
        _switch_settings_to_new_key(settings, new_key_file, new_kid)
    raise typer.Exit(outcome_of([rotation]))


def _fetch_last_event_per_service(door: DoorClient, kid: str) -> list[dict[str, Any]]:
    """Fetch the last event that the outgoing signing key sent to each service, in preparation for replacing that key."""
    heads = {service: door.head(kid, service) for service in SERVICES}
    return [
        {"service": service, "seq": head.seq, "hash": head.hash}
        for service, head in heads.items()
        if head.seq
    ]


def _switch_settings_to_new_key(settings: Identity, new_key_file: Path, new_kid: str) -> None:
    """Write the new key to the settings file that named the old one, or print which settings to change."""
    files = {settings.files.get(name) for name in ("key_file", "kid")}
    [path, *more] = files
    if path is None or more:
        note(
            concat(
                both("Từ nay dùng", "from now on use"),
                f": --key-file {new_key_file} --kid {new_kid}",
            )
        )
        return
    key_file = new_key_file.resolve()
    folder = path.parent.resolve()
    # A relative path still holds after the folder is moved.
    if key_file.is_relative_to(folder):
        key_file = key_file.relative_to(folder)
    change_settings(path, {"key_file": str(key_file), "kid": new_kid})
    note(f"{path}: key_file, kid → {new_kid}")
