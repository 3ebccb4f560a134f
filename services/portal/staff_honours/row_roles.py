"""The rows of a staff table that are about somebody, told from its headings by the style of their ordinal numbers."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final, NamedTuple

from services.portal.importing.account import BY_USER, SIGNATURE
from services.portal.importing.answers import HEADING, IGNORE, ITEM, TOTAL
from services.portal.importing.captions import read_caption
from services.portal.importing.heading_fields import field_options, heading_key
from services.portal.importing.numbering import ROW_NUMBER, split_number
from services.portal.importing.prose import CHANGE, is_label
from services.portal.staff_honours import columns
from services.portal.staff_honours.implied_fields import is_division
from services.portal.staff_honours.layout import Layout, has_persons
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.words.codes import Word
lazy from services.portal.importing.cells import Cell
lazy from services.portal.importing.tables import Row, Table
lazy from services.portal.staff_honours.title_names import TitleNames

_TOTAL: Final = re.compile(
    r"(?:tổng|cộng)(?:(?: cộng| số)?\W*\d| \D*\d+ (?:người|cá nhân|đồng chí)\W*$)", re.IGNORECASE
)
_FOOTNOTE: Final = re.compile(r"\(?\*|\(\d\)|.*[:=] ?\S")
_STATUS: Final = re.compile(r"\b(?:nghỉ|hưu|đã|đề nghị|đăng ký)\b", re.IGNORECASE)
_EMPTY: Final = Word("Dòng tổng, dòng trống", "A total or an empty row")
_DIVISION: Final = "phong"
_GROUP: Final = "nhom"
_COLLECTIVES: Final = "tap-the"
_OF_KIND: Final = {"tap the": _COLLECTIVES, "ca nhan": _GROUP}
_GROUPS: Final = {
    _DIVISION: Word("Thuộc phòng, ban này", "Belong to this division"),
    _GROUP: Word("Vẫn xét; đây không phải tên phòng, ban", "Count; this is no division"),
    _COLLECTIVES: Word("Là các tập thể", "Are divisions themselves"),
    IGNORE: Word("Bỏ qua, không xét", "Are left out"),
}


class _Line(NamedTuple):
    """A row with its cells other than the number, and the style of that number: ``1``, ``1.1``, ``A``, ``a`` or ``-``."""

    row: Row
    texts: list[Cell]
    style: str


class Section(NamedTuple):
    style: str
    name: str
    meaning: str


def item_rows(
    layout: Layout, titles: TitleNames, sections: list[Section], *, is_own: bool
) -> Iterator[tuple[Row, str | None]]:
    """
    Yield each row that is about somebody, with the division that its headings name, or ``None`` if it is a division itself.

    *sections* keeps the open headings. A list that *is_own* has no other rows.
    """
    table = layout.table
    rows = (
        replace(row, is_heading=True) if row.index in table.fillers else row for row in table.body
    )
    lines = [line for row in rows if (line := _line(row, is_own=is_own))]
    full = [line for line in lines if line.texts[1:]]
    usual = _usual_style(table, full if len(full) * 2 >= len(lines) else lines)
    for line, following in zip(lines, [*lines[1:], None], strict=False):
        row = line.row
        if row.is_heading or row.is_data or is_own or _is_further(row):
            role = HEADING if row.is_heading else ITEM
        else:
            role = _role(layout, line, following, usual, is_bare=not full)
        if role == HEADING:
            styled = [section.style for section in sections]
            depth = styled.index(line.style) if line.style in styled else len(styled)
            sections[depth:] = [_section(line, titles)]
        elif role == ITEM and not row.is_data and any(s.meaning == IGNORE for s in sections):
            row.ignore(BY_USER)
        elif role == ITEM and any(s.meaning == _COLLECTIVES for s in sections):
            yield row, None
        elif role == ITEM:
            yield row, next((s.name for s in sections[::-1] if s.meaning == _DIVISION), "")


def _usual_style(table: Table, lines: Sequence[_Line]) -> str:
    """Return the style in which a table numbers its persons. A short part of a list may have more headings than persons."""
    is_part = table.previous or any(
        other.previous is table for other in table.account.tables.values()
    )
    if is_part:
        lines = [line for line in lines if line.texts[1:] or not line.style.isalpha()]
    styles = Counter(line.style for line in lines)
    return max(styles, key=lambda style: (styles[style], style == "1"), default="")


def _is_further(row: Row) -> bool:
    """Return whether a row is under a merged name, where even one figure alone is a fact about that person."""
    return row.cell(columns.NAME, inherit=True) != row.cell(columns.NAME)


def _line(row: Row, *, is_own: bool) -> _Line | None:
    """Return a row's texts and numbering, or set it aside if it is a total, empty, or a line of explanation."""
    filled, number = row.filled, row.number
    texts = [cell for cell in filled if not ROW_NUMBER.fullmatch(cell.text) or cell.text != number]
    is_given = row.is_data or row.is_heading or is_own or _is_further(row)
    words = next((cell.text for cell in texts if not ROW_NUMBER.fullmatch(cell.text)), "")
    is_empty = not (words or row.cell(columns.CODE).text or row.cell(columns.NAME).text)
    if row.is_total or (
        not is_given and (is_empty or (_TOTAL.match(words) and not row.has_next_number))
    ):
        row.ignore(_EMPTY)
        if texts:
            row.leave_total_unread()
        return None
    parts = split_number("", number or (words if len(texts) == 1 else "")).parts
    first = parts[0][0] if parts else ""
    style = "1" if first.isdecimal() else "A" if first.isupper() else "a" * first.isalpha() or first
    if len(filled) == 1 and not is_given:
        is_legend = row.table.account.marks.get(filled[0].position, SIGNATURE) is None
        is_note = style != "A" and _FOOTNOTE.match(words) and not is_label(words, ())
        if is_legend or is_note:
            row.ignore(SIGNATURE)
            return None
    return _Line(row, texts or filled, "1" if number.isdecimal() else style + ".1" * len(parts[1:]))


def _role(layout: Layout, line: _Line, following: _Line | None, usual: str, *, is_bare: bool) -> str:  # fmt: skip
    """Return a row's role, or an empty string while it is in doubt. A table that *is_bare* has nothing but names."""
    row, cell, style = line.row, line.texts[0], line.style
    text = quoted(cell.single_line_text)
    if usual and not style and line.texts[1:] and row.index - 1 in row.table.totals:
        vi = f"Dòng “{text}” không có số thứ tự và nằm dưới dòng tổng."
        en = f"The row “{text}” has no ordinal number and follows a total."
        row.doubt_role(cell.problem(vi, en), "" if row.cell(columns.NAME).text.istitle() else TOTAL)
        return ""
    if line.texts[1:]:
        if style in {usual, ""} or row.has_next_number or (style != "A" and not layout.is_list):
            return ITEM
        vi = f"Dòng “{text}” được đánh số khác các dòng còn lại."
        en = f"The row “{text}” is numbered in another style than the others."
        row.doubt_role(cell.problem(vi, en), HEADING if style == "A" else ITEM)
        return ""
    is_name = row.table.meanings.get(cell.column, "").startswith(columns.NAME.key)
    opens = following is not None and following.row.number.rstrip(".)") in {"1", "01", f"{row.number}.1"}  # fmt: skip
    is_counted = row.has_next_number and not (opens and has_persons(row.table))
    if is_counted or (style == usual and is_name and (is_bare or not has_persons(row.table))):
        return ITEM
    if following and style[:1] != "1" and (style not in {usual, ""} or (opens and not style)):
        return HEADING
    if style == usual and is_name and not layout.is_list and cell.text.istitle():
        return ITEM
    vi = f"Dòng này chỉ có “{text}”. Đây là một người hay một đề mục?"
    en = f"This row has only “{text}”. Is it a person or a heading?"
    may_be_person = is_name and style == usual and not opens
    row.doubt_role(
        cell.problem(vi, en),
        _likely_role(cell.text, may_be_person=may_be_person, is_last=not following),
    )
    return ""


def _likely_role(text: str, *, may_be_person: bool, is_last: bool) -> str:
    """Return the role to fill in for a row with one text, or nothing if any other than an item might lose a person."""
    if may_be_person:
        return ITEM if text.istitle() else ""
    return "" if is_last else HEADING


def _section(line: _Line, titles: TitleNames) -> Section:
    """Use a row as a heading, and offer the choice of what it says about the rows below."""
    row, cell, account = line.row, line.texts[0], line.row.table.account
    row.use_as_heading()
    # A count or a class beside a heading is not read.
    account.marks.update((other.position, BY_USER) for other in line.texts[1:])
    account.leave_headings_unread(line.texts[1:])
    name = read_caption(cell.text).name
    key = heading_key(row)
    options = _GROUPS | field_options(row.table)
    options.pop(columns.DIVISION.key, None)
    filled = row.table.fillers.get(row.index)
    if filled or not (CHANGE.search(cell.text) or _STATUS.search(cell.text)):
        problem = cell.problem("Các dòng dưới đề mục này", "The rows below this heading")
        meaning = account.assume(
            problem, options, filled or _OF_KIND.get(normalise_words(name), _DIVISION), key
        )
        is_understood = filled or is_division(name) or not row.table.unknown_words(name)
        if not (is_understood or key in account.answers):
            account.leave_headings_unread([cell])
        is_collective = (
            filled and titles.find("division", name) and not titles.find("individual", name)
        )
        return Section(line.style, name, _COLLECTIVES if is_collective else meaning)
    problem = cell.problem(
        f"Đề mục “{quoted(name)}” có thể nói rằng các dòng dưới nó không thuộc diện xét. Các dòng đó:",
        f"The heading “{quoted(name)}” may say that the rows below it do not count. Those rows:",
    )
    return Section(line.style, name, account.ask(problem, options, key, "") or IGNORE)
