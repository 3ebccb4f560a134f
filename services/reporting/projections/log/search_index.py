"""
The search read model: the names of units and clusters, and the free text of recorded events.

Every row is keyed by the log position of its entry and is never changed. A query decides which rows to show,
so an entry's text can be hidden when it is read, by its position, without rebuilding the index.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, get_args

from services.reporting.columns import (
    code_column,
    define_table,
    mark_log_order_dependent,
    position_column,
    text_column,
)
from services.reporting.free_text import free_texts
from services.reporting.full_text import FULL_TEXT
from services.reporting.projection import Projection
from services.reporting.search_tokens import event_type_token, indexed_words
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as sb
from thidua.contracts import units as u

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import BufferedRows
    from thidua.contracts import EventData

_WORDS: Final = ("các từ để tìm kiếm, không dấu", "searchable words, without diacritics")
search_names = define_table(
    "search_names",
    "Chỉ mục tìm kiếm: tên đơn vị, tên cụm",
    "Search index of the names of units and clusters",
    position_column(key=True),
    text_column("words", *_WORDS),
    appended=True,
)
search_entries = define_table(
    "search_entries",
    "Chỉ mục tìm kiếm: nội dung sự kiện",
    "Search index of the text of events",
    position_column(key=True),
    code_column("type"),
    text_column("text", "nội dung do bên gửi viết", "free text of the event"),
    mark_log_order_dependent(text_column("words", *_WORDS)),
    appended=True,
)
search_units = define_table(
    "search_units",
    "Chỉ mục tìm kiếm: tên gần nhất của đơn vị",
    "Latest name of each unit, under which its events are indexed",
    code_column("unit", key=True),
    text_column("words", *_WORDS),
)
search_names.info[FULL_TEXT] = search_entries.info[FULL_TEXT] = True

SEARCH = Projection("search", "Tìm kiếm", "Search", 1, search_names, search_entries, search_units)

_NOT_INDEXED: Final = frozenset(
    {b.VoteCast, u.EvidenceStoredV2, u.EvidenceChecked, *get_args(sb.SecretBallotsEvent)}
)
"""The most frequent event types. Nobody writes text in them."""


@SEARCH.on_all
def _index_entry(entry: ProjectedEntry, data: EventData | None, rows: BufferedRows) -> None:
    if entry.outcome != "recorded" or data is None or type(data) in _NOT_INDEXED:
        return
    if isinstance(data, u.ClusterFormed):
        names = indexed_words((data.name_vi, data.name_en or "", data.cluster))
        rows.put(search_names, position=entry.position, words=names)
    elif isinstance(data, u.UnitRegisteredV2 | u.UnitRenamedV2):
        names = indexed_words((data.name_vi, data.short_vi, data.name_en or "", data.unit))
        rows.put(search_names, position=entry.position, words=names)
        rows.put(search_units, unit=data.unit, words=indexed_words((data.short_vi,)))
    texts = list(dict.fromkeys(text for _, text in free_texts(data)))
    year = [f"năm {entry.year}"] if "/" in entry.subject else []
    unit = rows.get(search_units, getattr(data, "unit", None) or entry.unit or "")
    # The name of the event type is looked up by the query, so rewording it changes no row.
    words = (
        indexed_words((*texts, *year)),
        event_type_token(entry.type),
        unit["words"] if unit else "",
    )
    rows.put(
        search_entries,
        position=entry.position,
        type=entry.type,
        text="\n".join(texts),
        words=" ".join(words),
    )
