"""Detection of an uploaded file's type, with a ZIP archive opened only in a limited process."""

from pathlib import Path
from typing import BinaryIO, Final

from services.common.parser_runner import MEBIBYTE, ParserLimitError, ParserRunner
from thidua.file_types import detect_office_file_type, detect_type

_ZIP_PARSER: Final = ParserRunner(memory_bytes=48 * MEBIBYTE, cpu_seconds=5, wait_seconds=50)
"""A small runner of its own, so that uploads do not wait for the validation of a PDF."""


def detect_file_type(path: Path) -> str | None:
    """
    Detect a file's type from its content, returning ``None`` if the type is not supported.

    Raise :class:`ParserLimitError` if the server is too busy to look inside a ZIP archive.
    """
    # Unbuffered, because the other process continues at the descriptor's position.
    with path.open("rb", buffering=0) as file:
        return detect_type(file, _look_inside)


def _look_inside(file: BinaryIO) -> str | None:
    try:
        return _ZIP_PARSER.run(detect_office_file_type, file=file)
    except ParserLimitError as error:
        if error.limit == "busy":
            raise
        return None
