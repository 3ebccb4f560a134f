"""What every page of the desk rests on: whose desk it is, what the log says now, what a browser sent, and the answer's headers."""

from __future__ import annotations

from base64 import b64encode
from dataclasses import dataclass, field
from hashlib import sha256
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final
from urllib.parse import parse_qsl

from services.portal.desk.duties import source_of, tasks
from services.portal.desk.names import Names
from services.portal.desk.persons import PATTERN
from services.portal.desk.typed import FieldFault, moment_of
from services.portal.rendering.faults import found
from services.portal.rendering.speech import Speech
from thidua.clock import WallClock, format_instant
from thidua.excel.cells import CellFaultError

if TYPE_CHECKING:
    from datetime import datetime

    from fastapi import Request
    from fastapi.responses import HTMLResponse

    from services.portal.desk.duties import Task
    from services.portal.desk.ledger import Ledger, LiveLedger
    from services.portal.desk.typed import Typed
    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer
    from services.reporting.reading import Reading

ROOT: Final = "/ban-lam-viec"
_LOADING: Final = Path(__file__).parent / "templates" / "loading.js"
"""The one script that stands in the pages themselves, and so is named by its hash."""
_HASH: Final = b64encode(sha256(_LOADING.read_bytes().rstrip(b"\n")).digest()).decode()
POLICY: Final = (
    f"default-src 'none'; script-src 'self' 'sha256-{_HASH}'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
)
SANDBOX_TIME: Final = "gio-cua-so"
EDIT: Final = "sua"
"""Sent with a form that is to be shown again and not tried; names the table that is to have more lines."""
MOST_BODY: Final = 400_000
"""Many times what an event may hold."""
MOST_FIELDS: Final = 5000


@dataclass(frozen=True, slots=True)
class Visit:
    """One request: whose desk it is, what the log says now, and the page's language."""

    code: str
    source: str
    ledger: Ledger
    now: datetime
    read: Reading
    speech: Speech
    _known: dict[str, Names] = field(default_factory=dict, repr=False, compare=False)
    _tasks: dict[datetime, tuple[Task, ...]] = field(
        default_factory=dict, repr=False, compare=False
    )

    def tasks(self, at: datetime) -> tuple[Task, ...]:
        """Everything that may be said here *at* a moment; the judges are asked once."""
        if at not in self._tasks:
            self._tasks[at] = tasks(self.ledger, self.source, at)
        return self._tasks[at]

    def names(self, task: Task) -> Names:
        """What things are called in the year of *task*; asked once for all tasks of a year."""
        subject = task.offer.subject
        if subject not in self._known:
            speech = self.speech.of(subject)
            self._known[subject] = Names(self.ledger, self.read, speech, subject, self.now)
        return self._known[subject]


class DeskPages:
    """What the pages of one language have in common."""

    def __init__(
        self, moments: Moments, renderer: Renderer, live: LiveLedger, language: str
    ) -> None:
        self.moments, self.renderer, self.live, self.language = moments, renderer, live, language
        self.clock = WallClock()

    def visit(self, code: str, read: Reading) -> Visit:
        """The desk of *code*; a code that nobody has is answered with 404."""
        ledger = self.live.newest()
        source = found(source_of(ledger, code), code)
        now = ledger.now(self.clock.now())
        speech = Speech(self.language, read, cluster=ledger.cluster_of(code))
        return Visit(code, source, ledger, now, read, speech)

    def page(
        self, template: str, path: str, read: Reading, ledger: Ledger, **given_here: Any
    ) -> HTMLResponse:
        """A page that scripts of this site may run on, and that nobody keeps."""
        log = {"origin": ledger.origin, "root": ledger.root_spki}
        wall = format_instant(self.clock.now())
        always = {"desk": ROOT, "log": log, "code": None, "instant": format_instant, "wall": wall}
        here: dict[str, Any] = {**always, "looks": PATTERN, **given_here}
        if "cycle" not in here:
            here.setdefault("cluster", ledger.cluster_of(here["code"]))
        made = self.renderer.page(template, self.language, path, read, **here)
        made.headers["content-security-policy"] = POLICY
        made.headers["cache-control"] = "no-store"
        return made


async def typed_in(request: Request) -> Typed | None:
    """What was filled in; ``None`` when it is more than any form holds."""
    body = bytearray()
    async for chunk in request.stream():
        body += chunk
        if len(body) > MOST_BODY:
            return None
    typed: dict[str, tuple[str, ...]] = {}
    pairs = parse_qsl(body.decode("utf-8", "replace"), keep_blank_values=True)
    for name, text in pairs[:MOST_FIELDS]:
        typed[name] = (*typed.get(name, ()), text)
    return typed


def time_of(visit: Visit, typed: Typed) -> datetime | FieldFault:
    """When what was filled in is said: now, or the time that was written for a sandbox."""
    if not visit.ledger.is_sandbox or not typed.get(SANDBOX_TIME):
        return visit.now
    try:
        return moment_of(typed[SANDBOX_TIME][0])
    except CellFaultError:
        wrong = ("Cần giờ và ngày, ví dụ 08:00 21/11/2020.", "Such as 08:00 21/11/2020.")
        return FieldFault(SANDBOX_TIME, *wrong)
