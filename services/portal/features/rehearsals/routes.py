"""The route at which an office rehearses its events."""

import asyncio
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path
from threading import BoundedSemaphore
from typing import Any, Final

from fastapi import APIRouter, Request, Response
from fastapi.responses import JSONResponse
from pydantic import ValidationError

from services.common.access.readers import AccessDenial, KeyDirectory, identify_signer
from services.portal.core.api_responses import Answer
from services.portal.core.desk.request_context import DeskPages
from services.portal.core.rendering.errors import PROBLEM
from services.portal.core.request_size import read_body
from services.portal.core.routing import Feature, Site
from services.portal.features.rehearsals.documents import (
    RehearsalRequest,
    RehearsalResult,
    TriedEvent,
)
from services.portal.features.rehearsals.program_rehearsal import ProgramRehearsal
from thidua.client.access import ACCESS_HEADER
from thidua.client.rehearsal import MAX_BYTES
from thidua.clock import WallClock
from thidua.deciding.recording_state import signer_code
from thidua.errors import MalformedError
from thidua.refusals import Code, problem
from thidua.refusals.fact_phrases import Shape
from thidua.signing import parse_payload

_AT_ONCE: Final = 2
"""A rehearsal can take seconds of the process that also serves the pages."""
_SCHEMA: Final = RehearsalRequest.model_json_schema()
_SCHEMA["properties"]["events"]["items"] = _SCHEMA.pop("$defs")[TriedEvent.__name__]
_BODY: Final[dict[str, Any]] = {
    "requestBody": {"required": True, "content": {"application/json": {"schema": _SCHEMA}}}
}


def _api(site: Site) -> APIRouter:
    routes = APIRouter()
    places = BoundedSemaphore(_AT_ONCE)

    @routes.post(
        "/rehearsals",
        summary="Xét thử nhiều sự kiện theo thứ tự / rehearse events in order",
        response_model=Answer[RehearsalResult],
        openapi_extra=_BODY,
    )
    async def rehearse(request: Request) -> Response:
        """
        Decide an office's unsigned events in order, each on top of those before it, and change nothing.

        `Thidua-Access` must be a session of the key that would sign them. The limits are 1,000 events and 8 MB.
        """
        body = await read_body(request, MAX_BYTES)
        if body is None:
            sizes = {"given": Shape.OTHER_VALUE, "expected": Shape.BYTES_OR_FEWER(MAX_BYTES)}
            return _refusal(Code.TOO_LARGE, sizes)
        if not places.acquire(blocking=False):
            return _busy()
        try:
            session = request.headers.get(ACCESS_HEADER, "")
            return await asyncio.to_thread(_rehearse, site, session, body)
        finally:
            places.release()

    return routes


def _rehearse(site: Site, session: str, body: bytes) -> Response:
    now = WallClock().now()
    ledger = site.live.latest_snapshot()
    directory = KeyDirectory([*map(ledger.registry, ledger.authorities())], ledger.now(now))
    key = identify_signer(session, directory, origin=ledger.log_name, real_now=now)
    if isinstance(key, AccessDenial):
        return _refusal(*key)
    try:
        parse_payload(body, MAX_BYTES)
        asked = RehearsalRequest.model_validate_json(body)
    except MalformedError as error:
        facts = {"path": error.path, "given": error.given, "expected": error.expected}
        return _refusal(error.code, facts)
    except ValidationError as error:
        first = error.errors()[0]
        path = "/" + "/".join(map(str, first["loc"]))
        facts = {"path": path[:80], "given": Shape.OTHER_VALUE, "expected": first["msg"]}
        return _refusal(Code.REQUEST_INVALID, facts)
    with site.read_models.open_snapshot() as read:
        pages = DeskPages(site.read_models, site.renderer, site.live, "vi")
        request = pages.build_request_context(signer_code(key.owner), read)
        ledger = replace(request.ledger, signing_kid=key.kid)
        if min(ledger.position, read.position) < asked.position:
            return _busy()
        request = replace(request, source=key.owner, ledger=ledger)
        result = ProgramRehearsal(request, site.live, key, now).run(asked.events)
    answer = Answer[RehearsalResult](
        position=ledger.position, sandbox=ledger.is_sandbox, data=result
    )
    return JSONResponse(answer.model_dump(mode="json"), headers={"cache-control": "no-store"})


def _refusal(code: Code, facts: Mapping[str, object]) -> Response:
    document = problem(code, facts)
    return JSONResponse(document, document["status"], media_type=PROBLEM)


def _busy() -> Response:
    response = _refusal(Code.BUSY, {"seconds": 1})
    response.headers["retry-after"] = "1"
    return response


FEATURE: Final = Feature(Path(__file__).parent, live_api=[_api])
