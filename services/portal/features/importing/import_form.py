"""The state of an import between requests. The server stores nothing, so the page carries the files' text and the user's answers."""

import unicodedata
import zlib
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Sequence
from typing import Final

from pydantic import TypeAdapter, ValidationError
lazy from fastapi import Request

from services.portal.importing.cells import Grid
from services.portal.importing.excel_files import WorkbookReader, read_upload
from services.portal.importing.parsers import read_grids
from thidua.excel.container import MAX_FILE
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.scanning import MAX_CELLS, MAX_COLUMNS, MAX_ROWS, Area, Bounds
lazy from services.portal.core.forms.form_parsing import FormInput

GRIDS_FIELD: Final = "du-lieu"
ANSWERS_FIELD: Final = "tra-loi"
SEEN_FIELD: Final = "da-xem"
"""The digest of the answers with which the summary was shown. If they change, it is shown again."""
_PASTE_FIELDS: Final = ("html", "noi-dung")
"""The clipboard's HTML and its plain text, which count as a file if none is chosen."""
MAX_FORM_BYTES: Final = 3_000_000
"""The size of a form with the packed grids, the answers and a year's draft."""
_MAX_FILES: Final = 130
_MAX_PACKED: Final = 700_000
_MAX_UNPACKED: Final = 6_000_000
_MAX_GRIDS: Final = 300
_GRIDS: Final = TypeAdapter(tuple[Grid, ...])
_ANSWERS: Final = TypeAdapter(dict[str, str])


class UploadError(Exception):
    """Raised if a file cannot be read; ``name`` is empty if the fault is not that of one file."""

    def __init__(self, error: WorkbookError, name: str = "") -> None:
        super().__init__(error.fault.code)
        self.fault, self.name = error.fault, name


async def read_files(request: Request, reader: WorkbookReader) -> FormInput:
    """Return the fields of an upload, with the files' cells in ``GRIDS_FIELD``. Raise :class:`UploadError`."""
    name = ""
    try:
        fields, files = await read_upload(request, 2 * MAX_FILE, _MAX_FILES)
        pasted = [text for field in _PASTE_FIELDS for text in fields.pop(field, ()) if text.strip()]
        files = [file for file in files if file[1]] or [("", text.encode()) for text in pasted[:1]]
        grids: list[Grid] = []
        for name, content in files:
            file = unicodedata.normalize("NFC", name)
            grids += (grid._replace(file=file) for grid in await reader.parse(read_grids, content))
            _check_size(grids)
        name = ""
        return {**fields, GRIDS_FIELD: (encode_grids(tuple(grids)),)}
    except WorkbookError as error:
        raise UploadError(error, name) from None


def parse_answers(typed: FormInput) -> dict[str, str]:
    """Return the user's answers; damaged ones count as none, so the guesses return."""
    try:
        answers = _ANSWERS.validate_json(typed.get(ANSWERS_FIELD, ("{}",))[0])
    except ValidationError:
        return {}
    return {key: unicodedata.normalize("NFC", text).strip() for key, text in answers.items()}


def encode_grids(grids: tuple[Grid, ...]) -> str:
    """Encode the cells of uploaded tables for a hidden form field; raise ``WorkbookError`` if they are too large."""
    text = _GRIDS.dump_json(grids)
    packed = urlsafe_b64encode(zlib.compress(text)).decode()
    if (excess := max(len(packed) / _MAX_PACKED, len(text) / _MAX_UNPACKED)) > 1:
        # Users can count rows but not compressed bytes, so say how many rows like these would fit.
        rows = sum(len(grid.rows) for grid in grids)
        raise WorkbookError(
            SheetCode.SHEET_TOO_LARGE, f"≤ {int(rows / excess)} dòng", f"{rows} dòng"
        )
    return packed


def decode_grids(packed: str) -> tuple[Grid, ...]:
    """Decode the table cells carried in a hidden form field; raise ``WorkbookError`` if they are damaged or too large."""
    try:
        text = zlib.decompressobj().decompress(urlsafe_b64decode(packed), _MAX_UNPACKED)
        grids = _GRIDS.validate_json(text)
    except ValueError, zlib.error:
        raise WorkbookError(SheetCode.FILE_DAMAGED) from None
    _check_size(grids)
    return grids


def _check_size(grids: Sequence[Grid]) -> None:
    bounds = Bounds()
    for grid in grids:
        width = grid.width
        if len(grids) > _MAX_GRIDS or len(grid.rows) > MAX_ROWS or width > MAX_COLUMNS:
            raise WorkbookError(
                SheetCode.SHEET_TOO_LARGE,
                f"≤ {_MAX_GRIDS} bảng, {MAX_ROWS} dòng, {MAX_COLUMNS} cột, {MAX_CELLS} ô",
            )
        bounds.element(len(grid.rows) * width)
        places = (*grid.hidden, *grid.hidden_columns, grid.paragraphs or 0)
        if min(places) < 0 or (grid.paragraphs or 0) > len(grid.rows):
            raise WorkbookError(SheetCode.FILE_DAMAGED)
        bounds.element(len(places) + len(grid.rows) * len(grid.hidden_columns))
        for top, left, bottom, right in grid.merged:
            if not (0 <= top <= bottom and 0 <= left <= right):
                raise WorkbookError(SheetCode.FILE_DAMAGED)
            bounds.merge(Area(top, left, bottom, right))
