"""The typed interface through which other services read the pledges service's state."""

from services.pledges.domain import JUDGE

__all__ = ["JUDGE"]
