"""What a paper has in its blanks and where it differs from the rebuilt one, in words."""

from collections.abc import Iterator, Sequence
from itertools import takewhile
from operator import eq
from typing import Final, NamedTuple

from thidua.audit.caveats import printable
from thidua.language import both, concat, join
lazy from thidua.audit.office_package import Line

_MAX_LISTED: Final = 20
_MAX_LINE: Final = 500
_MAX_BLANK: Final = 80
_ABSENT: Final = both("(không có dòng này)", "(no such line)")
_PLACES: Final = {
    "header": both("đầu trang", "header"),
    "footer": both("chân trang", "footer"),
    "hidden": both("chữ bị ẩn hoặc gạch bỏ", "hidden or struck out"),
    "deleted": both("đánh dấu xóa", "tracked deletion"),
    "box": both("khung chữ", "text box"),
    "note": both("chú thích", "note"),
    "object": both(
        "hình ảnh, hoặc thiết lập có thể đổi nội dung hiển thị",
        "a picture, or a setting that can change what is shown",
    ),
}
IN_LOG: Final = both("Bản lập lại ghi", "The rebuilt one has")
IN_PAPER: Final = both("Văn bản ghi", "The paper has")


class FilledBlank(NamedTuple):
    """What a paper has in one of its blanks. The label is Vietnamese, like the paper."""

    label: str
    text: str
    is_amount: bool
    is_running: bool = False
    """Whether the blank is one for running text, and not for one line."""
    statements: tuple[str, ...] = ()
    """Its sentences that name a unit, an award or an amount."""
    is_date: bool = False
    is_place: bool = False

    @property
    def printed_length(self) -> int:
        """How many of its characters the list of papers shows."""
        if self.is_running:
            return min(len(self.text), _MAX_BLANK)
        return len(self.text)


class Difference(NamedTuple):
    """A line of the paper and its counterpart in the rebuilt one; either can be absent."""

    held: Line | None
    rebuilt: Line | None


def side_by_side(differences: Sequence[Difference]) -> Iterator[tuple[str, str]]:
    """Yield the rebuilt line and the paper's line of the first differences."""
    for held, rebuilt in differences[:_MAX_LISTED]:
        start = 0
        if held and rebuilt and max(len(held.text), len(rebuilt.text)) > _MAX_LINE:
            # A long line is cut around the place at which the two part.
            shared = sum(takewhile(bool, map(eq, held.text, rebuilt.text, strict=False)))
            start = max(0, shared - _MAX_LINE // 4)
        yield _describe_line(rebuilt, start), _describe_line(held, start)
    if (rest := len(differences) - _MAX_LISTED) > 0:
        further = both(f"… và {rest} dòng khác.", f"… and further lines ({rest}).")
        yield further, further


def describe_differences(differences: Sequence[Difference]) -> Iterator[str]:
    """Yield two sentences about each of the first differences."""
    for rebuilt, held in side_by_side(differences):
        yield concat(IN_LOG, ": ", rebuilt)
        yield concat(IN_PAPER, ": ", held)


def describe_blanks(blanks: Sequence[FilledBlank]) -> Iterator[str]:
    """Yield a sentence with the amounts in a paper's blanks, and one with their other contents."""
    groups = {
        True: both("SỐ TIỀN điền thêm, chưa được xác nhận", "AMOUNTS filled in, unconfirmed"),
        False: both("Điền thêm, chưa được xác nhận", "Filled in, unconfirmed"),
    }
    for is_amount, heading in groups.items():
        texts = {
            (one.text.casefold(), one.printed_length): _quoted(one.text, one.printed_length)
            for one in blanks
            if one.is_amount == is_amount
        }
        if texts:
            yield concat(heading, ": ", join("; ", texts.values()), ".")


def list_cut_statements(blanks: Sequence[FilledBlank]) -> list[str]:
    """Return each shortened blank's label with its sentences that name a unit, an award or an amount."""
    return [
        f"{one.label}: {' '.join(_quoted(text, len(text)) for text in one.statements)}"
        for one in blanks
        if one.statements and one.printed_length < len(one.text)
    ]


def list_blanks(blanks: Sequence[FilledBlank]) -> list[str]:
    """Return each blank's label with its whole content."""
    return [f"{one.label}: {_quoted(one.text, len(one.text))}" for one in blanks]


def _describe_line(line: Line | None, start: int) -> str:
    if line is None:
        return _ABSENT
    text = line.text
    if start:
        text = f"[…] {text[start:]}"
    if line.place in _PLACES:
        return concat("(", _PLACES[line.place], ") ", _quoted(text, _MAX_LINE))
    return _quoted(text, _MAX_LINE)


def _quoted(text: str, limit: int) -> str:
    if len(text) > limit:
        text = f"{text[: limit // 2]} […] {text[-limit // 2 :]}"
    return f"“{printable(text, len(text))}”"
