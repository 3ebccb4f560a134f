"""
The search read model: the names of units and clusters, and the free text of recorded events.

Every row is keyed by the log position of its entry and is never changed. A query decides which rows to show,
so an entry's text can be hidden when it is read, by its position, without rebuilding the index.
"""

from typing import Final, get_args

from services.reporting.engine.columns import (
    code_column,
    define_table,
    mark_log_order_dependent,
    position_column,
    text_column,
)
from services.reporting.engine.free_text import free_texts
from services.reporting.engine.full_text import FULL_TEXT
from services.reporting.engine.projection import Projection
from services.reporting.engine.search_tokens import event_type_token, indexed_words, title_token
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as sb
from thidua.contracts import units as u
from thidua.contracts.subject import parse_subject
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from thidua.contracts import EventData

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
    text_column("full_words", "các từ của tên đầy đủ, không dấu", "the words of its full name"),
)
search_names.info[FULL_TEXT] = search_entries.info[FULL_TEXT] = True

SEARCH = Projection("search", "Tìm kiếm", "Search", 2, search_names, search_entries, search_units)

_NOT_INDEXED: Final = frozenset(
    {b.VoteCast, u.EvidenceStoredV2, u.EvidenceChecked, *get_args(sb.SecretBallotsEvent)}
)
"""The most frequent event types. Nobody writes text in them."""
_TITLE_FIELDS: Final = ("award", "title", "to", "about")
"""The fields in which the events of a cycle name a title by its code."""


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
        short, full = (indexed_words((name,)) for name in (data.short_vi, data.name_vi))
        rows.put(search_units, unit=data.unit, words=short, full_words=full)
    texts = list(dict.fromkeys(text for _, text in free_texts(data)))
    year = [f"năm {entry.year}"] if "/" in entry.subject else []
    unit = rows.get(search_units, getattr(data, "unit", None) or entry.unit or "")
    # The query looks up the names of the event type and the title, so rewording them changes no row.
    words = [
        indexed_words((*texts, *year)),
        event_type_token(entry.type),
        unit["words"] if unit else "",
    ]
    if titles := _title_tokens(entry, data):
        # A decision names its recipient in full. For all events, that would double the index.
        words += [*titles, unit["full_words"] if unit else ""]
    rows.put(
        search_entries,
        position=entry.position,
        type=entry.type,
        text="\n".join(texts),
        words=" ".join(words),
    )


def _title_tokens(entry: ProjectedEntry, data: EventData) -> list[str]:
    subject = parse_subject(entry.subject)
    if not subject.is_cycle:
        return []
    codes = (value for name, value in data if name in _TITLE_FIELDS and isinstance(value, str))
    return [title_token(f"{subject.authority}/{subject.year}", code) for code in codes]
