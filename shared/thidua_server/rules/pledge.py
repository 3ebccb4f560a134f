"""The rules on when a pledge binds and whom a target concerns, which the judge and the readers share."""

from collections.abc import Collection
from datetime import date

from thidua.deciding.rule_versions import UNSENT_PLEDGE_IN_FORCE_SINCE
lazy from thidua.contracts.units import RegulationIssuedV4


def is_in_force_by_deadline(unextended: RegulationIssuedV4 | None, day: date, version: int) -> bool:
    """Return whether a pledge that is still open for signing is in force, because the original deadline for sending it has passed."""
    if unextended is None or version < UNSENT_PLEDGE_IN_FORCE_SINCE:
        return False
    deadline = unextended.deadlines.pledge_sent
    return deadline is not None and bool(deadline.days_late(day))


def target_applies(limited_to: Collection[str], unit: str) -> bool:
    """Return whether a target concerns *unit*. One that names no units concerns all."""
    return not limited_to or unit in limited_to
