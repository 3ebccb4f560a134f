"""
The columns read models are made of: plain texts, numbers, flags and documents.

Moments, days and points are kept as the texts they have in the log, so that every database holds
the same values and one fingerprint fits all.
"""

from __future__ import annotations

import json
from typing import Any, Final, NamedTuple

import orjson
from pydantic_core import from_json
from sqlalchemy import BigInteger, Boolean, Column, Integer, MetaData, Table, Text
from sqlalchemy.types import TypeDecorator

METADATA: Final = MetaData()
"""Every read model's tables under their plain names; a generation holds copies of them."""

BOUND_TO_LOG: Final = "bound_to_log"
"""
Mark of columns that depend on where in one log something stands.

Positions and event hashes do, and a service's own ``seq`` and ids, which follow from hashes.
"""

APPENDED: Final = "appended"
"""Mark of tables whose rows are written once and never read while projecting."""


def as_json(value: Any) -> str:
    """
    The one JSON text of *value*: sorted names, no spaces, Vietnamese as it is.

    Published fingerprints rest on it. Read models hold no floats, which writers of JSON spell differently.
    """
    try:
        return orjson.dumps(value, option=orjson.OPT_SORT_KEYS).decode()
    except orjson.JSONEncodeError:
        # Numbers beyond 64 bits, names that are numbers, named tuples.
        return json.dumps(value, ensure_ascii=False, sort_keys=True, separators=(",", ":"))


class Document(TypeDecorator[Any]):
    """A list or mapping, kept as JSON text."""

    impl = Text
    cache_ok = True

    def process_bind_param(self, value: Any, dialect: Any) -> str | None:  # noqa: ARG002 - the signature is the library's
        """Write it as its one JSON text."""
        return None if value is None else as_json(value)

    def process_result_value(self, value: Any, dialect: Any) -> Any:  # noqa: ARG002 - the signature is the library's
        """Read it back."""
        return None if value is None else from_json(value)


_WHOLE = BigInteger().with_variant(Integer(), "sqlite")


class Meaning(NamedTuple):
    """
    What a table or a column holds, for people who read it with other tools.

    ``kind`` is ``table``, or how the values of a column are written: the name of its function below.
    """

    kind: str
    vi: str
    en: str


MEANING: Final = "meaning"
"""Mark of tables and columns with their :class:`Meaning`."""


def text(
    name: str, vi: str = "", en: str = "", *, key: bool = False, index: bool = False
) -> Column[Any]:
    """A text: names, reasons."""
    return _column(name, Text, "text", vi, en, key=key, index=index)


def code(
    name: str, vi: str = "", en: str = "", *, key: bool = False, index: bool = False
) -> Column[Any]:
    """A code: of a unit, a ballot, a state."""
    return _column(name, Text, "code", vi, en, key=key, index=index)


def moment(name: str, vi: str = "", en: str = "") -> Column[Any]:
    """A moment, in UTC."""
    return _column(name, Text, "moment", vi, en)


def day(name: str, vi: str = "", en: str = "", *, key: bool = False) -> Column[Any]:
    """A day."""
    return _column(name, Text, "day", vi, en, key=key)


def points(name: str, vi: str = "", en: str = "") -> Column[Any]:
    """Points, or a figure, with their decimals."""
    return _column(name, Text, "points", vi, en)


def digest(
    name: str, vi: str = "", en: str = "", *, key: bool = False, index: bool = False
) -> Column[Any]:
    """A hash that does not depend on the log."""
    return _column(name, Text, "hash", vi, en, key=key, index=index)


def number(name: str, vi: str = "", en: str = "", *, key: bool = False) -> Column[Any]:
    """A whole number."""
    return _column(name, _WHOLE, "number", vi, en, key=key)


def flag(name: str, vi: str = "", en: str = "") -> Column[Any]:
    """Yes or no."""
    return _column(name, Boolean, "flag", vi, en)


def document(name: str, vi: str = "", en: str = "") -> Column[Any]:
    """A list or a mapping without positions or hashes of events in it."""
    return _column(name, Document, "json", vi, en)


def position(
    name: str = "position", vi: str = "", en: str = "", *, key: bool = False
) -> Column[Any]:
    """A position in the log."""
    return bound(_column(name, _WHOLE, "position", vi, en, key=key))


def event_hash(name: str = "hash", vi: str = "", en: str = "") -> Column[Any]:
    """An event's hash; a service's own event has another one wherever its chain ran otherwise."""
    return bound(_column(name, Text, "hash", vi, en))


def bound(column: Column[Any]) -> Column[Any]:
    """The column, marked as depending on where in one log something stands."""
    column.info[BOUND_TO_LOG] = True
    return column


def read_model(name: str, vi: str, en: str, *columns: Column[Any], appended: bool = False) -> Table:
    """
    A table of a read model, and what it holds in Vietnamese and in English.

    Raises :class:`TypeError` for a column that does not say what it means and has no name of ``_OF_MANY``.
    """
    for column in columns:
        if not column.info[MEANING].vi:
            msg = f"{name}.{column.name}: say beside its name what it means, in Vietnamese and in English"
            raise TypeError(msg)
    info = {APPENDED: appended, MEANING: Meaning("table", vi, en)}
    return Table(name, METADATA, *columns, info=info)


def _column(
    name: str,
    holds: Any,
    kind: str,
    vi: str,
    en: str,
    *,
    key: bool = False,
    index: bool = False,
) -> Column[Any]:
    words = (vi, en) if vi else _OF_MANY.get(name, ("", ""))
    return Column(
        name,
        holds,
        primary_key=key,
        index=index or None,
        autoincrement=False,
        info={MEANING: Meaning(kind, *words)},
    )


_OF_MANY: Final = {
    "about": ("việc đưa ra bỏ phiếu", "matter of the ballot"),
    "answer": ("câu trả lời", "answer"),
    "authority": ("cơ quan chủ trì", "authority"),
    "ballot": ("mã phiếu", "ballot"),
    "basis": ("căn cứ pháp lý", "legal basis"),
    "body": ("toàn văn quy định", "the whole body of rules"),
    "closed": ("lúc đóng", "when closed"),
    "closed_at": ("mục đóng", "entry of the closing"),
    "closes": ("hạn đóng", "when it closes"),
    "cluster": ("cụm thi đua", "cluster"),
    "code": ("mã từ chối", "refusal code"),
    "conference": ("hội nghị", "conference"),
    "contents": ("nội dung", "contents"),
    "criterion": ("tiêu chí", "criterion"),
    "cycle": ("năm thi đua: cơ quan/cụm/năm", "cycle: authority/cluster/year"),
    "decided_at": ("mục kết quả", "entry of the outcome"),
    "decided_on": ("ngày quyết định", "day of the decision"),
    "document": ("mã băm văn bản", "hash of the document"),
    "done": ("việc đã làm", "what was done"),
    "evidence": ("minh chứng", "evidence"),
    "example": ("mã điển hình", "the example's name"),
    "facts": ("dữ kiện", "facts"),
    "figures": ("số liệu báo cáo", "figures reported"),
    "for_year": ("cho năm", "for the year"),
    "hash": ("mã băm của sự kiện", "event hash"),
    "held_on": ("ngày họp", "day held"),
    "id": ("mã sự kiện", "event id"),
    "inspection": ("mã cuộc kiểm tra", "the inspection's name"),
    "invalid": ("phiếu không hợp lệ theo lý do", "invalid ballots by reason"),
    "issued": ("số phiếu phát ra", "ballots issued"),
    "kid": ("khóa ký", "key"),
    "kind": ("loại", "kind"),
    "last_at": ("mục lần cuối", "entry of the last time"),
    "name_en": ("tên tiếng Anh", "English name"),
    "name_vi": ("tên", "Vietnamese name"),
    "nominees": ("các đơn vị được đưa ra", "nominees"),
    "office": ("chức danh", "office"),
    "on": ("ngày", "day"),
    "opened": ("lúc mở", "when opened"),
    "opened_at": ("mục mở", "entry of the opening"),
    "outcome": ("kết quả", "outcome"),
    "place": ("nơi họp", "place"),
    "places": ("số chỗ", "places"),
    "points": ("điểm", "points"),
    "position": ("vị trí trong nhật ký", "position in the log"),
    "previous": ("phiếu trước", "previous ballot"),
    "ranking": ("bản xếp hạng", "version of the ranking"),
    "reason": ("lý do", "reason"),
    "replaced_by": ("được thay bằng", "replaced by"),
    "roll": ("danh sách được biểu quyết", "the roll"),
    "rule": ("điều kiện", "rule"),
    "rulebook": ("bản quy chế", "version of the rulebook"),
    "rx": ("lúc nhật ký nhận", "arrival at the log"),
    "seq": ("số thứ tự trong chuỗi của khóa", "number in the key's chain"),
    "source": ("bên gửi", "publisher"),
    "starts": ("bắt đầu", "when it starts"),
    "state": ("trạng thái", "state"),
    "status": ("tình trạng", "status"),
    "subject": ("chủ thể của sự kiện", "subject of the event"),
    "summary": ("tóm tắt", "summary"),
    "target": ("chỉ tiêu", "target"),
    "theme": ("chủ đề", "theme"),
    "times": ("số lần", "how often"),
    "title": ("danh hiệu, hình thức", "title"),
    "total": ("tổng điểm", "total"),
    "type": ("loại sự kiện", "event type"),
    "unit": ("đơn vị", "unit"),
    "valid": ("phiếu hợp lệ", "valid ballots"),
    "valid_from": ("có giá trị từ ngày", "valid from"),
    "value": ("giá trị đo", "measured value"),
    "version": ("phiên bản", "version"),
    "void_reason": ("lý do hủy", "why it is void"),
    "year": ("năm", "year"),
}
"""What a column of this name means in every table that does not say otherwise."""
