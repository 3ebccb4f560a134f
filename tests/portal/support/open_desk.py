"""An in-process log with its desk: events signed in a browser are judged, sealed and projected immediately."""

import json
from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from functools import cache
from http import HTTPStatus
from pathlib import Path
from typing import Any, Final, override

import httpx
from fastapi import FastAPI
lazy from playwright.sync_api import Page

from services.archive.store import Archive, SealedLog
from services.common.access.guard import AccessConfiguration
from services.common.installation.home_folder import CHECKPOINT_KEY, load_or_create_key
from services.door.log_reader import FOLLOWERS
from services.door.responses import logged_event_response
from services.portal.core.ledger.dry_run import run_event
from services.portal.core.ledger.ledger import Ledger, LiveLedger
from services.portal.core.rendering.branding import Branding
from services.portal.site import add_site
from services.reporting.engine.database import open_engine
from services.tools.demo.format import Line, Scenario, read_scenario
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.installation.new_log import plan_new_log
from tests.portal.support.sitting import open_key
from tests.shared.server.browser.door import PROBLEM, Answer, Served, body_of, respond
from tests.support.clock import real_now
from tests.support.empty_read_models import start_projector
from tests.support.paths import SEED
from tests.support.played import play, with_lines
from thidua.audit.authentic import Authenticity
from thidua.client.door_client import Publisher
from thidua.client.receipts import hash_in
from thidua.clock import to_ms
from thidua.contracts import SERVICES, EventData
from thidua.contracts.envelope import as_event, read_envelope
from thidua.contracts.units import ClockAdvanced
from thidua.deciding.judge_versions import NEWEST
from thidua.log.entry import read_entry
from thidua.refusals import Code, problem
from thidua.signing import Algorithm, parse_jws
from thidua.tlog.notes import NoteSigner
from thidua.words.terms import CLUSTER
from thidua_server.service.embedded_redis import LOOPBACK, free_port
lazy from thidua.deciding.genesis import Founding

ORIGIN: Final = "so.example.vn/p0"
AUTHORITY: Final = "BVHTTDL"


class OpenDesk(Served):
    """A test server for the whole site over a log that is either newly initialised or partly played from a scenario."""

    voting_page = ""
    """The URL of the voting page, which this server does not have."""
    members_only = False
    mail_from = ""
    has_notices = False

    def __init__(
        self,
        folder: Path,
        until: Callable[[Line], bool] | None = None,
        year: Scenario | None = None,
        judge_version: int = NEWEST,
    ) -> None:
        """Create the log; with *until*, it is a sandbox with *year* (default: the seed year) played up to the matching line."""
        self.port = free_port()
        self.keys = folder / "keys"
        self.is_sandbox = until is not None
        self._player: ScenarioPlayer | None = None
        self._waiting: tuple[Line, ...] = ()
        if until is None:
            self.founding, self.door = _initialised_log(folder, judge_version)
        else:
            self._begin(folder, until, year or _seed_year())
        self._open(folder)

    def _begin(self, folder: Path, until: Callable[[Line], bool], scenario: Scenario) -> None:
        """Initialise a sandbox and play its scenario up to the first line that matches *until*."""
        at = next(place for place, line in enumerate(scenario.lines) if until(line))
        self.founding, self._player = play(with_lines(scenario, scenario.lines[:at]), folder)
        self.door, self._waiting = self._player.door, scenario.lines[at:]

    @property
    def next_line(self) -> Line:
        """The first line of the scenario that has not been played."""
        return self._waiting[0]

    @property
    def ledger(self) -> Ledger:
        """The log's state as the desk reads it."""
        return self._ledger.latest_snapshot()

    def visitor(self, url: str = "http://site") -> httpx.AsyncClient:
        """Return an HTTP client that calls the site directly, with *url* as its base URL."""
        return httpx.AsyncClient(transport=httpx.ASGITransport(self._site), base_url=url)

    def play_on(self, wanted: Callable[[Line], bool]) -> Line:
        """Play the scenario up to the next line that matches *wanted*, and return that line without playing it."""
        assert self._player is not None, "only a sandbox has a year to play"
        at = next(place for place, line in enumerate(self._waiting) if wanted(line))
        self._player.scenario = with_lines(self._player.scenario, self._waiting[:at])
        self._waiting = self._waiting[at:]
        self._player.play()
        self._archive_and_project()
        return self.next_line

    def _open(self, folder: Path) -> None:
        """Seal the log so far and set up the read models and the site."""
        self.is_cut = False
        """Whether responses to submitted events, and their receipts, are dropped."""
        self.is_busy = False
        """Whether the door rejects events as busy."""
        self._receipts: dict[str, Answer] = {}
        origin = self.founding.origin
        signer = NoteSigner(
            origin, load_or_create_key(folder / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA)
        )
        self._archive = Archive(folder / "archive", signer, lambda: Authenticity(origin))
        self._archive.start()
        self.engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
        self._projector = start_projector(self.engine)
        self._projected_count = 0
        self._archive_and_project()
        self._site = FastAPI(docs_url=None, redoc_url=None)
        archive, page = SealedLog(folder / "archive"), self.voting_page
        self._ledger = LiveLedger(archive)
        access = AccessConfiguration(self.members_only, origin)
        add_site(
            self._site,
            self.engine,
            archive,
            sandbox=self.is_sandbox,
            voting_page=page,
            access=access,
            branding=Branding(mail_from=self.mail_from),
            notices_dir=folder / "notices" if self.has_notices else None,
        )

    @override
    def leave(self) -> None:
        self._site.state.leave()

    def url(self, path: str) -> str:
        """Return the URL of a page."""
        return f"http://{LOOPBACK}:{self.port}{path}"

    def sit_down(self, page: Page) -> None:
        """Open the authority's desk in *page*, with the root key unlocked."""
        page.goto(self.url(f"/ban-lam-viec/{AUTHORITY}"))
        root, source = self.founding.root, f"/authorities/{AUTHORITY}"
        open_key(page, root.verifying_key.spki, root, self.founding.root_kid, source)

    @override
    async def app(self, scope: Any, receive: Any, send: Any) -> None:
        """Serve the door's routes, and pass all other requests to the site."""
        path = scope["path"]
        if path == "/v1/drafts":
            await respond(send, HTTPStatus.OK, "application/json", b'{"drafts": []}')
            return
        if path == "/v1/status":
            position = len(self.door.raw)
            status_document = {"origin": self.founding.origin, "position": position, "gate": "open"}
            status_document |= {"inboxes": {}, "followed": dict.fromkeys(FOLLOWERS, position)}
            await respond(
                send, HTTPStatus.OK, "application/json", json.dumps(status_document).encode()
            )
            return
        if not path.startswith(("/v1/events", "/v1/receipts/", "/v1/keys/")):
            await self._site(scope, receive, send)
            return
        body = await body_of(receive)
        if self.is_busy and path == "/v1/events":
            busy = problem(Code.BUSY, {"seconds": 2})
            await respond(send, HTTPStatus.SERVICE_UNAVAILABLE, PROBLEM, json.dumps(busy).encode())
            return
        if body.startswith(b"["):
            status, document = self._answer_batch(body, b"dry_run" in scope["query_string"])
        else:
            status, document = self._answer(path, body)
        if self.is_cut and path.startswith(("/v1/events", "/v1/receipts/")):
            await respond(send, HTTPStatus.BAD_GATEWAY, "text/html", b"<html>")
            return
        media = PROBLEM if status >= 400 else "application/json"
        await respond(send, status, media, json.dumps(document).encode())

    def comes(self, moment: datetime) -> None:
        """Advance the sandbox's clock to *moment*."""
        self.publish_event(ClockAdvanced(to=moment), moment)

    def publish_event(self, data: EventData, at: datetime | None = None) -> None:
        """Publish a registry event with the root key, now or at the sandbox time *at*."""
        authority = self.founding.root_kid.partition("/")[0]
        root = Publisher(
            self.founding.origin,
            f"/authorities/{authority}",
            self.founding.root_kid,
            self.founding.root,
        )
        root.heads["units"] = self.door.head(root.kid, "units")
        fields = data.model_dump(mode="json", exclude_none=True)
        jws = root.sign(data.TYPE, authority, fields, time=at)
        status, document = self._judged(jws)
        assert status == HTTPStatus.OK, document

    def _answer(self, path: str, body: bytes) -> Answer:
        if path.endswith("/head"):
            kid = path.removeprefix("/v1/keys/").removesuffix("/head")
            heads = {service: self.door.head(kid, service) for service in SERVICES}
            return 200, {
                "kid": kid,
                "heads": {
                    service: {"seq": head.seq, "hash": head.hash if head.seq else None}
                    for service, head in heads.items()
                },
            }
        if path == "/v1/events":
            return self._judged(body.decode())
        event_hash = path.rpartition("/")[2]
        unknown = problem(Code.RECEIPT_UNKNOWN, {"given": event_hash})
        return self._receipts.get(event_hash, (404, unknown))

    def _answer_batch(self, body: bytes, is_dry_run: bool) -> Answer:
        answers = map(self._dry_run if is_dry_run else self._judged, json.loads(body))
        return 200, {"results": [{"http_status": code, **answer} for code, answer in answers]}

    def _dry_run(self, jws: str) -> Answer:
        parsed = parse_jws(jws)
        envelope = read_envelope(parsed.payload)
        arrival = envelope.time if self.is_sandbox else real_now()
        event = as_event(envelope, event_hash=parsed.hash, kid=parsed.kid, rx=arrival)
        refused = run_event(self._ledger.latest_snapshot(), event).refused
        if refused is None:
            return 200, {"outcome": "recorded"}
        return 422, {**problem(refused.code, dict(refused.facts)), "outcome": "refused"}

    def _judged(self, jws: str) -> Answer:
        parsed = parse_jws(jws)
        event_hash = parsed.hash
        if event_hash not in self._receipts:
            # In a sandbox, an event arrives at the time it states.
            arrival = read_envelope(parsed.payload).time if self.is_sandbox else real_now()
            self.door.send(jws, arrival=arrival)
            self._archive_and_project()
        return self._receipts[event_hash]

    def _archive_and_project(self) -> None:
        """Seal and project the entries added since the last call."""
        fresh = list(enumerate(self.door.raw, 1))[self._projected_count :]
        self._projected_count += len(fresh)
        self._archive.seal(fresh)
        self._projector.apply(fresh)
        for position, raw in fresh:
            entry = read_entry(position, raw)
            self._receipts[hash_in(entry)] = logged_event_response(hash_in(entry), entry, CLUSTER)


_STOPPED: Final[dict[int, OpenDesk]] = {}


def stopped_before(home: Path, is_wanted: Callable[[Line], bool]) -> OpenDesk:
    """Return the seed year before the first line that matches *is_wanted*. Tests share it, so they must only read."""
    at = next(place for place, line in enumerate(seed_lines()) if is_wanted(line))
    if at not in _STOPPED:
        _STOPPED[at] = OpenDesk(home, is_wanted)
    return _STOPPED[at]


def seed_lines() -> tuple[Line, ...]:
    return _seed_year().lines


@cache
def _seed_year() -> Scenario:
    return read_scenario(SEED)


def _initialised_log(folder: Path, judge_version: int) -> tuple[Founding, PureDoor]:
    founding = plan_new_log(
        folder,
        origin=ORIGIN,
        authority=AUTHORITY,
        name_vi="Bộ Văn hóa, Thể thao và Du lịch",
        name_en=None,
        rx_ms=to_ms(real_now()),
    )
    founding = replace(founding, judges=judge_version)
    return founding, PureDoor(founding)
