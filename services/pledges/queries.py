"""The typed interface through which other services read the pledges service's state."""

from datetime import datetime
from typing import TypeAlias

from services.pledges.domain import JUDGE
from services.pledges.domain.context import pledge_members
from services.pledges.domain.pledge.signing import check_pledge_in_force
from services.pledges.domain.pledge.targets import cycle_with_targets
from thidua.clock import local_day
from thidua_server.rules.opaque_state import OpaqueState, unwrap
lazy from services.pledges.domain.state import Cycle
lazy from thidua.contracts.pledges import PledgeDraftedV3, TargetV2

__all__ = [
    "JUDGE",
    "State",
    "has_pledge",
    "latest_draft",
    "may_report_results",
    "next_version",
    "targets_in_force",
    "units_yet_to_sign",
    "version_open_for_signing",
]

State: TypeAlias = OpaqueState["Cycle"]


def latest_draft(state: State, subject: str) -> PledgeDraftedV3 | None:
    """Return the latest draft of a cluster's pledge for one year, or ``None`` if there is none."""
    draft = unwrap(state).cycle(subject).draft
    return None if draft is None else draft.data


def next_version(state: State, subject: str) -> int:
    """Return the version number that the next draft of a cycle's pledge must have."""
    return unwrap(state).cycle(subject).pledge_version + 1


def has_pledge(state: State, subject: str) -> bool:
    """Return whether a cluster's year has a drafted pledge, or is covered by a multi-year pledge from the previous year."""
    fold = unwrap(state)
    cycle = fold.cycle(subject)
    before = fold.cycle(cycle.frame.before)
    return cycle.pledge_version > 0 or (
        before.is_pledge_in_force and before.pledge_year_range[1] >= cycle.frame.year
    )


def targets_in_force(state: State, subject: str) -> tuple[TargetV2, ...]:
    """Return the targets of the pledge that is open or in force, with their latest values."""
    return tuple(cycle_with_targets(unwrap(state).view(), subject).targets.values())


def version_open_for_signing(state: State, subject: str) -> int | None:
    """Return the version of the pledge that members can sign now, or ``None`` if no version is open for signing."""
    opened = unwrap(state).cycle(subject).opened
    return None if opened is None else opened.version


def units_yet_to_sign(state: State, subject: str, at: datetime) -> tuple[str, ...]:
    """Return the members that have neither signed nor declined a cycle's pledge."""
    fold = unwrap(state)
    cycle, view = fold.cycle(subject), fold.view()
    members = pledge_members(view.registry(subject), cycle.frame, local_day(at), view.version)
    return tuple(unit for unit in members if unit not in cycle.responded_units)


def has_signed(state: State, subject: str, unit: str) -> bool:
    """Return whether a unit has signed a cycle's pledge."""
    return unit in unwrap(state).cycle(subject).signed


def may_report_results(state: State, subject: str, unit: str, at: datetime) -> bool:
    """Return whether a unit has signed a pledge that is in force."""
    fold = unwrap(state)
    cycle = fold.cycle(subject)
    view = fold.view()
    refusal = check_pledge_in_force(cycle, view.registry(subject), at, view.version)
    return refusal is None and unit in cycle.signed
