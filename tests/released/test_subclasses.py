"""A subclass that uses a released name behaves as it did before that name changed."""

import inspect
from dataclasses import dataclass, replace
from importlib import import_module
from itertools import permutations

import pytest

from services.pledges.domain import JUDGE
from tests.released.listings import read_listing
from tests.released.opened import RELEASED
from thidua.deciding import Judge
from thidua.deciding.offers import NOTHING, Offer
from thidua.deciding.registry import Key


def renamed_methods():
    """Return each method that a released class has under a second name, with that class."""
    library = read_listing(RELEASED[-1], "library")
    # A recording also lists private modules, which no release offered.
    public = [module for module in library if "._" not in module]
    values = (getattr(import_module(module), name) for module in public for name in library[module])
    return {
        (cls, name, member.__name__)
        for cls in values
        if inspect.isclass(cls)
        for name, member in vars(cls).items()
        if inspect.isfunction(member) and not name.startswith("_")
        if name != member.__name__ and member.__name__ in vars(cls)
    }


def test_an_override_under_either_name_is_called_under_the_other():
    def override(self):
        return "overridden"

    renamed = renamed_methods()
    assert (Key, "may_say", "may_sign") in renamed
    for cls, *names in renamed:
        for overridden, called in permutations(names):
            direct = type("Direct", (cls,), {overridden: override})
            mixed = type("Mixed", (type("Mixin", (), {overridden: override}), cls), {})
            for subclass in (direct, mixed):
                assert getattr(object.__new__(subclass), called)() == "overridden"


def test_a_services_handlers_take_and_give_their_loop_under_its_released_name():
    class Counting(import_module("thidua.service.app").Deciding):
        def __init__(self, judging, count):
            super().__init__(judging=judging)
            self.count = count

    handlers = Counting(judging="the loop", count=1)
    assert (handlers.judging, handlers.loop, handlers.count) == ("the loop", "the loop", 1)
    assert isinstance(hash(handlers), int)


def test_overrides_under_both_names_reach_each_other_through_super():
    class Current(Key):
        def may_sign(self, wire_type):
            return ["current", super().may_sign(wire_type)]

    class Former(Current):
        def may_say(self, wire_type):
            return ["former", *super().may_say(wire_type)]

    assert Former("k", "/units/LCA", "EdDSA", "").may_sign("any") == ["former", "current", True]


@pytest.mark.parametrize("slots", [False, True])
def test_a_dataclass_that_adds_a_field_takes_the_released_keywords(slots):
    @dataclass(frozen=True, slots=slots)
    class Named(Judge):
        name: str = ""

    released = (
        "service",
        "version",
        "start",
        "judge",
        "evolve",
        "due",
        "alarm",
        "believes",
        "over",
    )
    judge = Named(**{name: getattr(JUDGE, name) for name in released}, name="mine")
    assert (judge.parsed_event_types, judge.name) == (JUDGE.parsed_event_types, "mine")
    assert replace(judge, believes=frozenset()).parsed_event_types == frozenset()


def test_a_dataclass_gives_a_released_field_another_default():
    @dataclass(frozen=True)
    class Duty(Offer):
        owed: bool = True

    assert Duty(NOTHING, "BO").is_required
    assert not Duty(NOTHING, "BO", owed=False).is_required


def test_a_constructor_written_by_hand_keeps_its_own_keywords():
    class Task(Offer):
        def __init__(self, *, owed):
            super().__init__(NOTHING, "BO", owed=owed)

    assert Task(owed=True).is_required
