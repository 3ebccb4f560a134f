"""Rejection, without a log entry, of events that pass the rules but would be harmful or have no effect."""

from typing import Final

from thidua.clock import format_ms, to_ms
from thidua.contracts.units import ClockCorrected, JudgeActivatedV2
from thidua.deciding.arrivals import AHEAD_MS, Arrivals
from thidua.deciding.judge import Refused
from thidua.deciding.judge_versions import NEWEST
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from thidua.contracts import Event

LOG_CONTROL_EVENTS: Final = frozenset({JudgeActivatedV2, ClockCorrected})
"""The event types that may be rejected without a log entry: those that change how the log itself operates."""


def check_log_control_event(event: Event, arrivals: Arrivals) -> Refused | None:
    """
    Return a refusal if *event* would be harmful or have no effect and so must not enter the log; otherwise ``None``.

    *arrivals* holds the latest arrival times in the log.
    """
    data = event.data
    if isinstance(data, JudgeActivatedV2) and data.version > NEWEST:
        # Recording it would stop every service until a release that supports the version is installed.
        facts = {"what": Phrase.JUDGE, "given": f"{data.service}/{data.version}"}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    if not isinstance(data, ClockCorrected):
        return None
    right_ms, wrong_ms = to_ms(event.time), to_ms(event.rx)
    if right_ms + AHEAD_MS > wrong_ms or arrivals.after_correction(right_ms, wrong_ms, ("units",)):
        return None
    facts = {
        "given": format_ms(right_ms),
        "expected": Phrase.MOMENT_OR_LATER(format_ms(arrivals.last["units"])),
    }
    return Refused(Code.DATE_INVALID, facts)
