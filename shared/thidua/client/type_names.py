"""The short names of event types, such as ``report-submitted``, which a publisher may write instead of a wire name."""

import json
from contextlib import suppress
from typing import Any, Final
lazy from difflib import get_close_matches

from thidua import events
from thidua.contracts.base import EventData
from thidua.contracts.contract import Contract, build_contract, event_type_versions, parse_oldest
lazy from thidua.contracts import CONTRACTS
lazy from thidua.contracts.declared import BY_WORD

_LONGEST_NAME: Final = 80


def _newest_named(name: str) -> type[EventData] | None:
    """Return the newest version of the type that *name* gives without a version, loading only its topic."""
    exported = name.rpartition(".")[2].title().replace("-", "")
    kind = getattr(events, exported) if exported in events.__all__ else None
    if kind is None or not issubclass(kind, EventData):
        return None
    return kind if name in {kind.word(), kind.TYPE.rpartition(".")[0]} else None


def find_contract(wire_type: str) -> Contract | None:
    """Return the contract of a wire name, or ``None`` if it is unknown. A known one loads only its topic."""
    newest = _newest_named(wire_type.rpartition(".")[0])
    for version in event_type_versions(newest) if newest else ():
        if wire_type == version.TYPE:
            return build_contract(version)
    # A new type has no name in ``thidua.events`` until that file is generated again.
    return CONTRACTS.get(wire_type)


def full_type(name: str, data: Any) -> str:
    """
    Return the wire name for a type that is named without its version, and any other *name* unchanged.

    It is the oldest version that can hold *data*, which the most logs accept. For invalid data it is the
    newest, whose schema then gives the errors.
    """
    if (newest := _newest_named(name)) is None:
        return name
    with suppress(ValueError, TypeError):
        return parse_oldest(newest, json.dumps({"data": data}).encode()).TYPE
    return newest.TYPE


def closest_type(name: str) -> str | None:
    """Return the wire name that *name* most resembles, or ``None`` if it resembles none."""
    parts = name[:_LONGEST_NAME].lower().split(".")
    word = max(parts, key=lambda part: (part != "thidua", "-" in part, len(part)))
    if not (closest := get_close_matches(word, BY_WORD, 1)):
        return None
    newest = BY_WORD[closest[0]].TYPE
    same_version = f"{newest.rpartition('.')[0]}.{parts[-1]}"
    return same_version if same_version in CONTRACTS else newest
