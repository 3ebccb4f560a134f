"""A Word equation (ECMA-376 part 1, 22.1) as one line of text, such as ``2/3``."""

import re
from collections.abc import Callable
from typing import Final
lazy from xml.etree.ElementTree import Element

from services.portal.importing.word_styles import attribute_value

UNKNOWN: Final = "□"
"""Stands for what has no form on one line, so that the digits around it are not read as one number."""
_RAISED: Final = str.maketrans("0123456789", "⁰¹²³⁴⁵⁶⁷⁸⁹")
_LOWERED: Final = str.maketrans("0123456789", "₀₁₂₃₄₅₆₇₈₉")
_WRAPPERS: Final = frozenset(
    {"oMath", "e", "num", "den", "sup", "sub", "deg", "box", "borderBox", "ins", "moveTo"}
)


def equation_text(element: Element, run_text: Callable[[Element], str]) -> str:
    """Return the text of an equation or of a part of it. *run_text* gives what a reader sees of a run."""

    def part(tag: str) -> str:
        return "".join(equation_text(child, run_text) for child in element.findall(tag)).strip()

    match element.tag:
        case "r":
            text = run_text(element)
        case "f":
            # The space keeps the whole part of a mixed number apart from the numerator.
            text = f" {_grouped(part('num'))}/{_grouped(part('den'))} "
        case "sSup" | "sSub" | "sSubSup":
            lower, upper = _script(part("sub"), "_", _LOWERED), _script(part("sup"), "^", _RAISED)
            text = part("e") + lower + upper
        case "rad":
            text = f"{_script(part('deg'), '^', _RAISED)}√{_grouped(part('e'))}"
        case "d":
            start, separator, end = (
                usual if (sign := attribute_value(element, f"dPr/{name}Chr")) is None else sign
                for name, usual in (("beg", "("), ("sep", "|"), ("end", ")"))
            )
            inner = (equation_text(child, run_text).strip() for child in element.findall("e"))
            text = start + separator.join(inner) + end
        case tag if tag.endswith("Pr") or tag in {"del", "moveFrom"} or not len(element):
            text = ""
        case tag:
            parts = [equation_text(child, run_text) for child in element]
            text = "".join(parts) if tag in _WRAPPERS else f"{UNKNOWN}({' '.join(parts).strip()})"
    return text


def equation_field_text(instruction: str) -> str:
    """Return what a field shows if it is an ``EQ`` field, which older documents use for equations and which stores no result."""
    if not re.match(r"\s*EQ\b", instruction, re.IGNORECASE):
        return ""
    fraction = re.fullmatch(
        r"\s*EQ\s*\\f\s*\(([^,;()\\]+)[,;]([^,;()\\]+)\)\s*", instruction, re.IGNORECASE
    )
    return (
        f" {_grouped(fraction[1].strip())}/{_grouped(fraction[2].strip())} "
        if fraction
        else UNKNOWN
    )


def _grouped(text: str) -> str:
    return text if re.fullmatch(r"[\w.,%]+|\([^()]*\)", text) else f"({text})"


def _script(text: str, sign: str, digits: dict[int, int]) -> str:
    return text.translate(digits) if text.isdecimal() or not text else sign + _grouped(text)
