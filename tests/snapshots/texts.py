"""Papers, Word files, workbooks, pages and JSON as plain text, with one paragraph or row on a line."""

import io
import re
import zipfile
from functools import lru_cache
from itertools import chain

import yaml
from lxml import etree, html
from openpyxl import load_workbook
from yaml.representer import SafeRepresenter

from services.portal.papers import blocks

_WORD = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
_HTML_BLOCKS = ("p", "li", "tr", "dt", "h1", "h2", "h3", "h4", "caption", "summary", "div")


def paper_text(paper):
    """Return the texts of a paper's blocks, without building a file."""
    lines = [f"title: {paper.title}"]
    for block in paper.blocks:
        lines += _block_lines(block)
    lines.append(f"about: {table_row((str(paper.day or ''), paper.source, paper.remark))}")
    return "\n".join(filter(None, lines))


def _block_lines(block):
    match block:
        case blocks.Letterhead():
            yield table_row((block.parent, block.issuer, block.number, block.place))
            yield block.about
        case blocks.Title():
            yield from (block.kind, block.subject)
        case blocks.Addressees() | blocks.LegalBases() | blocks.BulletList():
            yield from block.lines
        case blocks.Paragraph():
            yield f"{block.label} {block.text}".strip()
        case blocks.CodeList():
            yield " ".join((block.label, *block.texts))
        case blocks.Table():
            if not block.is_introduced:
                yield block.caption
            yield table_row(column.heading for column in block.columns)
            yield from map(table_row, block.rows)
        case blocks.Signatures():
            yield " ".join(block.recipients)
            for place in block.places:
                yield " ¶ ".join(filter(None, (*place.roles, place.instruction, *place.name_lines)))
        case blocks.Annex():
            yield from (block.title, block.about, block.reference)
        case _:
            yield block.text


def word_text(content):
    """Return a Word file's title, description, body, headers and footers."""
    with zipfile.ZipFile(io.BytesIO(content)) as package:
        properties = etree.fromstring(package.read("docProps/core.xml"))
        lines = [
            f"{name}: {properties.findtext('{*}' + name)}" for name in ("title", "description")
        ]
        lines += _word_lines(etree.fromstring(package.read("word/document.xml"))[0])
        for name in sorted(package.namelist()):
            if margin := re.fullmatch(r"word/((header|footer)\d+)\.xml", name):
                lines.append(f"{margin[1]}: {_word_cell(etree.fromstring(package.read(name)))}")
    return "\n".join(lines)


def _word_lines(parent):
    for part in parent:
        if part.tag == f"{_WORD}tbl":
            for row in part.iterfind(f"{_WORD}tr"):
                yield table_row(map(_word_cell, row.iterfind(f"{_WORD}tc")))
        elif part.tag == f"{_WORD}p":
            runs = part.iter(f"{_WORD}t", f"{_WORD}br", f"{_WORD}tab", f"{_WORD}instrText")
            if text := "".join(run.text or " " for run in runs).strip():
                yield text


def _word_cell(cell):
    return " ¶ ".join(_word_lines(cell))


def table_row(cells):
    """Return a row with a bar around each cell."""
    return f"| {' | '.join(cells)} |"


def workbook_text(content):
    """Return each sheet's cells, header and footer. A formula is followed by its stored result."""
    lines = []
    for sheet in load_workbook(io.BytesIO(content)):
        lines.append(f"sheet: {sheet.title}")
        for row in sheet.iter_rows():
            cells = [_sheet_cell(cell, content) for cell in row if cell.value not in (None, "")]
            if cells:
                lines.append(table_row(cells))
        for name, margin in (("header", sheet.oddHeader), ("footer", sheet.oddFooter)):
            parts = (margin.left.text, margin.center.text, margin.right.text)
            lines.append(f"{name}: {' ¶ '.join(filter(None, parts))}")
    return "\n".join(lines)


def _sheet_cell(cell, content):
    text = f"{cell.coordinate} {cell.value}".replace("\n", " ¶ ")
    if cell.data_type == "f":
        text += f" → {_results(content)[cell.parent.title][cell.coordinate].value}"
    return text


@lru_cache(maxsize=1)
def _results(content):
    return load_workbook(io.BytesIO(content), data_only=True)


def page_text(markup):
    """Return the text of a page's main part, without its navigation and lists of options."""
    main = html.fromstring(markup).find(".//main")
    etree.strip_elements(main, "nav", "select", "script", with_tail=False)
    for element in main.iter():
        mark = " "
        if element.tag in ("td", "th", "dd"):
            mark = " | "
        elif element.tag in _HTML_BLOCKS and not list(element.iterancestors("tr")):
            mark = "¶"
        element.text = mark + (element.text or "")
    lines = (" ".join(line.split()) for line in main.text_content().split("¶"))
    return "\n".join(filter(None, lines))


def json_text(value):
    """Return JSON data as YAML, with each short or flat list and object on one line."""
    node = SafeRepresenter(default_flow_style=None, sort_keys=False).represent_data(value)
    _join_short_parts(node)
    return yaml.serialize(node, Dumper=yaml.CSafeDumper, allow_unicode=True, width=10_000)


def _join_short_parts(node):
    """Mark the short parts of *node* for one line, and return its length."""
    if isinstance(node, yaml.ScalarNode):
        return len(node.value) + 2
    parts = node.value
    if isinstance(node, yaml.MappingNode):
        parts = chain.from_iterable(parts)
    length = sum(map(_join_short_parts, parts))
    if length < 260:
        node.flow_style = True
    return length
