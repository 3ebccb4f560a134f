"""
The actions that the ballots service can offer to a user.

An action is shown only if the service's judge (decider) would accept its event.
"""

from __future__ import annotations

from itertools import chain
from typing import TYPE_CHECKING

from services.ballots.domain.authority_offers import available_authority_actions
from services.ballots.domain.conference_offers import (
    available_conference_actions,
    available_conference_closing_actions,
    conference_presided_by_unit,
)
from services.ballots.domain.counting_offers import available_counting_actions
from services.ballots.domain.event_context import build_event_context
from services.ballots.domain.member_offers import available_member_actions
from services.ballots.domain.secret_offers import available_secret_ballot_actions
from services.ballots.domain.voting.opening_offers import (
    available_consensus_actions,
    available_opening_actions,
)
from services.ballots.domain.voting_offers import available_voting_actions
from thidua.contracts.base import next_year
from thidua.deciding.offers import NOTHING, may_too, said

if TYPE_CHECKING:
    from collections.abc import Iterable
    from datetime import datetime

    from services.ballots.domain.state import Cycle
    from thidua.deciding import View
    from thidua.deciding.offers import Offer


def available_actions(
    view: View[Cycle], subject: str, source: str, rx: datetime
) -> Iterable[Offer]:
    """Return the actions that the unit or authority *source* might take in the cycle *subject*."""
    if "/" not in subject or not view.cycle(subject).frame.opened:
        return ()
    context = build_event_context(said(source, subject, rx, NOTHING), view, rx)
    cycle = context.cycle
    years = (
        context.shared_cycle_state,
        view.cycle(next_year(subject, context.shared_cycle_state.year + 1)).frame,
    )
    unit = context.event.unit
    if unit is None:
        return available_authority_actions(context, cycle)
    if context.shared_cycle_state.closed:
        return ()
    conference = conference_presided_by_unit(context, cycle)
    officer_offers = chain(
        available_conference_actions(context, cycle),
        available_opening_actions(context, cycle, conference, years),
        available_consensus_actions(context, cycle, conference),
        available_secret_ballot_actions(context, cycle, conference),
        available_conference_closing_actions(context, cycle),
    )
    return chain(
        available_voting_actions(context, cycle, unit),
        available_member_actions(context, cycle, unit, years),
        available_counting_actions(cycle, unit),
        officer_offers
        if conference is not None or unit == context.acting
        else may_too(officer_offers),
    )
