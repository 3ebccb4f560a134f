"""Lists as workbooks (.xlsx): the blocks of a paper on sheets with the columns of its table; equal content gives equal bytes."""

from __future__ import annotations

import io
import re
from decimal import Decimal
from itertools import accumulate, zip_longest
from typing import TYPE_CHECKING, Any, Final

import xlsxwriter

from services.portal.documents import blocks as a
from services.portal.documents.packing import clean, timeless

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from services.portal.documents.footing import Footing

_LETTER: Final = (64, 96)
"""Widths in millimetres of a sheet without a table: its issuer, and the state with its motto."""
_A4: Final = 9
_MARGINS: Final = {"left": 1.18, "right": 0.79, "top": 0.79, "bottom": 0.79}
"""In inches, 30 and 20 mm as the decree has them."""
_PIXELS: Final = 96 / 25.4
_GAP: Final = 12
_MOST_ON_A_PAGE: Final = 257 * 72 / 25.4 * 1.25
"""In points: what stands between the margins of A4 when it is printed at four fifths."""
_HAND: Final = 55
"""The height in points that a hand needs to sign."""
_RED: Final = "#8B1A1A"
_MOST_DIGITS: Final = 15
_FIGURE: Final = re.compile(r"-?(\d{1,3}(?:\.\d{3})+|\d+)(?:,(\d+))?")


def to_workbook(paper: a.Paper, footing: Footing) -> bytes:
    """The ``.xlsx``; equal bytes for an equal *paper* and *footing*."""
    made = io.BytesIO()
    book = xlsxwriter.Workbook(made, {"in_memory": True})
    # Without a zone, as the library writes any moment as if it were UTC.
    created = paper.made.replace(tzinfo=None)
    book.set_properties({"title": clean(paper.title), "created": created})
    with_table = None
    for number, blocks in enumerate(_sheets(paper.blocks), 1):
        sheet = _Sheet(book, f"Trang {number}", blocks, footing.mark)
        for block in blocks:
            sheet.draw(block)
        sheet.end(footing.lines(paper.source))
        if sheet.has_table:
            with_table = with_table or sheet
    if with_table:
        with_table.open_first()
    book.close()
    return timeless(made.getvalue())


def _sheets(blocks: Iterable[a.Block]) -> Iterator[list[a.Block]]:
    """The blocks of each sheet: an annex begins one, and so does a further table, as its columns are others."""
    current: list[a.Block] = []
    for block in blocks:
        further = isinstance(block, a.Table) and any(isinstance(one, a.Table) for one in current)
        if current and (further or isinstance(block, a.Annex)):
            yield current
            current = []
        current.append(block)
    yield current


class _Sheet:
    """One sheet on its way, from top to bottom."""

    def __init__(self, book: Any, name: str, blocks: Iterable[a.Block], mark: str | None) -> None:
        table = next((one for one in blocks if isinstance(one, a.Table)), None)
        self.has_table = table is not None
        self._widths = tuple(one.width for one in table.columns) if table else _LETTER
        self._book, self._mark = book, mark
        self._row, self._height, self._heading = 0, 0.0, 0
        self._sheet = book.add_worksheet(name)
        for at, width in enumerate(self._widths):
            self._sheet.set_column_pixels(at, at, round(width * _PIXELS))
        self._sheet.set_paper(_A4)
        self._sheet.set_margins(**_MARGINS)
        self._sheet.center_horizontally()
        self._sheet.set_footer(
            '&C&"Times New Roman,Regular"&10' + "\n".join(filter(None, (mark, "Trang &P/&N")))
        )

    def draw(self, block: a.Block) -> None:
        """Add *block* at the end."""
        match block:
            case a.Head():
                self._head(block)
            case a.Notice(text):
                self._text(text, font_size=11, italic=True, font_color=_RED, align="center")
            case a.Title(kind, subject) | a.Annex(kind, subject):
                self._text(kind, bold=True, font_size=14, align="center")
                self._text(subject, bold=True, font_size=14, align="center")
                self._lines(
                    [block.reference] if isinstance(block, a.Annex) else [],
                    italic=True,
                    align="center",
                )
                self._next(_GAP)
            case a.To():
                self._lines(block.lines, align="center")
            case a.Bases():
                self._lines(block.lines, italic=True)
            case a.Heading(text, centred):
                self._text(text, bold=True, align="center" if centred else "left")
            case a.Line(text):
                self._text(text)
            case a.Items():
                self._lines(block.lines)
            case a.Signs(label, texts):
                self._lines((label, *texts))
            case a.Table():
                self._table(block)
            case a.Signatures(places, recipients):
                self._signatures(places)
                if recipients:
                    self._text(a.RECIPIENTS, font_size=12, bold=True, italic=True)
                    self._lines(recipients, font_size=11)

    def end(self, foot: Iterable[str]) -> None:
        """Close the sheet with where its figures come from, and see to its print."""
        self._next(_GAP)
        self._lines(foot, font_size=10, align="center")
        if self._mark:
            self._text(self._mark, font_size=10, bold=True, font_color=_RED, align="center")
        # What runs over by a few lines is printed a little smaller: no signature stands on a page of its own.
        is_short = self._height < _MOST_ON_A_PAGE
        self._sheet.fit_to_pages(1, 1 if is_short else 0)
        if self._heading and not is_short:
            self._sheet.repeat_rows(self._heading)

    def open_first(self) -> None:
        """Show this sheet when the file is opened."""
        self._sheet.activate()

    def _head(self, head: a.Head) -> None:
        plain: dict[str, Any] = {"font_size": 12}
        bold: dict[str, Any] = {"font_size": 12, "bold": True}
        left = [
            *([(head.parent.upper(), plain)] if head.parent else []),
            (head.issuer.upper(), bold),
        ]
        one_line = {"text_wrap": False, "shrink": True}
        right = [
            (a.STATE.upper(), {**bold, **one_line}),
            (a.MOTTO, {"bold": True, "underline": 1, **one_line}),
        ]
        split = self._split(_LETTER[0])
        self._beside(left, right, split)
        about = [] if head.about is None else [(f"V/v {head.about}", plain)]
        self._beside(
            [(head.number, {}), *about], [(head.place, {"italic": True, **one_line})], split
        )
        self._next(_GAP)

    def _signatures(self, places: Sequence[a.Signature]) -> None:
        middle = self._split(sum(self._widths) // 2)
        for first in range(0, len(places), 2):
            self._next(_GAP)
            pair = [_signature(one) for one in places[first : first + 2]]
            # One place alone stands on the right, where who answers for the paper signs.
            left, right = pair if len(pair) > 1 else ([], *pair)
            self._beside(left, right, middle)
        self._next(_GAP)

    def _beside(
        self,
        left: Sequence[tuple[str, dict[str, Any]]],
        right: Sequence[tuple[str, dict[str, Any]]],
        split: int,
    ) -> None:
        """Lines in two halves, the second one from column *split* on."""
        last = len(self._widths) - 1
        for pair in zip_longest(left, right):
            heights = [
                self._put(clean(one[0]), first, end, align="center", **one[1])
                for one, first, end in zip(pair, (0, split), (split - 1, last), strict=True)
                if one is not None
            ]
            self._next(max(heights))

    def _next(self, height: float) -> None:
        """End a row of this height in points."""
        self._sheet.set_row(self._row, height)
        self._height += height
        self._row += 1

    def _split(self, millimetres: int) -> int:
        """The column that begins nearest to *millimetres* from the left."""
        begins = list(accumulate(self._widths))[:-1]
        return 1 + min(range(len(begins)), key=lambda at: abs(begins[at] - millimetres))

    def _table(self, table: a.Table) -> None:
        self._text(table.caption, bold=True, align="center")
        head = self._format(border=1, bold=True, font_size=12, align="center")
        for at, column in enumerate(table.columns):
            self._sheet.write_string(self._row, at, clean(column.heading), head)
        self._heading = self._row
        # Bold letters are wider than others of their size.
        self._next(max(_height(one.heading, one.width, 13) for one in table.columns))
        for row in table.rows:
            for at, (column, text) in enumerate(zip(table.columns, row, strict=True)):
                self._cell(at, clean(text), figures=column.figures)
            heights = (
                _height(text, width, 12) for text, width in zip(row, self._widths, strict=True)
            )
            self._next(max(heights))
        self._next(_GAP)

    def _cell(self, at: int, text: str, *, figures: bool) -> None:
        look = {"border": 1, "font_size": 12, "align": "center" if figures else "left"}
        number = _number(text) if figures else None
        if number is None:
            self._sheet.write_string(self._row, at, text, self._format(**look))
        else:
            style = self._format(**look, num_format=number[1])
            self._sheet.write_number(self._row, at, float(number[0]), style)

    def _lines(self, texts: Iterable[str], **look: Any) -> None:
        for text in texts:
            self._text(text, **look)

    def _text(self, text: str, **look: Any) -> None:
        """A paragraph over the whole width."""
        self._next(self._put(clean(text), 0, len(self._widths) - 1, **look))

    def _put(self, text: str, first: int, last: int, height: int = 0, **look: Any) -> float:
        """Write over the columns from *first* to *last* of this row; the height that it needs in points."""
        style = self._format(**look)
        if last > first:
            self._sheet.merge_range(self._row, first, self._row, last, "", style)
        self._sheet.write_string(self._row, first, text, style)
        size, room = look.get("font_size", 13), sum(self._widths[first : last + 1])
        return max(_height("" if "shrink" in look else text, room, size), height)

    def _format(self, **look: Any) -> Any:
        usual = {
            "font_name": "Times New Roman",
            "font_size": 13,
            "text_wrap": True,
            "valign": "top",
        }
        return self._book.add_format({**usual, **look})


def _signature(one: a.Signature) -> list[tuple[str, dict[str, Any]]]:
    return [
        *((role.upper(), {"bold": True}) for role in one.roles),
        (one.hand, {"font_size": 12, "italic": True}),
        *[(a.DOTS, {"valign": "bottom", "height": _HAND})] * one.names,
    ]


def _height(text: str, width: int, size: int) -> float:
    """
    The height in points that *text* takes over *width* millimetres.

    It is worked out here, since no program fits a row to merged cells, and not every one to others.
    """
    room = width * 72 / 25.4 / size - 0.3
    lines, taken = 1, 0.0
    for word in text.split(" "):
        needed = sum(map(_width, word))
        if taken and taken + needed > room:
            lines, taken = lines + 1, 0.0
        lines += int(needed / room)
        taken += needed % room + _width(" ")
    return lines * size * 1.25


def _width(letter: str) -> float:
    """About how wide a letter is in Times New Roman, as a part of its size."""
    if letter in " .,;:()/-'ijltI":
        return 0.29
    return 1.0 if letter == "…" else 0.69 if letter.isupper() else 0.46


def _number(text: str) -> tuple[Decimal, str] | None:
    """The number that a paper writes as *text*, and the format in which a sheet shows it so; none for other text."""
    found = _FIGURE.fullmatch(text)
    if found is None or len(re.sub(r"\D", "", text)) > _MOST_DIGITS:
        return None
    whole, places = found[1], found[2] or ""
    shown = ("#,##0" if "." in whole else "0") + ("." + "0" * len(places) if places else "")
    return Decimal(text.replace(".", "").replace(",", ".")), shown
