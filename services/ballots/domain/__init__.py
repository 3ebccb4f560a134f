"""Pure decision logic of the ballots service: the same history and event always give the same result."""

from services.ballots.domain.judge import JUDGE
from services.ballots.domain.state import Cycle

__all__ = ["JUDGE", "Cycle"]
