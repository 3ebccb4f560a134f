"""
The frozen sheet of a decision: the rows that it rests on, each with a salt and a hash.

A row's hash is the RFC 6962 leaf hash of its cells from the code to the salt, joined by line feeds. The log has
only the Merkle root of the hashes. Clearing a row's other cells erases the person and keeps that root.
"""

import hmac
import re
from base64 import urlsafe_b64decode
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from functools import cache, cached_property
from typing import Final, NamedTuple

from pydantic import TypeAdapter

from thidua.contracts.topics.honours import encode_digest
from thidua.honours.records import Record
from thidua.tlog.merkle import leaf_hash, root_of

HEADINGS: Final = ("STT", "Mã", "Tên", "Kết quả", "Số liệu làm căn cứ", "Muối", "Mã băm")
_HEADING_ROWS: Final = 5
_SALT_BYTES: Final = 16
_HASH: Final = re.compile(r"[A-Za-z0-9_-]{43}")


@dataclass(frozen=True, slots=True, repr=False)
class DecidedRecord:
    """
    A record as it was decided. A division counts its *members*, so that an audit notices an erased one.

    *deducted* is the share of its title's reward that other decisions pay, and *serials* has its certificates' numbers.
    """

    record: Record
    granted: tuple[str, ...] = ()
    members: int = 0
    deducted: int = 0
    serials: dict[str, int] = field(default_factory=dict)


@cache
def _facts_type() -> TypeAdapter[DecidedRecord]:
    return TypeAdapter(DecidedRecord)


class FrozenRow(NamedTuple):
    """The cells of a row, after its number."""

    code: str
    name: str
    result: str
    data: str
    salt: str
    hash: str

    @property
    def is_erased(self) -> bool:
        return not (self.data and self.salt)

    @property
    def computed_hash(self) -> str:
        return encode_digest(leaf_hash("\n".join(self[:-1]).encode()))

    @property
    def is_changed(self) -> bool:
        return not self.is_erased and self.computed_hash != self.hash

    def facts(self) -> DecidedRecord:
        """Parse the row's data; raise ``ValueError`` if it is malformed."""
        return _facts_type().validate_json(self.data)


@dataclass(frozen=True, repr=False)
class FrozenSheet:
    name: str
    rows: tuple[FrozenRow, ...]

    @cached_property
    def root(self) -> str:
        """The Merkle root of the stated hashes, or an empty string if one of them is malformed."""
        if not all(_HASH.fullmatch(row.hash) for row in self.rows):
            return ""
        return encode_digest(root_of([urlsafe_b64decode(f"{row.hash}=") for row in self.rows]))

    @cached_property
    def is_damaged(self) -> bool:
        return not self.root or any(row.is_changed for row in self.rows)

    @property
    def lines(self) -> list[tuple[str | int, ...]]:
        """The headings and the numbered rows, as a workbook has them."""
        return [HEADINGS, *((number, *row) for number, row in enumerate(self.rows, 1))]

    def has_content_of(self, other: FrozenSheet) -> bool:
        """Return whether two sheets differ at most in their salts."""
        return [row[:-2] for row in self.rows] == [row[:-2] for row in other.rows]


def freeze(name: str, rows: Iterable[DecidedRecord], seed: bytes) -> FrozenSheet:
    """Return the sheet of evaluated rows. The salts derive from the random *seed*, which must not be kept."""
    frozen = []
    for number, facts in enumerate(rows):
        record = facts.record
        data = _facts_type().dump_json(facts, exclude_defaults=True).decode()
        salt = hmac.digest(seed, f"{number} {data}".encode(), "sha256")[:_SALT_BYTES]
        cells = FrozenRow(
            record.code, record.name, "; ".join(facts.granted), data, encode_digest(salt), ""
        )
        frozen.append(cells._replace(hash=cells.computed_hash))
    return FrozenSheet(name, tuple(frozen))


def read_frozen(name: str, lines: Iterable[Sequence[str]]) -> FrozenSheet | None:
    """Return a sheet's rows if it has the headings of a frozen sheet, or else ``None``."""
    width, cells = len(HEADINGS), list(lines)
    for top, headings in enumerate(cells[:_HEADING_ROWS]):
        if tuple(headings[:width]) == HEADINGS:
            padded = ([*line, *[""] * width][1:width] for line in cells[top + 1 :])
            return FrozenSheet(name, tuple(FrozenRow(*line) for line in padded if any(line)))
    return None
