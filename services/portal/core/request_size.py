"""The size of a request's body, and its limit."""

lazy from fastapi import Request


def announced_size(request: Request) -> int:
    """Return the ``Content-Length``, or 0. Check it first, because the TLS proxy leaves out an oversized body."""
    length = request.headers.get("content-length", "")
    return int(length) if length.isdecimal() else 0


async def read_body(request: Request, most: int) -> bytes | None:
    """Return the body, or ``None`` as soon as it is known to have more than *most* bytes."""
    if announced_size(request) > most:
        return None
    body = bytearray()
    async for chunk in request.stream():
        body += chunk
        if len(body) > most:
            return None
    return bytes(body)
