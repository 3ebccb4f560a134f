"""Descriptions of event types for the HTTP API: who may publish each, the schema of its data, and an example."""

import inspect
from functools import cache
from typing import Annotated, Any, Literal

from pydantic import BaseModel, Field

from services.common.event_examples import example_events
from thidua.contracts import CONTRACTS
from thidua.words.events import event_name


class EventSummary(BaseModel):
    """
    A summary of an event type.

    ``scope`` tells whether such events concern an authority's registry of units or a cycle (one year of a
    cluster).
    """

    type: str
    name_vi: str
    says: str
    published_by: list[str]
    scope: Literal["registry", "cycle"]
    since_judge_version: int
    address: str


class EventType(EventSummary):
    """An event type with the JSON schema of its ``data`` and a complete example event."""

    schema_: Annotated[dict[str, Any], Field(alias="schema")]
    example: dict[str, Any]


class EventTypes(BaseModel):
    """The list of all event types."""

    event_types: list[EventSummary]


def event_type_path(wire_type: str) -> str:
    """Return the URL path that describes an event type, or the path of the list if the type is unknown."""
    return f"/v1/event-types/{wire_type}" if wire_type in CONTRACTS else "/v1/event-types"


def summarize_event_type(wire_type: str) -> dict[str, Any]:
    """Return an event type's name, description, allowed publisher roles and kind of subject."""
    contract = CONTRACTS[wire_type]
    description = inspect.cleandoc(contract.data.__doc__ or "").split("\n\n")[0]
    return {
        "type": wire_type,
        "name_vi": event_name(wire_type, "vi"),
        "says": " ".join(description.split()),
        "published_by": [str(role) for role in contract.data.ROLES],
        "scope": str(contract.scope),
        "since_judge_version": contract.data.SINCE,
        "address": event_type_path(wire_type),
    }


@cache
def describe_event_type(wire_type: str) -> dict[str, Any]:
    """Return an event type's summary together with the JSON schema of its ``data`` and an example."""
    schema = CONTRACTS[wire_type].data.model_json_schema()
    return {
        **summarize_event_type(wire_type),
        "schema": schema,
        "example": example_events()[wire_type],
    }
