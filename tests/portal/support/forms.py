"""Sơn La's forms, read without a browser."""

import html
import json
import re
from typing import Any

import httpx

DESK = "/ban-lam-viec/SLA"


async def form_of(visitor: httpx.AsyncClient, event: str) -> str:
    """The address of the form for an event that is open now."""
    page = (await visitor.get(DESK)).text
    found = re.search(rf'href="({DESK}/{event}\.[0-9a-f]+)"', page)
    assert found, page
    return found[1]


def to_be_signed(page: str) -> Any:
    """The event that the page would have signed."""
    found = re.search(r'data-event="([^"]*)"', page)
    assert found, page
    return json.loads(html.unescape(found[1]))
