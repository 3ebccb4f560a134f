"""The data that an authority's registry keeps about a read-only access token."""

from dataclasses import dataclass
from datetime import date


@dataclass(frozen=True)
class ReadToken:
    """A read-only credential of an auditor or a program; ``valid_to`` is inclusive."""

    name: str
    purpose: str
    valid_to: date | None
    is_revoked: bool = False

    def is_valid(self, day: date) -> bool:
        """Return whether the token gives access on *day*."""
        return not self.is_revoked and (self.valid_to is None or day <= self.valid_to)
