"""What the log knows of a unit's part in the movement, for yearly reports: good examples, inspections, commendations."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.reporting.projections.commendations import commendations_of
from services.reporting.projections.examples import examples_of
from services.reporting.projections.inspections import inspections_of

if TYPE_CHECKING:
    from services.portal.documents.papers.facts import Facts


def examples_told(facts: Facts, unit: str) -> tuple[str, ...]:
    """The unit's own good examples with who took them over, then those that it took over itself."""
    every = examples_of(facts.read, facts.cycle)
    own = tuple(
        f"{one.name_vi} ({one.who}, {one.place}): {_ended(one.result)}"
        + "".join(f" {each['name_vi']}: {facts.say.number(each['value'])}." for each in one.figures)
        + (
            f" Đơn vị khác đã học tập: {facts.list(each['unit'] for each in one.adopted)}."
            if one.adopted
            else ""
        )
        for one in every
        if one.unit == unit
    )
    learned = tuple(
        f"Học tập {facts.say.name(one.unit)}, “{one.name_vi}”: {_ended(each['done'])}"
        + (f" Kết quả: {_ended(each['result'])}" if each["result"] else "")
        for one in every
        for each in one.adopted
        if each["unit"] == unit
    )
    return own + learned


def shortcomings_told(facts: Facts, unit: str) -> tuple[str, ...]:
    """What inspections of the movement found wanting in the unit, and what it did about it."""
    return tuple(
        f"{_ended(lack.found)} "
        + (
            f"Đã khắc phục: {_ended(lack.mended['done'])}"
            if lack.mended
            else f"Chưa khắc phục; đoàn kiểm tra kiến nghị: {_ended(lack.recommended)}"
        )
        for one in inspections_of(facts.read, facts.cycle)
        for lack in one.shortcomings
        if lack.of == unit
    )


def commendations_told(facts: Facts, unit: str) -> tuple[str, ...]:
    """Whom the authority commended in time as the unit had proposed."""
    return tuple(
        f"{one.name_vi}: {facts.say.title(one.award or one.proposed)}, "
        f"{facts.say.decided(one.decision, one.decided_on).striptags()}"
        for one in commendations_of(facts.read, facts.cycle)
        if one.unit == unit and one.state == "decided"
    )


def _ended(text: str) -> str:
    """A text as a sentence of its own."""
    return text if text.endswith((".", "!", "?", "…")) else f"{text}."
