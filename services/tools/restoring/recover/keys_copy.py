"""The operator's copy of the keys, from which a recovery learns the log, its witnesses and its buckets."""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from services.backups.added_files import list_own_files
from services.backups.manifest import (
    MANIFEST,
    SETTINGS_COPY,
    SUM,
    check_files,
    read_keys_manifest,
)
from services.backups.verified_log import load_trust_policy
from services.common.access.mode import read_mode, store_mode
from services.common.installation.founding_record import ONLY_ON_THIS_MACHINE, GenesisRecord
from services.common.installation.home_folder import PRIVATE, RECORD
from services.common.installation.secret_mounts import MOUNTS
from services.tools.backing_up.encrypted_keys import open_keys_copy
from services.tools.installation.key_files.encrypted_copy import ENCRYPTED_KEYS
from services.tools.installation.key_files.key_checks import find_genesis_folder
from services.tools.installation.key_files.root_key import ROOT_KEY_FILE
from services.tools.installation.provisioning.secrets_folder import FOUNDING
from services.tools.restoring.steps.restore_files import copy_file
from thidua.atomic_files import sync_folders
from thidua.errors import RejectError
from thidua.file_presence import exists, is_file
from thidua.language import both, concat
lazy from thidua.tlog.policy import Policy

_WITNESSES: Final = "witnesses"


class NoKeysError(RejectError):
    """The given folder is no copy of the keys."""

    remedy = both(
        "Hãy nêu thư mục do backups copy-keys tạo. Nếu không còn bản sao khóa nào, vẫn tiếp tục được sổ: xem docs/vi/van-hanh/khoa.md, mục Mất hết khóa của máy chủ.",
        "Name the folder that backups copy-keys made. If no copy of the keys is left, the log can still be continued: see docs/operate/keys.md#all-the-servers-keys-are-lost.",
    )

    def __init__(self, folder: Path) -> None:
        files = f"{ENCRYPTED_KEYS}, {FOUNDING}/{RECORD}"
        fault = both(
            "không phải bản sao khóa, vì không có tệp nào sau đây",
            "is no copy of the keys, because it has neither of these files",
        )
        super().__init__(concat(f"{folder}: ", fault, f": {files}"))


class OtherKeysError(RejectError):
    """The machine already has keys, and they are not those of the copy."""

    remedy = both(
        "Chưa ghi gì. Hãy khôi phục vào một thư mục cài đặt mới; nếu chắc chắn không cần các khóa đó nữa, hãy chuyển chúng đi nơi khác.",
        "Nothing was written. Recover into a new installation; if you are sure that those keys are not needed, move them away.",
    )

    def __init__(self, path: Path) -> None:
        fault = both(
            "máy này đã có khóa khác với bản sao",
            "this machine already has other keys than the copy",
        )
        super().__init__(concat(f"{path}: ", fault))


@dataclass(frozen=True, slots=True)
class KeysCopy:
    """A plain copy of the keys in ``folder``. ``given_policy`` takes the place of its list of witnesses."""

    folder: Path
    given_policy: Path | None = None
    machines_root_key: Path | None = None
    """The file that is used if the copy was made without the root key."""

    @property
    def home(self) -> Path:
        return find_genesis_folder(self.folder)

    @property
    def origin(self) -> str:
        return GenesisRecord.read(self.home).origin

    @property
    def root_key(self) -> Path:
        own = self.home / "keys" / ROOT_KEY_FILE
        return own if exists(own) else self.machines_root_key or own

    @property
    def policy_file(self) -> Path | None:
        lines = self.read_secret(_WITNESSES).splitlines()
        has_witnesses = any(line.partition("#")[0].strip() for line in lines)
        return self.given_policy or (self.folder / _WITNESSES if has_witnesses else None)

    @property
    def policy(self) -> Policy:
        return load_trust_policy(self.policy_file, self.home, self.folder / "archive")

    def read_secret(self, name: str) -> str:
        path = self.folder / name
        return path.read_text(encoding="utf-8").strip() if is_file(path) else ""

    def check_fits(self, secrets: Path) -> None:
        """Raise :class:`OtherKeysError` if the folder *secrets* has other keys, or those of another log."""
        for source, relative in self._files():
            target = secrets / relative
            is_key = relative.parts[0] == FOUNDING and (
                source.suffix == ".pem" or source.name == RECORD
            )
            if is_key and exists(target) and target.read_bytes() != source.read_bytes():
                raise OtherKeysError(target)

    def install(self, secrets: Path) -> None:
        """Copy into the folder *secrets* what it lacks. The root key and its predecessors stay off the machine."""
        self.check_fits(secrets)
        if read_mode(secrets / FOUNDING) is None:
            # The copy's mode may be older than a decision to close the log.
            secrets.mkdir(mode=0o700, exist_ok=True)
            store_mode(secrets / FOUNDING, "members")
        folders = set()
        for source, relative in self._files():
            target = secrets / relative
            if not exists(target):
                for parent in reversed(relative.parents):
                    (secrets / parent).mkdir(mode=0o700, exist_ok=True)
                    folders.add(secrets / parent)
                copy_file(source, target, _mode_of(relative))
        sync_folders(folders)

    def _files(self) -> Iterator[tuple[Path, Path]]:
        """Yield each file to install, with its path in a folder of secrets."""
        # A copy that `backup --keys` made of a home folder has no other secrets.
        prefix = Path(FOUNDING) if self.home == self.folder else Path()
        for path in list_own_files(self.folder):
            relative = path.relative_to(self.folder)
            is_derived = str(relative) in {MANIFEST, SUM, SETTINGS_COPY} or relative.is_relative_to(
                MOUNTS
            )
            is_root_key = path.is_relative_to(self.home) and path.match("root*.pem")
            if not is_derived and not is_root_key and path.name not in ONLY_ON_THIS_MACHINE:
                yield path, prefix / relative


def _mode_of(relative: Path) -> int:
    # Containers of several users read the lists of trusted certificates.
    is_public = relative.match("*_roots.pem") or relative.match("*_authorities.pem")
    return 0o644 if is_public else PRIVATE


def is_keys_copy(folder: Path) -> bool:
    return exists(folder / ENCRYPTED_KEYS) or exists(find_genesis_folder(folder) / RECORD)


@contextmanager
def open_keys(given: Path, policy: Path | None) -> Iterator[KeysCopy]:
    """Check a copy of the keys, and yield it in plain form. Raises :class:`NoKeysError`."""
    if not is_keys_copy(given):
        raise NoKeysError(given)
    with open_keys_copy(given) as folder:
        # A folder of secrets that was copied by hand has no manifest, or that of an older copy.
        if exists(folder / MANIFEST) and not exists(folder / MOUNTS):
            check_files(folder, read_keys_manifest(folder).files)
        yield KeysCopy(folder, policy)
