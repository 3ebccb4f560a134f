"""
The replacement of a log's checkpoint key on a stopped installation.

It stores no progress. The home folder changes first and the archive's checkpoint last, so each run sees what remains.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from services.archive.signer import check_stored_notes, countersign_archive
from services.backups.verified_log import LogToRestore, verify_for_restore
from services.common.installation.door_key_files import public_key_in
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.home_folder import load_or_create_key
from services.common.installation.retired_secrets import RetiredSecrets, hash_passwords
from services.tools.installation.key_files.checkpoint_key_file import (
    load_held_keys,
    store_checkpoint_keys,
    store_log_keys,
)
from services.tools.installation.key_files.log_key_trust import (
    Claim,
    choose_log_keys,
    find_signing_key,
    read_committed_claims,
)
from services.tools.installation.new_log import SIGNING_SERVICES
from thidua.client.receipts import DOOR
from thidua.clock import LOCAL, WallClock
from thidua.deciding.log_index import service_source
from thidua.deciding.root_keys import is_root_key_name
from thidua.errors import RejectError
from thidua.file_presence import exists, glob
from thidua.language import both
from thidua.ownership import copy_owner
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.log_keys import LOG_KEYS, read_log_keys, write_log_keys
from thidua.tlog.notes import MOST_SIGNATURES, NoteKey, NoteSigner
from thidua.tlog.policy import Policy
lazy from thidua.audit.verifying import Progress
lazy from thidua_server.service.commit_point import CommitPoint

PENDING_KEY: Final = "reporting-next.pem"
MOST_KEYS: Final = MOST_SIGNATURES // 2
"""Every key signs every note, and the witnesses need room too."""


class KeyFileDamagedError(RejectError):
    """A service's key file exists, but holds no key."""

    remedy = both(
        "Hãy lấy lại tệp từ bản sao khóa bằng lệnh repair. Nếu không còn bản sao, xóa tệp đó rồi chạy lại.",
        "Bring the file back from your copy of the keys with repair. If there is no copy, delete the file and run this again.",
    )

    def __init__(self, path: Path) -> None:
        super().__init__(f"{path}: " + both("bị hỏng", "is damaged"))


class TooManyKeysError(RejectError):
    """A further key would leave no room for the witnesses' signatures."""

    def __init__(self) -> None:
        super().__init__(
            both(
                f"sổ đã có {MOST_KEYS} khóa, không thêm được nữa",
                f"the log already has {MOST_KEYS} keys, which is the limit",
            )
        )


@dataclass(frozen=True, slots=True)
class KeyReplacement:
    """
    An installation whose archive has been verified.

    ``log_keys`` are the trusted checkpoint keys, and ``archive_key`` is the newest one that has signed the archive.
    """

    home: Path
    public: Path
    record: GenesisRecord
    log_keys: tuple[NoteKey, ...]
    archive_key: NoteKey
    log: LogToRestore
    commit_point: CommitPoint | None

    @classmethod
    def verify(
        cls,
        home: Path,
        public: Path,
        record: GenesisRecord,
        fingerprint: str | None,
        commit_point: CommitPoint | None,
        progress: Progress,
    ) -> KeyReplacement:
        """Verify the archive in *public* with the keys that *home* or the parsed *fingerprint* vouches for. Nothing is written."""
        claims = [Claim(str(public), read_log_keys(public)), *read_committed_claims(commit_point)]
        log_keys = choose_log_keys(record.log_keys, record.root_spki, claims, fingerprint)
        archive_key = find_signing_key(public, log_keys)
        log = verify_for_restore(public, Policy(archive_key, root_spki=record.root_spki), progress)
        check_stored_notes(public, archive_key)
        return cls(home, public, record, log_keys, archive_key, log, commit_point)

    @property
    def folder(self) -> Path:
        return self.home / "keys"

    @property
    def is_unfinished(self) -> bool:
        """Whether a new key exists already, because a run was interrupted or another host has made it."""
        if exists(self.folder / PENDING_KEY):
            return True
        held = load_held_keys(self.folder, self.log_keys)
        return held is not None and self.archive_key != held.public == self.log_keys[-1]

    def run(self, secrets: Path | None) -> tuple[NoteKey, ...]:
        """Replace the key or finish doing so, and return the log's keys. *secrets* is the folder with the passwords."""
        held = load_held_keys(self.folder, self.log_keys)
        services = [self.folder / f"{service}.pem" for service in SIGNING_SERVICES]
        for path in services:
            if exists(path) and public_key_in(path) is None:
                raise KeyFileDamagedError(path)
        pending = self.folder / PENDING_KEY
        if held is not None and self.is_unfinished and not exists(pending):
            signer, log_keys = held, self.log_keys
        else:
            signer, log_keys = self._add_key(held, secrets)
        store_log_keys(self.home, log_keys, self.record.root_spki)
        store_checkpoint_keys(self.folder, [one.key for one in reversed(signer.each)])
        pending.unlink(missing_ok=True)
        for path in services:
            self._load_or_create(path)
        if self.commit_point is not None:
            self.commit_point.store.write(LOG_KEYS, write_log_keys(log_keys))
        countersign_archive(self.public, signer, log_keys)
        return log_keys

    def _add_key(
        self, held: NoteSigner | None, secrets: Path | None
    ) -> tuple[NoteSigner, tuple[NoteKey, ...]]:
        if len(self.log_keys) >= MOST_KEYS and not self.is_unfinished:
            raise TooManyKeysError
        key = self._load_or_create(self.folder / PENDING_KEY)
        public = NoteSigner(self.log_keys[-1].name, key).public
        retired = {*RetiredSecrets.read(self.home).keys, *self._find_server_keys()}
        passwords = hash_passwords(secrets) if secrets else {}
        now = WallClock().now()
        RetiredSecrets(keys=tuple(sorted(retired)), passwords=passwords, replaced=now).write(
            self.home
        )
        former = tuple(one.key for one in (held.each if held else ()) if one.public != public)
        log_keys = tuple(dict.fromkeys((*self.log_keys, public)))
        return NoteSigner(public.name, key, former=former), log_keys

    def _find_server_keys(self) -> Iterator[str]:
        """Yield the public keys of the root and the door. The files count too, because the archive may lack the last entries."""
        for path in (*glob(self.folder, "root*.pem"), self.folder / f"{DOOR}.pem"):
            if spki := public_key_in(path):
                yield spki
        for key in self.log.registered_keys().values():
            if key.owner == service_source(DOOR) or is_root_key_name(key.kid, self.record.root_kid):
                yield key.spki

    def _load_or_create(self, path: Path) -> SigningKey:
        if not exists(self.folder):
            self.folder.mkdir(mode=0o700)
            copy_owner(self.home, self.folder)
        key = load_or_create_key(path, Algorithm.EDDSA)
        copy_owner(self.folder, path)
        return key


def describe_last_replacement(home: Path) -> str | None:
    """Return a sentence on when the log's key was last replaced, or ``None`` if it never was."""
    if len(GenesisRecord.read(home).log_keys) == 1:
        return None
    replaced = RetiredSecrets.read(home).replaced
    if replaced is None:
        return both("Khóa đã được thay trước đây.", "The keys were replaced earlier.")
    moment = f"{replaced.astimezone(LOCAL):%d/%m/%Y %H:%M}"
    return both(f"Khóa đã được thay lúc {moment}.", f"The keys were replaced on {moment}.")
