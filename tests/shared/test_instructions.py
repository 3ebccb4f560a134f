"""A task's English title is an instruction."""

from thidua.contracts import Role
from thidua.contracts._declared import ABOUT, BY_WORD
from thidua.words._instructions import instruction
from thidua.words.events import event_name


def test_no_task_is_named_in_the_past_tense():
    tasks = [
        kind.TYPE
        for kind in BY_WORD.values()
        if Role.SERVICE not in kind.ROLES and ABOUT[kind.TYPE].is_task
    ]
    assert "adopt the rulebook" in [instruction(name, "en") for name in tasks]
    assert [name for name in tasks if instruction(name, "en") == event_name(name, "en")] == []
