"""What an event type declares about itself, besides its schema."""

from collections.abc import Mapping
from dataclasses import dataclass, field

lazy from thidua.contracts.base import EventData
lazy from thidua.contracts.remedy import Bilingual, NoRemedy, Remedy
lazy from thidua.words.field_words import FieldWords


@dataclass(frozen=True, slots=True, kw_only=True)
class About:
    """An event type's words, its remedy and the hints for its form."""

    name: str
    """The Vietnamese name, as in “Sự kiện “ký giao ước” bị từ chối”."""
    vi: str
    """
    The sentence on the timeline. ``{who}`` is the publisher, and any other placeholder is a field.

    The timeline stores the fields that either sentence names. Adding or dropping one changes its fingerprint in released archives.
    """
    en: str
    remedy: Remedy | NoRemedy | None = None
    """How a mistake is put right. Only an event that a service generates has none."""
    dated_after: tuple[type[EventData], ...] = ()
    """
    The types about the same unit, conference or other item, before which this one cannot be dated when it is entered from paper.

    Set-up events, plans and grants have none, so that a past year can be entered today. The judges read it, so a released type's never changes.
    """
    mending: Bilingual | None = None
    """The form's note on correcting the event, where the general note would mislead."""
    document: Bilingual | None = None
    """The name of the official document that the event stands for, if it is not named after the action."""
    is_task: bool = True
    """False for keys and secret votes, which have their own pages, and for operator commands."""
    creates: str | None = None
    """The field that holds the code of the object that the event creates."""
    cites: str | None = None
    """The field that holds the hash of the event to which this one responds."""
    answers: tuple[type[EventData], ...] = ()
    """The earlier event types to which this one responds. Its form shows them."""
    shared_fields: tuple[str, ...] = ()
    """The fields that are equal in this event and in the one that it answers."""
    labels: Mapping[str, FieldWords] = field(default_factory=dict)
    """The labels of fields, by path, where the common label in ``thidua.words.fields`` is missing or does not fit."""
