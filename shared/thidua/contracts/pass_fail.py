"""
Pledge targets that are passed or failed instead of measured.

Such a target is "at least 1" in a reserved measure, and its result is 1 or 0. So a program that knows only
numeric targets still reads the pledge, and reaches the same verdict.
"""

from decimal import Decimal
from typing import Final, Protocol

PASSED: Final = Decimal(1)
FAILED: Final = Decimal(0)
PASS_FAIL: Final = {"sense": "at-least", "value": PASSED, "measure": "đạt/không đạt"}
"""The fields that make a target pass/fail."""


class _Target(Protocol):
    @property
    def sense(self) -> str: ...
    @property
    def value(self) -> Decimal | str: ...
    @property
    def measure(self) -> str: ...


def is_pass_fail(target: _Target) -> bool:
    return is_pass_fail_limit(target.sense, target.value, target.measure)


def is_pass_fail_limit(sense: str, value: Decimal | str, measure: str) -> bool:
    return {"sense": sense, "value": Decimal(value), "measure": measure} == PASS_FAIL


def means_pass(text: str) -> bool:
    """Return whether *text*, written in place of a target's figure, makes it pass/fail."""
    return "".join(text.casefold().split()) in {"đạt", "đạt/khôngđạt", "pass", "pass/fail"}
