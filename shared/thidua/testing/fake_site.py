"""An in-memory stand-in for a site, which speaks its HTTP API and applies only the rules that need no state."""

import io
import json
import threading
from collections import defaultdict, deque
from collections.abc import Callable
from http import HTTPStatus
from typing import Any, Final

import httpx

from thidua.client.access import ACCESS_HEADER, SESSION_TYPE
from thidua.client.evidence import UploadStatement, heard
from thidua.client.feed import FeedEvent, FeedFilter
from thidua.client.file_limits import FileLimits
from thidua.client.uploads import UPLOADS
from thidua.contracts import service_of
from thidua.refusals import Code, problem
from thidua.signing import ParsedJws, parse_jws
from thidua.signing.trial import TRIAL_TYP
from thidua.testing.feed_events import as_delivered
from thidua.testing.impossible_events import refusal_of_every_log

ORIGIN: Final = "thidua.invalid/p0"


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
        self._heads: list[tuple[int, str | None, dict[str, object]]] = []
        self._cursor = "0"
        self._lost_cursors: set[str] = set()
        self._history = ""
        self._store = FakeStore()

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        if self.is_down:
            message = "simulated outage"
            raise httpx.ConnectError(message, request=request)
        with self._lock:
            if request.url.path.startswith(UPLOADS):
                return self._store.answer(request)
            document = self._answer(request)
        return httpx.Response(document.get("status", 200), json=document)

    def deliver(self, build: Callable[[int], FeedEvent[Any]]) -> FeedEvent[Any]:
        """Add to the feed the event that *build* returns for the next position."""
        with self._lock:
            document = json.loads(build(self._position + 1).to_json())
            self._position = document["position"]
            return self._add_to_feed(document)

    def lose_after(self, position: int) -> None:
        """Forget the entries after *position*. Later cursors differ from the lost ones, as those of a real log do."""
        with self._lock:
            if not 0 <= position <= self._position:
                message = f"expected a position from 0 to {self._position}, given {position}"
                raise ValueError(message)
            self._lost_cursors |= {one.cursor for one in self._feed if one.position > position}
            self._lost_cursors.discard(str(position))
            self._history = f"-{int(self._history.lstrip('-') or '0', 16) + 1:016x}"
            self._position = position
            self._feed = [one for one in self._feed if one.position <= position]
            self.recorded[:] = [one for one in self.recorded if one.position <= position]
            self._heads = [one for one in self._heads if one[0] <= position]
            kept = (one for one in self._receipts.values() if one["position"] <= position)
            self._receipts = {receipt["hash"]: receipt for receipt in kept}
            self._cursor = self._feed[-1].cursor if self._feed else "0"

    def _answer(self, request: httpx.Request) -> dict[str, Any]:
        path = request.url.path
        match path.split("/")[2:]:
            case ["events"] if "dry_run" in request.url.params:
                return self._decide(parse_jws(request.content, TRIAL_TYP))
            case ["events"] if request.content.startswith(b"["):
                return {"results": [self._append(token) for token in json.loads(request.content)]}
            case ["events"]:
                return self._append(request.content)
            case ["rehearsals"]:
                return self._rehearse(request)
            case ["keys", *_, "head"]:
                return {"heads": {service: head for _, service, head in self._heads}}
            case ["status"] if path not in self.answers:
                return {"origin": ORIGIN, "position": self._position}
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
        refusal = (
            self.refusals[0] if self.refusals else refusal_of_every_log(json.loads(event.payload))
        )
        if refusal:
            return {**refusal, "hash": event.hash, "outcome": "refused"}
        return {"hash": event.hash, "outcome": "recorded"}

    def _rehearse(self, request: httpx.Request) -> dict[str, Any]:
        kid = parse_jws(request.headers[ACCESS_HEADER], SESSION_TYPE).kid
        source = f"/units/{kid.partition('/')[0]}"
        recorded = {event.id for event in self.recorded}
        awaited = iter(self.refusals)
        decisions = []
        for event in json.loads(request.content)["events"]:
            decision: dict[str, Any] = {"outcome": "repeat", "derived": [], "undone_by": None}
            if event["id"] not in recorded:
                refusal = next(awaited, None) or refusal_of_every_log({**event, "source": source})
                decision |= {"outcome": "refused" if refusal else "recorded", "problem": refusal}
            decisions.append(decision)
        return {"data": {"decisions": decisions, "remarks": []}, "position": self._position}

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
        head = {"seq": payload["seq"], "hash": event.hash}
        self._heads.append((self._position, service_of(payload["type"]), head))
        if self.refusals:
            self.refusals.popleft()
        elif receipt["outcome"] == "recorded":
            self._record(payload, receipt)
        return receipt

    def _record(self, payload: dict[str, Any], receipt: dict[str, Any]) -> None:
        event = as_delivered(
            payload,
            position=receipt["position"],
            previous=self._cursor,
            event_hash=receipt["hash"],
            units=payload.get("onbehalfof") or payload["source"].rpartition("/")[2],
        )
        self.recorded.append(self._add_to_feed(json.loads(event.to_json())))

    def _add_to_feed(self, document: dict[str, Any]) -> FeedEvent[Any]:
        cursors = {"previous": self._cursor, "cursor": f"{document['position']}{self._history}"}
        event: FeedEvent[Any] = FeedEvent.model_validate(document | cursors)
        self._feed.append(event)
        self._cursor = event.cursor
        return event

    def _feed_page(self, query: httpx.QueryParams) -> dict[str, Any]:
        if query["after"] in self._lost_cursors:
            return problem(Code.HISTORY_LOST, {"given": query["after"]})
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


class FakeStore:
    """An evidence store that checks a file's size and type, as a door does by default."""

    def __init__(self) -> None:
        self._received: defaultdict[str, bytearray] = defaultdict(bytearray)

    def answer(self, request: httpx.Request) -> httpx.Response:
        statement, _ = heard(request.headers["authorization"], UploadStatement)
        content = self._received[statement.hash]
        if request.method == "POST":
            location = f"{UPLOADS}/{statement.hash}"
            return httpx.Response(HTTPStatus.CREATED, headers={"location": location})
        if request.method == "PATCH":
            content[int(request.headers["upload-offset"]) :] = request.read()
            return httpx.Response(HTTPStatus.NO_CONTENT)
        status: dict[str, object] = {"state": "recorded"}
        if refusal := FileLimits().refusal(statement.name, len(content), io.BytesIO(content)):
            status = {"state": "refused", "problem": refusal}
        offset = {"upload-offset": str(len(content))}
        return httpx.Response(HTTPStatus.OK, headers=offset, json=status)
