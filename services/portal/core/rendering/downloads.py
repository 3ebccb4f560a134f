"""The tables that a page offers for download. A template names each of them, and its links use that name."""

import re
from collections import Counter
from collections.abc import Sequence
from decimal import Decimal
from typing import NamedTuple, Protocol

from fastapi.responses import HTMLResponse

from services.portal.core.rendering.formatting import NOTHING
lazy from services.portal.core.rendering.fragments import Fragment
lazy from services.reporting.read_models.spreadsheets import Cell


class FileTable(NamedTuple):
    """A table as it is downloaded; ``sheet_title`` is the lines above it in its workbook."""

    caption: str
    head: list[str]
    rows: "list[list[Cell]]"  # noqa: UP037 - defining the class would import XlsxWriter
    sheet_title: str = ""

    def with_remarks(self, remarks: Sequence[Sequence[str]], *, english: bool) -> FileTable:
        """Return the table with a further column for each column that has any of the *remarks*, which are given by row and cell."""
        places = sorted({place for row in remarks for place, text in enumerate(row) if text})
        if not places:
            return self
        width = max(len(self.head), *map(len, self.rows))
        rows = []
        for values, texts in zip(self.rows, remarks, strict=True):
            by_place = dict(enumerate(texts))
            padding = [None] * (width - len(values))
            rows.append([*values, *padding, *(by_place.get(place) or None for place in places)])
        word = "Remark" if english else "Ghi chú"
        added = [f"{word}: {name}" for place, name in enumerate(self.head) if place in places]
        return self._replace(head=[*self.head, *added], rows=rows)


class Downloadable(Protocol):
    """A table of a page. It is converted only if its download is requested."""

    def file_table(self) -> FileTable:
        """Return the table as it is downloaded."""


class PageDownloads:
    """The tables of one page by name, which its template adds, and the address of the page that continues them."""

    def __init__(self) -> None:
        self.tables: dict[str, Downloadable] = {}
        self.next_page: str | None = None
        self._uses: Counter[str] = Counter()

    def add(self, name: str, table: Downloadable) -> str:
        """Add a table and return its name. A repeated name gets the suffix ``-2``, ``-3`` and so on."""
        self._uses[name] += 1
        unique = name if self._uses[name] == 1 else f"{name}-{self._uses[name]}"
        self.tables[unique] = table
        return unique

    def continue_at(self, url: str) -> str:
        """Note that the tables continue on the page at *url*, and return it for the link."""
        self.next_page = url
        return url


class RenderedPage(HTMLResponse):
    """A page that knows its tables."""

    def __init__(self, html: str, downloads: PageDownloads) -> None:
        super().__init__(html)
        self.downloads = downloads


def file_text(content: Fragment) -> str:
    """Return the text of *content* without empty lines and repeated spaces."""
    lines = (re.sub(r"[ \t]+", " ", line).strip() for line in (content.text or "").split("\n"))
    return "\n".join(filter(None, lines))


def file_value(content: Fragment, *, is_typed: bool) -> Cell:
    """Return a cell's number or date if it has one and *is_typed*, or else its text. A dash is an empty cell."""
    value = content.value
    if value is None or not is_typed:
        text = file_text(content)
        return None if text in ("", NOTHING) else text
    return int(value) if isinstance(value, Decimal) and value.as_tuple().exponent == 0 else value
