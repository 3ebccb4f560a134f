"""
A year's officers, as pages, papers and mail name them.

There are two questions: who was elected or appointed for the year, and who may act on a day. The second
may be last year's chair, or a deputy in the place of a chair that has merged.
"""

from dataclasses import dataclass
from datetime import date
from typing import Final, Literal

from thidua.contracts import ballots as b
from thidua.deciding.registry import (
    Frame,
    Registry,
    acting_chair,
    acting_deputies,
    is_refilling_chair,
    members_since,
    officers_until,
    regulation_in_force,
    role_holders,
)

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


def day_of(decision: OfficerDecision) -> date:
    """Return the day that a decision states."""
    if isinstance(decision, b.OfficerCarriedOver):
        return decision.elected_on
    if isinstance(decision, b.OfficerTermEnded):
        return decision.ended_on
    return decision.decided_on


def has_chaired(frame: Frame, unit: str) -> bool:
    """Return whether *unit* was the year's last chair, or was chair until its term was ended."""
    chair = frame.chair
    is_last = chair is not None and chair.is_in_office and chair.unit == unit
    return is_last or unit in frame.ended_terms("chair")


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
    named = role_holders(registry, frame, day, version)
    elected = named.chair or role_holders(registry, before, day, version).chair
    replaced = None
    if elected is not None and elected.unit != chair:
        replaced = elected.unit
    deputies = dict.fromkeys(acting_deputies(registry, frame, before, day, version))
    is_vacated = is_refilling_chair(registry, named, version)
    if named.chair is not None:
        has_left = named.chair.unit not in members_since(registry, frame, day)
        is_vacated = is_vacated or has_left or named.chair.status == "ended"
    others = tuple(unit for unit in deputies if unit != chair)
    is_deputising = is_vacated and chair in deputies
    if is_deputising and named.chair is not None and named.chair.unit == chair:
        # A deputy that has won the chair leads in its own right, unless it must wait for recognition.
        regulation = regulation_in_force(registry, frame)
        is_waiting = regulation is not None and regulation.acting == "outgoing"
        is_deputising = is_waiting or not named.chair.is_in_office
    return ActingOfficers(chair, replaced, others, is_deputising)


def years_as_of(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int
) -> tuple[Frame, Frame]:
    """
    Return a year and the one before it without the officers' steps after *day*, as a paper of that day knows them.

    The first chair of a year that was entered afterwards may be dated later than its papers. It counts if
    nobody else could have signed them.
    """
    then = officers_until(registry, frame, day, version, keeps_first=False)
    before = officers_until(registry, before, day, version, keeps_first=False)
    is_named_later = then.chair is None and frame.chair is not None
    if is_named_later and acting_chair(registry, then, before, day, version) is None:
        then = officers_until(registry, frame, day, version, keeps_first=True)
    return then, before


def former_officers(
    registry: Registry, frame: Frame, before: Frame, day: date, version: int
) -> frozenset[str]:
    """Return the units whose term was ended in this year or the previous one, and that have no officer's role on *day*."""
    ended = frame.ended_terms("chair", "deputy") | before.ended_terms("chair", "deputy")
    if not ended:
        return ended
    return ended.difference(officers_on(registry, frame, before, day, version).units)
