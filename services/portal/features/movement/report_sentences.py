"""Sentences for yearly reports, describing a unit's good practices, inspection findings and commendations."""

from dataclasses import replace

from services.portal.papers.blocks import Block, Paragraph
from services.portal.papers.body import end_with_full_stop, list_with_introduction
from services.reporting.read_models.commendations import list_commendations
from services.reporting.read_models.inspections import list_inspections
from services.reporting.read_models.movement import list_good_practice_examples
from thidua_server.rules.body_names import DOTS
lazy from services.portal.papers.document_data import DocumentData


def describe_good_practices(data: DocumentData, unit: str) -> tuple[str, ...]:
    """Describe the good practices that a unit reported and who adopted them, then those that it adopted from others."""
    every = [
        replace(
            example,
            adopted=[item for item in example.adopted if data.precedes_signing(item["rx"])],
        )
        for example in list_good_practice_examples(data.read, data.cycle)
        if data.precedes_signing(example.rx)
    ]
    own = tuple(
        f"{example.name_vi} ({example.who}, {example.place}): {end_with_full_stop(example.result)}"
        + "".join(
            f" {each['name_vi']}: {data.formatter.number(each['value'])}."
            for each in example.figures
        )
        + (
            f" Đơn vị khác đã học tập: {data.join_unit_names(each['unit'] for each in example.adopted)}."
            if example.adopted
            else ""
        )
        for example in every
        if example.unit == unit
    )
    learned = tuple(
        f"Học tập {data.unit_full_name(example.unit)}, “{example.name_vi}”: {end_with_full_stop(each['done'])}"
        + (f" Kết quả: {end_with_full_stop(each['result'])}" if each["result"] else "")
        for example in every
        for each in example.adopted
        if each["unit"] == unit
    )
    return own + learned


def describe_shortcomings(data: DocumentData, unit: str) -> tuple[str, ...]:
    """Describe the shortcomings that inspections found in the unit, and whether it corrected them."""
    return tuple(
        f"{end_with_full_stop(shortcoming.found)} "
        + (
            f"Đã khắc phục: {end_with_full_stop(shortcoming.mended['done'])}"
            if shortcoming.mended and data.precedes_signing(shortcoming.mended["rx"])
            else f"Chưa khắc phục; đoàn kiểm tra kiến nghị: {end_with_full_stop(shortcoming.recommended)}"
        )
        for inspection in list_inspections(data.read, data.cycle)
        for shortcoming in inspection.shortcomings
        if shortcoming.of == unit and data.precedes_signing(inspection.held_on)
    )


def describe_commendations(data: DocumentData, unit: str) -> tuple[str, ...]:
    """Describe the commendations outside the yearly awards that the authority granted at a unit's request."""
    return tuple(
        f"{commendation.name_vi}: {data.formatter.title_or_office_name(commendation.award or commendation.proposed)}, "
        f"{data.formatter.format_decision(commendation.decision, commendation.decided_on).striptags()}"
        for commendation in list_commendations(data.read, data.cycle)
        if commendation.unit == unit
        and commendation.state == "decided"
        and data.precedes_signing(commendation.decided_on)
    )


def recorded_or_typed(
    data: DocumentData, key: str, lead: str, lines: tuple[str, ...], empty: str = DOTS
) -> tuple[Block, ...]:
    """Return the recorded *lines* below *lead*, or else what the user writes. Without an *empty* text that is optional."""
    if lines:
        return list_with_introduction(Paragraph(f"{lead}:"), lines)
    typed = data.details.text(key, lead, empty)
    return (Paragraph(f"{lead}: {typed}"),) if typed else ()
