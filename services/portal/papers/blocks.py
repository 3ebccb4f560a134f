"""The format-independent building blocks of an official document, shared by the Word, Excel and HTML renderers."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import date, datetime
from typing import ClassVar, Final, TypeAlias

from thidua.text import document_date
from thidua_server.rules.body_names import DOTS, SHORT_BLANK

PERSON: Final = f"Ông (bà) {DOTS}"
STATE: Final = "Cộng hòa xã hội chủ nghĩa Việt Nam"
MOTTO: Final = "Độc lập - Tự do - Hạnh phúc"
RECIPIENTS: Final = "Nơi nhận:"
_SIGN_AND_NAME: Final = "(ký, ghi rõ họ tên)"


def _punctuate_list_items(texts: Iterable[str]) -> tuple[str, ...]:
    """Punctuate list items: a semicolon after each, and a full stop after the last."""
    listed = tuple(texts)
    return tuple(
        f"{text.rstrip().removesuffix('.')}{'.' if number == len(listed) else ';'}"
        for number, text in enumerate(listed, 1)
    )


def place_and_date(place: str | None, day: date | None = None) -> str:
    """Return the place-and-date line of a document, with blanks for what is unknown."""
    blank = f"ngày {SHORT_BLANK} tháng {SHORT_BLANK} năm {SHORT_BLANK}"
    return f"{place or SHORT_BLANK * 3}, {document_date(day) if day else blank}"


@dataclass(frozen=True, slots=True)
class Letterhead:
    """
    A letterhead: parent body, issuer and number on the left; state name, motto, place and date on the right.

    *about* is the subject line of a letter, which has no title.
    """

    shape: ClassVar[str] = "head"
    parent: str
    issuer: str
    number: str
    about: str | None = None
    place: str = place_and_date(None)

    @property
    def cited(self) -> str:
        """The number and date by which another document refers to this one."""
        return f"số {self.number.removeprefix('Số: ')} {self.place.rpartition(', ')[2]}"


@dataclass(frozen=True, slots=True)
class DraftingInstruction:
    """An instruction to the person who completes the draft, to be deleted from the final document."""

    shape: ClassVar[str] = "notice"
    text: str


DRAFT_NOTICE: Final = DraftingInstruction(
    "BẢN NHÁP, chưa có giá trị: điền các chỗ chấm, ký, rồi xóa dòng này."
)


@dataclass(frozen=True, slots=True)
class Title:
    """A document's title: its type and subject."""

    shape: ClassVar[str] = "title"
    kind: str
    subject: str


@dataclass(frozen=True, slots=True)
class Addressees:
    """The addressees of a letter, report or submission."""

    shape: ClassVar[str] = "to"
    names: tuple[str, ...]

    @property
    def lines(self) -> tuple[str, ...]:
        """The salutation lines: a single addressee on the same line, or several listed below."""
        if len(self.names) == 1:
            return (f"Kính gửi: {self.names[0]}",)
        return ("Kính gửi:", *(f"- {name};" for name in self.names))


@dataclass(frozen=True, slots=True)
class LegalBases:
    """A document's legal bases, each without the leading “Căn cứ” (pursuant to), and who proposed a decision."""

    shape: ClassVar[str] = "bases"
    texts: tuple[str, ...]
    proposer: str | None = None

    @property
    def lines(self) -> tuple[str, ...]:
        """One paragraph per distinct legal basis."""
        proposal = [f"Theo đề nghị của {self.proposer}"] if self.proposer else []
        return _punctuate_list_items(
            [*(f"Căn cứ {text}" for text in dict.fromkeys(self.texts)), *proposal]
        )


@dataclass(frozen=True, slots=True)
class Heading:
    """A section heading; *centred* is used for the heading that introduces a decision's articles."""

    shape: ClassVar[str] = "heading"
    text: str
    centred: bool = False


@dataclass(frozen=True, slots=True)
class Subheading:
    """A numbered heading within a section."""

    shape: ClassVar[str] = "subheading"
    text: str


@dataclass(frozen=True, slots=True)
class Paragraph:
    """A paragraph of the body, optionally after a *label* in bold, such as an article's number."""

    shape: ClassVar[str] = "line"
    text: str
    label: str = ""
    concludes_table: bool = False
    """Whether it says what follows from the table above it."""


@dataclass(frozen=True, slots=True)
class Note:
    """A remark in small italics that is not part of the signed text."""

    shape: ClassVar[str] = "note"
    text: str


@dataclass(frozen=True, slots=True)
class BulletList:
    """A list with one paragraph per item."""

    shape: ClassVar[str] = "items"
    texts: tuple[str, ...]

    @property
    def lines(self) -> tuple[str, ...]:
        """The items as dash-prefixed, punctuated paragraphs. A blank item would be a lone dash, so it is left out."""
        return _punctuate_list_items(f"- {text}" for text in self.texts if text.strip())


@dataclass(frozen=True, slots=True)
class CodeList:
    """A label followed by long strings such as hashes, set in small type and broken wherever necessary."""

    shape: ClassVar[str] = "signs"
    label: str
    texts: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Column:
    """A table column: its heading, its width in millimetres and whether it holds numbers."""

    heading: str
    width: int
    figures: bool = False


@dataclass(frozen=True, slots=True)
class Table:
    """
    A table whose header repeats on every page; its column widths total the 160 mm between the margins.

    If *has_total* is true, the last row is set in bold. If *is_introduced* is true, the text above already says
    what the table contains, so the caption is not printed. *row_height* is the least height of a row, in millimetres.
    """

    shape: ClassVar[str] = "table"
    caption: str
    columns: tuple[Column, ...]
    rows: tuple[tuple[str, ...], ...]
    has_total: bool = False
    is_introduced: bool = False
    row_height: int = 0


@dataclass(frozen=True, slots=True)
class Signature:
    """A signature field: the signer's roles, the number of name lines, the signing instruction (*hand*) and the *name*, if it is known."""

    roles: tuple[str, ...]
    names: int = 1
    hand: str = _SIGN_AND_NAME
    name: str = ""

    @property
    def instruction(self) -> str:
        """The text below the roles. Nobody is asked to write a name that is printed."""
        return "" if self.hand == _SIGN_AND_NAME and DOTS not in self.name_lines else self.hand

    @property
    def name_lines(self) -> tuple[str, ...]:
        """The lines for names: those of *name*, and blanks up to their number."""
        known = self.name.splitlines()
        return (*known, *[DOTS] * (self.names - len(known)))


@dataclass(frozen=True, slots=True)
class Signatures:
    """
    Signature fields in rows, which begin on the same page as the end of the text.

    The text must end with a paragraph, because LibreOffice does not keep a table's last row with what
    follows. *recipients* is the distribution list, placed on the left beside a single signer or else below
    the others.
    """

    shape: ClassVar[str] = "signatures"
    places: tuple[Signature, ...]
    recipients: tuple[str, ...] = ()

    @property
    def per_row(self) -> int:
        """The number of fields in a row: three if that saves a row, or else two."""
        return 2 if len(self.places) in {0, 1, 2, 4} else 3


@dataclass(frozen=True, slots=True)
class Annex:
    """An annex that starts on a new page with its own title; *of* is the type of the main document, and *cited* its number and date."""

    shape: ClassVar[str] = "annex"
    title: str
    about: str
    of: str = "văn bản"
    cited: str = ""

    @property
    def reference(self) -> str:
        """The line that refers to the main document."""
        blank = f"số {SHORT_BLANK} ngày {SHORT_BLANK} tháng {SHORT_BLANK} năm {SHORT_BLANK}"
        return f"(Kèm theo {self.of} {self.cited or blank})"


Block: TypeAlias = (
    Letterhead
    | DraftingInstruction
    | Title
    | Addressees
    | LegalBases
    | Heading
    | Subheading
    | Paragraph
    | Note
    | BulletList
    | CodeList
    | Table
    | Signatures
    | Annex
)


@dataclass(frozen=True, slots=True)
class Grant:
    """An award that a decision confers. ``amount`` is in đồng, and ``None`` where the paper has dots."""

    unit: str
    recipient: str
    title: str
    amount: int | None
    is_recorded: bool
    commendation: str | None = None


@dataclass(frozen=True, slots=True)
class OfficialDocument:
    """
    The content of an official document, independent of its output format.

    *title* and *made* are file metadata. *source* names the log entries that its figures come from.
    *day* is the date of the act that it records. *remark* is added to the footer, outside the signed text.
    *grants* repeats what a decision confers, for an audit to compare with later entries.
    """

    title: str
    made: datetime
    blocks: tuple[Block, ...]
    source: str = ""
    day: date | None = None
    remark: str = ""
    grants: tuple[Grant, ...] = ()


def without_needless_notice(paper: OfficialDocument) -> OfficialDocument:
    """Drop the draft notice if only what is written by hand at signing remains blank: number, date and signers' names."""
    if any(SHORT_BLANK in text for block in paper.blocks for text in _body_texts(block)):
        return paper
    return replace(paper, blocks=tuple(block for block in paper.blocks if block != DRAFT_NOTICE))


def _body_texts(block: Block) -> Iterable[str]:
    match block:
        case Letterhead():
            return block.parent, block.issuer
        case Paragraph() | Heading():
            return (block.text,)
        case Addressees() | LegalBases() | BulletList():
            return block.lines
        case Table():
            return (cell for row in block.rows or [(SHORT_BLANK,)] for cell in row)
        case _:
            return ()
