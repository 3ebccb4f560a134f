"""Sentences for yearly reports, describing a unit's good practices, inspection findings and commendations."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from services.portal.documents.blocks import DOTS, Line
from services.portal.documents.papers.facts import list_with_lead, sentence
from services.reporting.projections.commendations import commendations_of
from services.reporting.projections.examples import examples_of
from services.reporting.projections.inspections import inspections_of

if TYPE_CHECKING:
    from services.portal.documents.blocks import Block
    from services.portal.documents.papers.facts import DocumentData


def describe_examples(facts: DocumentData, unit: str) -> tuple[str, ...]:
    """Describe the good practices that a unit reported and who adopted them, then those that it adopted from others."""
    every = [
        replace(example, adopted=[item for item in example.adopted if facts.knows(item["rx"])])
        for example in examples_of(facts.read, facts.cycle)
        if facts.knows(example.rx)
    ]
    own = tuple(
        f"{example.name_vi} ({example.who}, {example.place}): {sentence(example.result)}"
        + "".join(
            f" {each['name_vi']}: {facts.formatter.number(each['value'])}."
            for each in example.figures
        )
        + (
            f" Đơn vị khác đã học tập: {facts.names(each['unit'] for each in example.adopted)}."
            if example.adopted
            else ""
        )
        for example in every
        if example.unit == unit
    )
    learned = tuple(
        f"Học tập {facts.short_name(example.unit)}, “{example.name_vi}”: {sentence(each['done'])}"
        + (f" Kết quả: {sentence(each['result'])}" if each["result"] else "")
        for example in every
        for each in example.adopted
        if each["unit"] == unit
    )
    return own + learned


def describe_shortcomings(facts: DocumentData, unit: str) -> tuple[str, ...]:
    """Describe the shortcomings that inspections found in the unit, and whether it corrected them."""
    return tuple(
        f"{sentence(shortcoming.found)} "
        + (
            f"Đã khắc phục: {sentence(shortcoming.mended['done'])}"
            if shortcoming.mended and facts.knows(shortcoming.mended["rx"])
            else f"Chưa khắc phục; đoàn kiểm tra kiến nghị: {sentence(shortcoming.recommended)}"
        )
        for inspection in inspections_of(facts.read, facts.cycle)
        for shortcoming in inspection.shortcomings
        if shortcoming.of == unit and facts.knows(inspection.held_on)
    )


def describe_commendations(facts: DocumentData, unit: str) -> tuple[str, ...]:
    """Describe the commendations outside the yearly awards that the authority granted at a unit's request."""
    return tuple(
        f"{commendation.name_vi}: {facts.formatter.title(commendation.award or commendation.proposed)}, "
        f"{facts.formatter.decision(commendation.decision, commendation.decided_on).striptags()}"
        for commendation in commendations_of(facts.read, facts.cycle)
        if commendation.unit == unit
        and commendation.state == "decided"
        and facts.knows(commendation.decided_on)
    )


def list_or_blank(lead: str, lines: tuple[str, ...], *, empty: str = "") -> tuple[Block, ...]:
    """Return *lines* as a list with an introductory line, or a blank to fill in if there are no lines."""
    return list_with_lead(Line(f"{lead}:"), lines) or (Line(empty or f"{lead}: {DOTS}"),)
