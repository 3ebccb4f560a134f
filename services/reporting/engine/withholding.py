"""
Hiding of the free text that an authority has ordered withheld.

Text is hidden when it is read, so stored rows and their hashes never change. Projections, derived events and
corrections copy text without noting its origin, so it is matched by value. A text is hidden throughout the
cluster of the withheld entry, or throughout the authority for a registry entry. Rows and events about another
unit are exempt, because that unit may have written the same words.
"""

import re
from collections.abc import Callable, Iterable, Mapping
from functools import lru_cache
from typing import Any, Final, NamedTuple

from pydantic import BaseModel
lazy from sqlalchemy import Table

from services.reporting.engine.columns import DESCRIPTION_KEY
from services.reporting.engine.free_text import free_texts, text_fields
from services.reporting.engine.projected_entry import ProjectedEntry, to_projected_entry
from thidua.contracts import units as u
from thidua.contracts.citations import FILE_HASH
from thidua.log import read_entry
lazy from services.reporting.engine.rows import Row
lazy from thidua.contracts import Event

WITHHELD: Final = "[Nội dung đã ẩn]"
"""The replacement, which is valid wherever the contracts accept free text."""
_MIN_QUOTED_LENGTH: Final = 16
"""The length from which a text is also masked inside a longer one. Shorter texts occur there by chance."""
_CODE_LIKE: Final = re.compile(r"[A-Za-zĐđ0-9_.:/+-]+")
_NAMING_EVENTS: Final = (
    u.LogOpened,
    u.AuthorityEstablished,
    u.UnitRegisteredV2,
    u.UnitRenamedV2,
    u.UnitReferenced,
    u.ClusterFormed,
    u.ClusterOrganised,
)
"""Events whose names identify whose scores and votes are shown. Such names are corrected, never withheld."""


class WithheldEntry(NamedTuple):
    """A log entry whose free text an authority has ordered hidden. ``texts`` pairs each text with the name of its field."""

    position: int
    subject: str
    unit: str | None
    texts: frozenset[tuple[str, str]]

    def may_contain_withheld_text(
        self, subject: str | None, unit: str | None, position: int | None
    ) -> bool:
        """Return whether a row or event may hold a copy of this entry's hidden texts, judging by its cycle, unit and log position."""
        if position == self.position:
            return True
        if unit and self.unit and unit != self.unit:
            return False
        scope = self.subject.split("/")[:2]
        return len(scope) == 1 if subject is None else subject.split("/")[: len(scope)] == scope


def withholdable_texts(entry: ProjectedEntry) -> frozenset[tuple[str, str]]:
    """Return the free texts, with their field names, that would be hidden if an authority withheld the log entry *entry*."""
    texts = set(free_texts(entry.data))
    if isinstance(entry.data, _NAMING_EVENTS):
        texts = {(field, text) for field, text in texts if field == "basis"}
    if entry.correction:
        texts |= {("correction", entry.correction), ("reason", entry.correction)}
    if entry.document and not FILE_HASH.fullmatch(entry.document):
        texts.add(("document", entry.document))
    return frozenset(texts)


class _TextReplacer:
    """A helper that replaces a set of texts wherever they occur in a value, however deeply it is nested."""

    def __init__(self, entries: tuple[WithheldEntry, ...]) -> None:
        self._in_field = {pair for entry in entries for pair in entry.texts}
        # A note may read "57.5" or "LCA". Outside its own field, such a value is a score or a code.
        self._prose = {text for _, text in self._in_field if not _CODE_LIKE.fullmatch(text)}
        quoted = {text for text in self._prose if len(text) >= _MIN_QUOTED_LENGTH}
        # Some timeline facts are the ``repr`` of a value.
        quoted |= {repr(text)[1:-1] for text in quoted}
        self._quoted = sorted(quoted, key=len, reverse=True)

    def __call__(self, value: Any, field: str = "") -> Any:
        if isinstance(value, str):
            if value in self._prose or (field, value) in self._in_field:
                return WITHHELD
            if len(value) > _MIN_QUOTED_LENGTH:
                for text in self._quoted:
                    value = value.replace(text, WITHHELD)
            return value
        if isinstance(value, BaseModel):
            names = text_fields(type(value))
            return value.model_copy(update=self._masked_fields(value, names)) if names else value
        if isinstance(value, dict):
            return {name: self(item, name) for name, item in value.items()}
        if isinstance(value, list | tuple):
            return type(value)(self(item, field) for item in value)
        return value

    def _masked_fields(self, model: BaseModel, names: Iterable[str]) -> dict[str, Any]:
        masked = {name: self(getattr(model, name), name) for name in names}
        return {name: value for name, value in masked.items() if value != getattr(model, name)}


_replacer: Final = lru_cache(maxsize=256)(_TextReplacer)


class TextMask:
    """A filter that hides the texts that authorities have ordered withheld. It evaluates to false if there are none."""

    def __init__(self, entries: Iterable[WithheldEntry] = ()) -> None:
        self.entries = {entry.position: entry for entry in entries}
        self._replacer_for = lru_cache(maxsize=4096)(self._build_replacer)

    def __bool__(self) -> bool:
        """Return whether there is any text to hide."""
        return bool(self.entries)

    def apply(
        self, value: Any, subject: str | None, unit: str | None, position: int | None = None
    ) -> Any:
        """Return a string, JSON value or contract model with the withheld texts replaced."""
        replacer = self._replacer_for(subject, unit, position if position in self.entries else None)
        return value if replacer is None else replacer(value)

    def _build_replacer(
        self, subject: str | None, unit: str | None, position: int | None
    ) -> _TextReplacer | None:
        covering = tuple(
            e for e in self.entries.values() if e.may_contain_withheld_text(subject, unit, position)
        )
        return _replacer(covering) if covering else None

    def mask_payload(self, event: Mapping[str, Any], position: int | None = None) -> dict[str, Any]:
        """Return an event's JSON envelope with its data and its free-text attributes masked."""
        texts = {name: event[name] for name in ("data", "correction", "document") if name in event}
        data = event.get("data")
        unit = data.get("unit") if isinstance(data, dict) else None
        return {**event, **self.apply(texts, event["subject"], unit, position)}

    def mask_event(self, event: Event) -> Event:
        """Return a parsed event with its data and its free-text attributes masked."""
        if not self:
            return event
        texts = {"data": event.data, "correction": event.correction, "document": event.document}
        return event._replace(**self.apply(texts, event.subject, getattr(event.data, "unit", None)))

    def mask_row(self, table: Table, row: Row) -> Row:
        """Return a read-model row with its text and JSON columns masked."""
        texts = {name: row[name] for name in maskable_columns(table) if row.get(name)}
        if not texts:
            return row
        masked = self.apply(texts, _row_subject(row), row.get("unit"), row.get("position"))
        return row if masked == texts else {**row, **masked}


def load_mask(
    withheld: Iterable[tuple[str, int]], entry_bytes: Callable[[int], bytes | None]
) -> TextMask:
    """
    Build the filter that hides withheld text, from pairs of an authority and the log position of an entry that it withheld.

    *entry_bytes* returns the log entry at a position, or ``None`` if there is none. A pair is ignored if the
    entry belongs to a different authority.
    """
    entries = []
    for authority, position in sorted(withheld):
        raw = entry_bytes(position)
        entry = None if raw is None else parse_withheld_entry(position, raw)
        if entry is not None and entry.subject.partition("/")[0] == authority:
            entries.append(entry)
    return TextMask(entries)


@lru_cache(maxsize=1024)
def parse_withheld_entry(position: int, raw: bytes) -> WithheldEntry:
    """Parse a log entry and return the free texts to hide if an authority withholds that entry."""
    entry = to_projected_entry(read_entry(position, raw))
    unit = getattr(entry.data, "unit", None)
    return WithheldEntry(position, entry.subject, unit, withholdable_texts(entry))


@lru_cache(maxsize=512)
def maskable_columns(table: Table) -> tuple[str, ...]:
    """Return the names of the columns that may hold free text."""
    kinds = {column.name: column.info[DESCRIPTION_KEY].kind for column in table.columns}
    return tuple(name for name, kind in kinds.items() if kind in {"text", "json"})


def _row_subject(row: Row) -> str | None:
    cluster = "/".join(filter(None, (row.get("authority"), row.get("cluster"))))
    subject: str = row.get("cycle") or row.get("subject") or cluster
    return subject or None
