"""A preview of the ranking that would result if the scoring period were closed now."""

from collections.abc import Iterable
from datetime import datetime
from typing import NamedTuple

from services.portal.core.ledger.dry_run import try_event
from thidua.contracts import units as u
lazy from services.portal.core.ledger.ledger import Ledger
lazy from thidua.contracts import Event
lazy from thidua.deciding import Refused


class ScoringClosurePreview(NamedTuple):
    """A preview of what closing the scoring period now would do: the resulting ranking, or the reason it would be refused."""

    ranking: u.RankingConsolidatedV3 | None
    refused: Refused | None


def preview_scoring_closure(
    ledger: Ledger, source: str, cycle: str, now: datetime
) -> ScoringClosurePreview:
    """Simulate the chair's closing of the scoring period and return the result, without writing to the log."""
    tried = try_event(ledger, source, cycle, u.ScoringClosed(), now)
    return ScoringClosurePreview(last_ranking(tried.follows), tried.refused)


def last_ranking(follows: Iterable[Event]) -> u.RankingConsolidatedV3 | None:
    """Return the last ranking of units among the events that a simulated submission (dry run) produced, if any."""
    rankings = [event.data for event in follows if isinstance(event.data, u.RankingConsolidatedV3)]
    return rankings[-1] if rankings else None
