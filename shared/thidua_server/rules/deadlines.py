"""The rule that every service applies to an event that misses a deadline set by the authority's regulation."""

from datetime import date

from thidua.deciding.judge import Refused
from thidua.refusals import Code
lazy from thidua.contracts.base import Deadline
lazy from thidua.contracts.rulebook import DeadlineName
lazy from thidua.contracts.units import RegulationIssuedV4


def missed_deadline_refusal(
    regulation: RegulationIssuedV4 | None,
    name: DeadlineName,
    day: date | None,
    received: str | None = None,
) -> Refused | None:
    """
    Return a refusal if an event misses a deadline and the regulation does not accept late events.

    Otherwise return ``None``. The argument *name* selects the deadline, and *day* is compared with it. As
    *regulation*, pass the result of :func:`thidua.deciding.registry.regulation_in_force`, which includes
    extensions. The argument *received* is the arrival time to print in the refusal; it defaults to *day*.
    """
    if regulation is None or day is None or regulation.late == "record":
        return None
    deadline: Deadline | None = getattr(regulation.deadlines, name)
    if deadline is None or not deadline.days_late(day):
        return None
    return Refused(Code.DEADLINE_PASSED, deadline.passed(received or str(day)))
