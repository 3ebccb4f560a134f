"""The tests of a log's private keys that ``thidua restore`` and ``thidua backup --check`` share."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from services.backups.manifest import check_files, read_keys_manifest
from services.backups.verified_log import KeyMismatchError, LogToRestore
from services.common.installation.door_key_files import DoorKeyFiles, public_key_in
from services.common.installation.home_folder import CHECKPOINT_KEY, RECORD
from services.common.installation.suggestions import operator_command
from services.tools.installation.key_files.checkpoint_key_file import load_current_signer
from services.tools.installation.new_log import SIGNING_SERVICES
from services.units.domain import JUDGE as UNITS
from thidua.client.receipts import DOOR
from thidua.contracts import SERVICES
from thidua.deciding.log_index import service_key_id, service_source
from thidua.deciding.service_keys import find_service_kid
from thidua.file_presence import exists
from thidua.language import both, concat
lazy from services.backups.redis_state import RedisSnapshot
lazy from thidua.signing import SigningKey
lazy from thidua.tlog.notes import NoteKey, NoteSigner

_INACTIVE_DOOR_KEY: Final = both(
    "door.pem không có hiệu lực trong sổ này, cổng sẽ không ký biên nhận: sau khi khôi phục và khởi động, hãy chạy thidua log replace-door-key",
    "door.pem is not active in this log, so the door will sign no receipts: after the restore and the start, run thidua log replace-door-key",
)
_INACTIVE_ROOT_KEY: Final = both(
    "root.pem không còn là khóa gốc có hiệu lực nên không ký được log-restored",
    "root.pem is not the active root key, so it cannot sign log-restored",
)
_FORMER_ROOT_KEY: Final = concat(
    both(
        "trong bản này, khóa gốc cũ còn hiệu lực: sau khi khôi phục, hãy thay lại khóa gốc",
        "a former root key is active in this log: after the restore, replace it again",
    ),
    "; ",
    both("xem", "see"),
    " docs/operate/keys.md#replacing-the-root-key",
)


class DoorKeyMismatchError(KeyMismatchError):
    """The door's key is neither in the log nor the successor of a key that is."""

    remedy = both(
        "Nếu khóa được thay sau bản sao lưu này, hãy khôi phục mà không có door.pem, rồi đặt lại tệp và chạy thidua log replace-door-key; nếu không, dùng thư mục khóa của chính sổ này.",
        "If the key was replaced after this backup, restore without door.pem, then put it back and run thidua log replace-door-key; otherwise use the key folder that belongs to this log.",
    )


@dataclass(frozen=True, slots=True)
class CheckedKeys:
    """A key folder that belongs to the log. ``root`` is the root key if it may still sign, and ``signer`` has the newest checkpoint key."""

    folder: Path
    root: SigningKey | None
    missing: tuple[str, ...]
    warnings: tuple[str, ...]
    signer: NoteSigner | None

    def add_final_entries(
        self, restoration: LogToRestore, snapshot: RedisSnapshot, reason: str, now_ms: int
    ) -> None:
        """
        Add any follow-up events that the backup lacks, and then the event that records the restore.

        The restore event is placed before pending events, even though they arrived earlier.
        """
        restoration.add_missing_derived_events(self.folder)
        has_pending = bool(snapshot.waiting.get(UNITS.service))
        restoration.add_restore_event(reason, self.root, now_ms, has_pending=has_pending)


def find_genesis_folder(keys: Path) -> Path:
    """Return the folder that contains the log's initialisation record: *keys* itself or its subfolder ``founding/``."""
    subfolder = keys / "founding"
    return subfolder if exists(subfolder / RECORD) else keys


def check_keys(
    copy: Path | None,
    home: Path,
    restoration: LogToRestore,
    log_keys: Sequence[NoteKey],
    root_key: Path | None = None,
) -> CheckedKeys:
    """
    Check the private keys in a *copy* of the keys, or else those in *home*, and a *root_key* from elsewhere against the log.

    Raises :class:`KeyMismatchError` for a key of another log, and ``InvalidBackupError`` for a damaged copy.
    """
    if copy is not None:
        check_files(copy, read_keys_manifest(copy).files)
    folder = (home if copy is None else find_genesis_folder(copy)) / "keys"
    # A replacement may have made keys that this log has not registered yet.
    may_be_new = len(log_keys) > 1
    warnings = []
    for service in SERVICES:
        path = folder / f"{service}.pem"
        spki = public_key_in(path)
        if exists(path) and not find_service_kid(
            restoration.registered_keys(), service, spki or ""
        ):
            if spki is None or not may_be_new:
                raise KeyMismatchError(path, service_key_id(service))
            warnings.append(_describe_unregistered(path))
    signer = load_current_signer(folder, log_keys)
    if not _check_door_key(DoorKeyFiles(folder), restoration, may_be_new=may_be_new):
        warnings.append(_INACTIVE_DOOR_KEY)
    root_key = root_key or folder / "root.pem"
    root = restoration.load_root_key(root_key)
    if root is None and exists(root_key):
        warnings.append(_INACTIVE_ROOT_KEY)
    if root is not None and root.verifying_key.spki != public_key_in(root_key):
        warnings.append(_FORMER_ROOT_KEY)
    names = (f"{service}.pem" for service in SIGNING_SERVICES)
    missing = [name for name in names if not exists(folder / name)]
    if signer is None:
        missing.append(CHECKPOINT_KEY)
    return CheckedKeys(folder, root, tuple(missing), tuple(warnings), signer)


def _describe_unregistered(path: Path) -> str:
    command = operator_command("log replace-keys")
    return both(
        f"{path.name} chưa được đăng ký trong sổ này: sau khi khôi phục, lệnh {command} in những gì cơ quan chủ trì cần ký",
        f"{path.name} is not registered in this log: after the restore, {command} prints what the authority must sign",
    )


def format_key_findings(missing: Sequence[str], warnings: Sequence[str]) -> Iterator[str]:
    if missing:
        yield concat("  ! ", both("thiếu khóa", "keys missing"), f": {', '.join(missing)}")
    yield from (concat("  ! ", warning) for warning in warnings)


def _check_door_key(files: DoorKeyFiles, restoration: LogToRestore, *, may_be_new: bool) -> bool:
    """
    Return false if the door's key belongs to the log but is not active in it; raise if it does not belong to it.

    The backup and the copy of the keys may come from either side of a replacement.
    """
    keys = [
        key for key in restoration.registered_keys().values() if key.owner == service_source(DOOR)
    ]
    # A log created before the door published events of its own has no key registered for it.
    if not keys or not exists(files.current):
        return True
    spki = public_key_in(files.current)
    is_known = not {key.spki for key in keys}.isdisjoint([spki, *files.former_keys()])
    if spki is None or not (is_known or may_be_new):
        raise DoorKeyMismatchError(files.current, service_key_id(DOOR))
    return any((key.spki, key.status) == (spki, "active") for key in keys)
