"""
Tables as typed rows, from which both a page and its downloads are written.

A template declares one with ``ui.data_table``, and builds its cells from ``s`` and ``html``.
"""

from collections.abc import Mapping, Sequence
from typing import Any, Final, Literal

from services.portal.core.rendering.column_groups import MAX_PHONE_COLUMNS, column_groups
from services.portal.core.rendering.downloads import FileTable, file_text, file_value
from services.portal.core.rendering.fragments import Fragment, Part, element, join, split_remarks
lazy from services.reporting.read_models.spreadsheets import Cell

Kind = Literal["text", "number", "date"]
_CSS_CLASSES: Final = {"text": "", "number": "n", "date": "day"}


class Column:
    """
    A column of a table. A download has numbers and dates as such only in columns of their *kind*.

    *on_page* and *in_file* say where the column appears. With *labelled*, a phone repeats the heading in each
    cell of a stacked table. Other arguments are HTML attributes of the column's cells.
    """

    def __init__(
        self,
        heading: Part,
        kind: Kind = "text",
        *,
        on_page: bool = True,
        in_file: bool = True,
        labelled: bool = False,
        **attributes: object,
    ) -> None:
        self.heading, self.kind = _content(heading), kind
        self.on_page, self.in_file = on_page, in_file
        label = self.heading.text if labelled else None
        self.attributes: dict[str, object] = {
            "scope": None,
            "class": _CSS_CLASSES[kind],
            "data-head": label,
        }
        self.attributes |= attributes

    @classmethod
    def number(cls, heading: Part, **options: Any) -> Column:
        """Return a column of numbers."""
        return cls(heading, "number", **options)

    @classmethod
    def date(cls, heading: Part, **options: Any) -> Column:
        """Return a column of dates or timestamps."""
        return cls(heading, "date", **options)

    @classmethod
    def row_heading(cls, heading: Part, **options: Any) -> Column:
        """Return the column of text that names each row."""
        return cls(heading, scope="row", **options)


class TableCell:
    """A cell with HTML attributes of its own, which replace those of its column."""

    def __init__(self, *parts: Part, **attributes: object) -> None:
        self.content, self.attributes = _content(parts), attributes
        self.parts = parts


class PageTable:
    """
    A table that can be downloaded; *sheet_title* is the lines above it in its workbook.

    A text stands for a column of text. A column that is undefined is left out together with its cells.
    """

    def __init__(
        self,
        caption: str,
        columns: Sequence[Column | str | None],
        sheet_title: str = "",
        *,
        english: bool = False,
    ) -> None:
        self._english = english
        self._caption, self._sheet_title = caption, sheet_title
        self._columns = [Column(one) if isinstance(one, str) else one for one in columns]
        self._rows: list[tuple[list[tuple[Column, TableCell]], Mapping[str, object]]] = []

    def add_row(self, *cells: Part | TableCell, **attributes: object) -> None:
        """Add a row with its HTML attributes. It has a cell for each column, unless its last cell has a ``colspan``."""
        given = [cell if isinstance(cell, TableCell) else TableCell(cell) for cell in cells]
        pairs = zip(self._columns, given, strict="colspan" not in given[-1].attributes)
        self._rows.append(([(column, cell) for column, cell in pairs if column], attributes))

    def page_headings(self) -> list[tuple[Fragment, str]]:
        """Return the headings that a page shows, each with its CSS class."""
        shown = (column for column in self._columns if column and column.on_page)
        return [(column.heading, "n" if column.kind == "number" else "") for column in shown]

    @property
    def needs_cards(self) -> bool:
        """Whether the table is too wide for a phone, which then shows each row as a card."""
        return len(self.page_headings()) > MAX_PHONE_COLUMNS

    def page_rows(self, *, as_cards: bool = False) -> list[Fragment]:
        """Return the rows as a page shows them. For cards, each cell repeats its column's heading."""
        rows = []
        for cells, attributes in self._rows:
            # The space separates cells that a phone shows side by side in one line.
            shown = [
                [_page_cell(column, cell, is_labelled=as_cards), " "]
                for column, cell in cells
                if column.on_page
            ]
            rows.append(element("tr", shown, **attributes))
        return rows

    def print_groups(self) -> list[PageTable]:
        """Return the tables that are printed in place of this one, or nothing if it fits on a sheet."""
        shown = [column for column in self._columns if column and column.on_page]
        named = next((at for at, column in enumerate(shown) if column.attributes["scope"]), 0)
        groups = []
        for places in column_groups(len(shown), named + 1):
            columns = [shown[place] for place in places]
            group = PageTable(self._caption, columns)
            for cells, attributes in self._rows:
                kept = [(column, cell) for column, cell in cells if column in columns]
                group._rows.append((kept, {**attributes, "id": None}))
            groups.append(group)
        return groups

    def file_table(self) -> FileTable:
        """Return the table as it is downloaded."""
        head = [
            file_text(column.heading).replace("\n", ", ")
            for column in self._columns
            if column and column.in_file
        ]
        pairs = [
            [_file_cell(column, cell) for column, cell in cells if column.in_file]
            for cells, _ in self._rows
        ]
        rows = [[value for value, _ in row] for row in pairs]
        remarks = [[remark for _, remark in row] for row in pairs]
        table = FileTable(file_text(join(self._caption)), head, rows, self._sheet_title)
        return table.with_remarks(remarks, english=self._english)


def _file_cell(column: Column, cell: TableCell) -> tuple[Cell, str]:
    """Return a cell's value and its remark."""
    is_typed = column.kind != "text"
    value, remark = split_remarks(cell.parts)
    return file_value(join(value), is_typed=is_typed), file_text(join(remark))


def _page_cell(column: Column, cell: TableCell, *, is_labelled: bool) -> Fragment:
    attributes = {**column.attributes, **cell.attributes}
    if is_labelled and not attributes["scope"] and "colspan" not in attributes:
        attributes["data-head"] = column.heading.text or None
    return element("th" if attributes["scope"] else "td", cell.content, **attributes)


def _content(part: Part) -> Fragment:
    content = join(part)
    if content.text is None:
        message = f"A download cannot have {content!r}. Make the cell a list of fragments, without macros or `~`."
        raise TypeError(message)
    return content
