"""The JSON API over the read models, described by its OpenAPI document at ``/v1/openapi.json``."""

from __future__ import annotations

from operator import attrgetter, itemgetter
from typing import TYPE_CHECKING, Annotated, Any
from urllib.parse import urlencode

from fastapi import APIRouter, Depends, FastAPI, Query, Request
from fastapi.responses import PlainTextResponse, Response

from services.archive.check_results import read_checks, status_indicators
from services.archive.integrity import read_integrity_problems
from services.archive.table_check import read_table_check
from services.portal.api.cycle_api import build_cycle_router
from services.portal.api.documents import build_document_router
from services.portal.api.receipts import MAX_RECEIPT_LENGTH, check_receipt
from services.portal.api.responses import (
    ERROR_RESPONSES,
    Answer,
    Counted,
    Listed,
    publish_problem_schema,
)
from services.portal.history_cache import capture_as_of_parameter
from services.portal.rendering import parameters as given
from services.portal.rendering.errors import NotFoundError, require_found
from services.portal.sealed_entries import read_archived_entry_bytes
from services.reporting.fingerprint import is_built_by_this_release
from services.reporting.outcome import read_cycle_outcome
from services.reporting.projections.keys.keys import RegisteredKey, all_keys
from services.reporting.projections.log.corrections import Replacement, list_corrections
from services.reporting.projections.log.parked import ParkedEntry, parked_entries
from services.reporting.projections.log.refused import (
    RefusedEvent,
    find_refused_event,
    refused_events,
)
from services.reporting.projections.log.timeline import (
    TimelineEntry,
    count_entries_by_outcome,
    find_timeline_entry,
    timeline_entries,
)
from services.reporting.projections.officers.officers import Officers, officers_by_year
from services.reporting.projections.registry.unit_queries import (
    Unit,
    all_clusters,
    all_units,
    find_unit,
)
from services.reporting.projections.year.cycles import find_cycle
from services.reporting.snapshot import NoReadModelsError, ReadSnapshot
from thidua.tlog.proofs import prove

if TYPE_CHECKING:
    from services.archive.store import SealedLog
    from services.portal.documents.ballot_archives import BallotArchiveCache
    from services.portal.history_cache import ReadModelProvider


def add_api(
    app: FastAPI,
    read_models: ReadModelProvider,
    archive: SealedLog,
    boxes: BallotArchiveCache,
    *,
    sandbox: bool,
) -> None:
    """Add the routes under ``/v1``; those that query the read models accept an ``as_of`` parameter."""
    routes = APIRouter()
    _add_registry_routes(routes, read_models, sandbox=sandbox)
    _add_log_routes(routes, read_models, sandbox=sandbox)
    _add_outcome_routes(routes, read_models)
    _add_receipt_route(routes, read_models, archive, sandbox=sandbox)
    years = (
        build_cycle_router(read_models, sandbox=sandbox),
        build_document_router(read_models, boxes, sandbox=sandbox),
    )
    for router in (*years, routes):
        app.include_router(
            router,
            prefix="/v1",
            responses=ERROR_RESPONSES,
            dependencies=[Depends(capture_as_of_parameter)],
        )
    sealed = APIRouter()
    _add_archive_routes(sealed, archive)
    app.include_router(sealed, prefix="/v1", responses=ERROR_RESPONSES)
    publish_problem_schema(app)


def _wrap_in_envelope(read: ReadSnapshot, data: Any, *, sandbox: bool) -> Answer[Any]:
    return Answer(position=read.position, sandbox=sandbox, data=data)


def _add_registry_routes(
    routes: APIRouter, read_models: ReadModelProvider, *, sandbox: bool
) -> None:
    @routes.get("/units", summary="Các đơn vị / units")
    def units() -> Answer[list[Unit]]:
        """List every unit ever registered, with its names, changes and memberships."""
        with read_models.open_snapshot() as read:
            by_code = sorted(all_units(read), key=attrgetter("unit"))
            return _wrap_in_envelope(read, by_code, sandbox=sandbox)

    @routes.get("/units/{code}", summary="Một đơn vị và lịch sử / one unit with its history")
    def unit(code: given.Code) -> Answer[Unit]:
        """Return a unit's name history, mergers, memberships and delegates."""
        with read_models.open_snapshot() as read:
            return _wrap_in_envelope(
                read, require_found(find_unit(read, code), code), sandbox=sandbox
            )

    @routes.get("/clusters", summary="Các cụm thi đua / clusters")
    def clusters() -> Answer[list[dict[str, Any]]]:
        """List all clusters with their names and memberships."""
        with read_models.open_snapshot() as read:
            by_code = sorted(all_clusters(read), key=itemgetter("authority", "cluster"))
            return _wrap_in_envelope(read, by_code, sandbox=sandbox)

    @routes.get(
        "/clusters/{authority}/{cluster}/officers",
        summary="Cụm trưởng, Cụm phó qua các năm / officers through the years",
    )
    def officers(authority: given.Code, cluster: given.Code) -> Answer[list[Officers]]:
        """List the chair and deputy of every year, newest first, and how each was appointed."""
        with read_models.open_snapshot() as read:
            known = {(one["authority"], one["cluster"]) for one in all_clusters(read)}
            if (authority, cluster) not in known:
                raise NotFoundError(f"{authority}/{cluster}")
            return _wrap_in_envelope(
                read, officers_by_year(read, authority, cluster), sandbox=sandbox
            )

    @routes.get("/keys", summary="Các khóa ký / keys")
    def keys() -> Answer[list[RegisteredKey]]:
        """List every signing key ever registered, with its status and the latest event that it signed for each service."""
        with read_models.open_snapshot() as read:
            return _wrap_in_envelope(read, all_keys(read), sandbox=sandbox)


def _add_log_routes(routes: APIRouter, read_models: ReadModelProvider, *, sandbox: bool) -> None:
    def build_list_response(
        read: ReadSnapshot, path: str, part: given.ListQuery, data: list[Any]
    ) -> Listed[Any]:
        has_more = len(data) == part.most and data[-1].position > 1
        filters = {"subject": part.subject, "unit": part.unit, "type": part.type, "most": part.most}
        query: dict[str, Any] = {
            name: value for name, value in filters.items() if value is not None
        }
        if read.is_earlier:
            query["as_of"] = read.position
        next_url = (
            f"{path}?{urlencode({**query, 'before': data[-1].position})}" if has_more else None
        )
        return Listed(position=read.position, sandbox=sandbox, data=data, next=next_url)

    @routes.get("/timeline", summary="Dòng sự kiện / the timeline")
    def timeline(part: given.ListParameters) -> Listed[TimelineEntry]:
        """List descriptions of log entries, newest first, optionally filtered by subject, unit or type."""
        with read_models.open_snapshot() as read:
            data = timeline_entries(
                read,
                subject=part.subject,
                unit=part.unit,
                type=part.type,
                most=part.most,
                before=part.before,
            )
            return build_list_response(read, "/v1/timeline", part, data)

    @routes.get("/timeline/{position}", summary="Một mục của nhật ký / one entry")
    def entry(position: given.Position) -> Answer[TimelineEntry]:
        """Return the description of the log entry at a position."""
        with read_models.open_snapshot() as read:
            data = require_found(find_timeline_entry(read, position=position), position)
            return _wrap_in_envelope(read, data, sandbox=sandbox)

    @routes.get("/corrections", summary="Đính chính và rút lại / corrections and withdrawals")
    def corrections(
        subject: Annotated[str, Query(pattern=given.SUBJECT, examples=["BVHTTDL/BGPB/2020"])],
    ) -> Answer[list[Replacement]]:
        """List the corrections and withdrawals in a cycle or registry, with the log entries that they replace."""
        with read_models.open_snapshot() as read:
            return _wrap_in_envelope(read, list_corrections(read, subject), sandbox=sandbox)

    @routes.get("/entries", summary="Số mục theo kết quả / entries by outcome")
    def entries() -> Answer[Counted]:
        """Return the numbers of recorded and refused entries."""
        with read_models.open_snapshot() as read:
            return _wrap_in_envelope(read, count_entries_by_outcome(read), sandbox=sandbox)

    @routes.get("/refused", summary="Sự kiện bị từ chối / refused events")
    def refused(part: given.ListParameters) -> Listed[RefusedEvent]:
        """List refused events without their content, newest first, optionally filtered by subject."""
        with read_models.open_snapshot() as read:
            data = refused_events(read, subject=part.subject, most=part.most, before=part.before)
            return build_list_response(read, "/v1/refused", part, data)

    @routes.get("/refused/{position}", summary="Một sự kiện bị từ chối / one refused event")
    def refused_one(position: given.Position) -> Answer[RefusedEvent]:
        """Return the reason that an event was refused and what its publisher can do."""
        with read_models.open_snapshot() as read:
            return _wrap_in_envelope(
                read, require_found(find_refused_event(read, position), position), sandbox=sandbox
            )

    @routes.get("/parked", summary="Mục để riêng / parked entries")
    def parked() -> Answer[list[ParkedEntry]]:
        """List the entries that could not be applied to the read models, with the reasons."""
        with read_models.open_snapshot() as read:
            return _wrap_in_envelope(read, parked_entries(read), sandbox=sandbox)


def _add_outcome_routes(routes: APIRouter, read_models: ReadModelProvider) -> None:
    @routes.get("/outcome", summary="Kết quả của một năm thi đua / a year's outcome")
    def outcome_of(
        cycle: Annotated[str, Query(pattern=given.CYCLE, examples=["BVHTTDL/BGPB/2020"])],
    ) -> dict[str, Any]:
        """Return a cycle's ranking, ballots, awards and rewards, and the next year's officers and pledge."""
        with read_models.open_snapshot() as read:
            require_found(find_cycle(read, cycle), cycle)
        with read_models.open_engine() as engine:
            return read_cycle_outcome(engine, cycle)

    @routes.get("/fingerprints", summary="Mã băm số liệu / fingerprints of the read models")
    def fingerprints_now(*, bound_to_log: bool = True) -> dict[str, Any]:
        """Return a SHA-256 hash per read model; ``bound_to_log=false`` excludes positions and event hashes."""
        with read_models.open_snapshot() as read:
            if not is_built_by_this_release(read):
                raise NoReadModelsError
            return read_models.figures.get_or_compute(read, bound_to_log=bound_to_log)._asdict()


def _add_receipt_route(
    routes: APIRouter, read_models: ReadModelProvider, archive: SealedLog, *, sandbox: bool
) -> None:
    @routes.get("/receipt", summary="Kiểm tra biên nhận / check a receipt")
    def receipt(
        hash: Annotated[str, Query(min_length=1, max_length=MAX_RECEIPT_LENGTH)],  # noqa: A002 - the query parameter's name
    ) -> Answer[dict[str, Any]]:
        """Check an event hash, receipt or signed event against the log: ``recorded``, ``refused`` or ``differs``."""
        with read_models.open_snapshot() as read:
            checked = check_receipt(read, archive, hash)
            entry = require_found(checked.entry, hash[:80])
            result = {"state": checked.state, "position": entry.position, "hash": entry.hash}
            return _wrap_in_envelope(read, result, sandbox=sandbox)


def _add_archive_routes(routes: APIRouter, archive: SealedLog) -> None:
    @routes.get(
        "/proofs/{position}",
        summary="Bằng chứng của một mục / the proof of one entry",
        response_class=PlainTextResponse,
    )
    def proof(position: given.Position) -> PlainTextResponse:
        """Return the C2SP tlog-proof that the latest checkpoint includes the entry."""
        checkpoint = archive.checkpoint()
        sealed = checkpoint is not None and position <= checkpoint.size
        newest = require_found(checkpoint if sealed else None, position)
        return PlainTextResponse(prove(archive.tile_folder(newest.size), position, newest).text)

    @routes.get("/entries/{position}", summary="Byte của một mục / the bytes of one entry")
    def entry_bytes(position: given.Position) -> Response:
        """Return the exact bytes of an entry, which are hashed as a leaf of the Merkle tree."""
        raw = require_found(read_archived_entry_bytes(archive, position), position)
        return Response(raw, media_type="application/json")

    @routes.get("/checks", summary="Các lần tự kiểm / the service's own verifications")
    def checks() -> dict[str, Any]:
        """Return the results of the service's own integrity checks of the log; auditors should verify it independently."""
        history = read_checks(archive.folder)
        tables = read_table_check(archive.folder)
        lamps = status_indicators(
            history[0] if history else None, tables_differ=bool(tables and tables.differing)
        )
        return {"lamps": lamps, "checks": history, "tables": tables}

    @routes.get("/archive", summary="Kho lưu / the archive")
    def archive_now(request: Request) -> dict[str, Any]:
        """Return the number of archived log entries, whether the write gate allows new events, and who may read."""
        gate, checkpoint = archive.read_gate_state(), archive.checkpoint()
        return {
            "position": checkpoint.size if checkpoint else 0,
            "root": checkpoint.root.hex() if checkpoint else None,
            "checkpoint": checkpoint.note if checkpoint else None,
            "is_open": gate.is_open,
            "reason": gate.reason,
            "access": "members" if request.app.state.access.members_only else "public",
            "problems": read_integrity_problems(archive.folder),
        }
