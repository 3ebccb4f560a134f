"""
The encrypted copy of the keys: a plain copy as a tar archive, in an OpenPGP message with a passphrase (RFC 9580).

GnuPG opens it too. The age library was not chosen because it sizes scrypt by the machine's speed: that can
exceed a container's memory, and a slower machine may refuse the file.
"""

from __future__ import annotations

import io
import tarfile
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Final
from unicodedata import normalize

from services.tools.backup.atomic_folder import AtomicFolderWriter
from services.tools.backup.create import back_up_keys
from services.tools.backup.manifest import InvalidBackupError, check_files, read_keys_manifest
from services.tools.backup.scratch import folder_for_keys
from thidua._language import both, english
from thidua.cli._terminal import ask_secret
from thidua.cli.answers import typed_passphrase
from thidua.errors import RejectError

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.tools.backup.manifest import KeysManifest

ENCRYPTED_KEYS: Final = "keys.tar.gpg"
MIN_PASSPHRASE_LENGTH: Final = 20


class PassphraseError(RejectError):
    """A passphrase is wrong, or cannot be used for a new copy."""

    remedy = both("Chưa ghi gì; hãy chạy lại lệnh.", "Nothing was written; run the command again.")


def write_encrypted_copy(source: Path, target: Path, origin: str) -> KeysManifest:
    """Ask for a new passphrase and copy the keys to the new folder *target*. Return the manifest of the encrypted files."""
    from pysequoia import encrypt  # noqa: PLC0415 - the services import this module and never need it

    with AtomicFolderWriter(target) as draft:
        passphrase = _ask_new_passphrase(target)
        with folder_for_keys() as folder:
            manifest = back_up_keys(source, folder / "keys", origin)
            packed = _pack(folder / "keys")
        draft.write(ENCRYPTED_KEYS, encrypt(packed, passwords=[passphrase], armor=False))
        draft.finish(manifest.model_copy(update={"files": [*draft.files]}))
    return manifest


@contextmanager
def open_keys_copy(copy: Path) -> Iterator[Path]:
    """Yield the folder *copy*. If it is encrypted, ask for the passphrase and yield a temporary plain copy instead."""
    path = copy / ENCRYPTED_KEYS
    if not path.exists():
        yield copy
        return
    from pysequoia import decrypt  # noqa: PLC0415 - as above

    # This tells damage from a wrong passphrase.
    check_files(copy, read_keys_manifest(copy).files)
    passphrase = normalize("NFC", typed_passphrase(copy))
    try:
        packed = decrypt(path.read_bytes(), passwords=[passphrase]).bytes
    except RuntimeError:
        raise PassphraseError(f"{copy}: " + both("sai câu mật khẩu", "wrong passphrase")) from None
    with folder_for_keys() as folder:
        try:
            _unpack(packed or b"", folder)
        except tarfile.TarError as error:
            raise InvalidBackupError(
                ENCRYPTED_KEYS, english("a tar archive", vi_alone="tệp tar"), str(error)
            ) from None
        yield folder


def _ask_new_passphrase(target: Path) -> str:
    # Vietnamese keyboards compose accents in different ways.
    passphrase = normalize("NFC", typed_passphrase(target))
    if len(passphrase) < MIN_PASSPHRASE_LENGTH:
        raise PassphraseError(
            both(
                f"câu mật khẩu cần ít nhất {MIN_PASSPHRASE_LENGTH} ký tự, ví dụ bảy từ ngẫu nhiên",
                f"the passphrase needs at least {MIN_PASSPHRASE_LENGTH} characters, such as seven random words",
            )
        )
    repeated = ask_secret(both("Nhập lại", "repeat it"))
    if normalize("NFC", repeated) != passphrase:
        raise PassphraseError(both("hai lần nhập khác nhau", "the two passphrases differ"))
    return passphrase


def _pack(folder: Path) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        archive.add(folder, ".")
    return packed.getvalue()


def _unpack(packed: bytes, folder: Path) -> None:
    # The extraction filters of tarfile need Python 3.11.4, which Debian 12 lacks.
    with tarfile.open(fileobj=io.BytesIO(packed), mode="r:") as archive:
        for member in archive:
            path = (folder / member.name).resolve()
            if not path.is_relative_to(folder):
                raise InvalidBackupError(
                    ENCRYPTED_KEYS,
                    english("a path inside the copy", vi_alone="đường dẫn bên trong bản sao"),
                    member.name,
                )
            if member.isfile() and (content := archive.extractfile(member)):
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_bytes(content.read())
