"""An emulation movement: its approval, its launch and its good examples."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Final

from services.pledges.domain.context import (
    Context,
    SharedState,
    check_date_not_in_future,
    check_scoring_open,
    unknown_reference_refusal,
)
from services.pledges.domain.topic import Topic
from thidua.contracts import Event, EventData
from thidua.contracts import pledges as p
from thidua.deciding import Judgement, Recorded, Refused, stale_fault, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import TEXT, Offer, free_name
from thidua.deciding.registry import Registry
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.corrections import unknown_item_refusal
lazy from services.pledges.domain.state import Cycle


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """
    The state of the movement.

    ``examples`` holds the good examples by name. ``followed`` pairs an example with each stage of its
    follow-up, and ``adopted`` with each unit that adopted it.
    """

    launched: bool = False
    examples: Mapping[str, p.ExampleReported] = field(default_factory=dict)
    followed: frozenset[tuple[str, str]] = frozenset()
    adopted: frozenset[tuple[str, str]] = frozenset()


def decide_movement_launched(_data: p.MovementLaunched, context: Context) -> Judgement:
    if context.cycle.launched:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.MOVEMENT})
    return Recorded()


def decide_movement_approved(
    data: p.MovementApproved, event: Event, registry: Registry, rx: datetime, version: int
) -> Judgement:
    if event.correction is not None and data.year not in registry.movements:
        return unknown_item_refusal(data)
    if event.correction is None and data.year in registry.movements:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.MOVEMENT_OF_YEAR(data.year)})
    return (
        check_date_not_in_future(data.decided_on, rx)
        or stale_fault(data.decided_on, data.year, version)
        or Recorded()
    )


def decide_example_reported(data: p.ExampleReported, context: Context) -> Judgement:
    """Validate a report of a good example (a model practice); only the unit that first reported it may update it."""
    example = context.cycle.examples.get(data.example)
    if example is not None and example.unit != data.unit:
        return Refused(Code.OVERLAP, {"what": Phrase.GOOD_EXAMPLE})
    return Recorded()


def decide_example_followed_or_adopted(
    data: p.ExampleFollowed | p.ExampleAdopted, context: Context
) -> Judgement:
    """
    Validate an event that follows up or adopts a good example reported this year.

    A unit may not adopt its own example.
    """
    example = context.cycle.examples.get(data.example)
    if example is None:
        return unknown_reference_refusal(Phrase.GOOD_EXAMPLE, data.example)
    if isinstance(data, p.ExampleAdopted) and data.unit == example.unit:
        return state_fault(Phrase.OWN_EXAMPLE, Phrase.EXAMPLE_OF_ANOTHER)
    return Recorded()


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    data = event.data
    match data:
        case p.MovementLaunched():
            return replace(cycle, launched=True)
        case p.ExampleReported(example=name):
            return replace(cycle, examples={**cycle.examples, name: data})
        case p.ExampleFollowed(example=name, stage=stage):
            return replace(cycle, followed=cycle.followed | {(name, stage)})
        case p.ExampleAdopted(example=name, unit=unit):
            return replace(cycle, adopted=cycle.adopted | {(name, unit)})
        case _:
            return cycle


def _undo(cycle: Cycle, item: EventData) -> Cycle | None:
    match item:
        case p.MovementLaunched() if cycle.launched:
            return replace(cycle, launched=False)
        case p.ExampleReported(example=name) if (
            name in cycle.examples and cycle.examples[name].unit == item.unit
        ):
            examples = omit(cycle.examples, name)
            followed = frozenset(note for note in cycle.followed if note[0] != name)
            return replace(cycle, examples=examples, followed=followed)
        case p.ExampleFollowed(example=name, stage=stage) if (name, stage) in cycle.followed:
            return replace(cycle, followed=cycle.followed - {(name, stage)})
        case p.ExampleAdopted(example=name, unit=unit) if (name, unit) in cycle.adopted:
            return replace(cycle, adopted=cycle.adopted - {(name, unit)})
        case _:
            return None


def _check_withdrawable(item: EventData, context: Context) -> Refused | None:
    cycle = context.cycle
    match item:
        case p.ExampleAdopted():
            return check_scoring_open(cycle)
        case p.ExampleReported(example=name):
            if adopters := sorted(unit for example, unit in cycle.adopted if example == name):
                return state_fault(Phrase.EXAMPLE_ADOPTED_BY(adopters[0]), Phrase.WITHDRAWN_FIRST)
            return None
        case _:
            return None


def available_approval_actions(authority: str, today: date) -> Iterator[Offer]:
    """Yield the authority's actions that approve the emulation movement for this year and the next."""
    for year in (today.year, today.year + 1):
        approved = p.MovementApproved(
            year=year, theme=TEXT, contents=(), basis=TEXT, decided_on=today
        )
        yield Offer(approved, authority, frozenset({"theme", "contents", "basis", "decided_on"}))


def _member_actions(context: Context, unit: str) -> Iterator[Offer]:
    """Yield the actions with which a unit reports a good example, updates its earlier report, or adopts another unit's example."""
    cycle, subject = context.cycle, context.cycle.frame.subject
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


def _chair_actions(context: Context) -> Iterator[Offer]:
    subject = context.cycle.frame.subject
    launched = p.MovementLaunched(theme=TEXT, contents=())
    yield Offer(launched, subject, frozenset({"theme", "contents", "waves", "place"}))
    for name in context.cycle.examples:
        followed = p.ExampleFollowed(example=name, stage="noted", note=TEXT)
        yield Offer(followed, subject, frozenset({"stage", "note"}))


TOPIC: Final[Topic[EventData]] = Topic[EventData](
    rules={
        p.MovementLaunched: decide_movement_launched,
        p.ExampleReported: decide_example_reported,
        p.ExampleFollowed: decide_example_followed_or_adopted,
        p.ExampleAdopted: decide_example_followed_or_adopted,
    },
    evolve=_evolve,
    undo=_undo,
    member_actions=_member_actions,
    chair_actions=_chair_actions,
    check_withdrawable=_check_withdrawable,
)
