"""Requests to the site's read API."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

import httpx

from thidua._language import both
from thidua.client._answers import has_fields, is_problem
from thidua.client.door_client import DoorBusyError
from thidua.client.identity import SettingValueError
from thidua.errors import RejectError

if TYPE_CHECKING:
    from collections.abc import Mapping

    from thidua.client.door_client import DoorClient


@dataclass(frozen=True, slots=True)
class Reading:
    """
    An answer of the read API. ``document`` is the whole of it, with fields such as ``position`` and ``next``.

    ``is_current`` is false if the site did not catch up with this client's own events in time.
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


def fetch_document(door: DoorClient, path: str, query: Mapping[str, str | int]) -> dict[str, Any]:
    """Fetch one answer; raise :class:`ReadError`, or ``RetryError`` in an outage."""
    # A full address would take the session to another host.
    if not path.startswith("/v1/"):
        raise SettingValueError("path", "/v1/…", path)
    # The site answers a trailing slash with a redirect, and redirects are never followed.
    route, separator, parameters = path.partition("?")
    url = httpx.URL(route.rstrip("/") + separator + parameters).copy_merge_params(query)
    reply = door._request("GET", str(url), has_fields("data"))
    if not is_problem(reply.document):
        return reply.document
    if reply.is_retryable:
        raise DoorBusyError(door.url, reply.document["code"], reply.retry_after)
    raise ReadError(path, reply.document)
