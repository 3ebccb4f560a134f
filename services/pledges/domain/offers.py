"""
The actions that the pledges service can offer to a user.

An action is shown only if the service's judge (decider) would accept its event.
"""

from __future__ import annotations

from decimal import Decimal
from itertools import pairwise
from typing import TYPE_CHECKING

from services.pledges.domain.derived_events import pledge_members
from services.pledges.domain.state import cycle_with_targets
from thidua.contracts import pledges as p
from thidua.contracts.base import Deadline
from thidua.deciding.offers import TEXT, Offer, free_name, may_too
from thidua.deciding.registry import acting_chair, local_day, regulation_in_force

if TYPE_CHECKING:
    from collections.abc import Iterator
    from datetime import date, datetime

    from services.pledges.domain.state import Cycle
    from thidua.deciding import View


def available_actions(
    view: View[Cycle], subject: str, source: str, rx: datetime
) -> Iterator[Offer]:
    """Yield the actions that the unit or authority *source* might take in the cycle or registry *subject*."""
    today = local_day(rx)
    if "/" not in subject:
        yield from _available_campaign_actions(subject, today)
        return
    cycle = cycle_with_targets(view, subject)
    if not cycle.frame.opened or cycle.frame.closed or not source.startswith("/units/"):
        return
    regulation = regulation_in_force(view.registry(subject), cycle.frame)
    until = None if regulation is None else regulation.deadlines.pledge_sent
    unit = source.removeprefix("/units/")
    yield from _available_sign_or_decline_actions(cycle, unit, until)
    yield from _available_target_result_actions(cycle, unit, today)
    yield from _available_good_practice_example_actions(cycle, unit)
    yield from _available_inspection_actions(cycle, unit, today)
    registry, before = view.registry(subject), view.cycle(cycle.frame.before)
    chair = acting_chair(registry, cycle.frame, before.frame, today, view.version)
    members = pledge_members(registry, cycle.frame, today, view.version)
    chair_offers = _available_chair_actions(cycle, before, members, until, today)
    yield from chair_offers if unit == chair else may_too(chair_offers)


def _available_campaign_actions(authority: str, today: date) -> Iterator[Offer]:
    """Yield the authority's actions that approve the emulation movement for this year and the next."""
    for year in (today.year, today.year + 1):
        approved = p.MovementApproved(
            year=year, theme=TEXT, contents=(), basis=TEXT, decided_on=today
        )
        yield Offer(approved, authority, frozenset({"theme", "contents", "basis", "decided_on"}))


def _available_sign_or_decline_actions(
    cycle: Cycle, unit: str, until: Deadline | None
) -> Iterator[Offer]:
    """
    Yield the actions that sign or decline the pledge.

    They are due on the day by which the chair must submit the pledge to the authority.
    """
    if cycle.opened is None:
        return
    subject, version = cycle.frame.subject, cycle.opened.version
    signed = p.PledgeSigned(unit=unit, version=version, signer_role=TEXT)
    yield Offer(signed, subject, frozenset({"signer_role", "signer"}), until, owed=True)
    declined = p.PledgeDeclined(unit=unit, version=version, reason=TEXT)
    yield Offer(declined, subject, frozenset({"reason"}), until)


def _available_target_result_actions(cycle: Cycle, unit: str, today: date) -> Iterator[Offer]:
    for target in cycle.targets.values():
        result = p.TargetResultReportedV2(
            unit=unit, target=target.target, value=target.value, as_of=today
        )
        input_fields = frozenset({"value", "as_of", "note", "evidence"})
        yield Offer(result, cycle.frame.subject, input_fields)


def _available_good_practice_example_actions(cycle: Cycle, unit: str) -> Iterator[Offer]:
    """Yield the actions with which a unit reports a good practice, updates its earlier report, or adopts another unit's practice."""
    subject = cycle.frame.subject
    input_fields = frozenset(p.ExampleReported.model_fields) - {"unit", "example"}
    name = free_name(unit.lower(), cycle.examples)
    new = p.ExampleReported(
        unit=unit, example=name, name_vi=TEXT, field=TEXT, place=TEXT, who=TEXT, done=TEXT, result=TEXT
    )  # fmt: skip
    yield Offer(new, subject, input_fields)
    for name, example in cycle.examples.items():
        if example.unit == unit:
            yield Offer(example, subject, input_fields)
            continue
        adopted = p.ExampleAdopted(unit=unit, example=name, done=TEXT)
        yield Offer(adopted, subject, frozenset({"done", "result", "figures", "evidence"}))


def _available_inspection_actions(cycle: Cycle, unit: str, today: date) -> Iterator[Offer]:
    """
    Yield the actions that record an inspection's result or report that a shortcoming was fixed.

    The report of a fix is due by the shortcoming's deadline.
    """
    subject = cycle.frame.subject
    for name, inspection in cycle.inspections.items():
        if unit in inspection.plan.members:
            recorded = inspection.record or p.InspectionRecorded(
                unit=unit, inspection=name, held_on=today, result=TEXT
            )
            input_fields = frozenset({"held_on", "result", "shortcomings", "document"})
            prefilled = recorded.model_copy(update={"unit": unit})
            yield Offer(prefilled, subject, input_fields, owed=inspection.record is None)
        for shortcoming in inspection.record.shortcomings if inspection.record is not None else ():
            if shortcoming.of != unit:
                continue
            fix = p.ShortcomingMended(
                unit=unit, inspection=name, shortcoming=shortcoming.shortcoming, done=TEXT
            )
            until = (
                None
                if shortcoming.until is None
                else Deadline(date=shortcoming.until, kind="at-latest")
            )
            owed = shortcoming.shortcoming not in inspection.mended
            yield Offer(fix, subject, frozenset({"done", "evidence"}), until, owed=owed)


def _available_inspection_plan_actions(
    cycle: Cycle, members: tuple[str, ...], today: date
) -> Iterator[Offer]:
    """Yield the action that plans the next inspection, prefilled with one member inspecting another."""
    input_fields = frozenset(p.InspectionPlanned.model_fields) - {"inspection"}
    for lead, other in pairwise(members[:2]):
        yield Offer(
            p.InspectionPlanned(
                inspection=free_name("kiem-tra", cycle.inspections),
                inspected=(other,),
                lead=lead,
                members=(lead,),
                starts=today,
                place=TEXT,
            ),
            cycle.frame.subject,
            input_fields,
        )


def _available_chair_actions(
    cycle: Cycle, before: Cycle, members: tuple[str, ...], until: Deadline | None, today: date
) -> Iterator[Offer]:
    """Yield the chair's actions: launch the movement, draft and submit the pledge, revise targets, plan inspections."""
    subject = cycle.frame.subject
    launched = p.MovementLaunched(theme=TEXT, contents=())
    yield Offer(launched, subject, frozenset({"theme", "contents", "waves", "place"}))
    yield _available_draft_action(cycle, before, members, until)
    yield from _available_inspection_plan_actions(cycle, members, today)
    for name in cycle.examples:
        followed = p.ExampleFollowed(example=name, stage="noted", note=TEXT)
        yield Offer(followed, subject, frozenset({"stage", "note"}))
    if cycle.opened is None:
        return
    sent = p.PledgeSent(version=cycle.opened.version)
    yield Offer(sent, subject, frozenset({"document"}), until, owed=True)
    noticed = tuple(unit for unit in cycle.signed if unit in members)
    for target in cycle.targets.values() if noticed else ():
        revised = p.TargetRevisedV2(
            target=target.target, value=target.value, reason=TEXT, noticed=noticed
        )
        yield Offer(revised, subject, frozenset({"value", "reason"}))


def _available_draft_action(
    cycle: Cycle, before: Cycle, members: tuple[str, ...], until: Deadline | None
) -> Offer:
    """
    Return the action that drafts the next version of the pledge.

    It is prefilled with the current draft or, if there is none, with last year's pledge.
    """
    input_fields = frozenset({"theme", "text", "targets", "until"})
    base = cycle.draft or before.draft
    version = cycle.pledge_version + 1
    if base is None:
        target = p.TargetV2(
            target="chi-tieu-1", name_vi=TEXT, measure=TEXT, value=Decimal(0), sense="at-least"
        )
        draft = p.PledgeDraftedV2(version=version, theme=TEXT, text=TEXT, targets=(target,))
    else:
        targets = tuple(
            base_target.model_copy(
                update={"of": tuple(unit for unit in base_target.of if unit in members)}
            )
            for base_target in base.data.targets
        )
        changed: dict[str, object] = {"version": version, "targets": targets}
        if cycle.draft is None:
            changed["until"] = None
        draft = base.data.model_copy(update=changed)
    return Offer(draft, cycle.frame.subject, input_fields, until, owed=cycle.pledge_version == 0)
