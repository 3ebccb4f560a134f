"""What somebody might say to the ballots service now: candidates, of which the judge keeps those that it would record."""

from __future__ import annotations

from itertools import chain
from typing import TYPE_CHECKING

from services.ballots.domain.authority_offers import authority_offers
from services.ballots.domain.conference_offers import (
    conference_offers,
    ending_offers,
    led_by,
)
from services.ballots.domain.counting_offers import counting_offers
from services.ballots.domain.event_context import matter_of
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
    """Candidates of *source* under *subject*."""
    if "/" not in subject or not view.cycle(subject).frame.opened:
        return ()
    matter = matter_of(said(source, subject, rx, NOTHING), view, rx)
    cycle = matter.cycle
    years = (matter.frame, view.cycle(next_year(subject, matter.frame.year + 1)).frame)
    unit = matter.event.unit
    if unit is None:
        return authority_offers(matter, cycle)
    if matter.frame.closed:
        return ()
    conference = led_by(matter, cycle)
    leading = chain(
        conference_offers(matter, cycle),
        opening_offers(matter, cycle, conference, years),
        consent_offers(matter, cycle, conference),
        secret_offers(matter, cycle, conference),
        ending_offers(matter, cycle),
    )
    return chain(
        voting_offers(matter, cycle, unit),
        member_offers(matter, cycle, unit, years),
        counting_offers(cycle, unit),
        leading if conference is not None or unit == matter.acting else may_too(leading),
    )
