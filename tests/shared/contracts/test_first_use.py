"""A model's schema is built on first use, wherever that happens."""

import pytest
from pydantic import PydanticUndefinedAnnotation

from thidua.contracts.base import Value


class Tally(Value):
    votes: Count


Count = int


def test_first_use_does_not_read_the_callers_variables():
    Count = str  # noqa: N806, F841 - would be taken for the field's type
    assert Tally(votes=7).votes == 7


def test_a_model_may_still_name_a_local_class_that_is_defined_after_it():
    class Used(Value):
        part: Part

    class Rebuilt(Value):
        part: Part

    with pytest.raises(PydanticUndefinedAnnotation):
        Rebuilt.model_rebuild()

    class Part(Value):
        votes: int

    assert Rebuilt.model_rebuild()
    assert Used(part=Part(votes=7)).part == Rebuilt(part=Part(votes=7)).part
