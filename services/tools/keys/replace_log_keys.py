"""``thidua log replace-keys``: the command that gives the log a new key fingerprint, and lists the steps that remain."""

import os
import shlex
from collections.abc import Container, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Annotated

import typer

from services.archive.store import ArchiveLockedError, SealedLog
from services.common.installation.door_key_files import public_key_in
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.home_folder import POLICY_FILE
from services.common.installation.retired_secrets import TASK, RetiredSecrets, hash_passwords
from services.common.installation.suggestions import (
    Installation,
    Suggestion,
    operator_command,
    with_commands,
)
from services.tools.installation.new_log import SIGNING_SERVICES
from services.tools.keys.key_replacement import KeyReplacement, describe_last_replacement
from services.tools.keys.root_grants import RootGrants
from services.tools.options import HOME, Fingerprint, Home, parse_fingerprint_option
from services.tools.restoring.steps.committed_log import configured_commit_point
from thidua.cli.answers import AsJson, show
from thidua.cli.help import command_help
from thidua.cli.progress import progress_bar
from thidua.client.key_request import KeyRequest
from thidua.client.receipts import DOOR
from thidua.deciding.log_index import service_key_id, service_source
from thidua.errors import RejectError
from thidua.language import both, concat, labelled
from thidua.signing import SigningKey
from thidua.tlog.key_fingerprint import key_fingerprint
lazy from services.backups.verified_log import LogToRestore


class StillRunningError(RejectError):
    """The archive's process is running, and would go on signing with the old key."""

    remedy = both(
        "Hãy dừng thidua serve, hoặc chạy make down, rồi chạy lại.",
        "Stop thidua serve, or run make down, then run this again.",
    )

    def __init__(self) -> None:
        super().__init__(
            both("hệ thống đang chạy; chưa đổi gì", "the system is running; nothing was changed")
        )


@dataclass(frozen=True, slots=True)
class _Remaining:
    """What the archive and the files show to be undone: keys to register, keys to end, and passwords to change."""

    registrations: list[KeyRequest]
    root_kids: list[str]
    door_kids: list[str]
    next_door_kid: str
    passwords: list[str]
    grants: RootGrants


@command_help(
    """
    Cấp cho sổ khóa mới và mã nhận dạng mới.

    Dùng khi mất khóa; khi có người biết khóa đã nghỉ việc, hãy dùng thidua replace-keys. Hãy dừng hệ thống trước. Lệnh kiểm
    tra kho lưu, ký lại các mã xác nhận, tạo khóa cho dịch vụ nào bị mất khóa, rồi in các bước còn lại. Nếu bị gián
    đoạn, hãy chạy lại.
    """,
    examples=["thidua admin --data thidua-data log replace-keys --yes"],
)
def replace_keys(
    *,
    yes: Annotated[
        bool,
        typer.Option(
            "--yes",
            help=both(
                "Thay khóa; nếu không có, chỉ in các bước còn lại của lần thay trước.",
                "Replace the key; otherwise only print what remains of the last replacement.",
            ),
        ),
    ] = False,
    fingerprint: Fingerprint = None,
    home: Home = HOME,
    archive: Annotated[
        Path,
        typer.Option(
            help=both("Thư mục kho lưu.", "The archive's folder."), envvar="THIDUA_ARCHIVE_DIR"
        ),
    ] = Path("thidua-archive"),
    secrets: Annotated[
        Path | None,
        typer.Option(
            help=both(
                "Thư mục mật khẩu, như deploy/secrets.",
                "The folder of passwords, such as deploy/secrets.",
            ),
            envvar="THIDUA_SECRETS_DIR",
        ),
    ] = None,
    as_json: AsJson = False,
) -> None:
    """
    Give the log a new key and key fingerprint.

    Use it when keys are lost; when somebody who knew them has left, use thidua replace-keys. Stop the system first.
    It verifies the archive, countersigns its notes, makes any missing key of a service, and prints the steps that
    remain. After an interruption, run it again.
    """
    paper = parse_fingerprint_option(fingerprint)
    record, sealed = GenesisRecord.read(home), SealedLog(archive)
    with ExitStack() as stack:
        if yes:
            try:
                stack.enter_context(sealed.lock_out_writers())
            except ArchiveLockedError:
                raise StillRunningError from None
        commit_point = stack.enter_context(configured_commit_point(record.policy().log.name))
        with progress_bar(both("Kiểm tra", "verifying"), quiet=as_json) as progress:
            replacement = KeyReplacement.verify(
                home, sealed.public, record, paper, commit_point, progress
            )
        if yes:
            replacement.run(secrets)
    record = GenesisRecord.read(home)
    remaining = _find_remaining(home, record, replacement.log, secrets)
    is_unfinished = not yes and replacement.is_unfinished
    document = {
        "replaced": yes,
        "unfinished": is_unfinished,
        "key_fingerprint": key_fingerprint(record.policy(), record.log_keys),
        "vkey": record.archive_vkey,
        "register": [
            {"kid": one.key.kid, "line": one.line, "check_code": one.check_code}
            for one in remaining.registrations
        ],
        "retire": [*remaining.root_kids, *remaining.door_kids],
        "passwords": remaining.passwords,
        "invitations": list(remaining.grants.invitations),
    }
    lines = list(_format_state(record, home, is_replaced=yes, is_unfinished=is_unfinished))
    if len(record.log_keys) > 1 and not is_unfinished:
        steps = _list_steps(record, remaining, is_replaced=yes, has_peers=sealed.has_peers)
        lines += ["", concat(both("Các bước còn lại", "What remains"), "; ", TASK)]
        lines += [concat(f"{number}. ", step) for number, step in enumerate(steps, 1)]
    show(document, lines, as_json=as_json)


def _find_remaining(
    home: Path, record: GenesisRecord, log: LogToRestore, secrets: Path | None
) -> _Remaining:
    registered = log.registered_keys()
    known = {key.spki for key in registered.values()}
    registrations = []
    for service in SIGNING_SERVICES:
        path = home / "keys" / f"{service}.pem"
        if (spki := public_key_in(path)) and spki not in known:
            key = SigningKey.from_pem(path.read_bytes())
            owner, kid = service_source(service), _unused_kid(service, registered)
            registrations.append(
                KeyRequest.of(key, origin=record.policy().log.name, owner=owner, kid=kid)
            )
    retired = RetiredSecrets.read(home)
    active = [key for key in registered.values() if key.status == "active"]
    door = [key for key in active if key.owner == service_source(DOOR)]
    # Naming a key that is new already makes replace-door-key revoke only the others.
    own_door_key = public_key_in(home / "keys" / f"{DOOR}.pem")
    new = (key.kid for key in door if key.spki == own_door_key and key.spki not in retired.keys)
    unchanged = retired.passwords.items() & (hash_passwords(secrets) if secrets else {}).items()
    return _Remaining(
        registrations,
        [key.kid for key in active if key.spki in retired.keys and key not in door],
        [key.kid for key in door if key.spki in retired.keys],
        next(new, _unused_kid(DOOR, registered)),
        sorted(name for name, _ in unchanged),
        RootGrants.find(log, {key.kid for key in registered.values() if key.spki in retired.keys}),
    )


def _unused_kid(service: str, used: Container[str]) -> str:
    names = (f"{service_key_id(service)}-{number}" for number in count(2))
    return next(name for name in names if name not in used)


def _format_state(
    record: GenesisRecord, home: Path, *, is_replaced: bool, is_unfinished: bool
) -> Iterator[str]:
    command = operator_command("log replace-keys --yes")
    if is_unfinished:
        yield both(
            f"CHƯA XONG: hãy dừng hệ thống rồi chạy {command}",
            f"NOT FINISHED: stop the system, then run {command}",
        )
        return
    if is_replaced:
        yield both("ĐÃ THAY KHÓA CỦA SỔ", "THE LOG'S KEY IS REPLACED")
    elif earlier := describe_last_replacement(home):
        yield concat(earlier, " ", both("Lần này chưa đổi gì.", "This run changed nothing."))
    else:
        yield both(
            f"Chưa đổi gì. Muốn có khóa mới và mã nhận dạng mới, dừng hệ thống rồi chạy {command}",
            f"Nothing was changed. For a new key and fingerprint, stop the system and run {command}",
        )
    fingerprint = key_fingerprint(record.policy(), record.log_keys)
    yield labelled(both("mã nhận dạng sổ", "key fingerprint"), 36, fingerprint)
    yield labelled(both("tệp chính sách", "policy file"), 36, home / POLICY_FILE)


def _list_steps(
    record: GenesisRecord, remaining: _Remaining, *, is_replaced: bool, has_peers: bool
) -> Iterator[str]:
    installation = Installation.from_environment(os.environ)  # noqa: TID251 - describes this process
    if remaining.passwords:
        text = both(
            "Khi hệ thống đang dừng, xóa các tệp mật khẩu này; lần khởi động sau sẽ tạo mật khẩu mới",
            "While the system is stopped, delete these passwords; the next start generates others",
        )
        extra = []
        if "postgres_password" in remaining.passwords:
            extra.append(operator_command("delete-volumes postgres-17-data"))
        yield with_commands(text + ":", " ".join(remaining.passwords), *extra)
    if is_replaced and has_peers:
        yield both(
            "Nếu đây là máy đầu tiên: chép secrets/founding sang từng máy khác rồi chạy lệnh này ở đó.",
            "If this is the first host: copy secrets/founding to each other host, and run this command there.",
        )
    if is_replaced:
        yield both("Khởi động hệ thống.", "Start the system.")
    for request in remaining.registrations:
        text = both(
            f"Cơ quan chủ trì đăng ký {request.key.kid} bằng khóa của mình; mã kiểm tra {request.check_code}:",
            f"The authority registers {request.key.kid} with its own key; check code {request.check_code}:",
        )
        line = shlex.quote(request.line)
        yield with_commands(text, f"thidua key register {line} --authority {record.authority}")
    if kids := ", ".join(remaining.root_kids):
        yield both(
            f"Thay khóa gốc {kids}; xem docs/vi/van-hanh/khoa.md, mục Thay khóa gốc, hoặc Mất khóa gốc nếu không còn bản sao nào.",
            f"Replace the root key {kids}; see docs/operate/keys.md, Replacing the root key, or A lost root key if no copy is left.",
        )
    if kids := ", ".join(remaining.door_kids):
        yield with_commands(
            both(
                f"Thay và thu hồi khóa {kids} của cổng tiếp nhận:",
                f"Replace and revoke the door's key {kids}:",
            ),
            installation.pasteable("log", "replace-door-key", remaining.next_door_kid, "--yes"),
        )
    if invitations := remaining.grants.invitations:
        kids = ", ".join(invitations)
        text = both(
            f"Các giấy mời {kids} của khóa gốc cũ vẫn dùng được. Sau khi thay, hãy thu hồi khóa đó:",
            f"The old root key's invitations {kids} still work. Once it is replaced, revoke that key:",
        )
        issuers = sorted(set(invitations.values()))
        yield with_commands(
            text, *(installation.pasteable("log", "invite", "--revoke", kid) for kid in issuers)
        )
    yield from remaining.grants.describe()
    yield both(
        "Nếu chưa làm: thay khóa TLS, mật khẩu thư và kho S3, các mã truy cập; thu hồi khóa riêng của người đã nghỉ.",
        "Unless you have: replace the TLS key, the logins for mail and buckets, and the tokens; revoke the keys of whoever left.",
    )
    yield with_commands(
        both(
            "Nếu chưa làm: sao lại khóa với mật khẩu mới, rồi sao lưu:",
            "Unless you have: copy the keys with a new passphrase, then make a backup:",
        ),
        installation.command(Suggestion.COPY_KEYS),
        installation.command(Suggestion.RUN_BACKUPS),
    )
    yield with_commands(
        both(
            "Cơ quan chủ trì ghi mã nhận dạng sổ ở trên vào biên bản mới, gửi cho người kiểm tra. Mỗi nhân chứng chỉ dùng khóa này:",
            "The authority puts the fingerprint above into new minutes, for the auditors. Each witness switches to this key only:",
        ),
        record.archive_vkey,
    )
