"""The public keys against which a backup is verified, when the backup and the keys may come from either side of a replacement."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final

from services.backups.create import CONFIGURATION
from services.backups.manifest import ARCHIVE
from services.backups.retention import parse_backup_names
from services.backups.verified_log import NotRestoredError, load_trust_policy
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.home_folder import RECORD
from services.tools.installation.key_files.log_key_trust import (
    Claim,
    choose_log_keys,
    find_signing_key,
    read_committed_claims,
)
from thidua.errors import ThiduaError
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua.tlog.key_fingerprint import key_fingerprint, read_claimed_policy
from thidua.tlog.log_keys import read_log_keys
lazy from thidua.tlog.notes import NoteKey
lazy from thidua.tlog.policy import Policy
lazy from thidua_server.service.commit_point import CommitPoint

_WITHOUT_KEYS: Final = both(
    "Nếu đã mất hết khóa, hãy khôi phục bản sao lưu bằng restore --fingerprint và mã nhận dạng sổ trong biên bản mới nhất.",
    "If all keys are lost, restore a backup with restore --fingerprint and the key fingerprint in the latest minutes.",
)


@dataclass(frozen=True, slots=True)
class BackupTrust:
    """
    The log's checkpoint keys, oldest first, and the newest of them that has signed the backup.

    ``policy`` has the newest key of all. ``record`` is the backup's genesis record, if the operator has none.
    """

    policy: Policy
    log_keys: tuple[NoteKey, ...]
    backup_key: NoteKey
    record: Path | None = None

    @property
    def backup_policy(self) -> Policy:
        return replace(self.policy, log=self.backup_key)

    @property
    def is_former(self) -> bool:
        """Whether only a former key has signed the backup."""
        return self.backup_key != self.policy.log

    @property
    def fingerprint(self) -> str:
        return key_fingerprint(self.policy, self.log_keys)


def trust_backup(
    backup: Path,
    genesis_folder: Path,
    policy_file: Path | None = None,
    fingerprint: str | None = None,
    commit_point: CommitPoint | None = None,
) -> BackupTrust:
    """
    Choose the keys for a *backup*, from the operator's record or policy file, and the parsed *fingerprint* on paper.

    Raise ``OutdatedKeysError`` if the backup, a scheduled one beside it or the commit point names a newer key.
    """
    policy, record = load_first_policy(backup, genesis_folder, policy_file, fingerprint)
    known = _known_log_keys(policy, genesis_folder if record is None else record.parent)
    claims = [*_read_claims(backup), *read_committed_claims(commit_point)]
    log_keys = choose_log_keys(known, policy.root_spki, claims, fingerprint)
    backup_key = log_keys[-1]
    # The verification describes a damaged backup better.
    with suppress(ThiduaError):
        backup_key = find_signing_key(backup / ARCHIVE, log_keys)
    return BackupTrust(replace(policy, log=log_keys[-1]), log_keys, backup_key, record)


def trust_commit_point(
    policy: Policy, genesis_folder: Path, commit_point: CommitPoint | None
) -> BackupTrust:
    """Choose the keys for a restore without a backup. Raise ``OutdatedKeysError`` if the commit point names a newer key."""
    known = _known_log_keys(policy, genesis_folder)
    log_keys = choose_log_keys(known, policy.root_spki, read_committed_claims(commit_point), None)
    return BackupTrust(replace(policy, log=log_keys[-1]), log_keys, log_keys[-1])


def load_first_policy(
    backup: Path, genesis_folder: Path, policy_file: Path | None, fingerprint: str | None
) -> tuple[Policy, Path | None]:
    """Return the policy to start from, and the backup's genesis record if it comes from there, for the fingerprint to confirm."""
    if fingerprint is None or exists(genesis_folder / RECORD):
        try:
            return load_trust_policy(policy_file, genesis_folder, backup), None
        except NotRestoredError as error:
            error.remedy = concat(error.remedy, " ", _WITHOUT_KEYS)
            raise
    folder = backup / CONFIGURATION
    if policy_file is None and not GenesisRecord.read(folder).archive_vkey:
        return read_claimed_policy(backup / ARCHIVE), folder / RECORD
    return load_trust_policy(policy_file, folder, backup), folder / RECORD


def _known_log_keys(policy: Policy, home: Path) -> tuple[NoteKey, ...]:
    """Return the keys that *home* lists. A policy file with one of the former ones does not make that the newest."""
    listed = read_log_keys(home)
    return listed if policy.log in listed else (policy.log,)


def _read_claims(backup: Path) -> Iterator[Claim]:
    parent, names = backup.absolute().parent, []
    with suppress(OSError):
        names = parse_backup_names(child.name for child in parent.iterdir())
    for folder in (backup, *(parent / str(name) for name in names)):
        yield Claim(str(folder), read_log_keys(folder / ARCHIVE))
