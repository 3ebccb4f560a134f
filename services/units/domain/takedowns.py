"""Rules for withholding text and deleting files. They apply to closed years too."""

from __future__ import annotations

from services.units.domain.event_context import CycleContext, RegistryContext
from services.units.domain.reports import EVIDENCE_STORE_SOURCE
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused
from thidua.refusals import Code


def judge_text_takedown(data: u.TextWithheld, context: RegistryContext) -> Judgement:
    """Refuse to withhold an entry twice. A judge does not know positions, so readers check whose entry it is."""
    if data.position in context.registry.withheld_entries:
        return Refused(Code.ALREADY_DONE, {"what": data.word()})
    return Recorded()


def judge_file_taken_down(data: u.FileTakenDown, context: RegistryContext) -> Judgement:
    """Refuse to take down a file twice."""
    if data.file in context.registry.files_taken_down:
        return Refused(Code.ALREADY_DONE, {"what": data.word()})
    return Recorded()


def judge_evidence_deleted(data: u.EvidenceDeleted, context: CycleContext) -> Judgement:
    """Validate a tombstone: only the evidence store publishes it, for a file that it has announced."""
    if context.event.source != EVIDENCE_STORE_SOURCE:
        facts = {"required": [EVIDENCE_STORE_SOURCE], "held": [context.event.source]}
        return Refused(Code.ROLE_REQUIRED, facts)
    if (data.unit, data.sha256) not in context.cycle.evidence:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": u.EvidenceStoredV2.word(), "given": data.sha256}
        )
    return Recorded()
