"""The typed interface through which other services read the ballots service's state."""

from services.ballots.domain import JUDGE

__all__ = ["JUDGE"]
