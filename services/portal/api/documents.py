"""The API route that returns a ballot's draft vote-counting minutes as JSON."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from fastapi import APIRouter

from services.portal.api.responses import Answer
from services.portal.documents.counting_minutes import CountingMinutes, build_counting_minutes
from services.portal.rendering import parameters as given
from services.portal.rendering.errors import require_found
from services.reporting.projections.year.cycles import find_cycle

if TYPE_CHECKING:
    from services.portal.documents.ballot_archives import BallotArchiveCache
    from services.portal.history_cache import ReadModelProvider

_YEAR: Final = "{authority}/{cluster}/{year}"


def build_document_router(
    read_models: ReadModelProvider, boxes: BallotArchiveCache, *, sandbox: bool
) -> APIRouter:
    """Return the route of the draft counting minutes, under ``/cycles``."""
    routes = APIRouter(prefix="/cycles")

    @routes.get(
        f"/{_YEAR}/ballots/{{ballot}}/minutes",
        summary="Biên bản kiểm phiếu, bản nháp / counting minutes, a draft",
    )
    def minutes(cycle: given.Cycle, ballot: given.Slug) -> Answer[CountingMinutes]:
        """Return the draft minutes: times, counters, quorum, figures, results and, for a secret ballot, its ballot box."""
        with read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            data = require_found(build_counting_minutes(read, boxes, cycle, ballot), ballot)
            return Answer(position=read.position, sandbox=sandbox, data=data)

    return routes
