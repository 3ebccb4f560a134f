"""The archive under ``/archive/``: its files, their listing, and all of them as one ZIP file."""

import asyncio
import re
from http import HTTPStatus
from pathlib import Path
from typing import Any, Final

from starlette.datastructures import QueryParams
from starlette.exceptions import HTTPException
from starlette.responses import Response, StreamingResponse
from starlette.staticfiles import StaticFiles
lazy from starlette.types import Scope

from services.archive.snapshot import ArchiveSnapshot
from thidua.tlog.addresses import read_address
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.kept_notes import PACK
from thidua.tlog.tiles import TILES

ZIP_NAME: Final = "kho-luu.zip"
_LISTING: Final = "."


class ArchiveFiles(StaticFiles):
    """
    A static file server for the log archive, using the URL layout of the C2SP tlog-tiles specification.

    Signed text files, such as checkpoints, must be revalidated by caches. Merkle tree files (tiles) are
    served as immutable. Files that the archive has deleted or merged to save space remain available at their
    original URLs.
    """

    async def get_response(self, path: str, scope: Scope) -> Response:
        """Return an archive file, reconstructing it if it was deleted or merged to save space."""
        try:
            return await super().get_response(path, scope)
        except HTTPException as error:
            if error.status_code != HTTPStatus.NOT_FOUND:
                raise
            try:
                return await asyncio.to_thread(self._generate, path, scope)
            except ArchiveUnreadableError, ArchiveFaultError:
                raise error from None

    def file_response(self, full_path: Any, *args: Any, **kwargs: Any) -> Response:
        """Return the file with its content type and cache headers."""
        response = super().file_response(full_path, *args, **kwargs)
        public = Path(self.directory or "").resolve()
        return _with_headers(response, Path(full_path).relative_to(public).as_posix())

    def _generate(self, path: str, scope: Scope) -> Response:
        public = Path(self.directory or "")
        if path == ZIP_NAME:
            return _zip_response(ArchiveSnapshot(public), scope["method"])
        if path == _LISTING:
            size = QueryParams(scope["query_string"]).get("size")
            return _listing_response(ArchiveSnapshot(public), size)
        return _with_headers(Response(read_address(public, path)), path)


def _listing_response(snapshot: ArchiveSnapshot, requested: str | None) -> Response:
    """List the files, one path per line. A client names the size of the checkpoint that it has read."""
    if requested is not None and not re.fullmatch(r"[0-9]{1,16}", requested):
        raise HTTPException(HTTPStatus.BAD_REQUEST)
    size = snapshot.size if requested is None else int(requested)
    if size > snapshot.size:
        raise HTTPException(HTTPStatus.CONFLICT)
    return _with_headers(Response("".join(f"{path}\n" for path in snapshot.paths(size))), _LISTING)


def _zip_response(snapshot: ArchiveSnapshot, method: str) -> Response:
    headers = {
        "content-disposition": f'attachment; filename="kho-luu-{snapshot.size}.zip"',
        "cache-control": "no-store",
        # Otherwise nginx would spool the download to its small temporary folder.
        "x-accel-buffering": "no",
    }
    parts = iter(()) if method == "HEAD" else snapshot.stream_zip()
    return StreamingResponse(parts, headers=headers, media_type="application/zip")


def _with_headers(response: Response, path: str) -> Response:
    is_tile = path.startswith(f"{TILES}/")
    is_text = not is_tile and not path.endswith(PACK)
    kind = "text/plain; charset=utf-8" if is_text else "application/octet-stream"
    cache_control = "public, max-age=31536000, immutable" if is_tile else "no-cache"
    response.headers.update({"content-type": kind, "cache-control": cache_control})
    return response
