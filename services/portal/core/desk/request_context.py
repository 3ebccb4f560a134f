"""Request handling shared by the workspace's pages: the request context, form decoding and response headers."""

from base64 import b64encode
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import partial
from hashlib import sha256
from pathlib import Path
from typing import Any, Final
from urllib.parse import parse_qsl

lazy from fastapi import Request
lazy from fastapi.responses import HTMLResponse

from services.portal.core.desk.display_names import DisplayNames
from services.portal.core.desk.held_keys import held_authority_kid
from services.portal.core.desk.represented_tasks import tasks_for_same_unit
from services.portal.core.desk.task_cells import find_cell, task_path
from services.portal.core.desk.tasks import (
    Task,
    available_tasks,
    cached_task_scope,
    publisher_source_uri,
)
from services.portal.core.forms.form_parsing import FieldError, FormInput, parse_local_datetime
from services.portal.core.forms.personal_data import PERSONAL_DATA_PATTERN
from services.portal.core.rendering.errors import FormTooLargeError, require_found
from services.portal.core.rendering.formatting import Formatter
from services.portal.core.request_size import read_body
from thidua.clock import WallClock, format_instant
from thidua.excel.cells import CellFaultError
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from services.reporting.engine.snapshot import ReadSnapshot

ROOT: Final = "/ban-lam-viec"
_LOADER_SCRIPT: Final = Path(__file__).parent / "templates" / "loading.js"
"""The only inline script, which the content security policy allows by its hash."""
_HASH: Final = b64encode(sha256(_LOADER_SCRIPT.read_bytes().rstrip(b"\n")).digest()).decode()
POLICY: Final = (
    f"default-src 'none'; script-src 'self' 'sha256-{_HASH}'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'self'; frame-ancestors 'none'"
)
SANDBOX_TIME: Final = "gio-cua-so"
BACK_TO_FORM_FIELD: Final = "sua"
"""The form field that requests redisplay instead of validation; its value names the table to add rows to."""
DRAFT_FIELD: Final = "ban-nhap"
"""The form field that marks the input as a stored draft; its value names the task for which it was typed."""
MAX_BODY_BYTES: Final = 400_000
"""The maximum request body in bytes, many times the maximum size of an event."""
MAX_FIELDS: Final = 5000


@dataclass(frozen=True, slots=True)
class DeskRequest:
    """The context of one request to the workspace: the acting unit or authority, the current state and the language."""

    code: str
    source: str
    ledger: Ledger
    now: datetime
    read: ReadSnapshot
    formatter: Formatter
    _names_by_subject: dict[str, DisplayNames] = field(
        default_factory=dict, repr=False, compare=False
    )
    _tasks: dict[tuple[datetime, str | None], tuple[Task, ...]] = field(
        default_factory=dict, repr=False, compare=False
    )

    def tasks(self, at: datetime, scope: str | None = None) -> tuple[Task, ...]:
        """Return the tasks available at the given time, in one cycle or registry if *scope* is given."""
        if (at, scope) not in self._tasks:
            self._tasks[at, scope] = available_tasks(self.ledger, self.source, at, scope)
        return self._tasks[at, scope]

    def candidate_tasks_for_name(self, name: str) -> Iterable[Task]:
        """Return the available tasks that could have this name, so that a lookup need not compute all tasks."""
        if name.count(".") > 1:
            return tasks_for_same_unit(self.ledger, self.source, name, self.now)
        event = name.partition(".")[0]
        return available_tasks(self.ledger, self.source, self.now, cached_task_scope(name), event)

    def find_task(self, name: str) -> Task | None:
        """Return the available task with this name, or ``None`` if there is none."""
        return next(
            (task for task in self.candidate_tasks_for_name(name) if task.name == name), None
        )

    def display_names(self, task: Task) -> DisplayNames:
        """Return the name lookup for the task's cycle, cached for this request."""
        subject = task.offer.subject
        if subject not in self._names_by_subject:
            formatter = self.formatter.for_cycle(subject)
            self._names_by_subject[subject] = DisplayNames(
                self.ledger, self.read, formatter, subject, self.now
            )
        return self._names_by_subject[subject]


class DeskPages:
    """The base class of the workspace's page handlers for one language."""

    def __init__(
        self, read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger, language: str
    ) -> None:
        self.read_models, self.renderer, self.live, self.language = (
            read_models,
            renderer,
            live,
            language,
        )
        self.clock = WallClock()

    def build_request_context(self, code: str, read: ReadSnapshot) -> DeskRequest:
        """Return the request context for a unit or authority code; an unknown code results in a 404."""
        ledger = self.live.latest_snapshot()
        source = require_found(publisher_source_uri(ledger, code), code)
        if source.startswith("/authorities/"):
            ledger = replace(ledger, signing_kid=held_authority_kid(ledger.registry(code)))
        now = ledger.now(self.clock.now())
        formatter = Formatter(self.language, read, cluster=ledger.latest_cluster_of_unit(code))
        return DeskRequest(code, source, ledger, now, read, formatter)

    def render_page(
        self, template: str, path: str, read: ReadSnapshot, ledger: Ledger, **extra: Any
    ) -> HTMLResponse:
        """Render an uncacheable page with a content security policy that allows the site's own scripts."""
        log = {"origin": ledger.log_name, "root": ledger.root_spki}
        wall = format_instant(self.clock.now())
        defaults = {"desk": ROOT, "log": log, "code": None, "instant": format_instant, "wall": wall}
        places = {"cell_of": partial(find_cell, ledger), "task_path": partial(task_path, ledger)}
        context: dict[str, Any] = {**defaults, **places, "looks": PERSONAL_DATA_PATTERN, **extra}
        if "cycle" not in context:
            context.setdefault("cluster", ledger.latest_cluster_of_unit(context["code"]))
        response = self.renderer.render_page(template, self.language, path, read, **context)
        response.headers["content-security-policy"] = POLICY
        response.headers["cache-control"] = "no-store"
        return response


async def read_form(request: Request, most: int = MAX_BODY_BYTES) -> FormInput:
    """Decode the submitted form; raise :class:`FormTooLargeError` if it has too many bytes or fields."""
    body = await read_body(request, most)
    if body is None:
        raise FormTooLargeError(most, MAX_FIELDS)
    typed: dict[str, tuple[str, ...]] = {}
    pairs = parse_qsl(body.decode("utf-8", "replace"), keep_blank_values=True)
    if len(pairs) > MAX_FIELDS:
        raise FormTooLargeError(most, MAX_FIELDS)
    for name, text in pairs:
        typed[name] = (*typed.get(name, ()), text)
    return typed


def submission_time(desk_request: DeskRequest, typed: FormInput) -> datetime | FieldError:
    """Return the time of submission: now, or the time entered in a sandbox."""
    if not desk_request.ledger.is_sandbox or not typed.get(SANDBOX_TIME):
        return desk_request.now
    try:
        entered = parse_local_datetime(typed[SANDBOX_TIME][0])
    except CellFaultError:
        messages = ("Cần giờ và ngày, ví dụ 08:00 21/11/2020.", "Such as 08:00 21/11/2020.")
        return FieldError(SANDBOX_TIME, *messages)
    # The form shows the clock without its seconds, and the clock cannot go back.
    if entered == desk_request.now.replace(second=0, microsecond=0):
        return desk_request.now
    return entered
