"""The copy of the keys as a folder with a manifest, which is encrypted unless the operator asks otherwise."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from services.backups.atomic_folder import AtomicFolderWriter
from services.backups.create import back_up_keys
from services.backups.manifest import KeysManifest, check_files, read_keys_manifest
from services.common.installation.scratch import folder_for_keys
from services.tools.installation.key_files.encrypted_copy import (
    ENCRYPTED_KEYS,
    check_intact,
    choose_passphrase,
    configured_passphrase,
    decrypted,
    encrypt_folder,
)
from thidua.file_presence import exists


@contextmanager
def write_keys_copy(
    source: Path, target: Path, origin: str, *, settings: Path | None, is_plain: bool
) -> Iterator[tuple[Path, KeysManifest]]:
    """
    Copy the keys and the *settings* to the new folder *target*, encrypted unless it *is_plain*.

    Then open what was written, check it, and yield it in plain form with its manifest.
    """
    passphrase = None
    if is_plain:
        back_up_keys(source, target, origin, settings)
    else:
        passphrase = write_encrypted(source, target, origin, settings)
    with open_keys_copy(target, passphrase) as plain:
        manifest = read_keys_manifest(plain)
        check_files(plain, manifest.files)
        yield plain, manifest


def write_encrypted(
    source: Path, target: Path, origin: str, settings: Path | None, passphrase: str | None = None
) -> str:
    """Write an encrypted copy, and return its *passphrase*, which is asked for if it is neither given nor configured."""
    with AtomicFolderWriter(target) as draft:
        passphrase = passphrase or choose_passphrase(target, configured_passphrase())
        with folder_for_keys() as folder:
            manifest = back_up_keys(source, folder / "keys", origin, settings)
            draft.write(ENCRYPTED_KEYS, encrypt_folder(folder / "keys", passphrase))
        draft.finish(manifest.model_copy(update={"files": [*draft.files]}))
    return passphrase


@contextmanager
def open_keys_copy(copy: Path, passphrase: str | None = None) -> Iterator[Path]:
    """Yield the folder *copy*. If it is encrypted, get its *passphrase* and yield a temporary plain copy instead."""
    if not exists(copy / ENCRYPTED_KEYS):
        yield copy
        return
    check_intact(copy)
    # A restore also refuses a copy without its manifest, or with files that were added to it.
    check_files(copy, read_keys_manifest(copy).files)
    with decrypted(copy, passphrase) as folder:
        yield folder
