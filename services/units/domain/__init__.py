"""Pure domain logic of the units service: registry, yearly rules, reports, scores and ranking."""

from services.units.domain.judge import JUDGE
from services.units.domain.state import Cycle

__all__ = ["JUDGE", "Cycle"]
