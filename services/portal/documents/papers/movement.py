"""Sentences for yearly reports, describing a unit's good practices, inspection findings and commendations."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.reporting.projections.commendations import commendations_of
from services.reporting.projections.examples import examples_of
from services.reporting.projections.inspections import inspections_of

if TYPE_CHECKING:
    from services.portal.documents.papers.facts import DocumentData


def describe_examples(facts: DocumentData, unit: str) -> tuple[str, ...]:
    """Describe the good practices that a unit reported and who adopted them, then those that it adopted from others."""
    every = examples_of(facts.read, facts.cycle)
    own = tuple(
        f"{example.name_vi} ({example.who}, {example.place}): {_as_sentence(example.result)}"
        + "".join(
            f" {each['name_vi']}: {facts.formatter.number(each['value'])}."
            for each in example.figures
        )
        + (
            f" Đơn vị khác đã học tập: {facts.list(each['unit'] for each in example.adopted)}."
            if example.adopted
            else ""
        )
        for example in every
        if example.unit == unit
    )
    learned = tuple(
        f"Học tập {facts.formatter.name(example.unit)}, “{example.name_vi}”: {_as_sentence(each['done'])}"
        + (f" Kết quả: {_as_sentence(each['result'])}" if each["result"] else "")
        for example in every
        for each in example.adopted
        if each["unit"] == unit
    )
    return own + learned


def describe_shortcomings(facts: DocumentData, unit: str) -> tuple[str, ...]:
    """Describe the shortcomings that inspections found in the unit, and whether it corrected them."""
    return tuple(
        f"{_as_sentence(shortcoming.found)} "
        + (
            f"Đã khắc phục: {_as_sentence(shortcoming.mended['done'])}"
            if shortcoming.mended
            else f"Chưa khắc phục; đoàn kiểm tra kiến nghị: {_as_sentence(shortcoming.recommended)}"
        )
        for inspection in inspections_of(facts.read, facts.cycle)
        for shortcoming in inspection.shortcomings
        if shortcoming.of == unit
    )


def describe_commendations(facts: DocumentData, unit: str) -> tuple[str, ...]:
    """Describe the commendations outside the yearly awards that the authority granted at a unit's request."""
    return tuple(
        f"{commendation.name_vi}: {facts.formatter.title(commendation.award or commendation.proposed)}, "
        f"{facts.formatter.decision(commendation.decision, commendation.decided_on).striptags()}"
        for commendation in commendations_of(facts.read, facts.cycle)
        if commendation.unit == unit and commendation.state == "decided"
    )


def _as_sentence(text: str) -> str:
    """Add a full stop unless the text already ends a sentence."""
    return text if text.endswith((".", "!", "?", "…")) else f"{text}."
