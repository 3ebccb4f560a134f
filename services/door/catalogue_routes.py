"""The routes that describe the event types and the refusal codes."""

from typing import Annotated, Any, Final

from fastapi import APIRouter, Path, Response

from services.door.event_types import (
    EventType,
    EventTypes,
    describe_event_type,
    summarize_event_type,
)
from services.door.http_responses import json_response
from services.door.openapi import (
    Catalogue,
    Problem,
    problem_responses,
)
from thidua.contracts import CONTRACTS
from thidua.contracts.declared import BY_WORD
from thidua.refusals import CATALOGUE, Code, problem

_NEWEST_VERSIONS: Final = {
    name: kind.TYPE
    for word, kind in BY_WORD.items()
    for name in (word, kind.TYPE.rpartition(".")[0])
}


def catalogue_routes() -> APIRouter:
    """Build the router for the catalogues, which do not depend on the log."""
    router = APIRouter()

    @router.get(
        "/v1/event-types",
        summary="Các loại sự kiện / event types",
        response_model=EventTypes,
    )
    async def event_types() -> dict[str, Any]:
        """List every event type with its name and the roles that may publish it."""
        return {"event_types": [summarize_event_type(wire_type) for wire_type in CONTRACTS]}

    @router.get(
        "/v1/event-types/{wire_type}",
        summary="Một loại sự kiện, kèm mẫu / one event type, with its schema and an example",
        response_model=EventType,
        responses=problem_responses(Code.NOT_FOUND),
    )
    async def event_type(
        wire_type: Annotated[str, Path(examples=["thidua.units.report-submitted.v1"])],
    ) -> Response:
        """Return the JSON schema of an event type's `data` and a complete example event. Without a version, the newest is meant."""
        wire_type = _NEWEST_VERSIONS.get(wire_type, wire_type)
        if wire_type not in CONTRACTS:
            return json_response(404, problem(Code.NOT_FOUND, {"given": wire_type[:64]}))
        return json_response(200, describe_event_type(wire_type))

    @router.get(
        "/v1/refusals",
        summary="Danh mục từ chối / the refusal catalogue",
        responses={200: {"model": Catalogue}},
    )
    async def refusals() -> Response:
        """List every refusal code with its messages."""
        return json_response(200, {"refusals": [problem(code) for code in CATALOGUE]})

    @router.get(
        "/v1/refusals/{code}",
        summary="Một mã từ chối / one refusal code",
        responses={200: {"model": Problem}, **problem_responses(Code.NOT_FOUND)},
    )
    async def refusal(code: Annotated[str, Path(examples=["DEADLINE_PASSED"])]) -> Response:
        """Return the messages for one refusal code."""
        if code not in CATALOGUE:
            return json_response(404, problem(Code.NOT_FOUND, {"given": code[:64]}))
        return json_response(200, problem(Code(code)))

    return router
