"""The statutory base salaries that the software knows and an authority has not recorded."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import date, timedelta
from typing import NamedTuple

from thidua.contracts.units import BaseSalarySet
from thidua.text import display_date, display_number
from thidua.words.codes import Word
from thidua_server.law import in_force as law
lazy from services.portal.core.ledger.ledger import Ledger
lazy from thidua.deciding.offers import Offer


class UnrecordedSalary(NamedTuple):
    """A ``statutory`` salary that began after the ``recorded`` amount, which the judges still use."""

    statutory: law.Salary
    recorded: int

    @property
    def event(self) -> BaseSalarySet:
        """The event that records the statutory salary."""
        new = self.statutory
        return BaseSalarySet(amount=new.amount, valid_from=new.since, basis=new.basis)

    @property
    def description(self) -> Word:
        new = self.statutory
        return Word(
            f"Sổ đang ghi lương cơ sở {display_number(self.recorded)} đồng, nhưng từ ngày "
            f"{display_date(new.since)} mức này là {display_number(new.amount)} đồng ({new.basis}).",
            f"The log has a base salary of {self.recorded:,} đồng, but it is {new.amount:,} đồng from {new.since} ({new.basis}).",
        )


def unrecorded_salary(salaries: Iterable[tuple[date, int]], day: date) -> UnrecordedSalary | None:
    """
    Return the statutory salary for *day*, if it supersedes the one that the recorded *salaries* give.

    An amount that is recorded from the statutory date or a later one is the authority's choice.
    """
    recorded = max((pair for pair in salaries if pair[0] <= day), default=None)
    statutory = law.salary(day)
    if recorded is None or statutory is None:
        return None
    since, amount = recorded
    if statutory.since <= since or statutory.amount == amount:
        return None
    return UnrecordedSalary(statutory, amount)


def latest_unrecorded_salary(salaries: Sequence[tuple[date, int]], day: date) -> law.Salary | None:
    """Return the last statutory salary up to *day* that the recorded *salaries* skip."""
    while statutory := law.salary(day):
        if unrecorded_salary(salaries, statutory.since):
            return statutory
        day = statutory.since - timedelta(days=1)
    return None


def with_new_salary_required(ledger: Ledger, offer: Offer, today: date) -> Offer:
    """Make recording the salary a task once the law has changed it. A judge cannot, because it knows only the log."""
    if isinstance(offer.data, BaseSalarySet) and unrecorded_salary(
        ledger.registry(offer.subject).salaries, today
    ):
        return replace(offer, is_required=True)
    return offer
