"""Deterministic writing and strict parsing of a Belenios election archive (``.bel`` file)."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final, Literal

from thidua.refusals.fact_phrases import Shape
from thidua.voting.canonical import hex_hash, members, parse, shown, written
from thidua.voting.faults import BallotFaultError
from thidua.voting.tally import EncryptedTally, PartialDecryption, Result, owned_text, result_text

BLOCK: Final = 512
MOST_BYTES: Final = 512 * 1024 * 1024
_MAX_TIMESTAMP: Final = 8**11 - 1
_HEADER_ENTRY_NAME: Final = "BELENIOS"
_FIXED_TAR_FIELDS: Final = (
    (100, "0000644"),
    (108, "0000000"),
    (116, "0000000"),
    (148, " " * 8),
    (156, "0"),
)


@dataclass(frozen=True, slots=True)
class Record:
    """A record in an election archive: either data, or an event that refers to data by hash."""

    kind: Literal["data", "event"]
    digest: str
    text: str


@dataclass(frozen=True, slots=True)
class Archive:
    """A parsed election archive, with its Unix *timestamp* and its records in order."""

    timestamp: int
    records: tuple[Record, ...]


class ArchiveWriter:
    """
    A builder of an election archive, to which records are appended in log order.

    ``bytes(writer)`` returns the archive so far; later additions only append to it.
    """

    def __init__(self, timestamp: int) -> None:
        if not 0 <= timestamp <= _MAX_TIMESTAMP:
            raise BallotFaultError("timestamp", Shape.SECONDS_UP_TO(_MAX_TIMESTAMP), f"{timestamp}")
        self._timestamp = timestamp
        self._parent: str | None = None
        self._height = 0
        self._bytes = bytearray(
            _tar_entry(_HEADER_ENTRY_NAME, _header_json(timestamp).encode(), timestamp)
        )

    def __bytes__(self) -> bytes:
        return bytes(self._bytes)

    @property
    def last_event(self) -> str | None:
        """The hash of the archive's last event, which can be used to compare two copies."""
        return self._parent

    def setup(self, election: str, trustees: str, credentials: str) -> None:
        """Append the initial event, with the texts of the election, its trustees and its credentials."""
        texts = {"election": election, "trustees": trustees, "credentials": credentials}
        hashes = {name: self._append_data(text) for name, text in texts.items()}
        self._append_event("Setup", self._append_data(written(hashes)))

    def ballot(self, text: str) -> None:
        """Append an accepted encrypted vote."""
        self._append_event("Ballot", self._append_data(text))

    def end_ballots(self) -> None:
        """Append the event that marks the end of voting."""
        self._append_event("EndBallots", None)

    def encrypted_tally(self, tally: EncryptedTally) -> None:
        """Append the encrypted tally that the trustees will decrypt."""
        self._append_data(tally.text)
        self._append_event("EncryptedTally", self._append_data(tally.sized_text))

    def partial_decryption(self, owner: int, decryption: PartialDecryption) -> None:
        """Append one key holder's part of the tally's decryption; the argument *owner* is that key holder's number."""
        self._append_data(decryption.text)
        self._append_event("PartialDecryption", self._append_data(owned_text(owner, decryption)))

    def result(self, result: Result) -> None:
        """Append the decrypted result, which is the archive's final event."""
        self._append_event("Result", self._append_data(result_text(result)))

    def _append_data(self, text: str) -> str:
        digest = hex_hash(text)
        self._bytes += _tar_entry(f"{digest}.data.json", text.encode(), self._timestamp)
        return digest

    def _append_event(self, kind: str, payload: str | None) -> None:
        event: dict[str, object] = {} if self._parent is None else {"parent": self._parent}
        event |= {"height": self._height, "type": kind}
        if payload is not None:
            event["payload"] = payload
        text = written(event)
        self._parent, self._height = hex_hash(text), self._height + 1
        self._bytes += _tar_entry(f"{self._parent}.event.json", text.encode(), self._timestamp)


def roll_text(credentials: Sequence[int]) -> str:
    """Serialise the public credentials as JSON, sorted as strings so that their order does not identify voters."""
    return written(sorted(str(each) for each in credentials))


def read_archive(raw: bytes) -> Archive:
    """Parse an election archive, raising BallotFaultError if any byte differs from what `ArchiveWriter` would write."""
    if not raw or len(raw) % BLOCK or len(raw) > MOST_BYTES:
        raise BallotFaultError("archive", Shape.WHOLE_BLOCKS_OF_BYTES(BLOCK), Shape.BYTES(len(raw)))
    body, position = _read_entry_body(raw, 0, "archive/0")
    timestamp = _parse_timestamp(_decode_utf8(body, "archive/0"))
    if raw[:position] != _tar_entry(_HEADER_ENTRY_NAME, body, timestamp):
        raise BallotFaultError("archive/0", Shape.HEADER_OF_AN_ARCHIVE, Shape.OTHER_BYTES)
    records: list[Record] = []
    while position < len(raw):
        path = f"archive/{len(records) + 1}"
        body, next_position = _read_entry_body(raw, position, path)
        record = Record(
            _read_record_kind(raw, position, path), hex_hash(body), _decode_utf8(body, path)
        )
        name = f"{record.digest}.{record.kind}.json"
        if raw[position:next_position] != _tar_entry(name, body, timestamp):
            raise BallotFaultError(path, Shape.RECORD_IN_CANONICAL_FORM, Shape.OTHER_BYTES)
        records.append(record)
        position = next_position
    return Archive(timestamp, tuple(records))


def _tar_entry(name: str, body: bytes, timestamp: int) -> bytes:
    """Build an old-style tar entry: a header and the content, zero-padded to a whole block."""
    head = bytearray(BLOCK)
    lengths = ((0, name), (124, f"{len(body):011o}"), (136, f"{timestamp:011o}"))
    for offset, text in (*_FIXED_TAR_FIELDS, *lengths):
        head[offset : offset + len(text)] = text.encode()
    head[148:156] = f"{sum(head):06o}\0 ".encode()
    return bytes(head) + body + bytes(-len(body) % BLOCK)


def _header_json(timestamp: int) -> str:
    return written({"version": 1, "timestamp": str(timestamp)})


def _parse_timestamp(text: str) -> int:
    fields: dict[str, Any] = members(parse(text, "archive/0"), "archive/0", "version", "timestamp")
    value = fields["timestamp"]
    digits = value if isinstance(value, str) and value.isascii() and value.isdigit() else ""
    if not 0 < len(digits) <= len(str(_MAX_TIMESTAMP)) or text != _header_json(int(digits)):
        raise BallotFaultError("archive/0", Shape.VERSION_1_AND_A_TIMESTAMP, shown(text))
    if int(digits) > _MAX_TIMESTAMP:
        raise BallotFaultError("archive/0/timestamp", Shape.AT_MOST(_MAX_TIMESTAMP), digits)
    return int(digits)


def _read_entry_body(raw: bytes, position: int, path: str) -> tuple[bytes, int]:
    """Return the content of the tar entry at *position* and the offset of the next entry."""
    digits = raw[position + 124 : position + 135]
    if any(digit not in b"01234567" for digit in digits):
        raise BallotFaultError(path, Shape.LENGTH_IN_OCTAL_DIGITS, Shape.OTHER_BYTES)
    size = int(digits, 8)
    start = position + BLOCK
    next_position = start + size + -size % BLOCK
    if next_position > len(raw):
        raise BallotFaultError(path, Shape.WHOLE_RECORD, Shape.CUT_ONE)
    return raw[start : start + size], next_position


def _read_record_kind(raw: bytes, position: int, path: str) -> Literal["data", "event"]:
    name = raw[position + 64 : position + 76]
    if name.startswith(b".data.json\0"):
        return "data"
    if name.startswith(b".event.json\0"):
        return "event"
    raise BallotFaultError(path, Shape.RECORD_FILE_NAME, Shape.ANOTHER_NAME)


def _decode_utf8(body: bytes, path: str) -> str:
    try:
        return body.decode()
    except UnicodeDecodeError:
        raise BallotFaultError(path, "UTF-8", Shape.OTHER_BYTES) from None
