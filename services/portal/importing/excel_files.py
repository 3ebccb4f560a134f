"""Workbook uploads: limited in size and time, parsed on the server and never stored."""

import asyncio
import base64
from collections.abc import Callable
from typing import Any, Final

from fastapi import Request
from starlette.datastructures import UploadFile
from starlette.exceptions import HTTPException
from starlette.formparsers import MultiPartException

from services.common.parser_runner import PARSERS
from services.portal.core.request_size import announced_size
from services.portal.papers.packing import MEDIA
from thidua.excel.container import MAX_FILE
from thidua.excel.faults import SheetCode, WorkbookError
lazy from services.portal.importing.parsers import FormValidationResult

XLSX: Final = MEDIA["xlsx"]
ACCEPTED_EXTENSIONS: Final = ".xlsx,.xls,.ods,.csv"
"""The file extensions that the upload field accepts."""
UPLOAD_FIELD: Final = "tep"
"""The name of the form field that carries the file."""
_MAX_FIELDS: Final = 100
_MULTIPART_OVERHEAD: Final = 20_000
"""The bytes allowed for multipart boundaries and other fields, in addition to the file."""
_UPLOAD_TIMEOUT_SECONDS: Final = 60
HTTP_STATUS_BY_ERROR: Final = {
    SheetCode.FILE_TOO_LARGE: 413,
    SheetCode.FILE_TOO_COMPLEX: 413,
    SheetCode.FILE_NOT_XLSX: 400,
    SheetCode.SERVER_BUSY: 503,
}


class WorkbookReader:
    """A reader that parses uploaded Excel files one at a time, so that waiting requests do not each occupy a thread."""

    def __init__(self) -> None:
        self._busy = asyncio.Lock()

    async def read[T](self, request: Request, check: Callable[[bytes], T]) -> T:
        """Pass the uploaded file to *check* and return its result; raise WorkbookError if the upload is missing or times out."""
        _, files = await read_upload(request, MAX_FILE + _MULTIPART_OVERHEAD, 1)
        if not files:
            raise WorkbookError(SheetCode.FILE_NOT_XLSX, ACCEPTED_EXTENSIONS.replace(",", ", "))
        return await self.parse(check, files[0][1])

    async def parse[T](self, check: Callable[[bytes], T], raw: bytes) -> T:
        """Return the result of *check* for a file's content, when it is this file's turn."""
        try:
            async with asyncio.timeout(PARSERS.wait_seconds):
                await self._busy.acquire()
        except TimeoutError:
            raise WorkbookError(SheetCode.SERVER_BUSY) from None
        try:
            return await asyncio.to_thread(check, raw)
        finally:
            self._busy.release()


async def read_upload(
    request: Request, max_bytes: int, max_files: int
) -> tuple[dict[str, tuple[str, ...]], list[tuple[str, bytes]]]:
    """Return a multipart form's text fields, and the name and content of each file. A malformed form has neither."""
    if announced_size(request) > max_bytes:
        raise WorkbookError(SheetCode.FILE_TOO_LARGE, f"≤ {MAX_FILE} byte")
    body = bytearray()
    try:
        async with asyncio.timeout(_UPLOAD_TIMEOUT_SECONDS):
            async for chunk in request.stream():
                body += chunk
                if len(body) > max_bytes:
                    raise WorkbookError(SheetCode.FILE_TOO_LARGE, f"≤ {MAX_FILE} byte")
    except TimeoutError:
        raise WorkbookError(SheetCode.FILE_DAMAGED, "", f"> {_UPLOAD_TIMEOUT_SECONDS} s") from None
    sent = False

    async def receive_body() -> dict[str, Any]:
        nonlocal sent
        data = b"" if sent else bytes(body)
        sent = True
        return {"type": "http.request", "body": data, "more_body": False}

    fields: dict[str, tuple[str, ...]] = {}
    files = []
    try:
        async with Request(request.scope, receive_body).form(
            max_files=max_files, max_fields=_MAX_FIELDS, max_part_size=max_bytes
        ) as form:
            for name, value in form.multi_items():
                if not isinstance(value, UploadFile):
                    fields[name] = (*fields.get(name, ()), value)
                elif name == UPLOAD_FIELD:
                    files.append((value.filename or "", await value.read()))
    except MultiPartException, HTTPException, KeyError, ValueError:
        return {}, []
    return fields, files


def annotated_workbook_url(form: FormValidationResult) -> str | None:
    """Return a data URL of the user's workbook with errors noted beside the rows."""
    return None if form.annotated is None else data_url(XLSX, form.annotated)


def data_url(media: str, content: bytes) -> str:
    """Return a data URL that embeds *content*, because the server stores nothing."""
    return f"data:{media};base64,{base64.b64encode(content).decode()}"
