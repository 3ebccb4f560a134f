"""A user's file of events: one event, ``{"events": […]}``, a JSON array, or JSON Lines."""

import json
import re
from typing import Any, Final, NamedTuple

from thidua.client.outbox import MOST_DATA, encode_data
from thidua.client.outgoing import Outgoing
from thidua.client.type_names import full_type
from thidua.client.validation import FormFault, form_faults
from thidua.errors import MalformedError
from thidua.language import both, concat
from thidua.refusals import Code
from thidua.signing.strict_json import parse_integer, parse_payload, reject_duplicate_keys
from thidua.text import composed
lazy from thidua.refusals.fact_words import expectation

ATTRIBUTES: Final = ("correction", "replaces", "onbehalfof", "document", "stated")
_DECODER: Final = json.JSONDecoder(object_pairs_hook=reject_duplicate_keys, parse_int=parse_integer)
_NOT_BLANK: Final = re.compile(r"[^\s\ufeff]")
"""A file that was joined from several has a byte order mark before each."""
_TOO_DEEP: Final = both("các dấu ngoặc lồng nhau quá sâu", "its brackets are nested too deeply")


class UnreadableError(Exception):
    """The file holds no list of events. The message says where and why."""


class FileEvent(NamedTuple):
    """An event as the user wrote it. ``place`` is the prefix of its faults' paths, and empty for a file's only event."""

    place: str
    fields: dict[str, Any]

    def outgoing(self) -> Outgoing:
        """Convert the event, which must have no faults."""
        fields = self.fields
        attributes = {name: fields[name] for name in ATTRIBUTES if name in fields}
        return Outgoing.of(
            fields["type"],
            fields["subject"],
            fields["data"],
            event_id=fields.get("id"),
            **attributes,
        )


def parse_events(content: bytes, name: str, limit: int) -> list[FileEvent]:
    """Return the 1 to *limit* events in the UTF-8 *content* of the file *name*, or raise :class:`UnreadableError`."""
    placed = _find_events(_parse_values(content, limit), name)
    if not 1 <= len(placed) <= limit:
        raise UnreadableError(
            both(f"tệp cần có từ 1 đến {limit} sự kiện", f"expected 1 to {limit} events")
        )
    if len(placed) == 1:
        [value] = placed.values()
        return [_checked_event("", value)]
    return [_checked_event(place, value) for place, value in placed.items()]


def find_faults(events: list[FileEvent]) -> list[FormFault]:
    """Return all that an empty outbox would hold against the events."""
    faults = []
    first_uses: dict[str, tuple[str, Outgoing]] = {}
    for event in events:
        own = form_faults(event.fields)
        if not own:
            outgoing = event.outgoing()
            own += _size_faults(outgoing)
            place, first = first_uses.setdefault(outgoing.id, (event.place, outgoing))
            if first != outgoing:
                own.append(_reused_id_fault(outgoing.id, place))
        faults += [fault.under(event.place) for fault in own]
    return faults


def _parse_values(content: bytes, limit: int) -> list[tuple[int, object]]:
    """Return the JSON values that follow each other, each with its first line. Stop once there are more than *limit*."""
    try:
        text = content.decode()
    except UnicodeDecodeError as error:
        encoding = both("hãy lưu tệp với bảng mã UTF-8", "save the file as UTF-8")
        raise _error_at_line(content.count(b"\n", 0, error.start) + 1, encoding) from None
    values: list[tuple[int, object]] = []
    end = 0
    while (found := _NOT_BLANK.search(text, end)) and len(values) <= limit:
        line = text.count("\n", 0, found.start()) + 1
        try:
            value, end = _DECODER.raw_decode(text, found.start())
        except json.JSONDecodeError as error:
            syntax = both(
                f"không phải JSON hợp lệ ở cột {error.colno}",
                f"not valid JSON at column {error.colno}",
            )
            raise _error_at_line(error.lineno, concat(syntax, f" ({error.msg})")) from None
        except MalformedError as error:
            raise UnreadableError(_describe(error, "")) from None
        except RecursionError:
            raise _error_at_line(line, _TOO_DEEP) from None
        values.append((line, value))
    return values


def _find_events(values: list[tuple[int, object]], name: str) -> dict[str, object]:
    """Return what stands where an event should, by its place."""
    match values:
        case [(_, list(events))]:
            return {f"/{index}": event for index, event in enumerate(events)}
        case [(_, {"events": list(events), **others})] if not others:
            return {f"/events/{index}": event for index, event in enumerate(events)}
    placed = {}
    for line, value in values:
        place = f"{name}:{line}:"
        if place in placed:
            raise _error_at_line(
                line, both("mỗi dòng chỉ ghi một sự kiện", "expected one event on each line")
            )
        placed[place] = value
    return placed


def _checked_event(place: str, value: object) -> FileEvent:
    if not isinstance(value, dict):
        expected = both("cần một sự kiện, viết trong { }", "expected an event, written in { }")
        raise UnreadableError(concat(f"{place or '/'}: ", expected))
    try:
        text = json.dumps(value, ensure_ascii=False, separators=(",", ":"))
        # A lone surrogate becomes its JSON escape again, which the parser explains.
        fields = composed(parse_payload(text.encode(errors="backslashreplace")))
    except MalformedError as error:
        raise UnreadableError(_describe(error, place)) from None
    except RecursionError:
        raise UnreadableError(_TOO_DEEP) from None
    if isinstance(fields.get("type"), str):
        fields["type"] = full_type(fields["type"], fields.get("data"))
    return FileEvent(place, fields)


def _size_faults(event: Outgoing) -> list[FormFault]:
    try:
        encode_data(event)
    except MalformedError as error:
        vi = f"dài quá {MOST_DATA} byte; hãy rút gọn, hoặc gửi kèm thành tệp"
        en = f"longer than {MOST_DATA} bytes; shorten it, or attach it as a file"
        return [FormFault(error.code, error.path, str(error.given), vi, en)]
    return []


def _reused_id_fault(event_id: str, first_place: str) -> FormFault:
    return FormFault(
        Code.DUPLICATE_ID,
        "/id",
        event_id,
        f"mã này đã dùng cho nội dung khác ở {first_place}/id; hãy đặt cho mỗi sự kiện một mã riêng",
        f"this id is used for other content at {first_place}/id; give each event its own",
    )


def _describe(error: MalformedError, place: str) -> str:
    where = f"{place}{error.path}" or "/"
    return concat(f"{where}: ", expectation(error.expected, error.given))


def _error_at_line(line: int, fault: str) -> UnreadableError:
    return UnreadableError(concat(both("dòng", "line"), f" {line}: ", fault))
