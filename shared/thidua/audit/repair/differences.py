"""The ways in which a log can differ from the history that would have been without a restore."""

from typing import NamedTuple

lazy from thidua.audit.repair.comparison import FieldDifference
lazy from thidua.audit.repair.log_tail import Logged
lazy from thidua.contracts import Event


class OtherDecision(NamedTuple):
    """An event that would have had the ``refusal``, or been recorded, and its entry in the log if it has one."""

    event: Event
    refusal: str | None
    logged: Logged | None


class OtherResult(NamedTuple):
    """A derived event that only one of the histories has, or whose ``fields`` differ."""

    would: Event | None
    has: Event | None
    fields: tuple[FieldDifference, ...] = ()


class OtherVersion(NamedTuple):
    """Two events that state the same item, of which another one came last."""

    would: Event
    has: Event
    fields: tuple[FieldDifference, ...]


class OtherTarget(NamedTuple):
    """An event that names the entry at ``cited``, which is not known to hold the same event as before the restore."""

    event: Event
    cited: int


class UnexplainedDecision(NamedTuple):
    """A lost event whose receipt shows the ``first_refusal``, or none, although the known events lead to ``refusal``."""

    event: Event
    first_refusal: str | None
    refusal: str | None


Difference = OtherDecision | OtherResult | OtherVersion | OtherTarget | UnexplainedDecision


def find_other_decision(
    event: Event, refusal: str | None, logged: Logged | None
) -> OtherDecision | None:
    """Compare the decision that an event would have had with that of its entry. A refused event need not come back."""
    if logged is None and refusal is not None:
        return None
    if logged is not None and logged.refusal == refusal:
        return None
    return OtherDecision(event, refusal, logged)
