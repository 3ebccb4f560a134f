"""
``thidua log replace-door-key``: the command that gives the door a new key and has its other keys revoked.

It stores no progress. Each run finds the remaining steps from the log and the key files.
"""

import json
import os
import shlex
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from itertools import count
from pathlib import Path
from typing import Annotated, Any, Final

import typer
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat, load_der_public_key

from services.backups.verified_log import verify_for_restore
from services.common.installation.door_key_files import DoorKeyFiles, public_key_in
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.suggestions import Installation, Suggestion
from services.tools.installation.key_files.root_key import (
    RootKey,
    find_pages_url,
    publisher_with_root_key,
)
from services.tools.keys.key_events import OWNER, publish_in_order, read_current_keys
from services.tools.options import HOME, Home, RedisUrl
from thidua.cli.answers import AsJson, show
from thidua.cli.help import command_help
from thidua.client.identity import DEFAULT_URL, of_form
from thidua.client.key_request import KeyRequest
from thidua.client.receipts import DOOR_KID
from thidua.contracts.units import KeyRevoked
from thidua.errors import RejectError
from thidua.language import both, concat, labelled
from thidua.signing.base64url import decode_base64url
lazy from thidua.client.door_client import Publisher
lazy from thidua.deciding.registry import Key

_REASON: Final = "Thay khóa của cổng tiếp nhận"
_RESTART_UNDER_COMPOSE: Final = "make up && deploy/admin compose restart door"


class KeyNameUsedError(RejectError):
    """The log already has a key of this name, which the door cannot use."""

    def __init__(self, kid: str, unused: str) -> None:
        super().__init__(
            concat(
                f"{kid}: ",
                both(
                    f"tên này đã dùng cho khóa khác hoặc khóa đã hết hiệu lực; hãy chạy lại với {unused}",
                    f"this name belongs to another key, or to one that is no longer active; run this again with {unused}",
                ),
            )
        )


@dataclass(frozen=True, slots=True)
class _Unsigned:
    """The events that the authority has yet to sign."""

    registration: KeyRequest | None = None
    revocations: tuple[KeyRevoked, ...] = ()


@command_help(
    """
    Thay khóa của cổng tiếp nhận.

    Lệnh tạo khóa Ed25519 và in những gì cơ quan chủ trì cần ký để đăng ký khóa đó và thu hồi các khóa khác
    của cổng. Ký xong, hoặc khi bị gián đoạn, hãy chạy lại: khóa được cài khi sổ đã ghi nhận.
    """
)
def replace_door_key(
    kid: Annotated[
        str,
        typer.Argument(
            help=both(
                "Tên khóa mới, như services/door-2. Nêu lại đúng tên đó để làm tiếp.",
                "The new key's name, such as services/door-2. Give the same name to continue.",
            ),
            show_default=False,
        ),
    ],
    *,
    yes: Annotated[
        bool,
        typer.Option(
            "--yes",
            help=both(
                "Ký các sự kiện của cơ quan chủ trì bằng khóa gốc.",
                "Sign the authority's events with the root key.",
            ),
        ),
    ] = False,
    suspect_from: Annotated[
        datetime | None,
        typer.Option(
            formats=["%Y-%m-%d"],
            help=both(
                "Ngày mà từ đó người khác có thể đã dùng khóa cũ.",
                "The day from which others may have used the old key.",
            ),
        ),
    ] = None,
    home: Home = HOME,
    root_key: RootKey = None,
    url: Annotated[
        str,
        typer.Option(
            help=both("Địa chỉ cổng tiếp nhận, dùng với --yes.", "The door's address, for --yes."),
            envvar="THIDUA_URL",
        ),
    ] = DEFAULT_URL,
    archive: Annotated[
        Path,
        typer.Option(
            help=both("Thư mục kho lưu.", "The archive's folder."), envvar="THIDUA_ARCHIVE_DIR"
        ),
    ] = Path("thidua-archive"),
    redis_url: RedisUrl = None,
    as_json: AsJson = False,
) -> None:
    """
    Replace the door's key.

    Makes an Ed25519 key, and prints what the authority must sign to register it and to revoke the door's
    other keys. Run it again afterwards, or after an interruption: it installs the key once the log has
    recorded it.
    """
    of_form("kid", kid)
    record, files = GenesisRecord.read(home), DoorKeyFiles(home / "keys")
    root = publisher_with_root_key(home, root_key, find_pages_url(url)) if yes else None
    log = verify_for_restore(archive, record.policy())
    keys = read_current_keys(log, redis_url)
    _check_name(kid, keys, files)

    def find_unsigned() -> _Unsigned:
        day = suspect_from.date() if suspect_from else None
        # Every other key, because a thief can register further ones with the leaked key.
        revocations = tuple(
            KeyRevoked(kid=key.kid, reason=_REASON, suspect_from=day)
            for key in keys.values()
            if (key.owner, key.status) == (OWNER, "active") and key.kid != kid
        )
        if kid in keys:
            return _Unsigned(None, revocations)
        request = KeyRequest.of(files.prepare(kid), origin=record.origin, owner=OWNER, kid=kid)
        return _Unsigned(request, revocations)

    unsigned = find_unsigned()
    if root is not None and unsigned != _Unsigned():
        _publish(unsigned, root, url)
        keys = read_current_keys(log, redis_url)
        _check_name(kid, keys, files)
        unsigned = find_unsigned()
    if kid in keys and keys[kid].spki != public_key_in(files.current):
        files.install(kid)
    request = unsigned.registration
    document = {
        "kid": kid,
        "spki": request.key.spki if request else keys[kid].spki,
        "installed": request is None,
        "register": request and {"line": request.line, "check_code": request.check_code},
        "revoke": [_event_file(data, record.authority) for data in unsigned.revocations],
    }
    installation = Installation.from_environment(os.environ)  # noqa: TID251 - describes this process
    lines = [
        *_format_unsigned(unsigned, record.authority),
        *(() if request else _format_installed(keys[kid], _unused_name(keys), installation)),
    ]
    show(document, lines, as_json=as_json)


def _check_name(kid: str, keys: Mapping[str, Key], files: DoorKeyFiles) -> None:
    """Raise :class:`KeyNameUsedError` unless *kid* is unused or names a replacement that this folder has begun."""
    key = keys.get(kid)
    if key is None:
        return
    is_ours = key.spki in map(public_key_in, (files.pending(kid), files.current))
    # The first key is not a replacement, so naming it must not report success.
    if not is_ours or (key.owner, key.status) != (OWNER, "active") or kid == DOOR_KID:
        raise KeyNameUsedError(kid, _unused_name(keys))


def _unused_name(keys: Mapping[str, Key]) -> str:
    return next(name for number in count(2) if (name := f"{DOOR_KID}-{number}") not in keys)


def _publish(unsigned: _Unsigned, root: Publisher, url: str) -> None:
    registration = [unsigned.registration.data_by(root.source)] if unsigned.registration else []
    publish_in_order([*registration, *unsigned.revocations], root, url)


def _event_file(data: KeyRevoked, authority: str) -> dict[str, Any]:
    """Return the content of a file for ``thidua event send``."""
    fields = data.model_dump(mode="json", exclude_defaults=True)
    return {"type": data.TYPE, "subject": authority, "data": fields}


def _format_unsigned(unsigned: _Unsigned, authority: str) -> Iterator[str]:
    if unsigned == _Unsigned():
        return
    yield both(
        "CHƯA XONG: cơ quan chủ trì cần ký bằng khóa của mình",
        "NOT FINISHED: the authority must sign with its own key",
    )
    if request := unsigned.registration:
        yield concat(
            both("Đăng ký khóa mới", "register the new key"),
            "; ",
            both("mã kiểm tra", "check code"),
            f" {request.check_code}:",
        )
        yield f"  thidua key register {shlex.quote(request.line)} --authority {authority}"
    for number, data in enumerate(unsigned.revocations, 1):
        name = f"thu-hoi-{number}.json"
        yield concat(
            both("Thu hồi", "revoke"),
            f" {data.kid}: ",
            both(f"lưu dòng sau vào {name} rồi gửi", f"save this line as {name}, then send it"),
            ":",
        )
        yield f"  {json.dumps(_event_file(data, authority), ensure_ascii=False)}"
        yield f"  thidua event send {name}"
    yield both("Sau đó chạy lại đúng lệnh này.", "Then run this same command again.")
    yield both(
        "Có khóa gốc ở đây thì chỉ cần thêm --yes.", "If the root key is here, add --yes instead."
    )


def _format_installed(key: Key, unused: str, installation: Installation) -> Iterator[str]:
    yield labelled(both("ĐÃ ĐẶT KHÓA", "INSTALLED"), 26, f"{key.kid}")
    yield concat(
        "1. ",
        both(
            "Khởi động lại nếu chưa làm, để cổng dùng khóa này",
            "restart, unless you have, so that the door uses it",
        ),
        ":",
    )
    if installation.is_compose:
        yield f"  {_RESTART_UNDER_COMPOSE}"
    elif installation.data is not None:
        yield concat(
            "  ",
            both("dừng rồi chạy lại", "stop and start"),
            ": thidua serve (systemd: sudo systemctl restart thidua)",
        )
    yield concat(
        "2. ", both("Sao lại khóa, rồi sao lưu", "copy the keys again, then make a backup"), ":"
    )
    yield f"  {installation.command(Suggestion.COPY_KEYS)}"
    yield f"  {installation.command(Suggestion.RUN_BACKUPS)}"
    yield concat(
        "3. ", both("Gửi khóa công khai cho các phần mềm", "give programs the public key"), ":"
    )
    yield f"  {key.spki}"
    yield concat(
        "   ", both("dạng PEM, cho các mẫu", "as PEM, for the samples"), " (THIDUA_DOOR_KEY):"
    )
    public = load_der_public_key(decode_base64url(key.spki))
    yield public.public_bytes(Encoding.PEM, PublicFormat.SubjectPublicKeyInfo).decode().rstrip()
    yield both(
        f"Muốn thay cả khóa này, chạy lệnh với {unused}.",
        f"To replace this key too, run the command with {unused}.",
    )
