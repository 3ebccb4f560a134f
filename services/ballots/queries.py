"""The typed interface through which other services read the ballots service's state."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.ballots.domain import JUDGE
from services.ballots.domain.commendations import available_titles
from services.ballots.domain.event_context import build_event_context
from thidua.deciding.offers import NOTHING, said

if TYPE_CHECKING:
    from datetime import datetime

    from services.ballots.domain import Cycle
    from thidua.deciding.state import Folded

__all__ = ["JUDGE", "commendation_titles"]


def commendation_titles(
    state: Folded[Cycle], subject: str, commendation: str, now: datetime
) -> frozenset[str]:
    """Return the codes of the titles with which *commendation* may be proposed or granted."""
    context = build_event_context(said("", subject, now, NOTHING), state.view(), now)
    return available_titles(context, commendation)
