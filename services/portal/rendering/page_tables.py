"""The tables of a page read back as rows, so that each of them is a file without a writer of its own."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from datetime import date, datetime, time
from decimal import Decimal
from html.parser import HTMLParser
from typing import TYPE_CHECKING, Final

from services.portal.rendering.speech import NOTHING

if TYPE_CHECKING:
    from services.reporting.spreadsheets import Cell

_CELLS: Final = ("th", "td")
_LINES: Final = ("br", "li", "p")
_UNREAD: Final = "summary"
"""What folds a list away says how long it is; in a file the list stands open."""
_READ: Final = "told"
"""The class of a summary that is itself what somebody wrote."""
_ENTRY: Final = re.compile(r"(?:mục|entry)\N{NO-BREAK SPACE}([0-9]+)")
_NUMBER: Final = {
    "vi": re.compile(r"-?[0-9]{1,3}(?:\.?[0-9]{3})*(?:,[0-9]+)?(?: đồng)?"),
    "en": re.compile(r"-?[0-9]{1,3}(?:,?[0-9]{3})*(?:\.[0-9]+)?(?: đồng)?"),
}
_DAY: Final = re.compile(
    r"(?:([0-9]{2})/([0-9]{2})/([0-9]{4})|([0-9]{4})-([0-9]{2})-([0-9]{2}))(?: ([0-9]{2}):([0-9]{2}))?"
)


@dataclass(slots=True)
class PageTable:
    """A table as its page shows it: caption, headings, and rows of texts, numbers, days and moments."""

    caption: str = ""
    head: list[str] = field(default_factory=list)
    rows: list[list[Cell]] = field(default_factory=list)


def tables_in(html: str) -> list[PageTable]:
    """The tables of a page in their order."""
    reader = _Reader()
    reader.feed(html)
    reader.close()
    return reader.tables


def value_of(shown: str, kind: str, language: str) -> Cell:
    """
    What a cell says, as a program takes it: the way back from what ``Speech`` writes.

    *kind* is the cell's class: only figures (``n``) and days (``day``) are read as such, all other text stays text.
    """
    if shown in ("", NOTHING):
        return None
    if kind == "n":
        if entry := _ENTRY.fullmatch(shown):
            return int(entry[1])
        if _NUMBER[language].fullmatch(shown):
            thousands, point = (",", ".") if language == "en" else (".", ",")
            plain = shown.removesuffix(" đồng").replace(thousands, "").replace(point, ".")
            return Decimal(plain) if "." in plain else int(plain)
    if kind == "day" and (day := _DAY.fullmatch(shown)):
        return _time(day)
    return shown


def _time(found: re.Match[str]) -> date:
    there = [int(part) for part in found.groups() if part is not None]
    year, month, day = there[:3] if found[4] else reversed(there[:3])
    on = date(year, month, day)
    return datetime.combine(on, time(there[3], there[4])) if found[7] else on


class _Reader(HTMLParser):
    """Reads pages that this site has made: well-formed, and no table within another."""

    def __init__(self) -> None:
        super().__init__(convert_charrefs=True)
        self.tables: list[PageTable] = []
        self._language = "vi"
        self._open: list[str] = []
        self._kind = ""
        self._text: list[str] | None = None

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = dict(attrs)
        if tag == "html":
            self._language = given.get("lang") or "vi"
        elif tag == "table":
            self.tables.append(PageTable())
        elif tag == "tr" and "tbody" in self._open:
            self.tables[-1].rows.append([])
        elif tag in (*_CELLS, "caption"):
            self._text = []
            self._kind = next((one for one in (given.get("class") or "").split()), "")
        elif tag in _LINES and self._text is not None:
            self._text.append("\n")
        if tag in ("tbody", _UNREAD):
            self._open.append("" if given.get("class") == _READ else tag)

    def handle_endtag(self, tag: str) -> None:
        if tag in ("tbody", _UNREAD):
            self._open.pop()
        if self._text is None or tag not in (*_CELLS, "caption"):
            return
        lines = (re.sub(r"[ \t]+", " ", line).strip() for line in "".join(self._text).split("\n"))
        shown = "\n".join(line for line in lines if line)
        self._text = None
        table = self.tables[-1]
        if tag == "caption":
            table.caption = shown
        elif "tbody" in self._open:
            table.rows[-1].append(value_of(shown, self._kind, self._language))
        else:
            table.head.append(shown.replace("\n", ", "))

    def handle_data(self, data: str) -> None:
        if self._text is not None and _UNREAD not in self._open:
            # Line breaks of the template are spaces; those of the table stand for themselves.
            self._text.append(data.replace("\n", " "))
