"""The door's HTTP routes. They parse requests, call the door and return errors as RFC 9457 problem details."""

from __future__ import annotations

import json
from contextlib import nullcontext, suppress
from functools import partial
from hashlib import sha256
from typing import TYPE_CHECKING, Annotated, Any, Final

import structlog
from fastapi import APIRouter, FastAPI, Header, Path, Query, Request, Response
from fastapi.exceptions import RequestValidationError
from fastapi.openapi.utils import get_openapi
from redis.exceptions import RedisError
from starlette.exceptions import HTTPException

from services.door.admission import NotAdmittedError
from services.door.drafts import HandedOver
from services.door.event_types import (
    EventType,
    EventTypes,
    describe_event_type,
    summarize_event_type,
)
from services.door.openapi import (
    CODE,
    EVENTS_BODY,
    EVENTS_RESPONSES,
    JOSE,
    KID,
    PAGE_RESPONSES,
    PROBLEM,
    RECEIPT_RESPONSES,
    Batch,
    Catalogue,
    Heads,
    Pending,
    Problem,
    RecordedReceipt,
    Status,
    problem_responses,
)
from services.door.requests import (
    check_idempotency_key,
    prefers_signed_receipts,
    read_body,
    read_client,
    read_preferred_wait,
    read_tokens,
)
from services.door.responses import RETRY_SECONDS, error_response
from services.door.traces import RequestTrace
from thidua.contracts import CONTRACTS
from thidua.errors import LogTrimmedError
from thidua.refusals import CATALOGUE, Code, problem
from thidua.signing.base64url import encode_base64url

if TYPE_CHECKING:
    from collections.abc import Mapping

    from services.door.door import Door
    from services.door.metrics import DoorMetrics
    from services.door.settings import DoorSettings

log = structlog.get_logger(__name__)

DRY_RUN_SECONDS: Final = 10.0
"""The default number of seconds to wait for the result of a dry run."""
ACCEPTED: Final = 202
REFUSED: Final = 422
VARY: Final = {"vary": "Accept, Prefer"}

IfNoneMatch = Annotated[str | None, Header(description="RFC 9110 §13.1.2")]


def publisher_routes(door: Door, settings: DoorSettings) -> APIRouter:  # noqa: C901, PLR0915 - defines each route in turn
    """Build the router with all routes for publishers."""
    router = APIRouter()

    @router.post(
        "/v1/events",
        summary="Gửi sự kiện đã ký / publish signed events",
        openapi_extra=EVENTS_BODY,
        responses=EVENTS_RESPONSES,
    )
    async def publish(
        request: Request,
        prefer: Annotated[str | None, Header(examples=["wait=5"])] = None,
        idempotency_key: Annotated[
            str | None, Header(description="Mã (id) hoặc băm của sự kiện / the event's id or hash")
        ] = None,
        thidua_arrival: Annotated[
            str | None, Header(description="Chỉ sổ thử / sandbox only")
        ] = None,
        traceparent: Annotated[
            str | None,
            Header(
                description="W3C Trace Context; nối tiếp khi cổng ghi vết / continued if the door has tracing enabled"
            ),
        ] = None,
        dry_run: Annotated[
            bool, Query(description="Xét thử, không ghi gì / check the event without recording it")
        ] = False,
    ) -> Response:
        """
        Submit one signed event (a compact JWS) or a JSON array of them.

        `Prefer: wait=5` waits for the decision. Resubmitting an event returns the same receipt.
        `dry_run=true` returns the response that the event would get now and records nothing.
        If an event is still pending, `arrival_receipts` holds its signed arrival time.
        `Prefer: signed` adds `signed_receipt` to each receipt.
        """
        tracing = door.tracing
        with (
            nullcontext()
            if tracing is None
            else RequestTrace(tracing, traceparent) as request_trace
        ):
            body = await read_body(request, settings.max_body, settings.body_seconds)
            if request_trace is not None:
                request_trace.mark_body_received()
            tokens, batch = read_tokens(body, settings.max_batch)
            client = read_client(request, settings.client_subject_header)._replace(
                request_trace=request_trace
            )
            wait = min(read_preferred_wait(prefer), settings.wait_most)
            if idempotency_key is not None and not batch:
                check_idempotency_key(idempotency_key, tokens[0])
            if dry_run:
                wait = wait or min(DRY_RUN_SECONDS, settings.wait_most)
            signed = prefers_signed_receipts(prefer)
            submit = door.dry_run_events if dry_run else partial(door.submit, signed=signed)
            results = await submit(tokens, wait=wait, arrival=thidua_arrival, client=client)
            if request_trace is not None:
                request_trace.status = results[0][0] if not batch else 0
        headers = {"preference-applied": f"wait={wait:g}"} if wait and prefer else {}
        if not batch:
            status, document = results[0]
            if status == ACCEPTED:
                headers["location"] = document["receipt"]
            return json_response(
                status, door.log_reader.attach_arrival_receipts(document, results), headers
            )
        bodies = [{"http_status": status, **document} for status, document in results]
        document = door.log_reader.attach_arrival_receipts({"results": bodies}, results)
        return json_response(200 if wait else ACCEPTED, document, headers)

    @router.get(
        "/v1/receipts/{event_hash}",
        summary="Biên nhận / a receipt",
        responses=RECEIPT_RESPONSES,
    )
    async def receipt_of(
        event_hash: str,
        signed: Annotated[
            bool, Query(description="Biên nhận có chữ ký của cổng / signed by the door")
        ] = False,
        original: Annotated[
            bool,
            Query(
                description="Với sự kiện gửi lặp: biên nhận của lần đã ghi / for an exact repeat, the receipt of the recorded event"
            ),
        ] = False,
        accept: Annotated[str | None, Header(description=f"`{JOSE}` = signed")] = None,
        prefer: Annotated[
            str | None, Header(description="`signed` = kèm / adds `signed_receipt`")
        ] = None,
        if_none_match: IfNoneMatch = None,
    ) -> Response:
        """Return an event's outcome by its hash. `signed=true` returns a JWS that `thidua` can verify offline."""
        await door.log_reader.catch_up()
        if original and (receipt := await door.log_reader.original_receipt(event_hash)):
            return json_response(200, receipt)
        if signed or JOSE in (accept or ""):
            token = await door.log_reader.signed_receipt(event_hash)
            if token is not None:
                return _response_with_etag(token.encode(), JOSE, if_none_match, VARY)
        result = await door.log_reader.event_outcome(event_hash)
        if result is None:
            await door.log_reader.require_complete_log()
            return json_response(404, problem(Code.RECEIPT_UNKNOWN, {"given": event_hash[:64]}))
        status, document = result
        if status not in (200, REFUSED):
            return json_response(
                status, door.log_reader.attach_arrival_receipts(document, [result])
            )
        if prefers_signed_receipts(prefer) and "position" in document:
            with suppress(NotAdmittedError):
                document["signed_receipt"] = await door.log_reader.signed_receipt(event_hash)
        return _response_with_etag(_encode_json(document), "application/json", if_none_match, VARY)

    @router.get(
        "/v1/publishers/{code}/receipts",
        summary="Biên nhận của một đơn vị / a publisher's receipts",
        responses=PAGE_RESPONSES,
    )
    async def receipts_of(
        code: Annotated[str, Path(pattern=CODE, examples=["LCA"])],
        after: Annotated[int, Query(ge=0, le=2**53, description="vị trí / a position")] = 0,
        limit: Annotated[int, Query(ge=1, le=200)] = 50,
        if_none_match: IfNoneMatch = None,
    ) -> Response:
        """List the receipts for a publisher's recorded and refused events, in log order."""
        await door.log_reader.catch_up()
        if code not in door.receipts.publishers():
            return json_response(404, problem(Code.NOT_FOUND, {"given": code}))
        receipts, last = await door.log_reader.list_publisher_receipts(code, after, limit)
        path = f"/v1/publishers/{code}/receipts"
        next_url = None if last is None else f"{path}?after={last}&limit={limit}"
        links = [f'<{path}?after=0&limit={limit}>; rel="first"']
        if next_url is not None:
            links.append(f'<{next_url}>; rel="next"')
        page = _encode_json({"publisher": code, "receipts": receipts, "next": next_url})
        return _response_with_etag(
            page, "application/json", if_none_match, {"link": ", ".join(links)}
        )

    @router.get(
        "/v1/keys/{kid:path}/head",
        summary="Đầu chuỗi của khóa / a key's chain heads",
        response_model=Heads,
        # NOT_FOUND also for a name with a line break, which matches no route.
        responses=problem_responses(
            Code.REQUEST_INVALID, Code.NOT_FOUND, Code.SIGN_IN_REQUIRED, Code.BUSY
        ),
    )
    async def head_of(
        kid: Annotated[str, Path(pattern=KID, examples=["LCA/2021-1"])],
        service: Annotated[str | None, Query(pattern="^(units|ballots|pledges)$")] = None,
    ) -> dict[str, Any]:
        """Return the last `seq` and event hash of a key's chain with each service."""
        return await door.log_reader.last_events_signed_by_key(kid, service)

    @router.get(
        "/v1/status",
        summary="Tình trạng / status",
        response_model=Status,
        responses=problem_responses(Code.BUSY),
    )
    async def status() -> dict[str, Any]:
        """Return the log's last position, the state of its write gate, and each consumer's progress."""
        return await door.log_reader.status()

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
        """Return the JSON schema of an event type's `data` and a complete example event."""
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


def install_error_handlers(app: FastAPI, metrics: DoorMetrics) -> None:
    """Install exception handlers that return problem details and count the errors caused by publishers."""

    @app.exception_handler(NotAdmittedError)
    async def handle_rejected_request(_request: Request, error: NotAdmittedError) -> Response:
        metrics.count_rejected(error.code)
        return json_response(*error_response(error))

    @app.exception_handler(LogTrimmedError)
    @app.exception_handler(RedisError)
    async def handle_redis_unavailable(_request: Request, error: Exception) -> Response:
        log.warning("redis_away", error=type(error).__name__)
        return json_response(503, problem(Code.BUSY, {"seconds": RETRY_SECONDS}))

    @app.exception_handler(RequestValidationError)
    async def handle_invalid_request(_request: Request, error: RequestValidationError) -> Response:
        first = error.errors()[0]
        facts: dict[str, object] = {
            "path": str(first["loc"][-1]),
            "given": str(first.get("input"))[:64],
            "expected": str(first["msg"]),
        }
        return json_response(400, problem(Code.REQUEST_INVALID, facts))

    @app.exception_handler(HTTPException)
    async def handle_http_error(request: Request, error: HTTPException) -> Response:
        headers = dict(error.headers or {})
        if error.status_code == 405:  # noqa: PLR2004 - Method Not Allowed
            facts = {"given": request.method, "expected": headers.get("Allow", "")}
            return json_response(405, problem(Code.METHOD_UNKNOWN, facts), headers)
        return json_response(404, problem(Code.NOT_FOUND, {"given": request.url.path[:64]}))


def build_openapi(app: FastAPI) -> dict[str, Any]:
    """Return the OpenAPI document, listing exactly the responses that each route can return."""
    if app.openapi_schema:
        return app.openapi_schema
    document = get_openapi(
        title=app.title, version=app.version, description=app.description, routes=app.routes
    )
    schemas = document["components"]["schemas"]
    for name in ("HTTPValidationError", "ValidationError"):
        schemas.pop(name, None)
    for model in (RecordedReceipt, Pending, Problem, Batch, HandedOver):
        model_schema = model.model_json_schema(ref_template="#/components/schemas/{model}")
        for name, schema in model_schema.pop("$defs", {}).items():
            schemas.setdefault(name, schema)
        schemas.setdefault(model.__name__, model_schema)
    document["components"]["schemas"] = dict(sorted(schemas.items()))
    document["components"]["securitySchemes"] = {
        "bearer": {
            "type": "http",
            "scheme": "bearer",
            "description": "Chỉ khi người vận hành cấp / only where the operator gave one",
        }
    }
    for path in document["paths"].values():
        for operation in path.values():
            validation = operation["responses"].get("422", {}).get("content", {})
            if "HTTPValidationError" in str(validation.get("application/json", "")):
                del operation["responses"]["422"]
    app.openapi_schema = document
    return document


def json_response(
    status: int, document: Mapping[str, Any], headers: Mapping[str, str] | None = None
) -> Response:
    """Build a JSON response, using the problem details media type for an error status."""
    all_headers = dict(headers or {})
    if status in (ACCEPTED, 429, 503):
        all_headers["retry-after"] = str(document.get("facts", {}).get("seconds", RETRY_SECONDS))
    if status == 401:  # noqa: PLR2004 - Unauthorized
        all_headers["www-authenticate"] = 'Bearer realm="thidua"'
    media = PROBLEM if status >= 400 else "application/json"  # noqa: PLR2004 - the lowest error status
    return Response(_encode_json(document), status, all_headers, media)


def _encode_json(document: Mapping[str, Any]) -> bytes:
    return json.dumps(document, ensure_ascii=False, separators=(",", ":")).encode()


def _response_with_etag(
    body: bytes, media: str, if_none_match: str | None, headers: Mapping[str, str]
) -> Response:
    """Build a response with an ETag, or a 304 response if the client already has this body."""
    tag = f'"{encode_base64url(sha256(body).digest()[:16])}"'
    all_headers = {**headers, "etag": tag, "cache-control": "no-cache"}
    client_tags = {etag.strip().removeprefix("W/") for etag in (if_none_match or "").split(",")}
    if client_tags & {tag, "*"}:
        return Response(status_code=304, headers=all_headers)
    return Response(body, 200, all_headers, media)
