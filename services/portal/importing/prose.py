"""The difference between text that only labels a table, and a remark that may change what the table means."""

import re
from collections.abc import Container, Sequence
from typing import Final

from thidua.excel.layout import is_signature_row, is_total_row, normalise_words

CITATION: Final = re.compile(
    r"ngày[\s\d.…_]*tháng[\s\d.…_]*năm\s*\d{4}|\d{1,2}[/.-]\d{1,2}[/.-]\d{4}|\d+/\d{4}/\S+|số:? ?\d+\S*"
    r"|(?:giai đoạn|nhiệm kỳ)\s*\d{4}\s*[-–]\s*\d{4}|(?<!k[ỷỉ] )\bluật\b.*",
    re.IGNORECASE,
)
TITLE_LINE: Final = re.compile(
    r"(?:danh sách|phụ lục|bảng|biểu|phiếu|mẫu số|(?:bộ )?tiêu chí (?:chấm|đánh giá|thi đua)|cộng h[oò][aà] xã hội"
    r"|độc lập|\(?(?:ban hành )?kèm theo)\b",
    re.IGNORECASE,
)
NOTE_MARK: Final = re.compile(r"\s*(\(\*+\)|\*+|\(\d\))(?=[.:]?$|\s*\()", re.MULTILINE)
"""The reference to a footnote at the end of a name."""
CHANGE: Final = re.compile(
    r"\b(?:không|chưa|bỏ|h[uủ][yỷ](?<!huy)|thôi|rút|miễn|trừ|thay|sửa|đổi tên|điều chỉnh|đính chính|bổ sung|thêm|tạm|dự kiến"
    r"|đang|chuyển (?:sang|về|đi|đến)|s[aá][pt] nhập|hợp nhất|giải thể|tách|ngừng|dừng|kết thúc|thu hồi|nhầm|trùng|hệ số)\b",
    re.IGNORECASE,
)
"""The words with which a remark withdraws or corrects something."""
STOCK_PHRASE: Final = re.compile(
    r"\W*(?:căn cứ|(?:theo|xét) đề nghị|kính gửi|(?:ban hành )?kèm theo|v/v|về việc|nơi nhận|lưu ?:|trên đây là"
    r"|điện thoại|địa chỉ|ký\b|(?:ghi chú|lưu ý|chú thích)\W*$|(?:đơn vị tính|đvt)\W*điểm\W*$)"
    r"|.*(?:có hiệu lực|chịu trách nhiệm thi hành|(?:như|nội dung|chỉ tiêu) sau(?: đây)?:$)",
    re.IGNORECASE,
)
_STARTS_REMARK: Final = re.compile(
    r"\W*(?:ghi chú|lưu ý|chú thích|chú ý|đơn vị tính|đvt|đơn vị ?: ?(?:nghìn|ngàn|triệu|tỷ|%))|\(?\*+\)? ?\w|\(\d\)",
    re.IGNORECASE,
)
_NAMING_NUMBER: Final = re.compile(
    r"(?<!\w)(?-i:[A-ZĐ]+\d+)\b|(?<!\d)(?:(?:tháng )?12/)?(?:19|20)\d\d(?!\d| ?điểm)|\b(?:cụm|khối|thi đua|phụ lục|biểu|bảng|mẫu|phần|trang|điều|vùng|khu vực) \d+|^\d+[.)] ",
    re.IGNORECASE,
)
_STATED_TOTAL: Final = re.compile(r"\b(?:tổng|thang điểm|gồm|\d+ đơn vị)\b", re.IGNORECASE)
_TOTAL_WORD: Final = re.compile(r"\b(?:tổng|cộng|total|tong|cong)\b")
_LETTERHEAD: Final = re.compile(r"\b(?:cong hoa xa hoi chu nghia|doc lap tu do|noi nhan)\b")
_FIGURE: Final = re.compile(r"\d(?:[\d.,]*\d)?")
_MAX_LABEL_WORDS: Final = 16


def _figures_in(text: str) -> list[str]:
    """Return the figures in *text*, without years and the numbers of documents and clusters."""
    rest = _NAMING_NUMBER.sub(" ", CITATION.sub(" ", text))
    return [figure.replace(".", "").lstrip("0") for figure in _FIGURE.findall(rest)]


def is_letterhead_or_signature(row: Sequence[str]) -> bool:
    """Return whether the first row of a document's table shows that it only lays out the top or the end of a letter."""
    return is_signature_row(row) or bool(_LETTERHEAD.search(normalise_words(" ".join(row))))


def is_total(texts: Sequence[str]) -> bool:
    """Return whether a row's first label names a total. Its diacritics tell "Tổng" and "Cộng" from the names Tống and Công."""
    words = " ".join(texts).casefold()
    return is_total_row(texts) and bool(_TOTAL_WORD.search(words))


def is_label(text: str, totals: Container[str]) -> bool:
    """Return whether each line of *text* is a title, a name, a stock phrase of official documents or one of the computed *totals*."""
    if text.lower().startswith("nơi nhận"):
        return True
    return all(_is_label(line, totals) for line in text.split("\n"))


def _is_label(line: str, totals: Container[str]) -> bool:
    if STOCK_PHRASE.match(line):
        return True
    figures = _figures_in(line)
    if _STARTS_REMARK.match(line) or (CHANGE.search(line) and not (line.istitle() and " " in line)):
        return False
    if figures:
        return bool(_STATED_TOTAL.search(line)) and all(figure in totals for figure in figures)
    is_sentence = len(line.split()) > _MAX_LABEL_WORDS or bool(re.search(r"\w \w+ \w+\.$", line))
    return line.isupper() or bool(TITLE_LINE.match(line)) or not is_sentence
