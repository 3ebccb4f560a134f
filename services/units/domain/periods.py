"""Rules for reports on a cluster's additional reporting periods, such as quarters."""

from __future__ import annotations

from services.units.domain.event_context import CycleContext, check_publisher, first_duplicate
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_periodic_report(data: u.PeriodReportedV2, context: CycleContext) -> Judgement:
    """Validate a report on a period that the cluster defines; a later report replaces it while the cycle is open."""
    if refusal := check_publisher(context, data, data.unit):
        return refusal
    periods = context.registry.organised(
        context.shared_cycle_state.cluster, context.shared_cycle_state.year
    ).periods
    if data.period not in {period.code for period in periods}:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.REPORT_PERIOD, "given": data.period})
    if twice := first_duplicate(tuple(evidence.sha256 for evidence in data.evidence)):
        return Refused(Code.OVERLAP, {"what": Fact.OTHER_EVIDENCE, "given": twice})
    return Recorded()
