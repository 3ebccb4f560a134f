"""What every topic of the pledges service reads, and the checks that they share."""

from dataclasses import dataclass
from datetime import date, datetime
from functools import cached_property

from thidua.clock import local_day
from thidua.deciding import Refused, View, state_fault
from thidua.deciding.registry import Frame, Registry, members_in_cycle_year
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.pledges.domain.state import Cycle


@dataclass(frozen=True, kw_only=True)
class SharedState:
    """The part of a cycle's state that other services' events change."""

    frame: Frame
    scoring_closed: bool = False


@dataclass(frozen=True)
class Context:
    """A cycle, the rest of the log and the time, from which an event is decided or an action offered."""

    cycle: Cycle
    view: View[Cycle]
    rx: datetime
    is_correction: bool = False

    @property
    def registry(self) -> Registry:
        return self.view.registry(self.cycle.frame.subject)

    @property
    def day(self) -> date:
        return local_day(self.rx)

    @property
    def version(self) -> int:
        return self.view.version

    @cached_property
    def members(self) -> tuple[str, ...]:
        return pledge_members(self.registry, self.cycle.frame, self.day, self.version)


def pledge_members(registry: Registry, frame: Frame, day: date, version: int) -> tuple[str, ...]:
    """
    Return the units that can take part in the year's pledge on *day*.

    These are the year's members that have not been merged or dissolved, including units that only come into
    existence when the year starts.
    """
    members = members_in_cycle_year(registry, frame, day, version)
    return tuple(unit for unit in members if day < (registry.units[unit].ended or date.max))


def check_scoring_open(cycle: Cycle) -> Refused | None:
    """Return a refusal if scoring is closed, because a change could then alter the ranking or award eligibility."""
    if not cycle.scoring_closed:
        return None
    return state_fault(Phrase.RANKING_OF(cycle.frame.subject), Phrase.SCORING_REOPENED_FIRST)


def check_date_not_in_future(day: date, rx: datetime) -> Refused | None:
    """Refuse a date that lies in the future."""
    today = local_day(rx)
    if day <= today:
        return None
    return Refused(Code.DATE_INVALID, {"given": str(day), "expected": Phrase.DAY_OR_EARLIER(today)})


def unknown_reference_refusal(what: str, given: str) -> Refused:
    return Refused(Code.REFERENCE_UNKNOWN, {"what": what, "given": given})
