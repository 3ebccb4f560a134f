"""Extraction of the public keys registered in an archive, for verifying event signatures."""

from collections.abc import Iterator
from pathlib import Path
from typing import Final, NamedTuple

from thidua.contracts import wire_names
from thidua.contracts.envelope import type_of
from thidua.contracts.units import (
    InvitationAccepted,
    InvitationIssued,
    KeyRegisteredV2,
    KeyRotated,
    LogOpened,
)
from thidua.deciding.log_index import recorded_event
from thidua.errors import MalformedError
from thidua.log.entry import Entry, EntryError, read_entry
from thidua.signing import payload_of
from thidua.tlog.tiles import TileFolder


class KeyLine(NamedTuple):
    """A public key (SPKI) and its algorithm, without its validity period."""

    spki: str
    alg: str


_KEY_EVENT_TYPES: Final = wire_names(
    LogOpened, KeyRegisteredV2, KeyRotated, InvitationIssued, InvitationAccepted
)


def keys_of(folder: Path, size: int, until: int | None = None) -> dict[str, KeyLine]:
    """Return every key ever registered, by key id. A separate check covers whether a key was valid when used."""
    keys: dict[str, KeyLine] = {}
    for entry in _key_registration_entries(TileFolder(folder, size), until):
        data = recorded_event(entry).data
        match data:
            case LogOpened():
                keys[data.root_kid] = KeyLine(data.root_spki, data.root_alg)
            case KeyRegisteredV2() | InvitationIssued() | InvitationAccepted(pending=False):
                keys.setdefault(data.kid, KeyLine(data.spki, data.alg))
            case KeyRotated():
                keys.setdefault(data.new_kid, KeyLine(data.spki, data.alg))
            case _:
                pass
    return keys


def _key_registration_entries(files: TileFolder, until: int | None) -> Iterator[Entry]:
    """
    Yield the log entries that register a public key.

    Entries that cannot be parsed are skipped here, because another verification check reports them.
    """
    for position, raw in files.entries(0, until):
        try:
            entry = read_entry(position, raw)
            kind = type_of(payload_of(entry.jws or b"")) if entry.is_recorded else ""
        except EntryError, MalformedError:
            continue
        if kind in _KEY_EVENT_TYPES:
            yield entry
