"""The size that a request announces for its body."""

lazy from fastapi import Request


def announced_size(request: Request) -> int:
    """Return the ``Content-Length``, or 0. Check it first, because the TLS proxy leaves out an oversized body."""
    length = request.headers.get("content-length", "")
    return int(length) if length.isdecimal() else 0
