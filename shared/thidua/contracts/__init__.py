"""Event contracts: every event type that the log accepts, who may publish it, and how it is parsed."""

from thidua.contracts.base import EventData, Role, Scope
from thidua.contracts.registry import (
    CONTRACTS,
    SERVICES,
    Contract,
    Event,
    event_of,
    in_oldest,
    parse_oldest,
    service_of,
    taken_by,
    upcast,
    wire_names,
)

__all__ = [
    "CONTRACTS",
    "SERVICES",
    "Contract",
    "Event",
    "EventData",
    "Role",
    "Scope",
    "event_of",
    "in_oldest",
    "parse_oldest",
    "service_of",
    "taken_by",
    "upcast",
    "wire_names",
]
