"""The routes of the verification of the log and of its results."""

from pathlib import Path
from typing import Annotated, Any, Final

from fastapi import APIRouter, Query, Request
from fastapi.responses import PlainTextResponse, Response

from services.archive.check_results import read_checks, status_indicators
from services.archive.integrity import read_integrity_problems
from services.archive.table_check import read_table_check
from services.portal.core.api_responses import Answer
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.core.routing import Feature, Site
from services.portal.core.sealed_entries import read_archived_entry_bytes
from services.portal.features.audit.audit_pages import audit_pages
from services.portal.features.audit.receipts import MAX_RECEIPT_LENGTH, check_receipt
from services.reporting.engine.snapshot import NoReadModelsError
from services.reporting.projector.fingerprint import is_built_by_this_release
from services.reporting.read_models.filed_papers import outdated_results_and_papers
from services.reporting.read_models.outcome import read_cycle_outcome
from services.reporting.read_models.year.cycles import find_cycle
from thidua.tlog.proofs import prove


def _api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get("/outcome", summary="Kết quả của một năm thi đua / a year's outcome")
    def outcome_of(
        cycle: Annotated[str, Query(pattern=given.CYCLE, examples=["BVHTTDL/BGPB/2020"])],
    ) -> dict[str, Any]:
        """Return a cycle's ranking, ballots, awards and rewards, and the next year's officers and pledge."""
        with site.read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
            marks = outdated_results_and_papers(read, cycle)
        with site.read_models.open_engine() as engine:
            return read_cycle_outcome(engine, cycle, marks)

    @routes.get("/fingerprints", summary="Mã băm số liệu / fingerprints of the read models")
    def fingerprints_now(*, bound_to_log: bool = True) -> dict[str, Any]:
        """Return a SHA-256 hash per read model; ``bound_to_log=false`` excludes positions and event hashes."""
        with site.read_models.open_snapshot() as read:
            if not is_built_by_this_release(read):
                raise NoReadModelsError
            return site.read_models.figures.get_or_compute(
                read, bound_to_log=bound_to_log
            )._asdict()

    @routes.get("/receipt", summary="Kiểm tra biên nhận / check a receipt")
    def receipt(
        hash: Annotated[str, Query(min_length=1, max_length=MAX_RECEIPT_LENGTH)],  # noqa: A002 - the query parameter's name
    ) -> Answer[dict[str, Any]]:
        """Check an event hash, receipt or signed event against the log: ``recorded``, ``refused`` or ``differs``."""
        with site.read_models.open_snapshot() as read:
            checked = check_receipt(read, site.archive, hash)
            entry = require_found(checked.entry, hash[:80])
            result = {"state": checked.state, "position": entry.position, "hash": entry.hash}
            return site.answer(read, result)

    return routes


def _archive_api(site: Site) -> APIRouter:
    routes = APIRouter()

    @routes.get(
        "/proofs/{position}",
        summary="Bằng chứng của một mục / the proof of one entry",
        response_class=PlainTextResponse,
    )
    def proof(position: given.Position) -> PlainTextResponse:
        """Return the C2SP tlog-proof that the latest checkpoint includes the entry."""
        checkpoint = site.archive.checkpoint()
        sealed = checkpoint is not None and position <= checkpoint.size
        newest = require_found(checkpoint if sealed else None, position)
        return PlainTextResponse(
            prove(site.archive.tile_folder(newest.size), position, newest).text
        )

    @routes.get("/entries/{position}", summary="Byte của một mục / the bytes of one entry")
    def entry_bytes(position: given.Position) -> Response:
        """Return the exact bytes of an entry, which are hashed as a leaf of the Merkle tree."""
        raw = require_found(read_archived_entry_bytes(site.archive, position), position)
        return Response(raw, media_type="application/json")

    @routes.get("/checks", summary="Các lần tự kiểm / the service's own verifications")
    def checks() -> dict[str, Any]:
        """Return the results of the service's own integrity checks of the log; auditors should verify it independently."""
        history = read_checks(site.archive.folder)
        tables = read_table_check(site.archive.folder)
        lamps = status_indicators(
            history[0] if history else None, tables_differ=bool(tables and tables.differing)
        )
        return {"lamps": lamps, "checks": history, "tables": tables}

    @routes.get("/archive", summary="Kho lưu / the archive")
    def archive_now(request: Request) -> dict[str, Any]:
        """Return the number of archived log entries, whether the write gate allows new events, and who may read."""
        gate, checkpoint = site.archive.read_gate_state(), site.archive.checkpoint()
        return {
            "position": checkpoint.size if checkpoint else 0,
            "root": checkpoint.root.hex() if checkpoint else None,
            "checkpoint": checkpoint.note if checkpoint else None,
            "is_open": gate.is_open,
            "reason": gate.reason,
            "access": "members" if request.app.state.access.members_only else "public",
            "problems": read_integrity_problems(site.archive.folder),
        }

    return routes


FEATURE: Final = Feature(
    Path(__file__).parent, api=[_api], live_api=[_archive_api], pages=[audit_pages]
)
