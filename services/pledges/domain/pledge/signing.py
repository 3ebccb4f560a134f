"""The pledge's draft, the members' answers and its submission."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from decimal import Decimal
from typing import Final

from services.pledges.domain.context import Context, SharedState, check_scoring_open, pledge_members
from services.pledges.domain.pledge.derived_events import (
    build_pledge_concluded_event,
    units_yet_to_sign_or_decline,
)
from services.pledges.domain.topic import Topic
from thidua.clock import local_day
from thidua.contracts import Event, EventData
from thidua.contracts import pledges as p
from thidua.contracts.base import Deadline, next_year
from thidua.deciding import (
    DerivedEvent,
    Judgement,
    Recorded,
    Refused,
    View,
    state_fault,
)
from thidua.deciding.frozen import replace
from thidua.deciding.offers import TEXT, Offer
from thidua.deciding.registry import Frame, Registry, regulation_in_force
from thidua.deciding.rule_versions import (
    CONTINUED_PLEDGE_REDRAFTED_SINCE,
    INCOMPLETE_PLEDGE_SENT_ON_LAST_DAY_SINCE,
    OPEN_PLEDGE_REPLACEABLE_SINCE,
    PLEDGE_SIGNED_LATE_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.deadlines import missed_deadline_refusal
from thidua_server.rules.joining import joining_days, owed_since
from thidua_server.rules.pledge import is_in_force_by_deadline
from thidua_server.rules.topic import only_generated
lazy from services.pledges.domain.state import Cycle


@dataclass(frozen=True)
class Draft:
    """A draft of the pledge, with the hash of the event that submitted it and its stated date, if it was recorded."""

    data: p.PledgeDraftedV3
    event: str
    stated: date | None = None


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """
    The state of the pledge.

    ``opened`` is the event that opened the pledge for signing (or continued a multi-year pledge), with its
    roll; ``opened_by`` is that event's hash. ``concluded`` is true once every unit that could answer has
    signed or declined. ``replaced`` is true once a draft has replaced an opened pledge.
    """

    draft: Draft | None = None
    opened: p.PledgeOpened | p.PledgeContinued | None = None
    opened_by: str = ""
    signed: tuple[str, ...] = ()
    declined: tuple[str, ...] = ()
    concluded: bool = False
    sent: bool = False
    replaced: bool = False
    last_answered: date = field(default=date.min, compare=False)
    """The day on which the latest answer arrived, even if it was withdrawn. Only the timer reads it."""

    @property
    def is_pledge_in_force(self) -> bool:
        """Whether the pledge is in force: every member has answered, or it was submitted to the authority."""
        return self.concluded or self.sent

    @property
    def pledge_version(self) -> int:
        """The version number of the pledge opened for signing, or of the latest draft if none is open; 0 without a draft."""
        if self.opened is not None:
            return self.opened.version
        return 0 if self.draft is None else self.draft.data.version

    @property
    def pledge_year_range(self) -> tuple[int, int]:
        """The first and the last year covered by the opened pledge."""
        if isinstance(self.opened, p.PledgeContinued):
            return self.opened.first, self.opened.until
        year = self.frame.year
        return year, (self.draft.data.until if self.draft is not None else None) or year

    @property
    def responded_units(self) -> frozenset[str]:
        """The units that have signed or declined the pledge."""
        return frozenset((*self.signed, *self.declined))


def decide_pledge_drafted(data: p.PledgeDraftedV3, context: Context) -> Judgement:
    """Validate a draft of the pledge: its version number, its targets and its final year."""
    cycle, view = context.cycle, context.view
    registry, version = view.registry(cycle.frame.subject), view.version
    if cycle.opened is not None and (refusal := _check_pledge_replaceable(cycle, view)):
        return refusal
    current = cycle.pledge_version
    if data.version != current + 1:
        return state_fault(Phrase.DRAFT_VERSION(current), Phrase.PLEDGE_VERSION(current + 1))
    names = [target.target for target in data.targets]
    if len(set(names)) != len(names):
        return Refused(Code.OVERLAP, {"what": Phrase.TARGETS})
    members = pledge_members(registry, cycle.frame, local_day(context.rx), version)
    for target in data.targets:
        for unit in target.of:
            if unit not in members:
                return Refused(Code.NOT_MEMBER, {"unit": unit, "year": str(cycle.frame.year)})
    if data.until is not None and data.until <= cycle.frame.year:
        expected = Phrase.LATER_YEAR_THAN(cycle.frame.year)
        return Refused(Code.DATE_INVALID, {"given": str(data.until), "expected": expected})
    return Recorded()


def _check_pledge_replaceable(cycle: Cycle, view: View[Cycle]) -> Refused | None:
    """
    Refuse a new draft that would replace the pledge being signed, if anything already depends on that pledge.

    The authority, the next year or a ranking may depend on the pledge.
    """
    if view.version < OPEN_PLEDGE_REPLACEABLE_SINCE:
        return state_fault(Phrase.PLEDGE_OPENED, Phrase.DRAFT)
    following = view.cycle(next_year(cycle.frame.subject, cycle.frame.year + 1))
    is_in_use = following.frame.opened or view.version < CONTINUED_PLEDGE_REDRAFTED_SINCE
    if isinstance(following.opened, p.PledgeContinued) and is_in_use:
        return state_fault(
            Phrase.PLEDGE_CONTINUES_IN(following.frame.year), Phrase.DRAFT_IN_LATER_YEAR
        )
    if cycle.sent and isinstance(cycle.opened, p.PledgeOpened):
        return state_fault(Phrase.PLEDGE_IS_SENT, Phrase.WITHDRAWN_FIRST)
    return check_scoring_open(cycle)


def decide_pledge_signed_or_declined(
    data: p.PledgeSigned | p.PledgeDeclined, context: Context
) -> Judgement:
    """
    Decide a member's signature on the pledge, or its refusal to sign.

    Each member answers once. The pledge is concluded when all units that were members at its opening have
    answered. Members may still answer after that, including those that joined later.
    """
    cycle, opened, version = context.cycle, context.cycle.opened, context.version
    if opened is None:
        return Refused(Code.PLEDGE_NOT_OPEN, {"state": Phrase.PLEDGE_NOT_OPENED})
    if version < PLEDGE_SIGNED_LATE_SINCE and (
        refusal := _check_no_late_answer(data, cycle, opened)
    ):
        return refusal
    if data.version != opened.version:
        facts = {"given": data.version, "expected": opened.version}
        return Refused(Code.PLEDGE_TEXT_DIFFERS, facts)
    if data.unit in cycle.responded_units:
        return Refused(Code.SIGNED_ALREADY, {"unit": data.unit})
    awaited = units_yet_to_sign_or_decline(cycle, context.registry, context.day, version)
    if cycle.concluded or awaited - {data.unit}:
        return Recorded()
    signs = isinstance(data, p.PledgeSigned)
    signed = (*cycle.signed, data.unit) if signs else cycle.signed
    declined = cycle.declined if signs else (*cycle.declined, data.unit)
    concluded = build_pledge_concluded_event(opened, signed, declined)
    return Recorded((DerivedEvent(concluded, cycle.frame.subject),))


def _check_no_late_answer(
    data: p.PledgeSigned | p.PledgeDeclined,
    cycle: Cycle,
    opened: p.PledgeOpened | p.PledgeContinued,
) -> Refused | None:
    """Before judge version 3, only the members at the opening answered, and only until the pledge was concluded."""
    if cycle.concluded:
        return Refused(Code.PLEDGE_NOT_OPEN, {"state": Phrase.PLEDGE_CONCLUDED})
    if data.version == opened.version and data.unit not in opened.members:
        return Refused(Code.NOT_ON_ROLL, {"unit": data.unit})
    return None


def decide_pledge_sent(data: p.PledgeSent, context: Context) -> Judgement:
    """
    Validate the submission of the concluded pledge to the authority before the year's deadline.

    From judge version 2, the pledge may be submitted on the last day without every answer; the remaining
    members may still sign.
    """
    cycle, registry, rx = context.cycle, context.registry, context.rx
    if context.is_correction and data.version == cycle.pledge_version:
        # The original was already checked against the deadline and the answers.
        return Recorded()
    deadline = _original_deadline(cycle, registry)
    tomorrow = local_day(rx) + timedelta(days=1)
    waits = context.version < INCOMPLETE_PLEDGE_SENT_ON_LAST_DAY_SINCE or (
        deadline is not None and not deadline.days_late(tomorrow)
    )
    if cycle.opened is None or not (cycle.concluded or (cycle.signed and not waits)):
        return state_fault(Phrase.PLEDGE_NOT_CONCLUDED, p.PledgeConcluded.word())
    if cycle.sent:
        return Refused(Code.ALREADY_DONE, {"what": p.PledgeSent.word()})
    if data.version != cycle.opened.version:
        return Refused(
            Code.PLEDGE_TEXT_DIFFERS, {"given": data.version, "expected": cycle.opened.version}
        )
    regulation = regulation_in_force(registry, cycle.frame)
    return missed_deadline_refusal(regulation, "pledge_sent", local_day(rx)) or Recorded()


def _original_deadline(cycle: Cycle, registry: Registry) -> Deadline | None:
    """
    Return the deadline for submitting the pledge to the authority, ignoring extensions.

    An extension must not make the cluster wait longer for its members' signatures.
    """
    regulation = regulation_in_force(registry, Frame(cycle.frame.subject))
    return None if regulation is None else regulation.deadlines.pledge_sent


def check_pledge_in_force(
    cycle: Cycle, registry: Registry, rx: datetime, version: int
) -> Refused | None:
    """
    Return a refusal if the pledge is not in force.

    From version 3 of the decision rules, a pledge that is still open for signing counts as in force once its
    submission deadline has passed.
    """
    if cycle.is_pledge_in_force:
        return None
    unextended = regulation_in_force(registry, Frame(cycle.frame.subject))
    if cycle.opened is not None and is_in_force_by_deadline(unextended, local_day(rx), version):
        return None
    return state_fault(Phrase.PLEDGE_NOT_CONCLUDED, p.PledgeConcluded.word())


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    data = event.data
    if event.correction is not None and isinstance(data, p.PledgeSigned | p.PledgeDeclined):
        # The corrected answer would otherwise be listed twice.
        cycle = _undo(cycle, data) or cycle
    match data:
        case p.PledgeDraftedV3() if cycle.opened is not None:
            # Nobody has agreed to the new text, so signing starts again.
            draft = Draft(data, event.hash, event.stated)
            return replace(_without_pledge(cycle), draft=draft, replaced=True)
        case p.PledgeDiscontinued():
            return _without_pledge(cycle)
        case p.PledgeDraftedV3():
            return replace(cycle, draft=Draft(data, event.hash, event.stated))
        case p.PledgeOpened():
            targets = cycle.draft.data.targets if cycle.draft is not None else ()
            return replace(
                cycle,
                opened=data,
                opened_by=event.hash,
                targets={target.target: target for target in targets},
            )
        case p.PledgeContinued(signed=signed):
            # A continued pledge was already submitted to the authority in its first year.
            cycle = replace(cycle, opened=data, opened_by=event.hash, sent=True)
            return replace(cycle, signed=signed, last_answered=local_day(event.rx))
        case p.PledgeSigned(unit=unit):
            return replace(cycle, signed=(*cycle.signed, unit), last_answered=local_day(event.rx))
        case p.PledgeDeclined(unit=unit):
            return replace(
                cycle, declined=(*cycle.declined, unit), last_answered=local_day(event.rx)
            )
        case p.PledgeConcluded():
            return replace(cycle, concluded=True)
        case p.PledgeSent():
            return replace(cycle, sent=True)
        case _:
            return cycle


def _without_pledge(cycle: Cycle) -> Cycle:
    return replace(
        cycle,
        opened=None,
        targets={},
        revisions={},
        signed=(),
        declined=(),
        concluded=False,
        sent=False,
    )


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case p.PledgeSigned(unit=unit) if unit in cycle.signed:
            return replace(cycle, signed=tuple(code for code in cycle.signed if code != unit))
        case p.PledgeDeclined(unit=unit) if unit in cycle.declined:
            return replace(cycle, declined=tuple(code for code in cycle.declined if code != unit))
        case p.PledgeSent() if cycle.sent and isinstance(cycle.opened, p.PledgeOpened):
            return replace(cycle, sent=False)
        case _:
            return None


def _check_withdrawable(item: EventData, context: Context) -> Refused | None:
    is_answer = isinstance(item, p.PledgeSigned | p.PledgeDeclined)
    return check_scoring_open(context.cycle) if is_answer else None


def _member_actions(context: Context, unit: str) -> Iterator[Offer]:
    cycle = context.cycle
    rulebook = cycle.frame.rulebook
    is_awaited = cycle.opened is not None and unit in cycle.opened.members
    is_needed = is_awaited or (rulebook is not None and rulebook.requirements.pledge)
    joined = joining_days(context.registry, cycle.frame).get(unit)
    for offer in _available_sign_or_decline_actions(cycle, unit, _deadline(context)):
        yield owed_since(joined, offer, is_needed=is_needed)


def _chair_actions(context: Context) -> Iterator[Offer]:
    cycle, until = context.cycle, _deadline(context)
    before = context.view.cycle(cycle.frame.before)
    yield _available_draft_action(cycle, before, context.members, until)
    if cycle.opened is not None:
        sent = p.PledgeSent(version=cycle.opened.version)
        is_owed = not cycle.sent
        yield Offer(sent, cycle.frame.subject, frozenset({"document"}), until, is_required=is_owed)


def _deadline(context: Context) -> Deadline | None:
    regulation = regulation_in_force(context.registry, context.cycle.frame)
    return None if regulation is None else regulation.deadlines.pledge_sent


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
    yield Offer(signed, subject, frozenset({"signer_role", "signer"}), until, is_required=True)
    declined = p.PledgeDeclined(unit=unit, version=version, reason=TEXT)
    yield Offer(declined, subject, frozenset({"reason"}), until)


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
        draft = p.PledgeDraftedV3(version=version, theme=TEXT, text=TEXT, targets=(target,))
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
    return Offer(
        draft, cycle.frame.subject, input_fields, until, is_required=cycle.pledge_version == 0
    )


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        p.PledgeDraftedV3: decide_pledge_drafted,
        p.PledgeSigned: decide_pledge_signed_or_declined,
        p.PledgeDeclined: decide_pledge_signed_or_declined,
        p.PledgeSent: decide_pledge_sent,
        **only_generated(
            p.PledgeOpened, p.PledgeContinued, p.PledgeDiscontinued, p.PledgeConcluded
        ),
    },
    evolve=_evolve,
    undo=_undo,
    member_actions=_member_actions,
    chair_actions=_chair_actions,
    check_withdrawable=_check_withdrawable,
)
