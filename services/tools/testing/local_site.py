"""A whole site as an HTTP transport: the door's checks, the judges and, once something is read, the portal."""

import json
import threading
from collections.abc import Callable
from datetime import datetime
from http import HTTPStatus
from pathlib import Path
from typing import Any

import httpx

from services.door.admission import NotAdmittedError, authenticate_event, for_dry_run, parse_token
from services.door.responses import logged_event_response, problem_details
from services.tools.demo.rehearsal import PureDoor
from thidua.client.receipts import hash_in
from thidua.client.uploads import UPLOADS
from thidua.contracts import SERVICES
from thidua.deciding.log_index import recorded_event
from thidua.deciding.state import Registries
from thidua.log.entry import Entry, read_entry
from thidua.refusals import Code, problem
from thidua.testing.fake_site import FakeStore
from thidua.words.terms import CLUSTER
lazy from services.tools.testing.local_pages import LocalPages
lazy from thidua.deciding.genesis import Founding

type Answer = tuple[int, dict[str, Any]]


class LocalSite(httpx.BaseTransport):
    """The site of a new log, at which every event arrives at the time that *now* returns."""

    def __init__(self, folder: Path, founding: Founding, now: Callable[[], datetime]) -> None:
        self._folder = folder
        self._origin = founding.origin
        self._now = now
        self._door = PureDoor(founding)
        self._store = FakeStore()
        self._pages: LocalPages | None = None
        self._registries = Registries()
        self._entries: dict[str, Entry] = {}
        self._position = 0
        self._lock = threading.Lock()
        self._catch_up()

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        request.read()
        with self._lock:
            if request.url.path.startswith(UPLOADS):
                return self._store.answer(request)
            if answer := self._answer_as_door(request):
                return httpx.Response(answer[0], json=answer[1])
            if self._pages is None:
                self._pages = LocalPages(self._folder, self._origin)
                self._pages.catch_up(self._door.raw)
        # Without the lock, because a request for the feed waits for the next event.
        return self._pages.answer(request)

    def stop(self) -> None:
        """End the site. ``close`` does not, because every call of a client closes its transport."""
        if self._pages is not None:
            self._pages.close()

    def _answer_as_door(self, request: httpx.Request) -> Answer | None:
        is_trial = "dry_run" in request.url.params
        match request.url.path.split("/")[1:]:
            case ["v1", "events"] if request.content.startswith(b"["):
                answers = (
                    self._submit(one.encode(), is_trial) for one in json.loads(request.content)
                )
                results = [{"http_status": status, **document} for status, document in answers]
                return HTTPStatus.OK, {"results": results}
            case ["v1", "events"]:
                return self._submit(request.content, is_trial)
            case ["v1", "keys", *kid, "head"]:
                heads = {name: self._door.head("/".join(kid), name)._asdict() for name in SERVICES}
                return HTTPStatus.OK, {"heads": heads}
            case ["v1", "receipts", event_hash]:
                return self._receipt(event_hash)
            case ["v1", "status"]:
                status = {"origin": self._origin, "sandbox": True, "position": self._position}
                return HTTPStatus.OK, status
            case ["archive", "checkpoint"]:
                # Every publication asks for it, and sealing would make a test that only writes wait for the portal.
                return HTTPStatus.NOT_FOUND, problem(Code.NOT_FOUND, {"given": request.url.path})
            case _:
                return None

    def _submit(self, token: bytes, is_trial: bool) -> Answer:
        try:
            parsed = parse_token(token, allow_trial=is_trial)
            key = self._registries.event_key(parsed.kid)
            event = for_dry_run(authenticate_event(parsed, token, key, self._origin))
        except NotAdmittedError as error:
            document = problem_details(error)
            return document["status"], {**document, "outcome": "answered"}
        if event.hash in self._entries:
            return self._receipt(event.hash)
        batch = self._door.decide(event.jws.decode(), self._now(), dry=is_trial)
        self._catch_up()
        if not batch.answers:
            return self._receipt(event.hash)
        [answer] = batch.answers
        outcome = {"outcome": "answered", "hash": event.hash, **(answer.trial or {})}
        if answer.code is None:
            return HTTPStatus.OK, outcome
        document = problem(Code(answer.code), answer.facts)
        return document["status"], document | outcome

    def _receipt(self, event_hash: str) -> Answer:
        if event_hash not in self._entries:
            return HTTPStatus.NOT_FOUND, problem(Code.RECEIPT_UNKNOWN, {"given": event_hash[:64]})
        return logged_event_response(event_hash, self._entries[event_hash], CLUSTER)

    def _catch_up(self) -> None:
        for raw in self._door.raw[self._position :]:
            self._position += 1
            entry = read_entry(self._position, raw)
            self._entries[hash_in(entry)] = entry
            if entry.is_recorded:
                self._registries.take(recorded_event(entry))
        if self._pages is not None:
            self._pages.catch_up(self._door.raw)
