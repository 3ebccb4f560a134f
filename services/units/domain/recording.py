"""Rules and available actions for permissions to enter events on a unit's behalf, and for disputes of such events."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Final, Literal

from services.units.domain.event_context import (
    CycleContext,
    check_cycle_open,
    check_unit_exists,
    first_duplicate,
    publisher_roles,
)
from services.units.domain.topic import SharedState, Topic
from thidua.contracts import Event, EventData, Role
from thidua.contracts import recording as r
from thidua.contracts import units as u
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.deciding import (
    Judgement,
    Recorded,
    Refused,
    check_required_role,
    role_required,
    state_fault,
)
from thidua.deciding.frozen import replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.recording_state import signer_code
from thidua.deciding.registry import acting_chair, members_since
from thidua.deciding.rule_versions import UPHELD_DISPUTE_WITHDRAWS_RECORD_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.units.domain.state import Cycle

RecordState = Literal["recorded", "confirmed", "disputed", "upheld", "rejected"]


@dataclass(frozen=True)
class RecordOnBehalfOfUnit:
    """The state of an event that someone entered on a unit's behalf; ``is_changeable`` is false if it cannot be corrected."""

    unit: str
    recorder: str
    is_changeable: bool
    is_rulebook: bool
    state: RecordState = "recorded"


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    records: Mapping[str, RecordOnBehalfOfUnit] = field(default_factory=dict)
    """The records made on a unit's behalf, by event hash."""


def decide_recording_granted(data: r.RecordingGranted, context: CycleContext) -> Judgement:
    """
    Validate a permission for someone (the recorder) to enter events on behalf of the listed units.

    The recorder must be the authority or a member. Each unit must be a member of the cluster at some time in
    the year.
    """
    frame = context.frame
    if refusal := check_cycle_open(context) or _check_publisher_role(context):
        return refusal
    if twice := first_duplicate(data.units):
        return Refused(Code.OVERLAP, {"what": Phrase.GRANT_FOR(data.recorder), "given": twice})
    members = _members_during_year(context)
    recorders = () if data.recorder == frame.authority else (data.recorder,)
    for unit in (*recorders, *data.units):
        if unit not in members:
            facts = {"unit": unit, "cycle": frame.subject, "year": frame.year}
            return Refused(Code.NOT_MEMBER, facts)
    if set(data.units) <= set(frame.recording.units_granted_to(data.recorder)):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.GRANT_FOR(data.recorder)})
    return Recorded()


def decide_recording_ended(data: r.RecordingEnded, context: CycleContext) -> Judgement:
    """
    Validate the end of a permission to enter events on units' behalf.

    The authority may end it for any unit, and a unit for itself. This is allowed even after the year is
    closed.
    """
    for unit in data.units:
        if refusal := _check_publisher_is_unit(context, unit, or_authority=True):
            return refusal
        if (data.recorder, unit) not in context.frame.recording.grants:
            return Refused(Code.GRANT_REQUIRED, {"recorder": data.recorder, "unit": unit})
    return Recorded()


def decide_record_confirmed_or_disputed(
    data: r.RecordConfirmed | r.RecordDisputed, context: CycleContext
) -> Judgement:
    """
    Validate a unit's confirmation or dispute of an event that someone else entered on its behalf.

    This is allowed even after the year is closed. The unit may change between confirming and disputing until
    a dispute has been answered.
    """
    record = _check_publisher_is_unit(context, data.unit) or _find_record(data, context)
    if isinstance(record, Refused):
        return record
    state = "confirmed" if isinstance(data, r.RecordConfirmed) else "disputed"
    if record.state == state:
        return Refused(Code.ALREADY_DONE, {"what": data.word()})
    if record.state in {"upheld", "rejected"}:
        return Refused(Code.ALREADY_DONE, {"what": r.DisputeAnswered.word()})
    return Recorded()


def decide_dispute_answered(data: r.DisputeAnswered, context: CycleContext) -> Judgement:
    """
    Validate the answer to a unit's dispute of an event that was entered on its behalf.

    Neither that unit nor the one that entered the event may answer; the authority always may. A dispute of a
    rulebook can be upheld only after its correction. Before judge version 4, which withdraws an upheld record,
    that applies to everything that can be corrected. From then on, upholding needs an open year.
    """
    record = _check_publisher_role(context) or _find_record(data, context)
    if isinstance(record, Refused):
        return record
    officer = context.event.unit
    if officer in {data.unit, record.recorder}:
        return role_required((Role.AUTHORITY,), publisher_roles(context))
    if record.state in {"recorded", "confirmed"}:
        return state_fault(Phrase.RECORD_NOT_DISPUTED, r.RecordDisputed.word())
    if record.state == data.outcome or (record.state != "disputed" and officer is not None):
        return Refused(Code.ALREADY_DONE, {"what": data.word()})
    current = {author.event for author in context.frame.recording.authors.values()}
    must_be_replaced = record.is_changeable and (
        context.version < UPHELD_DISPUTE_WITHDRAWS_RECORD_SINCE or record.is_rulebook
    )
    if data.outcome == "upheld" and must_be_replaced and data.record in current:
        return state_fault(Phrase.RECORD_IN_FORCE, Phrase.RECORD_CORRECTED_FIRST)
    if data.outcome == "upheld" and context.version >= UPHELD_DISPUTE_WITHDRAWS_RECORD_SINCE:
        return check_cycle_open(context) or Recorded()
    return Recorded()


def check_no_open_dispute(cycle: Cycle) -> Refused | None:
    """Refuse to close scoring while a unit's dispute of an event entered on its behalf is unanswered."""
    units = sorted({record.unit for record in cycle.records.values() if record.state == "disputed"})
    if not units:
        return None
    return state_fault(Phrase.OPEN_DISPUTES(", ".join(units)), Phrase.ALL_PROTESTS_ANSWERED)


def _check_publisher_role(context: CycleContext) -> Refused | None:
    return check_required_role(context.event, publisher_roles(context), context.frame.year)


def _check_publisher_is_unit(
    context: CycleContext, unit: str, *, or_authority: bool = False
) -> Refused | None:
    """
    Refuse the event unless its publisher is *unit* or, if *or_authority* is true, the authority.

    The unit need not be a member: it may have left the cluster since an event was entered on its behalf.
    """
    if context.event.unit == unit:
        return check_unit_exists(context.registry, unit, context.day)
    if or_authority and Role.AUTHORITY in publisher_roles(context):
        return None
    facts = {"required": [Phrase.UNIT_SOURCE(unit)], "held": [context.event.source]}
    return Refused(Code.ROLE_REQUIRED, facts)


def _find_record(
    data: r.RecordConfirmed | r.RecordDisputed | r.DisputeAnswered, context: CycleContext
) -> RecordOnBehalfOfUnit | Refused:
    record = context.cycle.records.get(data.record)
    if record is not None and record.unit == data.unit:
        return record
    facts = {"what": Phrase.RECORD_FOR(data.unit), "given": data.record}
    return Refused(Code.REFERENCE_UNKNOWN, facts)


def _members_during_year(context: CycleContext) -> tuple[str, ...]:
    """Return the units that belong to the cluster on any day of the cycle's year."""
    return members_since(context.registry, context.frame, date.min)


def available_recording_actions(context: CycleContext) -> Iterator[Offer]:
    """
    Yield the actions that grant or end permission to enter events on units' behalf, and that answer a dispute.

    The actions that confirm or dispute such an event are not included; they are offered where that event is
    shown.
    """
    frame, unit = context.frame, context.event.unit
    subject, recording = frame.subject, frame.recording
    if unit is None and (members := _members_during_year(context)):
        chair = acting_chair(
            context.registry, frame, context.previous_year, context.day, context.version
        )
        for recorder in (frame.authority, chair or members[0], *members[:2]):
            grant = r.RecordingGranted(recorder=recorder, units=members[:64])
            yield Offer(grant, subject, frozenset(r.RecordingGranted.model_fields))
    for recorder in recording.recorders:
        units = recording.units_granted_to(recorder)[:64] if unit is None else (unit,)
        asked = frozenset({"reason"} if unit else {"reason", "units"})
        yield Offer(r.RecordingEnded(recorder=recorder, units=units), subject, asked)
    for event, record in context.cycle.records.items():
        if record.state == "recorded":
            continue
        for outcome in ("rejected", "upheld"):
            answer = r.DisputeAnswered(unit=record.unit, record=event, outcome=outcome, reason=TEXT)
            asked = frozenset({"outcome", "reason"})
            yield Offer(answer, subject, asked, is_required=record.state == "disputed")


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case r.RecordConfirmed(record=record):
            return _with_record_state(cycle, record, "confirmed")
        case r.RecordDisputed(record=record):
            return _with_record_state(cycle, record, "disputed")
        case r.DisputeAnswered(record=record, outcome=outcome):
            return _with_record_state(cycle, record, outcome)
        case _:
            return cycle


def _with_record_state(cycle: Cycle, event: str, state: RecordState) -> Cycle:
    if event not in cycle.records:
        return cycle
    return replace(
        cycle, records={**cycle.records, event: replace(cycle.records[event], state=state)}
    )


def note_record(cycle: Cycle, event: Event) -> Cycle:
    """Return *cycle* with *event*, of any topic, noted if it was recorded on a unit's behalf."""
    if event.onbehalfof is None or event.subject != cycle.frame.subject:
        return cycle
    remedy = REMEDIES.get(type(event.data))
    # A correction that a later judge version added changes no score, so its record's dispute holds nothing up.
    is_changeable = (
        isinstance(remedy, Remedy)
        and remedy.correctable
        and remedy.correctable_since <= UPHELD_DISPUTE_WITHDRAWS_RECORD_SINCE
    )
    record = RecordOnBehalfOfUnit(
        event.onbehalfof,
        signer_code(event.source),
        is_changeable,
        isinstance(event.data, u.RulebookAdoptedV5),
    )
    return replace(cycle, records={**cycle.records, event.hash: record})


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        r.RecordingGranted: decide_recording_granted,
        r.RecordingEnded: decide_recording_ended,
        r.RecordConfirmed: decide_record_confirmed_or_disputed,
        r.RecordDisputed: decide_record_confirmed_or_disputed,
        r.DisputeAnswered: decide_dispute_answered,
    },
    evolve=_evolve,
)
