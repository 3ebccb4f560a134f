"""Rules for hiding a log entry's text and for deleting evidence files. Both are allowed in closed years too."""

from __future__ import annotations

from services.units.domain.event_context import CycleContext, RegistryContext
from services.units.domain.reports import EVIDENCE_STORE_SOURCE
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused
from thidua.refusals import Code


def validate_text_takedown(data: u.TextWithheld, context: RegistryContext) -> Judgement:
    """
    Validate an order to hide a log entry's text; it is refused if the text is already hidden.

    The decision rules cannot look up entries by position, so the log's readers check that the entry belongs
    to this authority.
    """
    if data.position in context.registry.withheld_entries:
        return Refused(Code.ALREADY_DONE, {"what": data.word()})
    return Recorded()


def validate_file_taken_down_event(data: u.FileTakenDown, context: RegistryContext) -> Judgement:
    """Validate an order to remove an evidence file; it is refused if the file's removal was already ordered."""
    if data.file in context.registry.files_taken_down:
        return Refused(Code.ALREADY_DONE, {"what": data.word()})
    return Recorded()


def validate_evidence_deleted_event(data: u.EvidenceDeleted, context: CycleContext) -> Judgement:
    """
    Validate the event that records the deletion of an evidence file.

    Only the evidence store may publish it, and only for a file that the log lists as stored.
    """
    if context.event.source != EVIDENCE_STORE_SOURCE:
        facts = {"required": [EVIDENCE_STORE_SOURCE], "held": [context.event.source]}
        return Refused(Code.ROLE_REQUIRED, facts)
    if (data.unit, data.sha256) not in context.cycle.evidence:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": u.EvidenceStoredV2.word(), "given": data.sha256}
        )
    return Recorded()
