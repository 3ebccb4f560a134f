"""The keys that a folder's entries register: under which of them a signature is to be checked."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from thidua.contracts import wire_names
from thidua.contracts.envelope import type_of
from thidua.contracts.units import KeyRegisteredV2, KeyRotated, LogOpened
from thidua.deciding.log_index import recorded_event
from thidua.errors import MalformedError
from thidua.log.entry import EntryError, read_entry
from thidua.signing import payload_of
from thidua.tlog.tiles import TileFolder

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from thidua.log.entry import Entry


class KeyLine(NamedTuple):
    """A key as a signature is checked under it, wherever it is valid."""

    spki: str
    alg: str


_SAYS_A_KEY: Final = wire_names(LogOpened, KeyRegisteredV2, KeyRotated)


def keys_of(folder: Path, size: int) -> dict[str, KeyLine]:
    """Every key that was ever registered, by name; whether it was valid where it signed is another check."""
    keys: dict[str, KeyLine] = {}
    for entry in _with_a_key(TileFolder(folder, size)):
        data = recorded_event(entry).data
        match data:
            case LogOpened():
                keys[data.root_kid] = KeyLine(data.root_spki, data.root_alg)
            case KeyRegisteredV2():
                keys.setdefault(data.kid, KeyLine(data.spki, data.alg))
            case KeyRotated():
                keys.setdefault(data.new_kid, KeyLine(data.spki, data.alg))
            case _:
                pass
    return keys


def _with_a_key(files: TileFolder) -> Iterator[Entry]:
    """The recorded entries that register a key. What cannot be read registers none, and fails the check of its form."""
    for position, raw in files.entries():
        try:
            entry = read_entry(position, raw)
            kind = type_of(payload_of(entry.jws or b"")) if entry.is_recorded else ""
        except (EntryError, MalformedError):
            continue
        if kind in _SAYS_A_KEY:
            yield entry
