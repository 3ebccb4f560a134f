"""The short names of event types, such as ``report-submitted``, which a publisher may write instead of a wire name."""

import json
from contextlib import suppress
from difflib import get_close_matches
from typing import Any, Final

from thidua.contracts import CONTRACTS
from thidua.contracts.registry import parse_oldest

# The versions of a type are listed oldest first, so the newest one stays.
_NEWEST: Final = {
    name: contract.data
    for wire_type, contract in CONTRACTS.items()
    for name in (contract.data.word(), wire_type.rpartition(".")[0])
}
_LONGEST_NAME: Final = 80


def full_type(name: str, data: Any) -> str:
    """
    Return the wire name for a type that is named without its version, and any other *name* unchanged.

    It is the oldest version that can hold *data*, which the most logs accept. For invalid data it is the
    newest, whose schema then gives the errors.
    """
    if (newest := _NEWEST.get(name)) is None:
        return name
    with suppress(ValueError, TypeError):
        return parse_oldest(newest, json.dumps({"data": data}).encode()).TYPE
    return newest.TYPE


def closest_type(name: str) -> str | None:
    """Return the wire name that *name* most resembles, or ``None`` if it resembles none."""
    parts = name[:_LONGEST_NAME].lower().split(".")
    word = max(parts, key=lambda part: (part != "thidua", "-" in part, len(part)))
    words = [known for known in _NEWEST if "." not in known]
    if not (closest := get_close_matches(word, words, 1)):
        return None
    newest = _NEWEST[closest[0]].TYPE
    same_version = f"{newest.rpartition('.')[0]}.{parts[-1]}"
    return same_version if same_version in CONTRACTS else newest
