"""Rules for registering, renaming, merging, splitting and dissolving units; a unit code is never reused."""

import unicodedata
from collections.abc import Iterator
from datetime import date
from itertools import pairwise
from typing import Final

from services.units.domain.event_context import (
    RegistryContext,
    build_action_with_editable_fields,
    check_unit_exists,
    first_duplicate,
)
from services.units.domain.topic import RegistryTopic
from thidua.contracts import EventData
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.offers import TEXT, Offer, free_name
from thidua.deciding.registry import Registry
from thidua.deciding.rule_versions import SIGNER_CODES_UNIQUE_SINCE, UNIT_NAME_ON_ONE_LINE_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase


def decide_unit_registered(data: u.UnitRegisteredV2, context: RegistryContext) -> Judgement:
    """Validate a new unit: its code identifies a signer, so it must be unique in the whole log."""
    if any(
        data.unit in registry.units and data.unit not in registry.referenced
        for registry in context.all
    ):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.UNIT_NAMED(data.unit)})
    if context.version >= SIGNER_CODES_UNIQUE_SINCE and data.unit in context.root.authorities:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.AUTHORITY_NAMED(data.unit)})
    return _check_names(data, context) or Recorded()


def decide_unit_renamed(data: u.UnitRenamedV2, context: RegistryContext) -> Judgement:
    """Validate a unit's new name: the unit must exist on the date the name takes effect."""
    if refusal := check_unit_changeable(context.registry, data.unit, data.valid_from):
        return refusal
    new_name = (data.name_vi, data.short_vi, data.name_en, data.valid_from)
    names = context.registry.units[data.unit].names
    if any(
        (name.name_vi, name.short_vi, name.name_en, name.valid_from) == new_name for name in names
    ):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.NAME_FROM(data.unit, data.valid_from)})
    return _check_names(data, context) or Recorded()


def _check_names(
    data: u.UnitRegisteredV2 | u.UnitRenamedV2, context: RegistryContext
) -> Refused | None:
    """Refuse a name that would break a letterhead, a list or a mail's subject."""
    letters = data.name_vi + data.short_vi + (data.name_en or "")
    is_broken = any(unicodedata.category(letter) in {"Cc", "Zl", "Zp"} for letter in letters)
    if is_broken and context.version >= UNIT_NAME_ON_ONE_LINE_SINCE:
        return state_fault(Phrase.NAME_WITH_LINE_BREAK(data.unit), Phrase.NAME_ON_ONE_LINE)
    return None


def decide_letterhead_set(data: u.LetterheadSet, context: RegistryContext) -> Judgement:
    """Validate a letterhead: the unit must exist, and only the unit itself or the authority may set it."""
    if refusal := check_unit_exists(context.registry, data.unit, context.day):
        return refusal
    if context.event.unit not in (None, data.unit):
        may = [f"/authorities/{context.registry.authority}", f"/units/{data.unit}"]
        return Refused(Code.ROLE_REQUIRED, {"required": may, "held": [context.event.source]})
    return Recorded()


def decide_award_imported(data: u.AwardImportedV2, context: RegistryContext) -> Judgement:
    """
    Validate an award from before the log existed, which the authority enters from its own files.

    It may predate the unit's entry in the registry, but cannot lie in the future.
    """
    if data.unit not in context.registry.units:
        return Refused(Code.UNIT_UNKNOWN, {"given": data.unit, "date": str(context.day)})
    latest = max(date(data.year, 1, 1), data.decided_on or date.min)
    if latest > context.day:
        facts = {"given": str(latest), "expected": Phrase.UNTIL_DAY(context.day)}
        return Refused(Code.DATE_INVALID, facts)
    if (data.unit, data.year, data.reference) in context.registry.imported_awards:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.IMPORTED_AWARD(data.unit, data.year)})
    return Recorded()


def decide_recording_office_named(
    data: u.RecordingOfficeNamed, context: RegistryContext
) -> Judgement:
    refusal = check_unit_exists(context.registry, data.unit, context.day) if data.unit else None
    return refusal or Recorded()


def decide_unit_merged(data: u.UnitMerged, context: RegistryContext) -> Judgement:
    """Validate a merger: the merged units end on the given date, and the receiving unit must exist then."""
    return _check_restructuring(context.registry, data.units, (data.into,), data.on) or Recorded()


def decide_unit_split(data: u.UnitSplit, context: RegistryContext) -> Judgement:
    """Validate a split: the resulting units must already be registered and exist on the given date."""
    ending = () if data.continues else (data.unit,)
    return (
        _check_restructuring(context.registry, ending, data.into, data.on, parent=data.unit)
        or Recorded()
    )


def decide_unit_dissolved(data: u.UnitDissolved, context: RegistryContext) -> Judgement:
    """
    Validate the dissolution of a unit.

    If another unit takes over its tasks, that unit must exist on the date of the dissolution.
    """
    receiving = () if data.receiving is None else (data.receiving,)
    return _check_restructuring(context.registry, (data.unit,), receiving, data.on) or Recorded()


def check_unit_changeable(registry: Registry, unit: str, day: date) -> Refused | None:
    """Refuse a change to *unit* on *day* if the unit is unknown, has ended or has not started yet."""
    record = registry.units.get(unit)
    if record is None:
        return check_unit_exists(registry, unit, day)
    if record.ended is not None:
        return check_unit_exists(registry, unit, max(record.ended, record.valid_from))
    if day < record.valid_from:
        return Refused(
            Code.DATE_INVALID,
            {"given": str(day), "expected": Phrase.FROM_DAY_UNIT_BEGINS(record.valid_from, unit)},
        )
    return None


def _check_restructuring(
    registry: Registry,
    ending: tuple[str, ...],
    successors: tuple[str, ...],
    day: date,
    *,
    parent: str | None = None,
) -> Refused | None:
    involved = (
        (*ending, *successors) if parent is None or parent in ending else (parent, *successors)
    )
    if twice := first_duplicate(involved):
        return Refused(Code.OVERLAP, {"what": Phrase.OTHER_UNITS_OF_THIS_CHANGE, "given": twice})
    for unit in involved:
        if refusal := check_unit_changeable(registry, unit, day):
            return refusal
    for unit in ending:
        start = registry.units[unit].valid_from
        if day <= start:
            return Refused(
                Code.DATE_INVALID,
                {"given": str(day), "expected": Phrase.AFTER_DAY_UNIT_BEGINS(start, unit)},
            )
    return None


def available_unit_actions(context: RegistryContext) -> Iterator[Offer]:
    """Yield the actions that register, rename, merge, split or dissolve a unit, set its letterhead, or name the recording office."""
    today, since = context.day, {"basis": TEXT, "valid_from": context.day}
    names = {"name_vi": TEXT, "short_vi": TEXT, **since}
    used_names = {code for registry in context.all for code in registry.units}
    fields = {"unit": free_name("DV", used_names), "kind": "other", "province": "--", **names}
    fields["province"] = fields["unit"]
    registered = u.UnitRegisteredV2.model_validate(fields)
    yield build_action_with_editable_fields(registered, context)
    office = (u.RecordingOfficeNamed(name_vi=TEXT), *context.registry.offices)[-1]
    if office.unit and check_unit_exists(context.registry, office.unit, today):
        office = office.model_copy(update={"unit": None})
    yield build_action_with_editable_fields(office, context)
    units = [
        unit.code
        for unit in context.registry.directly_registered_units.values()
        if unit.ended is None and unit.valid_from < today
    ]
    for unit in units[:1]:
        yield build_action_with_editable_fields(
            u.UnitRenamedV2.model_validate({"unit": unit, **names}), context
        )
        yield build_action_with_editable_fields(
            u.LetterheadSet(unit=unit, parent=TEXT, place=TEXT), context
        )
        yield build_action_with_editable_fields(
            u.UnitDissolved(unit=unit, on=today, basis=TEXT), context
        )
        reference = free_name("kt", {name for _, _, name in context.registry.imported_awards})
        award = u.AwardImportedV2(
            unit=unit, year=today.year - 1, reference=reference, title_vi=TEXT, basis=TEXT
        )
        yield build_action_with_editable_fields(award, context, "reference")
    for unit, other in pairwise(units[:2]):
        yield build_action_with_editable_fields(
            u.UnitMerged(units=(unit,), into=other, on=today, basis=TEXT), context
        )
        split = u.UnitSplit(unit=unit, into=(other,), continues=False, on=today, basis=TEXT)
        yield build_action_with_editable_fields(split, context)


TOPIC: Final[RegistryTopic[EventData]] = RegistryTopic[EventData](
    rules={
        u.UnitRegisteredV2: decide_unit_registered,
        u.UnitRenamedV2: decide_unit_renamed,
        u.AwardImportedV2: decide_award_imported,
        u.LetterheadSet: decide_letterhead_set,
        u.RecordingOfficeNamed: decide_recording_office_named,
        u.UnitMerged: decide_unit_merged,
        u.UnitSplit: decide_unit_split,
        u.UnitDissolved: decide_unit_dissolved,
    }
)
