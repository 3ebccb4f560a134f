"""The HTTP feed of events that were accepted and have been copied to the log's signed archive."""

import asyncio
from collections.abc import Collection, Iterator
from http import HTTPStatus
from pathlib import Path
from typing import Any, Final

from fastapi import APIRouter, FastAPI, Request
from fastapi.responses import FileResponse, JSONResponse, Response
from pydantic import BaseModel, ConfigDict, Field, ValidationError

from services.archive.event_source import (
    CURSOR,
    EVERYTHING,
    LATEST,
    START,
    CursorAheadError,
)
from services.archive.pending_takedowns import TakedownsPendingError
from services.portal.core.api_responses import ERROR_RESPONSES
from services.portal.core.log_watcher import MAX_WAIT_SECONDS, LogWatcher
from services.portal.core.rendering.errors import PROBLEM, RETRY_SECONDS, InvalidParameterError
from services.portal.core.rendering.parameters import EVENT_TYPES
from services.portal.features.feed.long_polling import (
    MAX_LIMIT,
    MAX_WAITING_REQUESTS,
    LongPollingFeedReader,
)
from thidua.client.feed import FeedFilter, HistoryLostError
from thidua.refusals import Code, problem

_ASYNCAPI: Final = Path(__file__).parents[3] / "common" / "asyncapi.json"
_REPEATABLE: Final = ("type", "cluster", "unit")
_NO_STORE: Final = {"cache-control": "no-store"}


class FeedQuery(BaseModel):
    """The parameters of a feed request."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    after: str = Field(
        START,
        pattern=f"^({LATEST}|{CURSOR.pattern})$",
        description="A cursor from an earlier response, a position, or `latest`",
    )
    type: list[str] = Field([], description="Such as `chair-elected`; matches every version")
    cluster: list[str] = Field([], description="Such as `BVHTTDL/BGPB`")
    unit: list[str] = Field([], description="A unit that the event concerns, such as `LCA`")
    limit: int = Field(100, ge=1, le=MAX_LIMIT)
    wait: int = Field(0, ge=0, le=MAX_WAIT_SECONDS, description="Seconds to wait for an event")


class FeedResponse(BaseModel):
    """A page of the feed."""

    events: list[dict[str, Any]] = Field(description="CloudEvents, see /v1/asyncapi.json")
    cursor: str = Field(description="The next request's `after`, even if no event matched")
    more: bool = Field(description="Whether the log goes on after the cursor")


def add_feed(app: FastAPI, watcher: LogWatcher) -> None:
    """Add the feed and its AsyncAPI document, and let the server end its long polls on shutdown."""
    app.state.long_polls = polls = LongPollingFeedReader(watcher)
    app.state.leave = watcher.leave
    registered = EVERYTHING
    routes = APIRouter()

    async def check_names(wanted: FeedFilter) -> None:
        nonlocal registered
        if any(_unknown_filter_values(wanted, registered)):
            registered = await asyncio.to_thread(watcher.source.registered)
            for name, given, known in _unknown_filter_values(wanted, registered):
                raise InvalidParameterError.suggesting(name, given, known)

    @routes.get(
        "/v1/feed",
        summary="Sự kiện đã ghi nhận, theo thứ tự / accepted events, in order",
        response_model=FeedResponse,
        responses=ERROR_RESPONSES,
        openapi_extra={"parameters": list(_openapi_parameters())},
    )
    async def feed(request: Request) -> Response:
        """Return the sealed events after a cursor. Status 400 means an unknown filter, and 410 a lost history."""
        try:
            query = _parse_query(request)
            if query.wait and polls.waiting >= MAX_WAITING_REQUESTS:
                return _problem_response(Code.BUSY, {"seconds": RETRY_SECONDS})
            wanted = FeedFilter(tuple(query.type), tuple(query.cluster), tuple(query.unit))
            await check_names(wanted)
            batch = await polls.read(query.after, wanted, query.limit, query.wait)
        except InvalidParameterError as error:
            return _problem_response(Code.PARAMETER_INVALID, error.facts)
        except TakedownsPendingError, CursorAheadError:
            return _problem_response(Code.BUSY, {"seconds": RETRY_SECONDS})
        except HistoryLostError as error:
            return _problem_response(Code.HISTORY_LOST, {"given": error.cursor})
        return Response(batch.to_json(), media_type="application/json", headers=_NO_STORE)

    @routes.get("/v1/asyncapi.json", summary="Mô tả các luồng sự kiện / the AsyncAPI document")
    def asyncapi() -> FileResponse:
        """Return the description of the Redis streams and of every event that subscribers and the feed deliver."""
        return FileResponse(_ASYNCAPI, headers={"cache-control": "no-cache"})

    app.include_router(routes)


def _parse_query(request: Request) -> FeedQuery:
    # The site's own handler would answer 404, as it must for the released routes.
    given = request.query_params
    values = {name: given.getlist(name) if name in _REPEATABLE else given[name] for name in given}
    try:
        return FeedQuery.model_validate(values)
    except ValidationError as error:
        first = error.errors()[0]
        name = str(first["loc"][0])
        raise InvalidParameterError(name, first["input"], _describe_range(name)) from None


def _describe_range(name: str) -> str:
    """Return an error hint that lists a feed parameter's allowed values, or all parameter names if *name* is unknown."""
    ranges = {"after": f"0, {LATEST}", "limit": f"1–{MAX_LIMIT}", "wait": f"0–{MAX_WAIT_SECONDS}"}
    return f"{name}={ranges[name]}" if name in ranges else ", ".join(FeedQuery.model_fields)


def _unknown_filter_values(
    wanted: FeedFilter, registered: FeedFilter
) -> Iterator[tuple[str, str, Collection[str]]]:
    """Yield the parameter, the value and the known values for each filter value that is not known."""
    for name, values, known in (
        ("type", wanted.types, EVENT_TYPES),
        ("cluster", wanted.clusters, registered.clusters),
        ("unit", wanted.units, registered.units),
    ):
        yield from ((name, value, known) for value in values if value not in known)


def _openapi_parameters() -> Iterator[dict[str, Any]]:
    for name, schema in FeedQuery.model_json_schema()["properties"].items():
        yield {"name": name, "in": "query", "required": False, "schema": schema}


def _problem_response(code: Code, facts: dict[str, Any]) -> Response:
    document = problem(code, facts)
    is_busy = document["status"] == HTTPStatus.SERVICE_UNAVAILABLE
    headers = _NO_STORE | ({"retry-after": str(RETRY_SECONDS)} if is_busy else {})
    return JSONResponse(document, document["status"], headers, media_type=PROBLEM)
