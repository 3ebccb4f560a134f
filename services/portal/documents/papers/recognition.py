"""The draft of the decision by which the authority recognises the officers of a year."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.documents.blocks import Items, Line
from services.portal.documents.papers.subjects import YEAR
from services.reporting.projections.officers import officers_of

if TYPE_CHECKING:
    from services.portal.documents.blocks import Paper
    from services.portal.documents.papers.facts import DocumentData
    from services.reporting.projections.officers import OfficerStep


def year_if_officers_elected(facts: DocumentData) -> list[str]:
    """
    List the subjects for which the decision that recognises a cluster's officers can be drafted.

    The only possible subject is the whole year. It is listed if there is a chair or deputy to recognise.
    """
    return [YEAR] if _officers_to_recognise(facts) else []


def recognition_decision(facts: DocumentData) -> Paper:
    """Build the draft decision that recognises the year's chair and deputies."""
    officers = _officers_to_recognise(facts)
    facts = facts.as_on(max(officer.on or "" for officer in officers))
    named = [
        (facts.formatter.label("office", officer.office), facts.unit(officer.unit))
        for officer in officers
    ]
    offices = ", ".join(dict.fromkeys(office for office, _ in named))
    return facts.paper(
        "Quyết định công nhận",
        *facts.decision_opening(
            f"Về việc công nhận {offices} năm {facts.year_named}", facts.cluster
        ),
        Line(f"Công nhận {offices} của {facts.cluster} năm {facts.year_named}:", "Điều 1."),
        Items(tuple(f"{office}: {unit}" for office, unit in named)),
        Line(
            f"Quyết định này có hiệu lực kể từ ngày ký. {facts.members} chịu trách nhiệm thi hành Quyết định này./.",
            "Điều 2.",
        ),
        *facts.signed_by_authority("Như Điều 2"),
    )


def _officers_to_recognise(facts: DocumentData) -> list[OfficerStep]:
    officers = officers_of(facts.read, facts.cycle)
    return [
        officer
        for officer in (officers.chair, *officers.deputies)
        if officer and officer.status != "refused"
    ]
