"""
A year's officers, as pages, papers and mail name them.

There are two questions: who was elected or appointed for the year, and who may act on a day. The second
may be last year's chair, or a deputy in the place of a chair that has merged.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, NamedTuple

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


class Seat(NamedTuple):
    """An office and the unit that was last named for it. That unit ``has_departed`` if it left or ended before the year did."""

    office: str
    officer: Officer
    has_departed: bool

    @property
    def is_refused(self) -> bool:
        return self.officer.status == "refused"

    @property
    def is_held(self) -> bool:
        return not self.is_refused and not self.has_departed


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
    merged, left or is not recognised yet. If ``chair`` is ``None``, the authority must appoint a unit.
    The ``deputies`` act whenever the chair is absent, and are in order of appointment.
    """

    chair: str | None
    instead_of: str | None
    deputies: tuple[str, ...]

    @property
    def units(self) -> tuple[str, ...]:
        """The chair, followed by the deputies."""
        return tuple(filter(None, (self.chair, *self.deputies)))


def officers_on(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int
) -> ActingOfficers:
    """Return the units to which judge *version* gives an officer's role on *day*."""
    chair = acting_chair(registry, frame, before, day, version)
    elected = frame.chair or before.chair
    replaced = None
    if elected is not None and elected.unit != chair:
        replaced = elected.unit
    deputies = dict.fromkeys(acting_deputies(registry, frame, before, day, version))
    return ActingOfficers(chair, replaced, tuple(unit for unit in deputies if unit != chair))
