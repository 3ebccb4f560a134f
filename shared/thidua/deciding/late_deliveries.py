"""The rule that an event which waited, as in an outbox, does not replace a value that was signed after it."""

from typing import Final

from thidua.clock import format_ms, to_ms
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.deciding.judge import Judgement, Recorded, Refused
from thidua.deciding.rule_versions import LATE_DELIVERY_REFUSED_SINCE
from thidua.deciding.steps import Signing, Steps, removed_key, step_key
from thidua.refusals import Code
lazy from thidua.contracts import Event, EventData

REPLACEABLE: Final[tuple[type[EventData], ...]] = (
    u.ReportSubmittedV3,
    u.PeriodReportedV2,
    u.ScoreSheetSubmittedV3,
    p.TargetResultReportedV2,
)
"""The submissions that a unit's program and its clerks may each send, and of which only one is in force."""
_REPLACED_WHEN_SENT_AGAIN: Final = frozenset(REPLACEABLE) | {
    kind
    for kind, remedy in REMEDIES.items()
    if isinstance(remedy, Remedy) and remedy.correctable and kind in remedy.superseded_by
}


def check_not_overtaken(event: Event, in_force: Signing | None, version: int) -> Refused | None:
    """Refuse *event* if it was signed before the value *in_force*, which another key sent."""
    # An event without a key only asks what could be signed now.
    if version < LATE_DELIVERY_REFUSED_SINCE or in_force is None or not event.kid:
        return None
    # One key's events arrive in the order of signing, so an earlier time shows only that its clock was changed.
    if event.kid == in_force.kid or event.time >= in_force.at:
        return None
    times = {"given": event.time, "expected": in_force.at}
    return Refused(Code.NEWER_IN_FORCE, {name: format_ms(to_ms(at)) for name, at in times.items()})


def unless_overtaken(judgement: Judgement, event: Event, steps: Steps, version: int) -> Judgement:
    """
    Return *judgement*, or a refusal if it would let *event* replace or withdraw a newer one of the *steps*.

    This comes last, because signing anew does not help against another refusal.
    """
    if not isinstance(judgement, Recorded) or not _supersedes(event):
        return judgement
    word, fields = removed_key(event.data) or step_key(event.data)
    if word == u.ReportWithdrawn.word():
        # Undoing a report's withdrawal replaces the report that the withdrawal had restored.
        word = u.ReportSubmittedV3.word()
    step = steps.get((word, fields))
    return check_not_overtaken(event, step and step.signing, version) or judgement


def _supersedes(event: Event) -> bool:
    """Return whether *event* takes its item's earlier version out of force, instead of adding to it."""
    data = event.data
    return (
        event.correction is not None
        or removed_key(data) is not None
        or type(data) in _REPLACED_WHEN_SENT_AGAIN
    )
