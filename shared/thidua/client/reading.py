"""Requests to the site's read API."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Final

import httpx

from thidua.client.answers import has_fields
from thidua.client.door_client import DoorClient, refusal_error
from thidua.client.holds import is_signer_fault
from thidua.client.identity import SettingValueError
from thidua.errors import RejectError, RetryError
from thidua.language import both

_WITHOUT_DATA: Final = re.compile(
    r"/v1/(archive|checks|entries|event-types|evidence|feed|fingerprints|outcome|publishers|receipts|refusals|status"
    r"|keys/.+/head|.+\.json)(/.*)?"
)
"""The routes whose JSON is not wrapped in ``data``."""
_NOT_JSON: Final = re.compile(r"/v1/(proofs/.+|.+\.ics|evidence/[0-9a-f]{64})")


@dataclass(frozen=True, slots=True)
class Reading:
    """
    An answer of the read API. ``document`` is the whole of it, with fields such as ``position`` and ``next``.

    ``is_current`` is false if the site did not catch up with this client's own events in time. For a route that
    has no ``data``, such as ``/v1/status``, ``data`` is the whole answer too.
    """

    data: Any
    is_current: bool
    document: dict[str, Any] = field(repr=False)


class ReadError(RejectError):
    """The site refused a request to read. ``code`` says why, such as ``NOT_FOUND``."""

    def __init__(self, path: str, problem: dict[str, Any]) -> None:
        self.code = str(problem["code"])
        self.remedy = both(f"{problem.get('fix_vi')}", f"{problem.get('fix_en')}")
        detail = both(f"{problem.get('detail_vi')}", f"{problem.get('detail_en')}")
        super().__init__(f"{path}: {self.code}: " + detail)


class SiteBehindError(RetryError):
    """The site does not show this client's own events yet."""

    remedy = both(
        "Hãy gọi lại sau ít phút; nếu vẫn lỗi, báo người vận hành.",
        "Call again in a moment; if this lasts, tell the operator.",
    )

    def __init__(self, path: str) -> None:
        fault = both(
            "trang chưa hiện các sự kiện vừa gửi", "the site does not show your latest events yet"
        )
        super().__init__(f"{path}: " + fault)


def items_of(path: str, reading: Reading) -> list[Any]:
    """Return the items of a page; raise ``RejectError`` if the route gives no list."""
    if not isinstance(reading.data, list):
        raise SettingValueError(
            "path", both("đường dẫn trả về danh sách", "a route that answers with a list"), path
        )
    return reading.data


def fetch_document(door: DoorClient, path: str, query: Mapping[str, str | int]) -> dict[str, Any]:
    """Fetch one answer; raise :class:`ReadError`, or ``RetryError`` in an outage."""
    # A full address would take the session to another host.
    if not path.startswith("/v1/"):
        raise SettingValueError("path", "/v1/…", path)
    # The site answers a trailing slash with a redirect, and redirects are never followed.
    route, separator, parameters = path.partition("?")
    url = httpx.URL(route.rstrip("/") + separator + parameters).copy_merge_params(query)
    if _NOT_JSON.fullmatch(url.path):
        raise SettingValueError(
            "path", both("đường dẫn trả về JSON", "a route that answers with JSON"), path
        )
    if _WITHOUT_DATA.fullmatch(url.path):
        reply = door.request("GET", str(url), has_fields())
        # These answers share no field, so only a known route can show that no gateway answers for the site.
        door.status()
    else:
        reply = door.request("GET", str(url), has_fields("data"))
    if httpx.codes.is_success(reply.status):
        return reply.document
    if reply.is_retryable and not is_signer_fault(reply.document):
        raise refusal_error(door.url, reply)
    raise ReadError(path, reply.document)
