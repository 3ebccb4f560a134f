"""The typed interface through which other services read the units service's state."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.units.domain import JUDGE
from services.units.domain.invitations import needs_confirmation
from services.units.domain.offers import scoped_offers

if TYPE_CHECKING:
    from services.units.domain import Cycle
    from thidua.contracts.units import CrossCheckPlanned
    from thidua.deciding.state import Folded

__all__ = ["JUDGE", "checking_teams", "cross_check_plan", "needs_confirmation", "scoped_offers"]


def cross_check_plan(state: Folded[Cycle], subject: str) -> CrossCheckPlanned | None:
    """Return the cycle's cross-check plan, or ``None`` if there is none yet."""
    return state.cycle(subject).plan


def checking_teams(state: Folded[Cycle], subject: str) -> dict[str, str]:
    """Return, for each unit that has been cross-checked, the team that checked it."""
    return {unit: check.team for unit, check in state.cycle(subject).checks.items()}
