"""
The actions that the ballots service can offer to a user.

An action is shown only if the service's judge (decider) would accept its event.
"""

from __future__ import annotations

from itertools import chain
from typing import TYPE_CHECKING

from services.ballots.domain.authority_offers import authority_offers
from services.ballots.domain.conference_offers import (
    conference_closing_offers,
    conference_offers,
    conference_presided_by_unit,
)
from services.ballots.domain.counting_offers import counting_offers
from services.ballots.domain.event_context import build_event_context
from services.ballots.domain.member_offers import member_offers
from services.ballots.domain.opening_offers import consent_offers, opening_offers
from services.ballots.domain.secret_offers import secret_offers
from services.ballots.domain.voting_offers import voting_offers
from thidua.contracts.base import next_year
from thidua.deciding.offers import NOTHING, may_too, said

if TYPE_CHECKING:
    from collections.abc import Iterable
    from datetime import datetime

    from services.ballots.domain.state import Cycle
    from thidua.deciding import View
    from thidua.deciding.offers import Offer


def offers(view: View[Cycle], subject: str, source: str, rx: datetime) -> Iterable[Offer]:
    """Return the actions that the unit or authority *source* might take in the cycle *subject*."""
    if "/" not in subject or not view.cycle(subject).frame.opened:
        return ()
    context = build_event_context(said(source, subject, rx, NOTHING), view, rx)
    cycle = context.cycle
    years = (context.frame, view.cycle(next_year(subject, context.frame.year + 1)).frame)
    unit = context.event.unit
    if unit is None:
        return authority_offers(context, cycle)
    if context.frame.closed:
        return ()
    conference = conference_presided_by_unit(context, cycle)
    officer_offers = chain(
        conference_offers(context, cycle),
        opening_offers(context, cycle, conference, years),
        consent_offers(context, cycle, conference),
        secret_offers(context, cycle, conference),
        conference_closing_offers(context, cycle),
    )
    return chain(
        voting_offers(context, cycle, unit),
        member_offers(context, cycle, unit, years),
        counting_offers(cycle, unit),
        officer_offers
        if conference is not None or unit == context.acting
        else may_too(officer_offers),
    )
