"""
Certificates as one Word file with a page for each recipient, for plain paper or pre-printed blanks.

The order of the lines follows Nghị định 85/2014/NĐ-CP, art. 30. Each line is a frame at a fixed place on the
page, so that it meets its space on a blank and can still be edited in Word.
"""

import io
import unicodedata
import zipfile
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from functools import cache, lru_cache
from html import escape
from pathlib import Path
from typing import Annotated, Final, Literal

from pydantic import BaseModel, BeforeValidator, Field, TypeAdapter, field_validator

from services.portal.papers.blocks import MOTTO, STATE, place_and_date
from services.portal.papers.packing import xml_safe
from services.portal.papers.provenance import SANDBOX_MARK
from thidua.text import document_date
from thidua_server.rules.body_names import DOTS
lazy from services.portal.papers.word_template import (
    blank_document,  # keeps office libraries out of startup
)

MAX_OFFSET: Final = 20
"""The largest printer offset in millimetres. No box is nearer than this to the edge of its page."""
_BODY_PART: Final = "word/document.xml"
_POINTS_PER_MM: Final = 72 / 25.4
_LINE_HEIGHT: Final = 1.2
_SMALLEST_SIZE: Final = 6
_WIDTHS: Final = {
    letter: width
    for letters, width in {
        " .,": 0.25, "il/'": 0.28, "fjt-():;!": 0.34, "Is": 0.39, "cerz": 0.45, "Jagovxy0123456789": 0.5,
        "Sbdđhknpqu": 0.56, "FP": 0.62, "BELTZ": 0.67, "ACDĐNRUVXYw": 0.73, "GHKOQ": 0.78, "m": 0.84,
    }.items()
    for letter in letters
}  # fmt: skip
"""The widths of Times New Roman Bold, the widest style in use, as shares of the font size. Others count as 1."""
_MARKS: Final = {
    "bold": "<w:b/>",
    "italic": "<w:i/>",
    "capitals": "<w:caps/>",
    "red": '<w:color w:val="C00000"/>',
}
"""The run properties by style, in the order that the schema requires."""


@dataclass(frozen=True, slots=True)
class Certificate:
    """The words on one recipient's certificate."""

    issuer: str
    """The office of who confers the award, such as ``Giám đốc Sở Tư pháp``."""
    award: str
    is_title: bool
    recipient: str
    belongs_to: str
    """A person's post, or a collective's parent body."""
    achievement: str
    decision_number: str
    decided_on: date
    place: str
    signer_title: str
    signer_name: str
    serial: int
    """The *số sổ vàng*: the certificate's running number in the year's register."""


@dataclass(frozen=True, slots=True)
class Box:
    """The place of a field in millimetres from the page's top left corner, and its largest font size in points."""

    x: float
    y: float
    width: float
    height: float
    size: int
    style: tuple[Literal["bold", "italic", "capitals", "red", "underlined", "left"], ...] = ()


@dataclass(frozen=True, slots=True)
class Layout:
    """A page size in millimetres, the box of each field, and the fields that each kind of blank already has."""

    label: tuple[str, str]
    width: float
    height: float
    printed: dict[str, frozenset[str]]
    boxes: dict[str, Box]


LAYOUTS: Final = TypeAdapter(dict[str, Layout]).validate_json(
    Path(__file__).with_name("certificate_layouts.json").read_bytes()
)

_Offset = Annotated[
    float,
    Field(ge=-MAX_OFFSET, le=MAX_OFFSET),
    # A form sends an empty field, and Vietnamese has a decimal comma.
    BeforeValidator(
        lambda given: given.replace(",", ".") or 0 if isinstance(given, str) else given
    ),
]


class Printing(BaseModel, frozen=True):
    """The options of the macro in ``printing.html``. Offsets are in millimetres, to the right and down."""

    layout: str = "a4"
    paper: Literal["plain", "blank", "named-blank"] = "plain"
    offset_x: _Offset = 0
    offset_y: _Offset = 0

    @field_validator("layout")
    @classmethod
    def _require_known_layout(cls, name: str) -> str:
        if name not in LAYOUTS:
            raise ValueError(f"the layouts are {', '.join(LAYOUTS)}")
        return name


def certificates_file(
    certificates: Sequence[Certificate], printing: Printing, *, sandbox: bool = False
) -> bytes:
    """Return a Word file with a page for each certificate. Those of a *sandbox* are marked as void."""
    layout = LAYOUTS[printing.layout]
    boxes = _boxes_to_print(printing)
    mark = Box(MAX_OFFSET, MAX_OFFSET, layout.width - 2 * MAX_OFFSET, 8, 16, ("bold", "red"))
    warning = _text_frame(SANDBOX_MARK, mark, printing) if sandbox else ""
    pages = (
        warning + "".join(_text_frame(texts[name], box, printing) for name, box in boxes.items())
        for texts in map(_texts_by_field, certificates)
    )
    return _word_file(pages, layout, has_border=printing.paper == "plain")


def calibration_file(printing: Printing) -> bytes:
    """Return a page with the outline of each box that would be printed, to lay over a blank."""
    sample = Certificate(
        "Chức vụ người tặng", "Hình thức khen", False, "Tên người, tập thể được khen",
        "Chức vụ, đơn vị", "Thành tích", DOTS, date(2000, 1, 1), "Địa danh", "Chức vụ người ký",
        "Họ tên người ký", 1,
    )  # fmt: skip
    texts, layout = _texts_by_field(sample), LAYOUTS[printing.layout]
    advice = (
        "TRANG IN THỬ. In đúng cỡ 100%, đặt lên phôi và soi ra chỗ sáng. Đo khoảng cần dịch rồi cộng vào độ lệch đang dùng: "
        + f"sang phải {printing.offset_x:g} mm, xuống dưới {printing.offset_y:g} mm".replace(
            ".", ","
        )
    )
    frames = [_text_frame(advice, Box(30, MAX_OFFSET, layout.width - 60, 12, 12), printing)]
    for name, box in _boxes_to_print(printing).items():
        place = _frame(box.x, box.y, box.width, printing, height=box.height)
        outline = _borders("pBdr", 'w:val="dashed" w:sz="4" w:space="0" w:color="808080"')
        frames += [
            f"<w:p><w:pPr>{place}{outline}</w:pPr></w:p>",
            _text_frame(texts[name], box, printing),
        ]
    return _word_file(["".join(frames)], layout, has_border=False)


def _boxes_to_print(printing: Printing) -> dict[str, Box]:
    layout = LAYOUTS[printing.layout]
    printed = layout.printed.get(printing.paper, frozenset())
    return {name: box for name, box in layout.boxes.items() if name not in printed}


def _texts_by_field(one: Certificate) -> dict[str, str]:
    texts = {
        "state": STATE,
        "motto": MOTTO,
        "issuer": one.issuer,
        "verb": "Tặng danh hiệu" if one.is_title else "Tặng",
        "award": one.award,
        "recipient": one.recipient,
        "belongs_to": one.belongs_to,
        "achievement": one.achievement,
        "place_and_date": place_and_date(one.place, one.decided_on),
        "signer_name": one.signer_name,
    }
    number = " ".join(one.decision_number.split())
    decision = (
        f"Quyết định số: {number}\n{document_date(one.decided_on)}\nSố sổ vàng: {one.serial:02}"
    )
    return {name: " ".join(text.split()) for name, text in texts.items()} | {
        "decision": decision,
        "signer_title": one.signer_title,
    }


def _text_frame(text: str, box: Box, printing: Printing) -> str:
    """Return a paragraph with *text* in the middle of *box*, shrunk to fit. The frame grows rather than cut it."""
    if not text:
        return ""
    text = unicodedata.normalize("NFC", xml_safe(text))
    size, lines, width = _fit(text.upper() if "capitals" in box.style else text, box)
    is_left = "left" in box.style
    x = box.x if is_left else box.x + (box.width - width) / 2
    y = box.y + max(0, box.height - lines * size * _LINE_HEIGHT / _POINTS_PER_MM) / 2
    marks = "".join(mark for style, mark in _MARKS.items() if style in box.style)
    underline = '<w:u w:val="single"/>' if "underlined" in box.style else ""
    content = "<w:br/>".join(f"<w:t>{escape(line)}</w:t>" for line in text.split("\n"))
    return (
        f'<w:p><w:pPr>{_frame(x, y, width, printing)}<w:jc w:val="{"left" if is_left else "center"}"/></w:pPr>'
        f'<w:r><w:rPr>{marks}<w:sz w:val="{size * 2}"/>{underline}</w:rPr>{content}</w:r></w:p>'
    )


def _fit(text: str, box: Box) -> tuple[int, int, float]:
    """Return the font size at which *text* fits *box*, its number of lines, and the width to wrap it at."""
    paragraphs = [
        [sum(map(_letter_width, word)) for word in line.split()] for line in text.split("\n")
    ]

    def count_lines(size: int, width: float) -> int:
        return sum(_count_lines(words, width * _POINTS_PER_MM / size) for words in paragraphs)

    fitting = []
    for size in range(box.size, _SMALLEST_SIZE - 1, -1):
        lines = count_lines(size, box.width)
        if lines * size * _LINE_HEIGHT <= box.height * _POINTS_PER_MM or size == _SMALLEST_SIZE:
            fitting.append((size, lines))
            if lines == len(paragraphs):
                break
    # A line break can split a Vietnamese word, so a somewhat smaller size is better than another line.
    size, lines = max(fitting, key=lambda fit: fit[0] * 0.8 ** fit[1])
    width = box.width
    # A narrower frame evens out the lines, so that the last one is not a single word.
    while lines > len(paragraphs) and count_lines(size, width * 0.95) == lines:
        width *= 0.95
    return size, lines, width


def _count_lines(words: Iterable[float], room: float) -> int:
    lines, used = 1, 0.0
    for word in words:
        if used and used + word > room:
            lines, used = lines + 1, 0
        # A word that is longer than a line is broken anywhere.
        more, used = divmod(used + word, room)
        lines, used = lines + int(more), used + _WIDTHS[" "]
    return lines


@lru_cache(maxsize=512)
def _letter_width(letter: str) -> float:
    parts = unicodedata.normalize("NFD", letter)
    horn = 0.07 if "\N{COMBINING HORN}" in parts else 0
    return (_WIDTHS.get(parts[0], 1) + horn) * 1.02


def _frame(x: float, y: float, width: float, printing: Printing, height: float = 0) -> str:
    exact = f' w:h="{_twips(height)}" w:hRule="exact"' if height else ""
    return (
        f'<w:framePr w:w="{_twips(width)}"{exact} w:wrap="around" w:hAnchor="page" w:vAnchor="page" '
        f'w:x="{_twips(x + printing.offset_x)}" w:y="{_twips(y + printing.offset_y)}"/>'
    )


def _twips(millimetres: float) -> int:
    return round(millimetres * _POINTS_PER_MM * 20)


def _borders(element: str, line: str, attributes: str = "") -> str:
    sides = "".join(f"<w:{side} {line}/>" for side in ("top", "left", "bottom", "right"))
    return f"<w:{element}{attributes}>{sides}</w:{element}>"


def _word_file(pages: Iterable[str], layout: Layout, *, has_border: bool) -> bytes:
    """Put *pages* into the blank document as text, which is much faster than building python-docx's objects."""
    line = 'w:val="thinThickThinSmallGap" w:sz="36" w:space="30" w:color="B8860B"'
    section = (
        f'<w:sectPr><w:pgSz w:w="{_twips(layout.width)}" w:h="{_twips(layout.height)}" w:orient="landscape"/>'
        '<w:pgMar w:top="850" w:right="850" w:bottom="850" w:left="850" w:header="0" w:footer="0" w:gutter="0"/>'
        + (_borders("pgBorders", line, ' w:offsetFrom="page"') if has_border else "")
        + "</w:sectPr>"
    )
    # A frame is on the page of the next ordinary paragraph.
    body = "<w:p/><w:p><w:pPr><w:pageBreakBefore/></w:pPr></w:p>".join(pages)
    parts = dict(_blank_parts())
    head = parts[_BODY_PART].decode().partition("<w:body>")[0]
    parts[_BODY_PART] = f"{head}<w:body><w:p/>{body}<w:p/>{section}</w:body></w:document>".encode()
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as out:
        for name, content in parts.items():
            out.writestr(zipfile.ZipInfo(name), content, zipfile.ZIP_DEFLATED)
    return buffer.getvalue()


@cache
def _blank_parts() -> dict[str, bytes]:
    with zipfile.ZipFile(io.BytesIO(blank_document())) as blank:
        return {name: blank.read(name) for name in blank.namelist()}
