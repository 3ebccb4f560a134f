"""The door's exception handlers, which return RFC 9457 problem details."""

from fastapi import FastAPI, Request, Response
from fastapi.exceptions import RequestValidationError
from redis.exceptions import RedisError
from starlette.exceptions import HTTPException

from services.door.admission import NotAdmittedError
from services.door.http_responses import json_response
from services.door.redis_errors import log_redis_error
from services.door.responses import RETRY_SECONDS, error_response
from thidua.errors import LogTrimmedError
from thidua.refusals import Code, problem
lazy from services.door.metrics import DoorMetrics


def install_error_handlers(app: FastAPI, metrics: DoorMetrics) -> None:
    """Install exception handlers that return problem details and count the errors caused by publishers."""

    @app.exception_handler(NotAdmittedError)
    async def handle_rejected_request(_request: Request, error: NotAdmittedError) -> Response:
        metrics.count_rejected(error.code)
        return json_response(*error_response(error))

    @app.exception_handler(LogTrimmedError)
    @app.exception_handler(RedisError)
    async def handle_redis_unavailable(_request: Request, error: Exception) -> Response:
        log_redis_error(error)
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
