"""A task's English title is an instruction. The test of completeness checks that every task has one."""

from thidua.contracts.units import RulebookAdopted
from thidua.words.instructions import instruction


def test_a_task_is_not_named_in_the_past_tense():
    assert instruction(RulebookAdopted.TYPE, "en") == "adopt the rulebook"
