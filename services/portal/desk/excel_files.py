"""A workbook that a browser sends: bounded in size and time, read on the server, and given back; nothing is stored."""

from __future__ import annotations

import asyncio
import base64
from typing import TYPE_CHECKING, Any, Final

from fastapi import Request
from starlette.datastructures import UploadFile
from starlette.formparsers import MultiPartException

from services.portal.documents.files import MEDIA
from thidua.excel.container import MAX_FILE
from thidua.excel.faults import SheetCode, WorkbookError

if TYPE_CHECKING:
    from collections.abc import Callable

    from thidua.excel.checking import Report

XLSX: Final = MEDIA["xlsx"]
ACCEPTED: Final = ".xlsx,.xls,.ods,.csv"
"""The names of files that a page offers to choose."""
FIELD: Final = "tep"
"""What a page's form sends the file under."""
_ROOM: Final = 20_000
"""What a form's other parts and borders may take beside the file."""
_SECONDS: Final = 60
_AT_ONCE: Final = 2
STATUS: Final = {SheetCode.FILE_TOO_LARGE: 413, SheetCode.FILE_NOT_XLSX: 400}


class WorkbookReader:
    """Reads workbooks for pages, few at a time: each takes memory and a processor."""

    def __init__(self) -> None:
        self._busy = asyncio.Semaphore(_AT_ONCE)

    async def read(self, request: Request, check: Callable[[bytes], Report]) -> Report:
        """The report on the file in *request*; raises WorkbookError when none came whole and in time."""
        try:
            async with asyncio.timeout(_SECONDS):
                raw = await _file(request)
        except TimeoutError:
            raise WorkbookError(SheetCode.FILE_DAMAGED, "", f"> {_SECONDS} s") from None
        if raw is None:
            raise WorkbookError(SheetCode.FILE_NOT_XLSX, ACCEPTED.replace(",", ", "))
        async with self._busy:
            return await asyncio.to_thread(check, raw)


async def _file(request: Request) -> bytes | None:
    """The file that was sent; ``None`` when there is none."""
    body = bytearray()
    async for chunk in request.stream():
        body += chunk
        if len(body) > MAX_FILE + _ROOM:
            raise WorkbookError(SheetCode.FILE_TOO_LARGE, f"≤ {MAX_FILE} byte")
    sent = False

    async def receive() -> dict[str, Any]:
        nonlocal sent
        said = b"" if sent else bytes(body)
        sent = True
        return {"type": "http.request", "body": said, "more_body": False}

    try:
        async with Request(request.scope, receive).form(max_files=1, max_fields=4) as form:
            given = form.get(FIELD)
            if not isinstance(given, UploadFile):
                return None
            return await given.read()
    except (MultiPartException, KeyError, ValueError):
        return None


def marked_file(report: Report) -> str | None:
    """The user's workbook with its faults beside the rows, as an address that holds the file itself."""
    from thidua.excel.marking import marked  # noqa: PLC0415 - a start needs no Excel

    try:
        book = marked(report)
    except WorkbookError:
        return None
    return None if book is None else held(XLSX, book)


def held(media: str, content: bytes) -> str:
    """An address that holds *content* itself, as nothing is kept here."""
    return f"data:{media};base64,{base64.b64encode(content).decode()}"
