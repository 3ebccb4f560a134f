"""The effect of fonts on what the cells of an .xlsx or .ods file show: struck-out, raised and symbol text."""

import re
from typing import Final
from xml.etree.ElementTree import Element, ParseError, fromstring, tostring

from services.portal.importing.lettering import from_symbol_font, raised
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.scanning import parse_xml

_STRUCK: Final = re.compile(rb'strike(?! val="(?:0|false))|line-through-style="(?!none)')
_OTHER_EFFECT: Final = re.compile(rb'"super|"Symbol"')


def as_seen(parts: dict[str, bytes]) -> dict[str, bytes]:
    """Return a workbook's parts without struck-out text. A part that uses no such font is not parsed."""
    styles = parts.get("xl/styles.xml", b"")
    struck = _struck_styles(parse_part(styles)) if _STRUCK.search(styles) else set()
    strings = parts.get("xl/sharedStrings.xml", b"<sst/>")
    items = enumerate(parse_part(strings)) if struck else ()
    mixed = {str(index) for index, item in items if item.find("{*}r") is not None}
    changed = {}
    for name, part in parts.items():
        is_sheet = name.startswith("xl/worksheets/sheet")
        if not (is_sheet or name in {"xl/sharedStrings.xml", "content.xml"}):
            continue
        if (is_sheet and struck) or _STRUCK.search(part) or _OTHER_EFFECT.search(part):
            root = parse_part(part)
            if name == "content.xml":
                _apply_ods_fonts(root)
            else:
                _apply_xlsx_fonts(root, struck, mixed)
            changed[name] = tostring(root, "utf-8")
    return parts | changed


def parse_part(part: bytes) -> Element:
    """Parse an XML part of a workbook; raise ``WorkbookError`` if it is damaged or has a DOCTYPE."""
    parse_xml(part)
    try:
        return fromstring(part)  # noqa: S314 - parse_xml has refused a DOCTYPE
    except ParseError:
        raise WorkbookError(SheetCode.FILE_DAMAGED, "XML") from None


def _is_struck(font: Element) -> bool:
    return any(item.get("val") not in {"0", "false"} for item in font.iterfind("{*}strike"))


def _struck_styles(styles: Element) -> set[str]:
    fonts = {
        str(index) for index, font in enumerate(styles.iterfind("{*}fonts/*")) if _is_struck(font)
    }
    formats = enumerate(styles.iterfind("{*}cellXfs/*"))
    return {str(index) for index, style in formats if style.get("fontId") in fonts}


def _apply_xlsx_fonts(root: Element, struck: set[str], mixed: set[str]) -> None:
    """Apply the fonts, given the indexes of the *struck* styles and of the shared strings that have runs (*mixed*)."""
    for cell in root.findall(".//{*}c"):
        if cell.get("s") not in struck:
            continue
        is_shared = cell.get("t") == "s" and cell.findtext("{*}v") in mixed
        if is_shared or cell.find(".//{*}r") is not None:
            # The cell's font applies to some of its runs only, so the user is asked for the value.
            cell[:], cell.attrib["t"] = [Element(f"{cell.tag[:-1]}v")], "e"
            cell[0].text = "#VALUE!"
        else:
            cell[:] = []
            cell.attrib.pop("t", None)
    for run in root.iterfind(".//{*}r"):
        font, text = run.find("{*}rPr"), run.find("{*}t")
        if font is None or text is None:
            continue
        if font.find("{*}rFont[@val='Symbol']") is not None:
            text.text = from_symbol_font(text.text or "")
        if font.find("{*}vertAlign[@val='superscript']") is not None:
            text.text = raised(text.text or "")
        if _is_struck(font):
            text.text = ""


def _local_attributes(element: Element) -> dict[str, str]:
    return {name.rpartition("}")[2]: value for name, value in element.attrib.items()}


def _apply_ods_fonts(root: Element) -> None:
    fonts = {
        _local_attributes(style).get("name"): _local_attributes(properties)
        for style in root.iterfind(".//{*}style")
        for properties in style.iterfind("{*}text-properties")
    }
    for element in (*root.findall(".//{*}span"), *root.findall(".//{*}table-cell")):
        font = fonts.get(_local_attributes(element).get("style-name"), {})
        if font.get("text-line-through-style", "none") != "none":
            element[:], element.text = [], ""
            element.attrib = {
                name: value for name, value in element.attrib.items() if "}number-" in name
            }
        elif element.text and font.get("text-position", "").startswith("super"):
            element.text = raised(element.text)
        elif element.text and font.get("font-name") == "Symbol":
            element.text = from_symbol_font(element.text)
