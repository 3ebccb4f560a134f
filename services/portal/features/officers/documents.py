"""The draft of the decision by which the authority recognises the officers of a year."""

from dataclasses import replace
from datetime import date

from services.portal.papers.blocks import BulletList, OfficialDocument, Paragraph
from services.portal.papers.body import assemble_document
from services.portal.papers.extracts import as_extract_if_partial
from services.portal.papers.legal_bases import decision_number
from services.portal.papers.letterheads import as_of_typed_date
from services.portal.papers.openings import decision_opening
from services.portal.papers.signatures import authority_signature_blocks
from services.portal.papers.subjects import YEAR
from services.reporting.read_models.officers.officers import (
    OfficerStep,
    list_officer_steps,
    recognitions_of_day,
)
from services.reporting.read_models.officers.seats import read_seats
from thidua.text import display_date
lazy from services.portal.papers.document_data import DocumentData
lazy from thidua_server.rules.seats import Term


def recognition_codes(data: DocumentData) -> list[str]:
    """List the decisions that recognise a year's officers. One covers the year's latest officers, and any other has its day."""
    return list(_terms_by_decision(data))


def recognition_label(data: DocumentData, code: str) -> str:
    """Return the offices that a decision concerns, with their holders."""
    offices = {
        term: seat.office for seat in read_seats(data.read, data.cycle) for term in seat.terms
    }
    return "; ".join(
        f"{data.formatter.label('office', offices[term])}: {data.formatter.name(term.unit)}"
        for term in _terms_by_decision(data)[code]
    )


def build_officer_recognition_decision(data: DocumentData) -> OfficialDocument:
    """Build the draft decision that recognises the year's chair and deputies."""
    terms = _terms_by_decision(data)[data.about]
    steps = {step.hash: step for step in list_officer_steps(data.read, data.cycle)}
    officers = sorted(
        (steps[(term.recognition or term.naming).by] for term in terms),
        key=lambda step: step.office,
    )
    data = data.as_of_date(max(officer.on or "" for officer in officers))
    decided_on = None
    if all(term.recognition for term in terms):
        decided_on = data.document_date.isoformat()
        data = _with_recorded_decision(data, officers)
    data = as_of_typed_date(data)
    named = [
        (data.formatter.label("office", officer.office), data.unit_full_name(officer.unit))
        for officer in officers
    ]
    offices = ", ".join(dict.fromkeys(office for office, _ in named))
    document = assemble_document(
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
        *_promotion(data, terms),
        Paragraph(
            f"Quyết định này có hiệu lực kể từ ngày ký. {data.all_members_phrase} chịu trách nhiệm thi hành Quyết định này./.",
            "Điều 2.",
        ),
        *authority_signature_blocks(data, "Như Điều 2"),
    )
    numbers = {decision_number(officer.basis or "") for officer in officers}
    if decided_on is None or len(numbers) > 1 or not (decision := officers[0].basis):
        return document
    recorded = recognitions_of_day(data.read, data.authority, decided_on)
    return as_extract_if_partial(document, decision, len(officers), recorded)


def _promotion(data: DocumentData, recognised: list[Term]) -> list[Paragraph]:
    """State that a deputy leaves its seat by the decision that recognises it as chair."""
    chair, *deputies = read_seats(data.read, data.cycle)
    elected = next((term for term in recognised if term in chair.terms), None)
    if elected is None:
        return []
    if elected.recognition is None:
        leaves = any(seat.holder == elected.unit for seat in deputies)
    else:
        ends = (term.end for seat in deputies for term in seat.terms if term.end)
        leaves = any(end.by == elected.recognition.by for end in ends)
    if not leaves:
        return []
    unit = data.unit_full_name(elected.unit)
    office = data.formatter.label("office", "deputy")
    return [Paragraph(f"{unit} thôi làm {office} kể từ ngày Quyết định này có hiệu lực.")]


def _terms_by_decision(data: DocumentData) -> dict[str, list[Term]]:
    latest = _terms_to_recognise(data)
    decisions: dict[str, list[Term]] = {}
    for day, of_day in sorted(_recorded_decisions(data).items()):
        for count, terms in enumerate(of_day.values(), 1):
            if set(terms) != set(latest):
                decisions[f"ngay-{day}" if count == 1 else f"ngay-{day}-{count}"] = terms
    if latest:
        decisions[YEAR] = latest
    return decisions


def _recorded_decisions(data: DocumentData) -> dict[str, dict[str, list[Term]]]:
    """Return the recognised terms by the day of their decision, and then by its number in the order of recording."""
    recognised = {
        term.recognition.by: term
        for seat in read_seats(data.read, data.cycle)
        for term in seat.terms
        if term.recognition
    }
    steps = {step.hash: step for step in list_officer_steps(data.read, data.cycle)}
    days: dict[str, dict[str, list[Term]]] = {}
    for step in sorted((steps[by] for by in recognised), key=lambda step: step.position):
        number = decision_number(step.basis or "")
        days.setdefault(str(step.on), {}).setdefault(number, []).append(recognised[step.hash])
    return days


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


def _terms_to_recognise(data: DocumentData) -> list[Term]:
    """Return the terms of the officers, and of those who left office after their recognition, unless a later naming calls for a new decision."""
    seats = read_seats(data.read, data.cycle)
    steps = {step.hash: step for step in list_officer_steps(data.read, data.cycle)}
    positions = {name: step.position for name, step in steps.items()}
    terms = sorted(
        (term for seat in seats for term in seat.terms), key=lambda term: positions[term.naming.by]
    )
    if not terms:
        return []
    chair, *deputies = seats
    # A deputy that was elected chair leaves its seat by this decision.
    staying = (chair, *(seat for seat in deputies if seat.holder != chair.holder))
    held = [seat.term for seat in staying if seat.holder]
    last_naming = positions[terms[-1].naming.by]
    last_day = max(term.named_on or date.min for term in terms)
    last_decision = terms[-1].recognition and steps[terms[-1].recognition.by].basis

    def is_named(term: Term) -> bool:
        if term.recognition is None:
            return term in held
        # Whoever was recognised before the last naming has a decision already. On its day, the number tells.
        day = term.recognition.day or date.min
        is_same_decision = steps[term.recognition.by].basis == last_decision
        is_recent = term in held and (day > last_day or (day == last_day and is_same_decision))
        return is_recent or positions[term.recognition.by] > last_naming

    return list(filter(is_named, terms))
