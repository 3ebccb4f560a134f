"""Events that a judge would accept and a service answers without recording them, since they would do harm or nothing."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from thidua.clock import format_ms, to_ms
from thidua.contracts.units import ClockCorrected, JudgeActivatedV2
from thidua.deciding.arrivals import AHEAD_MS
from thidua.deciding.judge import Refused
from thidua.deciding.judge_versions import NEWEST
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact

if TYPE_CHECKING:
    from thidua.contracts import Event
    from thidua.deciding.arrivals import Arrivals

OF_THE_LOG: Final = frozenset({JudgeActivatedV2, ClockCorrected})
"""The only events that may be kept out: those that change how the log itself goes on."""


def kept_out(event: Event, arrivals: Arrivals) -> Refused | None:
    """Why *event* is answered and does not enter the log, whose entries arrived so far as *arrivals* knows."""
    data = event.data
    if isinstance(data, JudgeActivatedV2) and data.version > NEWEST:
        # Recorded, it would stop every service until a release that knows it is installed.
        facts = {"what": Fact.JUDGE, "given": f"{data.service}/{data.version}"}
        return Refused(Code.REFERENCE_UNKNOWN, facts)
    if not isinstance(data, ClockCorrected):
        return None
    right_ms, wrong_ms = to_ms(event.time), to_ms(event.rx)
    if right_ms + AHEAD_MS > wrong_ms or arrivals.going_on(right_ms, wrong_ms, ("units",)):
        return None
    facts = {
        "given": format_ms(right_ms),
        "expected": Fact.MOMENT_OR_LATER(format_ms(arrivals.last["units"])),
    }
    return Refused(Code.DATE_INVALID, facts)
