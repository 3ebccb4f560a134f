"""
The rules for correcting and withdrawing each type of event that people publish.

Each rule states who may do so, until when, and with what effect. It is declared with its event type.
"""

from collections.abc import Mapping
from functools import cache
from typing import Annotated, Any, Final

from pydantic import TypeAdapter, ValidationError

from thidua.contracts.base import EventData, Scope
from thidua.contracts.contract import service_of
from thidua.contracts.declared import ABOUT, BY_WORD
from thidua.contracts.remedy import Bilingual, NoRemedy, Remedy
lazy from thidua.contracts.withdrawal import Withdrawal

__all__ = [
    "REMEDIES",
    "Bilingual",
    "NoRemedy",
    "Remedy",
    "identifying_fields",
    "withdrawn_event_data",
    "withdrawn_event_type",
]

REMEDIES: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {
    kind: remedy for kind in BY_WORD.values() if (remedy := ABOUT[kind.TYPE].remedy) is not None
}
"""The remedy of each event type, keyed by the class of its newest version."""


def withdrawing_service(kind: type[EventData]) -> str | None:
    """Return the service that withdraws events of a type. The units service keeps the whole registry."""
    return "units" if kind.SCOPE is Scope.REGISTRY else service_of(kind.TYPE)


_WITHDRAWABLE: Final = {
    (withdrawing_service(kind), kind.SCOPE, kind.word()): kind
    for kind, remedy in REMEDIES.items()
    if isinstance(remedy, Remedy) and remedy.withdrawn_by
}


def identifying_fields(data: EventData) -> dict[str, str]:
    """
    Return the fields that identify an event's *data*.

    A withdrawal of the event must list these fields in its ``item``.
    """
    return {
        name: str(getattr(data, name))
        for name in _identifying_field_names(type(data))
        if getattr(data, name) is not None
    }


def withdrawn_event_type(withdrawal: Withdrawal) -> type[EventData] | None:
    """Return the type of the event that *withdrawal* withdraws, or ``None`` if it cannot withdraw that type."""
    return _WITHDRAWABLE.get((service_of(withdrawal.TYPE), withdrawal.SCOPE, withdrawal.event))


def withdrawn_event_data(withdrawal: Withdrawal) -> EventData | None:
    """
    Return the data that identifies the event that *withdrawal* withdraws; only its identifying fields are valid.

    Return ``None`` if events of that type cannot be withdrawn, or if ``item`` does not identify one properly.
    """
    kind = withdrawn_event_type(withdrawal)
    if kind is None:
        return None
    key, given = set(_identifying_field_names(kind)), withdrawal.item
    if not {name for name in key if kind.model_fields[name].is_required()} <= given.keys() <= key:
        return None
    try:
        values = {
            name: _field_value_parser(kind, name).validate_strings(text)
            for name, text in given.items()
        }
    except ValidationError:
        return None
    return kind.model_construct(**values)


def _identifying_field_names(kind: type[EventData]) -> tuple[str, ...]:
    remedy = REMEDIES.get(kind)
    return remedy.key if isinstance(remedy, Remedy) else ()


@cache
def _field_value_parser(kind: type[EventData], name: str) -> TypeAdapter[Any]:
    field = kind.model_fields[name]
    annotation: Any = (
        Annotated[field.annotation, *field.metadata] if field.metadata else field.annotation
    )
    return TypeAdapter(annotation)
