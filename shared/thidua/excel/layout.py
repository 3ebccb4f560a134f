"""Detection of the rows that users add below a spreadsheet table: totals, notes and a signature block."""

import re
import unicodedata
from collections.abc import Iterable
from functools import lru_cache
from typing import Final

_TOTAL: Final = re.compile(
    r"(?:(?:[ivx]+|[a-e]) )?(?:tong cong|tong|cong|total)"
    r"(?: (?:so|diem|chuan|toi da|tu cham|dat duoc|muc|phan|nhom|co|don vi|cum|chung|[ivx]+|[a-e]|\d+))*"
)
_SIGNATURE: Final = re.compile(
    r"(?:nguoi (?:lap|cham|tong hop|bao cao|kiem tra)|lap bieu|noi nhan|tm|kt|tl|tuq)(?: .*)?"
    r"|(?:xac nhan cua .*|(?:pho )?(?:thu truong|lanh dao|giam doc|hieu truong|chu tich|cum truong|khoi truong|truong phong)"
    r"(?: don vi| co quan| so)?)(?: ky .*)?"
    r"|ky(?: ten| va)? (?:dong dau|ghi ro).*|da ky"
)
_PLACE_AND_DATE: Final = re.compile(
    r"(?:[^,\d]{0,40},)?\s*ngày[\s\d.…]*(?:tháng[\s\d.…]*năm|/[\s\d.…]*/)[\s\d.…]*", re.IGNORECASE
)
_NOTE: Final = re.compile(r"[\s*(]*(?:ghi chú|lưu ý|chú thích)\s*:", re.IGNORECASE)
_NUMBER: Final = re.compile(r"[\d\s.,%+-]*")


@lru_cache(maxsize=4096)
def normalise_words(text: str) -> str:
    """Return the words of *text* in lower case, without diacritics or punctuation."""
    letters = unicodedata.normalize("NFD", text.casefold().replace("đ", "d"))
    return " ".join(re.findall(r"[a-z0-9]+", letters.encode("ascii", "ignore").decode()))


def is_total_row(texts: Iterable[str]) -> bool:
    """Return whether a row's first label names a total, such as ``Tổng cộng (I+II)``."""
    labels = [text for text in texts if not _NUMBER.fullmatch(text)]
    # A total may be numbered like a section, in a cell of its own.
    label = next((text for text in labels if len(text.strip(" .)")) > 3), "")  # noqa: PLR2004 - shorter cells are numbering
    return _TOTAL.fullmatch(normalise_words(label)) is not None


def is_signature_row(texts: Iterable[str]) -> bool:
    """Return whether a row contains only parts of a document's signature block, such as a place and date or a job title."""
    first_lines = [text.strip().partition("\n")[0] for text in texts if text.strip()]
    return bool(first_lines) and all(
        _PLACE_AND_DATE.fullmatch(line) or _SIGNATURE.fullmatch(normalise_words(line))
        for line in first_lines
    )


def is_note_row(texts: Iterable[str]) -> bool:
    """Return whether a row is a single remark such as ``Ghi chú: …``."""
    filled = [text for text in texts if text.strip()]
    return len(filled) == 1 and _NOTE.match(filled[0]) is not None
