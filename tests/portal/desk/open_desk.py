"""A log with its desk in one process: whatever a browser signs is judged by the judges themselves, sealed, and on the pages at once."""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import UTC, datetime
from http import HTTPStatus
from typing import TYPE_CHECKING, Any, Final

from fastapi import FastAPI

from services.archive.store import Archive, SealedLog
from services.door.responses import logged_event_response
from services.portal.site import add_site
from services.reporting.database import open_engine
from services.reporting.projector import Projector
from services.tools.operations.init import CHECKPOINT_KEY, kept_key, plan
from services.tools.scenarios.format import read_scenario
from services.tools.scenarios.player import Player
from services.tools.scenarios.sandbox import founded
from tests.audit.played import PureDoor
from tests.conftest import SEED
from tests.portal.desk.sitting import open_key
from tests.shared.browser.door import PROBLEM, Answer, Served, body_of, respond
from thidua.audit.authentic import Authenticity
from thidua.client.door_client import Publisher
from thidua.client.receipts import hash_in
from thidua.clock import to_ms
from thidua.contracts import SERVICES
from thidua.contracts.envelope import read_envelope
from thidua.contracts.units import ClockAdvanced
from thidua.log.entry import read_entry
from thidua.refusals import Code, problem
from thidua.service.embedded_redis import LOOPBACK, free_port
from thidua.signing import Algorithm, parse_jws
from thidua.tlog.notes import NoteSigner
from thidua.words.terms import CLUSTER

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path

    from playwright.sync_api import Page

    from services.tools.scenarios.format import Line, Scenario
    from thidua.contracts import EventData
    from thidua.deciding.genesis import Founding

ORIGIN: Final = "so.example.vn/p0"
AUTHORITY: Final = "BVHTTDL"


class OpenDesk(Served):
    """
    A log and everything that one address serves of it: just founded, or the seed year, played before the first line that is
    wanted.
    """

    voting_page = ""
    """Where the pages send those who vote in secret; there is none here."""

    def __init__(
        self,
        folder: Path,
        until: Callable[[Line], bool] | None = None,
        year: Scenario | None = None,
    ) -> None:
        """With *until* it is a sandbox in which *year*, else the seed year, was played up to that line."""
        self.port = free_port()
        self.keys = folder / "keys"
        self.is_sandbox = until is not None
        self._player: Player | None = None
        self._waiting: tuple[Line, ...] = ()
        if until is None:
            self.founding, self.door = _founded(folder)
        else:
            self._begin(folder, until, year or read_scenario(SEED))
        self._open(folder)

    def _begin(self, folder: Path, until: Callable[[Line], bool], scenario: Scenario) -> None:
        """Found a sandbox, and play its year up to the first line that is wanted."""
        self.founding = founded(scenario, folder)
        self.door = PureDoor(self.founding)
        door: Any = self.door
        self._player = Player(scenario, door, self.founding.root, self.founding.root_kid)
        self._player.keys = folder / "keys"
        self._waiting = scenario.lines
        self._play_until(until)

    def _play_until(self, wanted: Callable[[Line], bool]) -> Line:
        assert self._player is not None, "only a sandbox has a year to play"
        lines = self._waiting
        at = next(place for place, line in enumerate(lines) if wanted(line))
        self._waiting = lines[at:]
        self._player.scenario = replace(
            self._player.scenario, lines=lines[:at], numbers=tuple(range(at))
        )
        self._player.play()
        return lines[at]

    def play_on(self, wanted: Callable[[Line], bool]) -> Line:
        """Play the year on to the next line that is wanted, which is given back unsaid."""
        line = self._play_until(wanted)
        self._tell()
        return line

    def _open(self, folder: Path) -> None:
        """Seal what the door holds, and put the pages over it."""
        self.is_cut = False
        """Whether answers about events are lost on their way."""
        self.is_busy = False
        """Whether the door takes nothing now and says so."""
        self._receipts: dict[str, Answer] = {}
        origin = self.founding.origin
        signer = NoteSigner(origin, kept_key(folder / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA))
        self._archive = Archive(folder / "archive", signer, lambda: Authenticity(origin))
        self._archive.start()
        engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
        self._projector = Projector(engine)
        self._projector.start()
        self._told = 0
        self._tell()
        self._site = FastAPI(docs_url=None, redoc_url=None)
        archive, page = SealedLog(folder / "archive"), self.voting_page
        add_site(self._site, engine, archive, sandbox=self.is_sandbox, voting_page=page)

    def url(self, path: str) -> str:
        """Where a page is."""
        return f"http://{LOOPBACK}:{self.port}{path}"

    def sit_down(self, page: Page) -> None:
        """Open the authority's desk with the root key open in *browser*."""
        page.goto(self.url(f"/ban-lam-viec/{AUTHORITY}"))
        root, source = self.founding.root, f"/authorities/{AUTHORITY}"
        open_key(page, root.verifying_key.spki, root, self.founding.root_kid, source)

    async def app(self, scope: Any, receive: Any, send: Any) -> None:
        """The door's routes, and the site's for everything else."""
        path = scope["path"]
        if path == "/v1/drafts":
            await respond(send, HTTPStatus.OK, "application/json", b'{"drafts": []}')
            return
        if not path.startswith(("/v1/events", "/v1/receipts/", "/v1/keys/")):
            await self._site(scope, receive, send)
            return
        body = await body_of(receive)
        if self.is_busy and path == "/v1/events":
            busy = problem(Code.BUSY, {"seconds": 2})
            await respond(send, HTTPStatus.SERVICE_UNAVAILABLE, PROBLEM, json.dumps(busy).encode())
            return
        status, document = self._answer(path, body)
        if self.is_cut and path == "/v1/events":
            await respond(send, HTTPStatus.BAD_GATEWAY, "text/html", b"<html>")
            return
        media = PROBLEM if status >= 400 else "application/json"
        await respond(send, status, media, json.dumps(document).encode())

    def comes(self, moment: datetime) -> None:
        """A sandbox's time goes by."""
        self.says(ClockAdvanced(to=moment), moment)

    def says(self, data: EventData, at: datetime | None = None) -> None:
        """The root key says something of the registry, now or at a sandbox's moment."""
        root = Publisher(
            self.founding.origin,
            f"/authorities/{AUTHORITY}",
            self.founding.root_kid,
            self.founding.root,
        )
        root.heads["units"] = self.door.head(root.kid, "units")
        given = data.model_dump(mode="json", exclude_none=True)
        told = root.sign(data.TYPE, AUTHORITY, given, time=at)
        status, document = self._judged(told)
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
        given = path.rpartition("/")[2]
        unknown = problem(Code.RECEIPT_UNKNOWN, {"given": given})
        return self._receipts.get(given, (404, unknown))

    def _judged(self, jws: str) -> Answer:
        parsed = parse_jws(jws)
        wanted = parsed.hash
        if wanted not in self._receipts:
            # A sandbox goes by the time that its events tell.
            told = read_envelope(parsed.payload).time if self.is_sandbox else datetime.now(UTC)
            self.door.send(jws, arrival=told)
            self._tell()
        return self._receipts[wanted]

    def _tell(self) -> None:
        """Seal and project what the judges have said since."""
        fresh = list(enumerate(self.door.raw, 1))[self._told :]
        self._told += len(fresh)
        self._archive.seal(fresh)
        self._projector.apply(fresh)
        for position, raw in fresh:
            entry = read_entry(position, raw)
            self._receipts[hash_in(entry)] = logged_event_response(hash_in(entry), entry, CLUSTER)


def _founded(folder: Path) -> tuple[Founding, PureDoor]:
    founding = plan(
        folder,
        origin=ORIGIN,
        authority=AUTHORITY,
        name_vi="Bộ Văn hóa, Thể thao và Du lịch",
        name_en=None,
        rx_ms=to_ms(datetime.now(UTC)),
    )
    return founding, PureDoor(founding)
