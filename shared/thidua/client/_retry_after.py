"""The delay that a server asks for before a request is repeated."""

from __future__ import annotations


def parse_retry_after(retry_after: str | None) -> float:
    """Parse a ``Retry-After`` header as seconds. The HTTP-date form is treated as 0."""
    text = (retry_after or "").strip()
    return float(text[:6]) if text.isdecimal() else 0.0
