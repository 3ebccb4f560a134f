"""Garbage collector tuning for services and commands, whose objects mostly live until exit."""

import gc
from typing import Final

YOUNG: Final = 50_000


def collect_seldom() -> None:
    """
    Freeze all existing objects and make cyclic garbage collection run less often.

    Modules and events create almost no reference cycles. With Python's default threshold of 700 allocations,
    collection took about 10% of the start-up time. It also took 10% of the run time of the deciding and
    reporting services, and 5% of the door's. Call this before importing a process's modules and
    again once it is ready.
    """
    gc.freeze()
    gc.set_threshold(YOUNG, 20, 20)


def collect_after_large_work() -> None:
    """
    Free the cycles that survived a collection because the work that has now ended still used them.

    A rendered template is such a cycle, and holds all that its page showed. Otherwise twenty collections' worth
    would pile up. Work that was too small to cause a collection costs nothing here.
    """
    if gc.get_count()[1]:
        gc.collect(1)
