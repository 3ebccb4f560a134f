"""The health check and metrics routes of a FastAPI process."""

from collections.abc import Awaitable, Callable

from fastapi.responses import PlainTextResponse, Response
lazy from fastapi import FastAPI

from thidua_server.service.metrics import CONTENT_TYPE


def tell_health(
    app: FastAPI,
    ready: Callable[[], Awaitable[tuple[str, list[str]]]],
    figures: Callable[[], Awaitable[bytes]],
) -> None:
    """
    Add the ``/health/live``, ``/health/ready`` and ``/metrics`` routes to a FastAPI app.

    The callback *ready* returns a status line and any reasons why the process is not ready. The callback
    *figures* returns the Prometheus metrics page.
    """

    @app.get("/health/live", include_in_schema=False)
    async def is_live() -> PlainTextResponse:
        return PlainTextResponse("")

    @app.get("/health/ready", include_in_schema=False)
    async def is_ready() -> PlainTextResponse:
        status, errors = await ready()
        return PlainTextResponse(f"{status} {' '.join(errors)}", 503 if errors else 200)

    @app.get("/metrics", include_in_schema=False)
    async def metrics() -> Response:
        return Response(await figures(), media_type=CONTENT_TYPE)
