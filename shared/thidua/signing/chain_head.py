"""The end of a key's hash chain, which both a publisher and a deciding service keep."""

from typing import NamedTuple

from thidua.signing.jws import EMPTY_HASH


class ChainHead(NamedTuple):
    """The sequence number and hash of the last event in a key's hash chain in one service."""

    seq: int = 0
    hash: str = EMPTY_HASH

    def text(self) -> str:
        """Return the chain head as the log stores it: ``"<seq> <hash>"``, or an empty string before the first event."""
        return f"{self.seq} {self.hash}" if self.seq else ""
