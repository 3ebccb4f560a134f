"""Builders of workbooks and Word documents laid out as offices write them."""

import csv
import io
import re
import zipfile
from itertools import takewhile
from xml.sax.saxutils import escape

from openpyxl import Workbook
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont
from openpyxl.styles import Font

ACROSS, DOWN = "<", "^"
"""Cells that are merged with the one to their left, or with the one above."""
NAMESPACE = 'xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"'


def rows_of(text):
    """Return the rows of a table that is drawn with vertical bars; a pilcrow is a line break."""
    lines = text.strip("\n").split("\n")
    return [[cell.strip().replace("¶", "\n") for cell in line.split("|")] for line in lines]


def _typed(text):
    """Return what Excel stores for typed text."""
    try:
        return float(text.replace(",", ".")) if text[-1].isdecimal() else text
    except ValueError, IndexError:
        return text or None


def xlsx(*tables, names=(), hidden_columns="", hidden_rows=(), hidden_sheets=()):
    """Return a workbook. A cell that starts with ``~`` is struck out, and so is ``~text~`` within one."""
    book = Workbook()
    book.remove(book.active)
    for number, rows in enumerate(tables):
        sheet = book.create_sheet(names[number] if names else f"Sheet{number + 1}")
        if number in hidden_sheets:
            sheet.sheet_state = "hidden"
        for letter in hidden_columns:
            sheet.column_dimensions[letter].hidden = True
        for row in hidden_rows:
            sheet.row_dimensions[row].hidden = True
        origins, areas = {}, {}
        for row, cells in enumerate(rows, 1):
            for column, text in enumerate(cells, 1):
                joined = {ACROSS: (row, column - 1), DOWN: (row - 1, column)}.get(text)
                origin = origins[row, column] = origins[joined] if joined else (row, column)
                if joined:
                    areas[origin] = row, column
                elif text.count("~") == 2:
                    before, struck, after = text.split("~")
                    runs = (before, TextBlock(InlineFont(strike=True), struck), after)
                    sheet.cell(row, column).value = CellRichText(*filter(None, runs))
                elif text.startswith("~"):
                    sheet.cell(row, column, _typed(text[1:])).font = Font(strike=True)
                else:
                    sheet.cell(row, column, _typed(text))
        for (top, left), (bottom, right) in areas.items():
            sheet.merge_cells(start_row=top, start_column=left, end_row=bottom, end_column=right)
    target = io.BytesIO()
    book.save(target)
    return target.getvalue()


def delimited(rows, separator=";", encoding="utf-8-sig"):
    target = io.StringIO()
    plain = [["" if cell in {ACROSS, DOWN} else cell for cell in row] for row in rows]
    csv.writer(target, delimiter=separator).writerows(plain)
    return target.getvalue().encode(encoding)


def pasted(rows):
    return delimited(rows, "\t", "utf-8")


def html(*blocks):
    """Return what a word processor puts on the clipboard for paragraphs and tables."""

    def text_of(text):
        marked = re.sub("~(.*?)~", r"<s>\1</s>", escape(text))
        return "".join(f"<p class=MsoNormal>{line}<o:p></o:p></p>\n" for line in marked.split("\n"))

    def cell(rows, row, column):
        across = takewhile(ACROSS.__eq__, rows[row][column + 1 :])
        down = takewhile([DOWN].__eq__, (cells[column : column + 1] for cells in rows[row + 1 :]))
        spans = f"colspan={1 + len([*across])} rowspan={1 + len([*down])}"
        text = rows[row][column]
        return "" if text in {ACROSS, DOWN} else f"<td {spans}>\n{text_of(text)}</td>\n"

    def table(rows):
        lines = ("".join(cell(rows, r, c) for c in range(len(rows[r]))) for r in range(len(rows)))
        return f"<table>{''.join(f'<tr>{line}</tr>' for line in lines)}</table>"

    body = "".join(text_of(block) if isinstance(block, str) else table(block) for block in blocks)
    return f"<html><head><style>p {{margin: 0}}</style></head><body>{body}</body></html>".encode()


def _runs(text):
    """Return runs; ``~text~`` is struck out, ``{text}`` hidden, ``[text]`` raised, and ``§`` the Symbol font's ≤."""
    formats = {"~": "<w:strike/>", "{": "<w:vanish/>", "[": '<w:vertAlign w:val="superscript"/>'}
    return "".join(
        '<w:r><w:sym w:font="Symbol" w:char="F0A3"/></w:r>'
        if part == "§"
        else f"<w:r><w:rPr>{formats.get(part[0], '')}</w:rPr><w:t>{escape(part.strip('~{}[]'))}</w:t></w:r>"
        for part in re.split(r"(~.*?~|\{.*?\}|\[.*?\]|§)", text)
        if part
    )


def _paragraphs(text):
    """Return paragraphs; a line that starts with ``#0`` or ``#1`` is numbered by Word at that level."""
    xml = ""
    for line in text.split("\n"):
        numbered = line[:1] == "#"
        level = (
            f'<w:pPr><w:numPr><w:ilvl w:val="{line[1:2]}"/><w:numId w:val="1"/></w:numPr></w:pPr>'
        )
        content = _runs(line[2:] if numbered else line)
        xml += f"<w:p>{level if numbered else ''}{content}</w:p>"
    return xml


def _word_table(rows):
    xml = ""
    for row, cells in enumerate(rows):
        xml += "<w:tr>"
        for column, text in enumerate(cells):
            if text == ACROSS:
                continue
            rest = [*cells[column + 1 :], ""]
            span = 1 + next(place for place, cell in enumerate(rest) if cell != ACROSS)
            starts = [DOWN] in (below[column : column + 1] for below in rows[row + 1 : row + 2])
            merge = "<w:vMerge/>" if text == DOWN else '<w:vMerge w:val="restart"/>' * starts
            content = _paragraphs("" if text == DOWN else text)
            xml += f'<w:tc><w:tcPr><w:gridSpan w:val="{span}"/>{merge}</w:tcPr>{content}</w:tc>'
        xml += "</w:tr>"
    return f"<w:tbl>{xml}</w:tbl>"


def docx(*blocks):
    """Return the parts of a Word document that hold its paragraphs (texts) and tables (lists of rows)."""
    body = "".join(_paragraphs(b) if isinstance(b, str) else _word_table(b) for b in blocks)
    levels = "".join(
        f'<w:lvl w:ilvl="{depth}"><w:start w:val="1"/><w:numFmt w:val="{style}"/><w:lvlText w:val="{text}"/></w:lvl>'
        for depth, (style, text) in enumerate(
            (("upperRoman", "%1."), ("decimal", "%2"), ("lowerLetter", "%3)"))
        )
    )
    target = io.BytesIO()
    with zipfile.ZipFile(target, "w") as archive:
        archive.writestr(
            "word/document.xml", f"<w:document {NAMESPACE}><w:body>{body}</w:body></w:document>"
        )
        archive.writestr(
            "word/numbering.xml",
            f'<w:numbering {NAMESPACE}><w:abstractNum w:abstractNumId="0">{levels}</w:abstractNum>'
            '<w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num></w:numbering>',
        )
    return target.getvalue()


LETTERHEAD = rows_of(
    "UBND TỈNH A¶CỤM THI ĐUA SỐ 1 | CỘNG HÒA XÃ HỘI CHỦ NGHĨA VIỆT NAM¶Độc lập - Tự do - Hạnh phúc"
)
SIGNATURES = rows_of("Nơi nhận:¶- Các đơn vị; | CỤM TRƯỞNG¶(Ký, đóng dấu)")
FORMATS = {
    "xlsx": xlsx,
    "csv": delimited,
    "csv with commas": lambda rows: delimited(rows, ","),
    "unicode text": lambda rows: delimited(rows, "\t", "utf-16"),
    "pasted": pasted,
    "pasted HTML": html,
    "docx": lambda rows: docx(LETTERHEAD, "PHỤ LỤC", rows, SIGNATURES),
}


def workbook_of(sheets):
    """Return a workbook with the rows of each sheet, by its name. A row may have numbers, and ``None`` for a blank."""
    tables = (
        [["" if one is None else str(one) for one in row] for row in rows]
        for rows in sheets.values()
    )
    return xlsx(*tables, names=list(sheets))
