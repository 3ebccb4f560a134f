"""What an official paper consists of, whoever draws it: Word and the page to print are made from the same blocks."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar, Final, TypeAlias

if TYPE_CHECKING:
    from collections.abc import Iterable
    from datetime import datetime

FEW: Final = "…" * 2
"""A blank for a figure or a day."""
DOTS: Final = "…" * 10
"""A blank for people to fill."""
PERSON: Final = f"Ông (bà) {DOTS}"
STATE: Final = "Cộng hòa xã hội chủ nghĩa Việt Nam"
MOTTO: Final = "Độc lập - Tự do - Hạnh phúc"
RECIPIENTS: Final = "Nơi nhận:"


def _ended(texts: Iterable[str]) -> tuple[str, ...]:
    """Each text with the sign that ends it in a list: a semicolon, after the last one a full stop."""
    listed = tuple(texts)
    return tuple(f"{text}{'.' if at == len(listed) else ';'}" for at, text in enumerate(listed, 1))


def dated(place: str | None) -> str:
    """Where a paper is issued, and a blank for the day on which it is signed."""
    return f"{place or FEW * 3}, ngày {FEW} tháng {FEW} năm {FEW}"


@dataclass(frozen=True, slots=True)
class Head:
    """
    The issuer under its parent body and the number on the left; the state, its motto, place and day on the right.

    *about* is what a letter is about: letters have no title.
    """

    shape: ClassVar[str] = "head"
    parent: str
    issuer: str
    number: str
    about: str | None = None
    place: str = dated(None)


@dataclass(frozen=True, slots=True)
class Notice:
    """What is to be done with the draft; deleted when the paper is complete."""

    shape: ClassVar[str] = "notice"
    text: str


@dataclass(frozen=True, slots=True)
class Title:
    """The kind of paper and what it is about."""

    shape: ClassVar[str] = "title"
    kind: str
    subject: str


@dataclass(frozen=True, slots=True)
class To:
    """To whom a letter, a report or a submission speaks."""

    shape: ClassVar[str] = "to"
    names: tuple[str, ...]

    @property
    def lines(self) -> tuple[str, ...]:
        """One addressee beside the words, several under them."""
        if len(self.names) == 1:
            return (f"Kính gửi: {self.names[0]}",)
        return ("Kính gửi:", *(f"- {name};" for name in self.names))


@dataclass(frozen=True, slots=True)
class Bases:
    """The grounds, one a line, each without its “Căn cứ”."""

    shape: ClassVar[str] = "bases"
    texts: tuple[str, ...]

    @property
    def lines(self) -> tuple[str, ...]:
        """Each ground as a paragraph."""
        return _ended(f"Căn cứ {text}" for text in self.texts)


@dataclass(frozen=True, slots=True)
class Heading:
    """A numbered part; *centred* is the word that opens the articles of a decision."""

    shape: ClassVar[str] = "heading"
    text: str
    centred: bool = False


@dataclass(frozen=True, slots=True)
class Line:
    """A paragraph of the body."""

    shape: ClassVar[str] = "line"
    text: str


@dataclass(frozen=True, slots=True)
class Items:
    """A list, one item a paragraph."""

    shape: ClassVar[str] = "items"
    texts: tuple[str, ...]

    @property
    def lines(self) -> tuple[str, ...]:
        """Each item as a paragraph."""
        return _ended(f"- {text}" for text in self.texts)


@dataclass(frozen=True, slots=True)
class Signs:
    """Long rows of signs such as hashes after their label, set small; they break where they must."""

    shape: ClassVar[str] = "signs"
    label: str
    texts: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Column:
    """A column of a table: its heading, its width in millimetres, whether figures stand in it."""

    heading: str
    width: int
    figures: bool = False


@dataclass(frozen=True, slots=True)
class Table:
    """A table whose heading is repeated on every sheet; the widths of its columns fill the 160 mm between the margins."""

    shape: ClassVar[str] = "table"
    caption: str
    columns: tuple[Column, ...]
    rows: tuple[tuple[str, ...], ...]


@dataclass(frozen=True, slots=True)
class Signature:
    """Who signs at a place: the lines over the hand, for how many names there is room, and what *hand* has to do."""

    roles: tuple[str, ...]
    names: int = 1
    hand: str = "(ký, ghi rõ họ tên)"


@dataclass(frozen=True, slots=True)
class Signatures:
    """
    Places to sign, two beside each other; the sheet they stand on holds the end of the text, too.

    That end is a paragraph: LibreOffice does not keep the last row of a table with what follows.

    *recipients* are the lines that say to whom the paper goes: on the left, level with who signs alone, else under the others.
    """

    shape: ClassVar[str] = "signatures"
    places: tuple[Signature, ...]
    recipients: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Annex:
    """A new sheet with a title of its own, which belongs to a paper of the kind *of*."""

    shape: ClassVar[str] = "annex"
    title: str
    about: str
    of: str = "văn bản"

    @property
    def reference(self) -> str:
        """The line that ties the sheet to its paper."""
        return f"(Kèm theo {self.of} số {FEW} ngày {FEW} tháng {FEW} năm {FEW})"


Block: TypeAlias = (
    Head | Notice | Title | To | Bases | Heading | Line | Items | Signs | Table | Signatures | Annex
)


@dataclass(frozen=True, slots=True)
class Paper:
    """
    One paper: its content alone, without a look.

    *title* and *made* are properties of the file; *source* says which entries of the log its figures come from.
    """

    title: str
    made: datetime
    blocks: tuple[Block, ...]
    source: str = ""
