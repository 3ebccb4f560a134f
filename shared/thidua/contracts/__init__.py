"""Event contracts: every event type that the log accepts, who may publish it, and how it is parsed."""

from thidua.contracts.base import EventData, Role, Scope
from thidua.contracts.contract import SERVICES, Contract, parse_oldest, service_of, wire_names

# The registry loads every topic, which takes longer than all else that a publisher does.
lazy from thidua.contracts.registry import (
    CONTRACTS,
    Event,
    event_of,
    in_oldest,
    taken_by,
    upcast,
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
