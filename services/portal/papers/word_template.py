"""The blank Word template: page, typeface and styles as set by Nghị định 30/2020/NĐ-CP, Phụ lục I."""

import io
from collections.abc import Mapping
from functools import cache
from typing import Any, Final

from docx import Document
from docx.enum.text import WD_ALIGN_PARAGRAPH
from docx.oxml import OxmlElement
from docx.oxml.ns import qn
from docx.shared import Mm, Pt
from docx.styles.style import ParagraphStyle
lazy from docx.document import Document as Word

FONT: Final = "Times New Roman"
_TOP, _LEFT, _RIGHT = Mm(20), Mm(30), Mm(20)
WIDTH: Final = Mm(210) - _LEFT - _RIGHT
"""The text width between the margins."""
_KEPT_STYLES: Final = frozenset(
    {
        "Normal", "Title", "Subtitle", "Heading1", "BodyText", "Caption", "Header", "Footer", "TableGrid",
        "DefaultParagraphFont", "TableNormal", "NoList",
    }
)  # fmt: skip
_KEPT_PARTS: Final = frozenset(
    {"styles", "settings", "fontTable", "theme", "officeDocument", "core-properties"}
)
_CENTRE: Final = WD_ALIGN_PARAGRAPH.CENTER


@cache
def blank_document() -> bytes:
    """Return a blank document with the page setup and required styles, derived from python-docx's default template."""
    word: Word = Document()
    for rels in (word.part.rels, word.part.package.rels):
        for key in [
            key for key, relationship in rels.items() if not _should_keep_part(relationship.reltype)
        ]:
            del rels[key]
    styles: Any = word.styles.element
    for style in styles.findall(qn("w:style")):
        if style.get(qn("w:styleId")) not in _KEPT_STYLES:
            styles.remove(style)
    _set_font_and_language(word)
    _format_styles(word)
    properties = word.core_properties
    properties.author = properties.comments = properties.last_modified_by = ""
    properties.language = "vi-VN"
    page = word.sections[0]
    page.page_width, page.page_height = Mm(210), Mm(297)
    page.top_margin = page.bottom_margin = _TOP
    page.left_margin, page.right_margin = _LEFT, _RIGHT
    page.header_distance = page.footer_distance = Mm(10)
    page.different_first_page_header_footer = True
    buffer = io.BytesIO()
    word.save(buffer)
    return buffer.getvalue()


def _should_keep_part(kind: str) -> bool:
    return kind.rpartition("/")[2] in _KEPT_PARTS


def _set_font_and_language(word: Word) -> None:
    """Set the default typeface, overriding the theme, and set Vietnamese as the proofing language."""
    defaults: Any = word.styles.element.find(qn("w:docDefaults")).find(qn("w:rPrDefault"))
    run = defaults.find(qn("w:rPr"))
    for child in list(run):
        run.remove(child)
    run.append(create_xml_element("w:rFonts", ascii=FONT, hAnsi=FONT, eastAsia=FONT, cs=FONT))
    run.append(create_xml_element("w:sz", val="26"))
    run.append(create_xml_element("w:szCs", val="26"))
    run.append(create_xml_element("w:lang", val="vi-VN", eastAsia="vi-VN"))
    word.settings.element.find(qn("w:themeFontLang")).set(qn("w:val"), "vi-VN")


def _format_styles(word: Word) -> None:
    """Format the template's styles as Decree 30/2020 requires, removing python-docx's default formatting."""
    styles = {style.style_id: style for style in word.styles if isinstance(style, ParagraphStyle)}
    wanted: Mapping[str, Mapping[str, Any]] = {
        "Normal": {},
        "Header": {"alignment": _CENTRE},
        "Footer": {"alignment": _CENTRE},
        "Title": {"bold": True, "size": Pt(14), "alignment": _CENTRE, "space_before": Pt(12)},
        "Subtitle": {"bold": True, "size": Pt(14), "alignment": _CENTRE},
        "Heading1": {"bold": True, "first_line_indent": Mm(10), "space_before": Pt(10), "space_after": Pt(6), "keep_with_next": True},
        "Caption": {"bold": True, "alignment": _CENTRE, "space_before": Pt(6), "space_after": Pt(4), "keep_with_next": True},
        "BodyText": {"alignment": WD_ALIGN_PARAGRAPH.JUSTIFY, "first_line_indent": Mm(10), "space_after": Pt(6), "line_spacing": 1.15},
    }  # fmt: skip
    for name, form in wanted.items():
        style = styles[name]
        for child in list(style.element):
            if child.tag in (qn("w:rPr"), qn("w:pPr"), qn("w:link")):
                style.element.remove(child)
        style.font.bold, style.font.size = form.get("bold"), form.get("size", Pt(13))
        plain = {"space_after": Pt(0), "line_spacing": 1.0}
        for key, value in {**plain, **form}.items():
            if key not in ("bold", "size"):
                setattr(style.paragraph_format, key, value)
    styles["Heading1"].font.all_caps = True


def create_xml_element(name: str, **values: str) -> Any:
    """Create a WordprocessingML element, for features that python-docx does not expose."""
    node: Any = OxmlElement(name)
    for key, value in values.items():
        node.set(qn(f"w:{key}"), value)
    return node
