"""Detection of a file's type from its content, and the check that its extension matches."""

import lzma
import os
import struct
import zipfile
import zlib
from collections.abc import Callable
from typing import BinaryIO, Final

EXTENSIONS: Final = {
    "pdf": ("pdf",),
    "png": ("png",),
    "jpg": ("jpg", "jpeg", "jpe"),
    "heic": ("heic", "heif"),
    "webp": ("webp",),
    "tiff": ("tif", "tiff"),
    "docx": ("docx",),
    "xlsx": ("xlsx",),
    "pptx": ("pptx",),
    "odt": ("odt",),
    "ods": ("ods",),
    "doc": ("doc", "xls", "ppt"),
    "mp4": ("mp4", "m4v", "mov"),
}
"""The allowed file extensions for each supported type. ``doc`` covers all legacy Office formats."""

_MAGIC: Final = (
    (b"\x89PNG\r\n\x1a\n", "png"),
    (b"\xff\xd8\xff", "jpg"),
    (b"II*\x00", "tiff"),
    (b"MM\x00*", "tiff"),
    (b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "doc"),
)
_HEIC_BRANDS: Final = {b"heic", b"heix", b"hevc", b"mif1", b"msf1", b"heim"}
_PDF: Final = b"%PDF-"
_PDF_HEADER_WINDOW: Final = 1024
"""
The number of leading bytes that PDF readers search for the header (ISO 32000-1, annex H).

Scanners and web pages put byte order marks, blank lines and HTTP headers before it.
"""
_OFFICE_PARTS: Final = {
    "word/document.xml": "docx",
    "xl/workbook.xml": "xlsx",
    "ppt/presentation.xml": "pptx",
}
_CONTENT_TYPES_PART: Final = "[Content_Types].xml"
_MAIN_PART_TYPES: Final = {
    b"officedocument.wordprocessingml.document.main+xml": "docx",
    b"officedocument.spreadsheetml.sheet.main+xml": "xlsx",
    b"officedocument.presentationml.presentation.main+xml": "pptx",
}
"""
The file type for each content type of an Office document's main part.

The part's name varies: Word for the web calls it ``document2.xml``.
"""
_OPENDOCUMENT_TYPES: Final = {
    b"application/vnd.oasis.opendocument.text": "odt",
    b"application/vnd.oasis.opendocument.spreadsheet": "ods",
}
_HEAD_BYTES: Final = 4096
_MAX_DIRECTORY_BYTES: Final = 1 << 20
"""The maximum size in bytes of a ZIP directory that is read. A real document needs a few kilobytes."""
DEFAULT_TYPES: Final = tuple(kind for kind in EXTENSIONS if kind != "mp4")
"""The types that a door accepts unless its operator chooses others."""
DEFAULT_MAX_BYTES: Final = 50 * 1024 * 1024


def detect_type(file: BinaryIO, look_inside: Callable[[BinaryIO], str | None]) -> str | None:
    """Detect a file's type from its content, or return ``None``. *look_inside* gives the type of a ZIP archive."""
    head = file.read(_HEAD_BYTES)
    for magic, kind in _MAGIC:
        if head.startswith(magic):
            return kind
    if head[4:8] == b"ftyp":
        return "heic" if head[8:12] in _HEIC_BRANDS else "mp4"
    if head[:4] == b"RIFF" and head[8:12] == b"WEBP":
        return "webp"
    if head.startswith(b"PK\x03\x04"):
        file.seek(0)
        return look_inside(file)
    return "pdf" if _PDF in head[: _PDF_HEADER_WINDOW + len(_PDF)] else None


def extension_matches(name: str, kind: str) -> bool:
    """Return whether a file name's extension matches the detected file type."""
    return name.rpartition(".")[2].lower() in EXTENSIONS[kind]


def detect_office_file_type(file: BinaryIO) -> str | None:
    """
    Return the type of a ZIP-based office document, or ``None`` if it is unknown or contains macros.

    Only the parts that name the type are decompressed. Repacking may have moved or compressed ``mimetype``.
    """
    if not _has_small_zip_directory(file):
        return None
    try:
        with zipfile.ZipFile(file) as archive:
            names = set(archive.namelist())
            types, mime = (
                _read_leading_bytes(archive, name) for name in (_CONTENT_TYPES_PART, "mimetype")
            )
    except (
        zipfile.BadZipFile,
        OSError,
        ValueError,
        NotImplementedError,
        RuntimeError,
        EOFError,
        zlib.error,
        lzma.LZMAError,
        struct.error,
    ):
        return None
    if any(name.lower().endswith("vbaproject.bin") for name in names):
        return None
    if mime.strip() in _OPENDOCUMENT_TYPES:
        return _OPENDOCUMENT_TYPES[mime.strip()]
    kinds = [kind for part, kind in _OFFICE_PARTS.items() if part in names]
    kinds += [kind for main, kind in _MAIN_PART_TYPES.items() if main in types]
    return next(iter(kinds), None)


def _read_leading_bytes(archive: zipfile.ZipFile, name: str) -> bytes:
    if name not in archive.namelist():
        return b""
    with archive.open(name) as part:
        return part.read(_MAX_DIRECTORY_BYTES)


def _has_small_zip_directory(file: BinaryIO) -> bool:
    """Return whether a ZIP archive's central directory is small enough to read into memory."""
    file.seek(max(0, file.seek(0, os.SEEK_END) - 65_557))
    tail = file.read()
    offset = tail.rfind(b"PK\x05\x06")
    if offset < 0 or len(tail) < offset + 22:
        return False
    directory: int = struct.unpack_from("<I", tail, offset + 12)[0]
    return directory <= _MAX_DIRECTORY_BYTES
