"""
The tables that a page offers for download, and their names and numbers.

A template names each table that it offers, and its links use that name. The numbered addresses of earlier
releases are defined here, so a page can add and move tables without changing them.
"""

from __future__ import annotations

import re
from collections import Counter
from decimal import Decimal
from typing import TYPE_CHECKING, Final, NamedTuple, Protocol

from fastapi.responses import HTMLResponse

from services.portal.core.rendering.formatting import NOTHING

if TYPE_CHECKING:
    from collections.abc import Sequence

    from services.portal.core.rendering.fragments import Fragment
    from services.reporting.spreadsheets import Cell

_YEAR_TASKS: Final = "tien-do|cham-cheo|xep-hang|phan-viec|diem"
NUMBERED: Final = {
    "audit.html": "ma-bam tu-kiem",
    "authority_home.html": "cum",
    "awards.html": "khen-thuong dot-xuat hoi-dong",
    "ballot.html": "ket-qua bieu-quyet ma-tra-cuu kiem-phieu",
    "ballots.html": "bo-phieu sap-mo gioi-thieu",
    "board.html": "tien-do moc su-kien",
    "cluster.html": "lanh-dao thanh-vien",
    "decided_results.html": "khen-thuong xep-hang",
    "dossiers.html": "ho-so",
    "home_tables.html": "nam su-kien",
    "inspections.html": "han-che",
    "open_data.html": "bang",
    "open_data_table.html": "cot",
    "parked.html": "de-rieng",
    "pledge.html": "chu-ky ket-qua",
    "ranking.html": "xep-hang dieu-kien",
    "record_list.html": "nhap-thay",
    "refused.html": "tu-choi",
    "registry_clusters.html": "cum",
    "registry_keys.html": "khoa",
    "registry_rules.html": "quy-dinh",
    "registry_units.html": "don-vi",
    "search.html": "su-kien",
    "statistics.html": "tong-hop co-quan",
    "timeline.html": "su-kien",
    "unit.html": "ket-qua nhap-tu-ho-so ten thay-doi cum dai-dien",
    "unit_year.html": "diem thuong-tru kien-nghi",
    "units.html": "don-vi",
    "unit_home.html": _YEAR_TASKS,
    "year_progress.html": _YEAR_TASKS,
    "year_tab.html": "quy-che|bao-cao|diem|hoi-nghi",
}
"""
The tables that have a number, by template and in the order of their numbers. Never change an entry.

A table without data is not counted. Names joined by ``|`` are repeated in a loop, and count in its order.
"""


class FileTable(NamedTuple):
    """A table as it is downloaded; ``sheet_title`` is the lines above it in its workbook."""

    caption: str
    head: list[str]
    rows: list[list[Cell]]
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
    """A page that knows its template and its tables."""

    def __init__(self, html: str, template: str, downloads: PageDownloads) -> None:
        super().__init__(html)
        self.template, self.downloads = template, downloads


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


def numbered_downloads(template: str, names: Sequence[str]) -> dict[str, str]:
    """Return the name that each number stands for, given the *names* of the tables that a page has."""
    ordered = (
        name
        for group in NUMBERED.get(template, "").split()
        for name in names
        if re.fullmatch(rf"({group})(-[0-9]+)?", name)
    )
    return {str(number): name for number, name in enumerate(ordered, 1)}
