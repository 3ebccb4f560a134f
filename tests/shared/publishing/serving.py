"""A loopback HTTP server in front of the fake door, for commands that need a URL."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler
from typing import Any
from urllib.parse import parse_qs, urlsplit

from tests.shared.publishing.pretend import ORIGIN, PretendDoor
from tests.support.loopback import listening


def _without_objection(events: list[dict[str, Any]]) -> dict[str, Any]:
    """Return the rehearsal of a site that foresees no refusal, so that each one of the door comes as a surprise."""
    decision = {"outcome": "recorded", "problem": None, "derived": [], "undone_by": None}
    return {"decisions": [{"id": event["id"], **decision} for event in events], "remarks": []}


@contextmanager
def served(door: PretendDoor, receipts: dict[str, str]) -> Iterator[str]:
    """Serve *door* over HTTP and yield its URL. *receipts* maps event hashes to signed receipts."""

    class Answering(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["content-length"])).decode()
            if self.path == "/v1/rehearsals":
                return self._respond(200, {"data": _without_objection(json.loads(body)["events"])})
            if "dry_run" in self.path:
                reply = door.rehearse(body)
                return self._respond(reply.status, reply.document)
            if not body.startswith("["):
                [reply] = door.send_all([body])
                return self._respond(reply.status, reply.document)
            replies = door.send_all(json.loads(body))
            content = [{"http_status": reply.status, **reply.document} for reply in replies]
            return self._respond(200, {"results": content})

        def do_HEAD(self) -> None:
            self.send_response(200 if self.path.rpartition("/")[2] in door.files else 404)
            self.send_header("content-length", "0")
            self.end_headers()

        def do_GET(self) -> None:
            url = urlsplit(self.path)
            query = parse_qs(url.query)
            if url.path in {"/archive/checkpoint", "/v1/evidence"}:
                return self._respond(404, {})
            if url.path == "/v1/units/SOA/tasks":
                return self._respond(200, {"position": 1, "data": door.tasks})
            if url.path == "/v1/status":
                return self._respond(200, {"origin": ORIGIN, "position": 1})
            if url.path.endswith("/head"):
                kid = url.path.removeprefix("/v1/keys/").removesuffix("/head")
                service = query["service"][0]
                head = door.head(kid, service)
                heads = {service: {"seq": head.seq, "hash": head.hash if head.seq else None}}
                return self._respond(200, {"kid": kid, "heads": heads})
            event_hash = url.path.rpartition("/")[2]
            if "signed" in query and event_hash in receipts:
                return self._respond(200, receipts[event_hash])
            reply = door.receipt(event_hash)
            return self._respond(reply.status, reply.document)

        def _respond(self, status: int, content: Any) -> None:
            is_token = isinstance(content, str)
            body = (content if is_token else json.dumps(content)).encode()
            self.send_response(status)
            self.send_header("content-type", "application/jose" if is_token else "application/json")
            self.send_header("content-length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    with listening(Answering) as address:
        yield address
