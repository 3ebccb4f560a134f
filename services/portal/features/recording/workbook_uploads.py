"""
Keeping of uploaded Excel score sheets from one request to the next.

A file input cannot be prefilled, and the server stores nothing. The form therefore carries the files that
were already uploaded in hidden fields, each with the user's choices about it.
"""

from __future__ import annotations

import asyncio
from base64 import urlsafe_b64decode, urlsafe_b64encode
from typing import TYPE_CHECKING, Final

from fastapi import Request
from starlette.datastructures import UploadFile
from starlette.exceptions import HTTPException
from starlette.formparsers import MultiPartException

from services.portal.core.forms.form_parsing import row_keys
from services.portal.features.recording.recorded_workbooks import Workbook
from thidua.excel.container import MAX_FILE

if TYPE_CHECKING:
    from collections.abc import Sequence

    from starlette.types import Message

    from services.portal.core.forms.form_parsing import FormInput

KEPT: Final = "da-chon"
"""The prefix of an uploaded file's fields, which are named ``da-chon/INDEX/PART``."""
LEAVE_OUT: Final = "-"
"""The choice of unit that removes a file."""
MAX_BYTES: Final = 2 * MAX_FILE
_MAX_BODY_BYTES: Final = MAX_BYTES * 3 // 2
"""The size of a request whose files are all in base64."""
_MAX_FILES: Final = 130
_FIELDS_PER_FILE: Final = 6
_UPLOAD_TIMEOUT_SECONDS: Final = 120


def previously_uploaded_file_input(workbooks: Sequence[Workbook]) -> FormInput:
    """Return the hidden form fields that carry the uploaded *workbooks* to the next request."""
    return {
        f"{KEPT}/{index}/{part}": (text,)
        for index, workbook in enumerate(workbooks)
        for part, text in {
            "name": workbook.name,
            "content": urlsafe_b64encode(workbook.content).decode(),
            "unit": workbook.unit or "",
            "column": "" if workbook.column is None else str(workbook.column),
        }.items()
    }


async def read_uploads(request: Request) -> tuple[FormInput, list[Workbook] | None]:
    """
    Return a submitted form's text fields and its uploaded files.

    The files are ``None`` if the request is too large, slow or malformed.
    """
    size = 0

    async def receive_within_limit() -> Message:
        nonlocal size
        message = await request.receive()
        size += len(message.get("body", b""))
        if size > _MAX_BODY_BYTES:
            raise MultiPartException(str(size))
        return message

    typed: dict[str, tuple[str, ...]] = {}
    added = []
    try:
        async with (
            asyncio.timeout(_UPLOAD_TIMEOUT_SECONDS),
            Request(request.scope, receive_within_limit).form(
                max_files=_MAX_FILES,
                max_fields=_MAX_FILES * _FIELDS_PER_FILE,
                max_part_size=_MAX_BODY_BYTES,
            ) as form,
        ):
            for name, value in form.multi_items():
                if not isinstance(value, UploadFile):
                    typed[name] = (value,)
                elif value.filename:
                    added.append(Workbook(value.filename, await value.read()))
        workbooks = _merge_files(typed, added)
    except (MultiPartException, HTTPException, TimeoutError, KeyError, ValueError):
        workbooks = None
    others = {name: texts for name, texts in typed.items() if not name.startswith(f"{KEPT}/")}
    if workbooks and (
        len(workbooks) > _MAX_FILES or sum(len(item.content) for item in workbooks) > MAX_BYTES
    ):
        return others, None
    return others, workbooks


def _merge_files(typed: FormInput, added: Sequence[Workbook]) -> list[Workbook]:
    """
    Return the files uploaded in earlier requests, followed by the newly *added* ones.

    A new file replaces an earlier file of the same name only if the earlier one had errors or is identical,
    because different units often send files with the same name.
    """
    kept, remaining = [], list(added)
    for key in row_keys(KEPT, typed):
        name, content, unit, column, has_errors = (
            typed.get(f"{KEPT}/{key}/{part}", ("",))[0]
            for part in ("name", "content", "unit", "column", "has_errors")
        )
        if unit == LEAVE_OUT:
            continue
        workbook = Workbook(
            name, urlsafe_b64decode(content), unit or None, int(column) if column else None
        )
        if workbook.column is not None and workbook.column < 0:
            raise ValueError(column)
        for newer in remaining:
            if newer.name == name and (has_errors or newer.content == workbook.content):
                if newer.content != workbook.content:
                    workbook = newer._replace(unit=workbook.unit)
                remaining.remove(newer)
                break
        kept.append(workbook)
    return [*kept, *remaining]
