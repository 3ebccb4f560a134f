"""Rules for performance classes (*xếp loại*): defining a year's classes and assigning units to them."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from decimal import Decimal
from itertools import pairwise
from typing import Final

from services.units.domain.event_context import (
    CycleContext,
    check_membership,
    check_publisher,
    check_scoring_open,
    first_duplicate,
    publisher_roles,
)
from services.units.domain.scoring.score_checks import check_not_own_unit
from services.units.domain.topic import SharedState, Topic
from thidua.contracts import Event, EventData, Role
from thidua.contracts import classes as c
from thidua.deciding import Judgement, Recorded, Refused, role_required, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.rule_versions import CLASSES_REDATED_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.units.domain.state import Cycle

_DECIDING_ROLES: Final = {"cluster": (Role.CHAIR, Role.DEPUTY), "authority": (Role.AUTHORITY,)}


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """The year's classes; ``classed`` holds each unit's manually assigned class."""

    classes: c.ClassesAdopted | None = None
    classed: Mapping[str, str] = field(default_factory=dict)


def decide_classes_adopted(data: c.ClassesAdopted, context: CycleContext) -> Judgement:
    """
    Validate the adoption of a year's performance classes (the rating categories for units).

    Existing classes can be replaced only by the role that decides on them, which is the cluster's officers or
    the authority.
    """
    if refusal := check_publisher(context, data) or check_role_may_classify_units(context):
        return refusal
    current = context.cycle.classes
    is_redated = (
        context.version >= CLASSES_REDATED_SINCE
        and context.event.correction
        and context.event.stated
    )
    if current == data and not is_redated:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.CLASSES_OF_YEAR(context.frame.year)})
    if _point_thresholds(current) != _point_thresholds(data) and (
        refusal := _check_thresholds_changeable(context)
    ):
        return refusal
    error = _find_classes_error(data, context)
    return Refused(Code.RULEBOOK_INVALID, {"fault": error}) if error else Recorded()


def _check_thresholds_changeable(context: CycleContext) -> Refused | None:
    """
    Refuse to change the point thresholds of performance classes once a unit has submitted a score sheet.

    Version 3 of the decision rules allows two exceptions. Thresholds can be added if there were none, and a
    correction can change them while scoring is open.
    """
    if not context.cycle.sheets:
        return None
    if not context.supports_corrections:
        return state_fault(Phrase.SCORE_SHEETS_STAND, Phrase.NO_SCORE_SHEET)
    if not _point_thresholds(context.cycle.classes):
        return None
    if (refusal := check_scoring_open(context)) or context.event.correction is not None:
        return refusal
    return state_fault(Phrase.SCORE_SHEETS_STAND, Phrase.SAME_THRESHOLDS_OR_CORRECTION)


def check_classes_can_be_withdrawn(context: CycleContext) -> Refused | None:
    """
    Refuse to withdraw the year's performance classes while they are in use.

    They are in use if a unit was assigned to one, or if their point thresholds apply to the published
    ranking.
    """
    if refusal := check_role_may_classify_units(context):
        return refusal
    if unit := min(context.cycle.classed, default=None):
        return state_fault(Phrase.CLASS_OF(unit), Phrase.CLASS_WITHDRAWN_FIRST(unit))
    return check_scoring_open(context) if _point_thresholds(context.cycle.classes) else None


def decide_unit_classed(data: c.UnitClassed, context: CycleContext) -> Judgement:
    """Validate a unit's assignment to one of the year's performance classes; no unit may classify itself."""
    if (
        refusal := check_publisher(context, data, data.unit)
        or check_role_may_classify_units(context)
        or check_membership(context, data.unit)
        or check_not_own_unit(context, data.unit)
    ):
        return refusal
    if data.unit_class not in _class_names(context.cycle.classes):
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.CLASS, "given": data.unit_class})
    if context.cycle.classed.get(data.unit) == data.unit_class:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.CLASS_OF(data.unit)})
    return Recorded()


def available_class_actions(context: CycleContext) -> Iterator[Offer]:
    """
    Yield the actions that define the performance classes or assign a unit to one.

    Assigning a class is a required task for each ranked unit that has none.
    """
    subject, adopted, publisher = (
        context.frame.subject,
        context.cycle.classes,
        context.event.unit,
    )
    initial = c.ClassesAdopted(basis=TEXT, classes=(c.UnitClass(name_vi=TEXT),))
    proposed = initial if adopted is None else adopted.model_copy(update={"basis": TEXT})
    yield Offer(proposed, subject, frozenset(c.ClassesAdopted.model_fields))
    if adopted is None:
        return
    ranking, chair = context.cycle.ranking, context.acting
    totals = {} if ranking is None else {row.unit: row.total for row in ranking.rows}
    for unit in context.members:
        decided = context.cycle.classed.get(unit)
        for name in _class_names(adopted):
            if name != decided:
                classed = c.UnitClassed(unit=unit, unit_class=name, reason=TEXT)
                yield Offer(classed, subject, frozenset(c.UnitClassed.model_fields))
                if decided is None and unit in totals and adopted.reached(totals[unit]) is None:
                    # The deputy classifies the chair's own unit.
                    is_required = publisher is None or (unit == chair) != (publisher == chair)
                    yield Offer(
                        classed,
                        subject,
                        frozenset({"unit_class", "reason"}),
                        is_required=is_required,
                    )
                break


def check_role_may_classify_units(context: CycleContext) -> Refused | None:
    """
    Refuse a publisher that is not entitled to decide on the units' performance classes.

    That right belongs either to the cluster's officers or to the authority.
    """
    if context.cycle.classes is None:
        return None
    entitled, roles = _DECIDING_ROLES[context.cycle.classes.decided_by], publisher_roles(context)
    return None if roles.intersection(entitled) else role_required(entitled, roles)


def _find_classes_error(data: c.ClassesAdopted, context: CycleContext) -> str | None:
    names = _class_names(data)
    if twice := first_duplicate(names):
        return Phrase.CLASS_STANDS_TWICE(twice)
    for (_, above), (name, below) in pairwise(_point_thresholds(data)):
        if below >= above:
            return Phrase.CLASS_TAKES_NO_LESS(name)
    if removed := sorted(set(context.cycle.classed.values()) - set(names)):
        return Phrase.CLASS_IN_USE(removed[0])
    return None


def _class_names(adopted: c.ClassesAdopted | None) -> tuple[str, ...]:
    return () if adopted is None else tuple(unit_class.name_vi for unit_class in adopted.classes)


def _point_thresholds(adopted: c.ClassesAdopted | None) -> tuple[tuple[str, Decimal], ...]:
    """Return the name and minimum total of each performance class that is awarded by points."""
    classes = () if adopted is None else adopted.classes
    return tuple(
        (unit_class.name_vi, unit_class.least)
        for unit_class in classes
        if unit_class.least is not None
    )


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case c.ClassesAdopted() as adopted:
            return replace(cycle, classes=adopted)
        case c.UnitClassed(unit=unit, unit_class=name):
            return replace(cycle, classed={**cycle.classed, unit: name})
        case _:
            return cycle


def _check_withdrawable(item: EventData, context: CycleContext) -> Refused | None:
    match item:
        case c.ClassesAdopted():
            return check_classes_can_be_withdrawn(context)
        case c.UnitClassed(unit=unit):
            return check_role_may_classify_units(context) or check_not_own_unit(context, unit)
        case _:
            return None


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case c.ClassesAdopted() if cycle.classes is not None:
            return replace(cycle, classes=None)
        case c.UnitClassed(unit=unit) if unit in cycle.classed:
            return replace(cycle, classed=omit(cycle.classed, unit))
        case _:
            return None


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={c.ClassesAdopted: decide_classes_adopted, c.UnitClassed: decide_unit_classed},
    evolve=_evolve,
    check_withdrawable=_check_withdrawable,
    undo=_undo,
    replacing=(c.ClassesAdopted,),
    officer_actions=available_class_actions,
    authority_actions=available_class_actions,
)
