"""
The key ring of a log, built from its events: who owns each key and whether it may currently sign.

Validity depends on log order, never on a clock. A key may sign from the entry after the one that registers
it. It may sign nothing after the entry that replaces or revokes it.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import TYPE_CHECKING

from thidua.errors import KeyUsedError
from thidua.signing.jws import Algorithm, VerifyingKey

if TYPE_CHECKING:
    from datetime import date


class KeyStatus(StrEnum):
    """The lifecycle state of a registered key."""

    ACTIVE = "active"
    RETIRED = "retired"
    REVOKED = "revoked"


@dataclass(frozen=True, slots=True)
class ChainEnd:
    """The sequence number and hash of the last event that a retired or revoked key sent to one service."""

    service: str
    seq: int
    hash: str


@dataclass(frozen=True, slots=True)
class Key:
    """
    A public key registered in the log.

    Events signed with the key must name the key's ``owner`` as their ``source``. If the date ``suspect_from``
    is set, the key's events from that day on are flagged for review, but not removed.
    """

    kid: str
    owner: str
    alg: Algorithm
    spki: str
    registered_by: str
    status: KeyStatus = KeyStatus.ACTIVE
    replaced_by: str | None = None
    revoked_by: str | None = None
    suspect_from: date | None = None
    ends: tuple[ChainEnd, ...] = ()

    @property
    def is_active(self) -> bool:
        """Whether the key may sign new events."""
        return self.status is KeyStatus.ACTIVE

    @property
    def verifying_key(self) -> VerifyingKey:
        """The parsed public key, cached by key material."""
        return VerifyingKey.from_spki(self.spki, self.alg)


@dataclass(frozen=True, slots=True, eq=False)
class KeyRing(Mapping[str, Key]):
    """
    An immutable mapping of every key ever registered, by key id. Each change returns a new ring.

    A key id or key material can never be reused, even after its key is retired or revoked.
    """

    _keys: Mapping[str, Key] = field(default_factory=dict)
    _material: frozenset[str] = frozenset()

    def __getitem__(self, kid: str) -> Key:
        """Return the key with the id *kid*."""
        return self._keys[kid]

    def __iter__(self) -> Iterator[str]:
        """Iterate over the key ids in order of registration."""
        return iter(self._keys)

    def __len__(self) -> int:
        """Return the number of keys ever registered."""
        return len(self._keys)

    def active(self, kid: str) -> Key | None:
        """Return the key with the id *kid* if it is active, otherwise ``None``."""
        key = self._keys.get(kid)
        return key if key is not None and key.is_active else None

    def of(self, owner: str) -> tuple[Key, ...]:
        """Return every key ever registered for *owner*, in order of registration."""
        return tuple(key for key in self._keys.values() if key.owner == owner)

    def is_free(self, kid: str, spki: str) -> bool:
        """Return whether both the key id and the key material are unused."""
        return kid not in self._keys and spki not in self._material

    def with_key(
        self, *, kid: str, owner: str, alg: Algorithm | str, spki: str, registered_by: str
    ) -> KeyRing:
        """
        Return a copy of the key ring with a new key added.

        The argument *registered_by* is the id of the key that signed the registration. A log's first key
        registers itself.
        """
        if kid in self._keys:
            raise KeyUsedError(kid, "name")
        if spki in self._material:
            raise KeyUsedError(kid, "material")
        key = Key(kid, owner, Algorithm(alg), spki, registered_by)
        return KeyRing({**self._keys, kid: key}, self._material | {spki})

    def rotated(
        self,
        kid: str,
        *,
        new_kid: str,
        alg: Algorithm | str,
        spki: str,
        ends: tuple[ChainEnd, ...] = (),
    ) -> KeyRing:
        """Return a copy of the key ring in which a key is retired and its successor is registered for the same owner."""
        old = self._keys[kid]
        retired = replace(old, status=KeyStatus.RETIRED, replaced_by=new_kid, ends=ends)
        return self._with_updated_key(retired).with_key(
            kid=new_kid, owner=old.owner, alg=alg, spki=spki, registered_by=kid
        )

    def revoked(
        self,
        kid: str,
        *,
        revoked_by: str,
        suspect_from: date | None = None,
        ends: tuple[ChainEnd, ...] = (),
    ) -> KeyRing:
        """
        Return a copy of the key ring in which a key is revoked. A retired key can also be revoked.

        The argument *revoked_by* is the id of the key that signed the revocation.
        """
        old = self._keys[kid]
        return self._with_updated_key(
            replace(
                old,
                status=KeyStatus.REVOKED,
                revoked_by=revoked_by,
                suspect_from=suspect_from,
                ends=ends or old.ends,
            )
        )

    def _with_updated_key(self, key: Key) -> KeyRing:
        return KeyRing({**self._keys, key.kid: key}, self._material)
