"""
Log entries: the exact bytes stored at one log position, whose hash is a leaf of the Merkle tree.

An entry is written once and never serialised again; all of its fields are read from those bytes.
"""

import json
import re
import string
from collections.abc import Mapping
from typing import Any, Final, NamedTuple

from thidua.clock import format_ms, parse_ms
from thidua.errors import StopError

MAX_ENTRY_BYTES: Final = 65_535
"""The maximum size of an entry. The archive's tile bundles store each entry's length in 16 bits."""

_RECORDED_PREFIX: Final = re.compile(
    rb'\{"v":1,"rx":"([0-9TZ:.-]{24})","by":"([a-z]{2,20}/[0-9]{1,4})","jws":"'
)
_MAX_FACT_LENGTH: Final = 60
_MAX_FACT_ITEMS: Final = 3
_RECORDED_SUFFIX: Final = b'"}'
_JWS_ALPHABET: Final = (string.ascii_letters + string.digits + "-_.").encode()
_JUDGE_PATTERN: Final = re.compile(r"[a-z]{2,20}/[0-9]{1,4}")
_REFUSED_FIELDS: Final = ("v", "rx", "by", "refused", "jws")
_SAID_FIELDS: Final = ("v", "rx", "by", "refused", "said")
_SAID_FIELD_TYPES: Final = {
    "hash": str,
    "kid": str,
    "seq": int,
    "prev": str,
    "id": str,
    "type": str,
    "subject": str,
}


class EntryError(StopError):
    """The bytes at a log position are not a valid entry."""

    def __init__(self, position: int, fault: str) -> None:
        super().__init__(f"position {position} holds no entry: {fault}")
        self.position = position
        self.fault = fault


class Entry(NamedTuple):
    """
    One parsed log entry, which holds an event and the decision to accept or refuse it.

    The field ``refused`` is ``None`` for an accepted event. For a refused event, it holds the error ``code``
    and the details (``facts``). An event that failed schema validation is not stored in the field ``jws``.
    Instead, the field ``said`` holds the event's hash and metadata, without its data.
    """

    position: int
    rx_ms: int
    by: str
    raw: bytes
    jws: bytes | None = None
    refused: Mapping[str, Any] | None = None
    said: Mapping[str, Any] | None = None

    @property
    def is_recorded(self) -> bool:
        """Whether the event was accepted."""
        return self.refused is None


def write_recorded(rx_ms: int, by: str, jws: bytes) -> bytes:
    """Serialise the log entry for an accepted event."""
    return _check_size(
        b'{"v":1,"rx":"%b","by":"%b","jws":"%b"}' % (format_ms(rx_ms).encode(), by.encode(), jws)
    )


def write_refused(rx_ms: int, by: str, code: str, facts: Mapping[str, object], jws: bytes) -> bytes:
    """
    Serialise the log entry for an event that a rule refused, including the public reason.

    If the details of the reason make the entry too large, they are shortened deterministically or omitted.
    """
    shortened = {name: _truncate_refusal_detail(fact) for name, fact in facts.items()}
    for candidate in (facts, shortened):
        refused = _encode_json({"code": code, "facts": candidate})
        raw = _encode_refused_entry(rx_ms, by, refused, jws)
        if len(raw) <= MAX_ENTRY_BYTES:
            return raw
    return _check_size(
        _encode_refused_entry(rx_ms, by, _encode_json({"code": code, "facts": {}}), jws)
    )


def write_schema_refusal(
    rx_ms: int, by: str, code: str, facts: Mapping[str, object], said: Mapping[str, object]
) -> bytes:
    """Serialise the log entry for an event that failed schema validation: hash, envelope and errors, but no data values."""
    head = (
        format_ms(rx_ms).encode(),
        by.encode(),
        _encode_json({"code": code, "facts": facts}),
        _encode_json(said),
    )
    return _check_size(b'{"v":1,"rx":"%b","by":"%b","refused":%b,"said":%b}' % head)


def read_entry(position: int, raw: bytes) -> Entry:
    """Parse the bytes of a log entry. Invalid bytes raise :class:`EntryError` and no other exception."""
    try:
        if (
            (prefix := _RECORDED_PREFIX.match(raw))
            and raw.endswith(_RECORDED_SUFFIX)
            and len(raw) <= MAX_ENTRY_BYTES
        ):
            jws = raw[prefix.end() : -len(_RECORDED_SUFFIX)]
            # Checks the alphabet of a JWS in a third of the time of a regular expression.
            if jws and not jws.translate(None, _JWS_ALPHABET):
                rx, by = prefix.groups()
                return Entry(position, parse_ms(rx.decode()), by.decode(), raw, jws)
        return _parse_refused_entry(position, raw)
    except (ValueError, RecursionError) as error:
        raise EntryError(position, str(error) or type(error).__name__) from None


def arrival_of(raw: bytes) -> int:
    """Return the arrival time in milliseconds from an entry's raw bytes."""
    return parse_ms(raw[13:37].decode())


def _parse_refused_entry(position: int, raw: bytes) -> Entry:
    if len(raw) > MAX_ENTRY_BYTES:
        raise EntryError(position, f"{len(raw)} bytes, at most {MAX_ENTRY_BYTES}")
    fields = json.loads(raw)
    if (
        not isinstance(fields, dict)
        or tuple(fields) not in (_REFUSED_FIELDS, _SAID_FIELDS)
        or fields["v"] != 1
    ):
        raise EntryError(position, "the entry has missing or unexpected fields")
    if _encode_json(fields) != raw:
        raise EntryError(position, "bytes that no log writes: a member twice, or blanks")
    refused, by, rx = fields["refused"], fields["by"], fields["rx"]
    if (
        not isinstance(refused, dict)
        or tuple(refused) != ("code", "facts")
        or not isinstance(refused["code"], str)
        or not isinstance(refused["facts"], dict)
    ):
        raise EntryError(position, "a refusal without code and facts")
    if not isinstance(by, str) or not _JUDGE_PATTERN.fullmatch(by) or not isinstance(rx, str):
        raise EntryError(position, "no judge or no arrival")
    said = fields.get("said")
    jws = fields.get("jws")
    if jws is not None and not isinstance(jws, str):
        raise EntryError(position, "the event is no JWS")
    if "said" in fields and (
        not isinstance(said, dict)
        or {name: type(value) for name, value in said.items()} != _SAID_FIELD_TYPES
    ):
        raise EntryError(position, "the `said` object has missing or unexpected fields")
    return Entry(
        position, parse_ms(rx), by, raw, None if jws is None else jws.encode(), refused, said
    )


def _encode_refused_entry(rx_ms: int, by: str, refused: bytes, jws: bytes) -> bytes:
    head = format_ms(rx_ms).encode(), by.encode(), refused, jws
    return b'{"v":1,"rx":"%b","by":"%b","refused":%b,"jws":"%b"}' % head


def _truncate_refusal_detail(fact: object) -> object:
    if isinstance(fact, list | tuple):
        return [_truncate_refusal_detail(part) for part in fact[:_MAX_FACT_ITEMS]]
    return fact if isinstance(fact, int) else str(fact)[:_MAX_FACT_LENGTH]


def _encode_json(value: object) -> bytes:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":")).encode()


def _check_size(raw: bytes) -> bytes:
    if len(raw) > MAX_ENTRY_BYTES:
        raise ValueError(f"an entry of {len(raw)} bytes, at most {MAX_ENTRY_BYTES}")
    return raw
