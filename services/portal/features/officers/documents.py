"""The draft of the decision by which the authority recognises the officers of a year."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from services.portal.core.documents.blocks import BulletList, Paragraph
from services.portal.core.documents.body import assemble_document
from services.portal.core.documents.legal_bases import decision_number
from services.portal.core.documents.letterheads import as_of_typed_date
from services.portal.core.documents.openings import decision_opening
from services.portal.core.documents.signatures import authority_signature_blocks
from services.portal.core.documents.subjects import YEAR
from services.reporting.projections.officers.officers import read_officers
from thidua.text import display_date

if TYPE_CHECKING:
    from services.portal.core.documents.blocks import OfficialDocument
    from services.portal.core.documents.document_data import DocumentData
    from services.reporting.projections.officers.officers import OfficerStep


def year_if_officers_elected(data: DocumentData) -> list[str]:
    """
    List what the decision that recognises a cluster's chair and deputies can be drafted for.

    The result is the whole year if there is a chair or deputy to recognise, and is empty otherwise.
    """
    return [YEAR] if _officers_to_recognise(data) else []


def build_officer_recognition_decision(data: DocumentData) -> OfficialDocument:
    """Build the draft decision that recognises the year's chair and deputies."""
    officers = _officers_to_recognise(data)
    data = data.as_of_date(max(officer.on or "" for officer in officers))
    decided_on = None
    if all(officer.status == "recognised" for officer in officers):
        decided_on = data.document_date.isoformat()
        data = _with_recorded_decision(data, officers)
    data = as_of_typed_date(data)
    named = [
        (data.formatter.label("office", officer.office), data.unit_full_name(officer.unit))
        for officer in officers
    ]
    offices = ", ".join(dict.fromkeys(office for office, _ in named))
    return assemble_document(
        data,
        "Quyết định công nhận",
        *decision_opening(
            data,
            f"Về việc công nhận {offices} năm {data.year_label}",
            data.cluster_name,
            decided_on=decided_on,
        ),
        Paragraph(f"Công nhận {offices} của {data.cluster_name} năm {data.year_label}:", "Điều 1."),
        BulletList(tuple(f"{office}: {unit}" for office, unit in named)),
        Paragraph(
            f"Quyết định này có hiệu lực kể từ ngày ký. {data.all_members_phrase} chịu trách nhiệm thi hành Quyết định này./.",
            "Điều 2.",
        ),
        *authority_signature_blocks(data, "Như Điều 2"),
    )


def _with_recorded_decision(data: DocumentData, officers: list[OfficerStep]) -> DocumentData:
    """
    Fill in the number and date of the decision, if a single one recognised all *officers*.

    They remain blanks, so that a paper that was printed without them still agrees with the log.
    """
    decisions = {(decision_number(officer.basis or ""), officer.on) for officer in officers}
    if len(decisions) > 1:
        return data
    [(number, _)] = decisions
    recorded = {"so": number, "ngay": display_date(data.document_date)}
    return replace(data, details=data.details.assuming(recorded))


def _officers_to_recognise(data: DocumentData) -> list[OfficerStep]:
    """Return the officers, and those who left office after their recognition, unless a later appointment calls for a new decision."""
    officers = read_officers(data.read, data.cycle)
    holders = [*officers.holders("chair"), *officers.holders("deputy")]
    steps = [step for step in officers.history if step.status != "ended"]
    appointments = [step for step in steps if step.status not in {"recognised", "refused"}]
    last_appointment = max((step.position for step in appointments), default=0)
    # Whoever was recognised before the day of the last appointment has a decision already.
    last_day = max((step.on or "" for step in appointments), default="")
    holders = [
        step for step in holders if step.status != "recognised" or (step.on or "") >= last_day
    ]
    newest = {(step.office, step.unit): step for step in steps}
    named = (
        step
        for step in newest.values()
        if step in holders or (step.status == "recognised" and step.position > last_appointment)
    )
    return sorted(named, key=lambda step: step.office)
