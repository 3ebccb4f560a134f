"""The file ``reporting.pem`` in a log's home folder, and the installation of the list of its public keys."""

from collections.abc import Sequence
from pathlib import Path

from services.archive.signer import parse_checkpoint_signer
from services.backups.verified_log import KeyMismatchError
from services.common.installation.home_folder import CHECKPOINT_KEY, POLICY_FILE, PRIVATE
from thidua.atomic_files import replacing, write_whole
from thidua.errors import MalformedError
from thidua.file_presence import exists
from thidua.ownership import copy_owner
from thidua.tlog.log_keys import LOG_KEYS, update_policy_file, write_log_keys
from thidua.tlog.policy import Policy
lazy from thidua.signing import SigningKey
lazy from thidua.tlog.notes import NoteKey, NoteSigner


def load_held_keys(folder: Path, log_keys: Sequence[NoteKey]) -> NoteSigner | None:
    """
    Return a signer with the checkpoint keys in the key *folder*, or ``None`` if their file is missing.

    They may all be former ones. Raise :class:`KeyMismatchError` if one is not among *log_keys*.
    """
    path = folder / CHECKPOINT_KEY
    if not exists(path):
        return None
    try:
        signer = parse_checkpoint_signer(log_keys[-1].name, path.read_bytes())
    except MalformedError:
        raise KeyMismatchError(path, log_keys[-1].vkey) from None
    if any(one.public not in log_keys for one in signer.each):
        raise KeyMismatchError(path, log_keys[-1].vkey)
    return signer


def load_current_signer(folder: Path, log_keys: Sequence[NoteKey]) -> NoteSigner | None:
    """Do the same as :func:`load_held_keys`, but return ``None`` unless the newest of *log_keys* is held."""
    signer = load_held_keys(folder, log_keys)
    return signer if signer is not None and signer.public == log_keys[-1] else None


def store_checkpoint_keys(folder: Path, newest_first: Sequence[SigningKey]) -> None:
    """Replace the file atomically. Under Compose, the next start links it into the archive's container."""
    with replacing(folder / CHECKPOINT_KEY, mode=PRIVATE, owner_of=folder) as file:
        file.write(b"".join(key.to_pem() for key in newest_first))


def store_log_keys(home: Path, log_keys: Sequence[NoteKey], root_spki: str | None) -> None:
    """Make the newest of *log_keys* the one that the installation in *home* trusts. The genesis record never changes."""
    write_whole(home / LOG_KEYS, write_log_keys(log_keys))
    update_policy_file(home / POLICY_FILE, Policy(log_keys[-1], root_spki=root_spki), log_keys)
    for name in (LOG_KEYS, POLICY_FILE):
        copy_owner(home, home / name)
