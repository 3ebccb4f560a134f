"""Amounts of money in Vietnamese words."""

from typing import Final

from thidua.text import display_number

_DIGITS: Final = ("không", "một", "hai", "ba", "bốn", "năm", "sáu", "bảy", "tám", "chín")
_SCALES: Final = ((10**9, "tỷ"), (10**6, "triệu"), (10**3, "nghìn"))


def amount_in_words(amount: int) -> str:
    """Return a whole, non-negative amount as it follows “Bằng chữ”: ``Hai triệu ba trăm nghìn đồng``."""
    return f"{' '.join(_words(amount)) or _DIGITS[0]} đồng".capitalize()


def amount_with_words(amount: int) -> str:
    """Return an amount for a sentence: ``2.300.000 đồng (Hai triệu ba trăm nghìn đồng)``."""
    return f"{display_number(amount)} đồng ({amount_in_words(amount)})"


def _words(number: int, *, is_inner: bool = False) -> list[str]:
    """Read a number. One that follows a higher group also reads its leading zeros: ``không trăm linh năm``."""
    if not number:
        return []
    for scale, name in _SCALES:
        if number >= scale:
            high, low = divmod(number, scale)
            return [*_words(high, is_inner=is_inner), name, *_words(low, is_inner=True)]
    hundreds, tens, ones = number // 100, number // 10 % 10, number % 10
    words = [_DIGITS[hundreds], "trăm"] if hundreds or is_inner else []
    if tens:
        words += ["mười"] if tens == 1 else [_DIGITS[tens], "mươi"]
    elif ones and words:
        words.append("linh")
    if ones:
        changed = {5: "lăm"} if tens == 1 else {1: "mốt", 5: "lăm"} if tens else {}
        words.append(changed.get(ones, _DIGITS[ones]))
    return words
