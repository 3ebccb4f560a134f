"""The numbering of Vietnamese documents (``A``, ``I``, ``1.1``, ``a)``, ``-``) and the outline that it describes."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Final, NamedTuple

_NUMERALS: Final = ((10, "X"), (9, "IX"), (5, "V"), (4, "IV"), (1, "I"))
_PREFIX: Final = r"(?:(?i:phần|mục|nhóm|tiêu chí|tiêu chuẩn|nội dung|chỉ tiêu)\s+|TC\s*(?=\d))"
_PART: Final = r"(?:\d{1,3}[a-zđ]?|[IVX]{1,4}|[A-ZĐa-zđ]\d{0,2})"
_NUMBER: Final = rf"{_PART}(?:[.,]{_PART}){{0,4}}"
_LETTERS: Final = "abcdđefghijklmn"
_BULLET: Final = r"[-–—+*•●▪]"
_ALONE: Final = re.compile(rf"(?:{_PREFIX})?\(?({_NUMBER})\s*[.):/-]*|({_BULLET})")
_LEADING: Final = re.compile(
    rf"(?:{_PREFIX}({_NUMBER})[\s.:–-]+"
    rf"|\(?({_NUMBER})(?:[.):/]+\s+|[.)](?=[^\W\d]{{2}})|\s*[-–]\s+)"
    rf"|((?:\d{{1,2}}|[a-zđ]\d{{0,2}})(?:\.\d{{1,2}})+)\s+(?![a-z%])"
    rf"|({_BULLET})\s*)(?=\S)"
)
ROW_NUMBER: Final = re.compile(r"(?:\d[\d.]{0,7}|[IVX]{1,4}|[A-Za-zđ][\d.]{0,7}|[-+])[.)]?")
BULLET: Final = "-"
HEADING: Final = "heading"
"""The style of an unnumbered row in capitals, which outranks every number."""


def to_roman_numeral(number: int) -> str:
    """Return a small number in Roman numerals."""
    text = ""
    for value, numeral in _NUMERALS:
        count, number = divmod(number, value)
        text += numeral * count
    return text


class NumberedText(NamedTuple):
    """A row's text and the parts of its item number, such as ``("1", "2")`` for 1.2. A bullet character counts as a number."""

    parts: tuple[str, ...]
    text: str


def split_number(text: str, number: str = "") -> NumberedText:
    """Separate a table row's item number, such as ``1.2``, from its text. The number is in its own cell or starts the text."""
    match = _ALONE.fullmatch(number)
    if match is None:
        # A heading that is merged across both columns is in the number's cell.
        text = text or number
        match = _LEADING.match(text)
        text = text[match.end() :] if match else text
    if match is None:
        return NumberedText((), text)
    # Offices write the same level as a1 and as a.1.
    parts = re.split(r"[.,]|(?<=[^\W\d])(?=\d)", match[match.lastindex or 0])
    return NumberedText(tuple(parts), text)


@dataclass(eq=False)
class Node:
    """An item in the tree built from a numbered list. ``key`` is the index of its row in the caller's table."""

    key: int
    code: str
    style: str = ""
    written: tuple[str, ...] = ()
    children: list[Node] = field(default_factory=list)

    def walk(self) -> Iterator[Node]:
        """Yield all descendants in document order."""
        for child in self.children:
            yield child
            yield from child.walk()


class Outline:
    """
    A tree built row by row from numbered items.

    A numbering style that has not appeared yet, such as ``a)``, starts a deeper level. A style already in use
    returns to its level.
    """

    def __init__(self) -> None:
        self.root = Node(-1, "")
        self.path: list[Node] = []

    def add(self, key: int, parts: tuple[str, ...], *, is_heading: bool = False) -> Node:
        """Add a row with the given item number to the tree."""
        parts = self._in_case_of_its_list(parts)
        style = HEADING if is_heading and not parts else self._numbering_style(parts)
        styles = [node.style for node in self.path]
        if style == HEADING:
            self.path.clear()
        elif style in styles:
            previous = self.path[styles.index(style)]
            del self.path[styles.index(style) :]
            if style == "1.1" and previous.written == (parts[0], str(int(parts[1]) * 10 - 1)):
                # A spreadsheet stores 1.10 and 1.20 as the numbers 1.1 and 1.2.
                parts = (parts[0], f"{parts[1]}0")
        is_numbered = style != HEADING and not style.startswith(BULLET)
        while (
            is_numbered
            and self.path
            and not self._can_be_parent_of_row(self.path[-1], style, parts)
        ):
            self.path.pop()
        parent = self.path[-1] if self.path else self.root
        node = Node(key, "", style, parts)
        parent.children.append(node)
        self.path.append(node)
        return node

    def assign_codes(self) -> None:
        """Give every item its code: that of its parent, and its own number or else its position."""
        for parent in (self.root, *self.root.walk()):
            numbered = [node for node in parent.children if len(node.written) > 1]
            # Under I, the numbers 1.1 and 2.1 show that the first 1 does not stand for I.
            repeats = all(_extends_parent_number(parent, node.written) for node in numbered)
            for position, node in enumerate(parent.children, 1):
                if node.style == HEADING:
                    own = chr(ord("A") + (position - 1) % 26)
                elif node.style.startswith(BULLET):
                    own = str(position)
                else:
                    is_repeated = repeats and len(node.written) > 1
                    own = ".".join(node.written[len(parent.written) if is_repeated else 0 :])
                code = f"{parent.code}.{own}" if parent.code else own
                node.code = code[0].upper().replace("Đ", "DD") + code[1:]

    def _in_case_of_its_list(self, parts: tuple[str, ...]) -> tuple[str, ...]:
        """Return a number with its letter in the case of the open list that it continues, as C after b, unless one in its own case does."""
        letter = parts[0] if parts else ""
        place = _LETTERS.find(letter.lower()) if len(letter) == 1 and letter not in "IVX" else -1
        letters = {node.written[0] for node in self.path if node.written}
        # A longer number repeats the letter of its parent, and e follows d where a list has no đ.
        before = {letter} if len(parts) > 1 else {_LETTERS[place - 1], *(("d",) * (letter in "eE"))}
        own = {one.upper() if letter.isupper() else one.lower() for one in before}
        is_swapped = place >= (len(parts) == 1) and own.isdisjoint(letters)
        is_swapped = is_swapped and any(one.swapcase() in letters for one in own)
        return (letter.swapcase(), *parts[1:]) if is_swapped else parts

    def _numbering_style(self, parts: tuple[str, ...]) -> str:
        if not parts or not parts[0].isalnum():
            return BULLET + (" " if not parts else parts[0] if parts[0] in "+•" else "")
        if parts == ("I",) and any(node.written == ("H",) for node in self.path):
            return "A"
        return ".".join(map(number_style, parts))

    @staticmethod
    def _can_be_parent_of_row(parent: Node, style: str, parts: tuple[str, ...]) -> bool:
        """Return whether a numbered row can be under *parent*: 2.1 is not under 1, and nothing numbered is under a dash."""
        if parent.style.startswith((BULLET, f"{style}.")):
            return False
        return _extends_parent_number(parent, parts) or not style.startswith(f"{parent.style}.")


def number_style(part: str) -> str:
    if part[0].isdecimal():
        return "1" if part.isdecimal() else "1a"
    return "I" if set(part) <= set("IVX") else "A" if part.isupper() else "a"


def _extends_parent_number(parent: Node, parts: tuple[str, ...]) -> bool:
    """Return whether a number repeats that of *parent*, as 2.1 does under 2 or under II."""
    prefix = parts[: len(parent.written)]
    if not prefix or len(prefix) == len(parts):
        return False
    return parent.written in {
        prefix,
        (to_roman_numeral(int(prefix[0])),) if prefix[0].isdecimal() else (),
    }
