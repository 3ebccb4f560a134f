"""What the routes of office files share: the details in a request's body, and the response."""

from typing import Annotated

from fastapi import Depends, Request, Response

from services.portal.core.desk.request_context import read_form
from services.portal.papers.details import Details


async def _details_in_body(request: Request) -> Details:
    # An address is logged and cached, so details are never read from a query.
    return Details.from_form(await read_form(request) if request.method == "POST" else {})


Typed = Annotated[Details, Depends(_details_in_body)]


def download(content: bytes, name: str, media_type: str, details: Details) -> Response:
    """Return a file for saving. No cache may keep one that has typed *details*."""
    headers = {"content-disposition": f'attachment; filename="{name}"'}
    if details.typed:
        headers["cache-control"] = "no-store"
    return Response(content, media_type=media_type, headers=headers)
