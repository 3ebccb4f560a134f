"""
Safe unpacking of a zipped workbook: size limits, rejection of active content, and a sanitised copy.

Workbook libraries trust the sizes and positions that a file declares. This module unpacks and measures every
part within limits, and passes on only the sanitised copy. The parts are defined in ECMA-376 parts 1 and 2.
"""

import io
import re
import zipfile
import zlib
from dataclasses import dataclass
from typing import Final

from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.pruning import without_trailing_empty_rows
from thidua.excel.scanning import SheetFacts, elements, sheet_facts, string_lengths
from thidua.excel.showing import number_formats

MAX_FILE: Final = 5_000_000
MAX_UNPACKED: Final = 32_000_000
MAX_PARTS: Final = 300
_CHUNK: Final = 65_536

_MACROS: Final = re.compile(r"(^|/)(vbaproject|vbadata|macrosheets|dialogsheets)", re.IGNORECASE)
_STYLES: Final = re.compile(r"^xl/styles[0-9]*\.xml$", re.IGNORECASE)
_LINKS: Final = re.compile(r"^xl/(externallinks/|connections\.xml|querytables/)", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class Container:
    """A sanitised copy of an .xlsx file, with the metadata of each sheet keyed by sheet name."""

    clean: bytes
    sheets: dict[str, SheetFacts]


def bounded(raw: bytes) -> bytes:
    """Return *raw* unchanged; raise ``WorkbookError`` if it exceeds the maximum file size."""
    if len(raw) > MAX_FILE:
        raise WorkbookError(SheetCode.FILE_TOO_LARGE, f"≤ {MAX_FILE} byte", f"{len(raw)} byte")
    return raw


def clean_container(parts: dict[str, bytes]) -> Container:
    """
    Check the unpacked parts of an .xlsx file, and return its sanitised copy.

    Raises only ``WorkbookError``: if it is not an .xlsx file, or contains macros, external links or DOCTYPE
    declarations.
    """
    names = {name.lower() for name in parts}
    if "xl/workbook.xml" not in names or "[content_types].xml" not in names:
        raise WorkbookError(SheetCode.FILE_NOT_XLSX, ".xlsx", "")
    if any(_MACROS.search(name) for name in parts) or _is_macro_enabled_workbook(parts):
        raise WorkbookError(SheetCode.FILE_MACROS, ".xlsx", ".xlsm")
    if any(_LINKS.search(name) for name in parts):
        raise WorkbookError(SheetCode.FILE_LINKS)
    parts = {
        name: without_trailing_empty_rows(part) if is_xml(name) else part
        for name, part in parts.items()
    }
    lengths: list[int] = []
    for name, part in parts.items():
        if not name.lower().startswith("xl/worksheets/") and is_xml(name):
            part_lengths = string_lengths(part)
            if part_lengths and lengths:
                raise WorkbookError(SheetCode.FILE_UNSAFE, "một bảng chuỗi", name)
            lengths = part_lengths or lengths
    formats = [
        form for name in parts if _STYLES.search(name) for form in number_formats(parts[name])
    ]
    # A workbook may store its sheets under any name, so scan every XML part as if it were a sheet.
    facts = {
        name.lower(): sheet_facts(part, lengths, formats)
        for name, part in parts.items()
        if is_xml(name)
    }
    return Container(zip_workbook_parts(parts), _metadata_by_sheet_name(parts, facts))


def is_xml(name: str) -> bool:
    return name.lower().endswith((".xml", ".rels", ".vml")) or "." not in name.rpartition("/")[2]


def _metadata_by_sheet_name(
    parts: dict[str, bytes], facts: dict[str, SheetFacts]
) -> dict[str, SheetFacts]:
    """Re-key the sheet metadata from part names to sheet names."""
    lower = {name.lower(): part for name, part in parts.items()}
    relations = elements(lower.get("xl/_rels/workbook.xml.rels", b"<r/>"), "Relationship")
    if any(relation.get("Type", "").endswith("/externalLink") for relation in relations):
        raise WorkbookError(SheetCode.FILE_LINKS)
    targets = {relation.get("Id"): relation.get("Target", "") for relation in relations}
    by_name: dict[str, SheetFacts] = {}
    for sheet in elements(lower["xl/workbook.xml"], "sheet"):
        target = targets.get(sheet.get("id"), "").lower()
        place = target[1:] if target.startswith("/") else f"xl/{target}"
        by_name[sheet.get("name", "")] = facts.get(place, SheetFacts())
    return by_name


def _is_macro_enabled_workbook(parts: dict[str, bytes]) -> bool:
    types = next(part for name, part in parts.items() if name.lower() == "[content_types].xml")
    return b"macroEnabled" in types


def unpacked(raw: bytes) -> dict[str, bytes]:
    """Unzip an .xlsx or .ods file into its parts by name; raise ``WorkbookError`` if it is invalid or too large."""
    parts: dict[str, bytes] = {}
    left = MAX_UNPACKED
    try:
        with zipfile.ZipFile(io.BytesIO(raw)) as archive:
            listed = archive.infolist()
            if len(listed) > MAX_PARTS:
                given = f"{len(listed)} phần"
                raise WorkbookError(SheetCode.FILE_TOO_LARGE, f"≤ {MAX_PARTS} phần", given)
            # The declared sizes are enough to reject the file, but cannot be trusted to accept it.
            if sum(info.file_size for info in listed) > MAX_UNPACKED:
                raise _unpacked_size_error()
            for info in listed:
                if info.is_dir():
                    continue
                _check_name(info, parts)
                part = _read_part(archive, info, left)
                left -= len(part)
                parts[info.filename] = part
    except zipfile.BadZipFile:
        code = SheetCode.FILE_DAMAGED if raw.startswith(b"PK") else SheetCode.FILE_NOT_XLSX
        raise WorkbookError(code, ".xlsx", "") from None
    except (zlib.error, EOFError, OSError, ValueError, NotImplementedError, RuntimeError) as error:
        raise WorkbookError(SheetCode.FILE_DAMAGED, "", type(error).__name__) from None
    return parts


def _check_name(info: zipfile.ZipInfo, before: dict[str, bytes]) -> None:
    name = info.filename
    if info.flag_bits & 0x1:
        raise WorkbookError(SheetCode.FILE_ENCRYPTED, ".xlsx", "")
    escapes_archive = name.startswith("/") or "\\" in name or ":" in name or ".." in name.split("/")
    if escapes_archive or not name.isprintable() or name.lower() in {old.lower() for old in before}:
        raise WorkbookError(SheetCode.FILE_UNSAFE, "tên phần bình thường, không trùng", name)


def _read_part(archive: zipfile.ZipFile, info: zipfile.ZipInfo, left: int) -> bytes:
    part = bytearray()
    with archive.open(info) as stream:
        while chunk := stream.read(_CHUNK):
            part += chunk
            if len(part) > left:
                raise _unpacked_size_error()
    return bytes(part)


def _unpacked_size_error() -> WorkbookError:
    return WorkbookError(SheetCode.FILE_TOO_LARGE, f"≤ {MAX_UNPACKED} byte sau khi giải nén")


def zip_workbook_parts(parts: dict[str, bytes]) -> bytes:
    target = io.BytesIO()
    with zipfile.ZipFile(target, "w", zipfile.ZIP_STORED) as archive:
        for name, part in parts.items():
            archive.writestr(zipfile.ZipInfo(name), part)
    return target.getvalue()
