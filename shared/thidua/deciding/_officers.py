"""
A year's officers, as pages, papers and mail name them.

There are two questions: who was elected or appointed for the year, and who may act on a day. The second
may be last year's chair, or a deputy in the place of a chair that has merged.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final, Literal, NamedTuple

from thidua.contracts import ballots as b
from thidua.deciding.registry import (
    acting_chair,
    acting_deputies,
    members_since,
    more_deputies,
    nearest_day_of_year,
)

if TYPE_CHECKING:
    from datetime import date

    from thidua.deciding.registry import Frame, Officer, Registry

OfficerDecision = (
    b.OfficerCarriedOver | b.OfficerRecognised | b.RecognitionRefused | b.OfficerTermEnded
)
"""The authority's events that change an officer's status."""
STATUS_AFTER: Final[
    dict[type[OfficerDecision], Literal["carried-over", "recognised", "refused", "ended"]]
] = {
    b.OfficerCarriedOver: "carried-over",
    b.OfficerRecognised: "recognised",
    b.RecognitionRefused: "refused",
    b.OfficerTermEnded: "ended",
}


class Seat(NamedTuple):
    """An office and the unit that was last named for it. That unit ``has_departed`` if it left or ended before the year did."""

    office: str
    officer: Officer
    has_departed: bool

    @property
    def is_refused(self) -> bool:
        return self.officer.status == "refused"

    @property
    def is_vacated(self) -> bool:
        """Whether the unit has departed, or its term was ended."""
        return self.has_departed or self.officer.status == "ended"

    @property
    def is_held(self) -> bool:
        return not self.is_refused and not self.is_vacated


def has_chaired(frame: Frame, unit: str) -> bool:
    """Return whether *unit* was the year's last chair, or was chair until its term was ended."""
    chair = frame.chair
    is_last = chair is not None and chair.is_in_office and chair.unit == unit
    return is_last or unit in frame._ended_terms("chair")


def named_seats(registry: Registry, frame: Frame, day: date) -> list[Seat]:
    """Return the seats for which a year has named a unit, as on *day*: the chair's, then the deputies' in order of appointment."""
    day = nearest_day_of_year(registry, frame, day)
    members = members_since(registry, frame, day)
    earlier = more_deputies(registry, frame, day)
    named = [
        ("chair", frame.chair),
        *(("deputy", officer) for officer in frame.further if officer.unit in earlier),
        ("deputy", frame.deputy),
    ]
    return [Seat(office, one, one.unit not in members) for office, one in named if one]


@dataclass(frozen=True, slots=True)
class ActingOfficers:
    """
    The units that may act as chair and deputies of a cluster on one day.

    ``chair`` is the acting chair. ``instead_of`` is the elected chair that it replaces, if that unit has
    merged, left, ended its term or is not recognised yet. If ``chair`` is ``None``, the authority must appoint a unit.
    The ``deputies`` act whenever the chair is absent, and are in order of appointment.
    ``is_deputising`` is set if the acting chair is a deputy, because the chair's seat was vacated.
    """

    chair: str | None
    instead_of: str | None
    deputies: tuple[str, ...]
    is_deputising: bool = False

    @property
    def units(self) -> tuple[str, ...]:
        """The chair, followed by the deputies."""
        return tuple(filter(None, (self.chair, *self.deputies)))


def officers_on(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int
) -> ActingOfficers:
    """Return the units to which judge *version* gives an officer's role on *day*."""
    chair = acting_chair(registry, frame, before, day, version)
    elected = frame._on(day).chair or before._on(day).chair
    replaced = None
    if elected is not None and elected.unit != chair:
        replaced = elected.unit
    deputies = dict.fromkeys(acting_deputies(registry, frame, before, day, version))
    seats = named_seats(registry, frame._on(day), day)
    is_vacated = any(seat.office == "chair" and seat.is_vacated for seat in seats)
    others = tuple(unit for unit in deputies if unit != chair)
    return ActingOfficers(chair, replaced, others, is_vacated and chair in deputies)


def former_officers(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int
) -> frozenset[str]:
    """Return the units whose term was ended in this year or the previous one, and that have no officer's role on *day*."""
    ended = frame._ended_terms("chair", "deputy") | before._ended_terms("chair", "deputy")
    if not ended:
        return ended
    return ended.difference(officers_on(registry, frame, before, day, version).units)
