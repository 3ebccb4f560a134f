"""Storage of generated passphrases in the system key store (Keychain, Windows Credential Manager or Secret Service)."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Final

lazy import keyring  # part of thidua[keystore]
lazy from keyring.backend import KeyringBackend

from thidua.errors import RejectError
from thidua.language import both, concat

SERVICE: Final = "thidua"
"""The service name under which entries are saved in the system key store."""
_PASSPHRASE_BYTES: Final = 32
_MIN_SECURE_PRIORITY: Final = 1
"""The lowest priority that ``keyring`` gives to backends that encrypt their entries."""


class NoKeyStoreError(RejectError):
    """The system key store is missing, locked or insecure."""

    remedy = both(
        "Cài thidua[keystore] và mở khóa kho khóa (đăng nhập màn hình); trên máy chủ không có kho khóa, dùng --passphrase-file.",
        "Install thidua[keystore] and unlock the store (log in at the screen); on a machine without one use --passphrase-file.",
    )

    def __init__(self, reason: str) -> None:
        super().__init__(
            concat(
                both("không dùng được kho khóa của máy", "the machine's key store cannot be used"),
                ": ",
                reason,
            )
        )


class NotInKeyStoreError(RejectError):
    """The system key store has no passphrase for the secrets in this folder."""

    remedy = both(
        "Đã tạo bằng câu mật khẩu, hoặc ở máy hay tài khoản khác: dùng --key-store none, hoặc bản giấy.",
        "It was made with a passphrase, or on another machine or account: use --key-store none, or the paper copy.",
    )

    def __init__(self, name: str) -> None:
        super().__init__(
            concat(
                f"{name}: ", both("không có trong kho khóa", "is not in the machine's key store")
            )
        )


def passphrase_in_store(name: str, draw: Callable[[int], bytes], *, new: bool) -> str:
    """
    Return the passphrase stored under *name* in the operating system's key store.

    If there is none and the argument *new* is true, generate and save one; otherwise raise
    :class:`NotInKeyStoreError`. The function *draw* supplies random bytes (``secrets.token_bytes``). Raise
    :class:`NoKeyStoreError` if the key store is unusable.
    """
    with _open_key_store() as store:
        stored = store.get_password(SERVICE, name)
        if stored is not None:
            return stored
        if not new:
            raise NotInKeyStoreError(name)
        generated = draw(_PASSPHRASE_BYTES).hex()
        store.set_password(SERVICE, name, generated)
        if store.get_password(SERVICE, name) != generated:
            raise NoKeyStoreError(
                both("nó không giữ những gì được giao", "it does not save its entries")
            )
        return generated


def forget_in_store(name: str) -> None:
    """Delete *name* from the system key store if present; raise :class:`NoKeyStoreError` if the store is unusable."""
    with _open_key_store() as store:
        if store.get_password(SERVICE, name) is not None:
            store.delete_password(SERVICE, name)


@contextmanager
def _open_key_store() -> Iterator[KeyringBackend]:
    try:
        yield _secure_backend()
    except RejectError:
        raise
    except Exception as error:  # noqa: BLE001 - each backend has its own exceptions, and their messages may contain a secret
        raise NoKeyStoreError(type(error).__name__) from None


def _secure_backend() -> KeyringBackend:
    """Return the system key store, or raise :class:`NoKeyStoreError` if there is none that encrypts its entries."""
    try:
        get_keyring = keyring.get_keyring
    except ImportError:
        raise NoKeyStoreError(
            concat(both("chưa cài", "not installed"), ": thidua[keystore]")
        ) from None
    store = get_keyring()
    if store.priority < _MIN_SECURE_PRIORITY:
        raise NoKeyStoreError(
            concat(both("máy không có kho khóa an toàn", "no secure key store"), f": {store.name}")
        )
    return store
