"""The route to which publishers send their events."""

from contextlib import nullcontext
from functools import partial
from typing import Annotated, Final

from fastapi import APIRouter, Header, Query, Request, Response

from services.door.http_responses import ACCEPTED, json_response
from services.door.openapi import (
    EVENTS_BODY,
    EVENTS_RESPONSES,
)
from services.door.requests import (
    check_idempotency_key,
    prefers_signed_receipts,
    read_body,
    read_client,
    read_preferred_wait,
    read_tokens,
)
from services.door.traces import RequestTrace
lazy from services.door.door import Door
lazy from services.door.settings import DoorSettings

DRY_RUN_SECONDS: Final = 10.0
"""The default number of seconds to wait for the result of a dry run."""


def event_routes(door: Door, settings: DoorSettings) -> APIRouter:
    """Build the router for submitting events."""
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

    return router
