"""The draft of the decision by which the authority recognises the officers of a year."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.documents.blocks import Heading, Items, Line, Signature
from services.portal.documents.papers.facts import signature_block
from services.portal.documents.papers.subjects import YEAR
from services.reporting.projections.officers import officers_of

if TYPE_CHECKING:
    from services.portal.documents.blocks import Paper
    from services.portal.documents.papers.facts import DocumentData
    from services.reporting.projections.officers import OfficerStep


def year_if_officers(facts: DocumentData) -> list[str]:
    """
    List the subjects for which the decision that recognises a cluster's officers can be drafted.

    The only possible subject is the whole year. It is listed if there is a chair or deputy to recognise.
    """
    return [YEAR] if _officers_to_recognise(facts) else []


def recognition_decision(facts: DocumentData) -> Paper:
    """Build the draft decision that recognises the year's chair and deputies."""
    named = [
        (facts.formatter.label("office", officer.office), facts.unit(officer.unit))
        for officer in _officers_to_recognise(facts)
    ]
    offices = ", ".join(dict.fromkeys(office for office, _ in named))
    return facts.paper(
        "Quyết định công nhận",
        *facts.by_authority(
            "QĐ", "QUYẾT ĐỊNH", f"Về việc công nhận {offices} năm {facts.year_named}"
        ),
        Line(f"Xét đề nghị của {facts.cluster},"),
        Heading("QUYẾT ĐỊNH:", centred=True),
        Line(f"Điều 1. Công nhận {offices} của {facts.cluster} năm {facts.year_named}:"),
        Items(tuple(f"{office}: {unit}" for office, unit in named)),
        Line(
            f"Điều 2. Quyết định này có hiệu lực từ ngày ký. {facts.members} chịu trách nhiệm thi hành."
        ),
        *signature_block(Signature(("Thủ trưởng cơ quan",)), recipients=("Như Điều 2",)),
    )


def _officers_to_recognise(facts: DocumentData) -> list[OfficerStep]:
    officers = officers_of(facts.read, facts.cycle)
    return [
        officer
        for officer in (officers.chair, *officers.deputies)
        if officer and officer.status != "refused"
    ]
