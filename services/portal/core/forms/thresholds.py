"""Parsing and formatting of thresholds as rulebooks write them, such as ``từ 2/3`` or ``trên 50 %``."""

import re
from collections.abc import Mapping
from typing import Any, Final

from services.portal.core.field_names import dumped_field
from thidua.contracts.base import Share

INVALID_SHARE: Final = (
    "Cần một tỷ lệ, ví dụ từ 2/3, trên 1/2 hoặc từ 90 %.",
    "A share is needed, such as at least 2/3, more than 1/2 or 90 %.",
)
_PERCENT: Final = 100
_SHARE: Final = re.compile(
    r"(?:(?P<more>trên|quá|hơn|more than|over|>)|từ|ít nhất|tối thiểu|at least|from|≥|>=)?\s*"
    r"(?P<num>\d{1,4})\s*(?:/\s*(?P<den>\d{1,4})|%)(?:\s*trở lên)?"
)


def parse_proportion(text: str) -> dict[str, Any] | None:
    """Parse a threshold into numerator, denominator and operator; return ``None`` if *text* is not one."""
    match = _SHARE.fullmatch(" ".join(text.casefold().split()))
    if match is None:
        return None
    return {
        "num": int(match["num"]),
        "den": int(match["den"] or _PERCENT),
        "op": "more-than" if match["more"] else "at-least",
    }


def format_proportion(share: Mapping[str, Any], *, english: bool = False) -> str:
    """Format a threshold as text that :func:`parse_proportion` accepts."""
    more, least = ("more than", "at least") if english else ("trên", "từ")
    words = more if dumped_field(Share, share, "op") == "more-than" else least
    number, whole = share["num"], share["den"]
    return f"{words} {number} %" if whole == _PERCENT else f"{words} {number}/{whole}"
