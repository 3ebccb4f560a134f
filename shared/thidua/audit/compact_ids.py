"""A set of event ids that needs eight bytes of memory per id, a tenth of what a ``set`` of integers needs."""

from collections import defaultdict
from typing import Final

_RECORD_BYTES: Final = 8
_RECORD_BITS: Final = 8 * _RECORD_BYTES
_RECORD_MASK: Final = (1 << _RECORD_BITS) - 1


class CompactIds:
    """An exact set of 76-bit hashes. The top 12 bits select a byte array, which holds the remaining 64."""

    def __init__(self) -> None:
        self._buckets: defaultdict[int, bytearray] = defaultdict(bytearray)

    def __contains__(self, used: object, /) -> bool:
        """Return whether the id was added."""
        if not isinstance(used, int):
            return False
        bucket = self._buckets[used >> _RECORD_BITS]
        record = (used & _RECORD_MASK).to_bytes(_RECORD_BYTES)
        offset = bucket.find(record)
        # A match may straddle two records.
        while offset > 0 and offset % _RECORD_BYTES:
            offset = bucket.find(record, offset + 1)
        return offset >= 0

    def add(self, used: int, /) -> None:
        """Add an id."""
        self._buckets[used >> _RECORD_BITS] += (used & _RECORD_MASK).to_bytes(_RECORD_BYTES)
