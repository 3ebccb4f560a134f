"""An in-memory stand-in for a site, which speaks its HTTP API and applies none of a year's rules."""

from __future__ import annotations

import json
import threading
from collections import deque
from http import HTTPStatus
from typing import TYPE_CHECKING, Any

import httpx

from thidua.client.feed import FeedEvent, FeedFilter
from thidua.client.uploads import UPLOADS
from thidua.contracts import service_of
from thidua.refusals import Code, problem
from thidua.signing import parse_jws
from thidua.signing._trial import TRIAL_TYP
from thidua.testing._feed_events import as_delivered

if TYPE_CHECKING:
    from collections.abc import Callable

    from thidua.signing import ParsedJws


class FakeSite(httpx.BaseTransport):
    """A transport that records one publisher's events, unless it is told to refuse them or to be down."""

    def __init__(self) -> None:
        self.is_down = False
        self.refusals: deque[dict[str, Any]] = deque()
        self.answers: dict[str, object] = {}
        self.recorded: list[FeedEvent[Any]] = []
        self._feed: list[FeedEvent[Any]] = []
        self._position = 0
        self._lock = threading.Lock()
        self._receipts: dict[str, dict[str, Any]] = {}
        self._heads: dict[str | None, dict[str, object]] = {}
        self._cursor = "0"

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        if self.is_down:
            message = "simulated outage"
            raise httpx.ConnectError(message, request=request)
        if request.url.path.startswith(UPLOADS):
            return _answer_upload(request)
        with self._lock:
            document = self._answer(request)
        return httpx.Response(document.get("status", 200), json=document)

    def deliver(self, build: Callable[[int], FeedEvent[Any]]) -> FeedEvent[Any]:
        """Add to the feed the event that *build* returns for the next position."""
        with self._lock:
            document = json.loads(build(self._position + 1).to_json())
            event: FeedEvent[Any] = FeedEvent.model_validate(document | {"previous": self._cursor})
            self._position = event.position
            self._feed.append(event)
            self._cursor = event.cursor
        return event

    def _answer(self, request: httpx.Request) -> dict[str, Any]:
        path = request.url.path
        match path.split("/")[2:]:
            case ["events"] if "dry_run" in request.url.params:
                return self._decide(parse_jws(request.content, TRIAL_TYP))
            case ["events"] if request.content.startswith(b"["):
                return {"results": [self._append(token) for token in json.loads(request.content)]}
            case ["events"]:
                return self._append(request.content)
            case ["keys", *_, "head"]:
                return {"heads": self._heads}
            case ["receipts", event_hash] if event_hash in self._receipts:
                return self._receipts[event_hash]
            case ["feed"]:
                return self._feed_page(request.url.params)
            case _ if path in self.answers or path == "/v1/clusters":
                return {"data": self.answers.get(path, []), "position": self._position}
            case _:
                return {
                    **problem(Code.NOT_FOUND, path=path),
                    "fix_vi": f"Hãy gọi answer({path!r}, data) của FakeClient trước.",
                    "fix_en": f"Call the FakeClient's answer({path!r}, data) first.",
                }

    def _decide(self, event: ParsedJws) -> dict[str, Any]:
        if self.refusals:
            return {**self.refusals[0], "hash": event.hash, "outcome": "refused"}
        return {"hash": event.hash, "outcome": "recorded"}

    def _append(self, token: bytes | str) -> dict[str, Any]:
        event = parse_jws(token)
        if event.hash in self._receipts:
            return self._receipts[event.hash]
        payload = json.loads(event.payload)
        self._position += 1
        receipt = {
            **self._decide(event),
            "position": self._position,
            "rx": payload["time"],
        }
        self._receipts[event.hash] = receipt
        self._heads[service_of(payload["type"])] = {"seq": payload["seq"], "hash": event.hash}
        if self.refusals:
            self.refusals.popleft()
        else:
            self._add_to_feed(payload, receipt)
        return receipt

    def _add_to_feed(self, payload: dict[str, Any], receipt: dict[str, Any]) -> None:
        event = as_delivered(
            payload,
            position=receipt["position"],
            previous=self._cursor,
            event_hash=receipt["hash"],
            units=payload.get("onbehalfof") or payload["source"].rpartition("/")[2],
        )
        self.recorded.append(event)
        self._feed.append(event)
        self._cursor = event.cursor

    def _feed_page(self, query: httpx.QueryParams) -> dict[str, Any]:
        wanted = FeedFilter(
            query.get_list("type"), query.get_list("cluster"), query.get_list("unit")
        )
        after = int(query["after"].replace("latest", self._cursor).partition("-")[0])
        events = [
            json.loads(event.to_json())
            for event in self._feed
            if event.position > after and wanted.matches(event)
        ]
        return {"events": events, "cursor": self._cursor, "more": False}


def _answer_upload(request: httpx.Request) -> httpx.Response:
    """Answer as a store that already has every file. An upload's address ends with the file's size."""
    if request.method == "POST":
        location = f"{UPLOADS}/{request.headers['upload-length']}"
        return httpx.Response(HTTPStatus.CREATED, headers={"location": location})
    size = request.url.path.rpartition("/")[2]
    return httpx.Response(
        HTTPStatus.OK, headers={"upload-offset": size}, json={"state": "recorded"}
    )
