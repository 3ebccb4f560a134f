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

import typer
from pydantic import SecretStr

from services.tools.backup.atomic_folder import AtomicFolderWriter
from services.tools.backup.create import back_up_keys
from services.tools.backup.manifest import InvalidBackupError, check_files, read_keys_manifest
from services.tools.backup.scratch import folder_for_keys
from thidua._language import both, english
from thidua.cli._terminal import ask_secret
from thidua.cli.answers import typed_passphrase
from thidua.errors import RejectError
from thidua.service.settings import Settings

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.tools.backup.manifest import KeysManifest

ENCRYPTED_KEYS: Final = "keys.tar.gpg"
MIN_PASSPHRASE_LENGTH: Final = 20


class PassphraseError(RejectError):
    """A passphrase is wrong, or cannot be used for a new copy."""

    remedy = both("Chưa ghi gì; hãy chạy lại lệnh.", "Nothing was written; run the command again.")


class NoPassphraseError(RejectError):
    """Nobody can type the passphrase of a copy, and no file has it."""

    remedy = both(
        "Hãy chạy lệnh từ bàn phím, hoặc ghi câu mật khẩu vào một tệp và nêu tệp đó trong THIDUA_KEYS_PASSPHRASE_FILE.",
        "Run the command at a terminal, or put the passphrase into a file and name that in THIDUA_KEYS_PASSPHRASE_FILE.",
    )

    def __init__(self, copy: Path) -> None:
        super().__init__(
            f"{copy}: "
            + both("bản sao khóa cần câu mật khẩu", "a copy of the keys needs a passphrase")
        )


class _PassphraseSettings(Settings):
    origin: str = "unknown"
    keys_passphrase: SecretStr | None = None
    """The passphrase of a copy of the keys, for scripts; use ``THIDUA_KEYS_PASSPHRASE_FILE``."""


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
        passphrase = _write_encrypted(source, target, origin, settings)
    with open_keys_copy(target, passphrase) as plain:
        manifest = read_keys_manifest(plain)
        check_files(plain, manifest.files)
        yield plain, manifest


def _write_encrypted(source: Path, target: Path, origin: str, settings: Path | None) -> str:
    """Write an encrypted copy, and return its passphrase."""
    from pysequoia import encrypt  # noqa: PLC0415 - the services import this module and never need it

    with AtomicFolderWriter(target) as draft:
        passphrase = _new_passphrase(target)
        with folder_for_keys() as folder:
            manifest = back_up_keys(source, folder / "keys", origin, settings)
            packed = _pack(folder / "keys")
        draft.write(ENCRYPTED_KEYS, encrypt(packed, passwords=[passphrase], armor=False))
        draft.finish(manifest.model_copy(update={"files": [*draft.files]}))
    return passphrase


@contextmanager
def open_keys_copy(copy: Path, passphrase: str | None = None) -> Iterator[Path]:
    """Yield the folder *copy*. If it is encrypted, get its *passphrase* and yield a temporary plain copy instead."""
    path = copy / ENCRYPTED_KEYS
    if not path.exists():
        yield copy
        return
    from pysequoia import decrypt  # noqa: PLC0415 - as above

    # This tells damage from a wrong passphrase.
    check_files(copy, read_keys_manifest(copy).files)
    passphrase = passphrase or _configured_passphrase() or _ask_passphrase(copy)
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


def _configured_passphrase() -> str | None:
    given = _PassphraseSettings.from_environment().keys_passphrase
    return None if given is None else normalize("NFC", given.get_secret_value())


def _ask_passphrase(copy: Path) -> str:
    try:
        # Vietnamese keyboards compose accents in different ways.
        return normalize("NFC", typed_passphrase(copy))
    except typer.Abort as error:
        if isinstance(error.__context__, EOFError):
            raise NoPassphraseError(copy) from None
        raise


def _new_passphrase(target: Path) -> str:
    configured = _configured_passphrase()
    passphrase = configured or _ask_passphrase(target)
    if len(passphrase) < MIN_PASSPHRASE_LENGTH:
        raise PassphraseError(
            both(
                f"câu mật khẩu cần ít nhất {MIN_PASSPHRASE_LENGTH} ký tự, ví dụ bảy từ ngẫu nhiên",
                f"the passphrase needs at least {MIN_PASSPHRASE_LENGTH} characters, such as seven random words",
            )
        )
    repeated = configured or ask_secret(both("Nhập lại", "repeat it"))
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
