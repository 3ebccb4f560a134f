"""HTTP routes for drafts, which one person in a unit prepares and another reads, signs or returns."""

from typing import Annotated, Any, Final

from fastapi import APIRouter, Header, Path, Request, Response
from pydantic import BaseModel, ConfigDict, ValidationError

from services.common.access.statements import check_request
from services.door.admission import NotAdmittedError
from services.door.drafts import DRAFT_ID_PATTERN, Draft, DraftStore, HandedOver
from services.door.openapi import problem_responses, schema_ref
from services.door.requests import read_body
from services.door.statements import verify_signed_request
from thidua.client.evidence import RequestStatement
from thidua.clock import WallClock, format_instant
from thidua.refusals import Code
lazy from services.door.door import Door
lazy from services.door.settings import DoorSettings
lazy from thidua.deciding.registry import Key

PATH: Final = "/v1/drafts"
MAX_BODY_BYTES: Final = 400_000
"""Enough for the scores of 64 units on 100 criteria."""
"""The maximum size of a draft in bytes, which is larger than any event."""
NO_CONTENT: Final = 204
_COMMON_ERRORS: Final = (
    Code.REQUEST_INVALID,
    Code.KEY_UNKNOWN,
    Code.SIGNATURE_INVALID,
    Code.AUDIENCE_WRONG,
    Code.KEY_EXPIRED,
    Code.UNIT_ENDED,
    Code.CLIENT_UNPROVEN,
    Code.STATEMENT_EXPIRED,
    Code.JWS_MALFORMED,
    Code.JSON_INVALID,
    Code.BUSY,
)
"""The error codes that any draft request can return."""

DraftId = Annotated[
    str, Path(pattern=DRAFT_ID_PATTERN, examples=["5f0c3f0e-6a3e-4b8e-9f57-0d6f3f8a2b11"])
]
Authorization = Annotated[
    str | None,
    Header(
        description="`Thidua <JWS>`, typ `thidua-request+jws`: `{aud, request, hash, exp}`, "
        "ký bằng khóa của cơ quan / signed with any key of the unit, including a prepare-only key"
    ),
]


class Waiting(BaseModel):
    """The drafts that await signature in the requester's unit or authority, newest first, without their form values."""

    model_config = ConfigDict(extra="forbid")

    drafts: list[Draft]


def draft_routes(door: Door, drafts: DraftStore, settings: DoorSettings) -> APIRouter:
    """Build the router for ``/v1/drafts``. Every request must be signed."""
    routes = APIRouter(prefix=PATH)
    clock = WallClock()

    async def authenticate(request: Request, header: str | None, body: bytes = b"") -> Key:
        """Return the key that signed this exact request, or raise :class:`NotAdmittedError`."""
        statement, key = await verify_signed_request(door, clock, header, RequestStatement)
        if denied := check_request(statement, f"{request.method} {request.url.path}", body):
            raise NotAdmittedError(*denied)
        return key

    def with_key_status(draft: Draft) -> Draft:
        """Return a copy of the draft with the current status of its author's key."""
        key = door.registries.find_key(draft.by)
        return draft.model_copy(update={"key": "unknown" if key is None else key.status})

    @routes.get(
        "",
        summary="Bản soạn chờ ký / drafts awaiting signature",
        response_model=Waiting,
        response_model_exclude_none=True,
        responses=problem_responses(*_COMMON_ERRORS),
    )
    async def waiting(
        request: Request, response: Response, authorization: Authorization = None
    ) -> Waiting:
        """List a unit's drafts that await signature. Drafts are kept for 90 days and are not backed up."""
        key = await authenticate(request, authorization)
        response.headers["cache-control"] = "no-store"
        stored = await drafts.list_pending(key.owner)
        without_values = {"fields": None, "before": None}
        return Waiting(
            drafts=[with_key_status(item).model_copy(update=without_values) for item in stored]
        )

    @routes.get(
        "/{name}",
        summary="Một bản soạn / a draft",
        response_model=Draft,
        response_model_exclude_none=True,
        responses=problem_responses(*_COMMON_ERRORS, Code.NOT_FOUND, Code.DRAFT_SIGNED),
    )
    async def whole(
        request: Request, response: Response, name: DraftId, authorization: Authorization = None
    ) -> Draft:
        """Return a draft with its current and previous form values."""
        key = await authenticate(request, authorization)
        response.headers["cache-control"] = "no-store"
        return with_key_status(await drafts.find(key.owner, name))

    @routes.put(
        "/{name}",
        summary="Chuyển người ký, hoặc trả lại / submit a draft for signature, or return it",
        response_model=Draft,
        response_model_exclude_none=True,
        openapi_extra={
            "requestBody": {
                "required": True,
                "content": {"application/json": {"schema": schema_ref(HandedOver)}},
            }
        },
        responses=problem_responses(
            *_COMMON_ERRORS,
            Code.DRAFT_CHANGED,
            Code.DRAFT_SIGNED,
            Code.DRAFTS_FULL,
            Code.TOO_LARGE,
            Code.REQUEST_TOO_SLOW,
            Code.RATE_LIMITED,
        ),
    )
    async def hand_over(
        request: Request, name: DraftId, authorization: Authorization = None
    ) -> Draft:
        """
        Submit a draft for signature or, with a `reason`, return it to its author.

        The draft's id is the id of the event that it will become.
        """
        body = await read_body(request, MAX_BODY_BYTES, settings.body_seconds)
        key = await authenticate(request, authorization, body)
        door.rates.consume_allowance(key.owner.rpartition("/")[2], len(body))
        saved_at = format_instant(clock.now())
        draft = await drafts.put(key.owner, name, _parse_draft(body), key.kid, saved_at)
        return draft.model_copy(update={"fields": None, "before": None})

    @routes.delete(
        "/{name}",
        summary="Bỏ một bản soạn / remove a draft",
        status_code=NO_CONTENT,
        responses=problem_responses(*_COMMON_ERRORS, Code.NOT_FOUND, Code.DRAFT_SIGNED),
    )
    async def take_out(
        request: Request, name: DraftId, authorization: Authorization = None
    ) -> Response:
        """Delete a draft that should no longer be signed."""
        key = await authenticate(request, authorization)
        await drafts.delete(key.owner, await drafts.find(key.owner, name))
        return Response(status_code=NO_CONTENT)

    return routes


def _parse_draft(body: bytes) -> HandedOver:
    try:
        return HandedOver.model_validate_json(body)
    except ValidationError as error:
        first: Any = error.errors(include_url=False, include_context=False)[0]
        facts = {
            "path": "/".join(str(part) for part in first["loc"]),
            "given": str(first["input"])[:64],
            "expected": first["msg"],
        }
        raise NotAdmittedError(Code.REQUEST_INVALID, facts) from None
