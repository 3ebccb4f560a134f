"""How far a cluster's hand-over to the chair of a new year has come."""

from collections.abc import Iterable
from datetime import timedelta
from functools import cached_property
from typing import Final

from services.portal.core.desk.elections import awaits_election
from services.portal.features.officers.secretaries import has_secretary, secretary_keys
from services.reporting.read_models.conference.standing import list_year_end_conferences
from services.reporting.read_models.keys.invitations import Invitation, find_invitations
from services.reporting.read_models.officers.seat_sentences import describe_cause
from services.units import queries as units
from thidua.clock import local_day
from thidua.deciding.registry import (
    cycle_date_range,
    regulation_in_force,
)
from thidua.language import Bilingual
from thidua_server.rules.seats import Seat
lazy from services.portal.core.desk.request_context import DeskRequest

PATH: Final = "ban-giao"
_ANNOUNCED_FOR: Final = timedelta(days=90)
"""How long into the new year the desks mention a hand-over of which only optional steps can be left."""


class HandOver:
    """The hand-over with which the year *cycle* begins."""

    def __init__(self, request: DeskRequest, cycle: str) -> None:
        self._request = request
        self.cycle = cycle
        self.frame = request.ledger.frame(cycle)
        self.before = request.ledger.frame(self.frame.before)
        self.registry = request.ledger.registry(self.frame.authority)
        self._regulation = regulation_in_force(self.registry, self.frame)

    @property
    def path(self) -> str:
        """The address of the authority's page, below the desks' root."""
        return f"{self.frame.authority}/{PATH}/{self.cycle}"

    @cached_property
    def _seats(self) -> list[Seat]:
        return self._request.ledger.seats(self.cycle, local_day(self._request.now))

    @property
    def officers(self) -> list[Seat]:
        """The seats for which the year has named a unit that the authority did not refuse."""
        return [seat for seat in self._seats if seat.term and seat.term.ended_as != "refused"]

    @property
    def named_chair(self) -> str | None:
        chair = self._seats[0]
        return chair.term.unit if chair.term and chair in self.officers else None

    @cached_property
    def chair(self) -> str | None:
        """The unit that leads the year: its chair or, if that has vacated its seat, whoever acts in its place."""
        chair = self._seats[0]
        return chair.acting if self.named_chair and chair.is_vacated else chair.holder

    @property
    def caller_of_new_election(self) -> str | None:
        """The unit that acts after the elected chair was refused. While there is one, the authority cannot name a chair."""
        chair = self._seats[0]
        return chair.acting if chair.term and self.named_chair is None else None

    @cached_property
    def holder_of_election(self) -> str | None:
        """The unit that chairs last year, while this year is open and waits for that year's conference to elect."""
        if not awaits_election(self._request, self.cycle):
            return None
        return self._request.ledger.officers(
            self.before.subject, local_day(self._request.now)
        ).chair

    @property
    def has_met(self) -> bool:
        """Whether last year has held its conference, and no other is under way."""
        conferences = list_year_end_conferences(self._request.read, self.before.subject)
        return {one.state for one in conferences} == {"closed"}

    @property
    def unrecognised(self) -> list[Seat]:
        return [seat for seat in self._seats if seat.awaits("recognition")]

    @staticmethod
    def cause(seat: Seat) -> Bilingual | None:
        """Return why a seat is vacant, if it is."""
        return describe_cause(seat)

    @property
    def is_set_up(self) -> bool:
        return self.frame.opened and self._regulation is not None

    @property
    def has_new_chair(self) -> bool:
        return self.chair not in {None, self.before.chair and self.before.chair.unit}

    @property
    def awaits_recognition(self) -> bool:
        """Whether the regulation keeps the former chair acting until the authority recognises the new one."""
        regulation = self._regulation or regulation_in_force(self.registry, self.before)
        return (
            regulation is not None
            and regulation.acting == "outgoing"
            and self.has_new_chair
            and self._seats[0].awaits("recognition")
        )

    @property
    def chair_records(self) -> bool:
        """Whether the chair may record for other units."""
        return self.chair in self.frame.recording.recorders

    @cached_property
    def key_holders(self) -> dict[str, str]:
        """The unit that holds each of the authority's keys, where a secretary does."""
        return secretary_keys(self._request, self.frame.authority)

    @property
    def can_pass_role(self) -> bool:
        """Whether a secretary holds the authority's key, and the chair's unit does not."""
        return has_secretary(self.registry) and self.chair not in self.key_holders.values()

    @cached_property
    def invitations(self) -> list[Invitation]:
        """The chair's invitations to a key of the authority that are unused or await confirmation."""
        if self.chair is None or not self.registry.key_offices:
            return []
        owner = f"/authorities/{self.frame.authority}"
        return [
            invitation
            for invitation in find_invitations(self._request.read, self._request.now, owner=owner)
            if invitation.status in {"open", "pending"}
            and self.registry.key_offices.get(invitation.kid) == self.chair
            and self.registry.key_offices.get(invitation.issued_with) != self.chair
        ]

    @property
    def _is_overtaken(self) -> bool:
        """Whether nobody waits for a step of the hand-over, and either none is left or the new year's scoring has begun."""
        if self.chair is None or self.awaits_recognition or self.invitations:
            return False
        if self.chair_records and not self.can_pass_role:
            return True
        return bool(units.scored_units(self._request.ledger.units, self.cycle))

    @property
    def is_under_way(self) -> bool:
        """Whether the desks announce the hand-over."""
        today = local_day(self._request.now)
        first, last = cycle_date_range(self.registry, self.frame)
        if not self.before.opened or self.frame.closed or today > last:
            return False
        if (
            (self.before.closed or self._is_overtaken)
            and self.frame.rulebook is not None
            and today > first + _ANNOUNCED_FOR
        ):
            return False
        conferences = list_year_end_conferences(self._request.read, self.before.subject)
        # The authority would be asked to name the chair whom the conference is about to elect.
        if self.frame.chair is None and any(one.state == "opened" for one in conferences):
            return False
        if self.holder_of_election:
            return True
        if (
            self.has_new_chair
            or any(seat.is_vacated for seat in self.officers)
            or any(seat.term and seat.term.how == "election" for seat in self.officers)
        ):
            return True
        leadership = self.registry.organised(self.frame.cluster, self.frame.year).leadership
        has_met = self.before.closed or any(one.state == "closed" for one in conferences)
        missed_election = self.frame.opened and self.frame.chair is None
        return has_met and (leadership != "vote" or missed_election)


def hand_overs(request: DeskRequest, clusters: Iterable[str]) -> list[HandOver]:
    """Return the hand-overs that are under way in *clusters*, each given as ``<authority>/<cluster>``."""
    latest = {
        cluster: one
        for cluster in dict.fromkeys(clusters)
        for one in _recent(request, cluster)
        if one.is_under_way
    }
    return list(latest.values())


def latest_hand_over(request: DeskRequest) -> HandOver | None:
    """Return the latest hand-over of an authority's only cluster, even if the desks no longer announce it."""
    [cluster] = request.ledger.registry(request.code).clusters
    for one in reversed(_recent(request, f"{request.code}/{cluster}")):
        if one.before.opened and (one.chair or one.is_under_way):
            return one
    return None


def _recent(request: DeskRequest, cluster: str) -> list[HandOver]:
    # A school year that is still running may have last year's number.
    year = local_day(request.now).year
    return [HandOver(request, f"{cluster}/{number}") for number in (year - 1, year, year + 1)]
