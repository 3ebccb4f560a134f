"""Who can sign in a log that a recovery brings back, and which offices' keys only its lost entries registered."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Self

from thidua.contracts.units import InvitationAccepted, KeyRegisteredV2, KeyRotated
from thidua.deciding.log_index import judged_by, recorded_event
from thidua.deciding.root_keys import is_root_key_name
from thidua.errors import ThiduaError
from thidua.log import read_entry
lazy from services.backups.verified_log import LogToRestore


@dataclass(frozen=True, slots=True)
class RestoredKeys:
    """The ids of all keys in a log, and whether a person at the authority that opened it can sign."""

    kids: frozenset[str]
    root_kid: str
    has_staff_key: bool

    @classmethod
    def of(cls, log: LogToRestore) -> Self:
        keys = log.registered_keys()
        root_kid = log.first_root_kid
        signing = (keys[root_kid].owner, "active", "sign")
        has_staff_key = any(
            (key.owner, key.status, key.use) == signing and not is_root_key_name(kid, root_kid)
            for kid, key in keys.items()
        )
        return cls(frozenset(keys), root_kid, has_staff_key)

    def find_lost(self, entries: Iterable[tuple[int, bytes]]) -> list[str]:
        """Return the offices' keys that the unverified *entries* register, and that the log does not have."""
        kids = set(_list_registered(entries)) - self.kids
        return sorted(kid for kid in kids if not is_root_key_name(kid, self.root_kid))


def _list_registered(entries: Iterable[tuple[int, bytes]]) -> Iterator[str]:
    for position, raw in entries:
        try:
            entry = read_entry(position, raw)
            if not entry.is_recorded or judged_by(entry) != "units":
                continue
            event = recorded_event(entry)
        except ThiduaError, ValueError:
            continue
        match event.data:
            case KeyRegisteredV2(kid=kid, owner=owner) if not owner.startswith("/services/"):
                yield kid
            case InvitationAccepted(kid=kid):
                yield kid
            case KeyRotated(new_kid=kid) if not event.source.startswith("/services/"):
                yield kid
