"""Pure domain logic of the pledges service: the same history and event always produce the same decision."""

from services.pledges.domain.judge import JUDGE
from services.pledges.domain.state import Cycle

__all__ = ["JUDGE", "Cycle"]
