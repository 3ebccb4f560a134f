"""Keyring backends for tests: a working in-memory store and several unusable ones."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import override

import keyring
from keyring.backend import KeyringBackend
from keyring.errors import KeyringLocked


class MemoryStore(KeyringBackend):
    """A key store that keeps its entries in memory."""

    priority = 5

    def __init__(self) -> None:
        super().__init__()
        self.kept: dict[tuple[str, str], str] = {}

    @override
    def get_password(self, service: str, username: str) -> str | None:
        return self.kept.get((service, username))

    @override
    def set_password(self, service: str, username: str, password: str) -> None:
        self.kept[service, username] = password

    @override
    def delete_password(self, service: str, username: str) -> None:
        del self.kept[service, username]


class PlainStore(MemoryStore):
    """A key store whose priority marks it as unencrypted."""

    priority = 0.5


class LockedStore(MemoryStore):
    """A key store that is locked."""

    @override
    def get_password(self, service: str, username: str) -> str | None:
        raise KeyringLocked(f"{service} {username}")


class ForgetfulStore(MemoryStore):
    """A key store that silently discards its entries."""

    @override
    def set_password(self, service: str, username: str, password: str) -> None:
        """Do nothing."""


@contextmanager
def with_store(store: KeyringBackend) -> Iterator[None]:
    """Temporarily use *store* as the system key store."""
    before = keyring.get_keyring()
    keyring.set_keyring(store)
    try:
        yield
    finally:
        keyring.set_keyring(before)
