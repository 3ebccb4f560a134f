"""
Column types for read-model tables: text, integers, booleans and JSON documents.

Timestamps, dates and points are stored as the strings that appear in the log, so every database stores the
same values and produces the same fingerprint.
"""

import json
from typing import Any, Final, NamedTuple

from pydantic_core import from_json
from sqlalchemy import BigInteger, Boolean, Column, Integer, MetaData, Table, Text
from sqlalchemy.types import TypeDecorator

METADATA: Final = MetaData()
"""The SQLAlchemy metadata of all read-model tables, under their base names. Each generation has its own copies."""

LOG_DEPENDENT: Final = "bound_to_log"
"""
The ``Column.info`` key that marks columns whose values depend on the order of entries in a particular log.

Examples are log positions, event hashes, and a service's ``seq`` and event ids, which derive from hashes.
"""

APPEND_ONLY: Final = "appended"
"""The ``Table.info`` key that marks append-only tables, whose rows are never read during projection."""

# Built once, because json.dumps with options builds an encoder for each value. pydantic's serialiser cannot sort keys.
_ENCODER: Final = json.JSONEncoder(
    ensure_ascii=False, check_circular=False, sort_keys=True, separators=(",", ":")
)


def canonical_json(value: Any) -> str:
    """
    Serialise *value* as canonical JSON: sorted keys, no whitespace, and non-ASCII characters unescaped.

    Published fingerprints depend on this format. Read models contain no floats, because JSON libraries format
    them differently.
    """
    return _ENCODER.encode(value)


class JsonText(TypeDecorator[Any]):
    """A SQLAlchemy column type that stores a list or mapping as JSON text."""

    impl = Text
    cache_ok = True

    def process_bind_param(self, value: Any, dialect: Any) -> str | None:  # noqa: ARG002 - signature required by SQLAlchemy
        """Serialise *value* as canonical JSON."""
        return None if value is None else canonical_json(value)

    def process_result_value(self, value: Any, dialect: Any) -> Any:  # noqa: ARG002 - signature required by SQLAlchemy
        """Parse the stored JSON text."""
        return None if value is None else from_json(value)


_INTEGER = BigInteger().with_variant(Integer(), "sqlite")


class ColumnDescription(NamedTuple):
    """
    The description of a table or column, shown in the data dictionary for users of exported data.

    ``kind`` is ``table``, or the format of the column's values, named after the column factory below.
    """

    kind: str
    vi: str
    en: str


DESCRIPTION_KEY: Final = "meaning"
"""The ``info`` key under which a table or column stores its :class:`ColumnDescription`."""


def text_column(
    name: str, vi: str = "", en: str = "", *, key: bool = False, index: bool = False
) -> Column[Any]:
    """Return a column for free text, such as names and reasons."""
    return _column(name, Text, "text", vi, en, key=key, index=index)


def code_column(
    name: str, vi: str = "", en: str = "", *, key: bool = False, index: bool = False
) -> Column[Any]:
    """Return a column for an identifier, such as a unit code, a ballot code or a state name."""
    return _column(name, Text, "code", vi, en, key=key, index=index)


def timestamp_column(name: str, vi: str = "", en: str = "") -> Column[Any]:
    """Return a column for a UTC timestamp."""
    return _column(name, Text, "moment", vi, en)


def date_column(name: str, vi: str = "", en: str = "", *, key: bool = False) -> Column[Any]:
    """Return a column for a calendar date."""
    return _column(name, Text, "day", vi, en, key=key)


def decimal_column(name: str, vi: str = "", en: str = "") -> Column[Any]:
    """Return a column for a decimal number, such as points or a reported figure."""
    return _column(name, Text, "points", vi, en)


def digest_column(
    name: str, vi: str = "", en: str = "", *, key: bool = False, index: bool = False
) -> Column[Any]:
    """Return a column for a content hash, which is the same whatever the order of the log's entries."""
    return _column(name, Text, "hash", vi, en, key=key, index=index)


def integer_column(name: str, vi: str = "", en: str = "", *, key: bool = False) -> Column[Any]:
    """Return an integer column."""
    return _column(name, _INTEGER, "number", vi, en, key=key)


def boolean_column(name: str, vi: str = "", en: str = "") -> Column[Any]:
    """Return a boolean column."""
    return _column(name, Boolean, "flag", vi, en)


def json_column(name: str, vi: str = "", en: str = "") -> Column[Any]:
    """Return a JSON column for a list or mapping, which must not contain log positions or event hashes."""
    return _column(name, JsonText, "json", vi, en)


def position_column(
    name: str = "position", vi: str = "", en: str = "", *, key: bool = False
) -> Column[Any]:
    """Return a column for a log position."""
    return mark_log_order_dependent(_column(name, _INTEGER, "position", vi, en, key=key))


def event_hash_column(name: str = "hash", vi: str = "", en: str = "") -> Column[Any]:
    """
    Return a column for an event hash.

    The column is marked as dependent on the order of the log. When a service generates an event, the hash
    depends on the events that the service generated before.
    """
    return mark_log_order_dependent(_column(name, Text, "hash", vi, en))


def mark_log_order_dependent(column: Column[Any]) -> Column[Any]:
    """Mark a column as one whose values depend on the order of the log's entries, and return it."""
    column.info[LOG_DEPENDENT] = True
    return column


def define_table(
    name: str,
    vi: str,
    en: str,
    *columns: Column[Any],
    appended: bool = False,
    metadata: MetaData = METADATA,
) -> Table:
    """
    Define a table with a Vietnamese and an English description. With other *metadata*, it is no read model's.

    Raise :class:`TypeError` if a column has no description and its name is not in ``_DEFAULT_DESCRIPTIONS``.
    """
    for column in columns:
        if not column.info[DESCRIPTION_KEY].vi:
            msg = f"{name}.{column.name}: add a Vietnamese and an English description after the column name"
            raise TypeError(msg)
    info = {APPEND_ONLY: appended, DESCRIPTION_KEY: ColumnDescription("table", vi, en)}
    return Table(name, metadata, *columns, info=info)


def _column(
    name: str,
    sql_type: Any,
    kind: str,
    vi: str,
    en: str,
    *,
    key: bool = False,
    index: bool = False,
) -> Column[Any]:
    descriptions = (vi, en) if vi else _DEFAULT_DESCRIPTIONS.get(name, ("", ""))
    return Column(
        name,
        sql_type,
        primary_key=key,
        index=index or None,
        autoincrement=False,
        info={DESCRIPTION_KEY: ColumnDescription(kind, *descriptions)},
    )


_DEFAULT_DESCRIPTIONS: Final = {
    "about": ("việc đưa ra bỏ phiếu", "title or office that the ballot is about"),
    "answer": ("câu trả lời", "answer"),
    "authority": ("cơ quan chủ trì", "authority"),
    "ballot": ("mã phiếu", "ballot"),
    "basis": ("căn cứ pháp lý", "legal basis"),
    "body": ("toàn văn quy định", "full text of the rules"),
    "closed": ("lúc đóng", "closing time"),
    "closed_at": ("mục đóng", "log position of the closing"),
    "closes": ("hạn đóng", "closing deadline"),
    "cluster": ("cụm thi đua", "cluster"),
    "code": ("mã từ chối", "refusal code"),
    "conference": ("hội nghị", "conference"),
    "contents": ("nội dung", "contents"),
    "criterion": ("tiêu chí", "criterion"),
    "cycle": ("năm thi đua: cơ quan/cụm/năm", "cycle: authority/cluster/year"),
    "decided_at": ("mục kết quả", "log position of the outcome"),
    "decided_on": ("ngày quyết định", "date of the decision"),
    "document": ("mã băm văn bản", "hash of the document"),
    "done": ("việc đã làm", "actions taken"),
    "evidence": ("minh chứng", "evidence"),
    "example": ("mã điển hình", "example code"),
    "facts": ("dữ kiện", "facts"),
    "figures": ("số liệu báo cáo", "figures reported"),
    "for_year": ("cho năm", "year that it applies to"),
    "hash": ("mã băm của sự kiện", "event hash"),
    "held_on": ("ngày họp", "date of the meeting"),
    "id": ("mã sự kiện", "event id"),
    "inspection": ("mã cuộc kiểm tra", "inspection code"),
    "invalid": ("phiếu không hợp lệ theo lý do", "invalid ballots by reason"),
    "issued": ("số phiếu phát ra", "ballots issued"),
    "kid": ("khóa ký", "signing key id"),
    "kind": ("loại", "kind"),
    "last_at": ("mục lần cuối", "log position of the last occurrence"),
    "name_en": ("tên tiếng Anh", "English name"),
    "name_vi": ("tên", "Vietnamese name"),
    "nominees": ("các đơn vị được đưa ra", "nominees"),
    "office": ("chức danh", "office"),
    "on": ("ngày", "date"),
    "opened": ("lúc mở", "opening time"),
    "opened_at": ("mục mở", "log position of the opening"),
    "outcome": ("kết quả", "outcome"),
    "place": ("nơi họp", "place"),
    "places": ("số chỗ", "number of places to fill"),
    "points": ("điểm", "points"),
    "position": ("vị trí trong nhật ký", "position in the log"),
    "previous": ("phiếu trước", "previous ballot"),
    "ranking": ("bản xếp hạng", "version of the ranking"),
    "reason": ("lý do", "reason"),
    "replaced_by": ("được thay bằng", "replaced by"),
    "roll": ("danh sách được biểu quyết", "voter roll"),
    "rule": ("điều kiện", "rule"),
    "rulebook": ("bản quy chế", "version of the rulebook"),
    "rx": ("lúc nhật ký nhận", "time the log received the event"),
    "seq": ("số thứ tự trong chuỗi của khóa", "sequence number in the key's event chain"),
    "source": ("bên gửi", "publisher"),
    "starts": ("bắt đầu", "start time"),
    "state": ("trạng thái", "state"),
    "status": ("tình trạng", "status"),
    "subject": ("chủ thể của sự kiện", "subject of the event"),
    "summary": ("tóm tắt", "summary"),
    "target": ("chỉ tiêu", "target"),
    "theme": ("chủ đề", "theme"),
    "times": ("số lần", "number of occurrences"),
    "title": ("danh hiệu, hình thức", "title"),
    "total": ("tổng điểm", "total"),
    "type": ("loại sự kiện", "event type"),
    "unit": ("đơn vị", "unit"),
    "valid": ("phiếu hợp lệ", "valid ballots"),
    "valid_from": ("có giá trị từ ngày", "valid from"),
    "value": ("giá trị đo", "measured value"),
    "version": ("phiên bản", "version"),
    "void_reason": ("lý do hủy", "reason for voiding"),
    "year": ("năm", "year"),
}
"""Default Vietnamese and English descriptions for column names that many tables share."""
