"""The plan of a replacement, and the closing list of what only people can do."""

from collections.abc import Iterable, Iterator
from pathlib import Path

from services.common.installation.door_key_files import DoorKeyFiles, public_key_in
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.retired_secrets import TASK
from services.common.installation.suggestions import with_commands
from services.tools.keys.replace_keys.signing_keys import find_former_root_kids
from services.tools.keys.root_grants import RootGrants
from thidua.deciding.root_keys import is_root_key_name
from thidua.language import both, concat, labelled
from thidua.tlog.key_fingerprint import key_fingerprint
lazy from services.backups.verified_log import LogToRestore
lazy from services.tools.installation.protocol import Installation


def describe_plan(system: Installation, copy: Path, *, keeps_root_key: bool) -> Iterator[str]:
    yield concat(
        both("KẾ HOẠCH THAY KHÓA", "PLAN FOR NEW KEYS"),
        f": {GenesisRecord.read(system.home).origin}",
    )
    steps = [
        both(
            "Thay khóa của sổ. Sổ có mã nhận dạng mới; biên bản hiện tại không còn đủ để kiểm tra.",
            "Replace the log's key. The log gets a new fingerprint, which outdates the present minutes.",
        ),
        both(
            "Thay mật khẩu của Redis và PostgreSQL đi kèm. Trang tạm ngừng; không mất mục nào.",
            "Replace the passwords of the bundled stores. The site pauses; no entry is lost.",
        ),
        both(
            "Thay và thu hồi khóa gốc cùng khóa của cổng tiếp nhận. Các giấy mời của khóa gốc hết hiệu lực.",
            "Replace and revoke the root key and the door's key. The root key's invitations end.",
        ),
        both(
            f"Ghi bản sao khóa vào {copy} với câu mật khẩu mới, rồi sao lưu.",
            f"Write the copy of the keys to {copy} with a new passphrase, and make a backup.",
        ),
    ]
    if not keeps_root_key:
        steps.append(
            both(
                "Xóa các khóa gốc khỏi máy này; từ đó chỉ bản sao mới có các khóa này.",
                "Delete the root keys from this machine, so that only the new copy has them.",
            )
        )
    yield from _numbered(steps)


def describe_result(
    system: Installation, log: LogToRestore, *, has_backup: bool = True
) -> Iterator[str]:
    """Yield the present keys, and the steps for people. Nothing shows whether those were taken, so they are always listed."""
    record = GenesisRecord.read(system.home)
    fingerprint = key_fingerprint(record.policy(), record.log_keys)
    active = [key.kid for key in log.registered_keys().values() if key.status == "active"]
    root_kids = [kid for kid in active if is_root_key_name(kid, record.root_kid)]
    yield labelled(both("mã nhận dạng sổ", "key fingerprint"), 36, fingerprint)
    yield labelled(both("khóa gốc", "root key"), 36, ", ".join(root_kids))
    steps = [*system.describe_last_steps()]
    if not has_backup:
        steps.append(
            with_commands(both("Sao lưu:", "Make a backup:"), f"{system.admin} backups run")
        )
    steps += [
        both(
            "Cơ quan chủ trì thu hồi các khóa, mã đăng nhập và mã xem riêng của người đã nghỉ, và xóa địa chỉ thư của người đó.",
            "The authority revokes the leaver's own keys, sign-in code and read tokens, and erases that person's mail address.",
        ),
        *RootGrants.find(log, find_former_root_kids(log, system.home)).describe(),
        both(
            "Cơ quan chủ trì ghi mã nhận dạng sổ ở trên vào biên bản mới, gửi cho người kiểm tra và những người tham gia bỏ phiếu kín.",
            "The authority puts the fingerprint above into new minutes, for the auditors and for the voters and trustees of secret ballots.",
        ),
        with_commands(
            both("Mỗi nhân chứng chỉ dùng khóa này:", "Each witness switches to this key only:"),
            record.archive_vkey,
        ),
        with_commands(
            both(
                "Gửi khóa mới của cổng tiếp nhận cho các phần mềm có kiểm tra biên nhận:",
                "Give the door's new key to the programs that check receipts:",
            ),
            public_key_in(DoorKeyFiles(system.home / "keys").current) or "",
        ),
        both(
            "Thay khóa TLS, mật khẩu đăng nhập máy chủ, NAS, thư và kho S3, khóa webhook, mã và mật khẩu của các bên gửi. Sau đó sao lại khóa.",
            "Replace the TLS key, the logins for the server, the NAS, mail and buckets, the webhooks' secrets, and the publishers' tokens and passwords. Then copy the keys again.",
        ),
        both(
            "Giữ lâu dài bản sao khóa mới, vì có khóa gốc; ghi câu mật khẩu ra giấy cất ở nơi khác, rồi hủy các bản sao khóa cũ.",
            "Keep the new copy of the keys for good, because it has the root key. Keep its passphrase on paper elsewhere, and destroy the older copies.",
        ),
    ]
    yield ""
    yield concat(both("VIỆC CẦN NGƯỜI LÀM", "WHAT ONLY PEOPLE CAN DO"), "; ", TASK)
    yield from _numbered(steps)


def _numbered(steps: Iterable[str]) -> Iterator[str]:
    return (concat(f"{number}. ", step) for number, step in enumerate(steps, 1))
