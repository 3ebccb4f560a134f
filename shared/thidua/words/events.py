"""The display name of each event type and its timeline sentence in Vietnamese and English."""

import string
from typing import Final, NamedTuple

from thidua.contracts.declared import ABOUT


class EventWords(NamedTuple):
    """
    The Vietnamese name of an event type and its timeline sentence templates in Vietnamese and English.

    The name is used as in “Sự kiện “ký giao ước” bị từ chối”. In a template, ``{who}`` is the publisher;
    every other placeholder is a field of the event's data and is stored with the timeline row. Sentences are
    rendered when they are read, so rewording one without changing its placeholders does not change any read
    model.
    """

    name: str
    vi: str
    en: str

    @property
    def facts(self) -> tuple[str, ...]:
        """The names of the event's data fields that the sentence templates use."""
        pieces = string.Formatter().parse(self.vi + self.en)
        return tuple(sorted({name for _, name, _, _ in pieces if name} - {"who"}))


EVENTS: Final[dict[str, EventWords]] = {
    wire_type: EventWords(about.name, about.vi, about.en) for wire_type, about in ABOUT.items()
}
"""The name and sentences of every event type, keyed by wire name; a version with extra fields can have its own."""

EVENT_NAMES: Final[dict[str, str]] = {wire_type: words.name for wire_type, words in EVENTS.items()}
"""The Vietnamese name of every event type by wire name."""


def event_name(wire_type: str, language: str) -> str:
    """Return the display name of an event type; for an unknown type, derive it from the wire name."""
    derived_name = wire_type.split(".")[2].replace("-", " ")
    return derived_name if language == "en" else EVENT_NAMES.get(wire_type, derived_name)
