"""The declarations of all event types, from which the tables of words and remedies are derived."""

from typing import Final

from thidua.contracts.registry import CONTRACTS, event_of
lazy from thidua.contracts.about import About
lazy from thidua.contracts.base import EventData


def _declaration(kind: type[EventData]) -> About:
    about = kind.describe_type() or (event_of(kind.TYPE) or kind).describe_type()
    if about is None:
        raise TypeError(f"{kind.__name__} needs the class method _about(); see CONTRIBUTING.md")
    return about


ABOUT: Final = {wire_type: _declaration(one.data) for wire_type, one in CONTRACTS.items()}
"""The declaration of each event type by wire name. An earlier version has that of the newest, unless it has its own."""

BY_WORD: Final = {
    one.data.word(): one.data for one in CONTRACTS.values() if event_of(one.wire_type) is one.data
}
"""The newest version of each event type, by its short name."""
