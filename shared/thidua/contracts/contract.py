"""The contract of one event type. This module loads no topic, so that a publisher needs only its own event's."""

from contextlib import suppress
from dataclasses import dataclass
from functools import cache, lru_cache
from typing import Any, Final

from pydantic import BaseModel, ConfigDict, ValidationError, create_model

from thidua.contracts.base import EventData, Scope

SERVICES: Final = ("units", "ballots", "pledges")
"""The deciding services, each with its own inbox and its own prefix of wire types."""


class _Payload(BaseModel):
    """A payload model that reads only ``data``, for use after the envelope has been parsed."""

    model_config = ConfigDict(frozen=True, extra="ignore", strict=True)


@cache
def _payload_model(data: type[EventData]) -> type[_Payload]:
    return create_model(f"{data.__name__}Payload", __base__=_Payload, data=(data, ...))


@dataclass(frozen=True, slots=True)
class Contract:
    """One event type: its wire name, deciding service, data class and parser."""

    wire_type: str
    service: str
    data: type[EventData]

    @property
    def scope(self) -> Scope:
        """The kind of subject that events of this type belong to."""
        return self.data.SCOPE

    def parse(self, payload: bytes) -> EventData:
        """Parse and return the ``data`` of a complete payload; raise ``pydantic.ValidationError`` listing all errors."""
        parsed: Any = _payload_model(self.data).model_validate_json(payload)
        data: EventData = parsed.data
        return data


# Called for every event. The cache is bounded because publishers may send any name.
@lru_cache(maxsize=512)
def service_of(wire_type: str) -> str | None:
    """Return the service named in the prefix of an event type, even if the type is unknown; ``None`` if it names no service."""
    parts = wire_type.split(".")
    if len(parts) == 4 and parts[0] == "thidua" and parts[1] in SERVICES:  # noqa: PLR2004 - thidua.<service>.<name>.v<n>
        return parts[1]
    return None


def build_contract(data: type[EventData]) -> Contract:
    """Return the contract of one version of an event type."""
    service = service_of(data.TYPE)
    if service is None:
        msg = f"{data.__name__} has a wire type outside the services: {data.TYPE}"
        raise TypeError(msg)
    return Contract(data.TYPE, service, data)


def event_type_versions(data: type[EventData]) -> tuple[type[EventData], ...]:
    """Return the event class *data* and the classes of all earlier versions of its event type, oldest first."""
    return tuple(cls for cls in reversed(data.__mro__) if "TYPE" in vars(cls))


def wire_names(*events: type[EventData]) -> frozenset[str]:
    """Return the type names used in serialised events for the classes *events* and for their earlier versions."""
    return frozenset(version.TYPE for data in events for version in event_type_versions(data))


def parse_oldest(event: type[EventData], payload: bytes) -> EventData:
    """
    Parse a payload's data as the oldest version of the type *event* that can represent it.

    The oldest version is accepted by the most versions of the decision rules. Raise
    ``pydantic.ValidationError`` if no version fits.
    """
    *former, newest = map(build_contract, event_type_versions(event))
    for contract in former:
        with suppress(ValidationError):
            return contract.parse(payload)
    return newest.parse(payload)
