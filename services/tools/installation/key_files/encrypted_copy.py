"""
The encrypted copy of the keys: a plain copy as a tar archive, in an OpenPGP message with a passphrase (RFC 9580).

GnuPG opens it too. The age library was not chosen because it sizes scrypt by the machine's speed: that can
exceed a container's memory, and a slower machine may refuse the file.
"""

import io
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Final
from unicodedata import normalize

import typer
from pydantic import SecretStr
lazy from pysequoia import (
    decrypt,
    encrypt,  # the services import this module and never need it
)

from services.backups.manifest import (
    MANIFEST,
    InvalidBackupError,
    read_keys_manifest,
    size_and_sha256,
)
from services.common.installation.scratch import folder_for_keys
from thidua.cli.answers import typed_passphrase
from thidua.cli.terminal import ask_secret
from thidua.errors import RejectError
from thidua.file_presence import exists
from thidua.language import both, english, message_of
from thidua.tlog.faults import ArchiveFaultError
from thidua_server.service.settings import Settings

ENCRYPTED_KEYS: Final = "keys.tar.gpg"
MIN_PASSPHRASE_LENGTH: Final = 20
MAX_COPY_MIB: Final = 64
"""A copy is opened in memory, and usually has less than one MiB."""


class DamagedKeysError(InvalidBackupError):
    """The encrypted copy of the keys is not the file that was written."""

    remedy = both(
        "Bản sao khóa này bị hỏng hoặc tệp đã bị thay; không phải do câu mật khẩu. Hãy dùng bản sao khác, hoặc sao lại khóa nếu máy chủ vẫn còn.",
        "This copy of the keys is damaged, or its file was replaced; the passphrase is not at fault. Use another copy, or copy the keys again if the server still has them.",
    )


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


def encrypt_folder(folder: Path, passphrase: str) -> bytes:
    """Return the content of the encrypted file for the plain copy in *folder*."""
    return encrypt(_pack(folder), passwords=[passphrase], armor=False)


def check_intact(copy: Path) -> None:
    """Raise :class:`DamagedKeysError` if the encrypted file is too large, or differs from the manifest beside it."""
    file = copy / ENCRYPTED_KEYS
    if (size := file.stat().st_size) > MAX_COPY_MIB << 20:
        limit = both(f"tối đa {MAX_COPY_MIB} MiB", f"at most {MAX_COPY_MIB} MiB")
        raise DamagedKeysError(str(file), limit, f"{size} bytes")
    if not exists(copy / MANIFEST):
        return
    try:
        listed = {(one.bytes, one.sha256) for one in read_keys_manifest(copy).files}
    except InvalidBackupError as error:
        expected = both("bản kê nguyên vẹn", "an intact manifest")
        raise DamagedKeysError(str(copy), expected, message_of(error)) from None
    if size_and_sha256(file) not in listed:
        expected = both(f"tệp ghi trong {MANIFEST}", f"the file that {MANIFEST} lists")
        raise DamagedKeysError(str(file), expected, both("nội dung khác", "other content"))


@contextmanager
def decrypted(copy: Path, passphrase: str | None) -> Iterator[Path]:
    """
    Yield a temporary folder with the content of the encrypted *copy*, whose *passphrase* is read unless it is given.

    Raises :class:`DamagedKeysError` or :class:`PassphraseError`.
    """
    check_intact(copy)
    passphrase = passphrase or read_passphrase(copy)
    try:
        packed = decrypt((copy / ENCRYPTED_KEYS).read_bytes(), passwords=[passphrase]).bytes
    except RuntimeError:
        fault = both("sai câu mật khẩu", "wrong passphrase")
        if not exists(copy / MANIFEST):
            fault = both(
                f"tệp bị hỏng hoặc câu mật khẩu không khớp; thiếu {MANIFEST} nên không phân biệt được",
                f"the file is damaged, or the passphrase does not fit; without {MANIFEST}, these look alike",
            )
        raise PassphraseError(f"{copy}: " + fault) from None
    with folder_for_keys() as folder:
        try:
            _unpack(packed or b"", folder)
        except tarfile.TarError as error:
            raise ArchiveFaultError(
                ENCRYPTED_KEYS, english("a tar archive", vi_alone="tệp tar"), str(error)
            ) from None
        yield folder


def read_passphrase(copy: Path) -> str:
    """Return the passphrase of an existing *copy*: the configured one, or else what the operator types."""
    return configured_passphrase() or _ask_passphrase(copy)


def choose_passphrase(target: Path, configured: str | None) -> str:
    """Return the passphrase for the new copy *target*. Unless one is *configured*, the operator types it twice."""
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


def configured_passphrase() -> str | None:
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


def _pack(folder: Path) -> bytes:
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        archive.add(folder, ".")
    return packed.getvalue()


def _unpack(packed: bytes, folder: Path) -> None:
    # Only regular files are written: even tarfile's safest filter creates links.
    with tarfile.open(fileobj=io.BytesIO(packed), mode="r:") as archive:
        for member in archive:
            path = (folder / member.name).resolve()
            if not path.is_relative_to(folder):
                raise ArchiveFaultError(
                    ENCRYPTED_KEYS,
                    english("a path inside the copy", vi_alone="đường dẫn bên trong bản sao"),
                    member.name,
                )
            if member.isfile() and (content := archive.extractfile(member)):
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_bytes(content.read())
