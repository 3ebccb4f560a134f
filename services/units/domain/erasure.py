"""Rules for erasing personal data. The log stores only hash commitments to names; the data behind one can be erased."""

from __future__ import annotations

from services.units.domain.event_context import RegistryContext
from services.units.domain.state import Cycle
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, View
from thidua.refusals import Code
from thidua.refusals.fact_steps import Fact


def validate_personal_data_erased_event(
    data: u.PersonalDataErased, context: RegistryContext, view: View[Cycle]
) -> Judgement:
    """
    Validate the erasure of the personal data behind a hash commitment in the log.

    Only the unit that recorded the commitment or the authority may erase it, and only once.
    """
    allowed_sources = (f"/authorities/{context.registry.authority}", f"/units/{data.unit}")
    if context.event.source not in allowed_sources:
        return Refused(
            Code.ROLE_REQUIRED, {"required": list(allowed_sources), "held": [context.event.source]}
        )
    if data.cycle is not None and data.cycle.split("/", 1)[0] != context.registry.authority:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.CYCLE, "given": data.cycle})
    erased = (data.unit, data.commitment)
    delegates = {(unit, committed) for (unit, _), committed in context.registry.delegates.items()}
    delegates |= context.registry.former_delegates
    commitments = (
        delegates
        if data.cycle is None
        else view.cycle(data.cycle).personal_name_commitments(context.version)
    )
    if erased not in commitments:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Fact.COMMITMENT, "given": data.commitment})
    if erased in context.registry.erased:
        return Refused(Code.ALREADY_DONE, {"what": Fact.ERASURE_OF(data.commitment)})
    return Recorded()
