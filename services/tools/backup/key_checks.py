"""The tests of a log's private keys that ``thidua restore`` and ``thidua backup --check`` share."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from services.tools.backup.manifest import check_files, read_keys_manifest
from services.tools.operations.founding.new_log import CHECKPOINT_KEY, RECORD, SIGNING_SERVICES
from services.tools.operations.keys.door_key_files import DoorKeyFiles, public_key_in
from services.tools.operations.recovery.restore_log import KeyMismatchError
from services.units.domain import JUDGE as UNITS
from thidua._language import both, concat
from thidua.client.receipts import DOOR
from thidua.contracts import SERVICES
from thidua.deciding.log_index import service_key_id, service_source
from thidua.signing import SigningKey
from thidua.tlog.notes import NoteSigner

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence
    from pathlib import Path

    from services.tools.backup.redis_state import RedisSnapshot
    from services.tools.operations.recovery.restore_log import LogToRestore
    from thidua.tlog.policy import Policy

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
    " docs/security.md#replacing-the-root-key",
)


class DoorKeyMismatchError(KeyMismatchError):
    """The door's key is neither in the log nor the successor of a key that is."""

    remedy = both(
        "Nếu khóa được thay sau bản sao lưu này, hãy khôi phục mà không có door.pem, rồi đặt lại tệp và chạy thidua log replace-door-key; nếu không, dùng thư mục khóa của chính sổ này.",
        "If the key was replaced after this backup, restore without door.pem, then put it back and run thidua log replace-door-key; otherwise use the key folder that belongs to this log.",
    )


@dataclass(frozen=True, slots=True)
class CheckedKeys:
    """A key folder that belongs to the log. ``root`` is the root key, if it is there and may still sign."""

    folder: Path
    root: SigningKey | None
    missing: tuple[str, ...]
    warnings: tuple[str, ...]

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
    return subfolder if (subfolder / RECORD).exists() else keys


def check_keys(
    copy: Path | None, home: Path, restoration: LogToRestore, policy: Policy
) -> CheckedKeys:
    """
    Check the private keys in a *copy* of the keys, or else those in *home*, against the log.

    Raises :class:`KeyMismatchError` for a key of another log, and ``InvalidBackupError`` for a damaged copy.
    """
    if copy is not None:
        check_files(copy, read_keys_manifest(copy).files)
    folder = (home if copy is None else find_genesis_folder(copy)) / "keys"
    for service in SERVICES:
        path, known = (
            folder / f"{service}.pem",
            restoration.rejudging.authentic.key(service_key_id(service)),
        )
        if path.exists() and known and public_key_in(path) != known.spki:
            raise KeyMismatchError(path, service_key_id(service))
    path = folder / CHECKPOINT_KEY
    if path.exists() and (
        public_key_in(path) is None
        or NoteSigner(policy.log.name, SigningKey.from_pem(path.read_bytes())).public != policy.log
    ):
        raise KeyMismatchError(path, policy.log.vkey)
    warnings = [] if _check_door_key(DoorKeyFiles(folder), restoration) else [_INACTIVE_DOOR_KEY]
    root = restoration.load_root_key(folder / "root.pem")
    if root is None and (folder / "root.pem").exists():
        warnings.append(_INACTIVE_ROOT_KEY)
    if root is not None and root.verifying_key.spki != public_key_in(folder / "root.pem"):
        warnings.append(_FORMER_ROOT_KEY)
    names = (*(f"{service}.pem" for service in SIGNING_SERVICES), CHECKPOINT_KEY)
    missing = tuple(name for name in names if not (folder / name).exists())
    return CheckedKeys(folder, root, missing, tuple(warnings))


def format_key_findings(missing: Sequence[str], warnings: Sequence[str]) -> Iterator[str]:
    if missing:
        yield concat("  ! ", both("thiếu khóa", "keys missing"), f": {', '.join(missing)}")
    yield from (concat("  ! ", warning) for warning in warnings)


def _check_door_key(files: DoorKeyFiles, restoration: LogToRestore) -> bool:
    """
    Return false if the door's key belongs to the log but is not active in it; raise if it does not belong to it.

    The backup and the copy of the keys may come from either side of a replacement.
    """
    keys = [
        key for key in restoration.registered_keys().values() if key.owner == service_source(DOOR)
    ]
    # A log created before the door published events of its own has no key registered for it.
    if not keys or not files.current.exists():
        return True
    spki = public_key_in(files.current)
    if spki is None or {key.spki for key in keys}.isdisjoint([spki, *files.former_keys()]):
        raise DoorKeyMismatchError(files.current, service_key_id(DOOR))
    return any((key.spki, key.status) == (spki, "active") for key in keys)
