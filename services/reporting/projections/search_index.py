"""
The search read model: the names of units and clusters, and the free text of recorded events.

Every row is keyed by the log position of its entry and is never changed. A query decides which rows to show,
so an entry's text can be hidden when it is read, by its position, without rebuilding the index.
"""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING, Final, get_args

from pydantic import BaseModel

from services.reporting.columns import code, log_dependent, position, read_model, text
from services.reporting.full_text import FULL_TEXT
from services.reporting.projection import Projection
from services.reporting.search_tokens import indexed_words, type_token
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as sb
from thidua.contracts import units as u
from thidua.contracts.base import Name, Reason, Text

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Rows
    from thidua.contracts import EventData

_WORDS: Final = ("các từ để tìm kiếm, không dấu", "searchable words, without diacritics")
search_names = read_model(
    "search_names",
    "Chỉ mục tìm kiếm: tên đơn vị, tên cụm",
    "Search index of the names of units and clusters",
    position(key=True),
    text("words", *_WORDS),
    appended=True,
)
search_entries = read_model(
    "search_entries",
    "Chỉ mục tìm kiếm: nội dung sự kiện",
    "Search index of the text of events",
    position(key=True),
    code("type"),
    text("text", "nội dung do bên gửi viết", "free text of the event"),
    log_dependent(text("words", *_WORDS)),
    appended=True,
)
search_units = read_model(
    "search_units",
    "Chỉ mục tìm kiếm: tên gần nhất của đơn vị",
    "Latest name of each unit, under which its events are indexed",
    code("unit", key=True),
    text("words", *_WORDS),
)
search_names.info[FULL_TEXT] = search_entries.info[FULL_TEXT] = True

SEARCH = Projection("search", "Tìm kiếm", "Search", 1, search_names, search_entries, search_units)

_NOT_INDEXED: Final = frozenset(
    {b.VoteCast, u.EvidenceStoredV2, u.EvidenceChecked, *get_args(sb.SecretBallotsEvent)}
)
"""The most frequent event types. Nobody writes text in them."""
_FREE_TEXT: Final = tuple(get_args(alias)[1] for alias in (Name, Text, Reason))
"""The constraints that mark a string field as prose rather than a code, hash or key."""


@SEARCH.on_all
def _index_entry(entry: ProjectedEntry, data: EventData | None, rows: Rows) -> None:
    if entry.outcome != "recorded" or data is None or type(data) in _NOT_INDEXED:
        return
    if isinstance(data, u.ClusterFormed):
        names = indexed_words((data.name_vi, data.name_en or "", data.cluster))
        rows.put(search_names, position=entry.position, words=names)
    elif isinstance(data, u.UnitRegisteredV2 | u.UnitRenamedV2):
        names = indexed_words((data.name_vi, data.short_vi, data.name_en or "", data.unit))
        rows.put(search_names, position=entry.position, words=names)
        rows.put(search_units, unit=data.unit, words=indexed_words((data.short_vi,)))
    texts = list(dict.fromkeys(_free_texts(data)))
    year = [f"năm {entry.year}"] if "/" in entry.subject else []
    unit = rows.get(search_units, getattr(data, "unit", None) or entry.unit or "")
    # The name of the event type is looked up by the query, so rewording it changes no row.
    words = (indexed_words((*texts, *year)), type_token(entry.type), unit["words"] if unit else "")
    rows.put(
        search_entries,
        position=entry.position,
        type=entry.type,
        text="\n".join(texts),
        words=" ".join(words),
    )


def _free_texts(value: object) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, BaseModel):
        for name in _text_fields(type(value)):
            if field_value := getattr(value, name):
                yield from _free_texts(field_value)
    elif isinstance(value, tuple | dict):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _free_texts(item)


@cache
def _text_fields(model: type[BaseModel]) -> tuple[str, ...]:
    """Return the names of the fields that contain free text, directly or in nested values."""
    return tuple(
        name
        for name, field in model.model_fields.items()
        if any(map(_has_free_text, (field.annotation, *field.metadata)))
    )


def _has_free_text(annotation: object) -> bool:
    if arguments := get_args(annotation):
        return any(map(_has_free_text, arguments))
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        return bool(_text_fields(annotation))
    return annotation in _FREE_TEXT
