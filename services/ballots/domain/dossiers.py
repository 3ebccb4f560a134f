"""A proposed unit's award dossier (*hồ sơ*), from submission to appraisal."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Final, Literal

from services.ballots.domain.event_context import (
    EventContext,
    check_past_date,
    dependent_event_refusal,
    missing_prerequisites_refusal,
)
from services.ballots.domain.topic import Topic
from thidua.contracts import Event
from thidua.contracts import ballots as b
from thidua.contracts.base import Deadline
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import HASH, TEXT, Offer
from thidua.deciding.registry import heirs
from thidua.deciding.rule_versions import WORKING_DAYS_NEED_CALENDAR_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.awards import late_dossier_refusal
from thidua_server.rules.working_days import add_working_days, unpublished_year
lazy from services.ballots.domain.state import Cycle

Events = (
    b.DossierSubmitted
    | b.DossierReceived
    | b.DossierReturned
    | b.DossierCompleted
    | b.DossierAppraised
)
_PLACEHOLDER_DOCUMENTS: Final = (b.Document(kind="to-trinh", name=TEXT, sha256=HASH),)


@dataclass(frozen=True)
class Dossier:
    """
    A unit's award dossier (*hồ sơ*) and the status of its review by the authority.

    ``sent_on`` is the submission date and ``kinds`` lists the kinds of document included. ``returned_on`` is
    set while the authority waits for missing documents. Both the postmark and the receipt date are kept,
    because the year's deadline specifies which of them counts. Once the unit has completed the dossier,
    ``answered`` is the date of the return and ``added`` lists the kinds of document that were new.
    """

    titles: tuple[str, ...]
    sent_on: date
    postmark: date | None = None
    received_on: date | None = None
    returned_on: date | None = None
    result: Literal["qualified", "not-qualified"] | None = None
    kinds: frozenset[str] = frozenset()
    answered: date | None = None
    added: frozenset[str] = frozenset()
    completed_on: date | None = field(default=None, compare=False)
    """The day of the completion. No decision depends on it, only the deadline of the appraisal's task."""

    @property
    def complete_since(self) -> date | None:
        """The day since which the authority has had all documents."""
        if self.returned_on:
            return None
        if self.answered:
            return self.completed_on
        return self.received_on


@dataclass(frozen=True, kw_only=True)
class State:
    """The dossiers of a cycle, by unit."""

    dossiers: Mapping[str, Dossier] = field(default_factory=dict)


def decide_dossier_submitted(data: b.DossierSubmitted, context: EventContext) -> Judgement:
    """
    Validate a unit's single dossier, which may only cover titles for which the unit is proposed.

    Lateness is not checked here, because it depends on the postmark that the authority records.
    """
    for title in data.titles:
        if (data.unit, title) not in context.cycle.proposed_unit_titles:
            return missing_prerequisites_refusal(data.unit, title, b.ProposalRecorded.word())
    if data.unit in context.decisions.dossiers:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.DOSSIER_OF(data.unit)})
    return Recorded()


def decide_dossier_received(data: b.DossierReceived, context: EventContext) -> Judgement:
    """
    Validate the authority's record of when a dossier was posted and received.

    The receipt is recorded only once. It is accepted even if the dossier is late.
    """
    dossier = _find_dossier(data.unit, context)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.received_on is not None:
        return Refused(
            Code.ALREADY_DONE, {"what": Phrase.EVENT_NAMED(b.DossierReceived.word(), data.unit)}
        )
    if data.postmark > data.received_on:
        facts = {"given": str(data.postmark), "expected": Phrase.DAY_OR_EARLIER(data.received_on)}
        return Refused(Code.DATE_INVALID, facts)
    return (
        check_past_date(context, data.received_on)
        or check_past_date(context, data.postmark)
        or Recorded()
    )


def decide_dossier_returned(data: b.DossierReturned, context: EventContext) -> Judgement:
    """
    Validate the authority's return of an incomplete dossier to its unit.

    The return is accepted even if the authority has exceeded its own time limit.
    """
    dossier = _find_received_dossier(data.unit, context)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.returned_on is not None:
        return Refused(
            Code.ALREADY_DONE, {"what": Phrase.EVENT_NAMED(b.DossierReturned.word(), data.unit)}
        )
    if dossier.result is not None:
        return state_fault(b.DossierAppraised.word(), b.DossierReceived.word())
    return Recorded()


def decide_dossier_completed(data: b.DossierCompleted, context: EventContext) -> Judgement:
    """Check that a unit completes its returned dossier within the working days that the regulation allows."""
    dossier = _find_received_dossier(data.unit, context)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.returned_on is None:
        return state_fault(b.DossierReceived.word(), b.DossierReturned.word())
    limit = dossier_completion_deadline(dossier.returned_on, context)
    if (
        limit is None
        or context.event.correction is not None
        or context.day <= limit
        or _year_without_holiday_calendar(dossier.returned_on, limit, context)
    ):
        return Recorded()
    return _late_completion_refusal(limit, context)


def decide_dossier_appraised(data: b.DossierAppraised, context: EventContext) -> Judgement:
    """
    Validate the appraisal of a dossier; a changed result or "not qualified" requires a reason.

    A returned dossier cannot be appraised while the unit may still complete it, or before the holidays for
    that period are published. A dossier that was submitted late or not completed in time cannot qualify.
    """
    dossier = _find_received_dossier(data.unit, context)
    if isinstance(dossier, Refused):
        return dossier
    if dossier.result == data.result:
        return Refused(
            Code.ALREADY_DONE, {"what": Phrase.EVENT_NAMED(b.DossierAppraised.word(), data.unit)}
        )
    if data.reason is None and (data.result == "not-qualified" or dossier.result is not None):
        return Refused(Code.REASON_REQUIRED, {})
    if refusal := _check_returned_dossier_completed(dossier, data, context):
        return refusal
    if data.result == "qualified":
        return check_submitted_in_time(dossier, context) or Recorded()
    if any(code == data.unit for code, _ in context.decisions.awards):
        return state_fault(b.AwardDecidedV2.word(), b.AwardRevoked.word())
    return Recorded()


def dossier_completion_deadline(returned_on: date, context: EventContext) -> date | None:
    """
    Return the last day on which a unit may complete a dossier that was sent back on *returned_on*.

    Return ``None`` if the year has no regulation to set the time limit.
    """
    if context.regulation is None:
        return None
    within = context.regulation.working_days.complete_within
    registry = context.registry
    return add_working_days(returned_on, within, registry.holidays(), registry.worked_days())


def _find_dossier(unit: str, context: EventContext) -> Dossier | Refused:
    dossier = context.decisions.dossiers.get(unit)
    return state_fault(Phrase.NO_DOSSIER, b.DossierSubmitted.word()) if dossier is None else dossier


def _find_received_dossier(unit: str, context: EventContext) -> Dossier | Refused:
    dossier = _find_dossier(unit, context)
    if isinstance(dossier, Dossier) and dossier.received_on is None:
        return state_fault(b.DossierSubmitted.word(), b.DossierReceived.word())
    return dossier


def _check_returned_dossier_completed(
    dossier: Dossier, data: b.DossierAppraised, context: EventContext
) -> Refused | None:
    if dossier.returned_on is None:
        return None
    limit = dossier_completion_deadline(dossier.returned_on, context)
    if limit is None or context.day <= limit:
        return state_fault(b.DossierReturned.word(), b.DossierCompleted.word())
    if year := _year_without_holiday_calendar(dossier.returned_on, limit, context):
        return state_fault(b.DossierReturned.word(), Phrase.CALENDAR_OF_YEAR(year))
    return _late_completion_refusal(limit, context) if data.result == "qualified" else None


def _year_without_holiday_calendar(
    returned_on: date, limit: date, context: EventContext
) -> int | None:
    """
    Return the year whose holiday calendar is still needed to calculate a working-day deadline.

    Unpublished holidays could postpone the deadline given as *limit*. Return ``None`` if no calendar is
    missing.
    """
    # Judge version 1 treated every weekday of a year without a calendar as a working day.
    if context.version < WORKING_DAYS_NEED_CALENDAR_SINCE:
        return None
    return unpublished_year(returned_on, limit, context.registry.calendars)


def _late_completion_refusal(limit: date, context: EventContext) -> Refused:
    within = (
        context.regulation.working_days.complete_within if context.regulation is not None else 0
    )
    facts = Deadline(date=limit, kind="at-latest").passed(str(context.day))
    return Refused(
        Code.DEADLINE_PASSED, {**facts, "rule": f"{facts['rule']}, {within} working days"}
    )


def check_submitted_in_time(dossier: Dossier, context: EventContext) -> Refused | None:
    """Refuse a dossier that missed the year's deadline."""
    return late_dossier_refusal(context.regulation, dossier.postmark, dossier.received_on)


def evolve(cycle: Cycle, event: Event) -> Cycle:
    # A completion adds to the dossier, so its correction must first undo the original.
    if event.correction is not None and isinstance(event.data, b.DossierCompleted):
        cycle = undo(cycle, event.data) or cycle
    decisions = cycle.decisions
    match event.data:
        case b.DossierSubmitted(unit=unit, titles=titles, documents=documents):
            kinds = frozenset(document.kind for document in documents)
            dossier = decisions.dossiers.get(unit) or Dossier(titles, event.day)
            sent_on = event.day if event.onbehalfof else dossier.sent_on
            dossier = replace(dossier, titles=titles, kinds=kinds | dossier.added, sent_on=sent_on)
            return _with_dossier(cycle, unit, dossier)
        case b.DossierReceived(unit=unit, postmark=postmark, received_on=received_on):
            dossier = replace(decisions.dossiers[unit], postmark=postmark, received_on=received_on)
            return _with_dossier(cycle, unit, dossier)
        case b.DossierReturned(unit=unit):
            dossier = decisions.dossiers[unit]
            returned_on = dossier.returned_on or event.day
            dossier = replace(dossier, returned_on=returned_on, answered=None, added=frozenset())
            return _with_dossier(cycle, unit, dossier)
        case b.DossierCompleted(unit=unit, documents=documents):
            dossier = decisions.dossiers[unit]
            added = frozenset(document.kind for document in documents) - dossier.kinds
            completed_on: date | None = event.day
            if event.correction is not None and event.stated is None:
                completed_on = dossier.completed_on
            dossier = replace(
                dossier,
                returned_on=None,
                answered=dossier.returned_on,
                completed_on=completed_on,
                kinds=dossier.kinds | added,
                added=added,
            )
            return _with_dossier(cycle, unit, dossier)
        case b.DossierAppraised(unit=unit, result=result):
            return _with_dossier(cycle, unit, replace(decisions.dossiers[unit], result=result))
        case _:
            return cycle


def _with_dossier(cycle: Cycle, unit: str, dossier: Dossier) -> Cycle:
    dossiers = {**cycle.decisions.dossiers, unit: dossier}
    return replace(cycle, decisions=replace(cycle.decisions, dossiers=dossiers))


def undo(cycle: Cycle, item: Events) -> Cycle | None:
    decisions, unit = cycle.decisions, item.unit
    match item, decisions.dossiers.get(unit):
        case b.DossierSubmitted(), Dossier():
            return replace(
                cycle, decisions=replace(decisions, dossiers=omit(decisions.dossiers, unit))
            )
        case b.DossierReceived(), Dossier() as dossier if dossier.received_on:
            earlier = replace(dossier, postmark=None, received_on=None)
        case b.DossierReturned(), Dossier() as dossier if dossier.returned_on or dossier.answered:
            earlier = replace(dossier, returned_on=None)
        case b.DossierCompleted(), Dossier() as dossier if dossier.answered:
            earlier = replace(
                dossier,
                returned_on=dossier.answered,
                answered=None,
                kinds=dossier.kinds - dossier.added,
                added=frozenset(),
            )
        case b.DossierAppraised(), Dossier() as dossier if dossier.result:
            earlier = replace(dossier, result=None)
        case _:
            return None
    return _with_dossier(cycle, unit, earlier)


def check_change(item: Events, context: EventContext) -> Refused | None:
    dossier = context.decisions.dossiers[item.unit]
    match item:
        case b.DossierSubmitted() | b.DossierReturned() | b.DossierCompleted() if dossier.result:
            return dependent_event_refusal(b.DossierAppraised)
        case b.DossierReturned() if dossier.returned_on is None:
            return dependent_event_refusal(b.DossierCompleted)
        case _:
            return None


def check_withdrawable(item: Events, context: EventContext) -> Refused | None:
    dossier = context.decisions.dossiers[item.unit]
    match item:
        case b.DossierSubmitted() if dossier.received_on is not None:
            return dependent_event_refusal(b.DossierReceived)
        case b.DossierReceived() if dossier.result is not None:
            return dependent_event_refusal(b.DossierAppraised)
        case b.DossierReceived() if dossier.returned_on or dossier.answered:
            return dependent_event_refusal(b.DossierReturned)
        case _:
            return None


def member_actions(context: EventContext, unit: str) -> Iterator[Offer]:
    """
    Yield the actions with which *unit* submits or completes an award dossier.

    The dossier is its own, or that of a proposed unit that has merged into it.
    """
    subject, regulation = context.frame.subject, context.regulation
    until = None if regulation is None else regulation.deadlines.dossier
    titles: dict[str, list[str]] = {}
    for proposed_unit, title in context.active_proposals:
        titles.setdefault(proposed_unit, []).append(title)
    for proposed_unit, proposed in titles.items():
        if unit != proposed_unit and unit not in heirs(
            context.registry, proposed_unit, context.day
        ):
            continue
        papers = tuple(
            b.Document(kind=paper.kind, name=paper.name_vi, sha256=HASH)
            for paper in context.required_documents(proposed)
        )
        sent = b.DossierSubmitted(
            unit=proposed_unit, titles=tuple(proposed), documents=papers or _PLACEHOLDER_DOCUMENTS
        )
        is_awaited = not context.is_decided(proposed_unit)
        yield Offer(sent, subject, frozenset({"documents"}), until, is_required=is_awaited)
        dossier = context.decisions.dossiers.get(proposed_unit)
        if dossier is not None and dossier.returned_on is not None:
            limit = dossier_completion_deadline(dossier.returned_on, context)
            last = None if limit is None else Deadline(date=limit, kind="at-latest")
            missing = tuple(paper for paper in papers if paper.kind not in dossier.kinds)
            completed = b.DossierCompleted(
                unit=proposed_unit, documents=missing or papers or _PLACEHOLDER_DOCUMENTS
            )
            yield Offer(completed, subject, frozenset({"documents"}), last, is_required=is_awaited)


def authority_actions(context: EventContext) -> Iterator[Offer]:
    """Yield actions to receive, return and appraise each submitted dossier."""
    subject, today = context.frame.subject, context.day
    for unit, dossier in context.decisions.dossiers.items():
        received = b.DossierReceived(unit=unit, postmark=dossier.sent_on, received_on=today)
        is_awaited = not context.is_decided(unit)
        yield Offer(
            received, subject, frozenset({"postmark", "received_on"}), is_required=is_awaited
        )
        required_papers = context.required_documents(dossier.titles)
        missing = tuple(
            paper.name_vi for paper in required_papers if paper.kind not in dossier.kinds
        )
        returned = b.DossierReturned(unit=unit, missing=missing or (TEXT,), reason=TEXT)
        input_fields = frozenset({"missing", "reason"})
        yield Offer(
            returned,
            subject,
            input_fields,
            working_day_deadline(context, "return_within", dossier.received_on),
        )
        until = working_day_deadline(context, "appraise_within", dossier.complete_since)
        is_required = is_awaited and dossier.result is None
        for result, reason in (("qualified", None), ("qualified", TEXT), ("not-qualified", TEXT)):
            appraised = b.DossierAppraised.model_validate(
                {"unit": unit, "result": result, "reason": reason}
            )
            yield Offer(
                appraised, subject, frozenset({"result", "reason"}), until, is_required=is_required
            )


def working_day_deadline(context: EventContext, clock: str, since: date | None) -> Deadline | None:
    """
    Return the deadline for a step of the dossier process, counted in working days from the date *since*.

    *clock* names the step; the regulation sets its number of working days.
    """
    if since is None or context.regulation is None:
        return None
    days = getattr(context.regulation.working_days, clock)
    registry = context.registry
    last = add_working_days(since, days, registry.holidays(), registry.worked_days())
    return Deadline(date=last, kind="at-latest")


TOPIC: Final[Topic[Events]] = Topic[Events](
    rules={
        b.DossierSubmitted: decide_dossier_submitted,
        b.DossierReceived: decide_dossier_received,
        b.DossierReturned: decide_dossier_returned,
        b.DossierCompleted: decide_dossier_completed,
        b.DossierAppraised: decide_dossier_appraised,
    },
    evolve=evolve,
    undo=undo,
    check_change=check_change,
    check_withdrawable=check_withdrawable,
    member_actions=member_actions,
    authority_actions=authority_actions,
)
