"""The cells and tables in which a year's facts are shown and edited."""

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import time
from decimal import Decimal
from itertools import compress
from typing import Any, Final, Literal, NamedTuple

from pydantic import ValidationError

from services.portal.core.forms.thresholds import INVALID_SHARE, parse_proportion
from services.portal.core.rendering.column_groups import MAX_PHONE_COLUMNS, column_groups
from thidua.contracts.base import Deadline, EvidenceV3
from thidua.excel.cells import CellFaultError, day_of, number_of, text_of, whole_of
from thidua.text import display_date
from thidua.words.codes import Word
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from thidua.contracts import EventData

Kind = Literal[
    "line", "text", "number", "whole", "day", "time", "share", "yes", "choice", "file", "data"
]
"""A ``file`` is a stored file's description, and ``data`` a JSON value that an import supplies."""
NO_OPTIONS: Final[Mapping[str, str]] = frozendict()
YES: Final = "yes"
_BARE_SHARE: Final = re.compile(r"[\d\s/%]+")
_COMPARISONS: Final = {"at-least": "≥", "more-than": ">", None: ""}
_TIME: Final = re.compile(
    r"(\d{1,2})(?: ?(?::|h|g|giờ) ?(\d{1,2})?(?::00| ?phút)?)? ?(am|pm|sa|ch)?"
)
_ANSWERS: Final = {
    **dict.fromkeys((YES, "y", "true", "1", "x", "✓", "✔", "☑", "có", "co", "đúng", "đồng ý"), True),
    **dict.fromkeys(("no", "n", "false", "0", "-", "–", "—", "☐", "không", "khong", "sai", "chưa", "không đồng ý")),
}  # fmt: skip
"""The words for a ticked and an empty box, in lower case."""
_NO_TEXT: Final = Word(
    "Hãy gõ lại bằng phông Unicode, không có ký tự lạ.",
    "Type it again in Unicode, without control characters.",
)
EXPECTED: Final[Mapping[Kind, Word]] = {
    "line": _NO_TEXT,
    "text": _NO_TEXT,
    "number": Word("Hãy ghi một số, ví dụ 97,5 hoặc 1000.", "Enter a number, such as 97.5 or 1000."),
    "whole": Word("Hãy ghi một số nguyên.", "Enter a whole number."),
    "day": Word("Hãy ghi ngày/tháng/năm, ví dụ 20/3/2025.", "Enter day/month/year, such as 20/3/2025."),
    "time": Word("Hãy ghi giờ, ví dụ 08:00.", "Enter a time, such as 08:00."),
    "share": Word(*INVALID_SHARE),
    "yes": Word("Hãy ghi Có hoặc Không.", "Enter Yes or No."),
    "choice": Word("Hãy chọn trong danh sách.", "Choose from the list."),
    "file": Word("Tệp chưa gửi được. Hãy chọn lại tệp, hoặc bỏ tệp này.", "The file was not sent. Choose it again, or remove it."),
    "data": Word("Hãy nhập lại từ tệp.", "Import the file again."),
}  # fmt: skip
"""What to tell a user whose text is not of the cell's kind."""


@dataclass(frozen=True, slots=True)
class Cell:
    """
    One value of a year. A cell without a ``key`` only displays its ``text``.

    A cell is immutable, so planning and layout cannot change it. The editor holds its error, if it has one.
    """

    text: str = ""
    """The text with the draft applied."""
    kind: Kind = "line"
    key: str = ""
    label: str = ""
    recorded_text: str = ""
    value: Any = None
    """The parsed text. It is ``None`` for a blank, and the recorded value if the text is invalid."""
    options: Mapping[str, str] = field(default_factory=lambda: NO_OPTIONS)
    placeholder: str = ""
    note: str = ""
    url: str = ""
    button: tuple[str, str] | None = None
    """The label and the address of what the signer can do about the value, other than editing it."""
    lock_reason: str = ""
    """Why the signer cannot change the value, or empty if it can."""
    recorded_item: RecordedItem[EventData] | None = None
    is_changed: bool = False
    is_assumed: bool = False
    """Whether its value, or the placeholder that stands for a blank, is neither the user's nor the log's."""
    needs_tick: bool = True
    """False if an assumed value only repeats what was typed or signed before, or states nothing."""
    assumption: str = ""
    """What the signer states by accepting an assumed value, if that needs a tick apart from its tab's."""
    deadline: Deadline | None = None
    """The deadline of the step that it dates. A date that misses it is never assumed."""
    declined_text: str = ""
    """The suggested text, if the user cleared it or put the recorded one back."""
    needs_event: bool = True
    """False if its value takes effect although no fact lists it, as a template's does through what it suggests."""
    is_prose: bool = False
    """Whether a ``line`` holds sentences, so that pasted paragraphs stay in it, as they do in any ``text``."""
    measure: str | None = None
    """The unit of a measured ``number``. Such a figure can be negative, and can be typed with its unit."""
    comparison: str = ""
    """The sign of a recorded ``share``, which applies to any text that is a bare fraction."""
    is_copy: bool = False
    """Whether it takes the value of another cell, its source, while it is blank. The other fields are for copies."""
    source_label: str = ""
    followed_key: str = ""
    """The source's key, while the copy has its value."""
    recorded_copy_text: str = ""
    is_set_apart: bool = False
    """Whether it differs from its source in the log."""
    changes_with_source: bool = False

    def display(self, text: str) -> str:
        """Return a text of this cell as a reader sees it."""
        if self.kind == "yes":
            return "✓" if text else ""
        if self.kind == "file" and text:
            return "📎"
        if self.comparison and _BARE_SHARE.fullmatch(text):
            return f"{self.comparison} {text}"
        return self.options.get(text, "" if self.kind == "data" else text)


class Threshold(NamedTuple):
    """The value of a ``share`` cell. ``op`` is ``None`` for a bare fraction, which keeps each rule's comparison."""

    num: int
    den: int
    op: str | None = "at-least"

    @property
    def sign(self) -> str:
        """The comparison's symbol, or an empty string for a bare fraction."""
        return _COMPARISONS[self.op]


class ErrorMessage(NamedTuple):
    """Why a cell's value cannot be signed."""

    text: str
    refusal_code: str = ""
    is_conflict: bool = False
    is_unparsable: bool = False


class Heading(NamedTuple):
    """A column's heading."""

    text: str
    span: int = 1
    url: str = ""
    offers_fill_down: bool = False
    is_wide_only: bool = False


class Row(NamedTuple):
    heading: str
    cells: Sequence[Cell]
    style: Literal["", "section", "total"] = ""
    hint: str = ""
    skips_fill_down: bool = False


class Page(NamedTuple):
    """Some of the units of a wide table, which are shown together."""

    name: str
    label: str
    units: Sequence[str]
    is_current: bool


class Table(NamedTuple):
    """
    A table of a tab. One without ``headings`` is a list of labelled fields.

    ``links`` are labels and addresses, such as that of the import that fills the table.
    """

    title: str
    rows: Sequence[Row]
    headings: Sequence[Sequence[Heading]] = ()
    note: str = ""
    links: Sequence[tuple[str, str]] = ()
    unit_choice: str | None = None
    """The selected option, if the user can choose whose columns to see."""
    download: str = ""
    """The name of its download. The default is its tab's, with a number from the second table on."""
    is_folded: bool = False
    pages: Sequence[Page] = ()

    def card_labels(self) -> list[str]:
        """Return each column's heading if a phone shows the rows as cards, or else nothing. The score grid has its own layout."""
        rows = ([one.text for one in row for _ in range(one.span)] for row in self.headings)
        labels = [", ".join(filter(None, texts)) for texts in zip(*rows, strict=False)]
        return labels if len(labels) > MAX_PHONE_COLUMNS and self.unit_choice is None else []

    def print_groups(self) -> list[Table]:
        """
        Return the tables that are printed in place of this one, or nothing if it fits on a sheet.

        Each repeats the row headings, and the leading columns that have no top heading.
        """
        if not self.headings:
            return []
        top, *lower = self.headings
        unnamed = next((place for place, heading in enumerate(top) if heading.text), 0)
        owners = [place for place, heading in enumerate(top) for _ in range(heading.span)]
        groups = []
        for places in column_groups(len(top), max(unnamed, 1)):
            is_kept = [owner in places for owner in owners]
            headings = [[top[place] for place in places]]
            headings += [list(compress(row, is_kept)) for row in lower]
            rows = [row._replace(cells=list(compress(row.cells, is_kept[1:]))) for row in self.rows]
            groups.append(Table(self.title, rows, headings))
        return groups


def fields(
    title: str, *cells: Cell, note: str = "", links: Sequence[tuple[str, str]] = ()
) -> Table:
    """Return a table with a row for each cell, headed by its label."""
    return Table(title, [Row(cell.label, [cell]) for cell in cells], note=note, links=links)


def number_cell(number: Decimal | int | None) -> Cell:
    """Return a cell that only shows a number."""
    return Cell(format_value("number", number), "number", value=number)


def is_row_filled(first: Cell, *others: Cell) -> bool:
    """Return whether a row holds an item. Emptying its *first* cell removes it together with its other values."""
    return first.value is not None or any(
        cell.is_changed and cell.value is not None for cell in others
    )


def stored_file(sha256: str | None) -> EvidenceV3 | None:
    """Return the value of a file cell for an event that holds only the file's hash."""
    return None if sha256 is None else EvidenceV3(sha256=sha256, bytes=1, name=sha256[:8])


def format_value(kind: Kind, value: Any) -> str:
    """Return the text from which :func:`parse_value` reads *value*."""
    if value is None or value is False:
        return ""
    match kind:
        case "number":
            # Without separators of thousands, which would make 1.000 ambiguous.
            return f"{Decimal(value).normalize():f}".replace(".", ",")
        case "day":
            return display_date(value)
        case "time":
            return f"{value:%H:%M}"
        case "share":
            return f"{value.sign} {value.num}/{value.den}".lstrip()
        case "yes":
            return YES
        case "file":
            return json.dumps({"sha256": value.sha256, "bytes": value.bytes, "name": value.name})
        case "data":
            return json.dumps(value, ensure_ascii=False)
        case _:
            return str(value)


def _folded(text: str) -> str:
    return " ".join(text.casefold().split())


def _time_of(text: str) -> time:
    """Parse a time as people write it or as Excel shows it, such as ``8h30`` or ``2:30:00 CH``."""
    match = _TIME.fullmatch(_folded(text))
    if match is None:
        raise ValueError(text)
    hour, half = int(match[1]), match[3]
    if half is not None:
        if hour not in range(1, 13):
            raise ValueError(text)
        hour = hour % 12 + (12 if half in {"pm", "ch"} else 0)
    return time(hour, int(match[2] or 0))


def _threshold_of(text: str) -> Threshold:
    share = parse_proportion(text)
    if share is None or not share["den"]:
        raise ValueError(text)
    if _BARE_SHARE.fullmatch(text):
        share["op"] = None
    return Threshold(**share)


def parse_value(kind: Kind, text: str, options: Mapping[str, str]) -> Any:  # noqa: PLR0911 - one return per kind
    """Return the value of a cell's *text*, or ``None`` if it is blank. Raise ``ValueError`` if it is not of the cell's kind."""
    if not text:
        return None
    try:
        match kind:
            case "number":
                return number_of(text)
            case "whole":
                return whole_of(text)
            case "day":
                return day_of(text)
            case "time":
                return _time_of(text)
            case "share":
                return _threshold_of(text)
            case "yes":
                return _ANSWERS[_folded(text)]
            case "choice":
                named = [code for code, name in options.items() if name == text] or [
                    code for code, name in options.items() if _folded(name) == _folded(text)
                ]
                [code] = [text] if text in options else named
                return code
            case "file":
                return EvidenceV3.model_validate_json(text)
            case "data":
                return json.loads(text)
            case "line":
                return " ".join(text_of(text).split()) or None
            case _:
                return text_of(text) or None
    except (CellFaultError, KeyError, ValidationError, RecursionError, OverflowError) as error:
        raise ValueError(kind) from error
