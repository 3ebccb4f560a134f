"""Signed requests to the door's drafts API."""

import hashlib
import json
from typing import Any

import httpx

from tests.support.clock import unix_time
from thidua.client.evidence import RequestStatement, say
lazy from thidua.client.door_client import Publisher

PATH = "/v1/drafts/5f0c3f0e-6a3e-4b8e-9f57-0d6f3f8a2b11"


def request_draft(url: str, publisher: Publisher, method: str, document: Any = None) -> Any:
    """Store or read the one recorded draft, and return the door's response."""
    body = b"" if document is None else json.dumps(document).encode()
    statement = RequestStatement(
        aud=publisher.origin,
        request=f"{method} {PATH}",
        hash=hashlib.sha256(body).hexdigest(),
        exp=unix_time(600),
    )
    headers = {"authorization": say(statement, publisher.key, publisher.kid)}
    response = httpx.request(method, url + PATH, content=body, headers=headers, timeout=60)
    return response.raise_for_status().json()
