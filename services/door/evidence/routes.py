"""HTTP routes for evidence files, including the tus resumable upload protocol under ``/v1/evidence/uploads``."""

import asyncio
from collections.abc import Callable, Coroutine
from contextlib import suppress
from typing import Annotated, Any, Final

import structlog
from fastapi import APIRouter, Header, Path, Request, Response
from fastapi.exceptions import RequestValidationError
from fastapi.responses import JSONResponse, StreamingResponse
from fastapi.routing import APIRoute
from starlette.concurrency import run_in_threadpool
from starlette.requests import ClientDisconnect

from services.door.admission import NotAdmittedError
from services.door.evidence import tus
from services.door.evidence.announcer import EvidenceEventPublisher
from services.door.evidence.authorization import EvidenceAuthorizer
from services.door.evidence.lookup import FileLookup
from services.door.evidence.scanning import create_scanner
from services.door.evidence.signatures import SignatureReader
from services.door.evidence.spool import UploadSpool
from services.door.evidence.storage_worker import StorageWorker
from services.door.evidence.store import (
    SPOOL_FOLDER,
    FileUsageRecord,
    StoreFullError,
    StoreUnavailableError,
    upload_id,
)
from services.door.evidence.uploads import UploadHandler
from services.door.responses import busy_error, error_response
from thidua.clock import WallClock
from thidua.refusals import Code
from thidua_server.service.background import BackgroundTask
lazy from services.door.door import Door
lazy from services.door.drafts import DraftStore
lazy from services.door.evidence.settings import EvidenceSettings

log = structlog.get_logger(__name__)

TICK_SECONDS: Final = 0.5
OVERTAKING_SECONDS: Final = 2.0
UPLOADS: Final = "/v1/evidence/uploads"
PROBLEM: Final = "application/problem+json"

Hash = Annotated[str, Path(pattern=r"^[0-9a-f]{64}$")]
UploadId = Annotated[str, Path(pattern=r"^[0-9a-f]{32}$")]
Authorization = Annotated[
    str | None, Header(description="Thidua <JWS>: the unit's signed statement about the file")
]


class TusRoute(APIRoute):
    """A route that adds the tus protocol headers to its responses, including errors."""

    def get_route_handler(self) -> Callable[[Request], Coroutine[Any, Any, Response]]:
        """Return a request handler that converts exceptions to tus error responses."""
        handle = super().get_route_handler()

        async def handle_errors(request: Request) -> Response:
            try:
                return await handle(request)
            except NotAdmittedError as error:
                return _error_response(error)
            except RequestValidationError:
                given = request.url.path.rpartition("/")[2][:64]
                return _error_response(NotAdmittedError(Code.NOT_FOUND, {"given": given}))
            except StoreFullError:
                log.warning("evidence_store_full")
                return _error_response(NotAdmittedError(Code.EVIDENCE_STORE_FULL))
            except StoreUnavailableError:
                return _error_response(busy_error())
            except ClientDisconnect, TimeoutError:
                # The client is gone. The bytes received so far are kept.
                return Response(status_code=408, headers=tus.response_headers())

        return handle_errors


def evidence_routes(door: Door, drafts: DraftStore, settings: EvidenceSettings) -> APIRouter:
    """Build the router for evidence files. It has no routes if no evidence folder is configured."""
    if settings.evidence_folder is None:
        return APIRouter()
    clock = WallClock()
    folder = settings.evidence_folder
    spool = UploadSpool(folder / SPOOL_FOLDER, settings.accepted_file_types)
    worker = StorageWorker(
        spool, settings.open_store(folder), create_scanner(settings.evidence_scan)
    )
    signatures = SignatureReader(worker.store, spool.folder, settings.trusted_roots_file)
    announcer = EvidenceEventPublisher(door, settings.required_signing_key, folder, signatures)
    door.metrics.watch_disk({"evidence": folder})
    door.metrics.register_evidence_gauges(
        lambda: worker.fault is not None, lambda: len(spool.list_uploads())
    )
    uploads = UploadHandler(settings, worker, announcer)
    authorizer = EvidenceAuthorizer(door, clock, announcer, drafts)
    lookup = FileLookup(worker, announcer)
    door.metrics.tasks.add(*_background_tasks(worker, announcer, lookup, clock))
    routes = APIRouter()
    routes.include_router(_upload_routes(uploads, lookup, authorizer, clock, settings))
    routes.include_router(_file_routes(worker, lookup, signatures, authorizer, settings))
    routes.include_router(_deletion_route(worker, lookup, announcer, authorizer))
    return routes


def _background_tasks(
    worker: StorageWorker, announcer: EvidenceEventPublisher, lookup: FileLookup, clock: WallClock
) -> tuple[BackgroundTask, ...]:
    """Return the tasks that scan, store and announce completed uploads."""

    async def store_completed_uploads() -> None:
        await asyncio.to_thread(worker.process_uploads, clock.now_ms())

    async def store_waiting_uploads() -> None:
        await asyncio.to_thread(worker.overtake_slow_round, clock.now_ms())

    async def publish_stored_file_events() -> None:
        try:
            await announcer.read_new_entries()
            await lookup.reload_changed_files()
            for use in [*worker.uses.values()]:
                if announcer.must_file_be_deleted(use):
                    await announcer.delete(use, worker.delete)
            uses = worker.durable_uses()
            await announcer.publish_events_for_new_files(uses)
            await announcer.publish_next_signature_check(uses)
        except StoreUnavailableError as error:
            # The worker reports an outage once, and notes when it ends.
            worker.note_fault(error)

    return (
        BackgroundTask("evidence-storage", store_completed_uploads, TICK_SECONDS),
        BackgroundTask("evidence-overtaking", store_waiting_uploads, OVERTAKING_SECONDS),
        BackgroundTask("evidence-events", publish_stored_file_events, TICK_SECONDS),
    )


def _upload_routes(
    uploads: UploadHandler,
    lookup: FileLookup,
    authorizer: EvidenceAuthorizer,
    clock: WallClock,
    settings: EvidenceSettings,
) -> APIRouter:
    routes = APIRouter(prefix=UPLOADS, route_class=TusRoute)

    @routes.options("", summary="Khả năng của kho / upload capabilities", status_code=204)
    async def offered() -> Response:
        """Return the supported tus version and extensions and the maximum file size."""
        return Response(status_code=204, headers=tus.options_headers(settings.evidence_max_bytes))

    @routes.post("", summary="Bắt đầu gửi tệp / begin an upload", status_code=201)
    async def begin(request: Request, authorization: Authorization = None) -> Response:
        """Start an upload and return its URL in ``Location``. Sending the same file again resumes the same upload."""
        tus.check_version(request.headers)
        statement = await authorizer.authorize_upload(authorization)
        if tus.parse_integer_header(request.headers, "Upload-Length") != statement.size:
            raise tus.header_error(
                "Upload-Length", str(statement.size), request.headers.get("upload-length")
            )
        # An upload may begin while the store is unreachable; it then waits on this host's disk.
        with suppress(StoreUnavailableError):
            await lookup.usage_records(statement.hash)
        name = await asyncio.to_thread(uploads.start_upload, statement, clock.now_ms())
        _, _, until_ms = uploads.upload_progress(name)
        extra_headers = {} if until_ms is None else {"upload_expires": tus.format_expiry(until_ms)}
        return Response(
            status_code=201,
            headers=tus.response_headers(location=f"{UPLOADS}/{name}", **extra_headers),
        )

    async def authorize(request: Request, name: str) -> None:
        """Raise an error unless the request comes from the unit that owns the upload."""
        statement = await authorizer.authorize_upload(request.headers.get("authorization"))
        if upload_id(statement.subject, statement.unit, statement.hash) != name:
            raise NotAdmittedError(Code.NOT_FOUND, {"given": name})
        if not uploads.is_in_spool(name):
            # The upload may have been completed through another door.
            await lookup.usage_records(statement.hash, reload=not uploads.is_stored(name))

    @routes.head("/{name}", summary="Đã gửi đến đâu / upload offset")
    async def stands(request: Request, name: UploadId) -> Response:
        """Return the number of bytes received so far in ``Upload-Offset``."""
        tus.check_version(request.headers)
        await authorize(request, name)
        offset, size, until_ms = uploads.upload_progress(name)
        extra_headers = {} if until_ms is None else {"upload_expires": tus.format_expiry(until_ms)}
        return Response(
            headers=tus.response_headers(upload_offset=offset, upload_length=size, **extra_headers)
        )

    @routes.get("/{name}", summary="Tệp đang ở đâu / upload state")
    async def told(request: Request, name: UploadId) -> Response:
        """
        Return the state of an upload.

        It is ``uploading``, ``scanning``, ``stored``, ``recorded``, ``unrecorded`` (its event was refused) or
        ``refused``.
        """
        await authorize(request, name)
        return JSONResponse(uploads.status(name), headers=tus.response_headers())

    async def go_on(request: Request, name: UploadId) -> Response:
        """Append the next chunk to an upload. After the last chunk, the file's hash and type are checked."""
        tus.check_version(request.headers)
        if tus.effective_method(request) == "DELETE":
            return await give_up(request, name)
        if tus.effective_method(request) != "PATCH":
            raise tus.header_error("X-HTTP-Method-Override", "PATCH or DELETE", request.method)
        if request.headers.get("content-type") != tus.CHUNK_TYPE:
            raise tus.header_error(
                "Content-Type", tus.CHUNK_TYPE, request.headers.get("content-type")
            )
        await authorize(request, name)
        offset_after = await uploads.append(
            name,
            tus.parse_integer_header(request.headers, "Upload-Offset"),
            tus.parse_checksum_header(request.headers),
            request.stream(),
        )
        return Response(status_code=204, headers=tus.response_headers(upload_offset=offset_after))

    async def give_up(request: Request, name: UploadId) -> Response:
        """Cancel an unfinished upload."""
        tus.check_version(request.headers)
        await authorize(request, name)
        await asyncio.to_thread(uploads.cancel, name)
        return Response(status_code=204, headers=tus.response_headers())

    routes.patch("/{name}", summary="Gửi tiếp một phần / append a chunk", status_code=204)(go_on)
    routes.post("/{name}", include_in_schema=False)(go_on)
    routes.delete("/{name}", summary="Bỏ tệp đang gửi / cancel an upload", status_code=204)(give_up)
    return routes


def _file_routes(
    worker: StorageWorker,
    lookup: FileLookup,
    signatures: SignatureReader,
    authorizer: EvidenceAuthorizer,
    settings: EvidenceSettings,
) -> APIRouter:
    routes = APIRouter(prefix="/v1/evidence", route_class=TusRoute)
    signature_lock = asyncio.Lock()

    @routes.get("", summary="Kho tài liệu / the evidence store")
    async def limits() -> dict[str, Any]:
        """Return the upload limits, the accepted file types, and anything that currently blocks storage."""
        return {
            "max_file": settings.evidence_max_bytes,
            "quota": settings.evidence_quota,
            "types": list(settings.accepted_file_types),
            "scanned": bool(settings.evidence_scan),
            "waits": worker.fault,
        }

    @routes.head("/{sha256}", summary="Kho có tệp này không / check whether a file is stored")
    async def is_there(sha256: Hash) -> Response:
        """Return 200 if a clean file with this hash is stored and 404 otherwise, without revealing its owner."""
        return Response(status_code=200 if await lookup.is_stored(sha256) else 404)

    async def authorized_usage_records(
        sha256: str, authorization: str | None
    ) -> list[FileUsageRecord]:
        """Return a file's usage records after checking that the requester may download it."""
        uses = await lookup.usage_records(sha256)
        await authorizer.authorize_download(authorization, sha256, uses)
        return uses

    @routes.get("/{sha256}/signatures", summary="Chữ ký số trong tệp / its digital signatures")
    async def signed(sha256: Hash, authorization: Authorization = None) -> Response:
        """Return the validity and signer of each signature in a PDF. Requires permission to download the file."""
        uses = await authorized_usage_records(sha256, authorization)
        async with signature_lock:
            results = await asyncio.to_thread(signatures.read_signatures, uses[0])
        if results is None:
            raise busy_error()
        headers = {"cache-control": "private, no-store"}
        return JSONResponse(
            {"signatures": [signature.to_json_dict() for signature in results]}, headers=headers
        )

    @routes.get("/{sha256}", summary="Tải một tệp / fetch a file", response_class=StreamingResponse)
    async def fetch(sha256: Hash, authorization: Authorization = None) -> Response:
        """Download a file as a member or the authority of its cluster. The transfer of a corrupt file is aborted."""
        uses = await authorized_usage_records(sha256, authorization)
        # An unreachable store can be reported only before the response begins.
        await run_in_threadpool(worker.store.size, sha256)
        headers = {
            "content-length": str(uses[0].size),
            "content-disposition": f'attachment; filename="{sha256[:16]}.{uses[0].extension}"',
            "content-security-policy": "sandbox",
            "x-content-type-options": "nosniff",
            "cache-control": "private, no-store",
        }
        return StreamingResponse(
            worker.store.read(sha256), headers=headers, media_type="application/octet-stream"
        )

    return routes


def _deletion_route(
    worker: StorageWorker,
    lookup: FileLookup,
    announcer: EvidenceEventPublisher,
    authorizer: EvidenceAuthorizer,
) -> APIRouter:
    routes = APIRouter(prefix="/v1/evidence", route_class=TusRoute)

    @routes.delete(
        "/{sha256}", summary="Xóa tệp chưa nộp / delete an uncited file", status_code=204
    )
    async def delete(sha256: Hash, authorization: Authorization = None) -> Response:
        """Delete the requester's own uploads of a file that no recorded event cites, and log a tombstone for each."""
        uses = await lookup.usage_records(sha256)
        for use in await authorizer.authorize_deletion(authorization, sha256, uses):
            if not await announcer.delete(use, worker.delete):
                raise busy_error()
        return Response(status_code=204)

    return routes


def _error_response(error: NotAdmittedError) -> Response:
    status, document = error_response(error)
    path = document["path"]
    if path == "Tus-Resumable":
        status = 412
    elif path == "Content-Type":
        status = 415
    extra_headers = {"tus_version": tus.VERSION} if status == 412 else {}  # noqa: PLR2004 - Precondition Failed
    return JSONResponse(
        {**document, "status": status},
        status,
        tus.response_headers(**extra_headers),
        media_type=PROBLEM,
    )
