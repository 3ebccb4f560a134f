"""The interface between the import page and each kind of table that can be imported."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, NamedTuple

from thidua.words.codes import Word
lazy from services.portal.importing.account import RecordField
lazy from services.portal.importing.cells import Cell
lazy from services.portal.importing.headers import ColumnSpec
lazy from thidua.contracts import EventData

DraftChange = tuple[str, str] | tuple[str]
"""A cell's key and its new text. A key alone removes the cell from the draft."""


class ImportKind(NamedTuple):
    """One kind of table. ``example`` is a small tab-separated sample, and ``tab`` the year's tab that it fills, if any."""

    slug: str
    title: Word
    subject: Word
    """What a table of this kind holds."""
    hint: Word
    example: str
    tab: str = ""
    next_step: Word = Word("Tiếp tục: xem lại và ký", "Continue to review and sign")
    columns: tuple[ColumnSpec, ...] = ()
    """The columns of its empty sheet."""


class ImportSetting(NamedTuple):
    """A value that the user enters once for a whole file import, such as a date."""

    name: str
    label: Word
    default: str
    kind: Literal["line", "day"] = "line"
    help: Word = Word("", "")
    required: bool = True


class ImportedEvent(NamedTuple):
    """An event built from an imported table, with the cell at which to report the error if the event is refused."""

    data: EventData
    cell: Cell | None = None


@dataclass(frozen=True)
class Preview:
    """
    What an upload was understood to say. A row with a single text is a section title.

    ``drafts`` has the changes to each year's draft, by cycle. An import into the registry has ``events``
    too, which receives the values of ``settings`` by name.
    """

    figures: Sequence[tuple[Word, object]]
    headings: Sequence[Word]
    rows: Sequence[Sequence[str | RecordField]]
    drafts: Mapping[str, Sequence[DraftChange]]
    settings: Sequence[ImportSetting] = ()
    events: Callable[[Mapping[str, Any]], Iterator[ImportedEvent]] = lambda _: iter(())
    grants: Sequence[Word] = ()
    """Sentences that count what the records are given, such as "10 of 10 persons have an initiative"."""
