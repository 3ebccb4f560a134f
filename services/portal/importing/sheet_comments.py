"""The cell comments of an .xlsx file, by sheet."""

import posixpath
import re
from collections.abc import Iterator
from typing import Final

from services.portal.importing.sheet_fonts import parse_part
from thidua.excel.scanning import column_number

_WORKBOOK: Final = "xl/workbook.xml"
_ADDRESS: Final = re.compile(r"([A-Z]{1,3})([0-9]{1,7})")


def xlsx_comments(parts: dict[str, bytes]) -> dict[str, dict[tuple[int, int], str]]:
    """Return each sheet's comments by their row and column, counted from 1."""
    if _WORKBOOK not in parts or not any("omments" in name for name in parts):
        return {}
    targets = {identifier: target for identifier, _, target in _related(parts, _WORKBOOK)}
    return {
        sheet.get("name", ""): _comments_of(parts, targets.get(identifier, ""))
        for sheet in parse_part(parts[_WORKBOOK]).iterfind(".//{*}sheet")
        for name, identifier in sheet.attrib.items()
        if name.endswith("}id")
    }


def _comments_of(parts: dict[str, bytes], sheet: str) -> dict[tuple[int, int], str]:
    """Return a sheet's comments. Excel 365 stores a thread twice, and its copy for older versions starts with a notice."""
    related = {kind: target for _, kind, target in _related(parts, sheet) if target in parts}
    found: dict[tuple[int, int], str] = {}
    for kind, tag, text_tag in (
        ("comments", "comment", "t"),
        ("threadedComment", "threadedComment", "text"),
    ):
        own: dict[tuple[int, int], list[str]] = {}
        for comment in parse_part(parts.get(related.get(kind, ""), b"<none/>")).iterfind(
            f".//{{*}}{tag}"
        ):
            if address := _ADDRESS.fullmatch(comment.get("ref", "")):
                text = "".join(each.text or "" for each in comment.iterfind(f".//{{*}}{text_tag}"))
                own.setdefault((int(address[2]), column_number(address[1])), []).append(text)
        found |= {place: "\n".join(texts) for place, texts in own.items()}
    return found


def _related(parts: dict[str, bytes], name: str) -> Iterator[tuple[str, str, str]]:
    """Yield the identifier, kind and part of each relationship of the part *name*."""
    folder, file = posixpath.split(name)
    for link in parse_part(parts.get(f"{folder}/_rels/{file}.rels", b"<none/>")):
        target = posixpath.normpath(posixpath.join(folder, link.get("Target", ""))).lstrip("/")
        yield link.get("Id", ""), link.get("Type", "").rpartition("/")[2], target
