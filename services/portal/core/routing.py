"""What a feature gives to the site, and what its routes are given."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any, Final

from fastapi import APIRouter
from fastapi.responses import HTMLResponse
from pydantic_core import to_jsonable_python

from services.portal.core.api_responses import Answer
from services.portal.core.rendering.errors import require_found
from services.reporting.engine.snapshot import ReadSnapshot
from services.reporting.read_models.filed_papers import outdated_results_and_papers
from services.reporting.read_models.log.entries import last_arrival_time
from services.reporting.read_models.recording.record_summary import record_summary
from services.reporting.read_models.recording.records import read_paper_records
from services.reporting.read_models.year.cycles import find_cycle
from thidua.clock import WallClock
lazy from services.archive.store import SealedLog
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import Check, LiveLedger
lazy from services.portal.core.live_parts import LiveParts
lazy from services.portal.core.rendering.renderer import Renderer
lazy from services.portal.papers.ballot_archives import BallotArchiveCache

CYCLE_API: Final = "/cycles/{authority}/{cluster}/{year}"
CYCLE_PAGE: Final = "/nam/{authority}/{cluster}/{year}"


@dataclass(frozen=True, slots=True)
class Feature:
    """A feature's folder, which may hold ``templates/`` and ``static/``, and the functions that build its routes."""

    folder: Path
    api: Sequence[Callable[[Site], APIRouter]] = ()
    """Routes under ``/v1`` that accept ``as_of``."""
    live_api: Sequence[Callable[[Site], APIRouter]] = ()
    """Routes under ``/v1`` that only know the present."""
    files: Sequence[Callable[[Site], APIRouter]] = ()
    """Public downloads, which have no language prefix."""
    pages: Sequence[Callable[[Site, str], APIRouter]] = ()
    """Public pages, built once for ``vi`` and once for ``en``."""
    live_parts: Sequence[Callable[[Site, str], APIRouter]] = ()
    """The parts with which pages follow the log, under ``LIVE``, built once for each language."""
    desk: Sequence[Callable[[ReadModelProvider, Renderer, LiveLedger], APIRouter]] = ()
    """Pages of the workspace, in both languages."""
    checks: Sequence[Check] = ()
    """What every review and rehearsal says about the feature's events."""
    libraries: Sequence[Path] = ()
    """Folders of other people's scripts, which are served beside those of ``static/``."""


@dataclass(frozen=True, slots=True)
class Site:
    """The data that routes read, and the responses that they build from it."""

    read_models: ReadModelProvider
    archive: SealedLog
    boxes: BallotArchiveCache
    live: LiveLedger
    renderer: Renderer
    sandbox: bool
    live_parts: LiveParts

    def answer(self, read: ReadSnapshot, data: Any) -> Answer[Any]:
        """Wrap *data* in the API's envelope."""
        return Answer(position=read.position, sandbox=self.sandbox, data=data)

    def now(self, read: ReadSnapshot) -> datetime:
        """Return the time that a page speaks of. In a sandbox or an earlier state, it is that of the last entry."""
        if self.sandbox or read.is_earlier:
            return last_arrival_time(read) or WallClock().now()
        return WallClock().now()

    def query_cycle(self, cycle: str, question: Callable[[ReadSnapshot], Any]) -> Answer[Any]:
        """Answer *question* about a cycle, with its outdated results and the paper records that the data cites; an unknown cycle is a 404."""
        with self.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            data, records = question(read), read_paper_records(read, cycle)
            cited = set(_cited_positions(to_jsonable_python(data))) if records else set()
            return Answer(
                position=read.position,
                sandbox=self.sandbox,
                data=data,
                records=[record for position, record in records.items() if position in cited],
                outdated=outdated_results_and_papers(read, cycle),
            )

    def render_cycle_page(
        self,
        template: str,
        language: str,
        cycle: str,
        suffix: str,
        source: str,
        load_context: Callable[[ReadSnapshot], dict[str, Any]],
        *,
        shows_results: bool = False,
    ) -> HTMLResponse:
        """
        Render a page of a cycle; *suffix* and *source* end the URLs of the page and of its JSON.

        A page that shows results lists the outdated ones above its content. The notice on entries from
        paper covers the whole year, unless the context has a narrower summary as ``recording``.
        """
        with self.read_models.open_snapshot() as read:
            of_year = require_found(find_cycle(read, cycle), cycle)
            context = load_context(read)
            if "recording" not in context:
                context["recording"] = record_summary(read, cycle)
            return self.renderer.render_page(
                template,
                language,
                f"/nam/{cycle}{suffix}",
                read,
                cycle=cycle,
                source=f"/v1/cycles/{cycle}{source}",
                of_year=of_year,
                shows_results=shows_results,
                outdated=outdated_results_and_papers(read, cycle) if shows_results else [],
                **context,
            )


def require_version(value: Any, version: int | None) -> Any:
    """Return *value*, which may be ``None`` for the latest version; raise a 404 if a requested version is missing."""
    return value if version is None else require_found(value, version)


def _cited_positions(value: object, name: str = "") -> Iterator[int]:
    """Yield the log positions in JSON data, whose fields are named ``position`` or end in ``_position`` or ``_at``."""
    if isinstance(value, dict) and "recorder" not in value:
        for key, item in value.items():
            yield from _cited_positions(item, key)
    elif isinstance(value, list):
        for item in value:
            yield from _cited_positions(item, name)
    elif isinstance(value, int) and name.endswith(("position", "_at")):
        yield value
