"""
A test server with the real judges, a door and an archive on loopback, for a conference of three members.

The server's simulated clock advances by one second for each event.
"""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

from services.archive.store import Archive
from services.common.installation.home_folder import CHECKPOINT_KEY, load_or_create_key
from services.tools.demo.format import read_scenario
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import plan_sandbox_log
from tests.support.loopback import listening
from tests.support.paths import THREE
from thidua.audit.authentic import Authenticity
from thidua.client.door_client import Reply
from thidua.clock import to_ms
from thidua.signing import Algorithm, parse_jws
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy
lazy from thidua.deciding.genesis import Founding

CYCLE = "BNV/KHOI-3/2023"
CONFERENCE = "hn"
FIRST = datetime(2023, 1, 3, tzinfo=UTC)
UNTIL = "thidua.ballots.ballot-opened.v1"
"""The event type at which the scenario stops: the opening of its first ballot."""


@dataclass(frozen=True)
class Stage:
    """A snapshot of the test server's log, clock and replies."""

    founding: Founding
    raw: tuple[bytes, ...]
    now: datetime
    said: dict[str, Reply]


class InProcessServer(PureDoor):
    """An in-process door backed by the real judges, with an archive of the resulting log."""

    def __init__(self, founding: Founding, folder: Path, stage: Stage | None = None) -> None:
        super().__init__(founding)
        self.founding = founding
        self.now: datetime = FIRST if stage is None else stage.now
        self.said: dict[str, Reply] = {} if stage is None else dict(stage.said)
        if stage is not None:
            self._append(stage.raw[len(self.raw) :])
        self.folder = folder
        self.origin = founding.origin
        key = load_or_create_key(folder / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA)
        self.signer = NoteSigner(founding.origin, key)
        self.policy = Policy(self.signer.public, root_spki=founding.root.verifying_key.spki)
        self.archive = Archive(
            folder / "sealed", self.signer, lambda: Authenticity(founding.origin)
        )
        self.archive.start()

    @property
    def stage(self) -> Stage:
        """A snapshot from which another test server can resume."""
        return Stage(self.founding, tuple(self.raw), self.now, dict(self.said))

    def seal(self) -> None:
        """Seal all log entries written so far into the archive."""
        self.archive.seal(list(enumerate(self.raw, 1)))

    def pass_to(self, moment: datetime) -> None:
        """Advance the clock to *moment* and record the events that become due."""
        self.now = moment
        self._settle(to_ms(moment))
        self.seal()

    def take(self, jws: str) -> Reply:
        """Judge a signed event and return the reply; a repeated event gets the same reply."""
        event_hash = parse_jws(jws).hash
        if event_hash not in self.said:
            self.now += timedelta(seconds=1)
            before = len(self.raw)
            reply = self.send(jws, arrival=self.now)
            self.seal()
            document = {**reply.document, "position": before + 1, "hash": event_hash}
            if code := document.get("code"):
                document["type"] = f"/v1/refusals/{code}"
            self.said[event_hash] = Reply(200, document)
        return self.said[event_hash]


def begun(folder: Path) -> tuple[InProcessServer, ScenarioPlayer]:
    """Play the three-member scenario up to its first ballot; return the server and the player that holds all keys."""
    scenario = read_scenario(THREE)
    ends = next(at for at, line in enumerate(scenario.lines) if line.type == UNTIL)
    begun = replace(scenario, lines=scenario.lines[:ends], numbers=scenario.numbers[:ends])
    house = InProcessServer(plan_sandbox_log(begun, folder), folder)
    door: Any = house
    player = ScenarioPlayer(begun, door, house.founding.root, house.founding.root_kid)
    player.play()
    house.now = begun.lines[-1].arrival_time.astimezone(UTC)
    house.seal()
    return house, player


@contextmanager
def served(house: InProcessServer) -> Iterator[str]:
    """Serve the door at ``/`` and the archive at ``/archive/``, and yield the base URL."""

    class Answering(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["content-length"])).decode()
            tokens = json.loads(body) if body.startswith("[") else [body]
            replies = [house.take(token) for token in tokens]
            if not body.startswith("["):
                return self._send_json(replies[0].status, replies[0].document)
            payload = [{"http_status": result.status, **result.document} for result in replies]
            return self._send_json(200, {"results": payload})

        def do_GET(self) -> None:
            url = urlsplit(self.path)
            if url.path.startswith("/archive/"):
                return self._send_file(house.archive.public / url.path.removeprefix("/archive/"))
            if url.path.endswith("/head"):
                service = parse_qs(url.query)["service"][0]
                kid = url.path.removeprefix("/v1/keys/").removesuffix("/head")
                head = house.head(kid, service)
                heads = {service: {"seq": head.seq, "hash": head.hash if head.seq else None}}
                return self._send_json(200, {"kid": kid, "heads": heads})
            reply = house.said.get(url.path.rpartition("/")[2], Reply(404, {"code": "UNKNOWN"}))
            return self._send_json(reply.status, reply.document)

        def _send_file(self, path: Path) -> None:
            if not path.is_file():
                return self._send_json(404, {})
            return self._send_bytes(200, path.read_bytes(), "application/octet-stream")

        def _send_json(self, status: int, payload: Any) -> None:
            self._send_bytes(status, json.dumps(payload).encode(), "application/json")

        def _send_bytes(self, status: int, body: bytes, media: str) -> None:
            self.send_response(status)
            self.send_header("content-type", media)
            self.send_header("content-length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    with listening(Answering) as address:
        yield address
