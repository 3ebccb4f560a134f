"""
Removal of unused formatting from an .xlsx file, so that reading it takes time only for the cells that are filled.

Formatting a whole column, or pasting between workbooks for years, leaves thousands of empty rows and unused
styles. The elements are defined in ECMA-376 part 1, sections 18.3 and 18.8.
"""

import re
from itertools import islice
from typing import Final
from xml.etree import ElementTree as ET

_SPARE_ROWS: Final = 500
"""The number of empty rows kept below the last value, because users continue a table in them."""
_MANY_STYLES: Final = 500
_STYLES_PART: Final = "xl/styles.xml"
_ROW_END: Final = re.compile(rb"</row>|<row\b[^<>]*/>")
_OTHER_TAG: Final = re.compile(rb"<(?!/?(?:row|c)[\s/>])")
_LINKED_RANGE: Final = re.compile(rb'(<(?:\w+:)?hyperlink\s[^<>]*?\bref=")([^":]*):[^"]*"')
_STYLE_REFERENCE: Final = re.compile(rb'(<(?:\w+:)?(?:c|row|col)\b[^<>]*?\ss(?:tyle)?=")([0-9]+)')


def without_trailing_empty_rows(part: bytes) -> bytes:
    """Return a sheet's XML without the empty rows far below its last value; any other part is unchanged."""
    end = part.rfind(b"</sheetData>")
    if end < 0:
        return part
    last = max(part.rfind(tag, 0, end) for tag in (b"</v>", b"</f>", b"</is>", b"<sheetData"))
    kept = next(islice(_ROW_END.finditer(part, last, end), _SPARE_ROWS, None), None)
    if kept is None or _OTHER_TAG.search(part, kept.end(), end):
        return part
    return part[: kept.end()] + part[end:]


def prepare_for_editing(parts: dict[str, bytes]) -> dict[str, bytes]:
    """
    Return a validated workbook's XML parts with unused styles removed and each hyperlink limited to the first cell of its range.

    This saves memory, because openpyxl creates an object for every style and for every cell of a linked
    range.
    """
    sheets = {
        name: _LINKED_RANGE.sub(_link_first_cell, part)
        for name, part in parts.items()
        if b"sheetData" in part and name != _STYLES_PART
    }
    if parts.get(_STYLES_PART, b"").count(b"xf ") < _MANY_STYLES:
        return parts | sheets
    used = {int(match[2]) for part in sheets.values() for match in _STYLE_REFERENCE.finditer(part)}
    styles = ET.fromstring(parts[_STYLES_PART])  # noqa: S314 - the container has rejected DOCTYPEs
    numbers = _prune_styles(styles, used)
    renumbered = {
        name: _STYLE_REFERENCE.sub(lambda match: b"%b%d" % (match[1], numbers[int(match[2])]), part)
        for name, part in sheets.items()
    }
    return parts | renumbered | {_STYLES_PART: ET.tostring(styles)}


def _link_first_cell(match: re.Match[bytes]) -> bytes:
    start, first = match.groups()
    # A whole column is written as A:A and a whole row as 1:1.
    cell = first + b"1" if first.isalpha() else b"A" + first if first.isdigit() else first
    return start + cell + b'"'


def _prune_styles(styles: ET.Element, used: set[int]) -> dict[int, int]:
    """
    Remove the cell formats that are not in *used*, together with the fonts, fills and other entries that only they use.

    Return a mapping from each remaining format's old index to its new one.
    """
    numbers = _keep_used_styles(styles, "cellXfs", used)
    cell_formats = styles.findall("{*}cellXfs/*")
    named = _renumber_styles(styles, "cellStyleXfs", "xfId", cell_formats)
    for names in styles.findall("{*}cellStyles"):
        names[:] = [name for name in names if int(name.get("xfId", 0)) in named]
        for name in names:
            name.set("xfId", str(named[int(name.get("xfId", 0))]))
    formats = cell_formats + styles.findall("{*}cellStyleXfs/*")
    for table, attribute in (("fonts", "fontId"), ("fills", "fillId"), ("borders", "borderId")):
        _renumber_styles(styles, table, attribute, formats)
    return numbers


def _renumber_styles(
    styles: ET.Element, table: str, attribute: str, formats: list[ET.Element]
) -> dict[int, int]:
    numbers = _keep_used_styles(styles, table, {int(item.get(attribute, 0)) for item in formats})
    for item in formats:
        item.set(attribute, str(numbers.get(int(item.get(attribute, 0)), 0)))
    return numbers


def _keep_used_styles(styles: ET.Element, table: str, used: set[int]) -> dict[int, int]:
    parent = styles.find("{*}" + table)
    if parent is None:
        return {}
    # Excel reserves the first entry of each table, and the first two fills.
    kept = [index for index in sorted(used | {0, 1}) if index < len(parent)]
    parent[:] = [parent[index] for index in kept]
    parent.set("count", str(len(kept)))
    return {old: new for new, old in enumerate(kept)}
